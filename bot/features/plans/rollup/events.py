"""Produces the events of a master issue: that its progress changed, and that it was closed."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, ItemState, RepoId, Visibility
from bot.state.events import Change, EventSource, StateTransition, get_item_state
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.work.count import PlanCount, list_pieces_named_after_plan
from bot.work.endings import is_done
from bot.work.events import compute_work_transition
from bot.work.plan import (
    Piece,
    PlanProgress,
    compute_progress,
    find_items_that_pull_solves_or_mentions,
    is_pull_request,
)
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel

PLAN_PROGRESSED_EVENT = "plan.progressed"
PLAN_CLOSED_EVENT = "plan.closed"

_Sums = dict[str, Counter[RepoId]]
"""The numbers ``done`` and ``total``, each by repository."""


class _PieceCounts(Record):
    """The counts of a plan's pieces, for all readers.

    Checkboxes, and pull requests that are named after the plan, are placeholders: they count only for readers who see
    no work that replaces them.
    """

    with_placeholders: _Sums
    without_placeholders: _Sums
    replacing_repos: frozenset[RepoId]
    """The hidden repositories whose work takes the placeholders out of the total."""

    def get_sums(self, seen: frozenset[RepoId]) -> _Sums:
        """Return the counts for a reader who sees the repositories ``seen``."""
        return self.without_placeholders if seen & self.replacing_repos else self.with_placeholders


def _list_progress_changes(step: StateTransition) -> Iterator[Change]:
    """Yield a progress event for each plan and each repository whose counts in that plan changed.

    A reader gets the first of a plan's events that it may see.
    """
    work_change = compute_work_transition(step)
    for item in _find_affected_plans(work_change.items, work_change.after):
        before = _count_pieces_by_repository(item, work_change.before)
        after = _count_pieces_by_repository(item, work_change.after)
        # Placeholders leave the total once, however many repositories with other work a reader sees. A sum
        # cannot say that, so readers are grouped by the first such repository that they see.
        repos = [
            *sorted(before.replacing_repos & after.replacing_repos),
            *sorted(before.replacing_repos ^ after.replacing_repos),
        ]
        for position in range(len(repos) + 1):
            seen = frozenset(repos[position : position + 1])
            yield from _list_changes_for_readers(
                item, before.get_sums(seen), after.get_sums(seen), seen=seen, unseen=frozenset(repos[:position])
            )


def _list_changes_for_readers(
    plan: IssueId, before: _Sums, after: _Sums, *, seen: frozenset[RepoId], unseen: frozenset[RepoId]
) -> Iterator[Change]:
    """Yield the progress events for the readers who see all repositories in ``seen`` and none in ``unseen``."""
    changed_repos = [
        repo
        for repo in sorted({*before["total"], *after["total"]} - unseen)
        if any(before[name][repo] != after[name][repo] for name in after)
    ]
    for position, repo in enumerate(changed_repos):
        yield Change(
            PLAN_PROGRESSED_EVENT,
            plan,
            through=repo,
            also=seen,
            unless=unseen.union(changed_repos[:position]),
            sums=after,
        )


def _find_affected_plans(items: Collection[IssueId], work: WorkModel) -> list[IssueId]:
    """Return the master issues among ``items``, and those in which a pull request may now solve another piece."""
    pulls = (item for item in items if find_items_that_pull_solves_or_mentions(item, work))
    candidates = {*items}.union(*map(work.find_containing_items, pulls))
    return sorted(item for item in candidates & work.masters if item in work.state.items) if candidates else []


def _count_pieces_by_repository(plan: IssueId, work: WorkModel) -> _PieceCounts:
    """Count the done pieces and all pieces of ``plan`` by repository, so that they add up to ``count_plan``.

    A piece that all readers see counts under its own repository, which may be hidden later. A repository that
    is hidden now gets the difference that seeing it makes.
    """
    state = work.state
    seen_progress = compute_progress(plan, work)
    named_pulls = list_pieces_named_after_plan(plan, work)
    known_repos = {item.repo for item in work.items_read_so_far} & {*state.repositories}
    other_repos = (state.repositories[repo].snapshot for repo in known_repos - {plan.repo})
    hidden_repos = {snapshot.id for snapshot in other_repos if snapshot.visibility is not Visibility.PUBLIC}

    def compute_progress_seeing(*extra_repos: RepoId) -> PlanProgress:
        """Compute the progress as a reader who sees the public repositories, the plan's own, and ``extra_repos``."""
        return compute_progress(
            plan, WorkModel(state, (known_repos - hidden_repos).union(extra_repos, (plan.repo,)).__contains__)
        )

    are_independent = not hidden_repos or (not named_pulls and _are_pieces_independent(plan, work))
    common_progress = seen_progress if are_independent else compute_progress_seeing()
    common = PlanCount(common_progress.pieces)
    sums = _sum_pieces(common.pieces, plan, hidden_repos)
    checkboxes = PlanCount(tuple(piece for piece in common.pieces if piece.is_checkbox))
    sub_issue_repos = set()
    if not are_independent:
        for repo in hidden_repos:
            seen_progress = compute_progress_seeing(repo)
            seen = PlanCount(seen_progress.pieces)
            sums["done"][repo] = seen.done - common.done
            sums["total"][repo] = seen.total - common.total
            if checkboxes.total and seen_progress.has_sub_issues:
                sub_issue_repos.add(repo)
                sums["done"][repo] += checkboxes.done
                sums["total"][repo] += checkboxes.total
    if named_pulls and not common.total:
        repos_with_work = frozenset(repo for repo in hidden_repos if sums["total"][repo])
        return _PieceCounts(_sum_pieces(named_pulls, plan, hidden_repos), sums, repos_with_work)
    without_checkboxes = {name: by_repo.copy() for name, by_repo in sums.items()}
    without_checkboxes["done"][plan.repo] -= checkboxes.done
    without_checkboxes["total"][plan.repo] -= checkboxes.total
    return _PieceCounts(sums, without_checkboxes, frozenset(sub_issue_repos))


