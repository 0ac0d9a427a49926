"""Runs the crews: from the request for a draft to the text that a person approves or rejects.

It stores nothing: brief and steps are in the log before the next step is taken. So the next leader continues where this
one stopped, and nothing is generated twice. The cost of each model call is booked in the log before the call. A step
replaces its bookings by the real cost; if the crew fails or dies, they stay.
"""

from collections.abc import Awaitable, Callable
from copy import replace
from functools import partial
from typing import ClassVar

from bot.basics.vocabulary import CommentId, DraftId, IssueId, TextId
from bot.crews import serialization
from bot.crews.brief import Brief, drop_withheld_work
from bot.crews.coding_agent import CORRECTABLE_FAULTS
from bot.crews.due_steps import build_crew_result
from bot.crews.matching import match_by_similar_words
from bot.crews.port import CrewRequest, Finished, Reservation, Step
from bot.crews.run_budget import add_budget_advice
from bot.crews.sentences import check_crew_result
from bot.crews.split_draft import LookupQuestion
from bot.features.plans.drafts.by_agent.choice import choose_drafting_profile, has_lacked_model
from bot.features.plans.drafts.by_agent.drafting import AgentDrafting
from bot.features.plans.drafts.details import Cited
from bot.features.plans.drafts.inbounds import (
    BRIEF_STEP,
    BRIEF_STEPS,
    CrewReported,
    CrewStepped,
    MastersSeen,
    make_step_cause,
)
from bot.features.plans.drafts.plan_reading import PURPOSES_WITH_SENTENCES
from bot.features.plans.drafts.stamps import stamp_items
from bot.features.plans.drafts.table import Draft, DraftStage, get_seen_marks
from bot.features.plans.drafts.writers import master_progress
from bot.features.plans.drafts.writers.briefing import build_brief
from bot.features.plans.drafts.writers.crew_budgets import CrewBudgets
from bot.features.plans.drafts.writers.draft_writer import DraftWriter, NoDraft
from bot.features.plans.drafts.writers.reports import REPORT_CLASSES
from bot.features.plans.drafts.writers.unlinked_work import UnlinkedWork
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.draft import CrewFault, DraftAuthorKind, DraftPurpose, ModelUsage
from bot.record.observed import AppIdentitySeen
from bot.record.payload import Received
from bot.record.text import CREW_COMMENT_ID, Place, Text, make_salted_text
from bot.state.feature_tables.silence import get_silence_end

FAULTS_OF_ABSENCE = (CrewFault.LATE, CrewFault.TIMEOUT, CrewFault.UNREACHABLE)
"""The faults that a sleep of the machine or a lost network can cause."""


