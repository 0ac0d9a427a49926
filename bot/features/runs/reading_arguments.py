"""Defines the calls with which a runner does a reading. Runners import this module, so it must not import the state."""

from msgspec import Struct

from bot.api.arguments import Arguments
from bot.features.runs.arguments import Amount, ProfileLimits, RunnerName, Seconds
from bot.features.runs.pin_arguments import ProfileName
from bot.record.readings import ReadingJob, ReadingOrder, ReadingResult


class TakeReading(Arguments, frozen=True):
    """Take the reading ``name``, if it waits and the limits of its profile allow it."""

    name: str
    limits: ProfileLimits


class ReadingGrant(Struct, frozen=True, kw_only=True):
    """A reading that a runner has taken, with what all runs of its agent may use together."""

    job: ReadingJob
    token: str
    order: ReadingOrder
    seconds: float
    dollars: float | None


class TakeResult(Struct, frozen=True):
    grant: ReadingGrant | None = None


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
