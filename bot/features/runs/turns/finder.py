"""Finds whose turn it is at an open item. If nobody else can be named, it is a person's turn."""

from functools import cache, cached_property, partial

from bot.features.claims.repairs.rules import may_take_repair
from bot.features.drafts.table import OPEN_DRAFTS, list_open_drafts
from bot.features.runs.joint_lookup import JointRunLookup
from bot.features.runs.limits import list_running_bookings
from bot.features.runs.turn import DAILY_LIMITS, Mover, Turn, TurnCause
from bot.features.runs.turns.asked_work import find_asked_work
from bot.features.runs.turns.live_facts import LiveFacts, Runner
from bot.features.runs.turns.pulls import find_pull_cause
from bot.features.runs.turns.start import StartChecker
from bot.features.split.facts import SPLITS
from bot.record.draft import DraftPurpose
from bot.state.cycles import find_strongly_connected_components
from bot.state.feature_tables.attempts import AGENT_RUNS, is_claimed_by_runner
from bot.state.feature_tables.claims import (
    CLAIMS,
    TERMINAL_HOLDER,
    Claim,
    ClaimHolder,
    ClaimStage,
    get_stored_marks,
)
from bot.state.feature_tables.joint_runs import find_joined_pull
from bot.state.feature_tables.merges import is_awaiting_merge, list_pulls_awaiting_merge
from bot.state.feature_tables.repairs import find_pull_to_repair, get_repair_state
from bot.state.feature_tables.run_requests import RUN_REQUESTS, lacks_required_label
from bot.state.feature_tables.standing_back import is_standing_back
from bot.vocabulary import Duration, IssueId
from bot.work.endings import is_done
from bot.work.joint import can_begin_in_joint_run
from bot.work.plan import compute_progress, find_remaining_items
from bot.work.reasons import ReasonKind, StatusReason
from bot.work.status import WorkModel

TIME_TO_CLOSE = Duration(30_000)
"""How long GitHub or ecos may take to close an issue whose work is done."""
UNKNOWN_PROFILE = "PROFILE"
"""Stands for the profile in a suggested command, if no agent has worked on the issue."""

_WAITING_REASONS = (ReasonKind.WAITS, ReasonKind.ORDER)
_CAUSE_BY_REASON = {
    ReasonKind.QUESTION: TurnCause.QUESTION,
    ReasonKind.DROP_PROPOSED: TurnCause.DROP_PROPOSED,
    ReasonKind.GIVEN_BACK: TurnCause.GIVEN_BACK,
    ReasonKind.STOPPED: TurnCause.STOPPED,
    ReasonKind.PULL_CLOSED: TurnCause.CLOSED_PULL,
    ReasonKind.WAITS_FOR_DROPPED: TurnCause.DROPPED,
}


