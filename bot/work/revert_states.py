"""Says which reverts have undone merged work, or are doing that. Every view asks here. Pure."""

from collections.abc import Collection, Iterator, Mapping
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.drops import DROPS, is_reverted
from bot.state.feature_tables.repairs import is_open_same_repo_pull
from bot.state.feature_tables.reverts import REVERT_ISSUES, RevertIssue, find_revert_task
from bot.state.feature_tables.stated_reverts import STATED_REVERTS, list_revert_targets, list_stated_reverts
from bot.state.model import State
from bot.state.table_index import derive_once
from bot.work.endings import is_done, is_open
from bot.work.graph import find_reachable
from bot.work.merged_work import find_work, is_merged, is_revert_done, is_work_reverted
from bot.work.plan import has_own_work_items
from bot.work.pulls import list_issues_worked_on
from bot.work.reverts import is_revert, list_reverts_in_effect
from bot.work.status import WorkModel


class PullRevert(Record):
    """The revert of a merged pull request."""

    revert: IssueId
    """An issue of ``ecos revert``, or a person's pull request. It is in the same repository."""
    is_merged: bool
    restoring: IssueId | None = None
    """The open revert of the merged ``revert``."""


class RevertState(StrEnum):
    """What reverts do to the work of an item. The values are public."""

    BEING_REVERTED = "being-reverted"
    BEING_RESTORED = "being-restored"
    PARTLY_REVERTED = "partly-reverted"


class RevertNotice(Record):
    """Says that ``reverts`` put the merged ``pulls`` into ``state``."""

    state: RevertState
    reverts: tuple[IssueId, ...]
    """Plans, or people's pull requests. An issue stands in for a plan that the readers may not see."""
    pulls: tuple[IssueId, ...]


class _Effect(Record):
    """What the merge of the revert's ``issue`` does to the work of one pull request."""

    issue: IssueId
    restores: bool


def find_pull_revert(pull: IssueId, state: State) -> PullRevert | None:
    """Return the revert that keeps the work of ``pull`` out, or else the one that is under way."""
    rows = REVERT_ISSUES.of(state)
    effects = _get_effects_by_pull(state).get(pull, ())
    reverts = [effect.issue for effect in effects if not effect.restores]
    if reverts and is_reverted(pull, state):
        newest = max(reverts, key=lambda issue: (rows[issue].is_merged, issue))
        restoring = (effect.issue for effect in effects if effect.restores and _is_under_way(effect.issue, state))
        return PullRevert(newest, is_merged=True, restoring=next(restoring, None))
    if under_way := [issue for issue in reverts if _is_under_way(issue, state)]:
        return PullRevert(under_way[0], is_merged=False)
    return _find_revert_by_person(pull, state)


def map_open_reverts(work: WorkModel) -> dict[IssueId, IssueId]:
    """Map each visible pull request that is being reverted to the plan or the person's pull request that does it."""
    state = work.state
    stated = (revert for revert in STATED_REVERTS.of(state) if is_open(revert, state))
    pulls = {*_get_effects_by_pull(state), *(pull for revert in stated for pull in list_revert_targets(revert, state))}
    return {
        pull: find_revert_plan(found.revert, work)
        for pull in sorted(pulls)
        if work.sees(pull.repo) and (found := find_pull_revert(pull, state)) and not found.is_merged
    }


def find_items_taken_back(revert: IssueId, state: State) -> Iterator[IssueId]:
    """Yield the pull requests that ``revert`` undoes or restores, and their issues."""

    def list_targets(item: IssueId) -> list[IssueId]:
        if task := find_revert_task(item, state):
            earlier = (issue for issue in task.issues if issue in REVERT_ISSUES.of(state))
            return [*(IssueId(item.repo, number) for number in task.list_pull_numbers()), *earlier]
        return list_revert_targets(item, state)

    for target in find_reachable(revert, list_targets):
        yield from (target, *list_issues_worked_on(target, state, with_inferred=True))


def list_revert_notices(item: IssueId, work: WorkModel) -> list[RevertNotice]:
    """List what a view of the plan, issue or pull request ``item`` must say about reverts, the open ones first.

    There is no notice of what statuses say already: that all is reverted, or that a person's revert is merged.
    """
    state = work.state
    if not (STATED_REVERTS.of(state) or REVERT_ISSUES.of(state)):
        return []
    reverts_by_state = {revert_state: dict[IssueId, IssueId]() for revert_state in RevertState}
    for pull in sorted(part for part in find_work(item, work) if work.sees(part.repo)):
        found = find_pull_revert(pull, state)
        if found is None:
            continue
        if not found.is_merged:
            reverts_by_state[RevertState.BEING_REVERTED][pull] = find_revert_plan(found.revert, work)
        elif is_reverted(pull, state) and not _is_done_anew(pull, work):
            reverts_by_state[RevertState.PARTLY_REVERTED][pull] = find_revert_plan(found.revert, work)
        if found.restoring:
            reverts_by_state[RevertState.BEING_RESTORED][pull] = find_revert_plan(found.restoring, work)
    if reverts_by_state[RevertState.PARTLY_REVERTED] and not _has_work_left(item, work):
        del reverts_by_state[RevertState.PARTLY_REVERTED]
    return [
        RevertNotice(revert_state, tuple(sorted({*reverts.values()})), tuple(reverts))
        for revert_state, reverts in reverts_by_state.items()
        if reverts
    ]


