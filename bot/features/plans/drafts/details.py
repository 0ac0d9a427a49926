"""Defines the parts of the facts about drafts, and the details that record what a proposal showed on GitHub."""

from collections.abc import Iterable
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, Instant, IssueId, TextId
from bot.record.action import Action, Aspect
from bot.record.detail import FeatureDetail, WriteOutcomeDetail
from bot.record.draft import SECTION_PURPOSES, DraftAuthorKind, DraftPurpose
from bot.record.fact import PlanEntry
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.record.message import MistakeKind
from bot.record.session import SessionId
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


@kind("redrafted")
class DraftEditedByPerson(FeatureDetail):
    """A person's version of a draft, made by editing the comment that proposes it."""

    text: TextId


@kind("quotation-erased")
class QuotationErased(FeatureDetail):
    """Says that something which ``draft`` quotes is gone: a note was erased, or a statement has left the issue."""

    draft: DraftId


@kind("proposal-seen")
class DraftCommentSeen(FeatureDetail):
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
    """When a draft's comment has changed, by GitHub's clock."""

    updated_at: Instant
    since: Instant
    """The time of the last change that was not a note of ecos."""
    edited: bool
    """Whether ``since`` is the time of an edit rather than the time at which the comment was written."""


@kind("proposal-noted")
class DraftCommentNoted(WriteOutcomeDetail):
    """The detail of a receipt which records that ecos wrote a note into a draft at GitHub's time ``at``."""

    before: CommentTimes
    at: Instant
    was: str
    """The digest of the comment's text before the change, which shows whether a person had edited it."""

    def describe(self, log: LogFormatter) -> str:
        return "the draft shows the note"


@kind("proposal-edit-overwritten")
class DraftCommentEditOverwritten(FeatureDetail):
    """Records that ecos overwrote the person's edit of a draft when it wrote a note."""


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

    def describe(self, log: LogFormatter) -> str:
        return SECTION_OUTCOME_DESCRIPTIONS[self.end]


class BodyEdit(Action):
    """The base class of the actions that edit an issue's body outside of its sections."""


def apply_mark_changes(before: Iterable[StatusMark], changes: Iterable[StatusMark]) -> tuple[StatusMark, ...]:
    """Return the marks ``before`` with ``changes`` applied. A change without a status removes its mark."""
    latest = {(mark.master, mark.item): mark for mark in (*before, *changes)}
    return tuple(latest[key] for key in sorted(latest) if latest[key].status is not None)


SECTION_OUTCOME_DESCRIPTIONS = {
    SectionEnd.WRITTEN: "the section stands in the body",
    SectionEnd.GONE: "no section stands in the body",
    SectionEnd.THEIRS: "left alone: a person edited or removed the section",
    SectionEnd.UNPLACED: "not written: it does not fit into the body, and the thread was told",
}