class TurnFinder:
    """Finds the turns in one state, as the viewer of ``work`` may know them."""

    def __init__(self, work: WorkModel, live: LiveFacts) -> None:
        self.work = work
        self.joint_runs = JointRunLookup(work)
        self._state = work.state
        self._live = live
        self._get_checker = cache(partial(StartChecker, work, rights=live.rights, now=work.now))
        self._get_remaining_items = cache(partial(find_remaining_items, work=work))

    @cached_property
    def asked_work(self) -> set[IssueId]:
        """The open items that agents were asked to do, and those that they wait for."""
        return find_asked_work(self.work, self._live.runners)

    def find_turn(self, item: IssueId) -> Turn:
        """Return whose turn it is at the open ``item``, and why."""
        run = AGENT_RUNS.of(self._state).get(item)
        if run and run.is_running:
            return Turn(item, TurnCause.RUNNING, profile=run.attempts[-1].profile)
        reasons = self.work.explain_status(item).reasons
        joint_plan = self.joint_runs.find_plan(item)
        if not reasons or (joint_plan and can_begin_in_joint_run(item, joint_plan, self.work)):
            return self._find_start_turn(item, None)
        kinds = {reason.why for reason in reasons}
        if ReasonKind.UPSTREAM in kinds:
            return Turn(item, TurnCause.HELD)
        match reasons[0].why:
            case ReasonKind.MANUAL_STEP if self.work.is_manual_step_due(item):
                return Turn(item, TurnCause.MANUAL_STEP)
            case (
                ReasonKind.WAITS | ReasonKind.ORDER | ReasonKind.OPEN_PARTS | ReasonKind.MANUAL_STEP
            ):
                return self._find_waiting_turn(item, kinds)
            case ReasonKind.OPEN_PULL:
                return Turn(item, find_pull_cause(item, self.work), item)
            case ReasonKind.HAS_PULL | ReasonKind.IMPLEMENTED:
                return self._find_pull_turn(item, reasons[0])
            case ReasonKind.TAKEN if ReasonKind.OPEN_PARTS in kinds:
                return self._find_waiting_turn(item, kinds)
            case ReasonKind.TAKEN:
                return self._find_taken_turn(item, reasons[0])
            case ReasonKind.MASTER | ReasonKind.PARTS_DONE:
                return self._find_plan_turn(item)
            case other_kind:
                return Turn(item, _CAUSE_BY_REASON.get(other_kind, TurnCause.HELD))

    def _find_waiting_turn(self, item: IssueId, kinds: set[ReasonKind]) -> Turn:
        """Return the turn at an item that waits for other work.

        What would stop the item afterwards is a person's turn already, so that they learn of it in the evening.
        """
        if item in self._items_in_cycles:
            return Turn(item, TurnCause.CYCLE)
        if ReasonKind.UNRESOLVED in kinds or not self.work.list_awaited_items(item):
            return Turn(item, TurnCause.HELD)
        if kinds.issubset(_WAITING_REASONS):
            runners = self._list_runners_for(item) or [self._imagine_runner(item)]
            checkers = map(self._get_checker, runners)
            obstacles = [checker.eligibility.find_obstacle(item) for checker in checkers]
            if obstacles[0] and all(obstacles):
                return Turn(item, obstacles[0], profile=runners[0].profile)
        return Turn(item, TurnCause.BLOCKED)

    @cached_property
    def _items_in_cycles(self) -> set[IssueId]:
        list_awaited = cache(self.work.list_awaited_items)
        groups = find_strongly_connected_components(self.asked_work, list_awaited, {})
        return {item for group in groups if len(group) > 1 for item in group}

    def _find_plan_turn(self, plan: IssueId) -> Turn:
        """Return the turn at a plan that has no open part."""
        if self._get_remaining_items(plan):
            return Turn(plan, TurnCause.BLOCKED)
        if (split := SPLITS.of(self._state).get(plan)) and split.underway:
            return Turn(plan, TurnCause.CATCHING_UP)  # Its issues are being filed.
        for name in list_open_drafts(plan, self._state, DraftPurpose.SPLIT):
            is_proposed = OPEN_DRAFTS.of(self._state)[name].comment is not None
            return Turn(plan, TurnCause.PROPOSAL if is_proposed else TurnCause.CATCHING_UP)
        progress = compute_progress(plan, self.work)
        is_finished = progress.pieces and not progress.list_pieces_with_status(None)
        return Turn(plan, TurnCause.NOT_CLOSED if is_finished else TurnCause.UNSPLIT)

    def _find_taken_turn(self, issue: IssueId, reason: StatusReason) -> Turn:
        """Return the turn at an issue that somebody has taken, and that has no pull request."""
        claim = CLAIMS.of(self._state).get(issue)
        if claim and claim.stage is ClaimStage.DONE:
            return Turn(issue, self._find_closing_cause(claim.seen))
        if claim and is_claimed_by_runner(issue, self._state):
            return Turn(issue, TurnCause.CATCHING_UP)  # ecos has yet to read the pull request.
        if claim and _is_agent_at_work(claim):
            return Turn(issue, TurnCause.RUNNING, profile=claim.holder.agent)
        is_stuck = reason.taken is not None and reason.taken.stage is ClaimStage.STUCK
        return Turn(issue, TurnCause.HELD if is_stuck else TurnCause.ASSIGNED)

    def _find_closing_cause(self, done_at: int) -> TurnCause:
        is_recent = self.work.now - done_at < TIME_TO_CLOSE
        return TurnCause.CATCHING_UP if is_recent else TurnCause.NOT_CLOSED

    def _find_pull_turn(self, issue: IssueId, reason: StatusReason) -> Turn:
        """Return the turn at an issue whose work is in a pull request."""
        state = self._state
        claim = CLAIMS.of(state).get(issue)
        pull = reason.items[0] if reason.items else find_joined_pull(issue, state)
        if pull is None:
            return Turn(issue, TurnCause.HELD)
        if pull not in state.items:
            return Turn(issue, TurnCause.CATCHING_UP)
        if not state.items[pull].is_open_pull:
            if not is_done(pull, state):  # It was merged into a side branch.
                return Turn(issue, TurnCause.HELD)
            return Turn(issue, self._find_closing_cause(state.since.get(pull, 0)), pull)
        if claim and claim.is_repairing and _is_agent_at_work(claim):
            return Turn(issue, TurnCause.RUNNING, pull, claim.holder.agent)
        to_repair = find_pull_to_repair(issue, state)
        if not to_repair or not self.work.sees(to_repair.repo) or is_awaiting_merge(pull, state):
            return Turn(issue, find_pull_cause(pull, self.work), pull)
        is_persons_work = (
            get_stored_marks(issue, state).manual_assignees
            or (claim and (claim.is_repairing or not claim.holder.agent))
            or get_repair_state(to_repair, state).maker == TERMINAL_HOLDER.agent
        )
        if is_persons_work:
            return Turn(issue, TurnCause.ASSIGNED, to_repair)
        return self._find_start_turn(issue, to_repair)

    def _find_start_turn(self, issue: IssueId, pull: IssueId | None) -> Turn:
        """Return the turn at an issue on which an agent could begin. ``pull`` is the pull request to repair."""
        if is_standing_back(self._state):
            return Turn(issue, TurnCause.STANDS_BACK, pull)
        turns = [
            Turn(issue, self._find_start_cause(issue, pull, runner), pull, runner.profile)
            for runner in self._list_runners_for(issue)
        ]
        if turns:
            return min(turns, key=lambda turn: [*Mover].index(turn.mover))
        runner = self._imagine_runner(issue)
        turn = Turn(issue, self._find_start_cause(issue, pull, runner), pull, runner.profile)
        if not turn.can_go_on or turn.cause in (TurnCause.RESERVED, TurnCause.MERGING):
            return turn
        if self._has_agent_without_runner and not self.joint_runs.find_plan(issue):
            return Turn(issue, TurnCause.QUEUED, pull)
        cause = TurnCause.CATCHING_UP if self._live.is_starting else TurnCause.NO_RUNNER
        return Turn(issue, cause, pull, runner.profile)

    def _find_start_cause(self, issue: IssueId, pull: IssueId | None, runner: Runner) -> TurnCause:
        """Return the cause of the turn at ``issue`` if ``runner`` were the only one."""
        holder = ClaimHolder(runner.profile)
        if pull and not may_take_repair(holder, issue, pull, self._state, self.work.now):
            return TurnCause.RESERVED
        checker = self._get_checker(runner)
        budget = checker.budget
        obstacle = checker.find_issue_obstacle(issue, self.joint_runs.find_plan(issue), pull)
        obstacle = obstacle or checker.find_runner_obstacle()
        if obstacle is TurnCause.PAUSED and budget.pause and budget.pause.until:
            return TurnCause.BACKOFF
        if obstacle in DAILY_LIMITS and budget.account.running:
            return TurnCause.QUEUED  # A running attempt may leave some of its allowance.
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
        ]

    def _is_in_visible_plan(self, issue: IssueId, plan: IssueId) -> bool:
        return self.work.sees(plan.repo) and issue in self._get_remaining_items(plan)

    def _find_requested_profile(self, issue: IssueId) -> str:
        """Return the only profile that may begin ``issue``, or an empty string if any may."""
        request = RUN_REQUESTS.of(self._state).get(issue)
        if request is None or find_pull_to_repair(issue, self._state):
            return ""
        return request.profile if lacks_required_label(issue, self._state) else ""

    def _imagine_runner(self, issue: IssueId) -> Runner:
        """Return the runner that a person would start for ``issue``, to find what would stop even that one."""
        run = AGENT_RUNS.of(self._state).get(issue)
        last_profile = run.attempts[-1].profile if run and run.attempts else UNKNOWN_PROFILE
        return Runner(self._find_requested_profile(issue) or last_profile)

    @cached_property
    def _has_agent_without_runner(self) -> bool:
        """Whether an agent that connects by itself is at work, and so will ask for more."""
        return any(
            _is_agent_at_work(claim) and not is_claimed_by_runner(issue, self._state)
            for issue, claim in CLAIMS.of(self._state).items()
            if self.work.sees(issue.repo)
        )


def _is_agent_at_work(claim: Claim) -> bool:
    return bool(claim.holder.agent and claim.expires_at) and claim.holder != TERMINAL_HOLDER


def can_work_go_on(work: WorkModel, live: LiveFacts) -> bool:
    """Return whether a run or a merge can make progress without a person."""
    if any(work.sees(booking.item.repo) for booking in list_running_bookings(work.state)):
        return True
    pulls_to_merge = (
        pull for pull in list_pulls_awaiting_merge(work.state) if work.sees(pull.repo)
    )
    if any(
        find_pull_cause(pull, work) is TurnCause.MERGING
        for pull in filter(work.is_open, pulls_to_merge)
    ):
        return True
    # An issue that waits for a merge goes on only if that merge does.
    finder = TurnFinder(work, live)
    turns = map(finder.find_turn, finder.asked_work)
    return any(turn.can_go_on and turn.cause is not TurnCause.MERGING for turn in turns)
