"""Defines the calls that book the review of an attempt."""

from msgspec import Struct

from bot.api.arguments import Arguments
from bot.record.draft import CrewFault
from bot.runner_api.pins import ProfileName
from bot.runner_api.runs import Amount, ProfileLimits, RunnerName, Seconds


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
