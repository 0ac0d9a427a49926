"""Defines the log's types for edits of a plan's lines, their table in the state, and their folds."""

from collections import Counter
from collections.abc import Iterable
from typing import ClassVar

from bot.basics.record import Record, replace
from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, TextId
from bot.features.plans.drafts.details import BodyEdit, Cited
from bot.features.plans.drafts.stamps import compute_text_stamp
from bot.features.plans.drafts.table import OPEN_DRAFTS, list_open_drafts
from bot.record.detail import FeatureDetail
from bot.record.draft import DraftPurpose
from bot.record.fact import Fact, PlanEntry
from bot.record.inbound import Actor, FeatureInbound
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.message import Message
from bot.record.payload import Done
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.tables import FeatureTable


class PlanCheckbox(Record, order=True):
    """Identifies a checkbox of a plan as the ``nth`` entry that stands for ``item``.

    Unlike an offset, this survives most edits of the plan.
    """

    item: IssueId
    nth: int


def map_boxes_by_entry_start(entries: Iterable[PlanEntry]) -> dict[int, tuple[PlanCheckbox, ...]]:
    """Return the boxes of each plan entry, keyed by the offset at which the entry starts."""
    occurrences = Counter[IssueId]()
    boxes = {}
    for entry in entries:
        occurrences.update(entry.items)
        boxes[entry.start] = tuple(PlanCheckbox(item, occurrences[item]) for item in entry.items)
    return boxes


@kind("edit-lines")
class EditLines(BodyEdit):
    """The action that writes ``text`` into an issue's description, if the description is still ``over``."""

    item: IssueId
    over: TextId
    """The description that is replaced. ``writer`` wrote it, not later than ``since``."""
    text: TextId
    writer: Actor
    since: Instant
    boxes: tuple[PlanCheckbox, ...] = ()
    """The boxes that the edit ticks."""
    asked: bool = False
    """Whether somebody asked for the edit by an approval or an undo. That person is told if it is not written."""
    undoes: bool = False

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Record that an edit of a plan's lines was written, and that its boxes have been ticked.

        After an uncertain write the boxes count as ticked too, since a person may have unticked one.
        """
        lines = _add_ticked_boxes(get_line_edit_state(self.item, branch), self.boxes)
        if done.text is not None:
            _store_if_item_exists(branch, self.item, replace(lines, written=self, at=now, unread=True), index)
        elif pending.uncertain or pending.attempting:
            _store_if_item_exists(branch, self.item, lines, index)


@kind("lines-decided")
class LinesDecided(Fact):
    """Records the decision to write ``edit`` into a plan's description."""

    edit: EditLines
    draft: DraftId | None = None
    """The approved draft, if the edit comes from one."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Store the decided edit as the one to write, along with its draft."""
        lines = get_line_edit_state(self.edit.item, branch)
        lines = replace(lines, wanted=self.edit, draft=self.draft or lines.draft)
        _store_if_item_exists(branch, self.edit.item, lines, index)

    def describe(self, log: LogFormatter) -> str:
        if self.draft:
            reason = f"draft {self.draft}"
        elif self.edit.undoes:
            reason = "an undo"
        else:
            reason = "--tick"
        return f"lines of {log.format_item(self.edit.item)} are to be edited, because of {reason}"


