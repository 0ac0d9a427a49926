"""The types in the log for edits of a plan's lines, and their table."""

from collections import Counter
from collections.abc import Iterable
from typing import ClassVar

from bot.features.drafts.facts import Cited
from bot.features.drafts.stamps import text_stamp
from bot.features.drafts.table import OPEN, open_at
from bot.frozen import dataclass, replace
from bot.record.action import Action
from bot.record.detail import Detail
from bot.record.draft import DraftPurpose
from bot.record.fact import Fact, PlanEntry
from bot.record.inbound import Actor, FeatureInbound
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.message import Message
from bot.record.payload import Done
from bot.state.fold.facts import Fold
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.tables import FeatureTable
from bot.vocabulary import DraftId, Index, Instant, IssueId, TextId


@dataclass(frozen=True, slots=True, order=True)
class Box:
    """The ``nth`` entry of a plan that stands for ``item``. Unlike an offset, that survives most edits."""

    item: IssueId
    nth: int


def boxes_of(entries: Iterable[PlanEntry]) -> dict[int, tuple[Box, ...]]:
    """By the start of each entry."""
    seen = Counter[IssueId]()
    found = {}
    for entry in entries:
        seen.update(entry.items)
        found[entry.start] = tuple(Box(item, seen[item]) for item in entry.items)
    return found


@kind("edit-lines")
class EditLines(Action):
    """Write ``text`` into the description, if that is still ``over``, which ``writer`` wrote not after ``since``.

    ``boxes``: those that it ticks. ``asked``: somebody approved or undid it, and is told if it is not written.
    """

    item: IssueId
    over: TextId
    text: TextId
    writer: Actor
    since: Instant
    boxes: tuple[Box, ...] = ()
    asked: bool = False
    undoes: bool = False


@kind("lines-decided")
class LinesDecided(Fact):
    """``draft``: the approved one, if ``edit`` comes from one."""

    edit: EditLines
    draft: DraftId | None = None


@kind("lines-read")
class LinesRead(Fact):
    """The description ``text``, which ecos wrote, was read."""

    item: IssueId
    text: TextId


@kind("ticking-set")
class TickingSet(Fact):
    """Boxes of ``item`` are ticked for ``by``; absent: not any more."""

    item: IssueId
    by: Provenance | None = None


@kind("boxes-seen")
class BoxesSeen(Fact):
    """These ``boxes`` are ticked now."""

    item: IssueId
    boxes: tuple[Box, ...]


@kind("ticks-due")
class TicksDue(FeatureInbound):
    """``text`` is the description ``over`` with ``boxes`` ticked."""

    item: IssueId
    over: TextId
    text: TextId
    boxes: tuple[Box, ...]


@kind("diff-applied")
class DiffApplied(Detail):
    """``text`` is the description ``over`` with the edits of ``draft``; absent if its diff is invalid or empty."""

    draft: DraftId
    over: TextId
    text: TextId | None = None


@kind("diff-refused")
class DiffRefused(Message):
    failed: ClassVar[bool] = True

    draft: DraftId


@kind("ticking-changed")
class TickingChanged(Message):
    """``lost``: the login that asked for ticks and lost the right to."""

    item: IssueId
    on: bool
    lost: str = ""


@kind("lines-undone")
class LinesUndone(Message):
    item: IssueId


@dataclass(frozen=True, slots=True)
class Lines:
    """``ticking``: who gave ``--tick``. ``ticked``: the boxes that were ticked once; ecos never ticks them again.

    ``wanted``: the edit that was decided last; ``draft``: the one approved last. ``written``: the last edit on GitHub,
    since ``at``; ``unread``: the state does not show it yet.
    """

    ticking: Provenance | None = None
    ticked: tuple[Box, ...] = ()
    wanted: EditLines | None = None
    draft: DraftId | None = None
    written: EditLines | None = None
    at: Instant = Instant(0)
    unread: bool = False


def _moved(lines: Lines, item: IssueId, to: IssueId) -> Lines:
    ticked = tuple(Box(to, box.nth) if box.item == item else box for box in lines.ticked)
    return lines if ticked == lines.ticked else replace(lines, ticked=ticked)


LINES = FeatureTable("plan-lines", IssueId, Lines, moved=_moved)


def lines_at(item: IssueId, state: State) -> Lines:
    return LINES.of(state).get(item) or Lines()


def _put(branch: State, item: IssueId, lines: Lines, index: Index) -> None:
    if item in branch.items:
        LINES.put(branch, item, lines, index)


def _with(lines: Lines, boxes: Iterable[Box]) -> Lines:
    return replace(lines, ticked=tuple(sorted({*lines.ticked, *boxes})))


def _decide(branch: State, fact: LinesDecided, index: Index, now: Instant) -> None:
    lines = lines_at(fact.edit.item, branch)
    lines = replace(lines, wanted=fact.edit, draft=fact.draft or lines.draft)
    _put(branch, fact.edit.item, lines, index)


def _read(branch: State, fact: LinesRead, index: Index, now: Instant) -> None:
    lines = lines_at(fact.item, branch)
    if lines.written is not None and lines.written.text == fact.text:
        _put(branch, fact.item, replace(lines, unread=False), index)
        if lines.written.boxes and fact.item in branch.items:
            _keep_splits(branch, lines.written, index)


def _keep_splits(branch: State, edit: EditLines, index: Index) -> None:
    """`--tick` changes only lines that have work, so an open split of the plan stays valid."""
    item = edit.item
    title = branch.items[edit.item].title
    old = Cited(item, text_stamp(title, edit.over))
    new = Cited(item, text_stamp(title, edit.text))
    for name in [*open_at(item, branch, DraftPurpose.SPLIT)]:
        draft = OPEN.of(branch)[name]
        stands = tuple(new if cited == old else cited for cited in draft.stands)
        cites = tuple(new if cited == old else cited for cited in draft.cites)
        OPEN.put(branch, name, replace(draft, stands=stands, cites=cites), index)


def _set(branch: State, fact: TickingSet, index: Index, now: Instant) -> None:
    _put(branch, fact.item, replace(lines_at(fact.item, branch), ticking=fact.by), index)


def _see(branch: State, fact: BoxesSeen, index: Index, now: Instant) -> None:
    _put(branch, fact.item, _with(lines_at(fact.item, branch), fact.boxes), index)


def _done(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    """After an uncertain write the boxes count as ticked, since a person may have unticked one."""
    edit = pending.action
    assert isinstance(edit, EditLines), "the receipt of no other action"
    lines = _with(lines_at(edit.item, branch), edit.boxes)
    if done.text is not None:
        _put(branch, edit.item, replace(lines, written=edit, at=now, unread=True), index)
    elif pending.uncertain:
        _put(branch, edit.item, lines, index)


FOLDS = (
    Fold(LinesDecided, _decide),
    Fold(LinesRead, _read),
    Fold(TickingSet, _set),
    Fold(BoxesSeen, _see),
)
RECEIPT = ReceiptHandler(EditLines, _done)
