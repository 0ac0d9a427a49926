"""The record of what a planner read of files, with which ecos can read it again after a restart. It has no code."""

from dataclasses import dataclass

from bot.crews.proposal import FileQuestion, Lookup
from bot.vocabulary import RepoId


@dataclass(frozen=True, slots=True)
class Reading:
    """The planner asked about the files of ``repo`` at ``commit``. ``digest``: of the texts that it got."""

    repo: RepoId
    commit: str
    lookup: Lookup
    asked: FileQuestion
    digest: str


@dataclass(frozen=True, slots=True)
class Readings:
    """All of one split, as they are logged."""

    readings: tuple[Reading, ...]
