"""Handles the API operations on runs, or hands them to the modules beside this one."""

from copy import replace as replace_fields
from functools import partial

from bot.api.at_leader import LeaderHandlers
from bot.api.caller import Caller, build_caller
from bot.api.calls import Calls
from bot.api.staleness import SLOW_OPERATION_WAIT_SECONDS
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import Index, IssueId
from bot.features.agents.claims.inbounds import AgentChanged
from bot.features.agents.runs import rules
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.consent.facts import build_consent_call
from bot.features.agents.runs.facts import BaseCalled, LimitsCalled
from bot.features.agents.runs.service import consent, drops, listing, requesting, reviews, workflows
from bot.features.agents.runs.service.activities import list_running_programs, select_cut_off_items
from bot.features.agents.runs.service.agent_callers import (
    build_agent_caller,
    build_agent_caller_for_dry_run,
    require_registered_profile,
    validate_profile_name,
)
from bot.features.agents.runs.service.competing_pulls import CompetingPulls
from bot.features.agents.runs.service.endings import AttemptEnder
from bot.features.agents.runs.service.heartbeats import HeartbeatHandler
from bot.features.agents.runs.service.jobs.leasing import JobService
from bot.features.agents.runs.service.known_runners import TIME_TO_CONNECT, RunnerSighting
from bot.features.agents.runs.service.next_work import WorkDispatcher
from bot.features.agents.runs.service.reports import Report, ReportStore
from bot.features.agents.runs.service.restricted_caller import RestrictedCaller
from bot.features.agents.runs.service.siblings import list_private_dependencies, list_siblings
from bot.features.agents.runs.service.starting import AttemptStarter
from bot.features.agents.runs.service.transcript_chunks import receive_chunk
from bot.features.agents.runs.service.units import convert_limits_to_settings
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.agents.runs.turns.pin_test_installs import ComingTestInstalls
from bot.features.agents.runs.turns.progress import ProgressCache
from bot.features.agents.runs.workflows.arguments import ApproveWorkflowDiffs, ListWorkflowDiffs, WaitingDiff
from bot.features.agents.tools.service import ClaimTools
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import OPERATOR_GRANT, GrantIndex
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.jobs.job import JobView
from bot.orchestrator.runtime.freshness import StalenessSummary
from bot.record.clients import AgentAttemptEnding, ApiTokenGrant
from bot.record.policy import Agent
from bot.runner_api import drops as drop_types
from bot.runner_api import inspection, run_listing, siblings
from bot.runner_api import pins as pin_arguments
from bot.runner_api import runs as types
from bot.runner_api.agent_tools import Context, ContextReport
from bot.runner_api.consent import Allow, AllowResult, CheckPushes, CheckWords, ReadContext
from bot.runner_api.jobs import ReportJob, ReportResult, TakeJob, TakeResult
from bot.runner_api.reviews import BeginReview, ReportReview, ReviewAllowance
from bot.state.feature_tables.accounts import find_booking
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.consent import list_request_waits
from bot.state.feature_tables.run_requests import RunRequest
from bot.state.visibility import may_readers_know
from bot.work.named_people import NamedPeople
from bot.work.runnable import is_plan, list_issues_to_run


