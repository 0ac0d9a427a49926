"""Finds whose turn it is at an issue that could begin, from the obstacles of all runners that are there for it."""

from functools import cache, cached_property, partial

from bot.api.rpc.versions import Client
from bot.basics.record import replace
from bot.basics.vocabulary import DAY, HOUR, Duration, IssueId
from bot.features.agents.claims.barriers import find_policy_barrier
from bot.features.agents.claims.of_repairs.rules import may_take_repair
from bot.features.agents.runs.shared_run_lookup import SharedRunLookup
from bot.features.agents.runs.turn import DAILY_LIMITS, Mover, Turn, TurnCause
from bot.features.agents.runs.turns.chain import choose_in_chain
from bot.features.agents.runs.turns.live_facts import LiveFacts, Runner
from bot.features.agents.runs.turns.start import StartChecker
from bot.record.reverts import REVERT_PROFILE
from bot.state.feature_tables.agents import find_agent_by_name, find_agent_repositories
from bot.state.feature_tables.attempts import AGENT_RUNS, is_claimed_by_runner
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.claims import CLAIMS, TERMINAL_HOLDER, Claim, ClaimHolder
from bot.state.feature_tables.repair_causes import find_pull_to_repair
from bot.state.feature_tables.run_requests import RUN_REQUESTS, find_script, lacks_required_label
from bot.state.feature_tables.standing_back import is_standing_back
from bot.work.plan import find_remaining_items
from bot.work.status import WorkModel

UNKNOWN_PROFILE = "PROFILE"
"""Stands for the profile in a suggested command, if no agent has worked on the issue."""
FAULTS_IN_A_NIGHT = 28
"""This many faults in a row take about twelve hours. After them, ecos no longer expects the fault to end by itself."""
MAX_WAIT_FOR_MIDNIGHT = Duration(8 * HOUR)
"""Work at a daily limit goes on in the same night if the day (UTC) ends within this time."""
TIME_TO_START_SCRIPT = Duration(30_000)
"""How long ``ecos up`` may take to start the runner of a script."""


