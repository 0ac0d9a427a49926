"""Runs the crew or the agent of a split, from the request to the draft."""

from collections.abc import Callable
from copy import replace
from functools import partial

from bot.basics.vocabulary import OPERATOR, DraftId, IssueId
from bot.crews import serialization
from bot.crews.brief import Brief
from bot.crews.port import Finished, Step
from bot.crews.split.due_steps import SplitRole
from bot.features.agents.batches.changes import PREVIEW_STEP, serialize_changes
from bot.features.agents.batches.drafting import is_for_existing_copies, survey_for_draft
from bot.features.agents.split import writer
from bot.features.agents.split.batch_draft import render_batch_draft
from bot.features.agents.split.by_agent.planning import AgentPlanning
from bot.features.agents.split.choice.rule import RepositoryChoice
from bot.features.agents.split.choice.thread import add_choice_notes, choose_for_draft
from bot.features.agents.split.dependencies.section import add_dependency_section, describe_refused_dependencies
from bot.features.agents.split.empty_plan import should_close_plan
from bot.features.agents.split.feedback_text import read_plan_feedback
from bot.features.agents.split.lookups import SplitLookups
from bot.features.agents.split.manual_steps import add_manual_steps
from bot.features.agents.split.outdated.section import add_outdated_section
from bot.features.agents.split.outside_dependents import propose_dependent_issues
from bot.features.agents.split.plan_feedback.planning import add_issues_at_work, build_answer_step, check_answer
from bot.features.agents.split.planner_choice import choose_planning_profile
from bot.features.agents.split.without_model.shares import FilesByRepo
from bot.features.agents.split.without_model.unit_splitter import UnitSplitter
from bot.features.agents.split.writer import RenderedDraft
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.agents.split_drafts.repositories import list_chosen_repositories
from bot.features.agents.split_drafts.verified import VerifiedDraft
from bot.features.plans.drafts.inbounds import BRIEF_STEP, LOOKUPS_STEP, VERIFIER_STEP, CrewReported, make_step_cause
from bot.features.plans.drafts.stamps import stamp_items
from bot.features.plans.drafts.table import Draft
from bot.features.plans.drafts.writers.draft_runner import DraftRunner
from bot.features.plans.drafts.writers.draft_writer import NoDraft
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.part_titles import log_part_matches
from bot.record.draft import CrewFault, DraftAuthorKind, DraftPurpose, ModelUsage
from bot.record.payload import Received
from bot.state.feature_tables.plan_feedback import PlanFeedbackStage, find_plan_feedback_of_draft


