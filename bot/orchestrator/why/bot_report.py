"""Defines the report of what only the running bot knows. The names of the fields are the keys of its JSON."""

from typing import TypedDict

from bot.basics.vocabulary import InstallationId, Instant
from bot.system.reports import ClockReport, TasksReport


class DelayReport(TypedDict):
    """Why a piece of work waits, and until when."""

    why: str
    until: Instant
    planned: bool


class AllowanceReport(TypedDict):
    """What an installation has left of one rate limit."""

    installation: InstallationId
    limit: str
    left: int
    most: int
    reset: Instant | None


class PendingWorkReport(TypedDict, total=False):
    """What a replica knows about its pending work."""

    surveyed: bool
    stale: str | None
    delays: dict[str, DelayReport]
    held: dict[str, Instant]
    """Until when a rate limit holds calls back, by keys such as "write 12", where 12 is the installation."""
    missing: dict[str, str]
    """The features that GitHub does not offer, each with the reason."""
    ending: str | None
    """GitHub's notice that a part of its API will end."""
    refused: list[tuple[str, str, int]]
    """The kind of call, the reason, and how often GitHub refused it."""
    allowances: list[AllowanceReport]


class PollingProgress(TypedDict):
    repositories: int
    read_until: Instant | None
    unreachable: str | None
    """Why GitHub cannot be reached."""
    unreachable_since: Instant | None
    failing: dict[str, str]
    """The repositories that cannot be read, each with the reason."""


class PollingReport(PollingProgress):
    token: str | None
    """Where the user's token comes from."""
    writer: str | None
    """The login under which ecos writes, once GitHub has reported it."""


class SignaturesReport(TypedDict):
    valid: int
    wrong: int
    last_valid: bool


class MessagingReport(TypedDict):
    bus: str
    faults: dict[str, str]
    jobs: dict[str, dict[str, int]]
    """The number of jobs, by queue and state."""


class BotReport(PendingWorkReport, total=False):
    """The whole report. Any part may be absent, since the bot may be stopped, or older than the terminal."""

    running: bool
    signatures: SignaturesReport
    messaging: MessagingReport
    filing: str
    """A sentence on the issues that wait for their turn at GitHub, if there are any."""
    turns: object
    """``LiveFacts`` as JSON."""
    programs: list[object]
    """Each ``RunningProgram`` as JSON."""
    background: TasksReport
    clock: ClockReport
    polling: PollingReport
    group: object
    """``GroupStatus`` as JSON."""
    group_summary: str
