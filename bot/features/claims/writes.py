"""Shows claims on GitHub, an agent's as a label and a person's as an assignment, and closes finished issues.

https://docs.github.com/rest/issues/assignees
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from bot.features.claims.hold_facts import FinishPosted
from bot.github.port import Call
from bot.github.writes.label import Label, settle_label, stands, write_label
from bot.github.writes.own_comments import thread_path
from bot.github.writes.planned import closing_call, send_again, send_planned, unplanned
from bot.github.writes.task import Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, Aspect, DesiredAction, Refresh, Reply
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.record.leaving import ThreadLeft
from bot.state import table
from bot.state.feature_tables.attempts import is_claimed_by_runner
from bot.state.feature_tables.claims import (
    CLAIMS,
    MARKS,
    Claim,
    ClaimStage,
    find_closing_pull,
    find_taken_reason,
    get_stored_marks,
)
from bot.state.feature_tables.silence import get_silence_end
from bot.state.kept import MaintainedAspect
from bot.state.model import State
from bot.state.pending import is_beyond_clock_skew
from bot.vocabulary import Instant, IssueId
from bot.work.endings import is_done
from bot.work.status import is_workable

LABEL = "claimed"
CLAIM_LABEL = Aspect("claim-label")


@kind("assign")
class Assign(DesiredAction):
    """Assign ``login`` while they hold the claim, and take that back when it has ended."""

    item: IssueId
    login: str

    @property
    def desired_key(self) -> str:
        return f"assignee {self.login}"


@kind("close")
class Close(Action):
    """Close ``item``, whose holder said ``at`` this time that it is done."""

    item: IssueId
    at: Instant


def due(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    before = CLAIMS.of(changes.before)
    after = CLAIMS.of(changes.after)
    for item in sorted({*table.find_changed_keys(before, after), *changes.again}):
        was = before.get(item)
        now = after.get(item)
        if item not in changes.after.items:
            continue
        same = was.holder.is_same_agent_or_person(now.holder) if was and now else was is now
        if not same or item in changes.again:
            for holder in (one.holder for one in (was, now) if one):
                yield Refresh(item, CLAIM_LABEL) if holder.agent else Assign(item, holder.login)
        elif was and now and now.stage is ClaimStage.DONE and now != was:
            yield Close(item, situation.now)
        if was and not now and _needs_comment(item, was, changes.after, situation.now):
            yield Reply(item, (FinishPosted(was.holder, was.how),))
    for item in sorted(MARKS.find_changed_keys(changes.before, changes.after)):
        if before.get(item) == after.get(item):  # An assignment may arrive after its claim ended.
            late = {*get_stored_marks(item, changes.after).ours} - {
                *get_stored_marks(item, changes.before).ours
            }
            yield from (Assign(item, login) for login in sorted(late))
    if isinstance(inbound, ThreadLeft):
        # This includes an assignment whose removal is waiting because the thread is muted.
        yield from (
            Assign(inbound.item, one) for one in get_stored_marks(inbound.item, changes.after).ours
        )


def _needs_comment(item: IssueId, ended: Claim, state: State, now: Instant) -> bool:
    """Whether `done` closed ``item``, and neither a pull request nor a person's command shows who did."""
    finished = ended.stage is ClaimStage.DONE and bool(ended.holder.agent) and is_done(item, state)
    return (
        finished and find_closing_pull(item, state) is None and get_silence_end(item, state) <= now
    )


def _label(task: Task, action: Refresh, audience: Audience) -> Task:
    """A runner's claim gets no label, since the comment of its run shows it."""
    state = audience.state
    item = action.item
    claim = CLAIMS.of(state).get(item)
    labelled = bool(claim and claim.holder.agent) and not is_claimed_by_runner(item, state)
    present = labelled and adoption.is_adopted(item.repo, state)
    return replace(task, plan=Label(LABEL), present=present)


def _assignment(task: Task, action: Assign, audience: Audience) -> Task:
    """``task`` with the wanted assignment. Whoever finished an issue stays assigned, as is usual on GitHub."""
    state = audience.state
    item = action.item
    claim = CLAIMS.of(state).get(item)
    held = claim is not None and not claim.holder.agent and claim.holder.login == action.login
    merged = (pull := find_closing_pull(item, state)) is not None and not pull.is_open_pull
    if (
        action.login not in get_stored_marks(item, state).ours
        or merged
        or not is_workable(item, state)
    ):
        return task
    path = f"{thread_path(task)}/assignees"
    body = {"assignees": [action.login]}
    return replace(
        task, plan=Call(task.installation, "POST" if held else "DELETE", path, body=body)
    )


def _closing(task: Task, action: Close, audience: Audience) -> Task:
    known = find_taken_reason(action.item, audience.state)
    if (
        known is None
        or known.stage is not ClaimStage.DONE
        or audience.work.find_reasons_against_closing(action.item)
    ):
        return task
    return replace(task, plan=closing_call(task))


def _after_webhooks(action: Close, context: Context) -> Instant:
    """Delay the closing, so that the webhook of a pull request opened just before `done` arrives first."""
    return Instant(
        0
        if is_beyond_clock_skew(action.at, context.now)
        else action.at + context.limits.roll_up_gap
    )


KEPT = MaintainedAspect(CLAIM_LABEL, stands)
WRITES = (
    WriteKind(
        action=Refresh,
        aspect=CLAIM_LABEL,
        target=make_item_target(CLAIM_LABEL),
        urgency=Urgency.KEPT,
        late_duplicate=LateWriteHarm.STALE,
        perform=write_label,
        settle=settle_label,
        describe=lambda action, log: f"update the label {LABEL} of {log.format_item(action.item)}",
        worded=_label,
    ),
    WriteKind(
        action=Assign,
        target=make_item_target("assignees"),
        urgency=Urgency.KEPT,
        late_duplicate=LateWriteHarm.STALE,
        perform=partial(send_planned, settles=True),
        settle=send_again,
        describe=lambda action, log: (
            f"update whether {action.login} has {log.format_item(action.item)}"
        ),
        worded=_assignment,
        idle=lambda task, _: unplanned(task),
    ),
    WriteKind(
        action=Close,
        target=make_item_target("state"),
        urgency=Urgency.GATE,
        late_duplicate=LateWriteHarm.NONE,
        perform=send_planned,
        settle=send_again,
        describe=lambda action, log: f"close {log.format_item(action.item)}",
        worded=_closing,
        rested=_after_webhooks,
        idle=lambda task, _: unplanned(task),
    ),
)
