"""Keeps the list of each repository's plan files in the state."""

import json
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, IssueId, RepoId, TextId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.text import TextLookup
from bot.state.model import State
from bot.state.tables import FeatureTable


class ListGapReason(StrEnum):
    """The reason why a repository's list of plan files may be incomplete."""

    REFUSED = "refused"
    """The token or the App may not read the repository's contents."""
    TRUNCATED = "truncated"
    """GitHub or ecos cut the list."""


class FileList(Record):
    """The list of the plan files on a repository's base branch."""

    pushed_at: Instant
    """GitHub's time of the last push before the files were listed."""
    paths: TextId | None = None
    """The id of a text with the paths as a JSON list, or ``None`` if there is no file. It is erased with the
    repository.
    """
    gap: ListGapReason | None = None
    etag: str = ""
    """GitHub's ETag for the list of all files. With it, a push to another branch costs no counted request."""

    def read_paths(self, words: TextLookup) -> list[str]:
        """Return the paths of the plan files, or an empty list once their text is erased."""
        text = words(self.paths) if self.paths else None
        paths: list[str] = json.loads(text or "[]")
        return paths


FILE_LISTS = FeatureTable("plan-file-lists", RepoId, FileList, whole=True)
"""The plan files of each repository. No rule reads this table, so changing it supersedes no decision."""


@kind("plan-files-listed")
class PlanFilesListed(FeatureInbound):
    """The inbound that brings a newly fetched list of a repository's plan files."""

    item: IssueId
    """An item with the number 0, which stands for the repository."""
    files: FileList

    def describe(self, log: LogFormatter) -> str:
        return f"the files of {log.format_repository(self.item.repo)} were listed"


@kind("plan-files-observed")
class PlanFilesObserved(Fact):
    repo: RepoId
    files: FileList

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        FILE_LISTS.put(branch, self.repo, self.files, None)

    def describe(self, log: LogFormatter) -> str:
        return f"the plan files of {log.format_repository(self.repo)} are known"


def record_plan_files(inbound: Inbound, situation: Situation) -> Decision:
    """Turn a fetched list of plan files into the fact that stores it in the state."""
    if not isinstance(inbound, PlanFilesListed):
        return EMPTY_DECISION
    return Decision((PlanFilesObserved(inbound.item.repo, inbound.files),))
