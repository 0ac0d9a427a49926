"""Answers for the fake provider in a split."""

import json
from collections.abc import Iterable
from typing import Any

from tests.crews.provider import Behaviour, Messages, Reply, said

Calls = list[dict[str, Any]]
"""Each has the ``tool`` and its ``arguments``."""


def in_turn(answers: Iterable[Calls | dict[str, Any] | str]) -> Behaviour:
    """One answer for each request; after the last, an error."""
    left = iter(answers)

    def answer(messages: Messages) -> Reply:
        found = next(left, None)
        if found is None:
            return Reply(400)
        if isinstance(found, list):
            return _calling(found, len(messages))
        return said(found if isinstance(found, str) else json.dumps(found))

    return answer


def _calling(calls: Calls, turn: int) -> Reply:
    body = json.loads(said("").body)
    body["choices"][0]["finish_reason"] = "tool_calls"
    body["choices"][0]["message"]["tool_calls"] = [
        {
            "id": f"call-{turn}-{nth}",
            "type": "function",
            "function": {"name": one["tool"], "arguments": json.dumps(one["arguments"])},
        }
        for nth, one in enumerate(calls)
    ]
    return Reply(body=json.dumps(body).encode())


def call(tool: str, **arguments: str) -> dict[str, Any]:
    return {"tool": tool, "arguments": arguments}


def issue(key: str, title: str, **changes: object) -> dict[str, object]:
    body = "Do it.\n\n- It works."
    fields = {"repository": "api", "body": body, "skills": [], "needs": [], "lines": ["T1"]}
    return {"key": key, "title": title, "quote": "Sell gift cards", **fields, **changes}


def proposal(*issues: dict[str, object]) -> dict[str, Any]:
    return {"issues": [*issues], "left_out": []}


def text_of(messages: Messages) -> str:
    return "\n".join(one.get("content") or "" for one in messages)
