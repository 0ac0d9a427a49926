"""Posts a crew's request as a job for the agent of a profile."""

from collections.abc import Awaitable, Callable
from contextlib import ExitStack
from copy import replace
from dataclasses import dataclass
from functools import partial
from itertools import count

from bot.basics.errors import Outage
from bot.basics.vocabulary import OPERATOR, IssueId
from bot.crews import port
from bot.crews.brief import Brief
from bot.crews.coding_agent import run_coding_agent
from bot.crews.due_steps import build_crew_result
from bot.features.plans.drafts.by_agent.steps import ReadingSteps
from bot.features.plans.drafts.table import Draft, DraftStage
from bot.features.plans.suggestions.candidate_authors import AuthorScreen
from bot.orchestrator.inputs.name_lookup import list_served_owners
from bot.orchestrator.jobs.job import Job, Readiness
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.draft import CrewFault, DraftAuthorKind
from bot.record.readings import DRAFTING_KIND, ReadingJob, ReadingResult
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.work.requests import list_split_requests


@dataclass(frozen=True, slots=True, kw_only=True)
class AgentDrafting:
    """One request of a crew that the agent of ``profile`` answers. It gets no checkout and no file."""

    draft: Draft
    profile: str
    context: WorkerContext
    log_stage: Callable[[DraftStage], Awaitable[None]]
    check_brief: Callable[[], object]
    """Raises NoDraft if what the brief has may not be shown any more."""

    async def run(self, request: port.CrewRequest, stepped: Callable[[port.Step], None]) -> port.Finished:
        """Return the agent's result, or else the pairs with similar words and why the agent has found none."""
        brief = await self._remove_words_of_outsiders(request)
        if brief is None:
            return build_crew_result((), request.brief, None, CrewFault.UNAPPROVED)
        await self.log_stage(DraftStage.AGENT_WAITING)
        steps = self._build_steps(request)
        posting = ExitStack()

        async def ask_agent(prompt: str) -> ReadingResult:
            self.check_brief()
            if not steps.has_input:
                posting.enter_context(steps.post())
            return await steps.ask_agent(lambda _: prompt)

        with posting:
            finished = await run_coding_agent(replace(request, brief=brief), ask_agent, stepped)
        if finished.engine is not DraftAuthorKind.CREW:  # Comparing words may use all of them.
            finished = build_crew_result((), request.brief, finished.trouble, finished.fault)
        return replace(finished, agent=self.profile)

    def _build_steps(self, request: port.CrewRequest) -> ReadingSteps:
        draft = self.draft
        is_from_terminal = bool(draft.agent) and draft.by.by == OPERATOR
        job = Job(
            kind=DRAFTING_KIND,
            subject=request.draft,
            item=draft.item,
            owners=(self.profile,),
            repos=frozenset([draft.item.repo, *(work.item.repo for work in request.brief.work)]),
            needs_grant=True,
            is_personal=True,
            readiness=Readiness.RESERVED if is_from_terminal else Readiness.READY,
            version=str(len(draft.steps)),
        )
        reading = ReadingJob(
            name=request.draft,
            profile=self.profile,
            item=str(get_issue_ref(self.context.state, draft.item)),
            checkouts=(),
            files=(),
            shareable_repositories=(),
        )
        return ReadingSteps(
            job,
            lambda _: reading,
            self.context,
            partial(self.log_stage, DraftStage.AGENT_READING),
            partial(list_split_requests, draft.item, draft.by, draft.at),
            # The command that allows a request would also start agents on the plan's issues.
            waits_for_consent=False,
        )

    async def _remove_words_of_outsiders(self, request: port.CrewRequest) -> Brief | None:
        """Return the brief without the unapproved words of outsiders, or None if the plan has such words.

        A crew's model can only answer, but an agent can run commands. So a merge does not count as an approval here:
        the author can still edit the title and the description.
        """
        brief = request.brief
        trusted = await self._keep_trusted([brief.target, *(work.item for work in brief.work)], request)
        if brief.target not in trusted:
            return None
        facts = (work if work.item in trusted else replace(work, title="", body="") for work in brief.work)
        return replace(brief, work=tuple(facts))

    async def _keep_trusted(self, items: list[IssueId], request: port.CrewRequest) -> set[IssueId]:
        context = self.context
        state = context.state
        screen = AuthorScreen(state, context.send)
        own_items = [item for item in items if _is_in_own_repository(item, self.draft.item, state)]
        failures = count()
        while True:
            try:
                return {item for item in own_items if await screen.is_trusted(item)}
            except Outage as outage:
                retry = context.postpone_work(f"draft {request.draft}", str(outage), next(failures))
                await context.wait_for_retry(retry)


def _is_in_own_repository(item: IssueId, plan: IssueId, state: State) -> bool:
    """Return whether rights in the repository of ``item`` count. A stranger has all rights in their own."""
    if item not in state.items or (repository := state.repositories[item.repo]).installation is None:
        return False
    is_of_plans_owner = repository.snapshot.owner == state.repositories[plan.repo].snapshot.owner
    return is_of_plans_owner or repository.snapshot.name.owner.casefold() in list_served_owners(state)
