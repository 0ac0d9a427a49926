"""The messages about drafts. ``texts.py`` and ``settled_texts.py`` render all but ``PlanFeedbackNeedsModel``."""

from typing import ClassVar

from bot.basics.vocabulary import DraftId, IssueId
from bot.features.plans.drafts.facts import DraftEndReason
from bot.record.draft import BibliographyCheckOutcome, CrewFault, DraftPurpose
from bot.record.kind import kind
from bot.record.message import Message


@kind("drafting-confirmed")
class DraftingConfirmed(Message):
    """Confirms that a draft was requested, and says that it will be proposed in the thread of ``item``."""

    item: IssueId
    draft: DraftId
    auto: bool = False


@kind("draft-proposed")
class DraftProposed(Message):
    """Shows a draft and asks for its approval."""

    waits: ClassVar[bool] = True

    draft: DraftId


@kind("draft-failed")
class DraftFailed(Message):
    """Says that a requested draft could not be written."""

    failed: ClassVar[bool] = True

    draft: DraftId
    trouble: str = ""
    """The reason in words. Only logs of earlier versions have this."""
    fault: CrewFault | None = None
    """The reason why there is no draft."""
    purpose: DraftPurpose = DraftPurpose.LINK_THEORY
    issue_count: int = 0
    """The number of issues of a split that is refused because one draft cannot hold them."""
    choice_problem: str = ""
    """Why the repositories of a split could not be chosen, as the macro ``choice_refused`` names it.

    The nearest name follows an unknown language, as in ``unknown-language:python``.
    """
    choice_position: int = 0
    """Which word of ``--repository`` is at fault, from 1. The word itself may be a private name."""
    flaws: tuple[str, ...] = ()
    """Why ecos refused all that a planner proposed, as the macro ``flaw_name`` names it."""
    agent: str = ""
    """The profile whose agent has failed to plan, if that is the ``fault``."""


@kind("draft-settled")
class DraftSettled(Message):
    """Says that a draft was approved, or how else it ended."""

    item: IssueId
    draft: DraftId
    ending: DraftEndReason | None = None
    """How the draft ended. None means that it was approved, and that its text goes into the body of ``item``."""
    purpose: DraftPurpose = DraftPurpose.LINK_THEORY
    changed: tuple[IssueId, ...] = ()
    """The items whose change has made the draft out of date."""
    linked: tuple[IssueId, ...] = ()
    """The work whose new link has made the draft out of date."""
    link_count: int = 0
    """The number of items that the approval has linked."""
    successor: DraftId | None = None
    """The draft that has replaced this one."""

    @property
    def failed(self) -> bool:  # type: ignore[override]
        """Whether the command was refused."""
        return self.ending in (DraftEndReason.STALE, DraftEndReason.REPLACED)


@kind("drafts-shown")
class DraftsShown(Message):
    """Lists the open drafts of ``item``, or of all items on the terminal, and the sections that are kept up to date."""

    item: IssueId | None = None


@kind("section-removed")
class SectionRemoved(Message):
    """Says that ecos removes its section from ``item``, unless somebody edited it."""

    item: IssueId
    purpose: DraftPurpose = DraftPurpose.LINK_THEORY
    link_count: int = 0
    """The number of links of the section's approval that are taken back with it."""


@kind("auto-update-confirmed")
class AutoUpdateConfirmed(Message):
    """Says that the approved section of ``item`` is kept up to date from now on, and what a model gets for that."""

    item: IssueId


@kind("auto-update-ended")
class AutoUpdateEnded(Message):
    """Says that the section of ``item`` is no longer updated automatically."""

    item: IssueId
    lost: str | None = None
    """The login of the person who asked for the updates, if they end because that person lost the right to ask."""
    news: bool = True
    """False if there were no automatic updates to stop."""
    edited: bool = False
    """Whether the updates end because a person edited the section."""


@kind("split-agent-needs-terminal")
class AgentNeedsTerminal(Message):
    """Says that only the operator chooses the agent that writes a draft."""

    failed: ClassVar[bool] = True

    purpose: DraftPurpose = DraftPurpose.SPLIT


@kind("auto-update-refused")
class AutoUpdateRefused(Message):
    """Says that this kind of section cannot be updated automatically, since each change of it needs approval."""

    failed: ClassVar[bool] = True

    purpose: DraftPurpose


@kind("no-bibliography")
class NoBibliography(Message):
    """Says why a check of references led to no draft."""

    outcome: BibliographyCheckOutcome


@kind("no-findings")
class NoSessionNotes(Message):
    """Says that the sessions have no new findings to propose."""

    unheard: int = 0
    """The number of replicas that may have more notes."""


@kind("split-wish-needs-model")
class PlanFeedbackNeedsModel(Message):
    """Says that no model could read the words after `/ecos split`. An open draft stays."""

    failed: ClassVar[bool] = True


@kind("together-needs-split")
class TogetherNeedsSplit(Message):
    """Says that only the approval of a split can choose a shared run."""

    failed: ClassVar[bool] = True
