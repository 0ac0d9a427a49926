"""Says what a running agent has used, what it reserves, and what it is charged. Pure.

These rules hold for every booking: of an attempt, of its review, of a job, and of the review of a plan.
"""

from msgspec import UNSET

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant
from bot.state.feature_tables.bookings import AnyBooking, AttemptBooking, Booking, Charge, Usage, pick_larger_cost

LOG_INTERVAL = Duration(30_000)
"""How much time a review or a job may use before that is written to the log."""
MAX_HEARTBEAT_INTERVAL = Duration(60_000)
"""The longest interval between two heartbeats of an attempt in the log."""
COST_STEPS_PER_ALLOWANCE = 20
"""The cost of an attempt is written to the log when it has grown by more than its allowance divided by this number."""


def apply_report[Booked: (Booking, AttemptBooking)](
    booking: Booked, time: int, cost: int | None, seen: Instant
) -> Booked:
    """Return ``booking`` with the total ``time`` and ``cost`` that its runner has reported."""
    time = max(time, booking.time)
    if isinstance(booking, AttemptBooking):
        estimate = booking.estimated_cost if cost is None else UNSET
        cost = pick_larger_cost(cost, booking.cost)  # A restarted runner may not know what its attempt has cost.
        return replace(booking, seen=seen, time=time, cost=cost, estimated_cost=estimate)
    # The cost of a review or a job has estimates for the runs of its agent that have not ended, and so may shrink.
    return replace(booking, seen=seen, time=time, cost=cost)


def compute_log_interval(booking: AnyBooking) -> Duration:
    """Return the most time that the agent may use without an entry in the log."""
    if isinstance(booking, AttemptBooking):
        return Duration(min(MAX_HEARTBEAT_INTERVAL, booking.lasting // 5))
    return LOG_INTERVAL


def is_worth_logging(booking: AnyBooking, time: int, cost: int | None) -> bool:
    """Return whether a runner that is lost after reporting ``time`` and ``cost`` would else be charged too little."""
    has_begun = time > 0 and not booking.time
    return has_begun or time - booking.time >= compute_log_interval(booking) or _is_cost_news(booking, cost)


def _is_cost_news(booking: AnyBooking, cost: int | None) -> bool:
    if cost is None or booking.cost is None or not isinstance(booking, AttemptBooking):
        return cost != booking.cost
    # An agent may report a new cost with each of its steps, for hours.
    return booking.most_cost is not None and (cost - booking.cost) * COST_STEPS_PER_ALLOWANCE > booking.most_cost


def assume_cost(booking: AnyBooking) -> int:
    """Return what a running agent has cost. One that reports nothing may have spent its allowance."""
    allowance = booking.largest_allowance or 0
    if estimate := _get_estimate(booking):
        return max(booking.cost or 0, min(estimate, allowance))
    return allowance if booking.cost is None else booking.cost


def _get_estimate(booking: AnyBooking) -> int | None:
    return (booking.estimated_cost or None) if isinstance(booking, AttemptBooking) else None


def compute_reservation(booking: AnyBooking, for_review: Usage = Usage()) -> Usage:
    """Return what a running agent takes of its profile's day: its allowance, or more if it has overspent.

    ``for_review`` is what the review of an attempt reserves of the same day. The author rests during the review,
    which can so use what the attempt has reserved.
    """
    return Usage(
        time=max(booking.most_time or 0, booking.time + for_review.time),
        cost=max(booking.most_cost or 0, assume_cost(booking) + for_review.cost),
    )


def estimate_lost_time(booking: AnyBooking, now: Instant) -> int:
    """Return the most time that an agent can have used whose end was never reported."""
    if not booking.time:
        return 0
    unlogged_time = min(now - booking.seen, compute_log_interval(booking))
    if booking.most_time is not None:
        unlogged_time = min(unlogged_time, booking.most_time - booking.time)
    return booking.time + max(0, unlogged_time)


def compute_charge(profile: str, booking: AnyBooking, *, has_reached_model: bool = True) -> Charge:
    """Return what ``profile`` is charged if its agent ends now.

    An agent that ran and reported no cost is charged what ``assume_cost`` says, unless it is known to have reached no
    model.
    """
    is_cost_unknown = booking.cost is None or _get_estimate(booking)
    if is_cost_unknown and booking.time and has_reached_model and booking.largest_allowance is not None:
        return Charge(profile, booking.time, assume_cost(booking), estimated=True)
    return Charge(profile, booking.time, booking.cost)
