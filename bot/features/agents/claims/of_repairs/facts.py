"""Defines the inbounds and facts about repairs, and folds the facts into the state."""

from collections.abc import Iterable, Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, ItemState
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import CLAIMS, GIVEN_BACK_BY, list_issues_closed_by
from bot.state.feature_tables.repairs import MERGED_PULL_MAKERS, REPAIRS, RepairState, Request, get_repair_state
from bot.state.model import State


@kind("conflict-seen")
class ConflictSeen(FeatureInbound):
    """The inbound that says that the pull request ``item`` has merge conflicts at ``commit``."""

    item: IssueId
    commit: str

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} has conflicts"


@kind("recount-due")
class RecountDue(FeatureInbound):
    """The inbound that asks to count the repairs of the pull request ``item`` again.

    A repair may have succeeded, or the cause of its hold may be gone.
    """

    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"the repairs of {log.format_item(self.item)} are counted again"


@kind("turns-recounted")
class RepairsRecounted(Fact, rename={"repairs": "turns"}):
    """The fact that only that many ``repairs`` count against the limit of the agent run of the issue ``item``."""

    item: IssueId
    repairs: int

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if agent_run := AGENT_RUNS.of(branch).get(self.item):
            AGENT_RUNS.put(branch, self.item, agent_run.recount_repairs(self.repairs), index)

    def describe(self, log: LogFormatter) -> str:
        return f"failed repairs of {log.format_item(self.item)}: {self.repairs}"


@kind("repair-noted")
class RepairNoted(Fact):
    """The fact that the pull request ``item`` has a new repair record."""

    item: IssueId
    repair: RepairState | None
    """The new record, or ``None`` once the pull request is closed."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.repair is None:
            _keep_maker_if_merged(branch, self.item, index)
            REPAIRS.drop(branch, self.item, index)
            return
        earlier_keys = {request.key for request in get_repair_state(self.item, branch).requests}
        requests = tuple(_separate_shared_keys(self.repair.requests))
        REPAIRS.put(branch, self.item, replace(self.repair, requests=requests), index)
        if any(request.key not in earlier_keys for request in requests):
            _offer_to_all_agents_again(branch, self.item)

    def describe(self, log: LogFormatter) -> str:
        name = log.format_item(self.item)
        repair = self.repair
        if repair is None:
            return f"{name} gets no more repairs"
        return (
            f"{name} is the work of {repair.maker or 'no agent'}; "
            f"requests for changes: {len(repair.requests)}, repairs: {repair.attempts}"
        )


@kind("repair-begun")
class RepairBegun(Fact):
    """The fact that the new claim on the issue ``item`` is for the repair of ``pull``."""

    item: IssueId
    pull: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if claim := CLAIMS.of(branch).get(self.item):
            CLAIMS.put(branch, self.item, replace(claim, pull=self.pull), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the claim of {log.format_item(self.item)} is to repair {log.format_item(self.pull)}"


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
