"""Finds whose turn it is at an open item. If nobody else can be named, it is a person's turn."""

from functools import cache, cached_property

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, IssueId, Permission
from bot.features.agents.claims.of_repairs.second_run import find_second_run_deadline
from bot.features.agents.runs.shared_run_lookup import SharedRunLookup
from bot.features.agents.runs.turn import Mover, Turn, TurnCause
from bot.features.agents.runs.turns.asked_work import find_asked_work, needs_no_issue
from bot.features.agents.runs.turns.batches import is_left_behind
from bot.features.agents.runs.turns.drops import find_drop_turn
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.agents.runs.turns.pulls import find_pull_cause
from bot.features.agents.runs.turns.runners import StartTurnFinder, is_agent_at_work
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.plans.drafts.table import OPEN_DRAFTS, list_open_drafts
from bot.features.pulls.merging.observed.dropped_work import list_pulls_with_dropped_work
from bot.record.draft import DraftPurpose
from bot.state.cycles import find_strongly_connected_components
from bot.state.feature_tables.attempts import AGENT_RUNS, is_claimed_by_runner
from bot.state.feature_tables.batches import BATCH_ISSUES, is_being_closed_unchanged
from bot.state.feature_tables.claims import CLAIMS, TERMINAL_HOLDER, ClaimStage
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS
from bot.state.feature_tables.merges import find_merge_request, is_awaiting_merge
from bot.state.feature_tables.plan_feedback import PLAN_FEEDBACK, list_plan_feedback, may_grow_by_plan_feedback
from bot.state.feature_tables.repair_causes import find_pull_to_repair
from bot.state.feature_tables.repairs import get_repair_state, is_taken_by_person
from bot.state.feature_tables.run_requests import find_script
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, find_joined_pull
from bot.work.endings import is_done
from bot.work.plan import can_be_closed, compute_progress, find_remaining_items
from bot.work.reasons import ReasonKind, StatusReason
from bot.work.shared_runs import can_begin_in_shared_run
from bot.work.status import WorkModel

TIME_TO_CLOSE = Duration(30_000)
"""How long GitHub or ecos may take to close an issue whose work is done."""
TIME_TO_READ = Duration(5 * 60_000)
"""How long a poll may take to find an issue that ecos has filed."""

_WAITING_REASONS = (ReasonKind.WAITS, ReasonKind.ORDER)
_CAUSE_BY_REASON = {
    ReasonKind.QUESTION: TurnCause.QUESTION,
    ReasonKind.DROP_PROPOSED: TurnCause.DROP_PROPOSED,
    ReasonKind.GIVEN_BACK: TurnCause.GIVEN_BACK,
    ReasonKind.STOPPED: TurnCause.STOPPED,
    ReasonKind.WORKFLOWS: TurnCause.WORKFLOWS,
    ReasonKind.PULL_CLOSED: TurnCause.CLOSED_PULL,
    ReasonKind.WAITS_FOR_DROPPED: TurnCause.DROPPED,
}


def find_approval_subject(issue: IssueId, work: WorkModel) -> IssueId:
    """Return the plan with which the workflows of ``issue`` are approved, or ``issue`` if it has none."""
    return min(work.list_open_containing_items(issue), default=issue)


