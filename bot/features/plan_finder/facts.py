"""Keeps the list of each repository's plan files in the state."""

import json
from enum import StrEnum

from bot.frozen import dataclass
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.text import TextLookup
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Index, Instant, IssueId, RepoId, TextId


class Gap(StrEnum):
    """Why a list may lack files."""

    REFUSED = "refused"
    """The token or the App may not read the repository's contents."""
    TRUNCATED = "truncated"
    """GitHub or ecos cut the list."""


@dataclass(frozen=True, slots=True)
class FileList:
    """The plan files on a default branch. ``pushed_at``: GitHub's time of the last push before they were listed.

    ``paths``: a text with their list as JSON, which is erased with the repository; ``None`` if there is no file.
    """

    pushed_at: Instant
    paths: TextId | None = None
    gap: Gap | None = None

    def read_paths(self, words: TextLookup) -> list[str]:
        """Return the paths; none once they are erased."""
        text = words(self.paths) if self.paths else None
        paths: list[str] = json.loads(text or "[]")
        return paths


FILE_LISTS = FeatureTable("plan-file-lists", RepoId, FileList, whole=True)
"""No rule reads it, so changing it supersedes no decision."""


@kind("plan-files-listed")
class PlanFilesListed(FeatureInbound):
    """``item`` has the number 0: it stands for the repository."""

    item: IssueId
    files: FileList


@kind("plan-files-observed")
class PlanFilesObserved(Fact):
    repo: RepoId
    files: FileList


def record_list(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, PlanFilesListed):
        return EMPTY_DECISION
    return Decision((PlanFilesObserved(inbound.item.repo, inbound.files),))


def _store_list(branch: State, fact: PlanFilesObserved, index: Index, now: Instant) -> None:
    FILE_LISTS.put(branch, fact.repo, fact.files, None)


def _describe_inbound(inbound: PlanFilesListed, say: LogFormatter) -> str:
    return f"the files of {say.format_repository(inbound.item.repo)} were listed"


def _describe_fact(fact: PlanFilesObserved, say: LogFormatter) -> str:
    return f"the plan files of {say.format_repository(fact.repo)} are known"


FOLD = Fold(PlanFilesObserved, _store_list)
DESCRIPTIONS = (
    LogDescription(PlanFilesListed, _describe_inbound),
    LogDescription(PlanFilesObserved, _describe_fact),
)
