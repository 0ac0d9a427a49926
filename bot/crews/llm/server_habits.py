"""Remembers what a model's server has refused by name, and adapts a conversation to it."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

ChatMessage = Mapping[str, Any]
"""One message of a chat. It has ``role`` and ``content``, and for tools ``tool_calls`` or ``tool_call_id``."""


@dataclass(slots=True)
class ServerHabits:
    """What all crew runs of one process have learned about the server, so that only the first pays for a refusal."""

    takes_temperature: bool = True
    takes_max_tokens: bool = True
    takes_system_role: bool = True
    wants_reasoning: bool = False
    """Whether the reasoning that led to a tool call must be sent back with it, as DeepSeek demands."""

    def adapt_messages(self, messages: Sequence[ChatMessage], reasoning: Mapping[str, str]) -> Sequence[ChatMessage]:
        """Return ``messages`` as the server takes them. ``reasoning`` has the model's thoughts by tool call."""
        if self.wants_reasoning:
            messages = [_add_reasoning(message, reasoning) for message in messages]
        return messages if self.takes_system_role else _merge_system_message(messages)


def _add_reasoning(message: ChatMessage, reasoning: Mapping[str, str]) -> ChatMessage:
    if not message.get("tool_calls"):
        return message
    return {**message, "reasoning_content": reasoning.get(message["tool_calls"][0]["id"], "")}


def _merge_system_message(messages: Sequence[ChatMessage]) -> Sequence[ChatMessage]:
    """Put the system's message in front of the user's first. Such templates also refuse two of the user in a row."""
    match messages:
        case [{"role": "system", "content": system}, {"role": "user", "content": user}, *rest]:
            return [{"role": "user", "content": f"{system}\n\n{user}"}, *rest]
        case _:
            return messages
