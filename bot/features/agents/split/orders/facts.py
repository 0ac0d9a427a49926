"""Defines the log's records about orders, and folds them into the state."""

from bot.basics.frozen import replace
from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.orchestrator.say.log_text import LogDescription, format_provenance
from bot.record.draft import RepeatPeriod
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.record.looks import CopySource
from bot.state.feature_tables.orders import ORDERS, PERIOD_LENGTHS, Order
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


def _fold_order_given(branch: State, fact: OrderGiven, index: Index, now: Instant) -> None:
    """Store an order, in place of any that does the same in the same repositories."""
    order = Order(
        by=fact.provenance,
        period=fact.period,
        script="" if fact.copy else fact.script,
        copy=fact.copy and replace(fact.copy, commit=""),
        repos=tuple(sorted(set(fact.repos))),
        due=Instant(now + PERIOD_LENGTHS[fact.period]),
    )
    for plan, earlier in sorted(ORDERS.of(branch).items()):
        if (earlier.script, earlier.copy, earlier.repos) == (order.script, order.copy, order.repos):
            ORDERS.drop(branch, plan, index)
    ORDERS.put(branch, fact.plan, order, index)


FOLDS = (FactFold(OrderGiven, _fold_order_given),)
LOG_DESCRIPTIONS = (
    LogDescription(
        OrderGiven,
        lambda fact, log: (
            f"{format_provenance(fact.provenance)} has the split of {log.format_item(fact.plan)} "
            f"repeated each {fact.period.value}"
        ),
    ),
)
