"""Implements ``runs.beat``: records what an attempt has used, and says whether it may go on."""

from collections.abc import Callable

from msgspec import UNSET

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.staleness import StalenessChecker
from bot.basics.record import replace
from bot.basics.vocabulary import Index
from bot.features.agents.runs import rules
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.bookings.metering import compute_log_interval, is_worth_logging
from bot.features.agents.runs.facts import BeatCalled
from bot.features.agents.runs.push_facts import PushCalled
from bot.features.agents.runs.service.agent_callers import build_agent_caller
from bot.features.agents.runs.service.commit_results import build_commit_result
from bot.features.agents.runs.service.competing_pulls import CompetingPulls
from bot.features.agents.runs.service.interruptions import (
    explain_publishing_delay,
    find_interruption,
    find_stop_for_pending_merge,
)
from bot.features.agents.runs.service.issue_text import IssueChangeDetector
from bot.features.agents.runs.service.late_feedback import LATE_FEEDBACK_MESSAGE, has_late_remark
from bot.features.agents.runs.service.pushed_commits import build_pushed_commit
from bot.features.agents.runs.service.reports import Report, ReportStore
from bot.features.agents.runs.service.runner_calls import RunnerCalls
from bot.features.agents.runs.service.units import compute_remaining, convert_dollars_to_cost
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs as types
from bot.state.feature_tables.accounts import find_booking
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, AttemptBooking


class HeartbeatHandler:
    def __init__(
        self,
        calls: Calls,
        runner_calls: RunnerCalls,
        *,
        stale_work: StalenessChecker,
        issue_changes: IssueChangeDetector,
        competing_pulls: CompetingPulls,
        reports: ReportStore,
        broadcast_report: Callable[[Report], None],
    ) -> None:
        self._calls = calls
        self._runner_calls = runner_calls
        self._stale_work = stale_work
        self._issue_changes = issue_changes
        self._competing_pulls = competing_pulls
        self._reports = reports
        self._broadcast_report = broadcast_report

    async def handle_heartbeat(self, caller: Caller, params: types.Beat) -> types.BeatResult:
        """Record the heartbeat of an attempt, and tell the runner what time and money are left and whether it
        must stop.
        """
        caller = await build_agent_caller(caller, params.profile)
        token = Index(params.token)
        profile = caller.holder.agent
        if booking := find_booking(profile, token, caller.state):
            call = BeatCalled(
                item=booking.item,
                profile=profile,
                token=token,
                time=round(params.seconds * 1000),
                cost=convert_dollars_to_cost(params.dollars),
                estimated_cost=convert_dollars_to_cost(params.estimated_dollars) or UNSET,
            )
            new_booking = await self._record_use(caller, call, booking, params)
            if params.pushing:
                await self._record_push(caller, booking, params.pushing, params)
            external_stop = await self._competing_pulls.find_stop(caller, booking)
            staleness = self._stale_work.check_item(caller, booking.item)
            digest = "" if staleness else params.text_digest
            change_stop = await self._issue_changes.find_stop_for_change(caller, booking, digest)
            is_remarked = bool(digest) and not change_stop and await has_late_remark(caller, new_booking)
            if is_remarked:
                change_stop = AgentAttemptEnding.STOPPED, LATE_FEEDBACK_MESSAGE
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
            fingerprint_count=self._reports.count_fingerprints(booking.item),
            stop=stop,
            message=message,
            seconds_left=seconds_left,
            dollars_left=dollars_left,
            stale=explain_publishing_delay(caller, booking, staleness),
            has_late_remark=is_remarked,
        )

    async def _record_use(
        self, caller: Caller, call: BeatCalled, booking: AttemptBooking, params: types.Beat
    ) -> AttemptBooking:
        """Share the runner's report, log its use if that is needed, and return ``booking`` with that use."""
        new_booking = rules.apply_heartbeat(call, booking, caller.state, caller.ports.now())
        self._broadcast_report(
            Report(
                item=booking.item,
                token=booking.token,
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
        return new_booking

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


def _should_log_heartbeat(old: AttemptBooking, new: AttemptBooking) -> bool:
    """Return whether a heartbeat must be written to the log.

    It must if it is needed to renew the claim, if the allowance or the estimate has changed, or if a runner that is
    killed would otherwise be charged too little.
    """
    return (
        not 0 <= new.seen - old.seen < compute_log_interval(old)
        or (new.most_time, new.most_cost) != (old.most_time, old.most_cost)
        or new.estimated_cost != old.estimated_cost
        or is_worth_logging(old, new.time, new.cost)
    )
