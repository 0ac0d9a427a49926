"""Computes the work of a plan: its pieces, and the open items that it still waits for."""

from collections import Counter
from collections.abc import Iterator, Mapping

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, ItemKind, Relation
from bot.record.fact import PlanEntry
from bot.record.link import Origin
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.work.endings import is_open_by_revert
from bot.work.graph import find_reachable
from bot.work.landings import has_harmful_landing
from bot.work.reasons import WorkStatus
from bot.work.reverts import is_merged_revert
from bot.work.status import WorkModel
from bot.work.suggestions import list_model_links


class Piece(Record):
    """One unit of a plan's work: an entry of its description, or a linked item."""

    items: tuple[IssueId, ...]
    """The items that decide the status of the piece. If there are none, the entry's checkbox decides."""
    end: WorkStatus | None
    """``DONE`` or ``DROPPED``, or None while the piece is open."""
    entry: PlanEntry | None = None
    """The plan's entry for this piece, or None if the piece is only a linked item."""

    @property
    def is_checkbox(self) -> bool:
        """Whether the piece is only a checkbox, which names no item, not even a missing one."""
        return self.entry is not None and not self.items and not self.entry.unresolved


class PlanProgress(Record):
    """The pieces of a plan with their statuses, and its acceptance criteria."""

    pieces: tuple[Piece, ...]
    criteria: tuple[PlanEntry, ...] = ()
    """The checkboxes that say when the work is finished. They do not count as pieces."""
    has_sub_issues: bool = False
    """Whether an issue that is not dropped has a "part of" link to the plan, and nobody has said for which passage."""
    uncounted_tasks: tuple[PlanEntry, ...] = ()
    """The checkboxes that match none of the plan's sub-issues.

    They often describe the same work in other words, so they are no pieces. An open one keeps the plan open.
    """

    @property
    def ticked_uncounted_tasks(self) -> list[PlanEntry]:
        return [task for task in self.uncounted_tasks if task.ticked]

    @property
    def open_count(self) -> int:
        """The number of open pieces and of unticked checkboxes outside the total."""
        return sum(piece.end is None for piece in self.pieces) + sum(not task.ticked for task in self.uncounted_tasks)

    @property
    def ticked_criteria_count(self) -> int:
        """The number of acceptance criteria that are ticked."""
        return sum(bool(criterion.ticked) for criterion in self.criteria)

    @property
    def has_work(self) -> bool:
        """Whether the plan has a piece that was not dropped."""
        return any(piece.end is not WorkStatus.DROPPED for piece in self.pieces)

    @property
    def items(self) -> set[IssueId]:
        """The items of all pieces."""
        return {item for piece in self.pieces for item in piece.items}

    @property
    def tasks_without_issue(self) -> list[PlanEntry]:
        """The plan's entries that have no issue or pull request, whether or not they are in the total."""
        return [*self.counted_tasks, *self.uncounted_tasks]

    @property
    def counted_tasks(self) -> list[PlanEntry]:
        """The plan's entries that are pieces of work but have no issue or pull request."""
        return [piece.entry for piece in self.pieces if piece.entry and not piece.items]


def compute_progress(plan: IssueId, work: WorkModel) -> PlanProgress:
    """Return the pieces of ``plan`` with their statuses. The result is cached in ``work``.

    The entries come first, in their order, then the other linked work, and then the duplicates of other
    pieces.
    """
    plan_progress: PlanProgress | None = work.progress_cache.get(plan)
    if plan_progress is None:
        plan_progress = work.progress_cache[plan] = _build_progress(plan, work)
    return plan_progress


def _build_progress(plan: IssueId, work: WorkModel) -> PlanProgress:
    """Build the result of :func:`compute_progress`, without using the cache."""
    entries = work.list_plan_work_entries(plan)
    known_work_items = filter(work.state.items.__contains__, sorted(work.find_child_work_items(plan)))
    originals = {item: work.resolve_duplicate(item) for item in known_work_items}
    pulls = {item for item in originals if is_pull_request(item, work)}
    issues = {*originals, *originals.values()} - pulls
    solving_pulls = find_pulls_that_solve_issues(pulls, issues, work)
    reverts = {pull for pull in pulls if is_merged_revert(pull, work.state)}
    pieces = _build_pieces_of_entries(plan, solving_pulls | reverts, work)
    counted_items = {plan}.union(*(piece.items for piece in pieces))
    solving_pulls |= pulls.intersection(item for entry in entries for item in entry.cites)
    # A pull request that names several of the issues delivers them, although it may not close them.
    solving_pulls.update(pull for pull in pulls if len(issues & _find_mentioned_items(pull, work)) > 1)
    for item, original in originals.items():
        if original not in counted_items and item not in solving_pulls and item not in reverts:
            pieces.append(Piece((original,), work.get_final_status(original)))
            counted_items.add(original)
    original_counts = Counter(originals.values())
    for item, original in originals.items():
        if original != item and original_counts[original] > 1:
            pieces.append(Piece((item,), WorkStatus.DROPPED))
    stored_entries = PLAN_ENTRIES.of(work.state).get(plan)
    # A criterion that is an open gap is shown as that, until it has work.
    open_gaps = [entry for entry in entries if entry.gap_of and not (entry.items or entry.ticked)]
    criteria = tuple(
        criterion
        for criterion in (stored_entries.criteria if stored_entries else ())
        if not any(gap.start <= criterion.start < gap.end for gap in open_gaps)
    )
    if not _has_sub_issues(plan, work):
        return PlanProgress(tuple(pieces), criteria)
    return PlanProgress(
        pieces=tuple(piece for piece in pieces if not piece.is_checkbox),
        criteria=criteria,
        has_sub_issues=True,
        uncounted_tasks=tuple(piece.entry for piece in pieces if piece.entry and piece.is_checkbox),
    )


