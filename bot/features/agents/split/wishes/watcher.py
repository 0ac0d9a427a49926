"""Moves wishes on. The planner gets those of one plan one after the other."""

from collections.abc import Iterable

from bot.api.attributed_text import TextTrustChecker
from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR, IssueId, ItemState, Permission, RepoId
from bot.features.agents.split.lookups import SplitLookups
from bot.features.agents.split.planner_choice import has_planner
from bot.features.agents.split.wishes import steps
from bot.features.agents.split.wishes.inbounds import WishAdvanced
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.record.text import read_span
from bot.state.feature_tables.joint_runs import has_state
from bot.state.feature_tables.reverts import is_revert_plan
from bot.state.feature_tables.wishes import WISHES, Wish, WishStage, list_wishes, may_grow_by_wish
from bot.state.model import State


async def fetch_permitted_repos(wish: Wish, items: Iterable[IssueId], roles: TextTrustChecker) -> set[RepoId]:
    """Return the repositories of ``items`` in which the person who made ``wish`` may ask for a repair."""
    return {
        repo
        for repo in sorted({item.repo for item in items})
        if wish.by.id == OPERATOR or (await roles.fetch_role(wish.by, repo)).is_at_least(Permission.TRIAGE)
    }


class WishWatcher(FeatureWorker):
    """The worker that logs each step of a wish, except the planner's answer."""

    _is_working = False

    @property
    def busy(self) -> bool:
        return self._is_working

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(
            lambda state: state.applied_index if _list_plans_with_open_wishes(state) else None
        )
        while True:
            self._is_working = True
            for plan in _list_plans_with_open_wishes(context.state):
                await self._advance_plan(plan)
            self._is_working = False
            await changed.wait()

    async def _advance_plan(self, plan: IssueId) -> None:
        context = self._context
        if any(isinstance(inbound, WishAdvanced) and inbound.item == plan for inbound in context.inbounds.values()):
            return
        for wish in list_wishes(plan, context.state):
            step = await self._find_step(plan, wish)
            if step.after != wish:
                await context.propose(Received(step), f"wish:{wish.key}@{context.state.applied_index}")
                return

    async def _find_step(self, plan: IssueId, wish: Wish) -> WishAdvanced:
        """Return the next step of ``wish``, which changes nothing if it has to wait."""
        state = self._context.state
        if self._is_obsolete(plan, wish):
            return WishAdvanced(plan, wish, None)
        is_due = wish.stage is WishStage.WAITING and has_state(plan, ItemState.OPEN, state)
        is_chosen = self._context.planning_profile or has_planner(self._context)
        agent = steps.choose_earlier_planner(plan, wish, state) if is_due and not is_chosen else ""
        # A revert gets no further issues, and no planner may read its title without an approval.
        if is_due and has_planner(self._context, agent) and not is_revert_plan(plan, state):
            if steps.is_planner_busy(plan, state):
                return WishAdvanced(plan, wish, wish)
            request = steps.choose_run_request(plan, wish, state)
            return WishAdvanced(plan, wish, replace(wish, stage=WishStage.PLANNING, agent=agent, run_request=request))
        if wish.stage in (WishStage.WAITING, WishStage.FAILED):
            return await self._route_without_planner(plan, wish)
        stage = steps.find_stage_after_draft(plan, wish, state)
        return steps.hand_over(plan, wish, replace(wish, stage=stage), state)

    def _is_obsolete(self, plan: IssueId, wish: Wish) -> bool:
        """Return whether the words of ``wish`` are erased, or went unanswered and were sent again."""
        context = self._context
        words = read_span(wish.words, context.words)
        if not words:
            return wish.stage not in (WishStage.PLANNING, WishStage.PROPOSED)
        later = (other for other in list_wishes(plan, context.state) if other.at > wish.at)
        return wish.is_unanswered and any(read_span(other.words, context.words) == words for other in later)

    async def _route_without_planner(self, plan: IssueId, wish: Wish) -> WishAdvanced:
        context = self._context
        concerned = steps.list_default_recipients(plan, context.state)
        permitted = await fetch_permitted_repos(wish, concerned, SplitLookups(plan, context, self._gather_dependencies))
        addressed = steps.address_wish(wish, concerned, permitted, context.state)
        stage = WishStage.ANSWERED if concerned else WishStage.UNANSWERED
        return steps.hand_over(plan, wish, replace(addressed, stage=stage), context.state)


def _list_plans_with_open_wishes(state: State) -> list[IssueId]:
    return sorted(
        plan
        for plan, wishes in WISHES.of(state).items()
        if may_grow_by_wish(plan, state) or any(wish.pending for wish in wishes)
    )
