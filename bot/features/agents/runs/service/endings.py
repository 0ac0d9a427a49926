"""Implements ``runs.end``: records how an attempt has ended, and what it has cost."""

from collections.abc import Callable
from contextlib import suppress

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import RequestParked, UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Index, IssueId
from bot.features.agents.runs import rules
from bot.features.agents.runs.facts import EndCalled
from bot.features.agents.runs.service import workflows
from bot.features.agents.runs.service.agent_callers import build_agent_caller
from bot.features.agents.runs.service.commit_results import build_commit_result
from bot.features.agents.runs.service.competing_pulls import CompetingPulls
from bot.features.agents.runs.service.interruptions import find_interruption
from bot.features.agents.runs.service.known_runners import KnownRunners
from bot.features.agents.runs.service.pushed_commits import build_amended_proof, build_pushed_commit
from bot.features.agents.runs.service.questions import build_question_texts
from bot.features.agents.runs.service.reports import Report
from bot.features.agents.runs.service.runner_calls import RunnerCalls
from bot.features.agents.runs.service.units import convert_dollars_to_cost
from bot.record.clients import NOT_STARTED_ENDINGS, AgentAttemptEnding
from bot.record.text import Text
from bot.runner_api import pins as pin_arguments
from bot.runner_api import runs as types
from bot.runner_api.runs import describe_hold
from bot.state.feature_tables.accounts import find_booking
from bot.state.feature_tables.attempts import AGENT_RUNS, SetUpFault, find_attempt, find_intervention_reason
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, AttemptBooking
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS


class AttemptEnder:
    def __init__(
        self,
        calls: Calls,
        runner_calls: RunnerCalls,
        *,
        known_runners: KnownRunners,
        competing_pulls: CompetingPulls,
        broadcast_report: Callable[[Report], None],
    ) -> None:
        self._calls = calls
        self._runner_calls = runner_calls
        self._known_runners = known_runners
        self._competing_pulls = competing_pulls
        self._broadcast_report = broadcast_report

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
        self._known_runners.note_sign_of_life(profile, booking.runner, caller.ports.now())
        item = booking.item
        if ending not in (AgentAttemptEnding.PULL_REQUEST, *NOT_STARTED_ENDINGS):
            stop = find_interruption(caller, booking) or await self._competing_pulls.find_stop(caller, booking)
            ending = stop[0] if stop else ending
        call, call_texts = self._build_end_call(caller, booking, ending, params)
        self._broadcast_report(Report(item, call.token, call.time, call.cost, params.output))
        ended = rules.build_attempt_ended(call, booking)
        need = rules.find_need_after_attempt(ended, booking, caller.state, caller.ports.now())
        texts = build_question_texts(self._calls, caller, item, need, ending=ending, failure=params.script_failure)
        call = replace(call, need=need, question=texts[0].id if texts else None)
        await self._runner_calls.submit(call, *texts, *call_texts)
        assumed_dollars = (ended.cost or 0) / MICROS_PER_DOLLAR if ended.estimated else 0
        if need and find_intervention_reason(item, caller.state):
            is_script = AGENT_RUNS.of(caller.state)[item].is_scripted
            message = f"It waits for a person: {describe_hold(need, is_script=is_script)}."
            return types.EndResult(message, asked=True, assumed_dollars=assumed_dollars)
        is_in_review = ending in (AgentAttemptEnding.PULL_REQUEST, AgentAttemptEnding.REPLIED)
        message = "It is in review." if is_in_review else "It is released."
        return types.EndResult(message, assumed_dollars=assumed_dollars)

    def _build_end_call(
        self, caller: Caller, booking: AttemptBooking, ending: AgentAttemptEnding, params: types.End
    ) -> tuple[EndCalled, list[Text]]:
        """Return the call that ends the attempt, and the texts that must be stored with it."""
        item = booking.item
        result, result_texts = build_commit_result(self._calls, caller, item, params.passed)
        reply_texts = [self._calls.build_text(params.reply, item)] if params.reply and booking.is_repair else []
        proof_texts = build_amended_proof(self._calls, caller, item, params.unpublished) if reply_texts else []
        call = EndCalled(
            item=item,
            profile=caller.holder.agent,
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
        return call, [*delivered_texts, *fault_texts, *diff_texts, *result_texts, *reply_texts, *proof_texts]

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
        branch = delivered.branch if call.item in SHARED_RUN_MEMBERS.of(caller.state) else ""
        return replace(call, pushed=pushed, branch=branch), texts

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
