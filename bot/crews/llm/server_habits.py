"""Remembers what a model's server has refused by name, and adapts a conversation to it."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import count, zip_longest
from typing import Any

from bot.crews.tape import ModelAnswer

ChatMessage = Mapping[str, Any]
"""One message of a chat. It has ``role`` and ``content``, and for tools ``tool_calls`` or ``tool_call_id``."""


@dataclass(slots=True)
class ServerHabits:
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
        self, messages: Sequence[ChatMessage], tool_answers: Mapping[int, ModelAnswer]
    ) -> Sequence[ChatMessage]:
        """Return ``messages`` as the server takes them.

        ``tool_answers`` has the model's answers that called tools, by their position among such messages.
        """
        positions = count()
        messages = [
            self._add_reasoning(message, tool_answers.get(next(positions), ModelAnswer("")))
            if message.get("tool_calls")
            else message
            for message in messages
        ]
        return messages if self.takes_system_role else _remove_system_role(messages)

    def _add_reasoning(self, message: ChatMessage, answer: ModelAnswer) -> ChatMessage:
        # Only a server that wants signatures sends them. Reasoning as text is also sent by servers that refuse it.
        signatures = json.loads(answer.signatures or "{}")
        call_signatures = signatures.get("tool_calls", ())[: len(message["tool_calls"])]
        calls = [{**extra, **call} for call, extra in zip_longest(message["tool_calls"], call_signatures, fillvalue={})]
        reasoning = {self.reasoning_key: answer.reasoning} if self.reasoning_key else {}
        return {**signatures, **message, **reasoning, "tool_calls": calls}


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
