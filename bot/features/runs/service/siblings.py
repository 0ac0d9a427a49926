"""Implements ``runs.siblings``: lists the repositories whose files a runner puts beside a workspace, with branches."""

from collections.abc import Callable, Iterable

from bot.api.caller import Caller
from bot.errors import UserMistake
from bot.features.runs import arguments as types
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.joint_runs import (
    JOINT_RUN_MEMBERS,
    list_needed_pulls,
    list_pull_members,
)
from bot.state.model import State
from bot.state.visibility import may_show_code
from bot.vocabulary import IssueId, RepoId
from bot.work.graph import find_reachable


async def list_siblings(caller: Caller, params: types.ListSiblings) -> types.SiblingRepositories:
    """Return the repositories to put beside a workspace, and the names of those whose code must be withheld.

    The repositories that the profile names come first, then those that the issues depend on. Raises
    UserMistake.
    """
    state = caller.state
    own_repo = await caller.access.resolve_repository(caller.grant, params.repository)
    if own_repo not in caller.works:
        raise UserMistake(f"{caller.holder} may not work in {params.repository}")
    issues = _list_workspace_issues(own_repo, params, state)
    branches: dict[RepoId, str] = {}
    for pull in _list_basis_pulls(issues, state):
        members = list_pull_members(pull, state)
        issues += members
        pull_snapshot = state.items.get(pull)  # With polling, it may be too new to be known.
        if members and (pull_snapshot is None or pull_snapshot.is_open_pull):
            branches[pull.repo] = next(iter(members.values())).branch
    work = caller.build_work_model()
    needed_issues = _list_reachable_items(
        issues,
        lambda issue: (dependency.item for dependency in work.find_direct_dependencies(issue)),
    )
    repos_by_name = {name: await _find_repository(caller, name) for name in params.named}
    for repo in sorted({issue.repo for issue in needed_issues} & caller.sees):
        if repo in state.repositories and repo not in repos_by_name.values():
            repos_by_name[str(state.repositories[repo].snapshot.name)] = repo
    allowed: dict[RepoId, types.SiblingRepository] = {}
    withheld = []
    for name, sibling_repo in repos_by_name.items():
        if sibling_repo is None or not may_show_code(state, sibling_repo, own_repo):
            withheld.append(name)
        elif sibling_repo != own_repo:
            full_name = str(state.repositories[sibling_repo].snapshot.name)
            allowed[sibling_repo] = types.SiblingRepository(
                full_name, sibling_repo, branches.get(sibling_repo, "")
            )
    return types.SiblingRepositories(tuple(allowed.values()), tuple(withheld))


def _list_workspace_issues(
    own_repo: RepoId, params: types.ListSiblings, state: State
) -> list[IssueId]:
    """Return the issues that the request names, or else all issues of the repository that have an agent run."""
    if params.issues:
        return [IssueId(own_repo, number) for number in params.issues]
    return [issue for issue in AGENT_RUNS.of(state) if issue.repo == own_repo]


def _list_basis_pulls(issues: Iterable[IssueId], state: State) -> list[IssueId]:
    """List the pull requests of joint runs that ``issues`` were built on, directly or not."""
    members = filter(None, map(JOINT_RUN_MEMBERS.of(state).get, issues))
    direct_pulls = [needed_pull for member in members for needed_pull in member.needs]
    return _list_reachable_items(direct_pulls, lambda pull: list_needed_pulls(pull, state))


def _list_reachable_items(
    start_items: Iterable[IssueId], list_next: Callable[[IssueId], Iterable[IssueId]]
) -> list[IssueId]:
    """Return ``start_items`` and all items that can be reached from them through ``list_next``, sorted."""
    return sorted(
        {item for start in start_items for item in (start, *find_reachable(start, list_next))}
    )


async def _find_repository(caller: Caller, name: str) -> RepoId | None:
    """Return the id of the repository called ``name``, or None if it is missing or hidden from the caller."""
    try:
        return await caller.access.resolve_repository(caller.grant, name)
    except UserMistake:
        return None
