"""Decides the operator's request to run an issue. It starts nothing: a runner takes the issue. Pure."""

from collections.abc import Iterator

from bot.features.claims.messages import Reason, WorkRefused
from bot.frozen import dataclass, replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.record.fact import OperatorAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.approvals import Approval, TextApproved
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from bot.state.fold.facts import Fold
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId, TextId
from bot.work.status import is_workable


@dataclass(frozen=True, slots=True)
class ShownText:
    """The version of an issue that a person has read."""

    title: TextId
    body: TextId | None


@kind("run-called")
class RunCalled(FeatureInbound):
    """The operator asks to run ``item``, and vouches for the text ``approved``."""

    item: IssueId
    request: RunRequest
    approved: ShownText | None = None


@kind("run-requested")
class RunRequested(Fact):
    item: IssueId
    request: RunRequest


def decide_request(inbound: Inbound, situation: Situation) -> Decision:
    """Record the request. The answer has a message only if it is refused."""
    if not isinstance(inbound, RunCalled):
        return EMPTY_DECISION
    item = inbound.item
    state = situation.known
    if not is_workable(item, state):
        return Decision((OperatorAnswered((WorkRefused(item, Reason.NO_WORK),)),))
    facts: tuple[Fact, ...] = (RunRequested(item, inbound.request), OperatorAnswered(()))
    if inbound.approved is None:
        return Decision(facts)
    issue = state.items[item]
    if inbound.approved != ShownText(issue.title, issue.body):
        return Decision((OperatorAnswered((WorkRefused(item, Reason.NOT_READY),)),))
    # The approval has the time of the text, so that an edit that ecos has not read yet withdraws it.
    approval = Approval(inbound.request.by, issue.updated_at)
    return Decision((TextApproved(item, approval), *facts))


def _list_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, RunCalled):
        yield make_item_key(inbound.item)


def _store_request(branch: State, fact: RunRequested, index: Index, now: Instant) -> None:
    RUN_REQUESTS.put(branch, fact.item, replace(fact.request, at=now), index)


NEEDS = DecisionNeeds(_list_keys)
FOLD = Fold(RunRequested, _store_request)
SENTENCES = (
    LogDescription(
        RunCalled,
        lambda call, log: f"{call.request.by.login} asked to run {log.format_item(call.item)}",
    ),
    LogDescription(
        RunRequested,
        lambda fact, log: f"agents may take {log.format_item(fact.item)} without a label",
    ),
)
