"""Defines the facts about drafts, and the details that record what a proposal showed on GitHub when it was judged."""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, Instant, IssueId, TextId
from bot.record.action import Action, Aspect
from bot.record.detail import FeatureDetail, WriteOutcomeDetail
from bot.record.draft import SECTION_PURPOSES, CrewFault, DraftAuthorKind, DraftPurpose, ModelUsage, RepeatPeriod
from bot.record.fact import Fact, PlanEntry
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.message import MistakeKind
from bot.record.session import SessionId
from bot.record.text import Span
from bot.state.feature_tables.plans import PassageWork

SECTION_ASPECTS = {purpose: Aspect(purpose.value) for purpose in SECTION_PURPOSES}
"""Maps each purpose whose approved draft becomes a section of the issue's body to the aspect that names the section."""
LINK_THEORY_ASPECT = SECTION_ASPECTS[DraftPurpose.LINK_THEORY]


class Cited(Record, order=True):
    """An item that a draft depends on, with a digest of the state that the item had then."""

    item: IssueId
    stamp: str
    """The digest of the item's state. A different stamp later means that the item has changed."""


class QuotedSession(Record):
    """A session whose notes a draft quotes, as it was when the draft read it."""

    session: SessionId
    closed: bool
    erasures: int
    """The number of erasures that the session had."""
    texts: tuple[TextId, ...] = ()
    """The texts of the logged notes that the draft shows."""


class MasterStatus(StrEnum):
    """The status of a master issue."""

    OPEN = "open"
    BLOCKED = "blocked"
    DONE = "done"
    """The master issue is open, and all of its work is done."""
    CLOSED = "closed"


class StatusMark(Record):
    """The recorded status of a linked master issue, or of one item of its finished work."""

    master: IssueId
    item: IssueId
    """The item that has the status: ``master`` itself, or finished work of it."""
    status: MasterStatus | None
    """The status of ``item``. None removes the mark."""


@kind("masters-noted")
class MastersNoted(Fact):
    """Records that ``item`` has seen the statuses of its linked master issues that are in ``marks``."""

    item: IssueId
    marks: tuple[StatusMark, ...]
    draft: DraftId | None = None
    """If this is set, the marks count as seen only once this draft is settled. Otherwise they count from now on."""


class DraftEndReason(StrEnum):
    """The reason why a draft ended without being approved."""

    REJECTED = "rejected"
    STALE = "stale"
    EXPIRED = "expired"
    REPLACED = "replaced"
    FAILED = "failed"
    EMPTY = "empty"


@kind("draft-asked")
class DraftAsked(Fact):
    """Records that a draft was requested for ``item``."""

    draft: DraftId
    item: IssueId
    purpose: DraftPurpose
    provenance: Provenance
    at: Instant
    auto: bool = False
    """Whether the text is kept up to date once it is approved."""
    anew: bool = False
    """Whether this draft is such an automatic update, made on behalf of ``provenance``."""
    unasked: bool = False
    """Whether the draft began without a command. Then ``provenance`` closed a session, or is ecos itself."""
    since: Instant = Instant(0)
    """The time from which a changelog reports."""
    domain: Span | str = ""
    """The research domain of a bibliography: a span of a comment, or the words typed on the terminal."""
    wish: Span | str = ""
    """What the person asks of a split: a span of a comment, or the words typed on the terminal."""
    revises: DraftId | None = None
    """The proposal that the wish is about. It stays open until this draft is proposed."""
    agent: str = ""
    """The profile that the operator chose as the planner of a split, or ``none``. It is empty for the usual planner."""
    repositories: tuple[Span | str, ...] = ()
    """The value of each ``--repository`` of a split."""
    is_plan: bool = True
    """False for a split with ``--no-plan``."""
    script: str = ""
    """The value of ``--script``."""
    copy: Span | str = ""
    """The value of ``--copy``."""
    looks_first: bool = False
    every: RepeatPeriod | None = None
    replaces: tuple[DraftId, ...] = ()
    """The drafts in whose place this one is asked for, and those that they had replaced, the newest last."""


@kind("crew-answered")
class CrewAnswered(Fact):
    """Records that one step in writing a draft is done, so that it is not repeated."""

    draft: DraftId
    step: str
    answer: TextId
    spent: ModelUsage = ModelUsage()
    """What the step's model calls cost. It replaces the amount in ``booked``."""
    stands: tuple[Cited, ...] = ()
    """The items that the draft is made from, with their stamps. If it is empty, the earlier ones stay."""
    booked: ModelUsage = ModelUsage()
    """The cost that was booked in advance for the step's model calls."""


@kind("drafted")
class DraftTextRecorded(Fact):
    """Records the text of a draft, which can now be approved.

    The fields that ``CrewReported`` has too mean the same as there.
    """

    draft: DraftId
    engine: DraftAuthorKind
    body: TextId
    cites: tuple[Cited, ...] = ()
    dropped: int = 0
    trouble: str | None = None
    by: Provenance | None = None
    """The person who made this text by editing the proposal, if anybody did."""
    at: Instant = Instant(0)
    """The time of that edit. Only reactions after it count."""
    fault: CrewFault | None = None