def _build_pieces_of_entries(plan: IssueId, uncounted_pulls: set[IssueId], work: WorkModel) -> list[Piece]:
    """Build the pieces that the entries of ``plan`` stand for, in their order. No item is in two of them."""
    entries = work.list_plan_work_entries(plan)
    pieces: dict[int, Piece] = {}
    counted_items = {plan}
    # An item belongs to its own entry rather than to one that names several, whichever of them comes first.
    for position, entry in sorted(enumerate(entries), key=lambda numbered: len(numbered[1].items)):
        named_items = [item for item in entry.items if item in work.state.items]
        originals = dict.fromkeys(work.resolve_duplicate(item) for item in named_items if item not in uncounted_pulls)
        if items := tuple(item for item in originals if item not in counted_items):
            pieces[position] = Piece(items, combine_final_statuses(items, work), entry)
            counted_items.update(items)
        elif not named_items and (entry.ticked is not None or entry.unresolved):
            pieces[position] = Piece((), WorkStatus.DONE if entry.ticked else None, entry)
    return [pieces[position] for position in sorted(pieces)]


def _has_sub_issues(plan: IssueId, work: WorkModel) -> bool:
    placed_work = work.get_plan_entry_listing(plan).placed
    return any(
        part in work.state.items
        and part not in placed_work
        and not is_pull_request(part, work)
        and work.get_final_status(part) is not WorkStatus.DROPPED
        for part in work.get_neighbours(plan).parts
    )


def find_pulls_that_solve_issues(pulls: set[IssueId], issues: set[IssueId], work: WorkModel) -> set[IssueId]:
    """Return the ``pulls`` that close or implement one of ``issues``, and so form a single piece with that issue."""
    return {
        pull
        for pull in pulls
        if not issues.isdisjoint((*work.get_neighbours(pull).closes, *work.get_neighbours(pull).implements))
    }


def find_items_that_pull_solves_or_mentions(item: IssueId, work: WorkModel) -> set[IssueId]:
    """Return the items that ``item`` closes, implements or mentions, if it is a pull request in a plan.

    These items decide whether the pull request is a piece of its own.
    """
    if not is_pull_request(item, work) or not work.find_containing_items(item):
        return set()
    return {
        *work.get_neighbours(item).closes,
        *work.get_neighbours(item).implements,
        *_find_mentioned_items(item, work),
    }


def _find_mentioned_items(pull: IssueId, work: WorkModel) -> set[IssueId]:
    """Return the visible items that the description of ``pull`` mentions without stating a relation."""
    statement = work.state.statements.get(Origin(pull))
    stated_evidence = statement.evidence if statement else ()
    links = (evidence.link for evidence in stated_evidence)
    return {link.target for link in links if link.relation is Relation.RELATES and work.sees(link.target.repo)}


def find_contained_work(plan: IssueId, work: WorkModel) -> Mapping[IssueId, IssueId]:
    """Return the work of ``plan`` at any depth, open or not, with parents before their parts.

    Each item maps to its parent that is nearest to the plan. An open pull request that solves a piece is
    included, although it is not a piece itself. The result is cached in ``work``.
    """
    if (cached := work.contained_work_cache.get(plan)) is not None:
        return cached
    parents: dict[IssueId, IssueId] = {}
    queue = [plan]
    for parent in queue:
        piece_items = (piece_item for piece in compute_progress(parent, work).pieces for piece_item in piece.items)
        for item in (*piece_items, *filter(work.counts_as_open, work.find_child_work_items(parent))):
            if item != plan and item not in parents:
                parents[item] = parent
                if has_own_work_items(item, work):
                    queue.append(item)
    work.contained_work_cache[plan] = parents
    return parents


def has_own_work_items(item: IssueId, work: WorkModel) -> bool:
    """Return whether ``item`` has work items of its own that it brings into a plan. A dropped item brings none."""
    return bool(work.find_child_work_items(item)) and work.get_final_status(item) is not WorkStatus.DROPPED


