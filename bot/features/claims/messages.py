"""What ecos answers about claims and agents."""

from enum import StrEnum
from typing import ClassVar

from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.claims import Taken
from bot.vocabulary import Instant, IssueId


class Reason(StrEnum):
    TAKEN = "taken"
    NOT_HOLDER = "not-holder"
    NO_TOKEN = "no-token"  # noqa: S105 no secret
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
    """``taken``: who had ``item`` at that moment."""

    failed: ClassVar[bool] = True

    item: IssueId
    reason: Reason
    taken: Taken | None = None

    def lost_by(self, worker: str) -> bool:
        """Whether ``worker`` was refused because somebody else has the item."""
        holder = self.taken.by if self.taken else ""
        return self.reason is Reason.TAKEN and holder not in ("", worker)


@kind("ready-shown")
class ReadyShown(Message):
    """``worker``: who asked; the offers to them come first. ``labels``, ``without``: as in ``Selection``."""

    plan: IssueId | None = None
    worker: str = ""
    labels: tuple[str, ...] = ()
    without: tuple[str, ...] = ()

    @property
    def question_key(self) -> str:
        """The key does not depend on who asks."""
        plan = f"{self.plan.repo}/{self.plan.number}" if self.plan else ""
        return f"ready {plan}+{','.join(sorted(self.labels))}-{','.join(sorted(self.without))}"


@kind("claimed-early")
class ClaimedEarly(Message):
    """A person claimed ``item``, which was not ready."""

    item: IssueId


@kind("claim-ending")
class ClaimEnding(Message):
    """The claim of ``login`` on the thread's issue expires at ``until``."""

    login: str
    until: Instant


@kind("claim-lost")
class ClaimLost(Message):
    """The claim of ``login`` on the thread's issue expired, or else its pull request was closed unmerged."""

    login: str
    expired: bool


@kind("consent-noted")
class ConsentNoted(Message):
    """``name`` is empty if no agent of that name asks for the speaker's rights."""

    name: str = ""
    given: bool = False