def _sum_pieces(pieces: Iterable[Piece], plan: IssueId, hidden_repos: Collection[RepoId]) -> _Sums:
    """Sum up ``pieces`` by repository. The plan's own repository and the hidden ones have a sum even without any."""
    done, total = (Counter(dict.fromkeys((plan.repo, *hidden_repos), 0)) for _ in range(2))
    for piece in pieces:
        piece_repo = piece.items[0].repo if piece.items else plan.repo
        done[piece_repo] += piece.end is WorkStatus.DONE
        total[piece_repo] += piece.end is not WorkStatus.DROPPED
    return {"done": done, "total": total}


def _are_pieces_independent(plan: IssueId, work: WorkModel) -> bool:
    """Return whether each piece of ``plan`` depends on its own repository alone, so that one count serves all
    readers.
    """
    if plan in PLAN_ENTRIES.of(work.state):
        return False
    dropped_or_pulls = (
        item
        for item in work.items_read_so_far
        if work.get_final_status(item) is WorkStatus.DROPPED or is_pull_request(item, work)
    )
    return all(
        other.repo == item.repo
        for item in dropped_or_pulls
        for other in (*work.get_neighbours(item).originals, *find_items_that_pull_solves_or_mentions(item, work))
    )


def _list_closed_plans(step: StateTransition) -> Iterator[Change]:
    work_change = compute_work_transition(step)
    for item in work_change.items:
        states = get_item_state(step.before, item), get_item_state(step.after, item)
        if states == (ItemState.OPEN, ItemState.CLOSED) and item in work_change.after.masters:
            yield Change(PLAN_CLOSED_EVENT, item, data={"completed": is_done(item, step.after)})


EVENTS = (
    EventSource((PLAN_PROGRESSED_EVENT,), _list_progress_changes),
    EventSource((PLAN_CLOSED_EVENT,), _list_closed_plans),
)
