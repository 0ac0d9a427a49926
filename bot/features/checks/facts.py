"""The facts about checks, and their tables in the state: waivers, and what merge queues try out."""

from dataclasses import replace

from bot.frozen import dataclass
from bot.github.writes.check_run import Conclusion
from bot.record.action import Aspect
from bot.record.detail import WriteDetail
from bot.record.fact import Fact
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.text import Span
from bot.state import graph
from bot.state.feature_tables.waivers import WAIVERS, Waiver
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Index, Instant, IssueId, TextId

CHECK = Aspect("dependencies-check")
"""The check on the newest commit of a pull request."""
QUEUE_CHECK = Aspect("merge-queue-check")
"""The check on the commit with which a merge queue tests a pull request."""


@dataclass(frozen=True, slots=True)
class Group:
    """A merge queue tests a pull request as ``commit``, on top of ``base``."""

    commit: str
    base: str


@kind("circle-shown")
class CycleShown(WriteDetail):
    """The cycle that a check shows: its path, or nothing."""

    path: tuple[IssueId, ...] = ()


@kind("result-shown")
class ResultShown(WriteDetail):
    """The result that a check shows. ``waits``: a dependency is open, even if the level lets the check pass."""

    conclusion: Conclusion
    waits: bool


QUEUED = FeatureTable("queued", IssueId, Group)


@kind("dependencies-waived")
class DependenciesWaived(Fact):
    """``item`` may merge before ``targets``, the dependencies that its check shows now. Later ones are not waived.
    ``body``: its description.
    """

    item: IssueId
    targets: tuple[IssueId, ...]
    provenance: Provenance
    at: Instant
    reason: Span | None = None
    body: TextId | None = None


@kind("waiver-withdrawn")
class WaiverWithdrawn(Fact):
    item: IssueId
    provenance: Provenance


@kind("check-wanted")
class CheckWanted(Fact):
    """Somebody asked for the checks of ``item`` again, so they are written even if they say the same."""

    item: IssueId


@kind("queue-changed")
class QueueChanged(Fact):
    """A merge queue tests ``item`` as ``commit``, on top of ``base``; or stopped doing so (not ``present``)."""

    item: IssueId
    commit: str
    base: str
    present: bool


def _waive(branch: State, fact: DependenciesWaived, index: Index, now: Instant) -> None:
    waiver = Waiver(fact.targets, fact.provenance, fact.at, fact.reason, fact.body)
    WAIVERS.put(branch, fact.item, waiver, index)


def _withdraw(branch: State, fact: WaiverWithdrawn, index: Index, now: Instant) -> None:
    WAIVERS.drop(branch, fact.item, index)


def _want(branch: State, fact: CheckWanted, index: Index, now: Instant) -> None:
    for aspect in (CHECK, QUEUE_CHECK):
        own = branch.own.get((fact.item, aspect))
        if own is not None:
            branch.own = branch.own.set((fact.item, aspect), replace(own, text=""))
            graph.bump_item_version(branch, fact.item, index)


def _queue(branch: State, fact: QueueChanged, index: Index, now: Instant) -> None:
    known = QUEUED.of(branch).get(fact.item)
    if fact.present:
        QUEUED.put(branch, fact.item, Group(fact.commit, fact.base), index)
    elif known is not None and known.commit == fact.commit:
        QUEUED.drop(branch, fact.item, index)


FOLDS = (
    Fold(DependenciesWaived, _waive),
    Fold(WaiverWithdrawn, _withdraw),
    Fold(CheckWanted, _want),
    Fold(QueueChanged, _queue),
)
