"""Has a crew judge the new suggestions of each plan whose section updates itself.

The beginning of a run is in the log before the model is called. A run that fails, or that a restart cuts short, is
not continued: its suggestions are judged with those of the next day.
"""

from collections.abc import Awaitable
from copy import replace
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import FOREVER, HOUR, DraftId, Instant, IssueId
from bot.crews.brief import Brief
from bot.crews.port import CrewRequest, Finished, Reservation, Step
from bot.features.plans.drafts.facts import JUDGING_TIMES
from bot.features.plans.drafts.handlers import make_draft_id
from bot.features.plans.drafts.judging.brief import (
    MAX_JUDGED_SUGGESTIONS,
    build_judging_brief,
    find_near_misses,
    list_unjudged_items,
    read_verdicts,
)
from bot.features.plans.drafts.judging.facts import JudgingDue, JudgingEnded
from bot.features.plans.drafts.judging.rules import compute_earliest_judging_time, find_requester
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS
from bot.features.plans.drafts.writers.crew_budgets import CrewBudgets
from bot.features.plans.drafts.writers.draft_writer import build_item_audience
from bot.features.plans.suggestions.candidate_authors import AuthorScreen
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.draft import ModelUsage
from bot.record.payload import Received
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS
from bot.state.views import get_issue_ref
from bot.work.status import is_open_in_served_repo

RETRY_DELAY = HOUR
"""How long a plan waits whose run could not begin, as in a muted thread or while GitHub does not answer."""


class SuggestionJudge(FeatureWorker):
    """The worker that gives suggestions to a crew, for one plan at a time."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._budgets = CrewBudgets(context, around.salt)
        self._unjudged: dict[IssueId, set[IssueId]] = {}
        """For each plan that is scheduled, the suggested items that had no verdict then."""
        self._due_times: dict[IssueId, Instant] = {}

    @property
    def busy(self) -> bool:
        soon = self._context.now + self._context.limits.redraft
        return any(due_at <= soon for due_at in self._due_times.values())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(PLAN_SUGGESTIONS.of)
        context.watch_state(LINK_THEORY_SECTIONS.of, changed)
        context.watch_state(JUDGING_TIMES.of, changed)
        while True:
            self._schedule_plans()
            plan = min((plan for plan, due_at in self._due_times.items() if due_at <= context.now), default=None)
            if plan is None:
                await changed.wait(min(self._due_times.values(), default=None))
                continue
            try:
                await self._judge_suggestions(plan)
            except Outage as outage:
                context.warn(f"judging suggestions: {outage}; asked again in an hour")
            except Exception as error:  # noqa: BLE001 whatever it is, the other plans go on
                park_failed_work(context, error, "judging suggestions", plan)
            retry_at = Instant(context.now + RETRY_DELAY)
            self._due_times[plan] = max(retry_at, compute_earliest_judging_time(plan, context.state))

    def _schedule_plans(self) -> None:
        """Schedule the plans that have new suggestions. The delay turns a burst of them into one run."""
        state = self._context.state
        soon = Instant(self._context.now + self._context.limits.redraft)
        unjudged: dict[IssueId, set[IssueId]] = {}
        due_times: dict[IssueId, Instant] = {}
        for plan in JUDGING_TIMES.of(state):
            items = {row.item for row in PLAN_SUGGESTIONS.of(state).get(plan, ()) if row.verdict is None}
            if not items or find_requester(plan, state) is None:
                continue
            due_at = self._due_times.get(plan, FOREVER)
            if items != self._unjudged.get(plan):
                due_at = min(due_at, max(soon, compute_earliest_judging_time(plan, state)))
            unjudged[plan] = items
            due_times[plan] = due_at
        self._unjudged = unjudged
        self._due_times = due_times

    async def _judge_suggestions(self, plan: IssueId) -> None:
        """Use the plan's run of the day, if it has a suggestion that a model may get. Raises Outage."""
        context = self._context
        app = self._gather_dependencies.app or context.state.app
        is_muted = get_silence_end(plan, context.state) > context.now
        if app is None or is_muted or not is_open_in_served_repo(plan, context.state):
            return
        audience = build_item_audience(plan, context)
        # An author may have lost their rights, or edited an approved text, since the item was suggested.
        screen = AuthorScreen(audience.state, context.send)
        candidates = await screen.keep_trusted(list_unjudged_items(plan, audience), MAX_JUDGED_SUGGESTIONS)
        if not candidates:
            return
        last_run = JUDGING_TIMES.of(audience.state)[plan]
        # The cache of texts is not thread-safe.
        readers = replace(audience, words=context.history.get_text)
        near_misses = await context.run_in_thread(partial(find_near_misses, plan, last_run, context.now, readers))
        candidates += await screen.keep_trusted(near_misses, MAX_JUDGED_SUGGESTIONS - len(candidates))
        brief = build_judging_brief(plan, candidates, audience, app)
        cause = f"judging:{plan.repo}/{plan.number}:{context.now}"
        await self._log(JudgingDue(plan), cause)
        if JUDGING_TIMES.of(context.state).get(plan) == last_run or not self._may_still_send(brief):
            return
        finished = await self._run_crew(make_draft_id(cause, plan), brief)
        if verdicts := read_verdicts(brief, finished, near_misses):
            await self._log(verdicts, f"{cause}:verdicts")
        elif finished.trouble and plan in context.state.items:
            name = get_issue_ref(context.state, plan)
            context.warn(f"no model judged the suggestions of {name}: {finished.trouble}; asked again in a day")

    def _may_still_send(self, brief: Brief) -> bool:
        """Return whether the plan still updates itself, and all work in ``brief`` is there for its readers."""
        state = self._context.state
        if brief.target not in state.items or find_requester(brief.target, state) is None:
            return False
        audience = build_item_audience(brief.target, self._context)
        return all(fact.item in state.items and audience.can_see_item(fact.item) for fact in brief.work)

    async def _run_crew(self, name: DraftId, brief: Brief) -> Finished:
        """Run a crew on ``brief`` within the budgets of one draft and of the day."""
        context = self._context
        budgets = self._budgets
        step_costs: list[ModelUsage] = []
        bookings: list[Awaitable[None]] = []

        def book_step(step: Step) -> None:
            step_costs.append(step.spent)
            bookings.append(budgets.book(name, brief.target, step.spent))
            budgets.end_step(name)

        def renew_budget() -> ModelUsage | None:
            budgets.release(name)
            left_of_run = context.limits.run.subtract(sum(step_costs, ModelUsage()))
            return budgets.reserve(name, left_of_run) if self._may_still_send(brief) else None

        request = CrewRequest(
            draft=name,
            brief=brief,
            allowance=budgets.reserve(name, context.limits.run),
            automatic=True,
            reservation=Reservation(lambda: budgets.reserved.pop(name, None), renew_budget),
            book=partial(budgets.book, name, brief.target),
        )
        try:
            finished = await context.crews.run(request, book_step)
            for booking in bookings:
                await booking
            return finished
        finally:
            budgets.release(name)

    async def _log(self, inbound: JudgingDue | JudgingEnded, cause: str) -> None:
        await self._context.propose(Received(inbound), cause)
        await self._context.wait_for_decision(cause)
