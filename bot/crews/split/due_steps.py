"""Decides which step of a split is due after those that are done, and what the split's result is.

The planner proposes and ecos checks, until the draft has no problem. Then the critic reads it once, and
the planner answers its findings.
"""

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from enum import StrEnum
from typing import Any

from msgspec import Struct, structs

from bot.crews.port import Step
from bot.crews.serialization import MalformedJson, parse_dataclass
from bot.crews.split_draft import PLAN_FEEDBACK_FIELDS, SplitDraft

MAX_DRAFTS = 4
"""The largest number of drafts that the planner may make in one split."""


class SplitRole(StrEnum):
    """Who takes a step of a split: the planner, ecos's own check, or the critic."""

    PLANNER = "planner"
    CHECK = "check"
    CRITIC = "critic"


@dataclass(frozen=True, slots=True)
class DraftNote:
    """One problem that the check or the critic found in a draft."""

    key: str
    """The proposed issue or the line that the remark is about. It is empty for the whole draft."""
    text: str


@dataclass(frozen=True, slots=True)
class Review:
    """The answer of the check or the critic, which lists the problems that the planner has to fix."""

    problems: tuple[DraftNote, ...]


def get_step_role(step: Step) -> str:
    return step.name.partition("-")[0]


def find_next_role(done: Sequence[Step]) -> SplitRole | None:
    """Return the role that takes the next step of the split, or None if the split is complete."""
    roles = [*map(get_step_role, done)]
    if not done:
        return SplitRole.PLANNER
    if roles[-1] == SplitRole.PLANNER:
        return SplitRole.CHECK
    if roles.count(SplitRole.PLANNER) >= MAX_DRAFTS:
        return None
    if parse_dataclass(Review, done[-1].answer).problems:
        return SplitRole.PLANNER
    split_draft = find_last_draft(done)
    if split_draft and not split_draft.issues and (split_draft.concerned or split_draft.reply):
        return None  # The critic judges only issues.
    return None if SplitRole.CRITIC in roles else SplitRole.CRITIC


def build_step_name(role: SplitRole, done: Sequence[Step]) -> str:
    """Return the name for the next step of ``role``: first ``planner``, then ``planner-2`` and so on."""
    ordinal = 1 + sum(get_step_role(step) == role for step in done)
    return f"{role}-{ordinal}" if ordinal > 1 else str(role)


def validate_next_split_step(done: Sequence[Step], step: Step) -> None:
    """Raise :class:`MalformedJson` unless ``step`` is the next one after ``done`` and its answer has the right form."""
    role = find_next_role(done)
    if role is None or step.name != build_step_name(role, done):
        raise MalformedJson(f"$.name: expected {role or 'no step'}, found {step.name[:40]!r}")
    parse_dataclass(SplitDraft if role is SplitRole.PLANNER else Review, step.answer)


def find_last_draft(done: Sequence[Step]) -> SplitDraft | None:
    """Return the planner's last draft among the steps that are ``done``, or None if it has made none."""
    answers = [step.answer for step in done if get_step_role(step) == SplitRole.PLANNER]
    return parse_dataclass(SplitDraft, answers[-1]) if answers else None


def dump_prompt_json(value: object, indent: int | None = None) -> str:
    """Return ``value`` as JSON with ``<`` and ``>`` escaped, so that no text in it can end its block in a prompt."""
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"), indent=indent, default=_to_json_object)
    return text.replace("<", "\\u003c").replace(">", "\\u003e")


def _to_json_object(record: Any) -> dict[str, object]:
    values = structs.asdict(record) if isinstance(record, Struct) else asdict(record)
    # A planner that is not asked for the keys of feedback would fill them in if it saw them.
    return {name: value for name, value in values.items() if value or name not in PLAN_FEEDBACK_FIELDS}
