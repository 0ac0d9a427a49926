"""Counts how much of a plan is done. Every view takes its numbers from :func:`count_plan`.

The count is only for showing. It may rest on the titles of pull requests and on a model's links, so whatever merges,
closes or hands out work asks ``plan`` instead.
"""

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId
from bot.record.fact import PlanEntry
from bot.work.plan import (
    Piece,
    compute_progress,
    find_contained_work,
    find_pulls_that_solve_issues,
    is_pull_request,
    list_open_solving_pulls,
    list_unticked_tasks_by_plan,
)
from bot.work.reasons import WorkStatus
from bot.work.reverts import is_merged_revert
from bot.work.status import WorkModel
from bot.work.suggestions import find_wholes, is_work_of, list_model_links


class PlanCount(Record):
    """The pieces that count towards a plan's progress, and the work that is shown beside them."""

    pieces: tuple[Piece, ...]
    also_open: int = 0
    """The number of open tasks that the total does not show. They keep a bar from being full."""
    uncounted_pulls: tuple[IssueId, ...] = ()
    """The pull requests for the plan that are not its pieces, such as one that delivers several of its issues."""
    open_goals: int = 0
    """Those of ``also_open`` that have neither a checkbox nor an item."""
    also_open_items: tuple[IssueId, ...] = ()
    """Those of ``also_open`` that are issues or pull requests. There are none while a piece is open."""
    open_pulls: tuple[IssueId, ...] = ()
    """Those of ``also_open_items`` that are pull requests for the master issue itself."""

    def list_pieces_with_status(self, final_status: WorkStatus | None) -> list[Piece]:
        """List the pieces that ended with ``final_status``, or the open pieces if it is None."""
        return [piece for piece in self.pieces if piece.end is final_status]

    @property
    def done(self) -> int:
        """The number of pieces that are done."""
        return len(self.list_pieces_with_status(WorkStatus.DONE))

    @property
    def dropped(self) -> int:
        """The number of pieces that were dropped."""
        return len(self.list_pieces_with_status(WorkStatus.DROPPED))

    @property
    def total(self) -> int:
        """The number of pieces, not counting dropped ones."""
        return len(self.pieces) - self.dropped

    @property
    def items(self) -> set[IssueId]:
        """The items of all pieces."""
        return {item for piece in self.pieces for item in piece.items}


def count_plan(plan: IssueId, work: WorkModel) -> PlanCount:
    """Count the pieces of ``plan``. A master issue without any counts the pull requests that are named after it."""
    progress = compute_progress(plan, work)
    is_master = plan in work.masters
    named_pulls = list_pieces_named_after_plan(plan, work) if is_master and not progress.has_work else ()
    model_pieces, model_pulls = _divide_model_links(plan, work)
    pieces = (piece for piece in progress.pieces if is_master or not _is_pull_for_issue(piece, plan, work))
    count = PlanCount((*pieces, *named_pulls, *model_pieces))
    count = replace(count, uncounted_pulls=(*_list_uncounted_pulls(plan, count.items, work), *model_pulls))
    if not count.total:
        return count
    open_goals = len(work.get_plan_entry_listing(plan).goals)
    also_open = open_goals + sum(not task.ticked for task in progress.uncounted_tasks)
    open_pulls: tuple[IssueId, ...] = ()
    open_items = set[IssueId]()
    # While a piece is open, it keeps the bar from being full, and this work may be a part of it.
    if count.done == count.total:
        if is_master:
            contained = find_contained_work(plan, work)
            open_pulls = tuple(pull for pull in list_open_solving_pulls(plan, work) if pull not in contained)
        open_pulls += tuple(filter(work.counts_as_open, model_pulls))
        wholes = (plan, *(item for piece in model_pieces if piece.end is WorkStatus.DONE for item in piece.items))
        open_items.update(open_pulls, *(_find_open_items(whole, work) for whole in wholes))
    return replace(
        count,
        also_open=also_open + len(open_items),
        open_goals=open_goals,
        also_open_items=tuple(sorted(open_items)),
        open_pulls=open_pulls,
    )


def _is_pull_for_issue(piece: Piece, issue: IssueId, work: WorkModel) -> bool:
    """Return whether ``piece`` is only a pull request that implements ``issue``, and stands for none of its tasks."""
    return piece.entry is None and work.are_pulls_for(piece.items, issue)


def list_open_goals_by_plan(plan: IssueId, work: WorkModel) -> dict[IssueId, list[PlanEntry]]:
    """Map ``plan``, and each open plan inside it, to the open goals that its count includes."""
    goals_by_plan = (
        (whole, work.get_plan_entry_listing(whole).goals) for whole in list_unticked_tasks_by_plan(plan, work)
    )
    return {whole: goals for whole, goals in goals_by_plan if goals and count_plan(whole, work).open_goals}


def list_open_entries_by_plan(plan: IssueId, work: WorkModel) -> dict[IssueId, list[PlanEntry]]:
    """Map ``plan``, and each open plan inside it, to its open tasks, gaps and goals that have no issue."""
    goals = list_open_goals_by_plan(plan, work)
    return {whole: [*tasks, *goals.get(whole, ())] for whole, tasks in list_unticked_tasks_by_plan(plan, work).items()}


def list_pieces_named_after_plan(plan: IssueId, work: WorkModel) -> list[Piece]:
    """List a piece for each pull request that only its title or its branch ties to ``plan``."""
    pulls = work.get_neighbours(plan).implemented_by.keys() - work.find_child_work_items(plan).keys()
    return [
        Piece((pull,), work.get_final_status(pull)) for pull in sorted(pulls) if not is_merged_revert(pull, work.state)
    ]


def _divide_model_links(plan: IssueId, work: WorkModel) -> tuple[list[Piece], list[IssueId]]:
    """Return the pieces that a model has linked to ``plan``, and the pull requests that it has linked for other pieces.

    None of them ends a task or an issue of the plan: only a statement does.
    """
    links = list_model_links(plan, work)
    linked_items = {link.item for link in links}
    pieces: list[Piece] = []
    pulls: list[IssueId] = []
    for link in links:
        issue = link.part if link.implements_part else None
        is_for_piece = issue is not None and (issue in linked_items or is_work_of(issue, plan, work))
        if not is_for_piece and linked_items.isdisjoint(find_wholes(link.item, work)):
            pieces.append(Piece((link.item,), work.get_final_status(link.item)))
        elif is_pull_request(link.item, work):
            pulls.append(link.item)
    return pieces, pulls


def _list_uncounted_pulls(plan: IssueId, counted_items: set[IssueId], work: WorkModel) -> tuple[IssueId, ...]:
    """List the pull requests for ``plan`` that are no pieces. One that solves a piece is shown as that piece."""
    neighbours = work.get_neighbours(plan)
    pulls = {part for part in neighbours.parts if is_pull_request(part, work)}.union(neighbours.implemented_by)
    return tuple(sorted(pulls - counted_items - find_pulls_that_solve_issues(pulls, counted_items, work)))


def _find_open_items(plan: IssueId, work: WorkModel) -> set[IssueId]:
    """Find the open items in ``plan`` at any depth. An issue and the pull request that solves it are one."""
    items = set(filter(work.counts_as_open, find_contained_work(plan, work)))
    pulls = {item for item in items if is_pull_request(item, work)}
    return items - find_pulls_that_solve_issues(pulls, items - pulls, work)


def count_filled_cells(width: int, *, done: int, total: int, also_open: int) -> int:
    """Count the filled cells of a progress bar that has ``width`` cells. It is full only if nothing is open."""
    return done * width // max(1, total + also_open)
