"""Handles the API operations that runners call, such as asking for work, heartbeats and ending an attempt."""

from collections import deque
from contextlib import suppress
from copy import replace as replace_fields
from functools import partial

from bot.api.at_leader import LeaderHandlers
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.staleness import SLOW_OPERATION_WAIT_SECONDS
from bot.basics.errors import Outage, RequestParked, UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Index, IssueId
from bot.features.agents.claims.inbounds import AgentChanged
from bot.features.agents.runs import rules
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.bookings.metering import compute_log_interval, is_worth_logging
from bot.features.agents.runs.branches import is_runner_branch
from bot.features.agents.runs.consent.facts import build_consent_call
from bot.features.agents.runs.facts import BaseCalled, BeatCalled, EndCalled, LimitsCalled
from bot.features.agents.runs.push_facts import PushCalled
from bot.features.agents.runs.service import consent, drops, listing, requesting, reviews, workflows
from bot.features.agents.runs.service.activities import list_running_programs, select_cut_off_items
from bot.features.agents.runs.service.agent_callers import (
    build_agent_caller,
    build_agent_caller_for_dry_run,
    require_registered_profile,
    validate_profile_name,
)
from bot.features.agents.runs.service.commit_results import build_commit_result
from bot.features.agents.runs.service.interruptions import (
    explain_publishing_delay,
    find_interruption,
    find_stop_for_pending_merge,
)
from bot.features.agents.runs.service.jobs.leasing import JobService
from bot.features.agents.runs.service.known_runners import TIME_TO_CONNECT, RunnerSighting
from bot.features.agents.runs.service.late_remarks import LATE_REMARK_MESSAGE, has_late_remark
from bot.features.agents.runs.service.pull_lookups import fetch_pull_branch
from bot.features.agents.runs.service.pushed_commits import build_amended_proof, build_pushed_commit
from bot.features.agents.runs.service.questions import build_question_texts
from bot.features.agents.runs.service.reports import Report, ReportStore
from bot.features.agents.runs.service.siblings import list_private_dependencies, list_siblings
from bot.features.agents.runs.service.starting import AttemptStarter
from bot.features.agents.runs.service.transcript_chunks import receive_chunk
from bot.features.agents.runs.service.units import (
    compute_remaining,
    convert_dollars_to_cost,
    convert_limits_to_settings,
)
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.agents.runs.turns.progress import ProgressCache
from bot.features.agents.runs.turns.rehearsals import ComingRehearsals
from bot.features.agents.runs.workflows.arguments import ApproveWorkflowDiffs, ListWorkflowDiffs, WaitingDiff
from bot.features.agents.tools.service import ClaimTools
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import OPERATOR_GRANT, GrantIndex
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.jobs.job import JobView
from bot.orchestrator.runtime.freshness import StalenessSummary
from bot.record.clients import NOT_STARTED_ENDINGS, AgentAttemptEnding, ApiTokenGrant
from bot.record.policy import Agent
from bot.record.text import Text
from bot.runner_api import drops as drop_types
from bot.runner_api import pins as pin_arguments
from bot.runner_api import runs as types
from bot.runner_api.agent_tools import Context
from bot.runner_api.consent import Allow, AllowResult, CheckPushes, CheckWords
from bot.runner_api.jobs import ReportJob, ReportResult, TakeJob, TakeResult
from bot.runner_api.reviews import BeginReview, ReportReview, ReviewAllowance
from bot.runner_api.runs import describe_hold
from bot.state.feature_tables.accounts import find_booking
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.attempts import AGENT_RUNS, SetUpFault, find_attempt, find_intervention_reason
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, AttemptBooking
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.feature_tables.consent import list_request_waits
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS
from bot.state.feature_tables.run_requests import RunRequest
from bot.state.visibility import may_readers_know
from bot.work.reasons import WorkStatus
from bot.work.runnable import is_plan, list_issues_to_run


