"""Defines the facts about checks, and folds them into the tables of waivers and of merge queue entries."""

from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.github.writes.check_run import Conclusion
from bot.record.action import Aspect
from bot.record.detail import WriteOutcomeDetail
from bot.record.fact import Fact
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.text import Span
from bot.state import graph
from bot.state.feature_tables.waivers import WAIVERS, Waiver
from bot.state.fold.facts import FactFold
from bot.state.model import State
from bot.state.tables import FeatureTable

HEAD_CHECK = Aspect("dependencies-check")
"""The aspect for the check on the newest commit of a pull request."""
QUEUE_CHECK = Aspect("merge-queue-check")
"""The aspect for the check on the commit with which a merge queue tests a pull request."""
VERDICT_CHECK = Aspect("verdict-check")
"""The aspect for the check with the verdicts on a runner's pull request."""
TESTS_CHECK = Aspect("tests-check")
"""The aspect for the check with the result of ecos's own test of a head."""


class MergeQueueEntry(Record):
    """An entry of a merge queue, which tests a pull request as ``commit``, on top of the commit ``base``."""

    commit: str
    base: str


@kind("circle-shown")
class CycleShown(WriteOutcomeDetail):
    """Records which dependency cycle a written check shows."""

    path: tuple[IssueId, ...] = ()
    """The items of the cycle. It is empty if the check shows no cycle."""


@kind("result-shown")
class ResultShown(WriteOutcomeDetail):
    """Records which result a written check shows."""

    conclusion: Conclusion
    waits: bool
    """Whether a dependency is open, even if the repository's check level lets the check pass."""


MERGE_QUEUE_ENTRIES = FeatureTable("queued", IssueId, MergeQueueEntry)
"""The table of the pull requests that a merge queue is testing."""


@kind("dependencies-waived")
class DependenciesWaived(Fact):
    """The fact that the pull request ``item`` may merge before its current dependencies."""

    item: IssueId
    targets: tuple[IssueId, ...]
    """The dependencies that the check shows now. Dependencies that are added later are not waived."""
    provenance: Provenance
    at: Instant
    reason: Span | None = None
    body: TextId | None = None
    """The pull request's description at the time of the waiver."""


@kind("waiver-withdrawn")
class WaiverWithdrawn(Fact):
    """The fact that the pull request ``item`` must wait for its dependencies again."""

    item: IssueId
    provenance: Provenance


@kind("check-wanted")
class CheckWanted(Fact):
    """The fact that somebody asked to re-run the checks of ``item``.

    They are then written again, even if their content is the same.
    """

    item: IssueId


@kind("queue-changed")
class QueueChanged(Fact):
    """The fact that a merge queue has started or stopped testing ``item`` as ``commit``, on top of ``base``."""

    item: IssueId
    commit: str
    base: str
    present: bool
    """True if the queue tests it now, false if the queue has stopped doing so."""


def _fold_dependencies_waived(branch: State, fact: DependenciesWaived, index: Index, now: Instant) -> None:
    waiver = Waiver(fact.targets, fact.provenance, fact.at, fact.reason, fact.body)
    WAIVERS.put(branch, fact.item, waiver, index)


def _fold_waiver_withdrawn(branch: State, fact: WaiverWithdrawn, index: Index, now: Instant) -> None:
    WAIVERS.drop(branch, fact.item, index)


def _fold_check_wanted(branch: State, fact: CheckWanted, index: Index, now: Instant) -> None:
    """Forget the digests of the item's written checks, so that they are written again."""
    for aspect in (HEAD_CHECK, QUEUE_CHECK, VERDICT_CHECK):
        own_check = branch.written_aspects.get((fact.item, aspect))
        if own_check is not None:
            branch.written_aspects = branch.written_aspects.set((fact.item, aspect), replace(own_check, text=""))
            graph.bump_item_version(branch, fact.item, index)


def _fold_queue_changed(branch: State, fact: QueueChanged, index: Index, now: Instant) -> None:
    entry = MERGE_QUEUE_ENTRIES.of(branch).get(fact.item)
    if fact.present:
        MERGE_QUEUE_ENTRIES.put(branch, fact.item, MergeQueueEntry(fact.commit, fact.base), index)
    elif entry is not None and entry.commit == fact.commit:
        MERGE_QUEUE_ENTRIES.drop(branch, fact.item, index)


FOLDS = (
    FactFold(DependenciesWaived, _fold_dependencies_waived),
    FactFold(WaiverWithdrawn, _fold_waiver_withdrawn),
    FactFold(CheckWanted, _fold_check_wanted),
    FactFold(QueueChanged, _fold_queue_changed),
)