@kind("notes-quoted")
class NotesQuoted(Fact):
    """Records which sessions' notes a draft of findings quotes. The fields mean the same as in ``NotesRead``."""

    draft: DraftId
    quotes: tuple[QuotedSession, ...]
    extends: DraftId | None = None


@kind("draft-approved")
class DraftApproved(Fact):
    """Records that a draft was approved. The approval holds for the text ``body`` and no other.

    That is the draft's text, or else ``ProposalSeen.trimmed``.
    """

    draft: DraftId
    body: TextId
    provenance: Provenance
    at: Instant
    together: bool | None = None
    """Whether the approver asked that the issues of a split run together. It is None if they did not choose."""
    engine: DraftAuthorKind | None = None
    """Who wrote ``body``, if that is not the draft's own text. Older entries lack it, and there a crew did."""


@kind("draft-ended")
class DraftEnded(Fact):
    """Records that a draft ended without approval."""

    draft: DraftId
    ending: DraftEndReason
    provenance: Provenance | None = None
    """The person who ended the draft, or None if no person did."""


@kind("judging-allowed")
class JudgingAllowed(Fact):
    """Records that a model may get the suggestions of ``item`` for as long as its section updates itself."""

    item: IssueId
    provenance: Provenance


@kind("auto-update-started")
class AutoUpdateStarted(Fact):
    """Records that the approved comparison of ``item`` is kept up to date from now on."""

    item: IssueId
    provenance: Provenance


@kind("auto-update-stopped")
class AutoUpdateStopped(Fact):
    """Records that ecos no longer updates the section of ``item`` automatically."""

    item: IssueId
    purpose: DraftPurpose
    provenance: Provenance | None = None


@kind("section-declined")
class SectionDeclined(Fact):
    """Records that a person undid the section of ``item``, so ecos removes it and no longer updates it."""

    item: IssueId
    provenance: Provenance
    purpose: DraftPurpose = DraftPurpose.LINK_THEORY


SectionFact = AutoUpdateStopped | SectionDeclined
"""The facts about an item's section, not about a draft."""
DraftFact = DraftAsked | CrewAnswered | NotesQuoted | DraftTextRecorded | DraftApproved | DraftEnded | SectionFact


@kind("redrafted")
class DraftEditedByPerson(FeatureDetail):
    """A person's version of a draft, made by editing the comment that proposes it."""

    text: TextId


@kind("quotation-erased")
class QuotationErased(FeatureDetail):
    """Says that something which ``draft`` quotes is gone: a note was erased, or a statement has left the issue."""

    draft: DraftId


@kind("proposal-seen")
class ProposalSeen(FeatureDetail):
    """What the comment that proposes ``draft`` shows on GitHub at the moment when somebody approves the draft."""

    draft: DraftId
    text: TextId | None = None
    """The draft's own text, if the comment shows exactly that.

    It is None if the comment shows other words, or if GitHub could not be asked.
    """
    since: Instant = Instant(0)
    """The time since which the comment has been unchanged, by GitHub's clock."""
    edited: bool = False
    """Whether ``since`` is the time of an edit rather than the time at which the comment was written."""
    flaw: MistakeKind | None = None
    """The reason why the text cannot be written into the issue, if there is one."""
    listed_items: tuple[IssueId, ...] = ()
    """The items in the text's list of new links."""
    trimmed: TextId | None = None
    """The section without that list, and without the items that a person has deleted from it."""
    engine: DraftAuthorKind | None = None
    """Who wrote ``trimmed``."""
    gaps: tuple[PlanEntry, ...] | None = None
    """The gaps that the plan has once a comparison is approved."""
    answers: tuple[PassageWork, ...] = ()
    """The work that the comparison has found for the plan's passages."""


class CommentTimes(Record):
    """When a proposal's comment has changed, by GitHub's clock."""

    updated_at: Instant
    since: Instant
    """The time of the last change that was not a note of ecos."""
    edited: bool
    """Whether ``since`` is the time of an edit rather than the time at which the comment was written."""


@kind("proposal-noted")
class ProposalNoted(WriteOutcomeDetail):
    """The detail of a receipt which records that ecos wrote a note into a proposal at GitHub's time ``at``."""

    before: CommentTimes
    at: Instant
    was: str
    """The digest of the comment's text before the change, which shows whether a person had edited it."""


@kind("proposal-edit-overwritten")
class ProposalEditOverwritten(FeatureDetail):
    """Records that ecos overwrote the person's edit of a proposal when it wrote a note."""


class SectionEnd(StrEnum):
    """The outcome of an attempt to write or remove a section in an issue's body."""

    WRITTEN = "written"
    GONE = "gone"
    THEIRS = "theirs"
    """A person edited or removed the section, so ecos left it alone."""
    UNPLACED = "unplaced"
    """The section did not fit into the body, and a notice in the thread says so."""


@kind("section-ended")
class SectionEnded(WriteOutcomeDetail):
    """The detail of a receipt that holds the outcome of writing or removing a section."""

    end: SectionEnd


class BodyEdit(Action):
    """The base class of the actions that edit an issue's body outside of its sections."""
