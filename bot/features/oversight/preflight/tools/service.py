"""Makes the checks that the bot can make, and has a runner add those of its machine."""

import asyncio
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from itertools import chain
from typing import Protocol

from bot.api.at_leader import LeaderHandlers
from bot.api.caller import Caller
from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, RepoId
from bot.config.variables import SANDBOX_COMMAND
from bot.features.agents.runs.service.handlers import RunService
from bot.features.oversight.preflight.branch_rules import check_branch_rules
from bot.features.oversight.preflight.tools.base_tests import BaseTestJobs
from bot.features.oversight.preflight.tools.machine_checks import MachineChecks
from bot.features.oversight.preflight.tools.manual_steps import check_steps_between
from bot.features.oversight.preflight.tools.needed_rights import drop_unneeded_rights
from bot.features.oversight.preflight.tools.outside_dependents import check_outside_dependents
from bot.features.oversight.preflight.tools.repositories import (
    find_plan_scripts,
    list_document_repositories,
    list_proposed_work,
    list_work_repositories,
    resolve_repository,
)
from bot.features.oversight.preflight.tools.searches import CommandSearches
from bot.features.oversight.preflight.write_limit import check_write_limit
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository, find_remote_repository
from bot.github.shared_reads import MAX_READERS_AT_ONCE
from bot.messaging.jsonrpc import Nothing
from bot.orchestrator.inputs.adoption import is_adopted
from bot.runner_api.preflight.jobs import MachineCheckInput
from bot.runner_api.preflight.report import (
    BaseTest,
    CommandChange,
    CommandSearch,
    ExpectedAgent,
    ExpectedBase,
    LaterResults,
    Preflight,
    PreflightObstacle,
    PreflightRequest,
    Problem,
    ProposedCommands,
    SearchRequest,
)
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.runner_api.preflight.rights import check_app_permissions, check_token_scopes
from bot.runner_api.preflight.time_limit import compute_check_seconds, run_quick_check
from bot.runner_api.run_listing import List, ProfileRow
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.adoption import find_adoption_stop
from bot.state.feature_tables.agents import find_agent_by_name, find_agent_repositories
from bot.state.model import State
from bot.work.plan import find_contained_work


class CommandEditor(Protocol):
    """Changes the accepted commands of the machine on which the bot runs."""

    async def save_commands(self, change: CommandChange) -> None:
        """Save what the operator has typed or accepted. Raises CommandsRefused and Misconfigured."""

    async def has_script(self, name: str) -> bool:
        """Tell whether the profiles of this machine have the script ``name``."""

    async def offer_tests(self, repositories: Sequence[str]) -> ProposedCommands:
        """Propose test commands by the files of ``repositories``. Raises Outage and Misconfigured."""

    async def accept_tests(self, repositories: Sequence[str], version: str) -> bool:
        """Save the commands that ecos proposes, if they are still those of ``version``. Return whether they are."""