class DraftRunner(DraftWriter):
    """The worker that writes the drafts that need a crew, within the budgets of the draft and of the day.

    It writes the sections that report on work. Subclasses write the drafts of other purposes.
    """

    purpose = DraftPurpose.SUMMARY
    further_purposes: ClassVar[tuple[DraftPurpose, ...]] = (DraftPurpose.UPDATES, DraftPurpose.CHANGELOG)
    """The purposes that the runner writes besides ``purpose``."""
    persistent = True

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._budgets = CrewBudgets(context, around.salt)
        self._agent_failures: dict[DraftId, Finished] = {}
        """For each draft whose agent could not work, the result that says why."""

    def _handles_purpose(self, purpose: DraftPurpose) -> bool:
        return purpose in (self.purpose, *self.further_purposes)

    async def _write_or_end_draft(self, name: DraftId) -> None:
        try:
            await super()._write_or_end_draft(name)
        finally:
            self._budgets.release(name)
            self._agent_failures.pop(name, None)

    async def _write_draft(self, name: DraftId) -> None:
        """Brief a crew, make a text from its findings, and report it. Each step is logged before the next one
        is taken.
        """
        draft = self._get_unwritten_draft(name)
        if draft is not None and BRIEF_STEP not in dict(draft.steps):
            await self._log_brief(name, draft)
        finished = await self._match_plan_with_work(name)
        draft, crew_brief = self._require_draft_and_brief(name)
        markdown, cites = self._render_draft(draft, crew_brief, finished)
        body = self._make_stored_text(markdown, draft.item)
        report = CrewReported(
            name,
            draft.item,
            finished.engine,
            report=None,
            body=body.id,
            cites=cites,
            trouble=finished.trouble,
            fault=finished.fault,
            agent=finished.agent if finished.fault else "",
        )
        await self._log_report(report, (body,))

    async def _match_plan_with_work(self, name: DraftId) -> Finished:
        """Return the pairs and sentences that the draft shows."""
        draft, crew_brief = self._require_draft_and_brief(name)
        if draft.is_master_issue_update and not self._is_sure_to_be_posted(draft, crew_brief):
            finished = Finished(match_by_similar_words(crew_brief), DraftAuthorKind.TEMPLATE)
        else:
            finished = await self._run_crew(name)
        return check_crew_result(finished, self._require_draft_and_brief(name)[1])

    def _is_sure_to_be_posted(self, draft: Draft, crew_brief: Brief) -> bool:
        """Return whether an update that nobody has asked for will be posted, whatever a model says."""
        context = self._context
        if get_silence_end(draft.item, context.state) > context.now:
            return False
        report = REPORT_CLASSES[draft.purpose](draft, self._build_audience(draft.item))
        return report.render(crew_brief, Finished((), DraftAuthorKind.TEMPLATE), context.now) is not None

    def _render_draft(self, draft: Draft, crew_brief: Brief, finished: Finished) -> tuple[str, tuple[IssueId, ...]]:
        """Return the text of the draft and the items that it cites. Raise ``NoDraft`` if there is nothing to
        propose.
        """
        report = REPORT_CLASSES[draft.purpose](draft, self._build_audience(draft.item))
        text = report.render(crew_brief, finished, self._context.now)
        if text is None:
            raise NoDraft(CrewFault.EMPTY)
        return text, tuple(sorted(report.cited_items))

    async def _assign_news_to_draft(self, name: DraftId, item: IssueId) -> None:
        """Log that this update, which a person asked for, covers the waiting changes of linked master issues.

        That keeps those changes from being proposed a second time.
        """
        context = self._context
        cause = f"crew:{name}:news"
        current_marks = master_progress.list_current_marks(item, self._build_audience(item))
        _, news = master_progress.diff_marks(get_seen_marks(item, context.state), current_marks)
        await context.propose(Received(MastersSeen(item, news, draft=name)), cause)
        await context.wait_for_decision(cause)

    async def _log_brief(self, name: DraftId, draft: Draft) -> None:
        """Build the brief for the crew, and write it to the log."""
        context = self._context
        item = draft.item
        if draft.purpose is DraftPurpose.UPDATES and not draft.unasked:
            await self._assign_news_to_draft(name, item)
            draft = self._get_unwritten_draft(name) or draft
        app = self._gather_dependencies.app or context.state.app
        if app is None:
            raise NoDraft(CrewFault.NO_PLAN)
        found = await self._search_unlinked_work(name, draft, app)
        audience = self._build_audience(item)
        report = REPORT_CLASSES[draft.purpose](draft, audience) if draft.purpose in REPORT_CLASSES else None
        subjects = [other for other in dict.fromkeys(report.list_subjects()) if other != item] if report else None
        crew_brief = build_brief(item, draft.purpose, audience, app, subjects, found=found)
        if crew_brief is None:
            raise NoDraft(CrewFault.NO_PLAN)
        if report and draft.purpose in PURPOSES_WITH_SENTENCES:
            crew_brief = report.add_statuses(crew_brief)
        item_stamps = stamp_items((item, *(fact.item for fact in crew_brief.work)), item, context.state)
        await self._log_own_step(name, item, BRIEF_STEP, serialization.serialize_brief(crew_brief), item_stamps)

    async def _search_unlinked_work(self, name: DraftId, draft: Draft, app: AppIdentitySeen) -> UnlinkedWork | None:
        """Return the unlinked work to add to the draft's brief, or None if such a draft has only linked work."""
        return None

    async def _log_own_step(
        self,
        name: DraftId,
        item: IssueId,
        step: str,
        words: str,
        stands: tuple[Cited, ...],
        *,
        comment: CommentId = CREW_COMMENT_ID,
    ) -> None:
        """Log a step of a draft that ecos takes itself, without a model, and wait until it is decided."""
        text = self._make_stored_text(words, item, comment)
        cause = make_step_cause(name, step)
        stepped = CrewStepped(name, item, step, text.id, stands=stands)
        await self._context.propose(Received(stepped), cause, (text,))
        await self._context.wait_for_decision(cause)

    async def _run_crew(self, name: DraftId, ask: Callable[[LookupQuestion], Awaitable[str]] | None = None) -> Finished:
        """Run a crew and return its result. If a sleep breaks the run, go on afterwards with the rest of its budget.

        ``ask`` answers the crew's tool calls.
        """
        context = self._context
        while True:
            awake_since = context.freshness.since
            finished = await self._run_remaining_steps(name, ask)
            if finished.fault not in FAULTS_OF_ABSENCE or context.freshness.since == awake_since:
                return finished
            self._budgets.release(name)
            # The network returns some time after the machine wakes, and polling shows when.
            while context.contact.is_polling_only and (
                context.contact.is_offline or context.freshness.find_end_of_polling_wait()
            ):
                await context.scheduler.sleep_until(context.compute_next_poll_time())

    async def _run_remaining_steps(
        self, name: DraftId, ask: Callable[[LookupQuestion], Awaitable[str]] | None
    ) -> Finished:
        """Run a crew, continuing after the steps that are in the log, and return its result."""
        draft, crew_brief = self._require_draft_and_brief(name)
        has_question = crew_brief.work and (crew_brief.theory or draft.purpose in PURPOSES_WITH_SENTENCES)
        if draft.purpose in (DraftPurpose.LINES, *REPORT_CLASSES) and not has_question:
            return Finished((), DraftAuthorKind.TEMPLATE)
        logged_steps = tuple(
            Step(step, words)
            for step, text in _list_steps_from_last_brief(draft)[1:]
            if (words := self._context.words(text)) is not None
        )
        allowance = self._budgets.reserve(name, self._compute_left_of_run(draft))
        step_tasks: list[Awaitable[None]] = []

        def on_step(step: Step) -> None:
            logged = self._log_agent_step(name, step, self._budgets.end_step(name))
            step_tasks.append(self._context.scheduler.start(logged, persistent=True))

        reservation = Reservation(lambda: self._budgets.reserved.pop(name, None), lambda: self._renew_budget(name))
        request = CrewRequest(
            draft=name,
            brief=drop_withheld_work(crew_brief),
            done=logged_steps,
            allowance=allowance,
            automatic=draft.anew or draft.unasked,
            reservation=reservation,
            book=partial(self._budgets.book, name, draft.item),
        )
        request = replace(request, ask=ask) if ask else request
        finished = await self._run_request(request, draft, on_step)
        for step in step_tasks:
            await step
        if finished.trouble:
            last_allowance = self._budgets.reserved.get(name, allowance)  # a request that waited has a new one
            trouble = add_budget_advice(finished.trouble, last_allowance, self._compute_left_of_run(draft))
            finished = replace(finished, trouble=trouble)
        # steps from before a restart may be another model's
        return replace(finished, model="") if logged_steps else finished

    async def _run_request(self, request: CrewRequest, draft: Draft, on_step: Callable[[Step], None]) -> Finished:
        """Give ``request`` to the agent of ``--agent``, or else to a crew, or else to the planner if it may take it."""
        context = self._context
        profile = choose_drafting_profile(draft, context.drafting_profile)
        if not profile:
            return await context.crews.run(request, on_step)
        has_agent_begun = DraftStage.AGENT_WAITING in dict(draft.steps)
        if not (draft.agent or has_agent_begun):
            finished = await context.crews.run(request, on_step)
            if not has_lacked_model(finished):
                return finished
        # A person who has stopped the agent at its search words does not want it to start again for the matching.
        if failure := self._agent_failures.get(request.draft):
            return replace(build_crew_result((), request.brief, failure.trouble, failure.fault), agent=profile)
        drafting = AgentDrafting(
            draft=draft,
            profile=profile,
            context=context,
            log_stage=partial(self._log_agent_stage, request.draft, profile),
            check_brief=partial(self._require_draft_and_brief, request.draft),
        )
        finished = await drafting.run(request, on_step)
        if finished.fault and finished.fault not in CORRECTABLE_FAULTS:
            self._agent_failures[request.draft] = finished
        return finished

    async def _log_agent_stage(self, name: DraftId, profile: str, stage: DraftStage) -> None:
        draft, _ = self._require_draft_and_brief(name)
        if stage not in dict(draft.steps):
            await self._log_own_step(name, draft.item, stage.value, profile, stands=())

    def _renew_budget(self, name: DraftId) -> ModelUsage | None:
        """Reserve a budget for a new crew run of the draft."""
        draft = self._get_unwritten_draft(name)
        self._budgets.release(name)
        if draft is not None and self._load_brief(draft) is not None:
            self._budgets.reserve(name, self._compute_left_of_run(draft))
        return self._budgets.reserved.get(name)

    async def _log_agent_step(self, name: DraftId, step: Step, booked: ModelUsage) -> None:
        """Log an agent's answer before it is used. Its cost is logged even if the answer cannot be used."""
        draft = self._get_unwritten_draft(name)
        if draft is not None:
            is_brief_valid = self._load_brief(draft) is not None
            answer = self._make_stored_text(step.answer if is_brief_valid else "", draft.item, CREW_COMMENT_ID)
            stepped = CrewStepped(name, draft.item, step.name, answer.id, step.spent, booked=booked)
            await self._context.propose(Received(stepped), make_step_cause(name, step.name), (answer,))

    def _require_draft_and_brief(self, name: DraftId) -> tuple[Draft, Brief]:
        """Return the draft and its brief. Raise ``NoDraft`` if the draft has ended or the brief may no longer
        be shown.
        """
        draft = self._get_unwritten_draft(name)
        crew_brief = self._load_brief(draft) if draft is not None else None
        if draft is None or crew_brief is None:
            raise NoDraft(CrewFault.UNGROUNDED)
        return draft, crew_brief

    def _load_brief(self, draft: Draft) -> Brief | None:
        """Return the last logged brief of ``draft``, or ``None`` if it cannot be used.

        That is so if it is erased or in another version's format, or if something that it names is gone or
        hidden.
        """
        steps = _list_steps_from_last_brief(draft)
        words = self._context.words(steps[0][1]) if steps else None
        try:
            crew_brief = serialization.parse_brief(words) if words is not None else None
        except serialization.MalformedJson:
            return None
        audience = self._build_audience(draft.item)
        is_valid = all(
            audience.can_see_item(cited.item) and (cited.item in audience.state.items or not cited.stamp)
            for cited in draft.stands
        )
        return crew_brief if is_valid else None

    def _compute_left_of_run(self, draft: Draft) -> ModelUsage:
        """Return what is left of the budget that ``draft`` has of its own."""
        limits = self._context.limits
        run_limit = limits.run
        if draft.purpose is DraftPurpose.SPLIT:
            run_limit = limits.split_run or run_limit
        return run_limit.subtract(draft.spent)

    def _make_stored_text(self, words: str, item: IssueId, comment: CommentId = CommentId(0)) -> Text:
        """Wrap ``words`` as a salted text for the side table, placed at ``item``."""
        return make_salted_text(words, self._gather_dependencies.salt(), Place(item.repo, item.number, comment))


def _list_steps_from_last_brief(draft: Draft) -> tuple[tuple[str, TextId], ...]:
    """List the brief that a crew works on, and the steps since. Those for search words may come before it."""
    brief_positions = (position for position, (step, _) in enumerate(draft.steps) if step in BRIEF_STEPS)
    return draft.steps[max(brief_positions, default=0) :]
