"""Defines the messages with which ecos answers commands and calls about claims and agents."""

from enum import StrEnum
from typing import ClassVar

from bot.basics.vocabulary import Instant, IssueId
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.claims import TakenReason


class WorkRefusalReason(StrEnum):
    """The reason why a call or command about an issue was refused."""

    TAKEN = "taken"
    NOT_HOLDER = "not-holder"
    NO_TOKEN = "no-token"
    NO_WORK = "no-work"
    MASTER = "master"
    TOO_LONG = "too-long"
    BLOCKED = "blocked"
    NOT_READY = "not-ready"
    UNFINISHED = "unfinished"
    NOTES_FULL = "notes-full"
    BUDGET = "budget"


@kind("work-refused")
class WorkRefused(Message):
    """The refusal of a call or command about ``item``."""

    failed: ClassVar[bool] = True

    item: IssueId
    reason: WorkRefusalReason
    taken: TakenReason | None = None
    """Who held ``item`` at the moment of the refusal."""

    def is_held_by_other_than(self, worker: str) -> bool:
        """Return whether the reason for this refusal is that somebody other than ``worker`` holds the item."""
        holder = self.taken.by if self.taken else ""
        return self.reason is WorkRefusalReason.TAKEN and holder not in ("", worker)


@kind("ready-shown")
class ReadyShown(Message):
    """The reply that lists the issues that are ready to start."""

    plan: IssueId | None = None
    worker: str = ""
    """The worker who asked. The issues that are offered to this worker come first."""
    labels: tuple[str, ...] = ()
    """The digests of the labels that a listed issue must have."""
    without: tuple[str, ...] = ()
    """The digests of the labels that a listed issue must not have."""

    @property
    def answered_question_key(self) -> str:
        """The key that identifies the query which this reply answers. It does not depend on who asks."""
        plan = f"{self.plan.repo}/{self.plan.number}" if self.plan else ""
        return f"ready {plan}+{','.join(sorted(self.labels))}-{','.join(sorted(self.without))}"


@kind("claimed-early")
class ClaimedEarly(Message):
    """The reply that tells a person that the ``item`` which they claimed is not ready."""

    item: IssueId


@kind("plan-still-stopped")
class PlanStillStopped(Message):
    """The reply that a repair or a release is recorded, but starts nothing while the plan of ``item`` is stopped."""

    item: IssueId


@kind("claim-ending")
class ClaimEnding(Message):
    """The warning that the claim of ``login`` on the thread's issue expires at ``until``."""

    login: str
    until: Instant


@kind("claim-lost")
class ClaimLost(Message):
    """The comment that tells ``login`` that their claim on the thread's issue has ended."""

    login: str
    expired: bool
    """True if the claim expired, false if its pull request was closed without a merge."""


@kind("consent-noted")
class ConsentNoted(Message):
    """The reply to ``/ecos agent``, which says whether the agent may now act with the speaker's rights."""

    name: str = ""
    """The agent's name. It is empty if no agent of the given name asks for the speaker's rights."""
    given: bool = False
