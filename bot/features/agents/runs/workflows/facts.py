"""Records that changes of workflows wait, and that a person has approved them. Pure."""

from collections.abc import Iterable, Iterator

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.agents.runs.facts import EndCalled
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.snapshots import Actor
from bot.state.feature_tables.attempts import AGENT_RUNS, find_attempt
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.claims import Claim
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS, KeptWorkflows
from bot.state.keys import make_item_key
from bot.state.model import State


class ShownDiff(Record):
    """The version of an issue's change of workflows that a person was shown."""

    issue: IssueId
    digest: str


@kind("workflow-approval-called")
class WorkflowApprovalCalled(FeatureInbound):
    """A person approves diffs of ``item`` in the terminal or on the dashboard, which has checked the rights."""

    item: IssueId
    by: Actor
    shown: tuple[ShownDiff, ...]

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} asked to approve the workflows of {log.format_item(self.item)}"


@kind("workflows-held")
class WorkflowsKept(Fact):
    """A runner keeps the finished work on ``item``, since it changes a workflow or a local action."""

    item: IssueId
    held: KeptWorkflows

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        KEPT_WORKFLOWS.put(branch, self.item, self.held, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the workflows of {log.format_item(self.item)} need an approval"


@kind("workflows-approved")
class WorkflowsApproved(Fact):
    """The kept work on ``item`` may be pushed."""

    item: IssueId
    by: Actor

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if kept := KEPT_WORKFLOWS.of(branch).get(self.item):
            KEPT_WORKFLOWS.put(branch, self.item, replace(kept, approved_at=now), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} approved the workflows of {log.format_item(self.item)}"


def decide_to_keep_workflows(call: EndCalled, booking: AttemptBooking, claim: Claim, state: State) -> Iterator[Fact]:
    """Yield the fact that records the diff with which an attempt has ended, if it has one."""
    issue = state.items.get(booking.item)
    attempt = find_attempt(AGENT_RUNS.of(state).get(booking.item), call.profile, call.token)
    if call.workflow_diff and issue and attempt:
        kept = KeptWorkflows(
            diff=call.workflow_diff,
            runner=booking.runner,
            issue_text=(issue.title, issue.body),
            began=attempt.began,
            repaired_pull=claim.pull if booking.is_repair else None,
        )
        yield WorkflowsKept(issue.id, kept)


def approve_shown_diffs(shown: Iterable[ShownDiff], by: Actor, state: State) -> tuple[WorkflowsApproved, ...]:
    """Approve those of the ``shown`` diffs that have not been replaced since."""
    rows = KEPT_WORKFLOWS.of(state)
    unchanged = (diff for diff in shown if diff.issue in rows and rows[diff.issue].diff.digest == diff.digest)
    return tuple(WorkflowsApproved(diff.issue, by) for diff in unchanged)


def decide_approval_call(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, WorkflowApprovalCalled):
        return EMPTY_DECISION
    return Decision((*approve_shown_diffs(inbound.shown, inbound.by, situation.known), TerminalCommandAnswered(())))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, WorkflowApprovalCalled):
        yield from (make_item_key(diff.issue) for diff in inbound.shown)


NEEDS = DecisionNeeds(_list_read_keys)
