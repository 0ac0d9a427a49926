"""Reopens an issue that a merge has closed without its work.

GitHub obeys the closing words of a description, and also those of a commit that was reverted.
"""

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Duration, Instant, IssueId, ItemState
from bot.features.agents.runs.removals.facts import ReopeningDue, WorkRemoved
from bot.github.port import Call
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.issue_state import define_state_write
from bot.orchestrator.act.write_kind import WriteKind
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, Reply
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.branch_inspections import get_branch_inspection
from bot.state.feature_tables.claims import CLOSED_BY_MERGE_WINDOW, find_merged_closing_pull
from bot.state.feature_tables.landings import is_merged_on_request
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.shared_runs import has_state
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State
from bot.text.templates import MessageTemplates
from bot.work.closing import is_closed_by_github
from bot.work.endings import is_done

TEXTS = MessageTemplates(__file__)
MAX_MERGE_AGE = Duration(7 * DAY)
"""After an upgrade, an older merge is not read for the first time, and reopens nothing without an adoption."""
_CLOCK_STEP_MS = 1_000
"""GitHub's times have whole seconds, and an issue's closing may be stamped just before its merge."""


@kind("reopen-unfinished")
class ReopenUnfinished(Action):
    """The action that reopens the issue ``item``, since the merge that closed it lacked its work."""

    item: IssueId

    @classmethod
    def define_write(cls) -> WriteKind[ReopenUnfinished]:
        return define_state_write(
            cls,
            is_due=lambda action, audience: _is_closed_without_work(action.item, audience.state),
            describe=lambda action, log: f"reopen {log.format_item(action.item)}",
            build_call=_build_reopen_call,
        )


@kind("reopened-without-work")
class ReopenedWithoutWork(Message):
    """The comment that says why ecos reopens an issue that the merge of ``pull`` has closed."""

    pull: IssueId

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].reopened(pull=audience.render_item_link(self.pull))


def get_merge_time(pull: IssueId, state: State) -> Instant:
    """Return when ``pull`` was merged. If ecos never saw it open, its last change stands for that."""
    return state.in_state_since.get(pull, state.items[pull].updated_at)


def is_reopening_due(issue: IssueId, state: State, now: Instant) -> bool:
    if not _is_closed_without_work(issue, state):
        return False
    removed = REMOVED_WORK.of(state)[issue]
    is_recent = now - get_merge_time(removed.pull, state) < MAX_MERGE_AGE
    completes_request = is_recent and is_merged_on_request(removed.pull, state)
    return not removed.was_reopened and (completes_request or is_adopted(issue.repo, state))


def _is_closed_without_work(issue: IssueId, state: State) -> bool:
    """Return whether ``issue`` counts as done only through the merge of the pull request that lost its work."""
    removed = REMOVED_WORK.of(state).get(issue)
    if removed is None or not has_state(removed.pull, ItemState.MERGED, state):
        return False
    is_closed_by_message = issue in get_branch_inspection(removed.pull, state).closed_by_messages
    if not (is_closed_by_message or is_closed_by_github(removed.pull, issue, state)):
        return False  # A person has closed it, however soon after the merge.
    delay = state.in_state_since.get(issue, 0) - get_merge_time(removed.pull, state)
    return (
        is_done(issue, state)
        and -_CLOCK_STEP_MS <= delay <= CLOSED_BY_MERGE_WINDOW
        and find_merged_closing_pull(issue, state) is None
    )


def decide_reopening(inbound: Inbound, situation: Situation) -> Decision:
    state = situation.known
    if not isinstance(inbound, ReopeningDue) or not is_reopening_due(inbound.item, state, situation.now):
        return EMPTY_DECISION
    issue = inbound.item
    removed = replace(REMOVED_WORK.of(state)[issue], was_reopened=True)
    actions: list[Action] = [ReopenUnfinished(issue)]
    if get_silence_end(issue, state) <= situation.now:
        actions.append(Reply(issue, (ReopenedWithoutWork(removed.pull),)))
    return Decision((WorkRemoved(issue, removed),), tuple(actions))


def _build_reopen_call(task: WriteTask) -> Call:
    return Call(task.installation, "PATCH", build_thread_path(task), body={"state": "open"})