class PreflightService:
    """Answers the terminal and the dashboard."""

    def __init__(self, run_service: RunService, leader: LeaderHandlers) -> None:
        self._run_service = run_service
        self.editor: CommandEditor | None = None
        """Only ``ecos up`` has one, since a server runs no repository's code."""
        calls = run_service.jobs.calls
        self.base_tests = run_service.jobs.add_kind(BaseTestJobs)
        self._checks = MachineChecks(calls, self.base_tests)
        self._board = calls.ports.job_board
        self._searches = CommandSearches(self._board)
        self._check_machine = leader.wrap(
            "preflight.machine", MachineCheckInput, Preflight, self._checks.check_machines
        )
        self._fetch_results = leader.wrap("preflight.results", Nothing, LaterResults, self._list_results)
        self.list_base_tests = leader.wrap("preflight.base_tests", Nothing, tuple[BaseTest, ...], self._list_tests)
        self.handle_search = leader.wrap(
            "preflight.search", SearchRequest, tuple[CommandSearch, ...], self._searches.handle_request
        )

    def attach_machine(
        self,
        editor: CommandEditor,
        wake_runner: Callable[[], None],
        tell: Callable[[str], None],
        reported_causes: ReportedCauses,
    ) -> None:
        """Say that this process also does jobs, as ``ecos up`` does. ``tell`` prints the results that come later."""
        self.editor = editor
        self._board.wake_runner = wake_runner
        self.base_tests.tell = self._searches.tell = tell
        self.base_tests.reported_causes = reported_causes

    async def check_work(self, caller: Caller, params: PreflightRequest, *, leaves_job: bool = True) -> Preflight:
        """Make the quick checks, and start the slow ones.

        If no runner is there, ``leaves_job`` leaves the check of the machine to the next one that comes by.
        """
        plan = caller.resolve_item(params.plan) if params.plan else None
        listing = await self._run_service.list_runs(caller, List())
        state = caller.state
        if params.repository:
            repos = [*{resolve_repository(params.repository, state).id} & caller.sees]
        else:
            searched = [] if plan else await self._list_searched_repositories(caller)
            repos = sorted({*list_work_repositories(caller, plan), *searched})
        profiles = [row for row in listing.profiles if _find_served_repositories(row.name, state) & {*repos}]
        scripts = (plan and find_plan_scripts(caller, plan)) or {""}
        needs_agent = "" in scripts
        profiles = [row for row in profiles if needs_agent or row.name in scripts]
        connected_names = self.find_connected_profiles(caller, plan, is_new_issue=bool(params.repository))
        connected = [row for row in profiles if row.name in connected_names]
        # A server on which no runner has ever worked may be meant only for people.
        expects_runner = plan or params.repository or profiles or self.editor
        if not (repos and expects_runner):
            return Preflight()
        agents = tuple(ExpectedAgent(row.name, row.limits, row in connected) for row in connected or profiles)
        job_input = MachineCheckInput(
            repositories=tuple(str(state.repositories[repo].snapshot.name) for repo in repos),
            test_bases=params.test_bases,
            profiles=tuple(agent.profile for agent in agents),
            are_connected=bool(connected) or not needs_agent,
            scripts=tuple(sorted(filter(None, scripts))),
            configured_bases={
                str(state.repositories[repo].snapshot.name): base
                for repo in repos
                if (base := find_configured_base(state, repo))
            },
            is_asked=not (params.plan or params.repository),
        )
        if connected or self.editor or leaves_job:
            of_github, of_machine = await asyncio.gather(
                _check_github(caller, repos), self._ask_runner(caller, job_input)
            )
        else:
            of_github = await _check_github(caller, repos)
            of_machine = Preflight()
        starts_by_itself = self.editor and not (needs_agent or connected)  # `ecos up` starts scripts.
        with_documents = list_document_repositories(caller, plan) & {*repos} if plan else set()
        names_with_documents = sorted(str(state.repositories[repo].snapshot.name) for repo in with_documents)
        of_machine = of_machine.limit_to_documents(names_with_documents)
        obstacles = (
            *(() if starts_by_itself else _check_agents(listing.profiles, connected, repos, caller)),
            *check_write_limit(len([*list_proposed_work(caller, plan)]) if plan else 0),
            *of_github.findings,
            *_check_adoption(repos, state),
            *(check_steps_between(caller, plan) if plan else ()),
            # A script's change seldom reaches a library's users. If it can, the review names them.
            *(check_outside_dependents(caller, repos, plan) if plan and needs_agent else ()),
            *of_machine.findings,
        )
        return replace(
            of_machine,
            repositories=job_input.repositories,
            agents=agents,
            scripts=job_input.scripts,
            bases=of_github.bases,
            findings=tuple(await drop_unneeded_rights([*dict.fromkeys(obstacles)], caller, repos, plan)),
        )

    async def fetch_later_results(self, caller: Caller) -> LaterResults:
        """Ask the leader for the tests and searches. A page does without them while the group has none."""
        with suppress(Outage):
            return await self._fetch_results(caller, Nothing())
        return LaterResults()

    async def _ask_runner(self, caller: Caller, job_input: MachineCheckInput) -> Preflight:
        try:
            return await self._check_machine(caller, job_input)
        except Outage as outage:
            return Preflight(findings=(PreflightObstacle(Problem.NOT_CHECKED, "`ecos run`", str(outage)),))

    async def _list_tests(self, _: Caller, __: Nothing) -> tuple[BaseTest, ...]:
        return self.base_tests.list_tests()

    async def _list_results(self, _: Caller, __: Nothing) -> LaterResults:
        return LaterResults(self.base_tests.list_tests(only_watched=True), self._searches.list_searches())

    async def _list_searched_repositories(self, caller: Caller) -> list[RepoId]:
        """List the visible repositories for which an agent's commands await a person, also if their work has ended."""
        names = {search.repository for search in (await self.fetch_later_results(caller)).searches}
        repositories = caller.state.repositories.items()
        return [repo for repo, known in repositories if repo in caller.sees and str(known.snapshot.name) in names]

    def find_connected_profiles(self, caller: Caller, plan: IssueId | None, *, is_new_issue: bool) -> set[str]:
        """Return the profiles of the connected runners, without those that were started for other work."""
        work = caller.build_work_model()
        profiles = set()
        scripts = find_plan_scripts(caller, plan) if plan else set()
        for runner in self._run_service.collect_live_facts().runners:
            only_item = runner.plan or runner.issue
            if (only_item and is_new_issue) or (runner.is_script and runner.profile not in scripts):
                continue
            if not (plan and only_item) or plan in (only_item, *find_contained_work(only_item, work)):
                profiles.add(runner.profile)
        return profiles


