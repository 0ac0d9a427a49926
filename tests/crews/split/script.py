"""Builds the scripted replies that the fake model provider gives while a crew drafts a split."""

import json
from collections.abc import Iterable
from typing import Any

from tests.crews.provider import Behaviour, Messages, Reply, make_completion_reply

ToolCalls = list[dict[str, Any]]
"""The tool calls of one reply. Each has the keys ``tool`` and ``arguments``."""


def reply_in_order(answers: Iterable[ToolCalls | dict[str, Any] | str]) -> Behaviour:
    """Return a provider behaviour that gives the next of ``answers`` to each request, and HTTP 400 after the last."""
    remaining = iter(answers)

    def answer(messages: Messages) -> Reply:
        next_answer = next(remaining, None)
        if next_answer is None:
            return Reply(400)
        # With too few tokens for its length, a prompt counts as cut off.
        tokens = max(1_000, len(join_message_contents(messages)) // 4)
        if isinstance(next_answer, list):
            return _build_tool_call_reply(next_answer, len(messages), tokens)
        return make_completion_reply(next_answer if isinstance(next_answer, str) else json.dumps(next_answer), tokens)

    return answer


def _build_tool_call_reply(calls: ToolCalls, turn: int, prompt_tokens: int) -> Reply:
    body = json.loads(make_completion_reply("", prompt_tokens).body)
    body["choices"][0]["finish_reason"] = "tool_calls"
    body["choices"][0]["message"]["tool_calls"] = [
        {
            "id": f"call-{turn}-{index}",
            "type": "function",
            "function": {"name": tool_call["tool"], "arguments": json.dumps(tool_call["arguments"])},
        }
        for index, tool_call in enumerate(calls)
    ]
    return Reply(body=json.dumps(body).encode())


def build_tool_call(tool: str, **arguments: str) -> dict[str, Any]:
    return {"tool": tool, "arguments": arguments}


def build_proposed_issue(key: str, title: str, **changes: object) -> dict[str, object]:
    """Return one issue of a planner's proposal, with ``changes`` overriding the default fields."""
    body = "Do it.\n\n- It works."
    fields = {"repository": "api", "body": body, "skills": [], "needs": [], "lines": ["T1"]}
    return {"key": key, "title": title, "quote": "Sell gift cards", **fields, **changes}


def build_planner_answer(*issues: dict[str, object]) -> dict[str, Any]:
    """Return the planner's answer that proposes ``issues`` and leaves nothing out."""
    return {"issues": [*issues], "left_out": []}


def join_message_contents(messages: Messages) -> str:
    return "\n".join(message.get("content") or "" for message in messages)