class TurnFinder:
    """Finds the turns in one state, as the viewer of ``work`` may know them."""

    def __init__(self, work: WorkModel, live: LiveFacts) -> None:
        self.work = work
        self.shared_runs = SharedRunLookup(work)
        self._state = work.state
        self._live = live
        self._starts = StartTurnFinder(work, live, self.shared_runs)

    @cached_property
    def asked_work(self) -> set[IssueId]:
        """The open items that agents were asked to do, and those that they wait for."""
        return find_asked_work(self.work, self._live.runners)

    def find_turn(self, item: IssueId) -> Turn:
        """Return whose turn it is at the open ``item``, and why."""
        turn = self._find_own_turn(item)
        if turn.cause is TurnCause.REVIEW and self.shared_runs.find_plan(item) in self.growing_plans:
            return replace(turn, cause=TurnCause.JOINED)
        if turn.cause is TurnCause.WORKFLOWS and find_approval_subject(item, self.work) in self._plans_awaiting_diffs:
            return replace(turn, cause=TurnCause.LATER_WORKFLOWS)
        return turn

    @cached_property
    def _plans_awaiting_diffs(self) -> set[IssueId]:
        """The plans with a kept change of workflows, to which other issues may soon add theirs."""
        issues = (issue for issue in KEPT_WORKFLOWS.of(self._state) if self.work.sees(issue.repo))
        plans = {find_approval_subject(issue, self.work) for issue in issues}
        return {*filter(self._is_being_worked_on, plans)}

    def _is_being_worked_on(self, plan: IssueId) -> bool:
        turns = map(self._find_own_turn, find_remaining_items(plan, self.work))
        return plan in self.items_being_filed or any(
            turn.mover in (Mover.AGENT, Mover.RUNNER) or turn.cause is TurnCause.CATCHING_UP for turn in turns
        )

    def awaits_test_install(self, pull: IssueId) -> bool:
        """Return whether the review of ``pull`` is put off until a runner has tried its pins."""
        return pull in self._live.coming_trials and not find_merge_request(pull, self._state)

    @cached_property
    def growing_plans(self) -> set[IssueId]:
        """The plans whose shared run will get another commit by itself, or after an answer."""
        members = SHARED_RUN_MEMBERS.of(self._state)
        plans = {plan for plan in PLAN_FEEDBACK.of(self._state) if may_grow_by_plan_feedback(plan, self._state)}
        plans |= self.items_being_filed.intersection(member.plan for member in members.values())
        for issue in self.asked_work:
            plan = members[issue].plan if issue in members else self.shared_runs.find_plan(issue)
            if plan and plan not in plans and self._will_add_commit(issue):
                plans.add(plan)
        return plans

    def _will_add_commit(self, issue: IssueId) -> bool:
        if is_left_behind(issue, self._state):
            return False
        turn = self._find_own_turn(issue)
        if turn.cause is TurnCause.QUESTION and issue in BATCH_ISSUES.of(self._state):
            return False  # The other repositories do not wait for its answer.
        if turn.cause in (TurnCause.QUESTION, TurnCause.WORKFLOWS):
            return True
        if turn.cause in (TurnCause.NO_RUNNER, TurnCause.NO_SCRIPT) and issue in BATCH_ISSUES.of(self._state):
            # The next runner goes on with the batch. One that is there and lacks the repository never will.
            script = find_script(issue, self._state)
            return all(runner.script != script for runner in self._live.runners)
        # A merge may wait for the review of the other pull requests.
        return self.puts_off_review(turn) and turn.cause is not TurnCause.MERGING

    def puts_off_review(self, turn: Turn) -> bool:
        """Return whether ``turn`` will end without a person, so that the review of its plan waits for it."""
        if turn.cause is TurnCause.CI and turn.pull:
            # Only a second run is sure to end. CI that does not start may never do so.
            return find_second_run_deadline(turn.pull, self._state) is not None
        return turn.mover in (Mover.AGENT, Mover.RUNNER, Mover.TIME) and not is_left_behind(turn.item, self._state)

    def _find_own_turn(self, item: IssueId) -> Turn:
        """Return the turn at ``item``, without regard to the other issues of its shared run."""
        run = AGENT_RUNS.of(self._state).get(item)
        if run and run.is_running:
            return Turn(item, TurnCause.RUNNING, profile=run.attempts[-1].profile)
        if item in self._pulls_with_dropped_work:
            return self._find_turn_at_pull(item, item)  # What it depends on cannot merge before that work is out.
        reasons = self.work.explain_status(item).reasons
        if not reasons and self._is_being_split(item):
            return Turn(item, TurnCause.CATCHING_UP)  # Until its first part is linked, a plan looks like work.
        shared_run_plan = self.shared_runs.find_plan(item)
        if not reasons or (shared_run_plan and can_begin_in_shared_run(item, shared_run_plan, self.work)):
            return self._find_start_turn(item)
        kinds = {reason.why for reason in reasons}
        if ReasonKind.UPSTREAM in kinds:
            return Turn(item, TurnCause.HELD)
        match reasons[0].why:
            case ReasonKind.MANUAL_STEP if self.work.is_manual_step_due(item):
                return Turn(item, TurnCause.MANUAL_STEP)
            case ReasonKind.WAITS | ReasonKind.ORDER | ReasonKind.OPEN_PARTS | ReasonKind.MANUAL_STEP:
                return self._find_waiting_turn(item, kinds)
            case ReasonKind.QUESTION if is_being_closed_unchanged(item, self._state, self.work.now):
                return Turn(item, TurnCause.CATCHING_UP)
            case ReasonKind.QUESTION if find_unconfirmed_no_change(item, self._state):
                return Turn(item, TurnCause.NO_CHANGE)
            case ReasonKind.WORK_REMOVED:
                return Turn(item, TurnCause.WORK_REMOVED, reasons[0].items[0])
            case ReasonKind.OPEN_PULL:
                return self._find_turn_at_pull(item, item)
            case ReasonKind.HAS_PULL | ReasonKind.IMPLEMENTED:
                return self._find_pull_turn(item, reasons[0])
            case ReasonKind.TAKEN if ReasonKind.OPEN_PARTS in kinds:
                return self._find_waiting_turn(item, kinds)
            case ReasonKind.TAKEN:
                return self._find_taken_turn(item, reasons[0])
            case ReasonKind.MASTER | ReasonKind.PARTS_DONE:
                return self._find_plan_turn(item)
            case ReasonKind.LABEL if can_be_closed(item, self.work):  # A hold has nothing left to stop.
                return self._find_plan_turn(item)
            case other_kind:
                return Turn(item, _CAUSE_BY_REASON.get(other_kind, TurnCause.HELD))

    @cached_property
    def _pulls_with_dropped_work(self) -> set[IssueId]:
        return {*list_pulls_with_dropped_work(self._state)}

    def _find_start_turn(self, item: IssueId) -> Turn:
        """Return the turn at an item that could begin. One with a draft needs its approval, not a label."""
        turn = self._starts.find_turn(item, None)
        if turn.cause is TurnCause.NO_LABEL and any(list_open_drafts(item, self._state, DraftPurpose.SPLIT)):
            return self._find_split_turn(item)
        return turn

    def _find_waiting_turn(self, item: IssueId, kinds: set[ReasonKind]) -> Turn:
        """Return the turn at an item that waits for other work.

        What would stop the item afterwards is a person's turn already, so that they learn of it in the evening.
        """
        if item in self._items_in_cycles:
            return Turn(item, TurnCause.CYCLE)
        if item in self.items_being_filed:
            return Turn(item, TurnCause.CATCHING_UP)
        if may_grow_by_plan_feedback(item, self._state):
            is_with_planner = any(feedback.is_with_planner for feedback in list_plan_feedback(item, self._state))
            return Turn(item, TurnCause.PLAN_FEEDBACK) if is_with_planner else self._find_split_turn(item)
        if ReasonKind.UNRESOLVED in kinds or not self.work.list_awaited_items(item):
            return Turn(item, TurnCause.HELD)
        if kinds.issubset(_WAITING_REASONS) and (turn := self._starts.find_later_obstacle(item)):
            return turn
        if (
            ReasonKind.OPEN_PARTS in kinds
            and self._has_tasks_without_issue(item)
            and self.work.list_items_blocked_by(item)
        ):
            return self._find_split_turn(item)
        return Turn(item, TurnCause.BLOCKED)

    @cached_property
    def _items_in_cycles(self) -> set[IssueId]:
        list_awaited = cache(self.work.list_awaited_items)
        groups = find_strongly_connected_components(self.asked_work, list_awaited, {})
        return {item for group in groups if len(group) > 1 for item in group}

    @cached_property
    def items_being_filed(self) -> set[IssueId]:
        """The plans and issues of the splits whose issues ecos is still filing, or has yet to read back."""
        items = set()
        for plan, split in SPLITS.of(self._state).items():
            issues = [part.item for part in split.parts if part.item and self.work.sees(part.item.repo)]
            has_unread_issue = any(issue not in self._state.items for issue in issues)
            if split.underway or (has_unread_issue and self.work.now - split.at < TIME_TO_READ):
                items |= {plan, *issues}
        return items

    def _is_being_split(self, plan: IssueId) -> bool:
        """Return whether ecos files the issues of ``plan``, or may have yet to read their links."""
        split = SPLITS.of(self._state).get(plan)
        if split is None:
            return False
        has_new_issues = any(part.item for part in split.parts) and self.work.now - split.at < TIME_TO_READ
        return has_new_issues or plan in self.items_being_filed

    def _find_plan_turn(self, plan: IssueId) -> Turn:
        """Return the turn at a plan that has no open part."""
        if plan in self.items_being_filed:
            return Turn(plan, TurnCause.CATCHING_UP)
        if find_remaining_items(plan, self.work):
            return Turn(plan, TurnCause.BLOCKED)
        is_finished = compute_progress(plan, self.work).pieces and not self._has_tasks_without_issue(plan)
        if is_finished or needs_no_issue(plan, self.work):
            return Turn(plan, TurnCause.NOT_CLOSED)
        return self._find_split_turn(plan)

    def _has_tasks_without_issue(self, plan: IssueId) -> bool:
        return compute_progress(plan, self.work).open_count > 0

    def _find_split_turn(self, plan: IssueId) -> Turn:
        """Return the turn at a plan whose work needs issues."""
        for name in list_open_drafts(plan, self._state, DraftPurpose.SPLIT):
            is_proposed = OPEN_DRAFTS.of(self._state)[name].comment is not None
            return Turn(plan, TurnCause.PROPOSAL if is_proposed else TurnCause.CATCHING_UP)
        return Turn(plan, TurnCause.UNSPLIT)

    def _find_taken_turn(self, issue: IssueId, reason: StatusReason) -> Turn:
        """Return the turn at an issue that somebody has taken, and that has no pull request."""
        claim = CLAIMS.of(self._state).get(issue)
        if claim and claim.stage is ClaimStage.DONE:
            return Turn(issue, self._find_closing_cause(claim.seen))
        if claim and is_claimed_by_runner(issue, self._state):
            return Turn(issue, TurnCause.CATCHING_UP)  # ecos has yet to read the pull request.
        if claim and is_agent_at_work(claim):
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
            return Turn(issue, self._find_closing_cause(state.in_state_since.get(pull, 0)), pull)
        if claim and claim.is_repairing and is_agent_at_work(claim):
            return Turn(issue, TurnCause.RUNNING, pull, claim.holder.agent)
        to_repair = find_pull_to_repair(issue, state)
        if not to_repair or not self.work.sees(to_repair.repo) or is_awaiting_merge(pull, state):
            return self._find_turn_at_pull(issue, pull)
        is_persons_work = (
            is_taken_by_person(issue, state)
            or (claim and claim.is_repairing)
            or get_repair_state(to_repair, state).maker == TERMINAL_HOLDER.agent
        )
        if is_persons_work:
            return Turn(issue, TurnCause.ASSIGNED, to_repair)
        return self._starts.find_turn(issue, to_repair)

    def _has_author_lost_rights(self, pull: IssueId) -> bool:
        """Return whether GitHub last said that the author of ``pull`` may not write. No agent then runs its code."""
        rights = self._live.rights.get(pull.repo)
        right = rights.get_permission(self._state.items[pull].author.id) if rights else None
        return right is not None and right is not Permission.UNKNOWN and not right.is_at_least(Permission.WRITE)

    def _find_turn_at_pull(self, item: IssueId, pull: IssueId) -> Turn:
        """Return the turn at ``item``, which is the open ``pull`` or one of its issues that needs no agent."""
        if find_pull_to_repair(item, self._state) == item and not is_awaiting_merge(pull, self._state):
            if self._has_author_lost_rights(pull):
                return Turn(pull, TurnCause.REVIEW, pull)
            return self._starts.find_turn(pull, pull)
        cause = find_pull_cause(pull, self.work)
        if cause is TurnCause.DROPPED_WORK:
            return find_drop_turn(item, pull, self.work)
        if cause in (TurnCause.REVIEW, TurnCause.CHECKS_PENDING) and self.awaits_test_install(pull):
            return Turn(item, TurnCause.PIN_TEST_INSTALL, pull)
        return Turn(item, cause, pull)
