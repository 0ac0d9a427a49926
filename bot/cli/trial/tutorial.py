"""Does what the reader of the tutorial does, and checks what each step leads to."""

import asyncio
from collections.abc import Callable, Coroutine
from contextlib import AsyncExitStack, aclosing
from copy import replace

from bot.basics.errors import Outage
from bot.basics.vocabulary import DraftId, IssueId, Language, RepoName
from bot.cli.admin.serve import prepare_settings, start_bot
from bot.cli.agents.local_jobs import LocalJobs, connect_as_operator
from bot.cli.agents.run import open_side_runner
from bot.cli.output.formatting import strip_github_markup
from bot.cli.plans.drafting import send_to_running_bot
from bot.cli.trial.preparation import TrialInstallation
from bot.features.agents.plan_files.arguments import TypedPlan, TypedPlanConfirmed
from bot.features.agents.plan_files.operations import PREVIEW_TYPED, WRITE_TYPED
from bot.features.agents.runs.operations import TOGETHER
from bot.features.agents.runs.turn import Turn, TurnCause
from bot.features.agents.runs.turns.texts import render_turn_with_mover
from bot.features.agents.tools.operations import ANSWER
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.stage.position import PlanCondition, PlanPosition
from bot.features.oversight.preflight.operations import CHECK
from bot.features.oversight.review.builder import describe_review
from bot.features.oversight.review.data import Review
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.pulls.merging.operations import CLOSE_OPERATION, LIST_OPERATION, REQUEST_OPERATION
from bot.features.pulls.merging.request.arguments import ClosePlan, ListMerge, MergeList, RequestMerge, ShownPull
from bot.findings.kinds import Verdict
from bot.lab.runs.lab import PROFILE
from bot.orchestrator.say.audience import Audience
from bot.runner.agents.profiles import build_profile_loader, load_profile
from bot.runner.profiles.enrolment import enroll_profile
from bot.runner_api.agent_tools import Answer
from bot.runner_api.preflight.report import PreflightRequest
from bot.runner_api.runs import Together
from bot.state.feature_tables.merges import MergeStage
from bot.state.views import get_issue_ref
from bot.system.tasks import cancel_and_wait

POLL_INTERVAL_SECONDS = 0.5
GITHUB_INTERVAL_SECONDS = 10
"""The pause before a question to the bot is repeated, if it asks GitHub for the answer."""
_DEAD_ENDS = (TurnCause.GIVEN_BACK, TurnCause.STOPPED, TurnCause.PAUSED, TurnCause.BASE)
"""The turns after which the tutorial cannot go on, so that nobody needs to wait for the deadline."""


