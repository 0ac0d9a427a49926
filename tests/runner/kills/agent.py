"""An agent that writes down all that it does, so that the test need not believe ecos: ``agent.py JOURNAL [DOLLARS]``.

Words in the issue's title say how it behaves. It spends as it goes, keeps its budget, and reports only at its exit.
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


def note(what: str, value: object = "") -> None:
    said = {name: os.environ[f"ECOS_{name.upper()}"] for name in ("item", "claim", "turn")}
    line = json.dumps(said | {"pid": os.getpid(), "at": time.time(), "what": what, "value": value})
    with Path(sys.argv[1]).open("a", encoding="utf-8") as journal:
        journal.write(line + "\n")


def edit(name: str, text: str, *, commit: bool) -> None:
    Path(name).write_text(text, "utf-8")
    note("file", name)
    if commit:
        subprocess.run(["git", "add", "--all"], check=True)
        subprocess.run(["git", "commit", "-qm", name], check=True)
        made = subprocess.run(["git", "rev-parse", "HEAD"], check=True, capture_output=True)
        note("commit", made.stdout.decode().strip())


def main() -> None:
    note("start")
    prompt, name = sys.stdin.read(), os.urandom(4).hex()
    budget = float(sys.argv[2]) if sys.argv[2:] else float("inf")
    subprocess.Popen(["sleep", "600"], start_new_session=True)
    if "SHARED" in prompt:
        shared = Path("shared.txt")
        before = shared.read_text("utf-8") if shared.exists() else ""
        shared.write_text(re.sub(r"(?m)^[<=>]{7}.*\n", "", before) + f"{name}\n", "utf-8")
    edit(f"{name}.txt", f"{name} BROKEN" if "HOPELESS" in prompt else name, commit=True)
    edit(f"{name}-uncommitted.txt", f"More of {name}", commit=False)
    spent = 0.0
    for _ in count() if "ENDLESS" in prompt else range(TICKS):
        if spent + TICK_DOLLARS > budget + 1e-9:
            break
        time.sleep(TICK_S)
        spent += TICK_DOLLARS
        note("spent", TICK_DOLLARS)
        print("Working", flush=True)
    print(json.dumps({"type": "result", "is_error": False, "total_cost_usd": spent}), flush=True)


if __name__ == "__main__":
    main()
