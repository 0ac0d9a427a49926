"""The work of a plan: its pieces, how many are done, and all open items that must end before it can."""

from collections import Counter
from collections.abc import Iterator

from bot.frozen import dataclass
from bot.record.fact import PlanEntry
from bot.record.link import Origin
from bot.state.feature_tables.plans import ENTRIES
from bot.vocabulary import IssueId, ItemKind, Relation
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
    criteria: tuple[PlanEntry, ...] = ()
    """The boxes that say when the work is finished. They are no pieces."""

    @property
    def criteria_met(self) -> int:
        return sum(bool(criterion.ticked) for criterion in self.criteria)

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
        known = work.progresses[plan] = _count_progress(plan, work)
    return known


def _count_progress(plan: IssueId, work: Work) -> Progress:
    entries = work.entries(plan)
    known = filter(work.state.items.__contains__, sorted(work.work_of(plan)))
    originals = {item: work.original(item) for item in known}
    pulls = {item for item in originals if is_pull(item, work)}
    issues = {*originals, *originals.values()} - pulls
    solving = _find_solving_pulls(pulls, issues, work)
    pieces: list[Piece] = []
    counted = {plan}
    for entry in entries:
        named = [item for item in entry.items if item in work.state.items]
        items = tuple(dict.fromkeys(work.original(item) for item in named if item not in solving))
        if items:
            # One pull request may do what several entries ask for.
            if not counted.issuperset(items) or all(is_pull(item, work) for item in items):
                pieces.append(Piece(items, end_of(items, work), entry))
                counted.update(items)
        elif not named and (entry.ticked is not None or entry.unresolved):
            pieces.append(Piece((), Status.DONE if entry.ticked else None, entry))
    solving |= pulls.intersection(item for entry in entries for item in entry.cites)
    # A pull request that names several of the issues delivers them, although it may not close them.
    solving.update(pull for pull in pulls if len(issues & _find_mentioned(pull, work)) > 1)
    for item, original in originals.items():
        if original not in counted and item not in solving:
            pieces.append(Piece((original,), work.end(original)))
            counted.add(original)
    times = Counter(originals.values())
    for item, original in originals.items():
        if original != item and times[original] > 1:
            pieces.append(Piece((item,), Status.DROPPED))
    listed = ENTRIES.of(work.state).get(plan)
    return Progress(tuple(pieces), listed.criteria if listed else ())


def _find_solving_pulls(pulls: set[IssueId], issues: set[IssueId], work: Work) -> set[IssueId]:
    """Find the ``pulls`` that are one piece with one of the ``issues``."""
    return {
        pull
        for pull in pulls
        if not issues.isdisjoint((*work.near(pull).closes, *work.near(pull).implements))
    }


def find_tied_items(item: IssueId, work: Work) -> set[IssueId]:
    """For a pull request in a plan, find the items that decide whether it is a piece of its own."""
    if not is_pull(item, work) or not work.wholes(item):
        return set()
    return {*work.near(item).closes, *work.near(item).implements, *_find_mentioned(item, work)}


def _find_mentioned(pull: IssueId, work: Work) -> set[IssueId]:
    """Find the visible items that the description of ``pull`` mentions without a relation."""
    statement = work.state.statements.get(Origin(pull))
    stated_evidence = statement.evidence if statement else ()
    links = (evidence.link for evidence in stated_evidence)
    return {
        link.target
        for link in links
        if link.relation is Relation.RELATES and work.sees(link.target.repo)
    }


def contained(plan: IssueId, work: Work) -> dict[IssueId, IssueId]:
    """The work of ``plan`` at any depth, open or not, parents first. Each maps to its parent nearest to the plan.

    An open pull request that solves a piece is included, although it is not a piece itself.
    """
    parents: dict[IssueId, IssueId] = {}
    queue = [plan]
    for whole in queue:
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
        if work.work_of(item):
            yield from progress(item, work).items
        yield from (one.item for one in work.blockers(item) if work.is_open(one.item))
        if item != plan and not work.is_open(item):
            return
        for entry in work.entries(item):
            if not entry.items and not entry.ticked:
                yield from filter(work.is_open, map(work.original, entry.requires))

    return {*filter(work.is_open, reached(plan, onward))}


def list_open_tasks(plan: IssueId, work: Work) -> dict[IssueId, list[PlanEntry]]:
    """List the open entries that have no issue, for ``plan`` and for each open plan inside it."""
    inner = (
        item
        for item in contained(plan, work)
        if work.is_open(item) and (item in work.masters or work.work_of(item))
    )
    return {
        whole: [task for task in progress(whole, work).tasks if not task.ticked]
        for whole in (plan, *inner)
    }


def is_work_done(plan: IssueId, work: Work) -> bool:
    """Whether ``plan`` is still open, although it has work, all of that is done, and nothing blocks it."""
    found = progress(plan, work)
    finished = work.is_open(plan) and 0 < found.total == found.done
    if not finished or work.is_blocked(plan) or work.open_work(plan) or scope(plan, work):
        return False
    return not work.has_lost_work(plan)


def list_loose_ends(plan: IssueId, work: Work) -> list[PlanEntry]:
    """List what keeps ``plan`` open besides its work: open criteria, goals without work, and unresolved entries."""
    listing = work.listing(plan)
    criteria = (criterion for criterion in progress(plan, work).criteria if not criterion.ticked)
    unresolved = (entry for entry in listing.entries if entry.unresolved)
    return [*criteria, *listing.goals, *unresolved]


def can_be_closed(plan: IssueId, work: Work) -> bool:
    return is_work_done(plan, work) and not list_loose_ends(plan, work)


def end_of(items: tuple[IssueId, ...], work: Work) -> Status | None:
    """How the piece of work ended that consists of ``items``; ``None`` while it is open."""
    ends = {*map(work.end, items)}
    if None in ends:
        return None
    return Status.DONE if Status.DONE in ends else Status.DROPPED


def is_pull(item: IssueId, work: Work) -> bool:
    known = work.state.items.get(item)
    return known is not None and known.kind is ItemKind.PULL_REQUEST
