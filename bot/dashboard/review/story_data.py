"""Defines the data of an issue's story. The names of the fields are the keys of its JSON."""

from dataclasses import dataclass

from bot.record.proof import CriterionStatus


@dataclass(frozen=True, kw_only=True)
class CriterionRow:
    criterion: str
    status: CriterionStatus | None = None
    """What the newest review says, or None if it was not asked about this one."""
    place: str = ""
    url: str = ""
    """The address of ``place`` in the reviewed commit."""
    reason: str = ""


@dataclass(frozen=True, kw_only=True)
class QuestionRow:
    by: str
    text: str | None
    """None if it was erased."""
    answered_by: str | None
    answer: str | None
    """Empty if the person let the agent go on without words, and None if it was erased."""


@dataclass(frozen=True, kw_only=True)
class RequestRow:
    """One cause of a repair."""

    reason: str
    by: str
    at: str | None
    text: str | None
    """The words of the request, or the name of the check. None if they were erased."""
    is_withheld: bool
    """Whether it has words that the viewer may not read."""
    place: str
    review_anchor: str
    """What follows the address of the pull request, if the request is a review."""


@dataclass(frozen=True, kw_only=True)
class ReplyRow:
    """What an agent answered to feedback for which it changed nothing."""

    commits_before: int
    remarks: list[RequestRow]
    by: str
    text: str | None
    """None if it was erased."""


@dataclass(frozen=True, kw_only=True)
class Story:
    asked: str
    """The description of the issue."""
    is_asked_cut: bool
    is_asked_edited: bool
    """Whether the agent may have got other words."""
    criteria: list[CriterionRow]
    reviewed_commit: str | None
    """The commit that the verdicts of ``criteria`` are about."""
    is_review_outdated: bool
    questions: list[QuestionRow]
    replies: list[ReplyRow]
    requests_in_repair: list[RequestRow]
    waiting_requests: list[RequestRow]
    attempts: int
    profiles: list[str]
    """Those that made the attempts."""
    transcript_url: str | None
    """None if there was no attempt, or the viewer may not read it."""
