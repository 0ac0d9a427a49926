"""Defines the data of the pages of runs. The names of the fields are the keys of their JSON."""

from dataclasses import dataclass
from typing import Literal

from bot.dashboard.questions import QuestionRow
from bot.features.oversight.review.data import NamedItem
from bot.runner_api.activity import ActivityKind

RunState = Literal["running", "stopping", "stopped", "asking", "continuing", "ended"]


@dataclass(frozen=True, kw_only=True)
class UsageRow:
    """The time and money that agents have used."""

    seconds: int
    dollars: float | None
    """None if the viewer may not see it."""
    estimated: bool
    """Whether ``dollars`` is an upper bound, since an agent reported no cost."""


@dataclass(frozen=True, kw_only=True)
class ActivityRow:
    """What a command or an agent is doing now, and for how long."""

    kind: ActivityKind
    seconds: int
    name: str
    """The command, the tool or the gateway. It is empty if the viewer may not see it."""


@dataclass(frozen=True, kw_only=True)
class ProgramRow:
    """The command or the agent that runs for a job or an attempt."""

    job_kind: str
    """It is empty for an attempt."""
    item: NamedItem | None
    repositories: list[str]
    activity: ActivityRow


@dataclass(frozen=True, kw_only=True)
class RunRow:
    """All attempts at one issue, summed up."""

    item: NamedItem
    target: str
    """The issue as forms and paths name it."""
    url: str
    state: RunState
    status: str
    """The status of the issue."""
    result: str
    """How the last attempt ended, in words."""
    profile: str
    attempts: int
    seconds: int
    dollars: float | None
    reviews: UsageRow | None
    """The part of the time and cost that went into reviews."""
    pull_request: NamedItem | None
    question: QuestionRow | None
    may_stop: bool
    may_release: bool
    activity: ActivityRow | None


@dataclass(frozen=True, kw_only=True)
class AttemptRow:
    number: int
    repair: bool
    profile: str
    began: str | None
    seconds: int
    dollars: float | None
    estimated: bool
    reviews: UsageRow | None
    """What reviews have used on top of the attempt's time and cost."""
    ending: str | None
    result: str


@dataclass(frozen=True, kw_only=True)
class RunDetails:
    run: RunRow
    attempts: list[AttemptRow]
    """The newest comes first."""


@dataclass(frozen=True, kw_only=True)
class DailyUsageRow:
    seconds: int
    dollars: float
    reviews: UsageRow | None
    most_dollars: float | None


@dataclass(frozen=True, kw_only=True)
class ProfileRow:
    name: str
    running: int
    paused: str | None
    """The cause of its pause."""
    paused_until: str | None
    spent_limit: str | None
    """The daily limit that it has reached."""
    today: DailyUsageRow | None
    """Only operators and the profile's user get it."""
    may_pause: bool
    may_resume: bool
    may_raise_limit: bool
