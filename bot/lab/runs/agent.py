"""The scripted agent: ``python agent.py FOLDER``, with the prompt on standard input.

It uses no model. It edits real files as its script in FOLDER says. To start fast, it imports nothing of ecos.
"""

__lazy_modules__ = ["subprocess", "typing"]

import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

MARKER = re.compile(r"^(?:<{7} |={7}$|>{7} ).*\n", re.MULTILINE)
HEARTBEAT_S = 0.5
PROBE_FILE = "ecos-trial.txt"
"""The file that the runner's trivial task asks for. That task takes no step of a script."""
OUTAGE = "gateway-is-down"
"""While FOLDER has this file, each agent fails. One that starts then takes no step of a script."""
PAUSE_FILE = "agents-are-held"
"""While FOLDER has this file, no agent finishes."""
REFUSED = "refused-starts"
"""The file with a line for each of those starts."""


def folder_of(scripts: Path, item: str) -> Path:
    """It has ``script.json``, and ``start-1.json`` and so on."""
    return scripts / re.sub("[/#]", "+", item)


def work(scripts: Path, prompt: str) -> int:
    item = os.environ["ECOS_ITEM"]
    if (scripts / OUTAGE).exists():
        return _fail_without_model(scripts, item)
    if PROBE_FILE in prompt:
        Path(PROBE_FILE).write_text("ok", "utf-8")
        return 0
    step = _begin(folder_of(scripts, item), prompt)
    for path, text in _texts():
        if MARKER.search(text):
            _say(f"Keeping both sides of the conflict in {path}")
            path.write_bytes(MARKER.sub("", text).encode())
    _edit(step, item)
    deadline = time.monotonic() + step.get("seconds", 0)
    while (left := deadline - time.monotonic()) > 0 or (scripts / PAUSE_FILE).exists():
        _say("Working")
        time.sleep(min(left, HEARTBEAT_S) if left > 0 else HEARTBEAT_S)
    if (scripts / OUTAGE).exists():
        return _fail_without_model(scripts, item)
    if step.get("ask"):
        claim = ("--token", os.environ["ECOS_CLAIM"])
        _run(sys.executable, "-m", "bot", "ask", item, step["ask"], *claim)
    while step.get("hang"):
        time.sleep(HEARTBEAT_S)
    _say(json.dumps({"type": "result", "is_error": False} | step.get("result", {})))
    return int(step.get("exit_code", 0))


def _fail_without_model(scripts: Path, item: str) -> int:
    with (scripts / REFUSED).open("a", encoding="utf-8") as file:
        file.write(f"{item}\n")
    _say(f"Request {time.time_ns()} failed: the gateway does not answer")
    return 1


def _begin(folder: Path, prompt: str) -> dict[str, Any]:
    """Record this start, and return its step. The last one is repeated."""
    folder.mkdir(parents=True, exist_ok=True)
    earlier = len([*folder.glob("start-*.json")])
    start = {"at": time.time_ns() // 10**6, "pid": os.getpid(), "prompt": prompt}
    (folder / "start.tmp").write_text(json.dumps(start | {"environment": {**os.environ}}), "utf-8")
    (folder / "start.tmp").replace(folder / f"start-{earlier + 1}.json")
    script = folder / "script.json"
    steps: list[dict[str, Any]] = json.loads(script.read_bytes()) if script.exists() else [{}]
    return steps[min(earlier, len(steps) - 1)]


def _edit(step: dict[str, Any], item: str) -> None:
    files = step.get("write")
    if files is None:
        own = Path(f"issue-{item.partition('#')[2]}.txt")
        before = own.read_text("utf-8") if own.exists() else ""
        files = {own: f"{before}Work on {item}\n"}
    for name, text in files.items():
        _say(f"Writing {name}")
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_bytes(text.encode())
    if step.get("commit"):
        for command in (["add", "--all"], ["commit", "--allow-empty", "-m", step["commit"]]):
            _run("git", *command)


def _run(*command: str) -> None:
    environment = {**os.environ, "PYTHONPATH": str(Path(__file__).parents[3])}
    subprocess.run(command, env=environment, check=True)  # noqa: S603


def _texts() -> list[tuple[Path, str]]:
    found = []
    for folder, folders, names in os.walk("."):
        folders[:] = [one for one in folders if one != ".git"]
        paths = (Path(folder, name) for name in names)
        found += [(path, path.read_text("utf-8", "replace")) for path in paths]
    return found


def _say(line: str) -> None:
    sys.stdout.buffer.write(f"{line}\n".encode())
    sys.stdout.buffer.flush()


if __name__ == "__main__":
    sys.exit(work(Path(sys.argv[1]), sys.stdin.buffer.read().decode()))
