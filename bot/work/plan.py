"""The work of a plan: its pieces, how many are done, and all open items that must end before it can."""

from collections import Counter
from collections.abc import Iterator

from bot.frozen import dataclass
from bot.record.fact import PlanEntry
from bot.vocabulary import IssueId, ItemKind
from bot.work.graph import reached
from bot.work.reasons import Status
from bot.work.status import Work


@dataclass(frozen=True, slots=True)
class Piece:
    """One piece of work: an ``entry``, or a linked item. Its ``items`` decide its status, else its checkbox does.

    ``end``: done, dropped, or ``None`` while it is open.
    """

    items: tuple[IssueId, ...]
    end: Status | None
    entry: PlanEntry | None = None


@dataclass(frozen=True, slots=True)
class Progress:
    pieces: tuple[Piece, ...]

    def ended(self, end: Status | None) -> list[Piece]:
        return [one for one in self.pieces if one.end is end]

    @property
    def done(self) -> int:
        return len(self.ended(Status.DONE))

    @property
    def dropped(self) -> int:
        return len(self.ended(Status.DROPPED))

    @property
    def total(self) -> int:
        """Dropped pieces do not count."""
        return len(self.pieces) - self.dropped

    @property
    def items(self) -> set[IssueId]:
        return {item for one in self.pieces for item in one.items}

    @property
    def tasks(self) -> list[PlanEntry]:
        """The entries that stand for no item."""
        return [one.entry for one in self.pieces if one.entry and not one.items]


def progress(plan: IssueId, work: Work) -> Progress:
    """The entries in their order, then the other linked work, then the duplicates of other pieces."""
    known: Progress | None = work.progresses.get(plan)
    if known is None:
        known = work.progresses[plan] = _progress(plan, work)
    return known


def _progress(plan: IssueId, work: Work) -> Progress:
    entries, pieces = work.entries(plan), list[Piece]()
    counted = {plan}
    for entry in entries:
        if named := [one for one in entry.items if one in work.state.items]:
            items = tuple(dict.fromkeys(map(work.original, named)))
            # one pull request may do what several entries ask for
            if not counted.issuperset(items) or all(is_pull(one, work) for one in items):
                pieces.append(Piece(items, end_of(items, work), entry))
                counted.update(items)
        elif entry.ticked is not None:
            pieces.append(Piece((), Status.DONE if entry.ticked else None, entry))
    known = [*filter(None, map(work.state.items.get, sorted(work.work_of(plan))))]
    linked = {one.id: work.original(one.id) for one in known}
    pulls = {one.id for one in known if one.kind is ItemKind.PULL_REQUEST}
    issues = {original for one, original in linked.items() if one not in pulls}
    cited = {one for entry in entries for one in entry.cites}
    solving = {one for one in pulls if one in cited or not issues.isdisjoint(work.near(one).closes)}
    for item, original in linked.items():
        if original not in counted and item not in solving:
            pieces.append(Piece((original,), work.end(original)))
            counted.add(original)
    twice = Counter(linked.values())
    replaced = (one for one, original in linked.items() if original != one and twice[original] > 1)
    pieces += (Piece((one,), Status.DROPPED) for one in replaced)
    return Progress(tuple(pieces))


def contained(plan: IssueId, work: Work) -> dict[IssueId, IssueId]:
    """The work of ``plan`` at any depth, open or not, parents first. Each maps to its parent nearest to the plan.

    An open pull request that solves a piece is included, although it is not a piece itself.
    """
    parents: dict[IssueId, IssueId] = {}
    for whole in (queue := [plan]):
        pieces = (one for piece in progress(whole, work).pieces for one in piece.items)
        for item in (*pieces, *filter(work.is_open, work.work_of(whole))):
            if item != plan and item not in parents:
                parents[item] = whole
                if has_work(item, work):
                    queue.append(item)
    return parents


def has_work(item: IssueId, work: Work) -> bool:
    """Whether ``item`` brings work of its own into a plan. A dropped item does not."""
    return bool(work.work_of(item)) and work.end(item) is not Status.DROPPED


def scope(plan: IssueId, work: Work) -> set[IssueId]:
    """The open items in the work of ``plan``, at any depth, and all items that they or the plan wait for."""

    def onward(item: IssueId) -> Iterator[IssueId]:
        if item != plan and work.end(item) is Status.DROPPED:
            return
        yield from progress(item, work).items if work.work_of(item) else ()
        yield from (one.item for one in work.blockers(item) if work.is_open(one.item))
        for entry in work.entries(item) if item == plan or work.is_open(item) else ():
            if not entry.items and not entry.ticked:
                yield from filter(work.is_open, map(work.original, entry.requires))

    return {*filter(work.is_open, reached(plan, onward))}


def can_be_closed(plan: IssueId, work: Work) -> bool:
    """Whether ``plan`` is still open, although it has work, all of that is done, and nothing blocks it."""
    found = progress(plan, work)
    finished = work.is_open(plan) and 0 < found.total == found.done
    return finished and not work.is_blocked(plan) and not scope(plan, work)


def end_of(items: tuple[IssueId, ...], work: Work) -> Status | None:
    """How the piece of work ended that consists of ``items``; ``None`` while it is open."""
    ends = {*map(work.end, items)}
    if None in ends:
        return None
    return Status.DONE if Status.DONE in ends else Status.DROPPED


def is_pull(item: IssueId, work: Work) -> bool:
    known = work.state.items.get(item)
    return known is not None and known.kind is ItemKind.PULL_REQUEST
