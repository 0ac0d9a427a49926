"""Defines the tables with the texts of plan files, and with the passages that issues were filed for."""

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, TextId
from bot.crews.split_draft import Passage
from bot.state.tables import FeatureTable, prefer_new_item_row


class StoredFile(Record):
    """The text of the file that a master issue was made from."""

    version: str
    """The file's digest, as in the issue's mark."""
    text: TextId


class PlanVersion(Record):
    """The stored texts from which one version of a plan's whole text is built."""

    description: TextId | None
    file: StoredFile | None = None
    title: TextId | None = None
    """It stands in for a description that says nothing."""

    @property
    def texts(self) -> tuple[TextId, ...]:
        return tuple(filter(None, (self.title, self.description, self.file.text if self.file else None)))


class FiledPassages(Record):
    """The passages that an issue was filed for, in the version of ``plan`` whose split was approved."""

    plan: IssueId
    version: PlanVersion
    passages: tuple[Passage, ...]


STORED_FILES = FeatureTable("plan-texts", IssueId, StoredFile)
"""The file of each master issue whose description shortens or escapes it."""
FILED_PASSAGES = FeatureTable("filed-passages", IssueId, FiledPassages, carried=prefer_new_item_row)