def _acts_as_user(state: State) -> bool:
    return state.app is not None and state.app.as_user


def _find_served_repositories(profile: str, state: State) -> set[RepoId]:
    """Return the repositories in which ecos is installed and ``profile`` may work."""
    agent = find_agent_by_name(profile, state)
    repos = find_agent_repositories(agent, state) if agent else ()
    return {repo for repo in repos if state.repositories[repo].installation is not None}


def _check_agents(
    known: Sequence[ProfileRow], connected: Sequence[ProfileRow], repos: Sequence[RepoId], caller: Caller
) -> Iterator[PreflightObstacle]:
    """Check that a runner is connected that may start agents now, in each of ``repos``."""
    if not connected and any(row.refusal for row in known):
        yield PreflightObstacle(Problem.OTHER_VERSION)
        return
    if not connected:
        yield PreflightObstacle(Problem.NO_AGENT, detail=SANDBOX_COMMAND if caller.state.is_sandbox else "")
        return
    state = caller.state
    allowed = set[RepoId]()
    for row in connected:
        served = _find_served_repositories(row.name, state)
        allowed |= served
        if not served <= caller.sees:
            continue  # Its pauses and its use tell of hidden work.
        if row.paused:
            yield PreflightObstacle(Problem.PAUSED, row.name)
        elif row.reached_daily_limit:
            option = row.reached_daily_limit.replace("_", "-")
            yield PreflightObstacle(Problem.DAILY_LIMIT, row.name, option)
    for repo in sorted({*repos} - allowed):
        name = state.repositories[repo].snapshot.name
        yield PreflightObstacle(Problem.AGENT_NOT_ALLOWED, str(name))


def _check_adoption(repos: Sequence[RepoId], state: State) -> list[PreflightObstacle]:
    """Name the owners that have yet to decide on the adoption. Whoever has ended one knows what that means."""
    undecided = (repo for repo in repos if not (is_adopted(repo, state) or find_adoption_stop(repo, state)))
    owners = {state.repositories[repo].snapshot.name.owner for repo in undecided}
    return [PreflightObstacle(Problem.NOT_ADOPTED, owner) for owner in sorted(owners)]


async def _check_github(caller: Caller, repos: Sequence[RepoId]) -> Preflight:
    """Ask GitHub for the bases of ``repos``, and whether the bot's own token or App could merge into them."""
    state = caller.state
    send = caller.ports.github.send
    remotes = {repo: remote for repo in repos if (remote := find_remote_repository(repo, state, send))}
    bases: dict[str, str] = {}
    slots = asyncio.Semaphore(MAX_READERS_AT_ONCE)

    async def check_in_turn(repo: RepoId, remote: RemoteRepository) -> list[PreflightObstacle]:
        async with slots:
            settings = await remote.fetch_merge_settings()
            base = bases[str(remote.name)] = find_configured_base(state, repo) or settings.default_branch
            return await check_branch_rules(remote, settings, base)

    seconds = compute_check_seconds(len(remotes))
    checks = [
        run_quick_check(str(remote.name), check_in_turn(repo, remote), seconds) for repo, remote in remotes.items()
    ]
    if _acts_as_user(state):
        checks.append(run_quick_check("GitHub", check_token_scopes(send)))
    else:
        owners = {remote.installation: remote.name.owner for remote in remotes.values()}
        checks += (
            run_quick_check(owner, check_app_permissions(send, installation, owner))
            for installation, owner in owners.items()
        )
    obstacles = tuple(chain.from_iterable(await asyncio.gather(*checks)))
    return Preflight(
        findings=obstacles, bases=tuple(ExpectedBase(name, base) for name, base in sorted(bases.items()) if base)
    )
