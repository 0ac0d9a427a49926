"""Gives each need a control for the operations that it advises, and keeps those that a viewer may use."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from bot.basics.vocabulary import IssueId
from bot.dashboard.operation import Operation
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.runs.access import can_see_profile, is_profile_owner, may_read_transcript, may_start_agents
from bot.dashboard.submitting import FORM_PERMISSION, find_listed_item, format_item_path, has_permission_at
from bot.features.agents.claims.rules import identify_wait_for_person
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.turn import DAILY_LIMITS, Turn, TurnCause
from bot.features.agents.runs.turns.finder import find_approval_subject
from bot.features.oversight.awareness.needs import Entry, NeedKind
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.signal import AwarenessRuleId, AwarenessSignal
from bot.features.oversight.review.data import NamedItem
from bot.features.plans.drafts.handlers import APPROVAL_PERMISSION
from bot.features.pulls.merging.observed.dropped_work import can_drop_take_out, list_dropped_issues
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.consent import find_time_of_last_request
from bot.work.suggestions import list_model_links


@dataclass(frozen=True)
class Control:
    """A button or link for one operation."""

    operation: Operation
    target: str
    """The item to act on, as ``OWNER/REPO/NUMBER``."""
    fields: dict[str, str] = field(default_factory=dict)
    """What its form sends besides the item."""


_STEP_PERMISSIONS = {
    StepKind.APPROVE: APPROVAL_PERMISSION,
    StepKind.UNBLOCK: FORM_PERMISSION,
    StepKind.REPAIR: Operation.SEND_FEEDBACK.permission,
    StepKind.CLOSE: FORM_PERMISSION,
}
"""The buttons of the other steps only offer to read a page, which checks the access to its own controls."""
RAISABLE_LIMITS = (*DAILY_LIMITS, TurnCause.OPEN_PULL_REQUESTS)
_ENDINGS_OF_COMMANDS = (AgentAttemptEnding.SETUP_FAILED, AgentAttemptEnding.BASE_FAILED)


async def may_take_step(kind: StepKind, item: NamedItem, viewer: Viewer) -> bool:
    """Tell whether the viewer gets the button of the next step of ``item``."""
    needed = _STEP_PERMISSIONS.get(kind)
    return needed is None or await has_permission_at(needed, item, viewer)


def list_entry_controls(entry: Entry, viewer: Viewer) -> list[Control]:
    """List the controls of ``entry`` for a viewer with all access."""
    if entry.signal:
        return list_signal_controls(entry.signal, viewer)
    item = entry.item
    assert item is not None
    match entry.rule:
        case NeedKind.BRANCH_RED | NeedKind.BRANCH_UNTESTED:
            return [_build_control(Operation.REVERT, item, viewer)]
        case NeedKind.HALF_MERGED | NeedKind.PIN:
            return [_build_control(Operation.REVIEW, item, viewer)]
        case NeedKind.MANUAL_STEP:
            return [_build_control(Operation.CLOSE_ON_GITHUB, item, viewer)]
        case NeedKind.RECURRING_CHANGE:
            return [_build_control(Operation.END_RECURRING_CHANGE, item, viewer)]
        case NeedKind.STALLED | NeedKind.REQUEST:
            return [*iter_turn_controls(entry.turns[0], viewer)]
        case _:
            return []


def list_signal_controls(signal: AwarenessSignal, viewer: Viewer) -> list[Control]:
    """List the controls of ``signal`` for a viewer with all access. The last one silences it."""
    silence = _build_control(Operation.SILENCE, signal.item, viewer, rule=signal.rule.value)
    return [*_iter_signal_remedies(signal, viewer), silence]


def _iter_signal_remedies(signal: AwarenessSignal, viewer: Viewer) -> Iterator[Control]:
    item = signal.item
    match signal.rule:
        case AwarenessRuleId.RUNNER:
            yield from _iter_fault_controls(signal, viewer)
        case AwarenessRuleId.GIVEN_BACK:
            yield from _iter_release(item, viewer)
        case AwarenessRuleId.UNREPAIRED:
            yield _build_control(Operation.SEND_FEEDBACK, item, viewer)
        case AwarenessRuleId.CI_NOT_STARTED:
            yield _build_control(Operation.REVIEW, signal.evidence[0] if signal.evidence else item, viewer)
        case AwarenessRuleId.DROPPED | AwarenessRuleId.CIRCLE:
            yield _build_control(Operation.EDIT_LINKS, item, viewer)
        case AwarenessRuleId.OLD_PIN:
            yield _build_control(Operation.SILENCE_FOR_GOOD, item, viewer, rule=signal.rule.value, for_good="yes")
        case AwarenessRuleId.UNAPPROVED:
            yield _build_control(Operation.APPROVE_TEXT, item, viewer)
        case _:
            pass


def _iter_fault_controls(signal: AwarenessSignal, viewer: Viewer) -> Iterator[Control]:
    failed_item = signal.evidence[0] if signal.evidence else signal.item
    run = AGENT_RUNS.of(viewer.audience.state).get(failed_item)
    attempt = next((past for past in run.attempts if past.ended == signal.since), None) if run else None
    if attempt is None:
        return
    yield _build_control(Operation.RETRY, failed_item, viewer, profile=attempt.profile)
    yield _build_control(Operation.READ_LOG, failed_item, viewer)
    if attempt.ending in _ENDINGS_OF_COMMANDS:
        yield _build_control(Operation.EDIT_COMMANDS, failed_item, viewer)


def iter_turn_controls(turn: Turn, viewer: Viewer) -> Iterator[Control]:
    """Yield the controls of a person's turn. A remedy on the runner's machine or in a file has none."""
    work = viewer.audience.work
    state = viewer.audience.state
    item = turn.item
    match turn.cause:
        case TurnCause.NOT_ALLOWED if (version := find_request_version(turn, viewer)) is not None:
            yield _build_control(Operation.ALLOW, item, viewer, version=str(version))
        case TurnCause.WORKFLOWS:
            yield _build_control(Operation.APPROVE_WORKFLOWS, find_approval_subject(item, work), viewer)
        case TurnCause.UNAPPROVED | TurnCause.UNVOUCHED:
            yield _build_control(Operation.APPROVE_TEXT, item, viewer)
        case TurnCause.NO_LABEL:
            yield _build_control(Operation.RUN, item, viewer)
        case TurnCause.PAUSED:
            yield _build_control(Operation.RESUME, item, viewer, profile=turn.profile)
        case cause if cause in RAISABLE_LIMITS:
            yield _build_control(Operation.RAISE_LIMIT, item, viewer, profile=turn.profile, limit=cause.value)
        case TurnCause.BASE:
            yield _build_control(Operation.RETRY, item, viewer, profile=turn.profile)
            yield _build_control(Operation.EDIT_COMMANDS, item, viewer)
        case TurnCause.DECLINED:
            yield from _iter_release(item, viewer)
        case TurnCause.WORK_REMOVED:
            yield from _iter_release(item, viewer)
            yield _build_control(Operation.DROP, item, viewer)
        case TurnCause.DROPPED_WORK if turn.pull:
            for issue in filter(viewer.audience.can_see_item, list_dropped_issues(turn.pull, state)):
                if can_drop_take_out(issue, turn.pull, state):
                    yield _build_control(Operation.DROP, issue, viewer)
                    break
        case TurnCause.CYCLE:
            yield _build_control(Operation.EDIT_LINKS, item, viewer)
        case TurnCause.NOT_CLOSED:
            operation = Operation.EDIT_LINKS if list_model_links(item, work) else Operation.CLOSE_ON_GITHUB
            yield _build_control(operation, item, viewer)
        case TurnCause.UNSPLIT:
            yield _build_control(Operation.SPLIT, item, viewer)
        case TurnCause.UNFINISHED_PULL if turn.pull and viewer.audience.can_see_item(turn.pull):
            yield _build_control(Operation.REVIEW, turn.pull, viewer)


def _iter_release(item: IssueId, viewer: Viewer) -> Iterator[Control]:
    version = identify_wait_for_person(item, viewer.audience.state)
    if version is not None:
        yield _build_control(Operation.RELEASE, item, viewer, version=version)


def find_request_version(turn: Turn, viewer: Viewer) -> int | None:
    """Return what identifies the request of ``turn``, if the runner would accept the viewer's consent to it."""
    wait = turn.wait
    if wait is None or viewer.user is None or not (wait.includes_writers or wait.names(viewer.user)):
        return None
    return find_time_of_last_request(wait.item, viewer.audience.state)


