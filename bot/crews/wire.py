"""Parses what the worker of crews sends: the lines of its supervisor, and the messages of a run within them.

``worker/supervisor.py`` and ``worker/messages.py`` describe them. Anything else raises :class:`MalformedLine`.
"""

import json
from dataclasses import dataclass
from typing import Any, NewType

import msgspec

from bot.crews.worker import messages

CrewRunId = NewType("CrewRunId", int)
"""The number of a crew run. Each supervisor has its own numbering."""

_CONTENT_TYPES: dict[str, object] = {
    "question": messages.Question,
    "progress": None,
    "answer": messages.Answer,
    "error": messages.Error,
    "tool_call": messages.ToolCall,
    "output": str,
    "result": str,
}


class MalformedLine(Exception):
    """Raised if a line is not a valid message. The error's text is one line for people."""


@dataclass(frozen=True, slots=True)
class Ready:
    """The supervisor's message that it has imported CrewAI."""


@dataclass(frozen=True, slots=True)
class Broken:
    """The supervisor's message that it cannot work, with the reason."""

    why: str


@dataclass(frozen=True, slots=True)
class Line:
    """The supervisor's message that relays a line which the process of a run wrote."""

    run: CrewRunId
    text: str


@dataclass(frozen=True, slots=True)
class Ended:
    """The supervisor's message that the process of a run has ended, with its exit status or signal."""

    run: CrewRunId
    how: str


def decode_supervisor_message(line: bytes) -> Ready | Broken | Line | Ended:
    match _decode_json_object(line):
        case {"ready": True}:
            return Ready()
        case {"broken": str(reason)}:
            return Broken(reason)
        case {"run": int(run), "line": str(text)}:
            return Line(CrewRunId(run), text)
        case {"run": int(run), "ended": str(exit_description)}:
            return Ended(CrewRunId(run), exit_description)
        case _:
            raise MalformedLine("the crews' supervisor wrote what is not a message")


def decode_run_message(line: str) -> tuple[str, Any]:
    """Return the kind of a run's message, and its content, which has the type that belongs to that kind."""
    match list(_decode_json_object(line).items()):
        case [(kind, content)] if kind in _CONTENT_TYPES:
            try:
                return kind, msgspec.convert(content, _CONTENT_TYPES[kind])
            except msgspec.ValidationError as error:
                raise MalformedLine(f"the crew's process wrote what is no {kind}: {error}") from None
        case _:
            raise MalformedLine("the crew's process wrote what is not a message")


def _decode_json_object(line: bytes | str) -> dict[str, Any]:
    try:
        message = json.loads(line)
    except ValueError, RecursionError:
        message = None
    if not isinstance(message, dict):
        raise MalformedLine("a crew wrote what is not JSON")
    return message
