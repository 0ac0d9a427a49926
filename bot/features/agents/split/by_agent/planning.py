"""Has an agent make the draft of one split, and sends an invalid answer back once."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from copy import replace
from dataclasses import dataclass
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import DraftId, RepoId, Visibility
from bot.crews.brief import Brief
from bot.crews.coding_agent import CORRECTABLE_FAULTS, render_repair_request
from bot.crews.due_steps import MAX_ERROR_LENGTH
from bot.crews.port import Finished
from bot.crews.serialization import MalformedJson
from bot.crews.split.due_steps import SplitRole, dump_prompt_json
from bot.crews.split.planner_task import number_lines, parse_planner_answer
from bot.crews.split_draft import SplitDraft
from bot.features.agents.split.by_agent import material, prompt
from bot.features.agents.split.by_agent.planning_job import build_planning_job
from bot.features.agents.split.lookups import SplitLookups
from bot.features.agents.split.open_lines import map_open_lines_to_starts
from bot.features.agents.split_drafts.names import list_destination_repos, resolve_repository_field
from bot.features.agents.split_drafts.passages.whole_plan import read_whole_plan
from bot.features.plans.drafts.by_agent.steps import CoveredRepos, ReadingSteps
from bot.features.plans.drafts.table import Draft, DraftStage
from bot.features.plans.drafts.writers.draft_writer import build_item_audience
from bot.orchestrator.jobs.job import Readiness
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault, DraftAuthorKind
from bot.record.readings import InputFile, ReadingJob, ReadingResult
from bot.state.views import get_issue_ref
from bot.state.visibility import may_show_code
from bot.text.plain import to_plain_line
from bot.work.checkouts import name_checkouts
from bot.work.plan_feedback import map_commits_for_planner
from bot.work.requests import list_split_requests

_PromptRenderer = Callable[[SplitDraft | None, str, CoveredRepos], str]
"""Renders the prompt with the last draft and its correction."""


@dataclass(frozen=True, slots=True, kw_only=True)
class AgentPlanning:
    """One split that the agent of ``profile`` plans."""

    draft: DraftId
    profile: str
    brief: Brief
    lookups: SplitLookups
    context: WorkerContext
    log_step: Callable[[str, str], Awaitable[None]]
    """Logs a step of the draft, by its name and its text. Raises NoDraft if the brief may not be shown any more."""

    @property
    def _audience(self) -> Audience:
        return build_item_audience(self.brief.target, self.context)

    async def make_draft(self, draft: Draft, *, is_from_terminal: bool) -> Finished:
        """Return the agent's draft, which is not verified yet, or why there is none."""
        wanted = material.list_wanted_repositories(self.brief, self._audience)
        repos_at_work = [issue.id.repo for issue in self.brief.issues_at_work]
        repos = self.lookups.code_tools.admit_checkouts([*wanted, *repos_at_work])
        reading = await self._build_reading(repos)
        open_lines = await self.context.run_in_thread(partial(_number_open_lines, self.brief, self._audience))
        surroundings = await self.lookups.describe_surroundings(self.brief, repos)

        def render_prompt(last: SplitDraft | None, correction: str, covered: CoveredRepos) -> str:
            brief = replace(self.brief, work=tuple(work for work in self.brief.work if work.item.repo in covered))
            data = {"open_lines": open_lines, "checkouts": self._describe_checkouts(reading, covered)}
            return prompt.render_agent_prompt(brief, data | surroundings.describe(covered), last, correction)

        await self.log_step(DraftStage.AGENT_WAITING, self.profile)
        on_taken = partial(self.log_step, DraftStage.AGENT_READING, self.profile)
        job = replace(
            build_planning_job(self.profile),
            subject=self.draft,
            item=self.brief.target,
            repos=frozenset([self.brief.target.repo, *repos, *repos_at_work]),
            readiness=Readiness.RESERVED if is_from_terminal else Readiness.READY,
        )
        list_requests = partial(list_split_requests, draft.item, draft.by, draft.at)
        steps = ReadingSteps(job, partial(self._limit_reading, reading), self.context, on_taken, list_requests)
        with steps.post():
            split_draft, result = await self._ask_and_correct(steps, render_prompt)
        missing = [repo for repo in repos if repo in result.missing_checkouts]
        self.lookups.code_tools.unavailable_repos.update(missing)
        await self.lookups.code_tools.detect_missing_bases(repos if result.fault is CrewFault.NO_CHECKOUT else missing)
        trouble = to_plain_line(result.detail, MAX_ERROR_LENGTH) or None
        if not all(map(self._may_readers_see, repos)):
            return Finished((), DraftAuthorKind.TEMPLATE, fault=CrewFault.UNGROUNDED)
        if split_draft is None:
            return Finished((), DraftAuthorKind.TEMPLATE, trouble, result.fault, agent=self.profile)
        self.lookups.code_tools.record_destinations(self._resolve_destinations(split_draft))
        await self.log_step(SplitRole.PLANNER, dump_prompt_json(split_draft))
        return Finished((), DraftAuthorKind.CREW, trouble, proposal=split_draft, agent=self.profile)

    def _resolve_destinations(self, split_draft: SplitDraft) -> set[RepoId]:
        audience = self._audience
        return {repo for issue in split_draft.issues for repo in resolve_repository_field(issue.repository, audience)}

    def _may_readers_see(self, repo: RepoId) -> bool:
        return may_show_code(self.context.state, repo, self.brief.target.repo)

    async def _build_reading(self, repos: Sequence[RepoId]) -> ReadingJob:
        state = self.context.state
        plan_file = InputFile(prompt.PLAN_FILE, number_lines(self.brief.text))
        commits = map_commits_for_planner(self.brief.target, state)
        checkouts = tuple(
            replace(checkout, commit=commits.get(RepoId(checkout.id), "")) for checkout in name_checkouts(repos, state)
        )
        return ReadingJob(
            name=self.draft,
            profile=self.profile,
            item=str(get_issue_ref(state, self.brief.target)),
            checkouts=checkouts,
            files=(plan_file, *await self._fetch_neighbours()),
            shareable_repositories=(),
        )

    def _limit_reading(self, reading: ReadingJob, covered: CoveredRepos) -> ReadingJob:
        repositories = self.context.state.repositories
        shareable = filter(self._may_readers_see, sorted(covered))
        names = tuple(str(repositories[repo].snapshot.name) for repo in shareable)
        return replace(reading, shareable_repositories=names)

    async def _fetch_neighbours(self) -> list[InputFile]:
        source = material.find_source_file(self.brief.target, self._audience)
        if source is None or not self._may_readers_see(source.repo):
            return []
        try:
            files = await material.fetch_neighbours(source, self.brief.text, self.context)
        except Outage:
            self.lookups.code_tools.unavailable_repos.add(source.repo)
            return []
        self.lookups.code_tools.seen_texts[source.repo] += (file.text for file in files)
        return files

    def _describe_checkouts(self, job: ReadingJob, covered: CoveredRepos) -> list[Mapping[str, object]]:
        return [
            {
                "repository": self._audience.render_repo_name(RepoId(checkout.id)),
                "folder": checkout.folder,
                **self.lookups.code_tools.build_privacy_warning(RepoId(checkout.id), covered),
            }
            for checkout in job.checkouts
        ]

    async def _ask_and_correct(
        self, steps: ReadingSteps, render_prompt: _PromptRenderer
    ) -> tuple[SplitDraft | None, ReadingResult]:
        """Return the agent's last readable draft, if there is one, and the result of its last run."""
        earlier = self.brief.wish.earlier if self.brief.wish else None
        first, result = await self._ask(steps, render_prompt, earlier, "")
        if result.fault in CORRECTABLE_FAULTS:
            correction = render_repair_request(result.answer, result.detail)
        elif first and (problems := await self.lookups.list_draft_problems(first, self.brief, steps.covered_repos)):
            correction = prompt.render_revision_request(problems)
        else:
            return first, result
        await self.log_step(DraftStage.AGENT_CORRECTING, self.profile)
        second, result = await self._ask(steps, render_prompt, first or earlier, correction)
        return second or first, result

    async def _ask(
        self, steps: ReadingSteps, render_prompt: _PromptRenderer, last: SplitDraft | None, correction: str
    ) -> tuple[SplitDraft | None, ReadingResult]:
        """Run the agent once. A draft is returned only once ecos knows which code it quotes."""
        result = await steps.ask_agent(partial(render_prompt, last, correction))
        if result.fault:
            return None, result
        try:
            split_draft = await self.context.run_in_thread(partial(parse_planner_answer, result.answer, last))
        except MalformedJson as error:
            return None, replace(result, fault=CrewFault.INVALID_ANSWER, detail=str(error))
        if self._may_reach_other_readers(split_draft):
            texts = _list_texts(split_draft) | _list_texts(
                await self.lookups.fix_paths(split_draft, steps.covered_repos)
            )
            search = await steps.find_quotes(tuple(sorted(texts)))
            if search.fault:
                return None, search
            self.lookups.code_tools.record_quotes(search.quotes)
        return replace(split_draft, lines_read=None), result

    def _may_reach_other_readers(self, split_draft: SplitDraft) -> bool:
        """Return whether ``split_draft`` may be shown to people who cannot see all that the agent could read."""
        audience = self._audience
        state = audience.state
        plan = self.brief.target
        named = self._resolve_destinations(split_draft)
        targets = [repo for repo in list_destination_repos(plan, audience, named) if repo in named]
        return any(
            state.repositories[target].snapshot.visibility is Visibility.PUBLIC
            or not may_show_code(state, source, target)
            for target in (plan.repo, *targets)
            # Local files may come from a repository that is not checked out.
            for source in filter(self._may_readers_see, state.repositories)
        )


def _number_open_lines(brief: Brief, audience: Audience) -> dict[str, str]:
    """Return the words of each open line after its number in the plan's text, since words can repeat."""
    whole = read_whole_plan(brief.target, audience)
    starts = map_open_lines_to_starts(brief, audience)
    prefixes = {line: f"{whole.find_line_at(start)}| " for line, start in starts.items()}
    return {line.id: prefixes.get(line.id, "") + line.words for line in brief.theory}


def _list_texts(split_draft: SplitDraft) -> set[str]:
    return {
        *(text for issue in split_draft.issues for text in (issue.title, issue.body, *issue.skills)),
        *(entry.why for entry in split_draft.left_out),
        *(dependency.why for dependency in split_draft.dependencies),
        *filter(None, [split_draft.reply, split_draft.title]),
    }
