"""Decides where a plan is, from the turns at its open work."""

from collections.abc import Collection, Iterable

from bot.basics.record import replace
from bot.basics.vocabulary import FOREVER, IssueId, ItemState
from bot.features.agents.runs.turn import Mover, Turn, TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.agents.runs.turns.progress import can_merge_go_on
from bot.features.oversight.awareness.drafts import find_drafts
from bot.features.oversight.awareness.stage.position import PlanCondition, PlanPosition, StageCounts
from bot.features.plans.drafts.table import OPEN_DRAFTS, list_open_drafts
from bot.features.pulls.merging.observed.dropped_work import list_dropped_issues
from bot.features.pulls.merging.request.selection import find_open_pulls, find_parts
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.batches import find_accepted_no_change
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeStage, find_merge_request
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.feature_tables.shared_runs import SHARED_RUNS
from bot.work.endings import is_done
from bot.work.landings import has_harmful_landing
from bot.work.manual_steps import is_manual_step
from bot.work.merged_work import is_work_reverted
from bot.work.plan import (
    compute_progress,
    find_contained_work,
    find_remaining_items,
    has_own_work_items,
    list_unticked_tasks_by_plan,
)
from bot.work.pulls import list_issues_worked_on
from bot.work.reasons import WorkStatus

_REVIEWABLE_CAUSES = (TurnCause.REVIEW, TurnCause.JOINED, TurnCause.CHECKS_PENDING, TurnCause.CI, TurnCause.NO_CHANGE)
_MERGE_CAUSES = (TurnCause.MERGING, TurnCause.PIN, TurnCause.UNTAKEN_JOB, TurnCause.MERGE_STOPPED)
_CAUSES_WITHOUT_AGENT = (
    TurnCause.ASSIGNED,
    TurnCause.NO_LABEL,
    TurnCause.BLOCKED,
    TurnCause.HELD,
    TurnCause.MANUAL_STEP,
    TurnCause.DROPPED,
    TurnCause.CYCLE,
    TurnCause.UNSPLIT,
    TurnCause.NOT_CLOSED,
)
"""The causes that the work of people has too."""


