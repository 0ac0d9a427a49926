"""Finds out whether a server could take a plan to its merge, before there is any plan."""

import asyncio
from itertools import chain

from bot.api.at_leader import LeaderHandlers
from bot.api.caller import Caller
from bot.features.agents.runs.service.consent import list_requesters
from bot.features.agents.runs.service.handlers import RunService
from bot.features.agents.split.by_agent.planning_job import build_planning_job
from bot.features.agents.split.planner_choice import choose_planning_profile
from bot.features.oversight.preflight.server_report import RunnerSetup, ServerReport
from bot.features.oversight.preflight.tools.service import PreflightService
from bot.messaging.jsonrpc import Nothing
from bot.messaging.tokens import OPERATOR_GRANT, GrantIndex
from bot.runner_api.preflight.report import PreflightObstacle
from bot.runner_api.preflight.rights import check_app_permissions
from bot.runner_api.preflight.time_limit import run_quick_check
from bot.state.feature_tables.consent import list_request_waits
from bot.state.imports import is_token_installation


class ServerChecks:
    """Answers ``ecos doctor``. The leader does that, since it gives out the jobs."""

    def __init__(
        self, runs: RunService, preflight: PreflightService, tokens: GrantIndex, leader: LeaderHandlers
    ) -> None:
        self._runs = runs
        self._preflight = preflight
        self._tokens = tokens
        self.check_server = leader.wrap("preflight.server", Nothing, ServerReport, self._build_report)

    async def _build_report(self, caller: Caller, _: Nothing) -> ServerReport:
        refused = tuple(
            client
            for client in self._runs.known_runners.list_refused_clients()
            if client.name and (caller.grant == OPERATOR_GRANT or client.name == caller.grant.name)
        )
        return ServerReport(
            runners=self._describe_runners(caller),
            missing_permissions=await _find_missing_permissions(caller),
            requesters=_list_requesters_by_profile(caller),
            refused_clients=refused,
        )

    def _describe_runners(self, caller: Caller) -> RunnerSetup | None:
        if self._preflight.editor:  # `ecos up` starts its own runner and planner when it needs them.
            return None
        live = self._runs.collect_live_facts()
        agents = {runner.profile for runner in live.runners}
        ports = caller.ports
        planner = choose_planning_profile(ports.planning_profile, "")
        has_token_for_jobs = any(grant.takes_all_jobs for grant in self._tokens.list_grants())
        if not (agents or planner or has_token_for_jobs):
            return None
        if caller.grant != OPERATOR_GRANT:
            agents &= {caller.grant.name}
        return RunnerSetup(
            connected_agents=tuple(sorted(agents)),
            is_starting=live.is_starting,
            has_token_for_jobs=has_token_for_jobs,
            requires_label=caller.state.policy.agent_rules.runner_label is not None,
            planner=ports.planning_profile,
            planner_obstacle=ports.job_board.explain_wait(build_planning_job(planner)) if planner else None,
            may_have_model=ports.may_have_model,
        )


def _list_requesters_by_profile(caller: Caller) -> tuple[tuple[str, tuple[str, ...]], ...]:
    profiles = {wait.profile for wait in list_request_waits(caller.state) if not wait.names_others}
    if caller.grant != OPERATOR_GRANT:
        profiles &= {caller.grant.name}
    return tuple((profile, logins) for profile in sorted(profiles) if (logins := list_requesters(caller, profile)))


async def _find_missing_permissions(caller: Caller) -> tuple[PreflightObstacle, ...]:
    """Ask GitHub what the App lacks for merging, for each owner in whose repositories the caller works."""
    state = caller.state
    if not state.policy.merge:
        return ()
    repositories = [state.repositories[repo] for repo in sorted(caller.works)]
    owners = {repository.installation: repository.snapshot.name.owner for repository in repositories}
    checks = [
        run_quick_check(owner, check_app_permissions(caller.ports.github.send, installation, owner))
        for installation, owner in owners.items()
        if installation is not None and not is_token_installation(installation)
    ]
    return tuple(chain.from_iterable(await asyncio.gather(*checks)))
