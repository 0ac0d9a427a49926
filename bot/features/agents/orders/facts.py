"""Defines the log's records about orders, and folds them into the state."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.features.agents.orders.schedule import compute_due_time, compute_retry_time
from bot.features.agents.proposals.facts import SPLITS, Split
from bot.orchestrator.say.log_text import LogDescription, format_provenance
from bot.record.draft import RepeatPeriod
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.record.looks import CopySource
from bot.state.feature_tables.orders import ORDERS, NewRound, Order, RepoChange, RoundReport
from bot.state.fold.facts import FactFold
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


@kind("order-ended")
class OrderEnded(Fact):
    """Records that a person has ended the order of ``plan``."""

    plan: IssueId
    provenance: Provenance


@kind("round-tried")
class RoundTried(FeatureInbound):
    """Reports what came of the round of the order of ``item`` that was ``due``."""

    item: IssueId
    due: Instant
    report: RoundReport
    rejected: tuple[RepoChange, ...] | None = None
    """All changes that stay rejected, or None if no look has ended."""
    new_round: NewRound | None = None


@kind("round-noted")
class RoundNoted(Fact):
    """Records the content of a ``RoundTried``, which also plans the next round."""

    plan: IssueId
    report: RoundReport
    rejected: tuple[RepoChange, ...] | None = None
    new_round: NewRound | None = None


@kind("round-opened")
class RoundOpened(FeatureInbound):
    """Reports that ``item`` was opened as the master issue of the new round of the order of ``plan``."""

    item: IssueId
    plan: IssueId


@kind("round-approved")
class RoundApproved(Fact):
    """Records that the new round of the order of ``plan`` has become the approved split of ``master``."""

    plan: IssueId
    master: IssueId


def _fold_order_given(branch: State, fact: OrderGiven, index: Index, now: Instant) -> None:
    """Store an order, in place of any that does the same in the same repositories."""
    order = Order(
        by=fact.provenance,
        period=fact.period,
        script="" if fact.copy else fact.script,
        copy=fact.copy and replace(fact.copy, commit=""),
        repos=tuple(sorted(set(fact.repos))),
        given_at=now,
        due=compute_due_time(now, fact.period, now),
        last_round=fact.plan,
        title=branch.items[fact.plan].title if fact.plan in branch.items else None,
    )
    if (split := SPLITS.of(branch).get(fact.plan)) is not None:
        order = _add_first_round(order, split, dict(fact.changes))
    for plan, earlier in sorted(ORDERS.of(branch).items()):
        if (earlier.script, earlier.copy, earlier.repos) == (order.script, order.copy, order.repos):
            ORDERS.drop(branch, plan, index)
    ORDERS.put(branch, fact.plan, order, index)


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


def _fold_order_ended(branch: State, fact: OrderEnded, index: Index, now: Instant) -> None:
    ORDERS.drop(branch, fact.plan, index)


def _fold_round_noted(branch: State, fact: RoundNoted, index: Index, now: Instant) -> None:
    if (order := ORDERS.of(branch).get(fact.plan)) is None:
        return
    report = fact.report
    due = compute_due_time(order.given_at, order.period, report.at)
    if fact.new_round:  # It may yet fail to open.
        failures = order.failures
    elif report.has_failed:
        failures = order.failures + 1
        due = min(due, compute_retry_time(report.outcome, failures, report.at))
    else:
        failures = 0
    order = replace(order, due=due, report=report, failures=failures, new_round=fact.new_round)
    if fact.rejected is not None:
        order = replace(order, proposed=(), rejected=fact.rejected)
    ORDERS.put(branch, fact.plan, order, index)


def _fold_round_approved(branch: State, fact: RoundApproved, index: Index, now: Instant) -> None:
    order = ORDERS.of(branch).get(fact.plan)
    if order is not None and order.new_round is not None:
        order = replace(order, last_round=fact.master, proposed=order.new_round.changes, failures=0, new_round=None)
        ORDERS.put(branch, fact.plan, order, index)


def end_order_of_split(plan: IssueId, split: Split, by: Provenance, state: State) -> Iterator[OrderEnded]:
    """Yield the fact that ends the order which was approved with ``split``, if there is one."""
    order = ORDERS.of(state).get(plan)
    if order is not None and order.draft == split.draft:
        yield OrderEnded(plan, by)


FOLDS = (
    FactFold(OrderGiven, _fold_order_given),
    FactFold(OrderEnded, _fold_order_ended),
    FactFold(RoundNoted, _fold_round_noted),
    FactFold(RoundApproved, _fold_round_approved),
)
LOG_DESCRIPTIONS = (
    LogDescription(
        OrderGiven,
        lambda fact, log: (
            f"{format_provenance(fact.provenance)} has the split of {log.format_item(fact.plan)} "
            f"repeated each {fact.period.value}"
        ),
    ),
    LogDescription(
        OrderEnded,
        lambda fact, log: f"{format_provenance(fact.provenance)} ended the order of {log.format_item(fact.plan)}",
    ),
    LogDescription(RoundTried, lambda tried, log: f"a round of the order of {log.format_item(tried.item)} was due"),
    LogDescription(
        RoundNoted, lambda fact, log: f"the round of the order of {log.format_item(fact.plan)}: {fact.report.outcome}"
    ),
    LogDescription(RoundOpened, lambda opened, log: f"ecos opened {log.format_item(opened.item)} for a round"),
    LogDescription(
        RoundApproved,
        lambda fact, log: f"{log.format_item(fact.master)} is a round of the order of {log.format_item(fact.plan)}",
    ),
)
