"""An agent that speaks ACP. It writes its prompt into a folder, and waits there for the test to say what it does."""

import json
import os
import subprocess
import sys
import time
from pathlib import Path

MAX_EQUAL_CALLS = 200


def send(**message):
    print(json.dumps({"jsonrpc": "2.0", **message}), flush=True)


def send_update(**fields):
    send(method="session/update", params={"sessionId": "s", "update": fields})


def wait_for_input(prompt):
    name = Path(sys.argv[1]) / f"{time.time_ns()}-{os.getpid()}"
    start = {"issue": os.environ["ECOS_ITEM"], "claim": int(os.environ["ECOS_CLAIM"]), "prompt": prompt}
    start["finds_failing_tests"] = Path("red").exists()
    name.write_text(json.dumps(start), "utf-8")
    name.rename(name.with_suffix(".start"))
    while not name.with_suffix(".order").exists():
        time.sleep(0.02)
    return json.loads(name.with_suffix(".order").read_bytes())


def repeat_one_call():
    for number in range(MAX_EQUAL_CALLS):
        call = {"toolCallId": str(number), "kind": "execute"}
        output = {"type": "content", "content": {"type": "text", "text": "no such file"}}
        send_update(sessionUpdate="tool_call", title="bash", rawInput={"command": "cat gone"}, **call)
        send_update(sessionUpdate="tool_call_update", status="completed", content=[output], **call)
        time.sleep(0.1)


def work(prompt):
    if "ecos-trial.txt" in prompt:
        Path("ecos-trial.txt").write_text("ok")
        return
    order = wait_for_input(prompt)
    subprocess.run(("sh", "-ec", order["script"]), check=True, stdout=sys.stderr)
    if order["loops"]:
        repeat_one_call()
    if order["words"]:
        text = f"BEGIN SUMMARY\n{order['words']}\nEND SUMMARY"
        send_update(sessionUpdate="agent_message_chunk", content={"type": "text", "text": text})


if __name__ == "__main__":
    for request in map(json.loads, sys.stdin):
        if request.get("method") == "session/prompt":
            work(request["params"]["prompt"][0]["text"])
        if "id" in request:
            results = {"initialize": {"protocolVersion": 1}, "session/new": {"sessionId": "s"}}
            send(id=request["id"], result=results.get(request["method"], {"stopReason": "end_turn"}))
