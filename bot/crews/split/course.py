"""The steps of a split: which is due after those that are done, and what the result is.

The planner proposes and ecos checks, until the proposal has no problem. Then the critic reads it once, and the planner
answers its findings. The bot and the crew's process both apply these rules.
"""

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from enum import StrEnum

from bot.crews.port import Step
from bot.crews.proposal import Proposal
from bot.crews.strict_json import MalformedJson, noun_of

MOST_PROPOSALS = 4
"""Of the planner, in one split."""


class Part(StrEnum):
    PLANNER = "planner"
    CHECK = "check"
    CRITIC = "critic"


@dataclass(frozen=True, slots=True)
class Remark:
    """``key``: the issue or the line that it is about; empty for the whole proposal."""

    key: str
    text: str


@dataclass(frozen=True, slots=True)
class Review:
    """What the planner has to change."""

    problems: tuple[Remark, ...]


def part_of(step: Step) -> str:
    return step.name.partition("-")[0]


def due(done: Sequence[Step]) -> Part | None:
    """``None`` if the run is complete."""
    parts = [*map(part_of, done)]
    if not done:
        return Part.PLANNER
    if parts[-1] == Part.PLANNER:
        return Part.CHECK
    if parts.count(Part.PLANNER) >= MOST_PROPOSALS:
        return None
    if noun_of(Review, done[-1].answer).problems:
        return Part.PLANNER
    return None if Part.CRITIC in parts else Part.CRITIC


def name_of(part: Part, done: Sequence[Step]) -> str:
    """``planner``, then ``planner-2`` and so on."""
    nth = 1 + sum(part_of(step) == part for step in done)
    return f"{part}-{nth}" if nth > 1 else str(part)


def taken(done: Sequence[Step], step: Step) -> None:
    """Raises :class:`MalformedJson` unless ``step`` is the next one, and its answer has the right form."""
    part = due(done)
    if part is None or step.name != name_of(part, done):
        raise MalformedJson(f"$.name: expected {part or 'no step'}, found {step.name[:40]!r}")
    noun_of(Proposal if part is Part.PLANNER else Review, step.answer)


def proposed(done: Sequence[Step]) -> Proposal | None:
    """The planner's last proposal."""
    answers = [step.answer for step in done if part_of(step) == Part.PLANNER]
    return noun_of(Proposal, answers[-1]) if answers else None


def json_text(value: object) -> str:
    """Without ``<`` or ``>``, so that no text in it can end the block of a prompt that contains it."""
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"), default=asdict)
    return text.replace("<", "\\u003c").replace(">", "\\u003e")
