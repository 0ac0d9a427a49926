"""Lists the other repositories whose code a runner may give to a workspace: siblings, and private dependencies."""

from collections.abc import Callable, Iterable

from bot.api.caller import Caller
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId, ItemState, RepoId, RepoName, Visibility
from bot.runner_api import siblings
from bot.runner_api.pins import MAX_PULLS_PER_SIBLING, ListPrivateDependencies, PrivateDependency
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.pull_tests import list_unmoved_pins
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, has_state, list_needed_pulls, list_pull_members
from bot.state.model import State
from bot.state.visibility import may_show_code
from bot.work.graph import find_reachable


async def list_siblings(caller: Caller, params: siblings.ListSiblings) -> siblings.SiblingRepositories:
    """Return the repositories to put beside a workspace, and the names of those whose code must be withheld.

    The repositories that the profile names come first, then those that the issues depend on. Raises
    UserMistake.
    """
    state = caller.state
    own_repo = await _resolve_own_repository(caller, params.repository)
    issues = _list_workspace_issues(own_repo, params, state)
    branches: dict[RepoId, str] = {}
    needed_pulls = set[IssueId]()
    for pull in _list_basis_pulls(issues, state):
        members = list_pull_members(pull, state)
        issues += members
        pull_snapshot = state.items.get(pull)  # With polling, it may be too new to be known.
        if members and (pull_snapshot is None or pull_snapshot.is_open_pull):
            branches[pull.repo] = next(iter(members.values())).branch
            needed_pulls.add(pull)
    work = caller.build_work_model()
    needed_issues = _list_reachable_items(
        issues, lambda issue: (dependency.item for dependency in work.find_direct_dependencies(issue))
    )
    needed_pulls.update(_list_merged_pulls(needed_issues, state))
    repos_by_name = {name: await _find_repository(caller, name) for name in params.named}
    for repo in sorted({issue.repo for issue in needed_issues} & caller.sees):
        if repo in state.repositories and repo not in repos_by_name.values():
            repos_by_name[str(state.repositories[repo].snapshot.name)] = repo
    allowed: dict[RepoId, siblings.SiblingRepository] = {}
    withheld = []
    for name, sibling_repo in repos_by_name.items():
        if sibling_repo is None or not may_show_code(state, sibling_repo, own_repo):
            withheld.append(name)
        elif sibling_repo != own_repo:
            full_name = str(state.repositories[sibling_repo].snapshot.name)
            numbers = sorted(pull.number for pull in needed_pulls if pull.repo == sibling_repo)
            allowed[sibling_repo] = siblings.SiblingRepository(
                repository=full_name,
                id=sibling_repo,
                branch=branches.get(sibling_repo, ""),
                pull_requests=tuple(numbers[-MAX_PULLS_PER_SIBLING:]),
                unmerged_libraries=_list_stood_in_repos(caller, [IssueId(sibling_repo, number) for number in numbers]),
            )
    return siblings.SiblingRepositories(tuple(allowed.values()), tuple(withheld))


async def list_private_dependencies(caller: Caller, params: ListPrivateDependencies) -> tuple[PrivateDependency, ...]:
    """Return the named repositories that need a token, and whose code may go to a workspace. Raises UserMistake."""
    state = caller.state
    own_repo = await _resolve_own_repository(caller, params.repository)
    allowed = []
    for named in params.named:
        owner, _, name = named.casefold().partition("/")
        repo = state.repos_by_name.get(RepoName(owner, name)) or state.repos_by_former_name.get(RepoName(owner, name))
        if repo is None or repo not in caller.sees or not may_show_code(state, repo, own_repo):
            continue
        snapshot = state.repositories[repo].snapshot
        if snapshot.visibility is not Visibility.PUBLIC and repo != own_repo:
            allowed.append(PrivateDependency(named, str(snapshot.name), repo))
    return tuple(allowed)


async def _resolve_own_repository(caller: Caller, name: str) -> RepoId:
    repo = await caller.access.resolve_repository(caller.grant, name)
    if repo not in caller.works:
        raise UserMistake(f"{caller.holder} may not work in {name}")
    return repo


def _list_stood_in_repos(caller: Caller, pulls: Iterable[IssueId]) -> tuple[RepoId, ...]:
    """List the libraries whose pins the open ones of ``pulls`` have yet to move."""
    heads = caller.state.head_commits
    pins = (pin for pull in pulls if pull in heads for pin in list_unmoved_pins(pull, heads[pull], caller.state))
    return tuple(sorted({pin.repo for pin in pins} & caller.sees))


def _list_merged_pulls(items: Iterable[IssueId], state: State) -> list[IssueId]:
    """List the merged pull requests that are among ``items``, or that close one of them."""
    candidates = (pull for item in items for pull in (item, *find_closing_items(item, state)))
    return [pull for pull in candidates if has_state(pull, ItemState.MERGED, state)]


def _list_workspace_issues(own_repo: RepoId, params: siblings.ListSiblings, state: State) -> list[IssueId]:
    """Return the issues that the request names, or else all issues of the repository that have an agent run."""
    if params.issues:
        return [IssueId(own_repo, number) for number in params.issues]
    return [issue for issue in AGENT_RUNS.of(state) if issue.repo == own_repo]


def _list_basis_pulls(issues: Iterable[IssueId], state: State) -> list[IssueId]:
    """List the pull requests of shared runs that ``issues`` were built on, directly or not."""
    members = filter(None, map(SHARED_RUN_MEMBERS.of(state).get, issues))
    direct_pulls = [needed_pull for member in members for needed_pull in member.needs]
    return _list_reachable_items(direct_pulls, lambda pull: list_needed_pulls(pull, state))


def _list_reachable_items(
    start_items: Iterable[IssueId], list_next: Callable[[IssueId], Iterable[IssueId]]
) -> list[IssueId]:
    """Return ``start_items`` and all items that can be reached from them through ``list_next``, sorted."""
    return sorted({item for start in start_items for item in (start, *find_reachable(start, list_next))})


async def _find_repository(caller: Caller, name: str) -> RepoId | None:
    """Return the id of the repository called ``name``, or None if it is missing or hidden from the caller."""
    try:
        return await caller.access.resolve_repository(caller.grant, name)
    except UserMistake:
        return None