class StageFinder:
    """Finds the positions of plans in one state. Use one for all plans of a page, since they share the turns."""

    def __init__(self, audience: Audience, live: LiveFacts) -> None:
        self.audience = audience
        self._work = audience.work
        self._state = audience.state
        self.turns = TurnFinder(audience.work, live)

    def find_position(self, plan: IssueId) -> PlanPosition | None:
        """Return where ``plan`` is, or None if people work on it, or it was closed unfinished."""
        is_open = self._work.is_open(plan)
        if is_open and plan in self.turns.items_being_filed:
            return PlanPosition(PlanCondition.FILING, StageCounts())
        if is_work_reverted(plan, self._work):
            draft = self._find_draft_position(plan, StageCounts()) if is_open else None
            return draft or PlanPosition(PlanCondition.REVERTED, StageCounts())
        if not compute_progress(plan, self._work).items:
            return self._find_draft_position(plan, StageCounts()) if is_open else None
        if is_open and plan not in self.turns.asked_work:
            return None
        issues = self._list_issues(plan)
        if not is_open:
            return self._find_closed_position(plan, issues)
        turns = self._list_turns(plan)
        if not self._is_given_to_agents(plan, issues, turns):
            return None
        unmerged = [turn for turn in turns if not self._is_merged(turn)]
        counts = self._count_issues(plan, issues, turns)
        return self._find_open_position(plan, unmerged, counts) if counts.total else None

    def list_draft_turns(self, plan: IssueId) -> list[Turn]:
        """List the turn at ``plan`` itself, if further issues await an approval."""
        position = self._find_draft_position(plan, StageCounts()) if self._work.is_open(plan) else None
        return [Turn(plan, TurnCause.PROPOSAL)] if position and position.proposal else []

    def _list_turns(self, plan: IssueId) -> list[Turn]:
        """List the turn at each open item of ``plan``."""
        return [*map(self.turns.find_turn, sorted(find_remaining_items(plan, self._work)))]

    def _list_issues(self, plan: IssueId) -> set[IssueId]:
        """List the pieces of ``plan``, with those of each sub-plan in its place."""
        work = self._work
        sub_plans = {
            item
            for item in find_contained_work(plan, work)
            if has_own_work_items(item, work) and not self._has_attempts(item)
        }
        plans = {plan, *sub_plans}
        return {item for whole in plans for item in compute_progress(whole, work).items} - plans

    def _has_attempts(self, issue: IssueId) -> bool:
        run = AGENT_RUNS.of(self._state).get(issue)
        return bool(run and run.attempts)

    def _is_given_to_agents(self, plan: IssueId, issues: Collection[IssueId], turns: Iterable[Turn]) -> bool:
        """Return whether an agent has or will have a part in ``plan``. A runner looks at people's plans too."""
        shared_run = SHARED_RUNS.of(self._state).get(plan)
        if (shared_run and not shared_run.is_ended) or any(map(self._has_attempts, issues)):
            return True
        return any(
            is_agent_pull(turn.pull, self._state) if turn.pull else turn.cause not in _CAUSES_WITHOUT_AGENT
            for turn in turns
            if turn.item in issues
        )

    def _is_merged(self, turn: Turn) -> bool:
        """Return whether the work of an open item is merged. A landing shows that before the next poll does."""
        if turn.pull is None or turn.cause is TurnCause.WORK_REMOVED:
            return False
        return turn.pull in LANDINGS.of(self._state) or is_done(turn.pull, self._state)

    def _count_issues(self, plan: IssueId, issues: set[IssueId], all_turns: Collection[Turn]) -> StageCounts:
        work = self._work
        contained = find_contained_work(plan, work)
        dropped = {issue for issue in issues if work.get_final_status(issue) is WorkStatus.DROPPED}
        manual_steps = {issue for issue in issues if is_manual_step(issue, self._state)}
        counted = issues - dropped - manual_steps
        turns = [turn for turn in all_turns if turn.item in counted and not self._is_merged(turn)]
        done = counted - {turn.item for turn in turns}
        return StageCounts(
            total=len(counted),
            ready=sum(map(_is_handed_in, turns)),
            done=len(done),
            held=sum(turn.mover is Mover.PERSON and not _is_handed_in(turn) for turn in turns),
            dropped=len(dropped),
            manual_steps=sum(map(work.is_open, manual_steps)),
            tasks=sum(map(len, list_unticked_tasks_by_plan(plan, work).values())),
            unchanged=sum(bool(find_accepted_no_change(issue, self._state)) for issue in done),
            unclosed=sum(turn.cause is TurnCause.NOT_CLOSED and turn.item in contained for turn in all_turns),
        )

    def _find_closed_position(self, plan: IssueId, issues: set[IssueId]) -> PlanPosition | None:
        attempted_count = sum(map(self._has_attempts, issues))
        if not attempted_count or any(map(self._work.is_open, issues)):
            return None
        counts = self._count_issues(plan, issues, ())
        is_by_agents = 0 < counts.total <= 2 * attempted_count
        return self._build_merged_position(plan, counts) if is_by_agents else None

    def _build_merged_position(self, plan: IssueId, counts: StageCounts) -> PlanPosition | None:
        """Return the position of a plan whose issues are all done, or None if that took no merge."""
        if not any(
            part in LANDINGS.of(self._state) or self.audience.get_item_state(part) is ItemState.MERGED
            for part in find_parts(plan, self.audience, FOREVER)
        ):
            return None
        is_harmed = has_harmful_landing(plan, self._work)
        condition = PlanCondition.BRANCH_HARMED if is_harmed else PlanCondition.MERGED
        return PlanPosition(condition, counts)

    def _find_open_position(self, plan: IssueId, turns: Collection[Turn], counts: StageCounts) -> PlanPosition | None:
        draft = self._find_draft_position(plan, counts)
        if counts.done == counts.total:
            return draft or self._find_unmerged_position(plan, counts) or self._build_merged_position(plan, counts)
        contained = find_contained_work(plan, self._work)
        own_pulls = {turn.pull for turn in turns if turn.pull and turn.item in contained}
        merge = self._find_merge_position(own_pulls, counts)
        if merge and merge.condition is not PlanCondition.MERGE_STOPPED:
            return merge
        if awaited := self._find_awaited_item(contained, turns):
            return draft or PlanPosition(PlanCondition.AFTER_OTHER_WORK, counts, awaited=awaited)
        movers = {turn.mover for turn in turns if not counts.ready or self.turns.puts_off_review(turn)}
        if movers & {Mover.AGENT, Mover.RUNNER}:
            return PlanPosition(PlanCondition.AT_WORK, counts)
        if any(turn.cause is TurnCause.WORKFLOWS and turn.item in contained for turn in turns):
            return PlanPosition(PlanCondition.WORKFLOWS, counts)
        if Mover.TIME in movers or (Mover.CI in movers and counts.ready):
            return PlanPosition(PlanCondition.WAITING, counts)
        if merge:
            return merge
        is_repair_held = any(turn.pull in own_pulls and not _is_handed_in(turn) and turn.profile for turn in turns)
        if counts.ready and not is_repair_held and plan not in self.turns.growing_plans:
            return PlanPosition(PlanCondition.REVIEW, counts)
        return draft or PlanPosition(PlanCondition.STANDS_STILL, counts)

    def _find_unmerged_position(self, plan: IssueId, counts: StageCounts) -> PlanPosition | None:
        """Return the position of a plan whose issues are all closed, if a pull request for them is still to merge."""
        pulls = [
            pull
            for pull in find_open_pulls(plan, self.audience)
            if pull not in LANDINGS.of(self._state) and not list_dropped_issues(pull, self._state)
        ]
        if not pulls:
            return None
        issues = {issue for pull in pulls for issue in list_issues_worked_on(pull, self._state, with_inferred=True)}
        ready = len(issues & self._list_issues(plan))
        counts = replace(counts, ready=ready, done=max(counts.done - ready, 0))
        return self._find_merge_position(pulls, counts) or PlanPosition(PlanCondition.REVIEW, counts)

    def _find_awaited_item(self, contained: Collection[IssueId], turns: Collection[Turn]) -> IssueId | None:
        """Return an item outside a plan that its ``contained`` work waits for, if all of that is blocked."""
        own_turns = [turn for turn in turns if turn.item in contained]
        if any(turn.cause is not TurnCause.BLOCKED for turn in own_turns):
            return None
        awaited = {item for turn in own_turns for item in self._work.list_awaited_items(turn.item)}
        return min((item for item in awaited.difference(contained) if item in self._state.items), default=None)

    def _find_merge_position(self, pulls: Collection[IssueId], counts: StageCounts) -> PlanPosition | None:
        """Return the position if the merge of one of ``pulls`` runs, or has stopped for a cause that still holds."""
        requests = MERGE_REQUESTS.of(self._state)
        positions = []
        for pull in sorted(pulls):
            if (found := find_merge_request(pull, self._state)) is None:
                continue
            request, requested = found
            if requested.is_fixed:
                continue
            if requested.stage is MergeStage.NEW_COMMIT:
                condition = PlanCondition.REVIEW
            elif requested.has_stopped:
                condition = PlanCondition.MERGE_STOPPED
            elif requested.stage is MergeStage.MERGED or can_merge_go_on(request, self._work):
                condition = PlanCondition.MERGING
            else:
                condition = PlanCondition.MERGE_WAITS
            item = next(item for item, stored in requests.items() if stored.entry == request.entry)
            visible_item = item if self.audience.can_see_item(item) else None
            positions.append(PlanPosition(condition, counts, merge=visible_item))
        by_condition = {position.condition: position for position in positions}
        running = by_condition.get(PlanCondition.MERGING) or by_condition.get(PlanCondition.MERGE_WAITS)
        # The other pull requests of a request stop with the one that got a new commit.
        if running or PlanCondition.REVIEW in by_condition:
            return running
        return by_condition.get(PlanCondition.MERGE_STOPPED)

    def _find_draft_position(self, plan: IssueId, counts: StageCounts) -> PlanPosition | None:
        splits = [*list_open_drafts(plan, self._state, DraftPurpose.SPLIT)]
        if not splits:
            return None
        if any(OPEN_DRAFTS.of(self._state)[name].comment is None for name in splits):
            return PlanPosition(PlanCondition.PLANNING, counts)
        for name, _ in find_drafts(self.audience, {plan}):
            if name in splits:
                return PlanPosition(PlanCondition.PROPOSED, counts, proposal=name)
        return None


def _is_handed_in(turn: Turn) -> bool:
    # Without a pull request, the issue has not begun, and waits for the merge of others.
    return turn.cause in _REVIEWABLE_CAUSES or (turn.cause in _MERGE_CAUSES and bool(turn.pull))
