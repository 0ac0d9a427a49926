"""Moves wishes on. The planner gets those of one plan one after the other."""

from collections.abc import Iterable

from bot.api.attributed_text import TextTrustChecker
from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR, IssueId, ItemState, Permission, RepoId
from bot.features.agents.split.lookups import SplitLookups
from bot.features.agents.split.plan_feedback import steps
from bot.features.agents.split.plan_feedback.inbounds import PlanFeedbackAdvanced
from bot.features.agents.split.planner_choice import has_planner
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.record.text import read_span
from bot.state.feature_tables.plan_feedback import (
    PLAN_FEEDBACK,
    PlanFeedback,
    PlanFeedbackStage,
    list_plan_feedback,
    may_grow_by_plan_feedback,
)
from bot.state.feature_tables.reverts import is_revert_plan
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State


async def fetch_permitted_repos(
    feedback: PlanFeedback, items: Iterable[IssueId], roles: TextTrustChecker
) -> set[RepoId]:
    """Return the repositories of ``items`` in which the person who made ``feedback`` may ask for a repair."""
    return {
        repo
        for repo in sorted({item.repo for item in items})
        if feedback.by.id == OPERATOR or (await roles.fetch_role(feedback.by, repo)).is_at_least(Permission.TRIAGE)
    }


class PlanFeedbackWatcher(FeatureWorker):
    """The worker that logs each step of feedback, except the planner's answer."""

    _is_working = False

    @property
    def busy(self) -> bool:
        return self._is_working

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(
            lambda state: state.applied_index if _list_plans_with_open_feedback(state) else None
        )
        while True:
            self._is_working = True
            for plan in _list_plans_with_open_feedback(context.state):
                await self._advance_plan(plan)
            self._is_working = False
            await changed.wait()

    async def _advance_plan(self, plan: IssueId) -> None:
        context = self._context
        if any(
            isinstance(inbound, PlanFeedbackAdvanced) and inbound.item == plan for inbound in context.inbounds.values()
        ):
            return
        for feedback in list_plan_feedback(plan, context.state):
            step = await self._find_step(plan, feedback)
            if step.after != feedback:
                await context.propose(Received(step), f"wish:{feedback.key}@{context.state.applied_index}")
                return

    async def _find_step(self, plan: IssueId, wish: PlanFeedback) -> PlanFeedbackAdvanced:
        """Return the next step of ``wish``, which changes nothing if it has to wait."""
        state = self._context.state
        if self._is_obsolete(plan, wish):
            return PlanFeedbackAdvanced(plan, wish, None)
        is_due = wish.stage is PlanFeedbackStage.WAITING and has_state(plan, ItemState.OPEN, state)
        is_chosen = self._context.planning_profile or has_planner(self._context)
        agent = steps.choose_earlier_planner(plan, wish, state) if is_due and not is_chosen else ""
        # A revert gets no further issues, and no planner may read its title without an approval.
        if is_due and has_planner(self._context, agent) and not is_revert_plan(plan, state):
            if steps.is_planner_busy(plan, state):
                return PlanFeedbackAdvanced(plan, wish, wish)
            request = steps.choose_run_request(plan, wish, state)
            return PlanFeedbackAdvanced(
                plan, wish, replace(wish, stage=PlanFeedbackStage.PLANNING, agent=agent, run_request=request)
            )
        if wish.stage in (PlanFeedbackStage.WAITING, PlanFeedbackStage.FAILED):
            return await self._route_without_planner(plan, wish)
        stage = steps.find_stage_after_draft(plan, wish, state)
        return steps.hand_over(plan, wish, replace(wish, stage=stage), state)

    def _is_obsolete(self, plan: IssueId, wish: PlanFeedback) -> bool:
        """Return whether the words of ``wish`` are erased, or went unanswered and were sent again."""
        context = self._context
        words = read_span(wish.words, context.words)
        if not words:
            return wish.stage not in (PlanFeedbackStage.PLANNING, PlanFeedbackStage.PROPOSED)
        later = (other for other in list_plan_feedback(plan, context.state) if other.at > wish.at)
        return wish.is_unanswered and any(read_span(other.words, context.words) == words for other in later)

    async def _route_without_planner(self, plan: IssueId, feedback: PlanFeedback) -> PlanFeedbackAdvanced:
        context = self._context
        concerned = steps.list_default_recipients(plan, context.state)
        permitted = await fetch_permitted_repos(
            feedback, concerned, SplitLookups(plan, context, self._gather_dependencies)
        )
        addressed = steps.address_plan_feedback(feedback, concerned, permitted, context.state)
        stage = PlanFeedbackStage.ANSWERED if concerned else PlanFeedbackStage.UNANSWERED
        return steps.hand_over(plan, feedback, replace(addressed, stage=stage), context.state)


def _list_plans_with_open_feedback(state: State) -> list[IssueId]:
    return sorted(
        plan
        for plan, plan_feedback in PLAN_FEEDBACK.of(state).items()
        if may_grow_by_plan_feedback(plan, state) or any(feedback.pending for feedback in plan_feedback)
    )
