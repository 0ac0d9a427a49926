"""Defines the inputs and results of the three jobs that need a runner's machine. They never reach the log."""

from msgspec import field

from bot.basics.record import Record
from bot.runner_api.preflight.report import (
    BaseTest,
    CommandLines,
    ExpectedCommands,
    ExpectedReviewer,
    PreflightObstacle,
)

PREFLIGHT_KIND = "preflight"
BASE_TEST_KIND = "base_test"
COMMAND_SEARCH_KIND = "command_search"


class MachineCheckInput(Record):
    """Check the profiles, commands, rights and disk with which agents will work in ``repositories``."""

    repositories: tuple[str, ...]
    test_bases: bool
    profiles: tuple[str, ...] = ()
    """The connected profiles or, if there is none, those that have run before."""
    are_connected: bool = False
    scripts: tuple[str, ...] = ()
    """The scripts that the work names. They need not run yet."""
    is_asked: bool = False
    """Whether a person has asked for the checks themselves, as with ``ecos doctor``, and not for an approval."""
    configured_bases: dict[str, str] = field(default_factory=dict)
    """The base of each of ``repositories`` for which the policy names one."""


class BaseState(Record):
    """The test of a base branch, with a digest of the commit and the profile for which it holds."""

    test: BaseTest
    conditions: str
    is_asked: bool = False
    """Whether a person has asked for the test itself, so that no remembered result will do."""


class MachineReport(Record):
    """What a runner has found on its machine."""

    commands: tuple[ExpectedCommands, ...] = ()
    findings: tuple[PreflightObstacle, ...] = ()
    reviewers: tuple[ExpectedReviewer, ...] = ()
    bases: tuple[BaseState, ...] = ()
    """The base branches that it can test."""


class BaseTestResult(Record):
    """The news about a base branch. The input of such a job is the ``BaseState`` that the bot knows."""

    base: BaseState | None
    """None if the profile has nothing to run there any more."""


class CommandSearchInput(Record):
    """Let the profile's agent find the commands that test ``repository``."""

    repository: str


class SearchResult(Record):
    """The commands that an agent has found, with its own words, or else why it has given no answer."""

    lines: CommandLines = CommandLines()
    note: str = ""
    fault: str = ""


def name_search(profile: str, repository: str) -> str:
    """Return the subject of the job in which ``profile`` looks for the commands of ``repository``."""
    return f"the commands of {repository.casefold()} ({profile})"
