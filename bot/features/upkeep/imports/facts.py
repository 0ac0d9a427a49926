"""The log entries of a scan besides its import, and the rule that records the progress of scans and imports.

The ``item`` of a scan's inbounds has the number 0: it stands for the repository.
"""

from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import RepositoryObserved
from bot.record.import_pages import ImportAdvanced, ImportBegun, PageListed
from bot.record.inbound import BackgroundWorkFailed, FeatureInbound, Inbound, RepositorySnapshot
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state import imports
from bot.state.fold.facts import fold
from bot.state.imports import SCANS, Scan
from bot.state.model import State


@kind("rescan-asked")
class RescanAsked(FeatureInbound):
    """Requests that a repository is read again, from the time ``changed`` on."""

    item: IssueId
    changed: Instant

    def describe(self, log: LogFormatter) -> str:
        return f"a scan of {log.format_repository(self.item.repo)} began"


@kind("scan-ended")
class ScanEnded(FeatureInbound):
    """Reports that the scan of a repository has ended."""

    item: IssueId
    scan: Scan

    def describe(self, log: LogFormatter) -> str:
        return f"a scan of {log.format_repository(self.item.repo)} ended"


@kind("repository-named")
class RepositoryNamed(FeatureInbound):
    """Reports a ``repository`` that is not scanned itself, but that a scanned text may name."""

    item: IssueId
    repository: RepositorySnapshot

    def describe(self, log: LogFormatter) -> str:
        return f"a text may name {self.repository.name}"


@kind("scanned")
class RepositoryScanned(Fact):
    """Records the result of a repository's scan."""

    repo: RepoId
    scan: Scan

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        SCANS.put(branch, self.repo, self.scan, None)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_repository(self.repo)} is scanned"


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


@fold.register
def _fold_import_advanced(fact: ImportAdvanced, branch: State, index: Index, now: Instant) -> None:
    imports.record_import_step(branch, fact, index, now)


@fold.register
def _fold_import_begun(fact: ImportBegun, branch: State, index: Index, now: Instant) -> None:
    imports.begin_reimport(branch, fact, index, now)
