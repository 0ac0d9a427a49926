"""The records of the time and money that a running agent may use, has used, and is charged at its end."""

from typing import final

from msgspec import UNSET, UnsetType, field

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Index, Instant, IssueId

MICROS_PER_DOLLAR = 1_000_000
"""The number of cost units in a dollar. Costs are whole millionths of a dollar."""

LimitSettings = tuple[tuple[str, int], ...]
"""Limits as pairs of a name and a value, sorted by name. Times are in milliseconds."""


class Usage(Record):
    """How many attempts, repairs, time and money agents have used."""

    attempts: int = 0
    """The number of attempts that count against a limit."""
    repairs: int = field(default=0, name="turns")
    """The number of repairs that count against a limit."""
    time: int = 0
    """The time during which an agent was running, in milliseconds."""
    cost: int = 0
    """The cost in millionths of a dollar."""
    review_time: int = 0
    """The part of ``time`` that reviews have used."""
    review_cost: int = 0
    """The part of ``cost`` that reviews have used."""
    assumed_review_cost: int = 0
    """The part of ``review_cost`` that was charged since a reviewer reported no cost."""

    def __add__(self, other: Usage) -> Usage:
        return Usage(
            self.attempts + other.attempts,
            self.repairs + other.repairs,
            self.time + other.time,
            self.cost + other.cost,
            self.review_time + other.review_time,
            self.review_cost + other.review_cost,
            self.assumed_review_cost + other.assumed_review_cost,
        )


class Charge(Record):
    """What the agent of ``profile`` is charged for one booking. The fields are as in ``AgentAttempt``."""

    profile: str
    time: int
    cost: int | None
    estimated: bool = False

    @property
    def review_usage(self) -> Usage:
        """The charge as it counts if the agent has reviewed an attempt or a plan."""
        cost = self.cost or 0
        return Usage(
            time=self.time,
            cost=cost,
            review_time=self.time,
            review_cost=cost,
            assumed_review_cost=cost if self.estimated else 0,
        )


@final
class Booking(Record):
    """The time and money of a running review or job, by the agent of ``profile``."""

    name: str
    """The lease of the job, or the name that the runner has given the review."""
    profile: str
    seen: Instant
    """When the last report was written to the log."""
    most_time: int
    """The time that the agent is allowed to use."""
    most_cost: int | None
    """The cost that the agent is allowed to reach, or None without a limit."""
    time: int = 0
    """The time that the agent has used, as last reported."""
    cost: int | None = None
    """The cost as last reported, or None while it is unknown."""

    @property
    def largest_allowance(self) -> int | None:
        """The most that an agent which reports no cost may have spent."""
        return self.most_cost

    @property
    def usage(self) -> Usage:
        """What the agent has used so far."""
        return Charge(self.profile, self.time, self.cost).review_usage


class JobBooking(Record):
    """The running agent of a job. The name of ``use`` is the job's lease."""

    use: Booking
    reviewed_plan: IssueId | None = None
    """The plan that the agent reviews. Any other job counts as one of the day's attempts."""
    taker: str = ""
    """For a review, the agent whose runner has begun it."""
    split_plan: IssueId | None = None
    """The plan that the agent splits into issues."""


class AttemptBooking(Record):
    """A running attempt as it is booked on its profile's account.

    ``seen``, ``time``, ``cost``, ``most_time`` and ``most_cost`` are as in ``Booking``, but each heartbeat computes
    the allowance anew.
    """

    item: IssueId
    token: Index
    runner: str
    slot: str
    digest: str
    """The SHA-256 digest of the token of the attempt's agent."""
    lasting: Duration
    seen: Instant
    time: int = 0
    cost: int | None = None
    most_time: int | None = None
    most_cost: int | None = None
    is_repair: bool = field(default=False, name="turn")
    """Whether the attempt is a repair."""
    declared: LimitSettings = ()
    """The limits that the profile's file sets on the runner's machine."""
    earlier_cost: int | None = None
    """The largest ``most_cost`` at an earlier heartbeat."""
    shares_pull: bool = False
    """Whether the attempt joins a pull request that is open, or that another attempt will open."""
    review: Booking | None = None
    estimated_cost: int | UnsetType = UNSET  # so that an older ledger keeps its hash
    """The runner's estimate of the whole cost, while a later run of the agent has reported none.

    It is kept apart from ``cost``, which never shrinks, and from which the agent learns what it has left.
    """

    @property
    def largest_allowance(self) -> int | None:
        """The most that an agent which reports no cost may have spent.

        A limit that was lowered later does not reach the running agent.
        """
        return pick_larger_cost(self.most_cost, self.earlier_cost)

    @property
    def usage(self) -> Usage:
        """What the attempt has used so far, counting itself as one attempt or one repair."""
        return Usage(int(not self.is_repair), int(self.is_repair), self.time, self.cost or 0)


type AnyBooking = Booking | AttemptBooking
"""The time and money of any running agent. The log stores those of an attempt among its other fields."""


def pick_larger_cost(cost: int | None, other: int | None) -> int | None:
    """Return the larger of two costs, ignoring None. The result is None only if both are None."""
    return max((candidate for candidate in (cost, other) if candidate is not None), default=None)
