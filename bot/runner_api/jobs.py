"""Defines the two calls with which a runner takes a job and reports on it.

Each kind of job has its own types of input and result.
"""

from typing import Annotated

from msgspec import Meta, Struct

from bot.api.arguments import Arguments, Item, JsonObject
from bot.record.merge_tests import RepositoryPattern
from bot.runner_api.activity import Activity
from bot.runner_api.consent import WorksFor
from bot.runner_api.pins import ProfileName
from bot.runner_api.runs import Amount, Output, ProfileLimits, RunnerName, Seconds

MAX_PROFILES_PER_RUNNER = 100
MACHINE_PROFILE = "terminal"
"""The name under which the operator offers a machine, which may have no profile yet. No agent can have this name."""
RepositoryPatterns = Annotated[tuple[RepositoryPattern, ...], Meta(max_length=5_000)]


class OfferedReviewer(Struct, frozen=True):
    name: ProfileName
    limits: ProfileLimits
    has_wrapper: bool


class OfferedProfile(Struct, frozen=True, kw_only=True):
    """A profile with which a runner does the jobs of these ``kinds``. The bot never learns its commands."""

    name: ProfileName
    works_for: WorksFor
    kinds: Annotated[tuple[RunnerName, ...], Meta(max_length=100)] = ()
    limits: ProfileLimits = ProfileLimits()
    has_wrapper: bool = False
    patterns: RepositoryPatterns = ()
    reviewer: OfferedReviewer | None = None
    fault: Output = ""
    """Why the profile cannot be used. The jobs for which a person has chosen it fail with these words."""
    is_script: bool = False


class TakeJob(Arguments, frozen=True, kw_only=True):
    """Take the next job that one of ``profiles`` may do. Without any, the runner signs off."""

    runner: RunnerName
    profiles: Annotated[tuple[OfferedProfile, ...], Meta(max_length=MAX_PROFILES_PER_RUNNER)] = ()
    """With an agent's token, only the first one counts."""
    held: tuple[RunnerName, ...] = ()
    """The leases that the runner works on. Any other in its name is lost, as after a restart."""
    only: tuple[str, ...] = ()
    """The only subjects that it takes jobs for, if it has any."""
    plan: Item | None = None
    """The only plan that it reviews."""
    stays: bool = True
    """Whether it goes on asking when nothing is left to do."""


class JobInput(Struct, frozen=True):
    """What a runner is to do. A job with several steps gets one input after the other."""

    number: int
    content: JsonObject


class LeasedJob(Struct, frozen=True, kw_only=True):
    """A job that a runner has taken for ``profile``."""

    lease: str
    kind: str
    subject: str
    profile: str
    order: JobInput
    item: str = ""
    """The pull request or the plan that the job is for, if it has one."""
    seconds: float = 0
    """The time that all runs of its agent may use together. A job without an agent has none."""
    dollars: float | None = None


class WaitingJob(Struct, frozen=True, kw_only=True):
    """A job that is not done, and that the caller may know of."""

    kind: str
    subject: str
    profile: str
    """The agent whose job it is."""
    is_personal: bool = False
    """Whether no other agent may do it."""
    is_coming: bool = False
    """Whether the caller may take it soon."""
    obstacle: str = ""
    """Why no connected runner may take it, if that is so."""
    own_obstacle: str = ""
    """What the caller lacks for it, if it holds up a pull request and no other runner takes it."""


class TakeResult(Struct, frozen=True):
    job: LeasedJob | None = None
    waiting: tuple[WaitingJob, ...] = ()


class ReportJob(Arguments, frozen=True, kw_only=True, omit_defaults=True):
    """Renew ``lease``, and say what its agent has used so far."""

    lease: RunnerName
    order_number: int = 1
    result: JsonObject | None = None
    """What has come of the input ``order_number``, if there is something new."""
    seconds: Seconds = 0
    dollars: Amount | None = 0
    """None if the cost is unknown. The job is then charged its allowance."""
    is_last: bool = False
    fault: Output = ""
    """In the last report, why the job could not be done."""
    activity: Activity | None = None
    """What the job's program is doing now, if one runs."""


class ReportResult(Struct, frozen=True, kw_only=True):
    may_go_on: bool = False
    """Whether the runner still has the lease, and the job is still wanted."""
    is_recorded: bool = False
    """Whether the result counts."""
    order: JobInput | None = None
    """The newest input, if it is another than the report's."""