class RunService:
    """The handlers of the ``runs.*`` operations, with which runners get work and report on their attempts."""

    def __init__(
        self, calls: Calls, tools: ClaimTools, tokens: GrantIndex, group: ReplicaGroup, leader: LeaderHandlers
    ) -> None:
        self._calls = calls
        self._starter = AttemptStarter(calls, tools.backlog, tokens)
        self._runner_calls = self._starter.runner_calls
        self._build_issue_context = tools.get_issue_context
        self._stale_work = tools.backlog.stale_work
        self.on_entry_folded = self._starter.conflict_poller.on_entry_folded
        self.jobs = JobService(calls, self._runner_calls)
        self._take_job_at_leader = leader.wrap("runs.take_job", TakeJob, TakeResult, self.jobs.take_job)
        self.report_job = leader.wrap("runs.report_job", ReportJob, ReportResult, self.jobs.report_job)
        self.reports = ReportStore()
        self._broadcast_report = group.register_broadcast("runs.report", Report, self.reports.put)
        self._own_pulls = deque[tuple[IssueId, IssueId]](maxlen=1_000)
        self._screening = tools.backlog.screening
        self._progress = ProgressCache()
        self._rehearsals = ComingRehearsals(self.jobs.board)
        self.jobs.board.collect_live_facts = self.collect_live_facts
        self.known_runners = self._starter.known_runners
        self.known_runners.share = group.register_broadcast("runs.sighting", RunnerSighting, self._store_sighting)
        self._started_at = calls.ports.now()
        self.dashboard_url = ""
        """The address of this bot's dashboard, once it has one."""

    def _store_sighting(self, sighting: RunnerSighting) -> None:
        self._starter.known_runners.store_sighting(sighting, self._calls.ports.now())

    def collect_live_facts(self) -> LiveFacts:
        """Return what this bot knows about turns beyond its log. Call this in the event loop."""
        now = self._calls.ports.now()
        view = JobView(self._calls.replica.state, self._calls.ports.history.get_text, now)
        return LiveFacts(
            runners=self._starter.known_runners.list_connected(self._calls.replica.state, now),
            refused_runners=self.known_runners.list_refused(),
            rights=self._screening.copy_last_known_rights(),
            is_starting=0 <= now - self._started_at < TIME_TO_CONNECT,
            dashboard_url=self.dashboard_url,
            coming_trials=self._rehearsals.list_pulls(view),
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

    async def is_plan(self, caller: Caller, params: types.IsPlan) -> bool:
        """Return whether the named item is a plan rather than a single issue.

        A runner asks only once, so that a plan whose parts are removed never becomes its work.
        """
        item = await self._resolve_item_when_fresh(caller, params.item)
        return is_plan(item, caller.build_work_model())

    async def inspect_issues(self, caller: Caller, params: types.Inspect) -> types.InspectionResult:
        """Describe what the named issue, or each issue of the named plan, lacks before an agent may take it."""
        item = await self._resolve_item_when_fresh(caller, params.item)
        issues = list_issues_to_run(item, caller.build_work_model())
        candidates = [await requesting.describe_candidate(caller, issue) for issue in issues]
        return types.InspectionResult(caller.state.policy.agent_rules.runner_label, tuple(candidates))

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
        return AllowResult(tuple(sorted({wait.by.login or "an unknown account" for wait in waits})))

    async def check_pushes(self, caller: Caller, params: CheckPushes) -> str:
        return await consent.check_pushes(self._calls, await build_agent_caller(caller, params.profile), params)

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
        result = await self._starter.wait_for_attempt(slot, params)
        if result.job and (booking := find_booking(slot.holder.agent, Index(result.job.token), slot.state)):
            self.reports.note_start(booking.item)
        return result

    async def preview_attempts(self, caller: Caller, params: types.Next) -> types.DryRunResult:
        """Return the attempts that a runner would start, each with the context that its agent would get. Nothing
        is started.
        """
        caller = await build_agent_caller_for_dry_run(caller, params.profile)
        await self._stale_work.wait_until_fresh(partial(self._starter.find_staleness, caller, params))
        preview = await self._starter.preview_attempts(caller, params)
        contexts = [
            {
                **await self._build_issue_context(
                    _build_issue_scoped_caller(caller, spec), Context(spec.item, types.MAX_CONTEXT_CHARS)
                )
            }
            for spec in preview.jobs
        ]
        return types.DryRunResult(preview.jobs, preview.message, tuple(contexts))

    async def list_runs(self, caller: Caller, params: types.List) -> types.RunListing:
        can_go_on = self._progress.can_work_go_on(caller.build_work_model(), self.collect_live_facts())
        return listing.build_listing(caller, params, self._starter.known_runners, self.reports, can_go_on)

    async def list_sibling_repositories(self, caller: Caller, params: types.ListSiblings) -> types.SiblingRepositories:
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
        self._starter.known_runners.note_sign_of_life(agent, runner, caller.ports.now())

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

    async def handle_heartbeat(self, caller: Caller, params: types.Beat) -> types.BeatResult:
        """Record the heartbeat of an attempt, and tell the runner what time and money are left and whether it
        must stop.
        """
        caller = await build_agent_caller(caller, params.profile)
        token = Index(params.token)
        profile = caller.holder.agent
        time = round(params.seconds * 1000)
        if booking := find_booking(profile, token, caller.state):
            call = BeatCalled(booking.item, profile, token, time, convert_dollars_to_cost(params.dollars))
            new_booking = rules.apply_heartbeat(call, booking, caller.state, caller.ports.now())
            self._broadcast_report(
                Report(
                    item=booking.item,
                    token=token,
                    time=new_booking.time,
                    cost=new_booking.cost,
                    output=params.output,
                    fingerprints=params.fingerprints,
                    activity=params.activity,
                    fingerprint_offset=params.fingerprint_offset,
                )
            )
            if _should_log_heartbeat(booking, new_booking) and not find_interruption(caller, booking):
                await self._runner_calls.submit(call)
            if params.pushing:
                await self._record_push(caller, booking, params.pushing, params)
            external_stop = await self._find_stop_for_competing_pull(caller, booking)
            staleness = self._stale_work.check_item(caller, booking.item)
            digest = "" if staleness else params.text_digest
            change_stop = await self._starter.issue_changes.find_stop_for_change(caller, booking, digest)
            is_remarked = bool(digest) and not change_stop and await has_late_remark(caller, new_booking)
            if is_remarked:
                change_stop = AgentAttemptEnding.STOPPED, LATE_REMARK_MESSAGE
            # The machine may have slept while GitHub was asked.
            staleness = staleness or self._stale_work.check_item(caller, booking.item)
            booking = find_booking(profile, token, caller.state)
        account = build_budget(profile, caller.state, caller.ports.now()).account
        slots = dict(account.chosen).get("slots")
        if booking is None:
            return types.BeatResult(slots=slots, stop=AgentAttemptEnding.STOPPED, message="the attempt has ended")
        reserved_time = booking.most_time
        booking = rules.apply_heartbeat(call, booking, caller.state, caller.ports.now())
        if reserved_time and booking.most_time:  # An extension counts only once the log has it.
            booking = replace(booking, most_time=min(booking.most_time, reserved_time))
        seconds_left = compute_remaining(booking.most_time, booking.time, 1000)
        dollars_left = compute_remaining(booking.most_cost, booking.cost, MICROS_PER_DOLLAR)
        external_stop = external_stop or find_stop_for_pending_merge(caller, booking)
        stop, message = find_interruption(caller, booking) or external_stop or change_stop or (None, "")
        if stop is None and 0 in (seconds_left, dollars_left):
            stop = AgentAttemptEnding.LIMIT
            message = f"its {'time' if seconds_left == 0 else 'money'} is used up"
        if staleness and staleness.is_lasting and params.text_digest and stop in (None, AgentAttemptEnding.LIMIT):
            stop = AgentAttemptEnding.PUSH_FAILED
            message = staleness.message.rstrip(".")
        return types.BeatResult(
            slots=slots,
            fingerprint_count=self.reports.count_fingerprints(booking.item),
            stop=stop,
            message=message,
            seconds_left=seconds_left,
            dollars_left=dollars_left,
            stale=explain_publishing_delay(caller, booking, staleness),
            has_late_remark=is_remarked,
        )

    async def _record_push(
        self, caller: Caller, booking: AttemptBooking, work: types.PushedWork, params: types.Beat
    ) -> None:
        """Record the work that an attempt is about to push, with its test result. Raises Outage."""
        pushed, texts = build_pushed_commit(
            self._calls, caller, booking, work, pull=booking.item, broke_off=params.broke_off
        )
        result, result_texts = build_commit_result(self._calls, caller, booking.item, params.passed)
        call = PushCalled(booking.item, caller.holder.agent, booking.token, pushed, result)
        await self._runner_calls.submit(call, *texts, *result_texts)

    async def _find_stop_for_competing_pull(
        self, caller: Caller, booking: AttemptBooking
    ) -> tuple[AgentAttemptEnding, str] | None:
        """Return an ending and a message if somebody else has meanwhile opened a pull request for the
        attempt's issue.
        """
        item = booking.item
        pull = find_closing_pull(booking.item, caller.state)
        if booking.is_repair or pull is None or (item, pull.id) in self._own_pulls:
            return None
        if caller.build_work_model().get_status(item) is not WorkStatus.IN_REVIEW:
            return None  # An outsider's pull request that is idle does not count.
        with suppress(Outage):  # The next heartbeat asks again.
            if pull.id.repo != item.repo or not is_runner_branch(
                await fetch_pull_branch(caller, pull.id), item, caller.state
            ):
                return AgentAttemptEnding.STOPPED, "somebody else's pull request closes the issue"
            self._own_pulls.append((item, pull.id))
        return None

    async def end_attempt(self, caller: Caller, params: types.End) -> types.EndResult:
        """Record the end of an attempt, and tell the runner whether the issue is in review, released or left
        to a person.
        """
        caller = await build_agent_caller(caller, params.profile)
        ending = params.ending
        if (ending is AgentAttemptEnding.PULL_REQUEST) and params.pull_request is None:
            raise UserMistake("nothing was done: give the number of the pull request")
        if ending is AgentAttemptEnding.REPLIED and not params.reply.strip():
            raise UserMistake("nothing was done: give the agent's reply")
        profile = caller.holder.agent
        if (booking := find_booking(profile, Index(params.token), caller.state)) is None:
            await self._record_late_cost(caller, params)
            return types.EndResult("The attempt had ended already.")
        self._starter.known_runners.note_sign_of_life(profile, booking.runner, caller.ports.now())
        item = booking.item
        if ending not in (AgentAttemptEnding.PULL_REQUEST, *NOT_STARTED_ENDINGS):
            stop = find_interruption(caller, booking) or await self._find_stop_for_competing_pull(caller, booking)
            ending = stop[0] if stop else ending
        result, result_texts = build_commit_result(self._calls, caller, item, params.passed)
        reply_texts = [self._calls.build_text(params.reply, item)] if params.reply and booking.is_repair else []
        proof_texts = build_amended_proof(self._calls, caller, item, params.unpublished) if reply_texts else []
        call = EndCalled(
            item=item,
            profile=profile,
            token=booking.token,
            ending=ending,
            time=round(params.seconds * 1000),
            cost=convert_dollars_to_cost(params.dollars),
            pull=IssueId(item.repo, params.pull_request) if params.pull_request else None,
            broke_off=params.broke_off,
            given_back=_find_attempts_by_token(caller, params.give_back),
            result=result,
            reply=reply_texts[0].id if reply_texts else None,
            amended_proof=proof_texts[0].id if proof_texts else None,
            lacks_work=any(change.may_be_work for change in params.unpublished or ()),
            foreign_head=params.foreign_head or "",
        )
        call, fault_texts = self._add_set_up_fault(call, params.failed_command)
        call, diff_texts = workflows.add_workflow_diff(self._calls, call, params.workflow_diff)
        call, delivered_texts = self._add_pushed_commit(caller, call, booking, params.delivered)
        self._broadcast_report(Report(item, call.token, call.time, call.cost, params.output))
        ended = rules.build_attempt_ended(call, booking)
        need = rules.find_need_after_attempt(ended, booking, caller.state, caller.ports.now())
        texts = build_question_texts(self._calls, caller, item, need, ending=ending, failure=params.script_failure)
        await self._runner_calls.submit(
            replace(call, need=need, question=texts[0].id if texts else None),
            *texts,
            *delivered_texts,
            *fault_texts,
            *diff_texts,
            *result_texts,
            *reply_texts,
            *proof_texts,
        )
        assumed_dollars = (ended.cost or 0) / MICROS_PER_DOLLAR if ended.estimated else 0
        if need and find_intervention_reason(item, caller.state):
            is_script = AGENT_RUNS.of(caller.state)[item].is_scripted
            message = f"It waits for a person: {describe_hold(need, is_script=is_script)}."
            return types.EndResult(message, asked=True, assumed_dollars=assumed_dollars)
        is_in_review = ending in (AgentAttemptEnding.PULL_REQUEST, AgentAttemptEnding.REPLIED)
        message = "It is in review." if is_in_review else "It is given back."
        return types.EndResult(message, assumed_dollars=assumed_dollars)

    def _add_set_up_fault(
        self, call: EndCalled, failed: pin_arguments.FailedCommand | None
    ) -> tuple[EndCalled, list[Text]]:
        """Return ``call`` extended by the set-up command that failed, and the texts that must be stored with it."""
        if failed is None:
            return call, []
        command = self._calls.build_text(failed.command, call.item)
        if failed.lacks_bubblewrap:
            return replace(call, set_up_fault=SetUpFault(command.id, lacks_bubblewrap=True)), [command]
        if failed.hidden_program:
            program = self._calls.build_text(failed.hidden_program, call.item)
            return replace(call, set_up_fault=SetUpFault(command.id, hidden_program=program.id)), [command, program]
        if failed.local_file:
            path = self._calls.build_text(failed.local_file, call.item)
            return replace(call, set_up_fault=SetUpFault(command.id, local_file=path.id)), [command, path]
        if failed.unlisted_env_file:
            path = self._calls.build_text(failed.unlisted_env_file, call.item)
            return replace(call, set_up_fault=SetUpFault(command.id, unlisted_env_file=path.id)), [command, path]
        if failed.missing_base:
            branch = self._calls.build_text(failed.missing_base, call.item)
            if not failed.sibling:
                return replace(call, set_up_fault=SetUpFault(command.id, missing_base=branch.id)), [command, branch]
            sibling = self._calls.build_text(failed.sibling, call.item)
            fault = SetUpFault(command.id, missing_base=branch.id, sibling=sibling.id)
            return replace(call, set_up_fault=fault), [command, branch, sibling]
        if failed.missing_program and not failed.unreadable:
            program = self._calls.build_text(failed.missing_program, call.item)
            return replace(call, set_up_fault=SetUpFault(command.id, missing_program=program.id)), [command, program]
        if not failed.unreadable:
            return replace(call, set_up_fault=SetUpFault(command.id, is_link=failed.is_link)), [command]
        unreadable = self._calls.build_text(failed.unreadable, call.item)
        fault = SetUpFault(command.id, unreadable.id)
        return replace(call, set_up_fault=fault), [command, unreadable]

    def _add_pushed_commit(
        self, caller: Caller, call: EndCalled, booking: AttemptBooking, delivered: types.PushedWork | None
    ) -> tuple[EndCalled, list[Text]]:
        """Return ``call`` extended by what the runner pushed, and the texts that must be stored with it.

        These texts are erased together with the issue.
        """
        if delivered is None or call.pull is None or call.ending is not AgentAttemptEnding.PULL_REQUEST:
            return call, []
        pushed, texts = build_pushed_commit(
            self._calls, caller, booking, delivered, pull=call.pull, broke_off=call.broke_off
        )
        # The name of any other branch has words of the issue's title, which must stay erasable.
        branch = delivered.branch if call.item in JOINT_RUN_MEMBERS.of(caller.state) else ""
        return replace(call, pushed=pushed, branch=branch), texts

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

    async def _record_late_cost(self, caller: Caller, params: types.End) -> None:
        """Record the cost that a runner reports for an attempt that has already ended.

        A runner that was believed to be gone may come back, as a laptop does after sleep.
        """
        profile = caller.holder.agent
        token = Index(params.token)
        runs = AGENT_RUNS.of(caller.state).items()
        if item := next((item for item, run in runs if find_attempt(run, profile, token)), None):
            call = EndCalled(item, profile, token, params.ending, cost=convert_dollars_to_cost(params.dollars))
            if rules.decide_late_charge(call, caller.state):
                # A parked call keeps the cost for a retry, and the runner's slot must get free.
                with suppress(RequestParked):
                    await self._calls.submit_and_await_decision(call)

    async def set_limits(self, caller: Caller, params: types.Set) -> types.ProfileRow:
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
        return listing.build_profile_row(caller, profile, self._starter.known_runners)


def _find_attempts_by_token(caller: Caller, tokens: tuple[int, ...]) -> tuple[tuple[IssueId, Index], ...]:
    """Return the issue and the token of each of the caller's attempts that has one of ``tokens``."""
    runs = AGENT_RUNS.of(caller.state).items() if tokens else ()
    attempts = (
        (item, attempt.token)
        for item, run in runs
        for attempt in run.attempts
        if attempt.token in tokens and attempt.profile == caller.holder.agent
    )
    return tuple(sorted(attempts))


def _build_issue_scoped_caller(caller: Caller, spec: types.AttemptSpec) -> Caller:
    """Return a caller with the rights that the token for the attempt's issue would give.

    The agent need not be registered yet.
    """
    item = caller.resolve_item(spec.item)
    state = caller.state
    sees = frozenset(repo for repo in caller.sees if may_readers_know(state, repo, item.repo))
    grant = ApiTokenGrant(caller.holder.agent, agent=True, only=item)
    return replace_fields(caller, grant=grant, sees=sees, works=caller.works & sees)


def _should_log_heartbeat(old: AttemptBooking, new: AttemptBooking) -> bool:
    """Return whether a heartbeat must be written to the log.

    It must if it is needed to renew the claim, if the allowance has changed, or if a runner that is killed would
    otherwise be charged too little.
    """
    return (
        not 0 <= new.seen - old.seen < compute_log_interval(old)
        or (new.most_time, new.most_cost) != (old.most_time, old.most_cost)
        or is_worth_logging(old, new.time, new.cost)
    )