def find_remaining_items(plan: IssueId, work: WorkModel) -> set[IssueId]:
    """Return the open items in the work of ``plan``, at any depth, and all open items that they or the plan
    wait for. Reverted work counts as open.
    """

    def find_required_items(item: IssueId) -> Iterator[IssueId]:
        if item != plan and work.get_final_status(item) is WorkStatus.DROPPED:
            return
        if work.find_child_work_items(item):
            yield from compute_progress(item, work).items
            yield from _find_reverted_pulls_beside_pieces(item, work)
        yield from (blocker.item for blocker in work.find_blockers(item) if work.counts_as_open(blocker.item))
        if item != plan and not work.is_open(item):
            return
        for entry in work.list_plan_work_entries(item):
            if not entry.items and not entry.ticked:
                yield from filter(work.counts_as_open, map(work.resolve_duplicate, entry.requires))

    return {*filter(work.counts_as_open, find_reachable(plan, find_required_items))}


def _find_reverted_pulls_beside_pieces(plan: IssueId, work: WorkModel) -> set[IssueId]:
    """Find the reverted pull requests in ``plan`` for which no open issue stands, such as one of two for an issue."""
    reverted = {item for item in work.find_child_work_items(plan) if is_open_by_revert(item, work.state)}
    if not reverted:
        return reverted
    open_items = {*filter(work.counts_as_open, (plan, *compute_progress(plan, work).items))}
    return reverted - find_pulls_that_solve_issues(reverted, open_items, work)


def list_unticked_tasks_by_plan(plan: IssueId, work: WorkModel) -> dict[IssueId, list[PlanEntry]]:
    """Map ``plan``, and each open plan inside it, to its unticked entries that have no issue."""
    sub_plans = (
        item
        for item in find_contained_work(plan, work)
        if work.is_open(item) and (item in work.masters or work.find_child_work_items(item))
    )
    return {
        containing_plan: [
            task for task in compute_progress(containing_plan, work).tasks_without_issue if not task.ticked
        ]
        for containing_plan in (plan, *sub_plans)
    }


def list_open_solving_pulls(plan: IssueId, work: WorkModel) -> list[IssueId]:
    """List the open or reverted pull requests that close ``plan``, or name it in their title or branch."""
    items = work.get_neighbours(plan).closing_or_implementing_items
    return sorted(item for item in items if work.counts_as_open(item) and is_pull_request(item, work))


def is_plan_open_with_all_work_done(plan: IssueId, work: WorkModel) -> bool:
    """Return whether ``plan`` is still open although it has work, all of that work is done, and nothing blocks it."""
    plan_progress = compute_progress(plan, work)
    is_finished = work.is_open(plan) and plan_progress.has_work and not plan_progress.open_count
    if (
        not is_finished
        or work.is_blocked(plan)
        or work.find_open_child_work_items(plan)
        or find_remaining_items(plan, work)
        or list_open_solving_pulls(plan, work)
        or any(work.counts_as_open(link.item) for link in list_model_links(plan, work))
    ):
        return False
    return not work.has_open_work_in_unreachable_repos(plan)


def list_entries_keeping_plan_open(plan: IssueId, work: WorkModel) -> list[PlanEntry]:
    """List the entries that keep ``plan`` open besides its work: unticked criteria, goals, and unresolved entries."""
    listing = work.get_plan_entry_listing(plan)
    criteria = (criterion for criterion in compute_progress(plan, work).criteria if not criterion.ticked)
    unresolved = (entry for entry in listing.entries if entry.unresolved)
    return [*criteria, *listing.goals, *unresolved]


def can_be_closed(plan: IssueId, work: WorkModel) -> bool:
    """Return whether all work of the open ``plan`` is done, and no criterion, goal or unresolved entry is left.

    A plan also stays open while a default branch is harmed by its merge, or a model's link is unconfirmed.
    """
    return (
        is_plan_open_with_all_work_done(plan, work)
        and not has_harmful_landing(plan, work)
        and not list_entries_keeping_plan_open(plan, work)
        and not list_model_links(plan, work)
    )


def is_finished_plan(item: IssueId, work: WorkModel) -> bool:
    """Return whether ``item`` is a master issue that is "in progress" only because nobody has closed it yet.

    People are told that it can be closed, in place of that status.
    """
    return item in work.masters and work.get_status(item) is WorkStatus.IN_PROGRESS and can_be_closed(item, work)


def combine_final_statuses(items: tuple[IssueId, ...], work: WorkModel) -> WorkStatus | None:
    """Return how a piece of work that consists of ``items`` ended, or None while any of them is open.

    The piece is done if at least one item is done, and otherwise it is dropped.
    """
    final_statuses = {*map(work.get_final_status, items)}
    if None in final_statuses:
        return None
    return WorkStatus.DONE if WorkStatus.DONE in final_statuses else WorkStatus.DROPPED


def is_pull_request(item: IssueId, work: WorkModel) -> bool:
    snapshot = work.state.items.get(item)
    return snapshot is not None and snapshot.kind is ItemKind.PULL_REQUEST
