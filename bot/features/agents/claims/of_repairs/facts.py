"""Defines the inbounds and facts about repairs, and folds the facts into the state."""

from collections.abc import Iterable, Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, ItemState
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import CLAIMS, GIVEN_BACK_BY, list_issues_closed_by
from bot.state.feature_tables.repairs import MERGED_PULL_MAKERS, REPAIRS, RepairState, Request, get_repair_state
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("conflict-seen")
class ConflictSeen(FeatureInbound):
    """The inbound that says that the pull request ``item`` has merge conflicts at ``commit``."""

    item: IssueId
    commit: str


@kind("recount-due")
class RecountDue(FeatureInbound):
    """The inbound that asks to count the repairs of the pull request ``item`` again.

    A repair may have succeeded, or the cause of its hold may be gone.
    """

    item: IssueId


@kind("turns-recounted")
class RepairsRecounted(Fact, rename={"repairs": "turns"}):
    """The fact that only that many ``repairs`` count against the limit of the agent run of the issue ``item``."""

    item: IssueId
    repairs: int


@kind("repair-noted")
class RepairNoted(Fact):
    """The fact that the pull request ``item`` has a new repair record."""

    item: IssueId
    repair: RepairState | None
    """The new record, or ``None`` once the pull request is closed."""


@kind("repair-begun")
class RepairBegun(Fact):
    """The fact that the new claim on the issue ``item`` is for the repair of ``pull``."""

    item: IssueId
    pull: IssueId


def _fold_repair_noted(branch: State, fact: RepairNoted, index: Index, now: Instant) -> None:
    if fact.repair is None:
        _keep_maker_if_merged(branch, fact.item, index)
        REPAIRS.drop(branch, fact.item, index)
        return
    earlier_keys = {request.key for request in get_repair_state(fact.item, branch).requests}
    requests = tuple(_separate_shared_keys(fact.repair.requests))
    REPAIRS.put(branch, fact.item, replace(fact.repair, requests=requests), index)
    if any(request.key not in earlier_keys for request in requests):
        _offer_to_all_agents_again(branch, fact.item)


def _separate_shared_keys(requests: Iterable[Request]) -> Iterator[Request]:
    """Yield ``requests`` with other keys for other issues. Earlier releases gave one key to all of a comment."""
    issue_by_key: dict[str, IssueId | None] = {}
    for request in requests:
        if issue_by_key.setdefault(request.key, request.issue) == request.issue:
            yield request
        else:
            yield replace(request, key=f"{request.key}:{request.issue.number if request.issue else 0}")


def _keep_maker_if_merged(branch: State, pull: IssueId, index: Index) -> None:
    """Remember which agent made ``pull`` if it is merged, since its issue can stay open after the claim has ended."""
    maker = get_repair_state(pull, branch).maker
    snapshot = branch.items.get(pull)
    if maker and snapshot and snapshot.state is ItemState.MERGED:
        MERGED_PULL_MAKERS.put(branch, pull, maker, index)


def _offer_to_all_agents_again(branch: State, pull: IssueId) -> None:
    """Forget which agents gave back the issues that ``pull`` closes.

    Decisions read only whether an issue has a row. So the row stays, empty, and no decision is superseded.
    """
    for item in list_issues_closed_by(pull, branch):
        if item in GIVEN_BACK_BY.of(branch):
            GIVEN_BACK_BY.put(branch, item, (), None)


def _fold_repair_begun(branch: State, fact: RepairBegun, index: Index, now: Instant) -> None:
    if claim := CLAIMS.of(branch).get(fact.item):
        CLAIMS.put(branch, fact.item, replace(claim, pull=fact.pull), index)


def _fold_repairs_recounted(branch: State, fact: RepairsRecounted, index: Index, now: Instant) -> None:
    if agent_run := AGENT_RUNS.of(branch).get(fact.item):
        AGENT_RUNS.put(branch, fact.item, agent_run.recount_repairs(fact.repairs), index)


def _describe_repair_noted(fact: RepairNoted, log: LogFormatter) -> str:
    name = log.format_item(fact.item)
    repair = fact.repair
    if repair is None:
        return f"{name} gets no more repairs"
    return (
        f"{name} is the work of {repair.maker or 'no agent'}; "
        f"requests for changes: {len(repair.requests)}, repairs: {repair.attempts}"
    )


FOLDS = (
    FactFold(RepairNoted, _fold_repair_noted),
    FactFold(RepairBegun, _fold_repair_begun),
    FactFold(RepairsRecounted, _fold_repairs_recounted),
)
LOG_DESCRIPTIONS = (
    LogDescription(ConflictSeen, lambda conflict, log: f"{log.format_item(conflict.item)} has conflicts"),
    LogDescription(RepairNoted, _describe_repair_noted),
    LogDescription(RecountDue, lambda due, log: f"the repairs of {log.format_item(due.item)} are counted again"),
    LogDescription(
        RepairsRecounted, lambda fact, log: f"failed repairs of {log.format_item(fact.item)}: {fact.repairs}"
    ),
    LogDescription(
        RepairBegun,
        lambda fact, log: f"the claim of {log.format_item(fact.item)} is to repair {log.format_item(fact.pull)}",
    ),
)
