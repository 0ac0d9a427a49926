"""Posts the diffs of a plan's workflows in one comment, once it is the person's turn."""

from collections import defaultdict
from collections.abc import Iterator
from functools import partial

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Index, Instant, IssueId
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder, find_approval_subject
from bot.features.agents.runs.turns.live_facts import LiveFacts, get_live_facts
from bot.features.agents.runs.workflows.comment import WorkflowDiffsShown
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.payload import Received
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS, find_unapproved_workflows
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.work.status import build_work_for_readers

MIN_POLL_INTERVAL = Duration(3_000)
MAX_POLL_INTERVAL = Duration(30_000)
"""The longest time between two polls while a diff is put off, since a runner may disappear without a trace."""


@kind("workflow-diffs-due")
class WorkflowDiffsDue(FeatureInbound):
    """The leader has found that no further diff is about to join those of ``issues`` in the thread of ``item``."""

    item: IssueId
    issues: tuple[IssueId, ...]

    def describe(self, log: LogFormatter) -> str:
        return f"the workflows of {log.format_item(self.item)} can be read"


@kind("workflows-announced")
class WorkflowsAnnounced(Fact):
    """The diff that waits at ``item`` needs no further comment."""

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if kept := KEPT_WORKFLOWS.of(branch).get(self.item):
            KEPT_WORKFLOWS.put(branch, self.item, replace(kept, is_announced=True), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the workflows of {log.format_item(self.item)} need no further comment"


class WorkflowAnnouncer(FeatureWorker):
    """The background worker that asks on GitHub for the approval of workflows."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state if KEPT_WORKFLOWS.of(state) else None)
        while True:
            await changed.wait(Instant(context.now + MAX_POLL_INTERVAL) if _list_unannounced(context.state) else None)
            if _list_unannounced(context.state):
                await context.scheduler.sleep_until(Instant(context.now + MIN_POLL_INTERVAL))
                await self._propose_due_comments()

    async def _propose_due_comments(self) -> None:
        context = self._context
        state = context.state
        for due in await context.run_in_thread(partial(_list_due, state, get_live_facts(context), context.now)):
            if due not in context.inbounds.values():  # A parked entry is not repeated.
                cause = f"workflows:{due.item.repo}/{due.item.number}@{state.applied_index}"
                await context.propose(Received(due), cause)


def _list_unannounced(state: State) -> list[IssueId]:
    rows = KEPT_WORKFLOWS.of(state).items()
    return sorted(issue for issue, kept in rows if not kept.is_announced and find_unapproved_workflows(issue, state))


def _list_due(state: State, live: LiveFacts, now: Instant) -> list[WorkflowDiffsDue]:
    finder = TurnFinder(build_work_for_readers(state, None, now), live)
    issues_by_thread = defaultdict[IssueId, list[IssueId]](list)
    for issue in _list_unannounced(state):
        if finder.find_turn(issue).cause is TurnCause.WORKFLOWS:
            plan = find_approval_subject(issue, finder.work)
            thread = plan if may_readers_know(state, issue.repo, plan.repo) else issue
            issues_by_thread[thread].append(issue)
    return [WorkflowDiffsDue(thread, tuple(issues)) for thread, issues in issues_by_thread.items()]


def decide_announcement(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, WorkflowDiffsDue):
        return EMPTY_DECISION
    state = situation.known
    rows = KEPT_WORKFLOWS.of(state)
    news = [issue for issue in inbound.issues if issue in rows and not rows[issue].is_announced]
    decision = Decision(tuple(map(WorkflowsAnnounced, news)))
    may_post = inbound.item in state.items and is_adopted(inbound.item.repo, state) and not is_standing_back(state)
    if news and may_post:
        decision += decide_reply(inbound.item, WorkflowDiffsShown(inbound.item), situation)
    return decision


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, WorkflowDiffsDue):
        yield from map(make_item_key, inbound.issues)


NEEDS = DecisionNeeds(_list_read_keys)
