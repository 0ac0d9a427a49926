"""Says what belongs to merged work, in which sequence it is reverted, and what is undone by that. Pure."""

from collections.abc import Collection, Iterable, Sequence

from bot.basics.vocabulary import IssueId, ItemKind, ItemState, RepoId
from bot.features.agents.reverts.facts import RevertList, StayingPull, StayReason
from bot.state.feature_tables.drops import is_reverted
from bot.state.feature_tables.reverts import REVERT_ISSUES
from bot.state.feature_tables.uses import list_uses
from bot.state.model import State
from bot.work.endings import is_dropped, is_open
from bot.work.graph import find_reachable
from bot.work.merged_work import find_work, is_merged
from bot.work.plan import is_pull_request
from bot.work.pulls import list_issues_worked_on
from bot.work.revert_states import PullRevert, find_pull_revert, find_revert_plan
from bot.work.status import WorkModel


def has_work_to_revert(item: IssueId, work: WorkModel) -> bool:
    """Return whether ``item`` has a merged pull request that no revert has taken."""
    state = work.state
    return any(is_merged(part, state) and not find_pull_revert(part, state) for part in find_work(item, work))


def map_earlier_reverts(pulls: Iterable[IssueId], state: State) -> dict[IssueId, StayingPull]:
    """Map those of the merged ``pulls`` that a revert has reverted, or is reverting, to that fact."""
    return {
        pull: StayingPull(pull, StayReason.REVERTED if found.is_merged else StayReason.BEING_REVERTED, found.revert)
        for pull in pulls
        if (found := find_pull_revert(pull, state))
    }


def list_plans_to_revert_again(listed: RevertList, work: WorkModel) -> list[IssueId]:
    """List the reverts that a person must revert to restore the work of ``listed``, if nothing else is left."""
    reverts = _list_reverts_of_refused_work(listed, work)
    plans = {find_revert_plan(row.revert, work) for row in reverts if row.is_merged and not row.restoring}
    return sorted(plan for plan in plans if has_work_to_revert(plan, work))


def list_restoring_plans(listed: RevertList, work: WorkModel) -> list[IssueId]:
    """List the open plans that restore the work of ``listed``, if nothing else is left."""
    reverts = _list_reverts_of_refused_work(listed, work)
    return sorted({find_revert_plan(row.restoring, work) for row in reverts if row.restoring})


def _list_reverts_of_refused_work(listed: RevertList, work: WorkModel) -> list[PullRevert]:
    pulls = (row.pull for row in listed.staying if listed.refusal and work.sees(row.pull.repo))
    return [found for pull in pulls if (found := find_pull_revert(pull, work.state))]


def list_issues_of_pulls(pulls: Iterable[IssueId], item: IssueId, work: WorkModel) -> list[IssueId]:
    """List the issues that ``pulls`` are said to do, and the plans of those up to ``item``."""
    state = work.state
    worked_on = {issue for pull in pulls for issue in list_issues_worked_on(pull, state, with_inferred=False)}
    issues = {issue for issue in worked_on if work.sees(issue.repo) and issue not in work.masters}
    wholes = {whole for issue in issues for whole in find_reachable(issue, work.find_stated_parents)}
    issues |= {whole for whole in wholes if item in work.find_ancestors(whole)} | {item}
    return sorted(issue for issue in issues if issue in state.items and state.items[issue].kind is ItemKind.ISSUE)


def select_undone_issues(issues: Iterable[IssueId], leaving: Collection[IssueId], work: WorkModel) -> list[IssueId]:
    """Select those of ``issues`` that have no merged or open work, once the ``leaving`` pull requests are reverted.

    One that a person has reopened is still wanted, and so are its plans.
    """
    state = work.state
    parts_by_issue = {
        issue: find_work(issue, work) for issue in issues if issue in state.items and not _is_reopened(issue, state)
    }

    def has_other_pull(parts: set[IssueId]) -> bool:
        pulls = (part for part in parts if is_pull_request(part, work) and part not in leaving)
        return any(is_merged(pull, state) or is_open(pull, state) for pull in pulls if not is_reverted(pull, state))

    candidates = {issue for issue, parts in parts_by_issue.items() if not has_other_pull(parts)}
    return sorted(
        issue
        for issue in candidates
        if not is_dropped(issue, state)
        if not any(is_open(part, state) for part in parts_by_issue[issue].difference(candidates, leaving))
    )


def _is_reopened(issue: IssueId, state: State) -> bool:
    snapshot = state.items[issue]
    has_changed_state = issue in state.state_changed_at or state.in_state_since.get(issue, 0) > snapshot.created_at
    return snapshot.state is ItemState.OPEN and has_changed_state


def list_items_to_reopen(issue: IssueId, work: WorkModel) -> list[IssueId]:
    """List the plans and dependencies that keep ``issue`` from starting again, now or after their own revert."""
    state = work.state
    wholes = work.find_ancestors(issue)
    needed = {item for part in (issue, *wholes) for item in find_reachable(part, work.find_stated_dependencies)}
    being_undone = {
        item for revert, row in REVERT_ISSUES.of(state).items() if is_open(revert, state) for item in row.task.issues
    }
    others = (item for item in {*wholes, *needed} - {issue} if item in state.items and not is_pull_request(item, work))
    return sorted(item for item in others if item in being_undone or is_dropped(item, state))


def find_dependents(pulls: Iterable[IssueId], work: WorkModel) -> set[IssueId]:
    """Find the items that are said to depend on ``pulls``, on their issues, or on a plan of those."""
    state = work.state
    items = {item for pull in pulls for item in (pull, *list_issues_worked_on(pull, state, with_inferred=True))}
    items = {item for item in items if work.sees(item.repo)}
    items |= {whole for item in items for whole in work.find_ancestors(item)}
    return {dependent for item in items for dependent in work.find_stated_dependents(item)} - items


def map_users(pulls: Sequence[IssueId], work: WorkModel) -> dict[RepoId, tuple[RepoId, ...]]:
    """Map the repository of each of ``pulls`` to those among them that use it. Each key comes after its users.

    What the work's own dependencies say counts first, and then the manifests. A use that closes a cycle is left out.
    """
    repos = sorted({pull.repo for pull in pulls})
    uses = []
    for library in repos:
        dependents = find_dependents((pull for pull in pulls if pull.repo == library), work)
        built_on_it = {part for dependent in dependents for part in find_work(dependent, work)}
        uses += [(pull.repo, library) for pull in pulls if pull in built_on_it]
    uses += [(use.user, use.library) for use in list_uses(work.state)]
    return sort_users_first(repos, uses)


def sort_users_first(
    repos: Sequence[RepoId], uses: Iterable[tuple[RepoId, RepoId]]
) -> dict[RepoId, tuple[RepoId, ...]]:
    """Return the result of :func:`map_users` for ``uses``, which are pairs of a user and its library."""
    users = {repo: set[RepoId]() for repo in repos}
    for user, library in uses:
        if (
            user != library
            and {user, library} <= users.keys()
            and library not in find_reachable(user, users.__getitem__)
        ):
            users[library].add(user)
    # A library has all the users of its users, and so has more than any of them.
    sequence = sorted(repos, key=lambda repo: len({*find_reachable(repo, users.__getitem__)}))
    return {repo: tuple(sorted(users[repo])) for repo in sequence}