class RunService:
    """The handlers of the ``runs.*`` operations, with which runners get work and report on their attempts."""

    def __init__(
        self, calls: Calls, tools: ClaimTools, tokens: GrantIndex, group: ReplicaGroup, leader: LeaderHandlers
    ) -> None:
        self._calls = calls
        starter = AttemptStarter(calls, tools.backlog)
        self._dispatcher = WorkDispatcher(starter, tools.backlog, tokens)
        self._runner_calls = starter.runner_calls
        self._build_issue_context = tools.get_issue_context
        self._stale_work = tools.backlog.stale_work
        self.on_entry_folded = starter.conflict_poller.on_entry_folded
        self.jobs = JobService(calls, self._runner_calls)
        self._take_job_at_leader = leader.wrap("runs.take_job", TakeJob, TakeResult, self.jobs.take_job)
        self.report_job = leader.wrap("runs.report_job", ReportJob, ReportResult, self.jobs.report_job)
        self.reports = ReportStore()
        broadcast_report = group.register_broadcast("runs.report", Report, self.reports.put)
        self._screening = tools.backlog.screening
        self._progress = ProgressCache()
        self._test_installs = ComingTestInstalls(self.jobs.board)
        self.jobs.board.collect_live_facts = self.collect_live_facts
        self.known_runners = self._dispatcher.known_runners
        self.known_runners.share = group.register_broadcast("runs.sighting", RunnerSighting, self._store_sighting)
        competing_pulls = CompetingPulls()
        self.heartbeats = HeartbeatHandler(
            calls,
            self._runner_calls,
            stale_work=self._stale_work,
            issue_changes=starter.issue_changes,
            competing_pulls=competing_pulls,
            reports=self.reports,
            broadcast_report=broadcast_report,
        )
        self.ender = AttemptEnder(
            calls,
            self._runner_calls,
            known_runners=self.known_runners,
            competing_pulls=competing_pulls,
            broadcast_report=broadcast_report,
        )
        self._started_at = calls.ports.now()
        self.dashboard_url = ""
        """The address of this bot's dashboard, once it has one."""

    def _store_sighting(self, sighting: RunnerSighting) -> None:
        self.known_runners.store_sighting(sighting, self._calls.ports.now())

    def collect_live_facts(self) -> LiveFacts:
        """Return what this bot knows about turns beyond its log. Call this in the event loop."""
        now = self._calls.ports.now()
        view = JobView(self._calls.replica.state, self._calls.ports.history.get_text, now)
        return LiveFacts(
            runners=self.known_runners.list_connected(self._calls.replica.state, now),
            refused_runners=self.known_runners.list_refused(),
            rights=self._screening.copy_last_known_rights(),
            is_starting=0 <= now - self._started_at < TIME_TO_CONNECT,
            dashboard_url=self.dashboard_url,
            coming_trials=self._test_installs.list_pulls(view),
            cut_off_items=select_cut_off_items(list_running_programs(view.state, self.reports, self.jobs.board)),
        )

    async def drop_issue(self, caller: Caller, params: drop_types.DropIssue) -> drop_types.DropPreview:
        return await drops.drop_issue(self._calls, caller, params)

    async def follow_drop(self, caller: Caller, params: drop_types.FollowDrop) -> drop_types.DropProgress:
        return drops.describe_progress(caller, params)

    async def list_workflow_diffs(self, caller: Caller, params: ListWorkflowDiffs) -> tuple[WaitingDiff, ...]:
        return workflows.list_diffs(caller, params)

    async def approve_workflow_diffs(self, caller: Caller, params: ApproveWorkflowDiffs) -> int:
        return await workflows.approve_diffs(self._calls, caller, params)

    async def enroll_profile(self, caller: Caller, params: types.Enroll) -> str:
        """Register a profile as an agent, and return its name. An agent that already exists keeps its rights."""
        if find_agent_by_name(validate_profile_name(params.profile), caller.state) is None:
            await self._calls.submit_and_await_decision(AgentChanged(params.profile, Agent(params.profile)))
        return params.profile

    async def is_plan(self, caller: Caller, params: inspection.IsPlan) -> bool:
        """Return whether the named item is a plan rather than a single issue.

        A runner asks only once, so that a plan whose parts are removed never becomes its work.
        """
        item = await self._resolve_item_when_fresh(caller, params.item)
        return is_plan(item, caller.build_work_model())

    async def inspect_issues(self, caller: Caller, params: inspection.Inspect) -> inspection.InspectionResult:
        """Describe what the named issue, or each issue of the named plan, lacks before an agent may take it."""
        item = await self._resolve_item_when_fresh(caller, params.item)
        issues = list_issues_to_run(item, caller.build_work_model())
        candidates = [await requesting.describe_candidate(caller, issue) for issue in issues]
        return inspection.InspectionResult(caller.state.policy.agent_rules.runner_label, tuple(candidates))

    async def _resolve_item_when_fresh(self, caller: Caller, reference: str) -> IssueId:
        """Resolve a reference to an item once ecos has caught up with GitHub, since the item may be new.

        Raises UserMistake or Outage.
        """

        def check_staleness() -> StalenessSummary | None:
            try:
                return self._stale_work.check_plan(caller, caller.resolve_item(reference))
            except UserMistake:
                return self._stale_work.check_plan(caller, None)

        staleness = await self._stale_work.wait_until_fresh(check_staleness, SLOW_OPERATION_WAIT_SECONDS)
        if staleness and not staleness.is_lasting:
            raise Outage(f"{staleness.message} Try again in a minute")
        return caller.resolve_item(reference)

    async def request_run(self, caller: Caller, params: types.Request) -> str:
        """Record the operator's request to run an issue, and return the issue's name. Only the terminal may
        call this.
        """
        item = caller.resolve_item(params.item)
        request = RunRequest(DASHBOARD_OPERATOR, params.profile and require_registered_profile(caller, params.profile))
        await requesting.request_run(self._calls, caller, item, request, params.approved)
        return str(caller.format_item_name(item))

    async def allow_work(self, caller: Caller, params: Allow) -> AllowResult:
        """Record that the operator allows work on an item. Only the terminal may call this."""
        call = build_consent_call(caller.resolve_item(params.item), DASHBOARD_OPERATOR, caller.build_work_model())
        waits = [wait for wait in list_request_waits(caller.state) if wait.item in (call.item, *call.parts)]
        await self._calls.submit_and_await_decision(call)
        staying = {taker.agent for taker in self.jobs.board.takers if taker.stays}
        runners = self.known_runners.list_connected(caller.state, caller.ports.now())
        connected = {
            runner.profile
            for runner in runners
            if waits and runner.profile in staying and not (runner.plan or runner.issue)
            if all(wait.profile == runner.profile and runner.works_in(wait.item.repo) for wait in waits)
        }
        requesters = {wait.by.login or "an unknown account" for wait in waits}
        return AllowResult(tuple(sorted(requesters)), tuple(sorted(connected)))

    async def check_pushes(self, caller: Caller, params: CheckPushes) -> str:
        return await consent.check_pushes(self._calls, await build_agent_caller(caller, params.profile), params)

    async def read_context_for_prompt(self, caller: Caller, params: ReadContext) -> ContextReport:
        """Return the context as the token of the attempt's agent sees it."""
        profile = (await build_agent_caller(caller, params.profile)).holder.agent
        booking = find_booking(profile, Index(params.token), caller.state)
        if booking is None:
            raise UserMistake("this attempt has ended")
        grant = ApiTokenGrant(profile, agent=True, instance=booking.slot, only=booking.item)
        agent = await build_caller(grant, caller.access, caller.ports)
        restricted = RestrictedCaller.restrict(agent, self._find_named_people(agent, booking.item))
        return await self._build_issue_context(agent, Context(params.item, types.MAX_CONTEXT_CHARS), restricted)

    async def read_context_for_agent(self, caller: Caller, params: Context) -> ContextReport:
        """Handle the tool ``context``. A runner's agent gets no words that would have kept it from starting."""
        if (issue := caller.grant.only) is None:
            return await self._build_issue_context(caller, params, caller)
        people = self._find_named_people(caller, issue)
        restricted = RestrictedCaller.restrict(caller, people)
        reader = caller if caller.resolve_item(params.item) == issue else restricted
        # Reading the comments records who has written them.
        report = await self._build_issue_context(reader, params, restricted)
        await consent.refuse_unallowed_words(caller, issue, people)
        return report

    def _find_named_people(self, caller: Caller, issue: IssueId) -> NamedPeople | None:
        runners = self.known_runners.list_connected(caller.state, caller.ports.now())
        return consent.find_named_people(issue, caller.state, runners)

    async def check_words(self, caller: Caller, params: CheckWords) -> str:
        return await consent.check_words(self._calls, await build_agent_caller(caller, params.profile), params)

    async def set_run_together(self, caller: Caller, params: types.Together) -> str:
        """Record whether the issues of a plan run together, and return the plan's name. Only the terminal may
        call this.
        """
        plan = caller.resolve_item(params.plan)
        await requesting.set_run_together(self._calls, caller, plan, DASHBOARD_OPERATOR, params.together)
        return str(caller.format_item_name(plan))

    async def get_next_attempt(self, caller: Caller, params: types.Next) -> types.NextResult:
        """Start or resume an attempt in the caller's slot and return its spec, or say why there is no work."""
        slot = await build_agent_caller(caller, params.profile, f"{params.runner}-{params.slot}")
        result = await self._dispatcher.wait_for_attempt(slot, params)
        if result.job and (booking := find_booking(slot.holder.agent, Index(result.job.token), slot.state)):
            self.reports.note_start(booking.item)
        return result

    async def preview_attempts(self, caller: Caller, params: types.Next) -> types.DryRunResult:
        """Return the attempts that a runner would start, each with the context that its agent would get. Nothing
        is started.
        """
        caller = await build_agent_caller_for_dry_run(caller, params.profile)
        await self._stale_work.wait_until_fresh(partial(self._dispatcher.find_staleness, caller, params))
        preview = await self._dispatcher.preview_attempts(caller, params)
        contexts = []
        for spec in preview.jobs:
            agent = _build_issue_scoped_caller(caller, spec)
            restricted = RestrictedCaller.restrict(agent, consent.read_named_people(params.works_for))
            request = Context(spec.item, types.MAX_CONTEXT_CHARS)
            contexts.append({**await self._build_issue_context(agent, request, restricted)})
        return types.DryRunResult(preview.jobs, preview.message, tuple(contexts))

    async def list_runs(self, caller: Caller, params: run_listing.List) -> run_listing.RunListing:
        can_go_on = self._progress.can_work_go_on(caller.build_work_model(), self.collect_live_facts())
        return listing.build_listing(caller, params, self.known_runners, self.reports, can_go_on)

    async def list_sibling_repositories(
        self, caller: Caller, params: siblings.ListSiblings
    ) -> siblings.SiblingRepositories:
        return await list_siblings(await build_agent_caller_for_dry_run(caller, params.profile), params)

    async def list_private_dependencies(
        self, caller: Caller, params: pin_arguments.ListPrivateDependencies
    ) -> tuple[pin_arguments.PrivateDependency, ...]:
        return await list_private_dependencies(await build_agent_caller_for_dry_run(caller, params.profile), params)

    async def take_job(self, caller: Caller, params: TakeJob) -> TakeResult:
        # A runner makes this call also while it tests a base, and so asks for no attempt.
        for profile in params.profiles:
            self.note_sign_of_life(caller, profile.name, params.runner)
        return await self._take_job_at_leader(caller, params)

    def note_sign_of_life(self, caller: Caller, profile: str, runner: str | None = None) -> None:
        agent = profile if caller.grant == OPERATOR_GRANT else caller.grant.name
        self.known_runners.note_sign_of_life(agent, runner, caller.ports.now())

    async def begin_review(self, caller: Caller, params: BeginReview) -> ReviewAllowance:
        caller = await build_agent_caller(caller, params.profile)
        if caller.for_terminal:  # So that the operator can pause and limit a reviewer without a runner.
            await self.enroll_profile(caller, types.Enroll(params.reviewer))
        return await reviews.begin_review(self._runner_calls, caller, params)

    async def record_review_use(self, caller: Caller, params: ReportReview) -> bool:
        caller = await build_agent_caller(caller, params.profile)
        return await reviews.record_review_use(self._runner_calls, caller, params)

    async def append_transcript(self, caller: Caller, params: types.AppendTranscript) -> bool:
        caller = await build_agent_caller(caller, params.profile)
        store = self.reports.transcripts
        return store is not None and receive_chunk(store, caller, params)

    async def record_base_result(self, caller: Caller, params: types.BaseReport) -> bool:
        """Record whether the base branch of a repository in backoff passed, and return whether the backoff
        still applies.
        """
        caller = await build_agent_caller(caller, params.profile)
        repo = await caller.access.resolve_repository(caller.grant, params.repository)
        failure = AgentAttemptEnding(params.failure) if params.failure else None
        await self._runner_calls.submit(BaseCalled(caller.holder.agent, params.runner, repo, failure))
        budget = build_budget(caller.holder.agent, caller.state, caller.ports.now())
        return budget.find_backoff(params.runner, repo) is not None

    async def set_limits(self, caller: Caller, params: run_listing.Set) -> run_listing.ProfileRow:
        """Change the limits of a profile, or pause or resume it, and return its updated row."""
        by_agent = caller.grant != OPERATOR_GRANT
        profile = caller.holder.agent if by_agent else require_registered_profile(caller, params.profile)
        call = LimitsCalled(profile, convert_limits_to_settings(params.limits), params.unset, params.paused, by_agent)
        if not rules.decide_limits_change(call, caller.state, caller.ports.now()):
            raise UserMistake(
                "an agent's token can only lower limits and pause: "
                "raise a limit or end a person's pause on the machine of ecos"
            )
        await self._calls.submit_and_await_decision(call)
        return listing.build_profile_row(caller, profile, self.known_runners)


def _build_issue_scoped_caller(caller: Caller, spec: types.AttemptSpec) -> Caller:
    """Return a caller with the rights that the token for the attempt's issue would give.

    The agent need not be registered yet.
    """
    item = caller.resolve_item(spec.item)
    state = caller.state
    sees = frozenset(repo for repo in caller.sees if may_readers_know(state, repo, item.repo))
    grant = ApiTokenGrant(caller.holder.agent, agent=True, only=item)
    return replace_fields(caller, grant=grant, sees=sees, works=caller.works & sees)
