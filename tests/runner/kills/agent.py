"""A fake coding agent that records all its actions in a journal. Usage: ``agent.py JOURNAL [DOLLARS]``.

With the journal, the test need not believe what ecos reports. Words in the issue's title select the agent's
behaviour. The agent spends money as it works, stays within its budget, and reports its cost only when it
exits.
"""

import json
import os
import re
import subprocess
import sys
import time
from itertools import count
from pathlib import Path

TICK_S, TICK_DOLLARS, TICKS = 0.1, 0.01, 15
PROBE_FILE_NAME = "ecos-trial.txt"
"""The file of the runner's trivial task. It is written in a scratch folder, so it is no work that could be lost."""


def append_to_journal(event: str, value: object = "") -> None:
    """Append one event to the journal as a line of JSON, with the item, claim, turn, process id and time."""
    attempt_fields = {name: os.environ[f"ECOS_{name.upper()}"] for name in ("item", "claim", "turn")}
    line = json.dumps(attempt_fields | {"pid": os.getpid(), "at": time.time(), "what": event, "value": value})
    with Path(sys.argv[1]).open("a", encoding="utf-8") as journal:
        journal.write(line + "\n")


def write_and_record_file(name: str, text: str, *, commit: bool) -> None:
    """Write a file, commit it if ``commit`` is set, and record the file and the commit in the journal."""
    Path(name).write_text(text, "utf-8")
    append_to_journal("file", name)
    if commit:
        subprocess.run(["git", "add", "--all"], check=True)
        subprocess.run(["git", "commit", "-qm", name], check=True)
        head = subprocess.run(["git", "rev-parse", "HEAD"], check=True, capture_output=True)
        append_to_journal("commit", head.stdout.decode().strip())


def main() -> None:
    append_to_journal("start")
    prompt, name = sys.stdin.read(), os.urandom(4).hex()
    budget = float(sys.argv[2]) if sys.argv[2:] else float("inf")
    subprocess.Popen(["sleep", "600"], start_new_session=True)
    if "SHARED" in prompt:
        shared = Path("shared.txt")
        before = shared.read_text("utf-8") if shared.exists() else ""
        shared.write_text(re.sub(r"(?m)^[<=>]{7}.*\n", "", before) + f"{name}\n", "utf-8")
    if PROBE_FILE_NAME in prompt:
        Path(PROBE_FILE_NAME).write_text("ok", "utf-8")
    else:
        text = f"{name} BROKEN" if "HOPELESS" in prompt else name
        write_and_record_file(f"{name}.txt", text, commit=True)
        write_and_record_file(f"{name}-uncommitted.txt", f"More of {name}", commit=False)
    spent = 0.0
    for _ in count() if "ENDLESS" in prompt else range(TICKS):
        if spent + TICK_DOLLARS > budget + 1e-9:
            break
        time.sleep(TICK_S)
        spent += TICK_DOLLARS
        append_to_journal("spent", TICK_DOLLARS)
        print("Working", flush=True)
    print(json.dumps({"type": "result", "is_error": False, "total_cost_usd": spent}), flush=True)


if __name__ == "__main__":
    main()
