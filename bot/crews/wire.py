"""Encodes and decodes the messages between the bot, the supervisor of crews and a crew's process, as lines of JSON.

The bot sends the model's settings, then ``run`` and ``kill``. The supervisor sends ``ready`` or ``broken``,
passes on each ``line`` of a run, and reports how its process ``ended``. A run sends its steps, and at last
why it stopped, or that it is complete. Before each call to a model it sends ``book``, and for a tool ``ask``;
it then waits for the bot's ``reply``. Any other line raises :class:`MalformedLine`, and ends the connection
to its sender.
"""

import json
from dataclasses import asdict, dataclass
from typing import Any, NewType

from bot.basics.vocabulary import DraftId
from bot.crews.port import Job, Step
from bot.crews.proposal import LookupQuestion
from bot.crews.settings import ModelSettings, TokenPrice
from bot.crews.strict_json import (
    MalformedJson,
    parse_brief,
    parse_dataclass,
    parse_step,
    serialize_brief,
    serialize_step,
)
from bot.record.draft import CrewFault, ModelUsage

CrewRunId = NewType("CrewRunId", int)
"""The number of a crew run. Each supervisor has its own numbering."""

MAX_LINE_BYTES = 4_000_000
"""The maximum length of a line in bytes, which is four times the maximum length of a step."""

FOREGROUND_OPTION = "--foreground"
"""The supervisor's command-line option that lets its crews run with normal priority."""


class MalformedLine(Exception):
    """Raised if a line is not a valid message. The error's text is one line for people."""


@dataclass(frozen=True, slots=True)
class Start:
    """The bot's command to start a process for ``job``."""

    run: CrewRunId
    job: Job


@dataclass(frozen=True, slots=True)
class Kill:
    """The bot's command to kill the process of a run."""

    run: CrewRunId


@dataclass(frozen=True, slots=True)
class Reply:
    """The bot's reply that lets a run continue: its cost is booked, or this is the ``answer`` to its question."""

    run: CrewRunId
    answer: str = ""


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


@dataclass(frozen=True, slots=True)
class Stopped:
    """The last message of a run, which says why it stopped. Both fields are None if the run is complete."""

    why: str | None = None
    fault: CrewFault | None = None


def encode_model_settings(model: ModelSettings) -> bytes:
    return _encode_json_line({"model": asdict(model)})


def decode_model_settings(line: bytes | str) -> ModelSettings:
    settings = _decode_json_object(line)["model"]
    price = TokenPrice(**settings.pop("price")) if settings["price"] else settings.pop("price")
    return ModelSettings(**settings, price=price)


def encode_command(bot_command: Start | Kill | Reply) -> bytes:
    match bot_command:
        case Kill(run):
            return _encode_json_line({"kill": run})
        case Reply(run, answer):
            return _encode_json_line({"reply": run, "answer": answer})
        case Start(run, job):
            return _encode_json_line(
                {
                    "run": run,
                    "draft": job.draft,
                    "brief": serialize_brief(job.brief),
                    "done": [serialize_step(step) for step in job.done],
                    "allowance": asdict(job.allowance),
                }
            )


def decode_command(line: bytes | str) -> Start | Kill | Reply:
    """Parse a message from the bot. The bot is trusted, so the message is not validated."""
    message = _decode_json_object(line)
    if "kill" in message:
        return Kill(CrewRunId(message["kill"]))
    if "reply" in message:
        return Reply(CrewRunId(message["reply"]), message["answer"])
    job = Job(
        DraftId(message["draft"]),
        parse_brief(message["brief"]),
        tuple(parse_step(step) for step in message["done"]),
        ModelUsage(**message["allowance"]),
    )
    return Start(CrewRunId(message["run"]), job)


def encode_supervisor_message(message: Ready | Broken | Line | Ended) -> bytes:
    match message:
        case Ready():
            return _encode_json_line({"ready": True})
        case Broken(reason):
            return _encode_json_line({"broken": reason})
        case Line(run, text):
            return _encode_json_line({"run": run, "line": text})
        case Ended(run, exit_description):
            return _encode_json_line({"run": run, "ended": exit_description})


def decode_supervisor_message(line: bytes) -> Ready | Broken | Line | Ended:
    """Parse a message of the supervisor. Raises :class:`MalformedLine`."""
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


def encode_run_message(message: Step | ModelUsage | LookupQuestion | Stopped) -> bytes:
    match message:
        case Step():
            return _encode_json_line({"step": serialize_step(message)})
        case ModelUsage():
            return _encode_json_line({"book": asdict(message)})
        case LookupQuestion():
            return _encode_json_line({"ask": asdict(message)})
        case Stopped(reason, fault):
            return _encode_json_line({"stopped": reason, "fault": fault})


def decode_run_message(line: str) -> Step | ModelUsage | LookupQuestion | Stopped:
    """Parse a message of a run's process. Raises :class:`MalformedLine`."""
    match _decode_json_object(line):
        case {"step": str(text)}:
            try:
                return parse_step(text)
            except MalformedJson as error:
                raise MalformedLine(f"the crew's process wrote what is no step: {error}") from None
        case {"book": dict(payload)}:
            try:
                return parse_dataclass(ModelUsage, json.dumps(payload))
            except MalformedJson as error:
                raise MalformedLine(f"the crew's process wrote what is no cost: {error}") from None
        case {"ask": dict(payload)}:
            try:
                return parse_dataclass(LookupQuestion, json.dumps(payload))
            except MalformedJson as error:
                raise MalformedLine(f"the crew's process wrote what is no question: {error}") from None
        case {"stopped": None}:
            return Stopped()
        case {"stopped": str(reason), "fault": fault} if fault in list(CrewFault):
            return Stopped(reason, CrewFault(fault))
        case _:
            raise MalformedLine("the crew's process wrote what is not a message")


def _encode_json_line(message: dict[str, Any]) -> bytes:
    return json.dumps(message, separators=(",", ":")).encode() + b"\n"


def _decode_json_object(line: bytes | str) -> dict[str, Any]:
    try:
        message = json.loads(line)
    except (ValueError, RecursionError):
        message = None
    if not isinstance(message, dict):
        raise MalformedLine("a crew wrote what is not JSON")
    return message
