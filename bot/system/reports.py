"""Defines what the clock and the supervisor of tasks report to ``ecos doctor``."""

from collections.abc import Mapping, Sequence
from typing import TypedDict

from bot.basics.vocabulary import Instant


class ClockReport(TypedDict):
    now: Instant
    ahead: int
    """The milliseconds by which the machine's clock is ahead."""
    refuted: bool
    """Whether GitHub's last response differed from the machine's clock."""


class TasksReport(TypedDict):
    tasks: Sequence[str]
    ended: Sequence[str]
    faults: Mapping[str, str]
