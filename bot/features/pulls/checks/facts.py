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
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.text import Span
from bot.state import graph
from bot.state.feature_tables.waivers import WAIVERS, Waiver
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

    def describe(self, log: LogFormatter) -> str:
        return f"with {len(self.path) - 1} items in a cycle" if self.path else "without a cycle"


@kind("result-shown")
class ResultShown(WriteOutcomeDetail):
    """Records which result a written check shows."""

    conclusion: Conclusion
    waits: bool
    """Whether a dependency is open, even if the repository's check level lets the check pass."""

    def describe(self, log: LogFormatter) -> str:
        return f"with the result {self.conclusion}"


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

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        waiver = Waiver(self.targets, self.provenance, self.at, self.reason, self.body)
        WAIVERS.put(branch, self.item, waiver, index)

    def describe(self, log: LogFormatter) -> str:
        reason = f", {log.quote_span(self.reason)}" if self.reason else ""
        names = ", ".join(map(log.format_item, self.targets))
        return f"{format_provenance(self.provenance)} lets {log.format_item(self.item)} merge before {names}{reason}"


@kind("waiver-withdrawn")
class WaiverWithdrawn(Fact):
    """The fact that the pull request ``item`` must wait for its dependencies again."""

    item: IssueId
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        WAIVERS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} lets {log.format_item(self.item)} wait again"


@kind("check-wanted")
class CheckWanted(Fact):
    """The fact that somebody asked to re-run the checks of ``item``.

    They are then written again, even if their content is the same.
    """

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Forget the digests of the item's written checks, so that they are written again."""
        for aspect in (HEAD_CHECK, QUEUE_CHECK, VERDICT_CHECK):
            own_check = branch.written_aspects.get((self.item, aspect))
            if own_check is not None:
                branch.written_aspects = branch.written_aspects.set((self.item, aspect), replace(own_check, text=""))
                graph.bump_item_version(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the check of {log.format_item(self.item)} is written again"


@kind("queue-changed")
class QueueChanged(Fact):
    """The fact that a merge queue has started or stopped testing ``item`` as ``commit``, on top of ``base``."""

    item: IssueId
    commit: str
    base: str
    present: bool
    """True if the queue tests it now, false if the queue has stopped doing so."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        entry = MERGE_QUEUE_ENTRIES.of(branch).get(self.item)
        if self.present:
            MERGE_QUEUE_ENTRIES.put(branch, self.item, MergeQueueEntry(self.commit, self.base), index)
        elif entry is not None and entry.commit == self.commit:
            MERGE_QUEUE_ENTRIES.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        verb = "tries out" if self.present else "no longer tries out"
        return f"the merge queue {verb} {log.format_item(self.item)} as {self.commit[:7]}"
