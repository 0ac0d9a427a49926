"""Answers an attempt that books a review of its work, or reports what that review has used."""

from bot.api.caller import Caller
from bot.basics.vocabulary import Index
from bot.features.agents.runs.bookings.decisions import ReviewRefusal, book_review
from bot.features.agents.runs.bookings.facts import ReviewStartCalled, ReviewUseCalled
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.bookings.metering import is_worth_logging
from bot.features.agents.runs.service.runner_calls import RunnerCalls
from bot.features.agents.runs.service.units import (
    compute_remaining,
    convert_dollars_to_cost,
    convert_limits_to_settings,
)
from bot.record.draft import CrewFault
from bot.runner_api.reviews import BeginReview, ReportReview, ReviewAllowance
from bot.state.feature_tables.accounts import find_booking
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, AttemptBooking

_ATTEMPT_ENDED = ReviewAllowance(fault=CrewFault.AGENT_STOPPED, detail="the attempt has ended")


async def begin_review(calls: RunnerCalls, caller: Caller, params: BeginReview) -> ReviewAllowance:
    """Book the review, and return what it may use. Raises Outage."""
    profile = caller.holder.agent
    if (booking := find_booking(profile, Index(params.token), caller.state)) is None:
        return _ATTEMPT_ENDED
    call = ReviewStartCalled(
        item=booking.item,
        profile=profile,
        token=booking.token,
        name=params.name,
        # An agent's token must not use up the limits of another agent.
        reviewer=params.reviewer if caller.for_terminal else profile,
        declared=convert_limits_to_settings(params.limits),
        time=round(params.seconds * 1000),
        cost=convert_dollars_to_cost(params.dollars),
    )
    await calls.submit(call)
    if (booking := find_booking(profile, call.token, caller.state)) is None:
        return _ATTEMPT_ENDED
    if (review := booking.review) is None:
        return _explain_refusal(caller, call, booking)
    return ReviewAllowance(
        seconds=review.most_time / 1000, dollars=compute_remaining(review.most_cost, 0, MICROS_PER_DOLLAR)
    )


def _explain_refusal(caller: Caller, call: ReviewStartCalled, booking: AttemptBooking) -> ReviewAllowance:
    match book_review(call, booking, caller.state, caller.ports.now()):
        case ReviewRefusal.PAUSED:
            return ReviewAllowance(fault=CrewFault.AGENT_PAUSED, detail=f"{call.reviewer} is paused")
        case ReviewRefusal.TOO_MANY:
            detail = "this attempt has begun too many reviews"
        case ReviewRefusal.MONEY if call.cost is None and booking.largest_allowance:
            detail = (
                f"{call.profile} reported no cost, so ecos assumes that it has left no money for a review. "
                "Limit its minutes in place of its dollars"
            )
        case ReviewRefusal.MONEY:
            detail = f"the money for this issue, or for {call.reviewer} today, is used up"
        case _:
            detail = f"the time for this issue, or for {call.reviewer} today, is used up"
    return ReviewAllowance(fault=CrewFault.AGENT_LIMIT, detail=detail)


async def record_review_use(calls: RunnerCalls, caller: Caller, params: ReportReview) -> bool:
    """Record what a review has used, and return whether it may go on. Raises Outage."""
    booking = find_booking(caller.holder.agent, Index(params.token), caller.state)
    if booking is None or booking.review is None or booking.review.name != params.name:
        return False
    call = ReviewUseCalled(
        item=booking.item,
        profile=caller.holder.agent,
        token=booking.token,
        name=params.name,
        time=round(params.seconds * 1000),
        cost=convert_dollars_to_cost(params.dollars),
        has_ended=params.is_last,
    )
    if call.has_ended or is_worth_logging(booking.review, call.time, call.cost):
        await calls.submit(call)
    budget = build_budget(booking.review.profile, caller.state, caller.ports.now())
    return not (params.is_last or budget.is_paused_by_person)
