"""The log entries of a scan besides its import, and the rule that records the progress of scans and imports.

The ``item`` of a scan's inbounds has the number 0: it stands for the repository.
"""

from typing import Any

from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_timestamp
from bot.record.fact import RepositoryObserved
from bot.record.import_pages import ImportAdvanced, ImportBegun, PageListed
from bot.record.inbound import BackgroundWorkFailed, FeatureInbound, Inbound, RepositorySnapshot
from bot.record.kind import Fact, kind
from bot.state import imports
from bot.state.fold.facts import FactFold
from bot.state.imports import SCANS, Scan
from bot.state.model import State


@kind("rescan-asked")
class RescanAsked(FeatureInbound):
    """Requests that a repository is read again, from the time ``changed`` on."""

    item: IssueId
    changed: Instant


@kind("scan-ended")
class ScanEnded(FeatureInbound):
    """Reports that the scan of a repository has ended."""

    item: IssueId
    scan: Scan


@kind("repository-named")
class RepositoryNamed(FeatureInbound):
    """Reports a ``repository`` that is not scanned itself, but that a scanned text may name."""

    item: IssueId
    repository: RepositorySnapshot


@kind("scanned")
class RepositoryScanned(Fact):
    """Records the result of a repository's scan."""

    repo: RepoId
    scan: Scan


def decide_import_progress(inbound: Inbound, situation: Situation) -> Decision:
    """Record the progress of an import or a scan that ``inbound`` reports, if any."""
    fact = _derive_progress_fact(inbound, situation.known)
    return EMPTY_DECISION if fact is None else Decision((fact,))


def _derive_progress_fact(inbound: Inbound, state: State) -> Fact | None:
    match inbound:
        case PageListed(source, since, step=step) if step and source.repository:
            return ImportAdvanced(source.repository.id, since, step)
        case BackgroundWorkFailed(repo=repo) if repo is not None:
            return ImportBegun(repo, Instant(0))
        case RescanAsked(item, changed):
            return ImportBegun(item.repo, changed)
        case ScanEnded(item, scan):
            return RepositoryScanned(item.repo, scan)
        case RepositoryNamed(item, repository) if item.repo not in state.repositories:
            return RepositoryObserved(repository, None)
        case _:
            return None


def _store_scan(branch: State, fact: RepositoryScanned, index: Index, now: Instant) -> None:
    SCANS.put(branch, fact.repo, fact.scan, None)


def _describe_imported_page(fact: ImportAdvanced, log: LogFormatter) -> str:
    page = "the last page" if fact.step.onward is None else "a page"
    return f"{page} of {fact.step.what} of {log.format_repository(fact.repo)} is read"


FOLDS: tuple[FactFold[Any], ...] = (
    FactFold(ImportAdvanced, imports.record_import_step),
    FactFold(ImportBegun, imports.begin_reimport),
    FactFold(RepositoryScanned, _store_scan),
)
LOG_DESCRIPTIONS: tuple[LogDescription[Any], ...] = (
    LogDescription(ImportAdvanced, _describe_imported_page),
    LogDescription(
        ImportBegun,
        lambda fact, log: f"{log.format_repository(fact.repo)} is read again from {format_timestamp(fact.changed)}",
    ),
    LogDescription(RepositoryScanned, lambda fact, log: f"{log.format_repository(fact.repo)} is scanned"),
    LogDescription(RescanAsked, lambda inbound, log: f"a scan of {log.format_repository(inbound.item.repo)} began"),
    LogDescription(ScanEnded, lambda inbound, log: f"a scan of {log.format_repository(inbound.item.repo)} ended"),
    LogDescription(RepositoryNamed, lambda inbound, _: f"a text may name {inbound.repository.name}"),
)
