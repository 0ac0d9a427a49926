"""Defines the calls with which a runner does a reading. Runners import this module, so it must not import the state."""

from msgspec import Struct

from bot.api.arguments import Arguments
from bot.features.runs.arguments import Amount, ProfileLimits, RunnerName, Seconds
from bot.features.runs.pin_arguments import ProfileName
from bot.record.draft import CrewFault
from bot.record.readings import ReadingJob, ReadingOrder, ReadingResult


class TakeReading(Arguments, frozen=True):
    """Take the reading ``name``, if it waits and the limits of its profile allow it."""

    name: str
    limits: ProfileLimits
    own_profile: ProfileName | None = None
    """The profile for a reading that the caller has begun itself. The bot then only books its time and money."""


class ReadingGrant(Struct, frozen=True, kw_only=True):
    """A reading that a runner has taken, with what all runs of its agent may use together."""

    job: ReadingJob
    token: str
    order: ReadingOrder
    seconds: float
    dollars: float | None


class TakeResult(Struct, frozen=True):
    grant: ReadingGrant | None = None
    fault: CrewFault | None = None
    """Why the profile may not work now."""


class ReportReading(Arguments, frozen=True):
    """Say what a reading has used so far."""

    profile: ProfileName
    token: RunnerName
    seconds: Seconds
    dollars: Amount | None
    result: ReadingResult | None = None
    is_last: bool = False


class ReportResult(Struct, frozen=True):
    order: ReadingOrder | None = None
    """The newest order, or None if the runner must stop."""


class BeginReview(Arguments, frozen=True):
    """Book time and money for a review of the work of the running attempt ``token``, which ends its earlier review."""

    profile: ProfileName
    token: int
    name: RunnerName
    """A new name for each review, so that a call can be repeated."""
    reviewer: ProfileName
    limits: ProfileLimits
    """The limits of the reviewer's file."""
    seconds: Seconds
    """The time of the attempt so far, without its reviews."""
    dollars: Amount | None
    """The cost of the attempt so far, without its reviews, or None if it is unknown."""


class ReviewAllowance(Struct, frozen=True, kw_only=True):
    """What all runs of the reviewer's agent may use together, or why it may not start."""

    seconds: float = 0
    dollars: float | None = None
    fault: CrewFault | None = None
    detail: str = ""
    """The fault in words for the operator."""


class ReportReview(Arguments, frozen=True):
    """Say what the review ``name`` has used so far. The result is whether it may go on."""

    profile: ProfileName
    token: int
    name: RunnerName
    seconds: Seconds
    dollars: Amount | None
    """None if the cost is unknown. The review is then charged its allowance."""
    is_last: bool = False
