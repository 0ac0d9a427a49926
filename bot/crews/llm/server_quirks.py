"""Remembers what a model's server has refused by name, and adapts a conversation to it."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import count
from typing import Any

ChatMessage = Mapping[str, Any]
"""One message of a chat. It has ``role`` and ``content``, and for tools ``tool_calls`` or ``tool_call_id``."""


@dataclass(frozen=True, slots=True)
class Reasoning:
    """What a model has thought before it called tools."""

    text: str = ""
    signatures: str = ""
    """The fields of its message that must go back unchanged, as JSON."""


@dataclass(slots=True)
class ServerQuirks:
    """What all crew runs of one process have learned about the server, so that only the first pays for a refusal."""

    refused_parameters: frozenset[str] = frozenset()
    is_reasoning_model: bool = False
    """Whether the model has the parameters of OpenAI's reasoning models."""
    max_answer_tokens: int | None = None
    """The highest limit for an answer that the server accepts, if it has named one."""
    takes_system_role: bool = True
    reasoning_key: str | None = None
    """The key under which the reasoning that led to a tool call must be sent back with it, as DeepSeek demands."""

    def choose_limit_parameter(self, provider: str | None) -> str | None:
        """Return the name of the parameter that limits an answer, or None if the server refuses both names."""
        names = ["max_tokens", "max_completion_tokens"]
        if self.is_reasoning_model and provider == "openai":
            names.reverse()
        return next((name for name in names if name not in self.refused_parameters), None)

    def adapt_messages(
        self, messages: Sequence[ChatMessage], reasoning_by_iteration: Mapping[int, Reasoning]
    ) -> Sequence[ChatMessage]:
        """Return ``messages`` as the server takes them.

        Each message that calls tools is one iteration, counted from 0.
        """
        iterations = count()
        messages = [
            self._add_reasoning(message, reasoning_by_iteration.get(next(iterations), Reasoning()))
            if message.get("tool_calls")
            else message
            for message in messages
        ]
        return messages if self.takes_system_role else _remove_system_role(messages)

    def _add_reasoning(self, message: ChatMessage, reasoning: Reasoning) -> ChatMessage:
        # Only a server that wants signatures sends them. Reasoning as text is also sent by servers that refuse it.
        signatures = json.loads(reasoning.signatures or "{}")
        call_signatures = dict(enumerate(signatures.get("tool_calls", ())))
        calls = [call_signatures.get(position, {}) | call for position, call in enumerate(message["tool_calls"])]
        text_field = {self.reasoning_key: reasoning.text} if self.reasoning_key else {}
        return {**signatures, **message, **text_field, "tool_calls": calls}


def _remove_system_role(messages: Sequence[ChatMessage]) -> Sequence[ChatMessage]:
    """Make the system's messages the user's. Such templates also refuse two of the user in a row."""
    merged: list[ChatMessage] = []
    for message in messages:
        if message["role"] not in ("system", "user"):
            merged.append(message)
        elif merged and merged[-1]["role"] == "user":
            merged[-1] = {"role": "user", "content": f"{merged[-1]['content']}\n\n{message['content']}"}
        else:
            merged.append({"role": "user", "content": message["content"]})
    return merged