class Tutorial:
    """Each step returns what it has seen, or raises an EcosError. The caller gives it a deadline."""

    def __init__(self, stack: AsyncExitStack) -> None:
        self._stack = stack
        """Closing it stops the runner and the bot."""
        self._plan = ""
        self._chart_issue = ""
        """The issue with the question and the mistake."""
        self._workers: list[asyncio.Task[None]] = []
        self._merge_notes: list[str] = []

    async def start_ecos(self, installation: TrialInstallation) -> str:
        self._names = installation.names
        self._example = installation.example
        self._environment = installation.environment
        settings = replace(prepare_settings(self._environment, None), is_trial=True)
        replica = await self._stack.enter_async_context(start_bot(settings))
        self._bot = replica.bot
        self._operator = await self._stack.enter_async_context(aclosing(connect_as_operator(self._environment)))
        await self._wait_for(lambda: all(map(self._is_read, self._names)))
        await enroll_profile(self._operator, load_profile(PROFILE, None, self._environment), print)
        self._start_worker(LocalJobs(self._environment, print).run())
        return "ecos has read both repositories"

    async def propose_issues(self) -> str:
        typed = TypedPlan(self._example["sentence"], tuple(map(str, self._names)))
        answer = await self._operator.call_with_retry(PREVIEW_TYPED, typed)
        if answer.preview is None:
            raise Outage(answer.problem)
        self._plan = await self._operator.call(WRITE_TYPED, TypedPlanConfirmed(typed, answer.preview))
        await self._wait_for(self._find_plan)
        await self._send_command("split", self._plan)
        draft = await self._wait_for(self._find_draft)
        if fault := OPEN_DRAFTS.of(self._bot.state)[draft].fault:
            raise Outage(f"The scripted agent has not written the draft ({fault.value}): {self._plan} says why.")
        return f"{self._plan} has the sentence, and the agent's draft"

    async def approve(self) -> str:
        await self._operator.call_with_retry(CHECK, PreflightRequest(self._plan))
        await self._operator.call_with_retry(TOGETHER, Together(self._plan, True))
        await self._send_command("approve", await self._wait_for(self._find_draft))
        count = len(self._example["issues"])
        await self._wait_for(lambda: (position := self._find_position()) and position.counts.total == count)
        return f"{count} issues are filed"

    async def run_agent(self) -> str:
        load = build_profile_loader(PROFILE, None, self._environment)
        # An interrupted trial may have left issues, so the runner gets only this plan.
        runner = await self._stack.enter_async_context(open_side_runner(self._environment, load, self._plan))
        self._start_worker(runner.run())
        await self._wait_for(lambda: (position := self._find_position()) and position.counts.ready)
        return "the first issue is tested, and has a pull request"

    async def wait_for_question(self) -> str:
        turns = await self._wait_for(lambda: [turn for turn in self._list_turns() if turn.cause is TurnCause.QUESTION])
        issue = get_issue_ref(self._bot.state, turns[0].item)
        if issue is None or issue.repo != self._names[1]:
            raise Outage(self.describe_wait())
        self._chart_issue = str(issue)
        return f"the library's work is pushed, and the agent asks a question in {issue}"

    async def answer_question(self) -> str:
        await self._operator.call(ANSWER, Answer(self._chart_issue, "Kilograms, with one decimal."))
        review = await self._wait_for(self._find_review)
        return f"{' and '.join(pull.item.name for pull in review.pull_requests)} are ready for review"

    async def review(self) -> str:
        await self._wait_for(lambda: Verdict.WORTH_A_LOOK in self._collect_verdicts())
        await self._send_command("repair", self._chart_issue, "Keep the width at 40.")
        await self._wait_for(lambda: self._collect_verdicts() == {Verdict.NOTHING_FOUND})
        return "ecos has found the changed test, and the agent has put it back"

    async def merge(self) -> str:
        listed = await self._wait_for_merge_list(
            ListMerge(self._plan), lambda listed: len(listed.pulls) == len(self._names)
        )
        shown = tuple(ShownPull(row.item, row.head, row.base, row.tester, row.gap, row.trial) for row in listed.pulls)
        await self._operator.call(REQUEST_OPERATION, RequestMerge(self._plan, shown, listed_at=listed.listed_at))
        ended = await self._wait_for_merge_list(
            ListMerge(self._plan, only_request=True), lambda progress: not progress.is_running
        )
        outcome = self.describe_wait()
        if {row.stage for row in ended.request} != {MergeStage.MERGED}:
            raise Outage(outcome)
        self._merge_notes.clear()
        return outcome

    async def close_plan(self) -> str:
        await self._wait_for(lambda: not self._list_turns())
        await self._operator.call_with_retry(CLOSE_OPERATION, ClosePlan(self._plan, 0))
        plan = await self._wait_for(self._find_plan)
        await self._wait_for(lambda: not self._build_audience().work.is_open(plan))
        return f"{self._plan} and its issues are closed"

    def describe_wait(self) -> str:
        """Say how far the merge is, or else whose turn it is at each issue."""
        audience = self._build_audience()
        turns = (str(render_turn_with_mover(turn, audience, Language.ENGLISH)) for turn in self._list_turns())
        return strip_github_markup(" ".join(self._merge_notes or turns)).replace("\n", " ")

    def _start_worker(self, work: Coroutine[None, None, None]) -> None:
        worker = asyncio.create_task(work)
        self._workers.append(worker)
        self._stack.push_async_callback(cancel_and_wait, worker, repeat_seconds=10)

    async def _wait_for[T](self, find: Callable[[], T | None]) -> T:
        while not (result := find()):
            for worker in filter(asyncio.Task.done, self._workers):
                worker.result()
            if any(turn.cause in _DEAD_ENDS for turn in self._list_turns()):
                raise Outage(self.describe_wait())
            await asyncio.sleep(POLL_INTERVAL_SECONDS)
        return result

    async def _wait_for_merge_list(self, request: ListMerge, is_awaited: Callable[[MergeList], bool]) -> MergeList:
        while True:
            listed = await self._operator.call_with_retry(LIST_OPERATION, request)
            self._merge_notes = [f"{row.item} {row.note}" for row in listed.request or listed.left_out]
            if is_awaited(listed):
                return listed
            await asyncio.sleep(POLL_INTERVAL_SECONDS if request.only_request else GITHUB_INTERVAL_SECONDS)

    async def _send_command(self, *words: str) -> None:
        reply = await asyncio.to_thread(send_to_running_bot, self._environment, words)
        if not reply["ok"]:
            raise Outage(strip_github_markup(reply["message"]))

    def _is_read(self, name: RepoName) -> bool:
        repository = self._bot.state.resolve_repository_name(name)
        return repository is not None and not self._bot.replica.freshness.explain_staleness(repository.snapshot.id)

    def _build_audience(self) -> Audience:
        ports = self._bot.calls.ports
        return Audience(self._bot.state, ports.history.get_text, self._bot.settings.github_url, now=ports.now())

    def _build_finder(self) -> StepFinder:
        return StepFinder(self._build_audience(), self._bot.runs.collect_live_facts())

    def _find_plan(self) -> IssueId | None:
        state = self._bot.state
        return next((item for item in state.items if str(get_issue_ref(state, item)) == self._plan), None)

    def _find_position(self) -> PlanPosition | None:
        plan = self._find_plan()
        return self._build_finder().stages.find_position(plan) if plan else None

    def _find_draft(self) -> DraftId | None:
        position = self._find_position()
        return position.proposal if position else None

    def _list_turns(self) -> list[Turn]:
        plan = self._find_plan()
        return self._build_finder().list_turns(plan) if plan else []

    def _find_review(self) -> Review | None:
        """Return the plan's review once all its work is there, and ecos has read each push."""
        plan = self._find_plan()
        position = self._find_position()
        if plan is None or position is None or position.condition is not PlanCondition.REVIEW:
            return None
        review = describe_review(plan, self._build_audience(), Language.ENGLISH, self._bot.runs.collect_live_facts())
        return None if review.missing or any(pull.has_unread_push for pull in review.pull_requests) else review

    def _collect_verdicts(self) -> set[Verdict]:
        review = self._find_review()
        return {row.verdict.result for row in review.verdicts} if review else set()