class SplitRunner(DraftRunner):
    """The worker that writes the drafts of splits."""

    purpose = DraftPurpose.SPLIT
    further_purposes = ()

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._lookups: dict[DraftId, SplitLookups] = {}

    def _watch_requests(self) -> WakeSignal:
        return self._context.watch_state(SPLITS.of, super()._watch_requests())

    def _may_begin_draft(self, draft: Draft) -> bool:
        """Return whether the writing of ``draft`` may begin. A split waits while the last one is being filed or undone.

        Until then it is not known which lines of the plan have work.
        """
        last_split = SPLITS.of(self._context.state).get(draft.item)
        return not (last_split and last_split.underway)

    async def _write_draft(self, name: DraftId) -> None:
        draft = self._get_unwritten_draft(name)
        if draft is None:
            return
        try:
            await self._write_split(name, draft)
        finally:
            self._lookups.pop(name, None)

    async def _log_agent_step(self, name: DraftId, step: Step, booked: ModelUsage) -> None:
        """Log a step of the crew. After the planner's first step, also log which files it read, since it
        reads none later.
        """
        await super()._log_agent_step(name, step, booked)
        draft = self._get_unwritten_draft(name)
        lookups = self._lookups.get(name)
        if draft and lookups and step.name == SplitRole.PLANNER and self._context.limits.model_reads_code:
            await self._log_own_step(name, draft.item, LOOKUPS_STEP, lookups.serialize_file_lookups(), stands=())

    async def _run_agent(self, draft_id: DraftId, profile: str) -> Finished:
        """Have the agent of ``profile`` plan in place of the crew."""
        draft, brief = self._require_draft_and_brief(draft_id)

        async def log_step(step: str, words: str) -> None:
            current, _ = self._require_draft_and_brief(draft_id)
            if step not in dict(current.steps):
                await self._log_own_step(draft_id, draft.item, str(step), words, stands=())

        planning = AgentPlanning(
            draft=draft_id,
            profile=profile,
            brief=brief,
            lookups=self._lookups[draft_id],
            context=self._context,
            log_step=log_step,
        )
        is_from_terminal = bool(draft.agent) and draft.by.by == OPERATOR and not brief.issues_at_work
        return await planning.make_draft(draft, is_from_terminal=is_from_terminal)

    async def _fetch_files(self, brief: Brief, lookups: SplitLookups) -> FilesByRepo:
        """Fetch the paths of the repositories in which the plan creates files, for a split without a model."""
        audience = self._build_audience(brief.target)
        repos = await self._context.run_in_thread(lambda: UnitSplitter(brief, audience).list_repos_with_new_files())
        return {repo: tree.sizes for repo in repos if (tree := await lookups.list_files(repo))}

    async def _write_split(self, draft_id: DraftId, draft: Draft) -> None:
        """Write the draft of a split: brief the crew, run it, verify its proposal, and report the text."""
        context = self._context
        item = draft.item
        profile = choose_planning_profile(context.planning_profile, draft.agent)
        lookups = self._lookups[draft_id] = SplitLookups(
            item, context, self._gather_dependencies, for_agent=bool(profile)
        )
        if len(draft.steps) > 1 and not profile:  # An agent begins anew after a restart.
            await lookups.restore_file_lookups(lookups.get_stored_text(dict(draft.steps).get(LOOKUPS_STEP)))
        choice = None if draft.steps else await self._log_planner_brief(draft_id, draft, lookups)
        draft, brief = self._require_draft_and_brief(draft_id)
        if choice is None:  # After a restart, the brief lacks what was left out.
            chosen = list_chosen_repositories(brief, self._build_audience(item))
            choice = replace(await self._choose(draft_id, draft, brief), repos=tuple(chosen))
        if not draft.is_plan:
            await self._write_batch(draft_id, choice)
            return
        only_names_repositories = draft.repositories and not (brief.wish or draft.agent)
        if only_names_repositories and (
            issues := propose_dependent_issues(item, choice.repos, self._build_audience(item))
        ):
            await self._write_without_planning(draft_id, choice, partial(writer.render_user_issues, brief, issues))
            return
        lookups.code_tools.chosen_repos = choice.repos
        finished = Finished((), DraftAuthorKind.TEMPLATE, fault=CrewFault.UNAPPROVED)
        verified = None
        if brief.text and profile:
            finished = await self._run_agent(draft_id, profile)
        elif brief.text:
            finished = await self._run_crew(draft_id, partial(lookups.answer_question, brief))
        if finished.proposal is not None:
            proposal = add_manual_steps(finished.proposal, brief, self._build_audience(item))
            verified = await lookups.verify_model_draft(proposal, brief)
        if brief.issues_at_work and not await self._log_plan_feedback_answer(draft_id, finished, verified):
            return
        files = {} if verified and verified.issues else await self._fetch_files(brief, lookups)
        self._require_draft_and_brief(draft_id)
        caveats = lookups.describe_unseen_sources(brief)
        caveats += describe_refused_dependencies(verified, item, self._build_audience(item))
        audience = self._build_audience(item)
        render = partial(writer.render_draft, files=files, missing_bases=lookups.describe_missing_bases())
        split = await context.run_in_thread(partial(render, brief, finished, verified, audience, caveats))
        # This raises if something was erased or hidden meanwhile.
        draft, _ = self._require_draft_and_brief(draft_id)
        split = add_choice_notes(split, choice, self._build_audience(item))
        # Only a model can meet feedback. One for a plan at work is not about the rest of that plan.
        if brief.wish is None or (verified is not None and not brief.issues_at_work):
            split = add_dependency_section(split, verified, draft, self._build_audience(item))
            split = add_outdated_section(split, item, self._build_audience(item))
        await self._log_verifier_step(draft_id, draft, verified, {*lookups.shown_items, *split.cites})
        await self._report_split(draft_id, item, split, brief=brief, finished=finished, verified=verified)

    async def _write_batch(self, draft_id: DraftId, choice: RepositoryChoice) -> None:
        """Write the proposal of a split without planning, after a look if it needs one. Raises NoDraft."""
        draft, brief = self._require_draft_and_brief(draft_id)
        survey = None
        if draft.copy or draft.looks_first:
            task = f"{brief.title}\n\n{brief.text}"
            survey = await survey_for_draft(draft, task, choice.repos or [draft.item.repo], self._context)
            draft, brief = self._require_draft_and_brief(draft_id)
            if PREVIEW_STEP not in dict(draft.steps):
                changes = serialize_changes(survey.look, draft.script)
                await self._log_own_step(draft_id, draft.item, PREVIEW_STEP, changes, stands=())
            choice = replace(choice, repos=())  # The survey names them.
        await self._write_without_planning(draft_id, choice, partial(render_batch_draft, brief, draft, survey))

    async def _write_without_planning(
        self, draft_id: DraftId, choice: RepositoryChoice, render: Callable[[Audience], RenderedDraft]
    ) -> None:
        draft, brief = self._require_draft_and_brief(draft_id)
        item = draft.item
        split = await self._context.run_in_thread(partial(render, self._build_audience(item)))
        draft, _ = self._require_draft_and_brief(draft_id)
        split = add_choice_notes(split, choice, self._build_audience(item))
        await self._log_verifier_step(draft_id, draft, None, {*split.cites})
        finished = Finished((), DraftAuthorKind.TEMPLATE)
        await self._report_split(draft_id, item, split, brief=brief, finished=finished, verified=None)

    async def _log_plan_feedback_answer(
        self, draft_id: DraftId, finished: Finished, verified: VerifiedDraft | None
    ) -> bool:
        """Log what the planner does about feedback, and return whether a proposal follows. Raises NoDraft."""
        context = self._context
        draft, brief = self._require_draft_and_brief(draft_id)
        plan = draft.item
        lookups = self._lookups[draft_id]
        feedback = find_plan_feedback_of_draft(plan, draft_id, context.state)
        if feedback is None or finished.proposal is None or verified is None:
            raise NoDraft(finished.fault or CrewFault.UNANSWERED, finished.trouble, agent=finished.agent)
        if feedback.stage is not PlanFeedbackStage.PLANNING:  # The answer was logged before a restart.
            return True
        answer = check_answer(finished.proposal, verified, brief, lookups, self._build_audience(plan))
        texts = (self._make_stored_text(answer.reply, plan),) if answer.reply else ()
        step = await build_answer_step(draft, feedback, answer, texts[0].id if texts else None, lookups)
        cause = make_step_cause(draft_id, "wish")
        await context.propose(Received(step), cause, texts)
        await context.wait_for_decision(cause)
        return self._get_unwritten_draft(draft_id) is not None

    async def _log_planner_brief(self, draft_id: DraftId, draft: Draft, lookups: SplitLookups) -> RepositoryChoice:
        """Build the planner's brief, log it as the first step, and return its repositories. Raises NoDraft."""
        context = self._context
        item = draft.item
        if draft.is_plan and context.catch_up_on_uses:
            await context.catch_up_on_uses()  # The planner and the approval are told who uses whom.
        await log_part_matches(item, context)  # The plan may have been edited a moment ago.
        plan_stamp = stamp_items((item,), item, context.state)
        feedback = find_plan_feedback_of_draft(item, draft_id, context.state)
        if (brief := await lookups.build_brief(DraftPurpose.SPLIT)) is None:
            raise NoDraft(CrewFault.NO_PLAN if feedback else CrewFault.EMPTY)
        choice = await self._choose(draft_id, draft, brief)
        names = tuple(str(context.state.repositories[repo].snapshot.name) for repo in choice.repos)
        brief = replace(brief, chosen_repositories=names)
        brief = replace(brief, wish=read_plan_feedback(draft, brief, self._build_audience(item)))
        if feedback:
            brief = await add_issues_at_work(brief, feedback, lookups, self._build_audience(item))
        shown = {*(work.item for work in brief.work), *(issue.id for issue in brief.issues_at_work)}
        shown.update(IssueId(repo, 0) for repo in choice.repos)
        stands = (*plan_stamp, *stamp_items(shown, item, context.state))
        await self._log_own_step(draft_id, item, BRIEF_STEP, serialization.serialize_brief(brief), stands)
        return choice

    async def _choose(self, draft_id: DraftId, draft: Draft, brief: Brief) -> RepositoryChoice:
        if is_for_existing_copies(draft, self._build_audience(draft.item)):
            draft = replace(draft, repositories=("all",))
        return await choose_for_draft(draft_id, draft, brief, self._context)

    async def _log_verifier_step(
        self, draft_id: DraftId, draft: Draft, verified: VerifiedDraft | None, used_items: set[IssueId]
    ) -> None:
        """Log the draft's flaws, and the items that the crew read or named, so that erasures reach them."""
        item = draft.item
        further_items = used_items - {cited.item for cited in draft.stands}
        flaws = (f"{problem.key} {problem.flaw}" for problem in (verified.problems if verified else ()))
        stands = (*draft.stands, *stamp_items(further_items, item, self._context.state))
        await self._log_own_step(
            draft_id,
            item,
            VERIFIER_STEP,
            ", ".join(flaws) or ("no problems" if verified else "no draft of a model"),
            stands,
        )

    async def _report_split(
        self,
        draft_id: DraftId,
        item: IssueId,
        split: RenderedDraft,
        *,
        brief: Brief,
        finished: Finished,
        verified: VerifiedDraft | None,
    ) -> None:
        """Log the finished text of the draft, or why there is none."""
        texts = () if split.text is None else (self._make_stored_text(split.text, item),)
        needs_model = brief.wish is not None and verified is None
        report = CrewReported(
            draft_id,
            item,
            split.engine,
            report=None,
            body=texts[0].id if texts else None,
            cites=(item, *split.cites),
            trouble=finished.trouble,
            fault=split.fault or (None if texts or needs_model else CrewFault.EMPTY),
            flaws=split.flaws if split.fault else (),
            agent=finished.agent if split.fault else "",
        )
        is_whole_answer = not (brief.wish or (finished.proposal and finished.proposal.lines_read))
        closes_plan = is_whole_answer and should_close_plan(report, verified, self._build_audience(item))
        await self._log_report(replace(report, closes_plan=closes_plan), texts)
