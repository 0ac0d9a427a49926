"""Defines the state's tables for drafts: open drafts, approved sections, handled sessions and seen master issues."""

from collections.abc import Iterator
from copy import replace
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, DraftId, Index, Instant, IssueId, RepoId, TextId
from bot.crews.split.due_steps import SplitRole
from bot.features.plans.drafts.details import (
    SECTION_ASPECTS,
    Cited,
    DraftCommentNoted,
    QuotedSession,
    SectionEnd,
    SectionEnded,
    StatusMark,
)
from bot.record.draft import CrewFault, DraftAuthorKind, DraftPurpose, ModelUsage, RepeatPeriod
from bot.record.link import Provenance
from bot.record.session import SessionId
from bot.record.text import Span
from bot.state.feature_tables.approvals import DescriptionEdit
from bot.state.model import State
from bot.state.tables import FeatureTable


class Draft(Record):
    """An open draft: its request, and how far it has got.

    The fields that ``DraftAsked`` has too mean the same as there.
    """

    item: IssueId
    purpose: DraftPurpose
    by: Provenance
    """The person who requested the draft."""
    at: Instant
    auto: bool = False
    anew: bool = False
    unasked: bool = False
    steps: tuple[tuple[str, TextId], ...] = ()
    """The name and text of each finished step, oldest first: the brief, and then the agents' answers."""
    spent: ModelUsage = ModelUsage()
    stands: tuple[Cited, ...] = ()
    """The items in the brief, with their stamps."""
    engine: DraftAuthorKind | None = None
    body: TextId | None = None
    cites: tuple[Cited, ...] = ()
    """Those items of ``stands`` that ``body`` depends on."""
    comment: CommentId | None = None
    """The comment that proposes the draft. If it is set, so is ``body``."""
    fault: CrewFault | None = None
    """The reason why no crew wrote the draft."""
    shown_at: Instant = Instant(0)
    """The time at which the draft was posted."""
    edited_at: Instant = Instant(0)
    """The time at which a person edited the draft, by GitHub's clock."""
    sessions: tuple[SessionId, ...] = ()
    """The closed sessions that were waiting for this draft."""
    quotes: tuple[QuotedSession, ...] = ()
    """The sessions that the draft quotes, as in ``NotesRead``."""
    extends: DraftId | None = None
    """The approved draft whose section this one repeats, as in ``NotesRead``."""
    since: Instant = Instant(0)
    news: tuple[StatusMark, ...] = ()
    """The changes of linked master issues that the draft reports."""
    domain: Span | str = ""
    proposed: Index = Index(0)
    """The index of the log entry that first gave the draft a body."""
    edits: tuple[DescriptionEdit, ...] = ()
    """The last edit of each person who edited the draft."""
    wish: Span | str = ""
    revises: DraftId | None = None
    agent: str = ""
    note: DraftCommentNoted | None = None
    """The last write of a note into the draft."""
    repositories: tuple[Span | str, ...] = ()
    is_plan: bool = True
    script: str = ""
    copy: Span | str = ""
    looks_first: bool = False
    every: RepeatPeriod | None = None
    replaces: tuple[DraftId, ...] = ()

    @property
    def is_master_issue_update(self) -> bool:
        """Whether ecos began this draft by itself because a linked master issue changed."""
        return self.unasked and self.purpose is DraftPurpose.UPDATES


OPEN_DRAFTS = FeatureTable("drafts", DraftId, Draft, lambda _, draft: draft.item)


class DraftStage(StrEnum):
    """The stage that the writing of a draft has reached."""

    STARTING = "starting"
    """No model has been asked yet."""
    MATCHING = "matching"
    PLANNING = "planning"
    REVIEWING = "reviewing"
    AGENT_WAITING = "agent-waiting"
    AGENT_READING = "agent-reading"
    AGENT_CORRECTING = "agent-correcting"


AGENT_STAGES = (DraftStage.AGENT_WAITING, DraftStage.AGENT_READING, DraftStage.AGENT_CORRECTING)
"""The stages of a draft that a profile's agent writes. Each begins with a step of its name."""


class DraftProgress(Record):
    """How far the writing of a draft has got."""

    stage: DraftStage
    calls: int
    """The number of calls to the model, including the one that is under way."""
    proposals: int
    """The number of drafts that the planner has made."""


def compute_draft_progress(draft: Draft) -> DraftProgress:
    drafts = sum(name.partition("-")[0] == SplitRole.PLANNER for name, _ in draft.steps)
    if agent_stages := [name for name, _ in draft.steps if name in AGENT_STAGES]:
        stage = DraftStage(agent_stages[-1])
    elif drafts:
        stage = DraftStage.REVIEWING
    elif not draft.spent.calls:
        stage = DraftStage.STARTING
    elif draft.purpose is DraftPurpose.SPLIT:
        stage = DraftStage.PLANNING
    else:
        stage = DraftStage.MATCHING
    return DraftProgress(stage, draft.spent.calls, drafts)


