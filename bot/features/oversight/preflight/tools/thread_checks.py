"""Makes preflights for the readers of a plan's thread. Only the leader runs this."""

from copy import replace

from bot.api.caller import Caller, build_caller
from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.features.oversight.preflight.in_draft.worker import CheckConditions
from bot.features.oversight.preflight.tools.manual_steps import check_steps_between
from bot.features.oversight.preflight.tools.outside_dependents import map_outside_dependents
from bot.features.oversight.preflight.tools.repositories import list_work_repositories
from bot.features.oversight.preflight.tools.service import PreflightService
from bot.messaging.access import RepositoryAccess
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.ports import Ports
from bot.runner_api.preflight.report import Preflight, PreflightRequest
from bot.state.visibility import may_show_code


class ThreadChecks(Record):
    """Implements ``DraftChecker``."""

    service: PreflightService
    access: RepositoryAccess
    ports: Ports

    async def read_conditions(self, plan: IssueId) -> CheckConditions:
        reader = await self._build_reader(plan)
        profiles = frozenset(self.service.find_connected_profiles(reader, plan, is_new_issue=False))
        repos = list_work_repositories(reader, plan)
        named_dependents = {
            dependent for dependents in map_outside_dependents(reader, repos, plan).values() for dependent in dependents
        }
        return CheckConditions(
            repos=(*repos, *sorted(named_dependents)),
            profiles=profiles,
            job_takers=profiles.intersection(taker.agent for taker in self.ports.job_board.takers),
            steps_between=tuple(check_steps_between(reader, plan)),
        )

    async def check_plan(self, plan: IssueId, *, test_bases: bool) -> Preflight:
        reader = await self._build_reader(plan)
        request = PreflightRequest(str(reader.format_item_name(plan)), test_bases)
        return await self.service.check_work(reader, request, leaves_job=False)

    def add_later_results(self, preflight: Preflight) -> Preflight:
        """Return ``preflight`` with the newest tests of its base branches. A result that has expired stays."""
        expected = {(commands.profile, commands.repository) for commands in preflight.commands}
        ended = (test for test in preflight.base_tests if test.outcome)
        tests = {(test.profile, test.repository): test for test in (*ended, *self.service.base_tests.list_tests())}
        needed = (test for key, test in tests.items() if key in expected)
        return replace(preflight, base_tests=tuple(map(preflight.fit_base_test, needed)))

    async def _build_reader(self, plan: IssueId) -> Caller:
        """Return a caller who sees only the repositories whose code and tests the readers of ``plan`` may see."""
        operator = await build_caller(OPERATOR_GRANT, self.access, self.ports)
        visible = (repo for repo in operator.sees if may_show_code(operator.state, repo, plan.repo))
        return replace(operator, sees=frozenset(visible))
