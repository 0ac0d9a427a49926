"""The records of the time and money that a running agent may use, has used, and is charged at its end."""

from types import MappingProxyType

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import Duration, Index, Instant, IssueId

MICROS_PER_DOLLAR = 1_000_000
"""The number of cost units in a dollar. Costs are whole millionths of a dollar."""

LimitSettings = tuple[tuple[str, int], ...]
"""Limits as pairs of a name and a value, sorted by name. Times are in milliseconds."""


@dataclass(frozen=True, slots=True)
class Usage:
    """How many attempts, repairs, time and money agents have used."""

    STORED_NAMES = MappingProxyType({"repairs": "turns"})

    attempts: int = 0
    """The number of attempts that count against a limit."""
    repairs: int = 0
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


@dataclass(frozen=True, slots=True)
class Charge:
    """What one review by the agent of ``profile`` has used. Time and cost are as in ``AgentAttempt``."""

    profile: str
    time: int
    cost: int | None
    estimated: bool = False

    @property
    def usage(self) -> Usage:
        cost = self.cost or 0
        return Usage(
            time=self.time,
            cost=cost,
            review_time=self.time,
            review_cost=cost,
            assumed_review_cost=cost if self.estimated else 0,
        )


@dataclass(frozen=True, slots=True)
class Booking:
    """A running review or job by the agent of ``profile``. The rest is as in ``AttemptBooking``."""

    name: str
    profile: str
    seen: Instant
    most_time: int
    most_cost: int | None
    time: int = 0
    cost: int | None = None

    @property
    def usage(self) -> Usage:
        """What the review has used so far."""
        return Charge(self.profile, self.time, self.cost).usage

    @property
    def reservation(self) -> Usage:
        """What the review takes of the daily limits until it is charged."""
        return Usage(time=max(self.most_time, self.time), cost=max(self.most_cost or 0, self.cost or 0))


@dataclass(frozen=True, slots=True)
class JobBooking:
    """The running agent of a job. The name of ``use`` is the job's lease."""

    use: Booking
    reviewed_plan: IssueId | None = None
    """The plan that the agent reviews. Any other job counts as one of the day's attempts."""
    taker: str = ""
    """For a review, the agent whose runner has begun it."""
    split_plan: IssueId | None = None
    """The plan that the agent splits into issues."""


@dataclass(frozen=True, slots=True)
class AttemptBooking:
    """A running attempt as it is booked on its profile's account, with its usage so far and its allowance."""

    STORED_NAMES = MappingProxyType({"is_repair": "turn"})

    item: IssueId
    token: Index
    runner: str
    slot: str
    digest: str
    """The SHA-256 digest of the token of the attempt's agent."""
    lasting: Duration
    seen: Instant
    """The time of the attempt's last heartbeat in the log."""
    time: int = 0
    """The time that the attempt has used, as last reported."""
    cost: int | None = None
    """The cost of the attempt, as last reported."""
    most_time: int | None = None
    """The time that the attempt is allowed to use."""
    most_cost: int | None = None
    """The cost that the attempt is allowed to reach."""
    is_repair: bool = False
    """Whether the attempt is a repair."""
    declared: LimitSettings = ()
    """The limits that the profile's file sets on the runner's machine."""
    earlier_cost: int | None = None
    """The largest ``most_cost`` at an earlier heartbeat."""
    shares_pull: bool = False
    """Whether the attempt joins a pull request that is open, or that another attempt will open."""
    review: Booking | None = None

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


def pick_larger_cost(cost: int | None, other: int | None) -> int | None:
    """Return the larger of two costs, ignoring None. The result is None only if both are None."""
    return max((candidate for candidate in (cost, other) if candidate is not None), default=None)