def find_revert_plan(revert: IssueId, work: WorkModel) -> IssueId:
    """Return the plan of ``revert``, or ``revert`` itself if it has none that the readers may see."""
    batch = BATCH_ISSUES.of(work.state).get(revert) if revert in REVERT_ISSUES.of(work.state) else None
    return batch.plan if batch and work.sees(batch.plan.repo) and batch.plan in work.state.items else revert


def list_restored_issues(undone: Collection[IssueId], state: State) -> list[IssueId]:
    """List the dropped issues whose work is all back, since the reverts among ``undone`` are reverted."""
    batches = BATCH_ISSUES.of(state)
    plans = {batches[revert].plan for revert in undone if revert in batches}
    # A plan has work in several repositories, whose reverts are reverted one by one.
    others = (revert for revert in _list_reverts_of_same_issues(undone, state) if revert not in undone)
    in_effect = [revert for revert in others if revert in batches and batches[revert].plan in plans]
    restored = _find_issues_of_reverts(undone, state) - _find_issues_of_reverts(in_effect, state)
    return sorted(issue for issue in restored if is_reverted(issue, state))


def list_items_read_to_restore(undone: Collection[IssueId], state: State) -> list[IssueId]:
    """List the items on which the answer of :func:`list_restored_issues` depends."""
    return [*undone, *sorted(_find_issues_of_reverts(undone, state)), *_list_reverts_of_same_issues(undone, state)]


def _find_issues_of_reverts(reverts: Collection[IssueId], state: State) -> set[IssueId]:
    tasks = filter(None, (find_revert_task(revert, state) for revert in reverts))
    return {issue for task in tasks for issue in task.issues}


def _list_reverts_of_same_issues(reverts: Collection[IssueId], state: State) -> list[IssueId]:
    """List the merged reverts that drop an issue which one of ``reverts`` drops."""
    issues = _find_issues_of_reverts(reverts, state)
    rows = REVERT_ISSUES.of(state).items()
    return sorted(revert for revert, row in rows if row.is_merged and not issues.isdisjoint(row.task.issues))


def _find_revert_by_person(pull: IssueId, state: State) -> PullRevert | None:
    if merged := list_reverts_in_effect(pull, state):
        own_revert = find_pull_revert(merged[-1], state)
        return PullRevert(merged[-1], is_merged=True, restoring=own_revert.revert if own_revert else None)
    # Anybody can write "Reverts #2" in a pull request from a fork.
    stated = (revert for revert in list_stated_reverts(pull, state) if is_open_same_repo_pull(revert, state))
    return next((PullRevert(revert, is_merged=False) for revert in stated if is_revert(revert, state)), None)


def _has_work_left(item: IssueId, work: WorkModel) -> bool:
    """Return whether reverts have left a part of ``item``. A reopened issue starts anew, and so has none."""
    state = work.state
    if has_own_work_items(item, work):
        return not is_work_reverted(item, work)
    return any(is_merged(pull, state) and not is_reverted(pull, state) for pull in find_work(item, work))


def _is_done_anew(pull: IssueId, work: WorkModel) -> bool:
    """Return whether each issue of the reverted ``pull`` was completed after that revert."""
    state = work.state
    issues = [issue for issue in list_issues_worked_on(pull, state, with_inferred=True) if work.sees(issue.repo)]
    reverted_at = DROPS.of(state)[pull].at
    return bool(issues) and all(
        is_done(issue, state) and state.in_state_since.get(issue, 0) > reverted_at for issue in issues
    )


def _is_under_way(issue: IssueId, state: State) -> bool:
    """Return whether the revert's ``issue`` is open, or so newly merged that ecos has yet to decide on that."""
    return not REVERT_ISSUES.of(state)[issue].is_merged and (is_open(issue, state) or is_revert_done(issue, state))


def _map_effects(rows: Mapping[IssueId, RevertIssue]) -> dict[IssueId, list[_Effect]]:
    """Map each pull request to the issues that revert or restore it, also by reverting another revert."""

    def iter_pulls(issue: IssueId, *, restores: bool) -> Iterator[tuple[IssueId, bool]]:
        task = rows[issue].task
        yield from ((IssueId(issue.repo, number), restores) for number in task.list_pull_numbers())
        for earlier in task.issues:
            if earlier in rows and earlier.repo == issue.repo and earlier < issue:
                yield from iter_pulls(earlier, restores=not restores)

    effects: dict[IssueId, list[_Effect]] = {}
    for issue in sorted(rows):
        for pull, restores in iter_pulls(issue, restores=False):
            effects.setdefault(pull, []).append(_Effect(issue, restores))
    return effects


_get_effects_by_pull = derive_once(REVERT_ISSUES, _map_effects)
