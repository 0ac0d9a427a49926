"""``runs.siblings``: the repositories whose files lie beside a workspace, and the branch of each."""

from collections.abc import Callable, Iterable

from bot.api.caller import Caller
from bot.errors import UserMistake
from bot.features.claims.runs import arguments as types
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


async def list_siblings(caller: Caller, asked: types.ListSiblings) -> types.Siblings:
    """List those that the profile names first. Raises UserMistake."""
    state = caller.state
    home = await caller.access.repository(caller.grant, asked.repository)
    if home not in caller.works:
        raise UserMistake(f"{caller.holder} may not work in {asked.repository}")
    issues = _list_own_issues(home, asked, state)
    branches: dict[RepoId, str] = {}
    for pull in _list_basis(issues, state):
        members = list_pull_members(pull, state)
        issues += members
        known = state.items.get(pull)  # With polling, it may be too new to be known.
        if members and (known is None or known.is_open_pull):
            branches[pull.repo] = next(iter(members.values())).branch
    work = caller.work()
    needed = _follow(
        issues, lambda issue: (need.item for need in work.find_direct_dependencies(issue))
    )
    wanted = {name: await _find_repository(caller, name) for name in asked.named}
    for repo in sorted({issue.repo for issue in needed} & caller.sees):
        if repo in state.repositories and repo not in wanted.values():
            wanted[str(state.repositories[repo].snapshot.name)] = repo
    allowed: dict[RepoId, types.Sibling] = {}
    withheld = []
    for name, found in wanted.items():
        if found is None or not may_show_code(state, found, home):
            withheld.append(name)
        elif found != home:
            full_name = str(state.repositories[found].snapshot.name)
            allowed[found] = types.Sibling(full_name, found, branches.get(found, ""))
    return types.Siblings(tuple(allowed.values()), tuple(withheld))


def _list_own_issues(home: RepoId, asked: types.ListSiblings, state: State) -> list[IssueId]:
    if asked.issues:
        return [IssueId(home, number) for number in asked.issues]
    return [issue for issue in AGENT_RUNS.of(state) if issue.repo == home]


def _list_basis(issues: Iterable[IssueId], state: State) -> list[IssueId]:
    """List the pull requests of joint runs that ``issues`` were built on, directly or not."""
    members = filter(None, map(JOINT_RUN_MEMBERS.of(state).get, issues))
    direct = [need for member in members for need in member.needs]
    return _follow(direct, lambda pull: list_needed_pulls(pull, state))


def _follow(
    first: Iterable[IssueId], list_next: Callable[[IssueId], Iterable[IssueId]]
) -> list[IssueId]:
    """List ``first`` and all that can be reached from there."""
    return sorted({item for start in first for item in (start, *find_reachable(start, list_next))})


async def _find_repository(caller: Caller, name: str) -> RepoId | None:
    """Return ``None`` for a hidden repository, as for a missing one."""
    try:
        return await caller.access.repository(caller.grant, name)
    except UserMistake:
        return None
