"""Records which files a planner looked at, so that ecos can fetch them again after a restart.

The record itself contains no code.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import RepoId
from bot.crews.split_draft import FileQuestion, LookupKind


class FileLookupRecord(Record):
    """One question that the planner asked about the files of ``repo`` at ``commit``."""

    repo: RepoId
    commit: str
    lookup: LookupKind
    asked: FileQuestion
    digest: str
    """The digest of the texts that the planner got in reply."""


class FileLookupRecords(Record):
    """All questions about files that the planner asked in one split, in the form in which they are logged."""

    readings: tuple[FileLookupRecord, ...]