class ApprovedSection(Record):
    """An approved text that ecos maintains as a section of an issue's body."""

    draft: DraftId
    body: TextId
    """The text to write."""
    names: tuple[RepoId, ...] = ()
    """The repositories that the text names."""
    by_hand: bool = True
    """Whether a person approved exactly this text. Then it may replace a section that somebody edited."""
    stands: tuple[Cited, ...] = ()
    """The items that the text was made from, with the stamps that they had then."""
    auto: Provenance | None = None
    """The person who asked for automatic updates, or None if there are none."""
    asked: Provenance | None = None
    """The person who requested the draft."""
    approved: Provenance | None = None
    """The person who approved the draft."""
    engine: DraftAuthorKind | None = None
    """Who wrote the text: a template, a crew or a person."""
    steps: tuple[tuple[str, TextId], ...] = ()
    """The steps of the draft, from which an automatic update takes the approved pairs and sentences."""
    approved_draft: DraftId | None = None
    """The last draft that a person approved. It differs from ``draft`` after an automatic update."""


def _follow_transferred_item(section: ApprovedSection, item: IssueId, new_item: IssueId) -> ApprovedSection:
    """Add the new repository of a transferred ``item`` to the ``names`` of a section that depends on the item."""
    if all(cited.item != item for cited in section.stands):
        return section
    return replace(section, names=tuple(sorted({*section.names, new_item.repo})))


_TABLE_NAME_OVERRIDES = {DraftPurpose.LINK_THEORY: "sections"}
"""The names of the section tables that are not named like their purpose."""
SECTION_TABLES = {
    purpose: FeatureTable(
        _TABLE_NAME_OVERRIDES.get(purpose, purpose.value), IssueId, ApprovedSection, moved=_follow_transferred_item
    )
    for purpose in SECTION_ASPECTS
}
"""For each purpose that has a section, the table of the approved sections by issue."""
LINK_THEORY_SECTIONS = SECTION_TABLES[DraftPurpose.LINK_THEORY]


class HandledSessions(Record):
    """The closed sessions of an issue whose findings are not proposed again unless somebody asks."""

    sessions: tuple[SessionId, ...] = ()


HANDLED_SESSIONS = FeatureTable("handled-sessions", IssueId, HandledSessions)


class SeenStatuses(Record):
    """The statuses of an issue's linked master issues when its last update was settled, or else when they
    were linked.
    """

    marks: tuple[StatusMark, ...] = ()


SEEN_MASTERS = FeatureTable("seen-masters", IssueId, SeenStatuses)


def get_seen_marks(item: IssueId, state: State) -> tuple[StatusMark, ...]:
    """Return the statuses of its linked master issues that ``item`` has last seen."""
    return (SEEN_MASTERS.of(state).get(item) or SeenStatuses()).marks


def list_open_drafts(item: IssueId, state: State, purpose: DraftPurpose | None = None) -> Iterator[DraftId]:
    """Yield the ids of the open drafts of ``item``, oldest first, for one ``purpose`` or for all."""
    matching = [
        (draft.at, draft_id)
        for draft_id, draft in OPEN_DRAFTS.of(state).items()
        if draft.item == item and purpose in (None, draft.purpose)
    ]
    yield from (draft_id for _, draft_id in sorted(matching))


def find_revision(draft_id: DraftId, state: State) -> DraftId | None:
    """Return the draft that is being written to replace the open draft ``draft_id``, if there is one."""
    drafts = OPEN_DRAFTS.of(state).items()
    return next((other_id for other_id, other in drafts if other.revises == draft_id), None)


def find_successor(draft_id: DraftId, state: State) -> DraftId | None:
    """Return the open draft that has replaced ``draft_id``, if there is one.

    A revision or a bibliography replaces nothing until it has its text.
    """
    successors = [
        (other.at, other_id)
        for other_id, other in OPEN_DRAFTS.of(state).items()
        if draft_id in other.replaces
        and (other.body or not (other.revises or other.purpose is DraftPurpose.BIBLIOGRAPHY))
    ]
    return max(successors)[1] if successors else None


def find_draft_in_comment(item: IssueId, comment: int, state: State) -> DraftId | None:
    """Return the open draft that ``comment`` proposes, or None if there is none."""
    for draft_id in list_open_drafts(item, state):
        if OPEN_DRAFTS.of(state)[draft_id].comment == comment:
            return draft_id
    return None


def is_section_edited_by_person(item: IssueId, purpose: DraftPurpose, state: State) -> bool:
    """Return whether a person edited or removed the section, or edited its draft. Then ecos does not
    replace the text.
    """
    if purpose not in SECTION_TABLES:
        return False
    last_write = state.written_aspects.get((item, SECTION_ASPECTS[purpose]))
    section = SECTION_TABLES[purpose].of(state).get(item)
    is_draft_comment_edited = section is not None and section.engine is DraftAuthorKind.PERSON
    return is_draft_comment_edited or (last_write is not None and SectionEnded(SectionEnd.THEIRS) in last_write.details)
