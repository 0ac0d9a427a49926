"""Tables of the state: the open drafts, the sections that approved ones became, and the sessions that had a draft."""

from collections.abc import Iterator
from dataclasses import replace
from enum import StrEnum

from bot.crews.split.course import Part
from bot.features.drafts.facts import ASPECTS, Cited, Mark, Quoted, SectionEnd, SectionEnded
from bot.frozen import dataclass
from bot.record.draft import CrewFault, DraftEngine, DraftPurpose, ModelUsage
from bot.record.link import Provenance
from bot.record.session import SessionId
from bot.record.text import Span
from bot.state.feature_tables.approvals import DescriptionEdit
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import CommentId, DraftId, Index, Instant, IssueId, RepoId, TextId


@dataclass(frozen=True, slots=True)
class Draft:
    """A draft that ``by`` asked for, and its progress. The fields of ``DraftAsked`` mean the same here.

    ``steps``: the brief, then the agents' answers, oldest first. ``stands``: the items in the brief, with their stamps;
    ``cites``: those of them that ``body`` depends on. ``comment``: the proposal, posted at ``shown_at``; a person
    edited it at ``edited_at``, GitHub's time. ``fault``: why no crew wrote it. ``comment`` implies ``body``. ``quotes``
    and ``extends`` as in ``NotesRead``. ``sessions``: the sessions that waited for it. ``news``: the changes of linked
    master issues that it reports. ``proposed``: the entry that first gave it a body. ``edits``: the last of each
    person.
    """

    item: IssueId
    purpose: DraftPurpose
    by: Provenance
    at: Instant
    auto: bool = False
    anew: bool = False
    unasked: bool = False
    steps: tuple[tuple[str, TextId], ...] = ()
    spent: ModelUsage = ModelUsage()
    stands: tuple[Cited, ...] = ()
    engine: DraftEngine | None = None
    body: TextId | None = None
    cites: tuple[Cited, ...] = ()
    comment: CommentId | None = None
    fault: CrewFault | None = None
    shown_at: Instant = Instant(0)
    edited_at: Instant = Instant(0)
    sessions: tuple[SessionId, ...] = ()
    quotes: tuple[Quoted, ...] = ()
    extends: DraftId | None = None
    since: Instant = Instant(0)
    news: tuple[Mark, ...] = ()
    domain: Span | str = ""
    proposed: Index = Index(0)
    edits: tuple[DescriptionEdit, ...] = ()
    wish: Span | str = ""
    revises: DraftId | None = None

    @property
    def is_update(self) -> bool:
        """Whether ecos began it because a linked master issue changed."""
        return self.unasked and self.purpose is DraftPurpose.UPDATES


OPEN = FeatureTable("drafts", DraftId, Draft, lambda _, draft: draft.item)


class Stage(StrEnum):
    STARTING = "starting"
    """No model has been asked yet."""
    MATCHING = "matching"
    PLANNING = "planning"
    REVIEWING = "reviewing"


@dataclass(frozen=True, slots=True)
class Progress:
    """How far the writing of a draft has got.

    ``calls``: to the model, with the one that is under way. ``proposals``: how many the planner has made.
    """

    stage: Stage
    calls: int
    proposals: int


def find_progress(draft: Draft) -> Progress:
    proposals = sum(name.partition("-")[0] == Part.PLANNER for name, _ in draft.steps)
    if proposals:
        stage = Stage.REVIEWING
    elif not draft.spent.calls:
        stage = Stage.STARTING
    elif draft.purpose is DraftPurpose.SPLIT:
        stage = Stage.PLANNING
    else:
        stage = Stage.MATCHING
    return Progress(stage, draft.spent.calls, proposals)


@dataclass(frozen=True, slots=True)
class Section:
    """``body`` is the text to write, ``names`` the repositories that it names. ``by_hand``: a person approved exactly
    this text, so it may replace a section that somebody edited. ``stands``: the items that it was made from, with their
    state then. ``auto``: who asked for updates; absent, there are none. ``asked``, ``approved``: by whom; ``engine``
    wrote it.
    """

    draft: DraftId
    body: TextId
    names: tuple[RepoId, ...] = ()
    by_hand: bool = True
    stands: tuple[Cited, ...] = ()
    auto: Provenance | None = None
    asked: Provenance | None = None
    approved: Provenance | None = None
    engine: DraftEngine | None = None


def _moved(section: Section, item: IssueId, to: IssueId) -> Section:
    """Add the new repository of ``item`` to the names of a section that depends on it."""
    if all(cited.item != item for cited in section.stands):
        return section
    return replace(section, names=tuple(sorted({*section.names, to.repo})))


_NAMES = {DraftPurpose.LINK_THEORY: "sections"}
"""The tables that are not named like their purpose."""
SECTIONS = {
    purpose: FeatureTable(_NAMES.get(purpose, purpose.value), IssueId, Section, moved=_moved)
    for purpose in ASPECTS
}
THEORIES = SECTIONS[DraftPurpose.LINK_THEORY]


@dataclass(frozen=True, slots=True)
class Handled:
    """The closed sessions of an issue whose findings are not proposed again unless somebody asks."""

    sessions: tuple[SessionId, ...] = ()


HANDLED = FeatureTable("handled-sessions", IssueId, Handled)


@dataclass(frozen=True, slots=True)
class Seen:
    """The linked master issues of an issue, as they were when its last update was settled, or when they were linked."""

    marks: tuple[Mark, ...] = ()


SEEN = FeatureTable("seen-masters", IssueId, Seen)


def seen_at(item: IssueId, state: State) -> tuple[Mark, ...]:
    return (SEEN.of(state).get(item) or Seen()).marks


def open_at(item: IssueId, state: State, purpose: DraftPurpose | None = None) -> Iterator[DraftId]:
    """The open drafts of ``item``, oldest first, for one ``purpose`` or for all."""
    mine = [
        (draft.at, name)
        for name, draft in OPEN.of(state).items()
        if draft.item == item and purpose in (None, draft.purpose)
    ]
    yield from (name for _, name in sorted(mine))


def proposal_in(item: IssueId, comment: int, state: State) -> DraftId | None:
    """The open draft that is proposed in ``comment``."""
    for name in open_at(item, state):
        if OPEN.of(state)[name].comment == comment:
            return name
    return None


def is_theirs(item: IssueId, purpose: DraftPurpose, state: State) -> bool:
    """Whether a person edited or removed the section, or edited its proposal: then ecos does not replace the text."""
    if purpose not in SECTIONS:
        return False
    own = state.own.get((item, ASPECTS[purpose]))
    section = SECTIONS[purpose].of(state).get(item)
    edited = section is not None and section.engine is DraftEngine.PERSON
    return edited or (own is not None and SectionEnded(SectionEnd.THEIRS) in own.details)
