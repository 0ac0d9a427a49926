"""Defines the arguments and results of the released operations for jobs."""

from typing import Annotated

from msgspec import Meta, Struct

from bot.api.arguments import Arguments, Item
from bot.record.draft import CrewFault
from bot.record.proof import ModelReview
from bot.record.readings import ReadingInput, ReadingJob, ReadingResult
from bot.runner_api.drops import RevertJob
from bot.runner_api.jobs import RepositoryPatterns
from bot.runner_api.merge_tests import MergeTestJob
from bot.runner_api.pins import PinJob, ProfileName
from bot.runner_api.plan_reviews import PlanReviewJob
from bot.runner_api.runs import Amount, ProfileLimits, RunnerName, Seconds
from bot.runner_api.verdicts import VerdictJob


class ListChores(Arguments, frozen=True):
    """List the jobs that need a runner but no agent. The terminal may leave out ``profile``."""

    profile: ProfileName = ""


class WaitingReading(Struct, frozen=True):
    name: str
    profile: str


class Chores(Struct, frozen=True, kw_only=True):
    """The waiting chores. Each kind has a field, so that a runner ignores the kinds that it does not know."""

    verdicts: tuple[VerdictJob, ...] = ()
    reverts: tuple[RevertJob, ...] = ()
    pins: tuple[PinJob, ...] = ()
    merge_tests: tuple[MergeTestJob, ...] = ()
    offering_runners: tuple[str, ...] = ()
    """The runners that offer to test merges, as ``profile/name``. Only the list for all profiles has them."""
    readings: tuple[WaitingReading, ...] = ()
    """The readings that wait for an agent. Only the operator's runners are told of them."""


class OfferMergeTests(Arguments, frozen=True):
    """Say for which repositories ``runner`` tests merges from now on. Without ``patterns``, it has stopped."""

    profile: ProfileName
    runner: Annotated[str, Meta(pattern=r"\A[\w-]{1,40}\Z")]
    patterns: RepositoryPatterns = ()
    has_wrapper: bool = True


class TakeReading(Arguments, frozen=True):
    """Take the reading ``name``, if it waits and the limits of its profile allow it."""

    name: str
    limits: ProfileLimits


class ReadingGrant(Struct, frozen=True, kw_only=True):
    """A reading that a runner has taken, with what all runs of its agent may use together."""

    job: ReadingJob
    token: str
    order: ReadingInput
    seconds: float
    dollars: float | None


class TakeReadingResult(Struct, frozen=True):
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


class ReportReadingResult(Struct, frozen=True):
    order: ReadingInput | None = None
    """The newest order, or None if the runner must stop."""


class TakePlanReview(Arguments, frozen=True, kw_only=True):
    """Begin the review of a complete joint run in which ``profile`` has worked, if one is due."""

    profile: ProfileName
    name: RunnerName
    """A new name for each review, so that a call can be repeated."""
    reviewer: ProfileName
    limits: ProfileLimits
    """The limits of the reviewer's file."""
    has_wrapper: bool = False
    plan: Item | None = None
    """The only plan that the runner works on."""
    waits_for_checks: bool = True
    """Whether the runner will still be there when CI has ended, which may lead to a repair."""


class BookedPlanReview(PlanReviewJob, frozen=True, kw_only=True):
    """The order of a review, with what all runs of its agent may use together."""

    seconds: float
    dollars: float | None


class TakePlanReviewResult(Struct, frozen=True):
    job: BookedPlanReview | None = None
    is_coming: bool = False
    """Whether a review may be due once the bot has read the last push."""


class ReportPlanReview(Arguments, frozen=True):
    """Say what the review ``name`` has used so far, or end it with ``review``. The result is whether it may go on."""

    profile: ProfileName
    name: RunnerName
    seconds: Seconds
    dollars: Amount | None
    review: ModelReview | None = None
