"""Defines the log's records about orders, and folds them into the state."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.features.agents.orders.schedule import compute_due_time, compute_retry_time
from bot.features.agents.proposals.facts import SPLITS, Split
from bot.record.draft import RepeatPeriod
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.looks import CopySource
from bot.state.feature_tables.orders import ORDERS, NewRound, Order, RepoChange, RoundReport
from bot.state.model import State


@kind("order-given")
class OrderGiven(Fact):
    """Records that the split of ``plan`` is to be repeated. It follows that split's ``SplitApproved``."""

    plan: IssueId
    provenance: Provenance
    period: RepeatPeriod
    script: str
    """The script's profile. It is ignored for a copy."""
    copy: CopySource | None
    repos: tuple[RepoId, ...]
    changes: tuple[tuple[RepoId, str], ...] = ()
    """The digests of the changes that the proposal's look has found, if it had one."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Store an order, in place of any that does the same in the same repositories."""
        order = Order(
            by=self.provenance,
            period=self.period,
            script="" if self.copy else self.script,
            copy=self.copy and replace(self.copy, commit=""),
            repos=tuple(sorted(set(self.repos))),
            given_at=now,
            due=compute_due_time(now, self.period, now),
            last_round=self.plan,
            title=branch.items[self.plan].title if self.plan in branch.items else None,
        )
        if (split := SPLITS.of(branch).get(self.plan)) is not None:
            order = _add_first_round(order, split, dict(self.changes))
        for plan, earlier in sorted(ORDERS.of(branch).items()):
            if (earlier.script, earlier.copy, earlier.repos) == (order.script, order.copy, order.repos):
                ORDERS.drop(branch, plan, index)
        ORDERS.put(branch, self.plan, order, index)

    def describe(self, log: LogFormatter) -> str:
        return (
            f"{format_provenance(self.provenance)} has the split of {log.format_item(self.plan)} "
            f"repeated each {self.period.value}"
        )


@kind("order-ended")
class OrderEnded(Fact):
    """Records that a person has ended the order of ``plan``."""

    plan: IssueId
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        ORDERS.drop(branch, self.plan, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} ended the order of {log.format_item(self.plan)}"


@kind("round-tried")
class RoundTried(FeatureInbound):
    """Reports what came of the round of the order of ``item`` that was ``due``."""

    item: IssueId
    due: Instant
    report: RoundReport
    rejected: tuple[RepoChange, ...] | None = None
    """All changes that stay rejected, or None if no look has ended."""
    new_round: NewRound | None = None

    def describe(self, log: LogFormatter) -> str:
        return f"a round of the order of {log.format_item(self.item)} was due"


@kind("round-noted")
class RoundNoted(Fact):
    """Records the content of a ``RoundTried``, which also plans the next round."""

    plan: IssueId
    report: RoundReport
    rejected: tuple[RepoChange, ...] | None = None
    new_round: NewRound | None = None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if (order := ORDERS.of(branch).get(self.plan)) is None:
            return
        report = self.report
        due = compute_due_time(order.given_at, order.period, report.at)
        if self.new_round:  # It may yet fail to open.
            failures = order.failures
        elif report.has_failed:
            failures = order.failures + 1
            due = min(due, compute_retry_time(report.outcome, failures, report.at))
        else:
            failures = 0
        order = replace(order, due=due, report=report, failures=failures, new_round=self.new_round)
        if self.rejected is not None:
            order = replace(order, proposed=(), rejected=self.rejected)
        ORDERS.put(branch, self.plan, order, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the round of the order of {log.format_item(self.plan)}: {self.report.outcome}"


@kind("round-opened")
class RoundOpened(FeatureInbound):
    """Reports that ``item`` was opened as the master issue of the new round of the order of ``plan``."""

    item: IssueId
    plan: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"ecos opened {log.format_item(self.item)} for a round"


@kind("round-approved")
class RoundApproved(Fact):
    """Records that the new round of the order of ``plan`` has become the approved split of ``master``."""

    plan: IssueId
    master: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        order = ORDERS.of(branch).get(self.plan)
        if order is not None and order.new_round is not None:
            order = replace(order, last_round=self.master, proposed=order.new_round.changes, failures=0, new_round=None)
            ORDERS.put(branch, self.plan, order, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.master)} is a round of the order of {log.format_item(self.plan)}"


def _add_first_round(order: Order, split: Split, digests: dict[RepoId, str]) -> Order:
    """Return ``order`` with the words and changes of ``split``. A change that got no issue is rejected."""
    parts = [part for part in split.parts if part.script and part.repo in order.repos]
    filed = {part.repo for part in parts}
    # The words for overwriting local changes are not true of a later round.
    entries = (part.entry for part in parts if not (part.copy and part.copy.overwrites))
    return replace(
        order,
        draft=split.draft,
        proposal=split.body,
        entry=next(entries, ""),
        proposed=tuple((repo, digests.get(repo, "")) for repo in sorted(filed)),
        rejected=tuple((repo, digest) for repo, digest in sorted(digests.items()) if digest and repo not in filed),
    )


def end_order_of_split(plan: IssueId, split: Split, by: Provenance, state: State) -> Iterator[OrderEnded]:
    """Yield the fact that ends the order which was approved with ``split``, if there is one."""
    order = ORDERS.of(state).get(plan)
    if order is not None and order.draft == split.draft:
        yield OrderEnded(plan, by)
