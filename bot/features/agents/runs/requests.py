"""Decides the operator's request to run an issue.

The request itself starts nothing: a runner takes the issue later. This module does no IO.
"""

from collections.abc import Iterator

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.features.agents.claims.messages import WorkRefusalReason, WorkRefused
from bot.features.agents.split.rules import SplitAdvanced
from bot.features.agents.split_drafts.facts import SPLITS
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter, name_actor
from bot.state.feature_tables.approvals import AgentWorkApproval, TextApproved
from bot.state.feature_tables.claims import GIVEN_BACK_BY
from bot.state.feature_tables.consent import ConsentGiven
from bot.state.feature_tables.plan_feedback import PlanFeedbackStage, list_plan_feedback
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.work.status import is_open_issue_in_served_repo


class ShownText(Record):
    """The version of an issue's title and body that a person has read."""

    title: TextId
    body: TextId | None


@kind("run-called")
class RunCalled(FeatureInbound):
    """The operator asks that an agent works on the issue ``item``."""

    item: IssueId
    request: RunRequest
    approved: ShownText | None = None
    """The version of the issue's text that the operator vouches for, if it needs an approval."""

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.request.by)} asked to run {log.format_item(self.item)}"


@kind("run-requested")
class RunRequested(Fact):
    """A person has asked that an agent works on ``item``, so agents may take it without a label."""

    item: IssueId
    request: RunRequest

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        RUN_REQUESTS.put(branch, self.item, replace(self.request, at=now), index)
        GIVEN_BACK_BY.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"agents may take {log.format_item(self.item)} without a label"


def decide_run_request(inbound: Inbound, situation: Situation) -> Decision:
    """Record the operator's request to run an issue. The answer has a message only if the request is refused."""
    if not isinstance(inbound, RunCalled):
        return EMPTY_DECISION
    item = inbound.item
    state = situation.known
    if not is_open_issue_in_served_repo(item, state):
        return Decision((TerminalCommandAnswered((WorkRefused(item, WorkRefusalReason.NO_WORK),)),))
    consent = ConsentGiven(item, inbound.request.by)
    facts: tuple[Fact, ...] = (RunRequested(item, inbound.request), consent, TerminalCommandAnswered(()))
    if inbound.approved is None:
        return Decision(facts)
    issue = state.items[item]
    if inbound.approved != ShownText(issue.title, issue.body):
        return Decision((TerminalCommandAnswered((WorkRefused(item, WorkRefusalReason.NOT_READY),)),))
    # The approval has the time of the text, so that an edit that ecos has not read yet withdraws it.
    approval = AgentWorkApproval(inbound.request.by, issue.updated_at)
    return Decision((TextApproved(item, approval), *facts))


def request_issues_from_feedback(inbound: Inbound, situation: Situation) -> Decision:
    """Give the newly filed issues of feedback to the profile that works on the rest of their plan."""
    if not isinstance(inbound, SplitAdvanced):
        return EMPTY_DECISION
    state = situation.known
    split = SPLITS.of(state).get(inbound.item)
    requests = (
        feedback.run_request
        for feedback in list_plan_feedback(inbound.item, state)
        if feedback.stage is PlanFeedbackStage.PROPOSED
    )
    request = next(requests, None)
    if request is None or split is None or split.undone:
        return EMPTY_DECISION
    issues = (part.item for part in split.parts if part.item and part.linked)
    return Decision(tuple(RunRequested(issue, request) for issue in issues if issue not in RUN_REQUESTS.of(state)))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Yield the keys of the state that the decision about a run request must read."""
    if isinstance(inbound, RunCalled):
        yield make_item_key(inbound.item)


NEEDS = DecisionNeeds(_list_read_keys)