class StartTurnFinder:
    """Finds the turns that depend on runners, for ``TurnFinder``."""

    def __init__(self, work: WorkModel, live: LiveFacts, shared_runs: SharedRunLookup) -> None:
        self._work = work
        self._state = work.state
        self._live = live
        self._shared_runs = shared_runs
        self._get_checker = cache(partial(StartChecker, work, rights=live.rights, now=work.now))
        self._get_remaining_items = cache(partial(find_remaining_items, work=work))

    def find_later_obstacle(self, issue: IssueId) -> Turn | None:
        """Return the person's turn if no runner would take the blocked ``issue`` even once it is ready, or None."""
        runners = self._list_runners_for(issue) or [self._imagine_runner(issue)]
        checkers = [*map(self._get_checker, runners)]
        first, *others = (checker.eligibility.find_obstacle(issue) for checker in checkers)
        if first is TurnCause.NO_LABEL and self._is_open_to_agent_without_runner(issue):
            return None
        if first and all(others):
            return Turn(issue, first, profile=runners[0].profile)
        waits = [checker.find_request_wait(issue, None) for checker in checkers]
        return Turn(issue, TurnCause.NOT_ALLOWED, profile=runners[0].profile, wait=waits[0]) if all(waits) else None

    def find_turn(self, issue: IssueId, pull: IssueId | None) -> Turn:
        """Return the turn at an issue on which an agent could begin. ``pull`` is the pull request to repair."""
        turn = self._find_runner_turn(issue, pull)
        if turn.cause is TurnCause.NO_LABEL and self._is_open_to_agent_without_runner(issue):
            return Turn(issue, TurnCause.QUEUED, pull)
        return turn

    def _is_open_to_agent_without_runner(self, issue: IssueId) -> bool:
        """Return whether an agent that connects by itself is at work, and may take ``issue`` without a label."""
        return (
            self._has_agent_without_runner
            and not self._shared_runs.find_plan(issue)
            and not find_policy_barrier(issue, self._state)
        )

    def _find_runner_turn(self, issue: IssueId, pull: IssueId | None) -> Turn:
        if is_standing_back(self._state):
            return Turn(issue, TurnCause.STANDS_BACK, pull)
        turns = [self._find_connected_turn(issue, pull, runner) for runner in self._list_runners_for(issue)]
        if turns:
            return min(turns, key=lambda turn: [*Mover].index(turn.mover))
        runner = self._imagine_runner(issue)
        turn = Turn(issue, self._find_start_cause(issue, pull, runner), pull, runner.profile)
        if not turn.can_go_on or turn.cause in (TurnCause.RESERVED, TurnCause.MERGING):
            return turn
        if refused := self._find_refused_runner(issue, runner):
            return Turn(issue, TurnCause.NO_RUNNER, pull, runner.profile, refused_version=refused.version)
        if runner.is_script:
            is_new = self._work.now - RUN_REQUESTS.of(self._state)[issue].at < TIME_TO_START_SCRIPT
            cause = TurnCause.CATCHING_UP if is_new or self._live.is_starting else TurnCause.NO_SCRIPT
            return Turn(issue, cause, pull, runner.profile)
        if self._has_agent_without_runner and not self._shared_runs.find_plan(issue):
            return Turn(issue, TurnCause.QUEUED, pull)
        cause = TurnCause.CATCHING_UP if self._live.is_starting else TurnCause.NO_RUNNER
        return Turn(issue, cause, pull, runner.profile)

    def _find_refused_runner(self, issue: IssueId, wanted: Runner) -> Client | None:
        """Return a runner that might take ``issue``, but that the bot has refused for its version."""
        requested_profile = wanted.script or self._find_requested_profile(issue)
        for client in self._live.refused_runners:
            # A profile of the operator becomes an agent only when its runner is accepted.
            agent = find_agent_by_name(client.name, self._state)
            is_allowed = agent is None or issue.repo in find_agent_repositories(agent, self._state)
            if is_allowed and requested_profile in ("", client.name):
                return client
        return None

    def _find_connected_turn(self, issue: IssueId, pull: IssueId | None, runner: Runner) -> Turn:
        """Return the turn at ``issue`` for a connected ``runner``, which tries again by itself after some causes."""
        runner = choose_in_chain([*map(self._get_checker, runner.chain)], issue, pull)
        turn = Turn(issue, self._find_start_cause(issue, pull, runner), pull, runner.profile)
        if turn.cause is TurnCause.NOT_ALLOWED:
            return replace(turn, wait=self._get_checker(runner).find_request_wait(issue, pull))
        if turn.cause in (TurnCause.BACKOFF, TurnCause.BASE):
            budget = self._get_checker(runner).budget
            waits = (budget.pause, budget.find_backoff(runner.name, None), budget.find_backoff(runner.name, issue.repo))
            if all(wait.faults < FAULTS_IN_A_NIGHT for wait in waits if wait):
                return replace(turn, is_retried=True)
            return turn if turn.cause is TurnCause.BASE else replace(turn, cause=TurnCause.LASTING_FAULT)
        if turn.cause in DAILY_LIMITS:
            time_to_midnight = DAY - self._work.now % DAY
            return replace(turn, is_retried=time_to_midnight <= MAX_WAIT_FOR_MIDNIGHT)
        # An issue is usually passed over because the network is lost.
        return replace(turn, is_retried=turn.cause is TurnCause.PASSED_OVER)

    def _find_start_cause(self, issue: IssueId, pull: IssueId | None, runner: Runner) -> TurnCause:
        """Return the cause of the turn at ``issue`` if ``runner`` were the only one."""
        holder = ClaimHolder(runner.profile)
        if pull and not may_take_repair(holder, issue, pull, self._state, self._work.now):
            return TurnCause.RESERVED
        checker = self._get_checker(runner)
        budget = checker.budget
        obstacle = checker.find_issue_obstacle(issue, self._shared_runs.find_plan(issue), pull)
        obstacle = obstacle or checker.find_runner_obstacle(issue)
        if obstacle is TurnCause.PAUSED and budget.pause and budget.pause.until:
            return TurnCause.BACKOFF
        if obstacle in DAILY_LIMITS and budget.is_busy:
            return TurnCause.QUEUED  # A running attempt may leave some of its allowance.
        is_of_batch = obstacle in (TurnCause.FIRST_AHEAD, TurnCause.FAILED_ALIKE)
        if is_of_batch and not self._work.sees(BATCH_ISSUES.of(self._state)[issue].plan.repo):
            return TurnCause.QUEUED  # The other repositories may be hidden too.
        if obstacle:
            return obstacle
        return TurnCause.PASSED_OVER if issue in runner.passed_over else TurnCause.QUEUED

    def _list_runners_for(self, issue: IssueId) -> list[Runner]:
        """List the connected runners that were started for work such as ``issue``."""
        requested_profile = self._find_requested_profile(issue)
        return [
            runner
            for runner in self._live.runners
            if runner.works_in(issue.repo)
            if runner.issue in (None, issue)
            if runner.plan is None or self._is_in_visible_plan(issue, runner.plan)
            if requested_profile in ("", runner.profile)
            if runner.script == find_script(issue, self._state)
        ]

    def _is_in_visible_plan(self, issue: IssueId, plan: IssueId) -> bool:
        return self._work.sees(plan.repo) and issue in self._get_remaining_items(plan)

    def _find_requested_profile(self, issue: IssueId) -> str:
        """Return the only profile that may begin ``issue``, or an empty string if any may."""
        request = RUN_REQUESTS.of(self._state).get(issue)
        if request is None or find_pull_to_repair(issue, self._state):
            return ""
        return request.profile if lacks_required_label(issue, self._state) else ""

    def _imagine_runner(self, issue: IssueId) -> Runner:
        """Return the runner that a person would start for ``issue``, to find what would stop even that one."""
        if script := find_script(issue, self._state):
            return Runner(script, is_script=True)
        run = AGENT_RUNS.of(self._state).get(issue)
        last_profile = run.attempts[-1].profile if run and run.attempts else UNKNOWN_PROFILE
        if last_profile == REVERT_PROFILE:  # The revert was given to agents since.
            return Runner(UNKNOWN_PROFILE)
        return Runner(self._find_requested_profile(issue) or (run.chain[0] if run and run.chain else last_profile))

    @cached_property
    def _has_agent_without_runner(self) -> bool:
        """Whether an agent that connects by itself is at work, and so will ask for more."""
        return any(
            is_agent_at_work(claim) and not is_claimed_by_runner(issue, self._state)
            for issue, claim in CLAIMS.of(self._state).items()
            if self._work.sees(issue.repo)
        )


def is_agent_at_work(claim: Claim) -> bool:
    return bool(claim.holder.agent and claim.expires_at) and claim.holder != TERMINAL_HOLDER