@kind("lines-read")
class LinesRead(Fact):
    """Records that the description ``text``, which ecos wrote, has been read into the state."""

    item: IssueId
    text: TextId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Record that the state now shows the edit which ecos wrote last."""
        lines = get_line_edit_state(self.item, branch)
        if lines.written is not None and lines.written.text == self.text:
            _store_if_item_exists(branch, self.item, replace(lines, unread=False), index)
            if lines.written.boxes and self.item in branch.items:
                _restamp_open_splits(branch, lines.written, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the edited lines of {log.format_item(self.item)} were read"


@kind("ticking-set")
class TickingSet(Fact):
    """Records that ecos now ticks the boxes of ``item`` on behalf of ``by``, or has stopped if ``by`` is None."""

    item: IssueId
    by: Provenance | None = None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        _store_if_item_exists(
            branch, self.item, replace(get_line_edit_state(self.item, branch), ticking=self.by), index
        )

    def describe(self, log: LogFormatter) -> str:
        status = f"ticked for {format_provenance(self.by)}" if self.by else "not ticked any more"
        return f"boxes of {log.format_item(self.item)} are {status}"


@kind("boxes-seen")
class BoxesSeen(Fact):
    """Records that ``boxes`` were seen ticked in the plan ``item``, so that ecos never ticks them again."""

    item: IssueId
    boxes: tuple[PlanCheckbox, ...]

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        _store_if_item_exists(
            branch, self.item, _add_ticked_boxes(get_line_edit_state(self.item, branch), self.boxes), index
        )

    def describe(self, log: LogFormatter) -> str:
        return f"more boxes of {log.format_item(self.item)} have been ticked once"


@kind("ticks-due")
class TicksDue(FeatureInbound):
    """Reports that ``boxes`` can be ticked. ``text`` is the description ``over`` with these ticks."""

    item: IssueId
    over: TextId
    text: TextId
    boxes: tuple[PlanCheckbox, ...]

    def describe(self, log: LogFormatter) -> str:
        return f"work of unticked boxes in {log.format_item(self.item)} is done"


@kind("diff-applied")
class DiffApplied(FeatureDetail):
    """The result of applying the diff of ``draft`` to the description ``over``."""

    draft: DraftId
    over: TextId
    text: TextId | None = None
    """The edited description, or None if the diff is invalid or empty."""


@kind("diff-refused")
class DiffRefused(Message):
    """Says that a draft of line edits cannot be approved, since its diff is invalid or empty."""

    failed: ClassVar[bool] = True

    draft: DraftId


@kind("ticking-changed")
class TickingChanged(Message):
    """Says that the automatic ticking of the boxes of ``item`` was turned on or off."""

    item: IssueId
    on: bool
    lost: str = ""
    """The login of the person who asked for ticks, if they stop because that person lost the right to ask."""


@kind("lines-undone")
class LinesUndone(Message):
    """Says that ecos undoes its last edit of the lines of ``item``."""

    item: IssueId


class Lines(Record):
    """What the state holds about ecos's edits of one plan's lines."""

    ticking: Provenance | None = None
    """The person who gave ``--tick``, or None if boxes are not ticked automatically."""
    ticked: tuple[PlanCheckbox, ...] = ()
    """The boxes that have been ticked at some time. ecos never ticks them again."""
    wanted: EditLines | None = None
    """The edit that was decided last."""
    draft: DraftId | None = None
    """The draft that was approved last."""
    written: EditLines | None = None
    """The last edit that was written on GitHub."""
    at: Instant = Instant(0)
    """The time at which that edit was written."""
    unread: bool = False
    """Whether the state does not show that edit yet."""


def _follow_transferred_item(lines: Lines, item: IssueId, new_item: IssueId) -> Lines:
    """Return ``lines`` with the ticked boxes of a transferred ``item`` pointing to ``new_item``."""
    ticked = tuple(PlanCheckbox(new_item, box.nth) if box.item == item else box for box in lines.ticked)
    return lines if ticked == lines.ticked else replace(lines, ticked=ticked)


LINE_EDIT_STATES = FeatureTable("plan-lines", IssueId, Lines, moved=_follow_transferred_item)


def get_line_edit_state(item: IssueId, state: State) -> Lines:
    """Return what the state holds about edits of the lines of ``item``, or an empty record."""
    return LINE_EDIT_STATES.of(state).get(item) or Lines()


def _store_if_item_exists(branch: State, item: IssueId, lines: Lines, index: Index) -> None:
    if item in branch.items:
        LINE_EDIT_STATES.put(branch, item, lines, index)


def _add_ticked_boxes(lines: Lines, boxes: Iterable[PlanCheckbox]) -> Lines:
    return replace(lines, ticked=tuple(sorted({*lines.ticked, *boxes})))


def _restamp_open_splits(branch: State, edit: EditLines, index: Index) -> None:
    """Update the plan's stamp in its open drafts of a split, so that ecos's own ticks do not make them stale.

    `--tick` changes only lines that have work, so an open split of the plan stays valid.
    """
    item = edit.item
    title = branch.items[edit.item].title
    old = Cited(item, compute_text_stamp(title, edit.over))
    new = Cited(item, compute_text_stamp(title, edit.text))
    for draft_id in [*list_open_drafts(item, branch, DraftPurpose.SPLIT)]:
        draft = OPEN_DRAFTS.of(branch)[draft_id]
        stands = tuple(new if cited == old else cited for cited in draft.stands)
        cites = tuple(new if cited == old else cited for cited in draft.cites)
        OPEN_DRAFTS.put(branch, draft_id, replace(draft, stands=stands, cites=cites), index)
