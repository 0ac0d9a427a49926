"""Defines the list of chores that wait for a runner. Runners import this module, so it must not import the state."""

from msgspec import Struct

from bot.api.arguments import Arguments
from bot.features.runs.chore import Chore
from bot.features.runs.drop_arguments import RevertJob
from bot.features.runs.merge_test_arguments import MergeTestJob
from bot.features.runs.pin_arguments import PinJob, ProfileName
from bot.features.runs.verdicts.rule import JudgedCommit


class ListChores(Arguments, frozen=True):
    """List the jobs that need a runner but no agent. The terminal may leave out ``profile``."""

    profile: ProfileName = ""


class WaitingReading(Struct, frozen=True):
    name: str
    profile: str


class VerdictJob(Chore, frozen=True, kw_only=True):
    """The job to renew the verdicts on ``issues`` in a description, while ``head`` is the newest commit."""

    head: str
    issues: tuple[int, ...]
    judged_commits: tuple[JudgedCommit, ...]
    has_untested_commits: bool
    language: str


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

    def list_all(self) -> list[Chore]:
        """List the chores in the order in which a runner tries them."""
        return [*self.verdicts, *self.reverts, *self.pins, *self.merge_tests]
