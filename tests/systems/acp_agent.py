"""An agent that speaks ACP. It plans issues in ``lib`` and ``app``, and writes the files of ``changes.json``."""

import json
import os
import re
import sys
from pathlib import Path


def propose_issues(prompt):
    first_line = Path("ecos-input/numbered-plan.txt").read_text("utf-8").splitlines()[0]
    shared = {
        "body": "Partager un prix.\n\n- `half(4)` donne 2.",
        "quote": first_line.split(maxsplit=1)[1],
        "skills": [],
        "lines": [],
        "passages": [],
    }
    issues = [
        {"key": "N1", "repository": "lib", "title": "Calculer la moitié", "needs": []},
        {"key": "N2", "repository": "app", "title": "Payer à deux", "needs": ["N1"]},
    ]
    answer = {"issues": [issue | shared for issue in issues], "left_out": []}
    Path(re.search(r"ecos-answer[-\w]*\.json", prompt)[0]).write_text(json.dumps(answer), "utf-8")


def write_changes(item):
    changes = json.loads(Path(__file__).with_name("changes.json").read_bytes())
    for path, text in changes[item.partition("#")[0]].items():
        Path(path).write_text(text, "utf-8")


def answer_request(method, parameters):
    if method == "initialize":
        return {"protocolVersion": 1}
    if method == "session/new":
        os.chdir(parameters["cwd"])
        return {"sessionId": "only"}
    if item := os.environ.get("ECOS_ITEM"):
        write_changes(item)
    else:
        propose_issues(parameters["prompt"][0]["text"])
    return {"stopReason": "end_turn"}


if __name__ == "__main__":
    for request in map(json.loads, sys.stdin.buffer):
        if "id" in request:
            result = answer_request(request["method"], request["params"])
            print(json.dumps({"jsonrpc": "2.0", "id": request["id"], "result": result}), flush=True)
