"""What a scan adds to the log besides its import, and the rule that records the progress of both.

The ``item`` of a scan's inbounds has the number 0: it stands for the repository.
"""

from typing import Any

from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_timestamp
from bot.record.fact import RepositoryObserved
from bot.record.inbound import FeatureInbound, Inbound, RepositorySnapshot, WorkFailed
from bot.record.kind import Fact, kind
from bot.record.listed import ImportAdvanced, ImportBegun, PageListed
from bot.state import imports
from bot.state.fold.facts import Fold
from bot.state.imports import SCANS, Scan
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId, RepoId


@kind("rescan-asked")
class RescanAsked(FeatureInbound):
    item: IssueId
    changed: Instant


@kind("scan-ended")
class ScanEnded(FeatureInbound):
    item: IssueId
    scan: Scan


@kind("repository-named")
class RepositoryNamed(FeatureInbound):
    """A scanned text may name ``repository``, which is not scanned."""

    item: IssueId
    repository: RepositorySnapshot


@kind("scanned")
class Scanned(Fact):
    repo: RepoId
    scan: Scan


def noted(inbound: Inbound, situation: Situation) -> Decision:
    fact = _fact(inbound, situation.known)
    return EMPTY_DECISION if fact is None else Decision((fact,))


def _fact(inbound: Inbound, known: State) -> Fact | None:
    match inbound:
        case PageListed(source, since, step=step) if step and source.repository:
            return ImportAdvanced(source.repository.id, since, step)
        case WorkFailed(repo=repo) if repo is not None:
            return ImportBegun(repo, Instant(0))
        case RescanAsked(item, changed):
            return ImportBegun(item.repo, changed)
        case ScanEnded(item, scan):
            return Scanned(item.repo, scan)
        case RepositoryNamed(item, repository) if item.repo not in known.repositories:
            return RepositoryObserved(repository, None)
        case _:
            return None


def _keep(branch: State, fact: Scanned, index: Index, now: Instant) -> None:
    SCANS.put(branch, fact.repo, fact.scan, None)


def _advanced(fact: ImportAdvanced, say: LogFormatter) -> str:
    page = "the last page" if fact.step.onward is None else "a page"
    return f"{page} of {fact.step.what} of {say.format_repository(fact.repo)} is read"


FOLDS: tuple[Fold[Any], ...] = (
    Fold(ImportAdvanced, imports.record_import_step),
    Fold(ImportBegun, imports.begin_reimport),
    Fold(Scanned, _keep),
)
SENTENCES: tuple[LogDescription[Any], ...] = (
    LogDescription(ImportAdvanced, _advanced),
    LogDescription(
        ImportBegun,
        lambda fact, say: (
            f"{say.format_repository(fact.repo)} is read again from {format_timestamp(fact.changed)}"
        ),
    ),
    LogDescription(Scanned, lambda fact, say: f"{say.format_repository(fact.repo)} is scanned"),
    LogDescription(
        RescanAsked, lambda one, say: f"a scan of {say.format_repository(one.item.repo)} began"
    ),
    LogDescription(
        ScanEnded, lambda one, say: f"a scan of {say.format_repository(one.item.repo)} ended"
    ),
    LogDescription(RepositoryNamed, lambda one, _: f"a text may name {one.repository.name}"),
)
