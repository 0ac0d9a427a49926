"""An agent that plans, writes and reviews at once: ``python instant_agent.py LOG``, with the prompt on standard input.

Each start adds a line with its role to LOG. With SECONDS after LOG, writing and reviewing an issue each take that long.
"""

import json
import os
import re
import sys
import time
from pathlib import Path


def answer_prompt(prompt: str) -> str:
    """Do what ``prompt`` asks for, and return the role that this was."""
    if "ecos-trial.txt" in prompt:
        Path("ecos-trial.txt").write_text("ok", "utf-8")
        return "trial"
    answer_file = re.search(r"ecos-answer[-\w]*\.json", prompt)
    if answer_file is None:
        number = os.environ["ECOS_ITEM"].partition("#")[2]
        suffix = "py" if "in Python" in prompt else "txt"
        with Path(f"issue-{number}.{suffix}").open("a", encoding="utf-8") as work:
            print("# Done.", file=work)
        return "author"
    answer: object
    if prompt.startswith("# Review the plan"):
        role, answer = "plan_reviewer", {"findings": []}
    elif prompt.startswith("# Review"):
        criterion = {"number": 1, "status": "cannot-tell", "place": "", "reason": "A script cannot judge this."}
        role, answer = "reviewer", {"criteria": [criterion], "findings": []}
    else:
        role, answer = "planner", {"issues": _propose_issues(prompt), "left_out": []}
    Path(answer_file[0]).write_text(json.dumps(answer), "utf-8")
    return role


def _propose_issues(prompt: str) -> list[dict[str, object]]:
    """Propose an issue for each line ``REPOSITORY: TITLE`` of the plan. Each waits for the one before."""
    data, _ = json.JSONDecoder().raw_decode(prompt, prompt.index('{\n "plan"'))
    texts = {line: numbered.rpartition("| ")[2] for line, numbered in data["open_lines"].items()}
    return [
        {
            "key": f"N{number}",
            "repository": text.partition(": ")[0],
            "title": text.partition(": ")[2],
            "body": f"Acceptance criteria:\n\n- {text}",
            "needs": [f"N{number - 1}"] if number > 1 else [],
            "quote": text,
            "lines": [line],
            "passages": [],
            "skills": [],
        }
        for number, (line, text) in enumerate(texts.items(), 1)
    ]


if __name__ == "__main__":
    role = answer_prompt(sys.stdin.buffer.read().decode())
    with Path(sys.argv[1]).open("a", encoding="utf-8") as log:
        print(role, file=log)
    if sys.argv[2:] and role in ("author", "reviewer"):
        time.sleep(float(sys.argv[2]))
