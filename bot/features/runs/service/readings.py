"""Gives readings to runners within the limits of their profiles, and passes the results on."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.features.runs.limits import build_budget
from bot.features.runs.reading_arguments import ReadingGrant, ReportReading, ReportResult, TakeReading, TakeResult
from bot.features.runs.readings.facts import LOG_INTERVAL, ReadingStartCalled, ReadingUseCalled, build_lost_reading_call
from bot.features.runs.readings.review_facts import ReviewUseCalled
from bot.features.runs.service.units import convert_dollars_to_cost, convert_limits_to_settings
from bot.features.runs.turn import TurnCause
from bot.orchestrator.runtime.reading_board import Reading
from bot.record.draft import CrewFault
from bot.record.readings import ReadingJob
from bot.state.feature_tables.attempts import MICROS_PER_DOLLAR, ReadingBooking, ReviewBooking, get_profile_account


class ReadingService:
    """The handlers of the operations for readings."""

    def __init__(self, calls: Calls) -> None:
        self._calls = calls
        self._board = calls.ports.reading_board

    async def take_reading(self, caller: Caller, params: TakeReading) -> TakeResult:
        """Book the reading and return it. If its profile may not work now, the reading fails."""
        if (reading := self._find_or_add_reading(params)) is None:
            return TakeResult()
        profile = reading.job.profile
        token = self._calls.salt().hex()[:16]
        reading.hand_to(token)
        declared = convert_limits_to_settings(params.limits)
        try:
            if lost := get_profile_account(profile, caller.state).reading:
                await self._calls.submit_and_await_decision(build_lost_reading_call(profile, lost))
            await self._calls.submit_and_await_decision(ReadingStartCalled(profile, token, declared))
        except BaseException:  # The runner never learns the token, and the profile must not stay busy.
            self._board.end(reading, CrewFault.AGENT_STOPPED)
            raise
        budget = build_budget(profile, caller.state, caller.ports.now(), declared)
        booking = budget.account.reading
        if booking is None or booking.token != token:
            is_paused = budget.find_reading_obstacle() is TurnCause.PAUSED
            fault = CrewFault.AGENT_PAUSED if is_paused else CrewFault.AGENT_LIMIT
            self._board.end(reading, fault)
            return TakeResult(fault=fault)
        grant = ReadingGrant(
            job=reading.job,
            token=token,
            order=reading.order,
            seconds=booking.most_time / 1000,
            dollars=None if booking.most_cost is None else booking.most_cost / MICROS_PER_DOLLAR,
        )
        return TakeResult(grant)

    def _find_or_add_reading(self, params: TakeReading) -> Reading | None:
        if params.own_profile is None:
            return next((reading for reading in self._board.list_takeable() if reading.job.name == params.name), None)
        job = ReadingJob(params.name, params.own_profile, item="", checkouts=(), files=(), shareable_repositories=())
        return self._board.add_runners_own(job)

    async def record_report(self, caller: Caller, params: ReportReading) -> ReportResult:
        """Record a reading's use and result, and tell the runner what to do."""
        call = ReadingUseCalled(
            profile=params.profile,
            token=params.token,
            time=round(params.seconds * 1000),
            cost=convert_dollars_to_cost(params.dollars),
            has_ended=params.is_last,
        )
        booking = get_profile_account(params.profile, caller.state).reading
        if booking and booking.token == call.token and is_worth_logging(call, booking):
            await self._calls.submit_and_await_decision(call)
        reading = self._board.find_taken(params.token)
        if reading is None:
            return ReportResult()
        reading.note_report(params.result)
        if params.is_last:
            self._board.end(reading, CrewFault.AGENT_STOPPED)
        return ReportResult(reading.order)


def is_worth_logging(call: ReadingUseCalled | ReviewUseCalled, booking: ReadingBooking | ReviewBooking) -> bool:
    """Return whether a runner that is lost after ``call`` would be charged too little without it."""
    has_begun = call.time > 0 and not booking.time
    is_due = call.time - booking.time >= LOG_INTERVAL
    return call.has_ended or has_begun or is_due or call.cost != booking.cost
