"""The messages about drafts; ``texts.py`` puts them into words."""

from typing import ClassVar

from bot.features.drafts.facts import Ending
from bot.record.draft import CrewFault, DraftPurpose, SyncOutcome
from bot.record.kind import kind
from bot.record.message import Message
from bot.vocabulary import DraftId, IssueId


@kind("drafting-confirmed")
class DraftingConfirmed(Message):
    """A draft was asked for; it will be proposed in the thread of ``item``."""

    item: IssueId
    draft: DraftId
    auto: bool = False


@kind("draft-proposed")
class DraftProposed(Message):
    """A draft to be approved."""

    waits: ClassVar[bool] = True

    draft: DraftId


@kind("draft-failed")
class DraftFailed(Message):
    """``fault``: why there is no draft. ``trouble``: the same in words, in logs of earlier versions."""

    failed: ClassVar[bool] = True

    draft: DraftId
    trouble: str = ""
    fault: CrewFault | None = None
    purpose: DraftPurpose = DraftPurpose.LINK_THEORY


@kind("draft-settled")
class DraftSettled(Message):
    """``ending`` absent: approved, and its text goes into the body of ``item``."""

    item: IssueId
    draft: DraftId
    ending: Ending | None = None
    purpose: DraftPurpose = DraftPurpose.LINK_THEORY

    @property
    def failed(self) -> bool:  # type: ignore[override]
        """Whether the approval was refused."""
        return self.ending is Ending.STALE


@kind("drafts-shown")
class DraftsShown(Message):
    """The open drafts of ``item``, or of all items on the terminal, and the sections that are kept up to date."""

    item: IssueId | None = None


@kind("section-removed")
class SectionRemoved(Message):
    """ecos removes its section of ``item``, unless somebody edited it."""

    item: IssueId
    purpose: DraftPurpose = DraftPurpose.LINK_THEORY


@kind("auto-update-ended")
class AutoUpdateEnded(Message):
    """``lost``: the login that asked for the updates and lost the right to. ``edited``: a person edited the section.
    ``news`` is false if there were no updates.
    """

    item: IssueId
    lost: str | None = None
    news: bool = True
    edited: bool = False


@kind("auto-update-refused")
class AutoUpdateRefused(Message):
    """Each change of this section needs approval."""

    failed: ClassVar[bool] = True

    purpose: DraftPurpose


@kind("no-bibliography")
class NoBibliography(Message):
    outcome: SyncOutcome


@kind("no-findings")
class NoFindings(Message):
    """There is nothing new to propose. ``unheard``: how many replicas may have more notes."""

    unheard: int = 0