def _build_control(operation: Operation, item: IssueId, viewer: Viewer, **fields: str) -> Control:
    return Control(operation, format_item_path(viewer, item), fields)


async def select_usable_controls(controls: Sequence[Control], viewer: Viewer, parts: BotParts) -> list[Control]:
    if viewer.user is None:
        return []
    return [control for control in controls if await _may_use(control, viewer, parts)]


async def shows_commands(usable: Sequence[Control], item: NamedItem, viewer: Viewer) -> bool:
    """Tell whether a page names the commands of its advice, since the viewer may give them and has no control."""
    if any(control.operation is not Operation.SILENCE for control in usable):
        return False
    return viewer.user is None or await has_permission_at(FORM_PERMISSION, item, viewer)


async def _may_use(control: Control, viewer: Viewer, parts: BotParts) -> bool:
    if (item := find_listed_item(viewer, control.target)) is None:
        return False
    match control.operation:
        case Operation.REVIEW:
            return True
        case Operation.READ_LOG:
            return await may_read_transcript(viewer, parts, item)
        case Operation.RAISE_LIMIT | Operation.RESUME | Operation.RETRY:
            agent = find_agent_by_name(control.fields["profile"], parts.state)
            if not (agent and can_see_profile(viewer, agent, parts) and is_profile_owner(viewer, agent, parts)):
                return False
            return not build_budget(agent.name, parts.state, parts.now()).lacks_capacity
        case Operation.APPROVE_TEXT | Operation.EDIT_COMMANDS | Operation.RUN:
            return await may_start_agents(viewer, item.repo)
        case _:
            return await viewer.has_permission(control.operation.permission, item.repo)
