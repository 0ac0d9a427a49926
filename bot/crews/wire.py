"""Messages between the bot, the supervisor of crews, and a crew's process, as lines of JSON.

The bot sends the model's settings, then ``run`` and ``kill``. The supervisor sends ``ready`` or ``broken``, passes on
each ``line`` of a run, and reports how its process ``ended``. A run sends its steps, and at last why it stopped, or
that it is complete. Before each call to a model it sends ``book``, and for a tool ``ask``; it then waits for the bot's
``reply``. Any other line is :class:`MalformedLine`, and ends the connection to its sender.
"""

import json
from dataclasses import asdict, dataclass
from typing import Any, NewType

from bot.crews.port import Job, Step
from bot.crews.proposal import Question
from bot.crews.settings import Model, Price
from bot.crews.strict_json import MalformedJson, brief_of, brief_text, noun_of, step_of, step_text
from bot.record.draft import CrewFault, ModelUsage
from bot.vocabulary import DraftId

Run = NewType("Run", int)
"""The number of a run, counted by each supervisor."""

LINE_LIMIT = 4_000_000
"""Maximum length of a line in bytes: four times that of a step."""

FOREGROUND = "--foreground"
"""Argument of the supervisor: its crews then have normal priority."""


class MalformedLine(Exception):
    """A line is not a valid message. The error's text is one line for people."""


@dataclass(frozen=True, slots=True)
class Start:
    run: Run
    job: Job


@dataclass(frozen=True, slots=True)
class Kill:
    run: Run


@dataclass(frozen=True, slots=True)
class Reply:
    """``run`` may go on: what it asked to book is stored, or this is the ``answer`` to its question."""

    run: Run
    answer: str = ""


@dataclass(frozen=True, slots=True)
class Ready:
    pass


@dataclass(frozen=True, slots=True)
class Broken:
    """The supervisor cannot work, and why."""

    why: str


@dataclass(frozen=True, slots=True)
class Line:
    """A line that the process of a run wrote."""

    run: Run
    text: str


@dataclass(frozen=True, slots=True)
class Ended:
    """The process of a run has ended, and how."""

    run: Run
    how: str


@dataclass(frozen=True, slots=True)
class Stopped:
    """The last line of a run; both fields are ``None`` if it is complete."""

    why: str | None = None
    fault: CrewFault | None = None


def model_line(model: Model) -> bytes:
    return _bytes({"model": asdict(model)})


def read_model(line: bytes | str) -> Model:
    table = _table(line)["model"]
    price = Price(**table.pop("price")) if table["price"] else table.pop("price")
    return Model(**table, price=price)


def order_line(order: Start | Kill | Reply) -> bytes:
    match order:
        case Kill(run):
            return _bytes({"kill": run})
        case Reply(run, answer):
            return _bytes({"reply": run, "answer": answer})
        case Start(run, job):
            return _bytes(
                {
                    "run": run,
                    "draft": job.draft,
                    "brief": brief_text(job.brief),
                    "done": [step_text(step) for step in job.done],
                    "allowance": asdict(job.allowance),
                }
            )


def read_order(line: bytes | str) -> Start | Kill | Reply:
    """Parse a message of the bot. It is trusted, so it is not checked."""
    table = _table(line)
    if "kill" in table:
        return Kill(Run(table["kill"]))
    if "reply" in table:
        return Reply(Run(table["reply"]), table["answer"])
    job = Job(
        DraftId(table["draft"]),
        brief_of(table["brief"]),
        tuple(step_of(step) for step in table["done"]),
        ModelUsage(**table["allowance"]),
    )
    return Start(Run(table["run"]), job)


def news_line(news: Ready | Broken | Line | Ended) -> bytes:
    match news:
        case Ready():
            return _bytes({"ready": True})
        case Broken(why):
            return _bytes({"broken": why})
        case Line(run, text):
            return _bytes({"run": run, "line": text})
        case Ended(run, how):
            return _bytes({"run": run, "ended": how})


def read_news(line: bytes) -> Ready | Broken | Line | Ended:
    """Parse a message of the supervisor. Raises :class:`MalformedLine`."""
    match _table(line):
        case {"ready": True}:
            return Ready()
        case {"broken": str(why)}:
            return Broken(why)
        case {"run": int(run), "line": str(text)}:
            return Line(Run(run), text)
        case {"run": int(run), "ended": str(how)}:
            return Ended(Run(run), how)
        case _:
            raise MalformedLine("the crews' supervisor wrote what is not a message")


def run_line(message: Step | ModelUsage | Question | Stopped) -> bytes:
    match message:
        case Step():
            return _bytes({"step": step_text(message)})
        case ModelUsage():
            return _bytes({"book": asdict(message)})
        case Question():
            return _bytes({"ask": asdict(message)})
        case Stopped(why, fault):
            return _bytes({"stopped": why, "fault": fault})


def read_run(line: str) -> Step | ModelUsage | Question | Stopped:
    """Parse a message of a run's process. Raises :class:`MalformedLine`."""
    match _table(line):
        case {"step": str(text)}:
            try:
                return step_of(text)
            except MalformedJson as error:
                raise MalformedLine(f"the crew's process wrote what is no step: {error}") from None
        case {"book": dict(table)}:
            try:
                return noun_of(ModelUsage, json.dumps(table))
            except MalformedJson as error:
                raise MalformedLine(f"the crew's process wrote what is no cost: {error}") from None
        case {"ask": dict(table)}:
            try:
                return noun_of(Question, json.dumps(table))
            except MalformedJson as error:
                raise MalformedLine(
                    f"the crew's process wrote what is no question: {error}"
                ) from None
        case {"stopped": None}:
            return Stopped()
        case {"stopped": str(why), "fault": fault} if fault in list(CrewFault):
            return Stopped(why, CrewFault(fault))
        case _:
            raise MalformedLine("the crew's process wrote what is not a message")


def _bytes(table: dict[str, Any]) -> bytes:
    return json.dumps(table, separators=(",", ":")).encode() + b"\n"


def _table(line: bytes | str) -> dict[str, Any]:
    try:
        table = json.loads(line)
    except (ValueError, RecursionError):
        table = None
    if not isinstance(table, dict):
        raise MalformedLine("a crew wrote what is not JSON")
    return table
