"""Shows claims on GitHub, and closes finished issues.

An agent's claim is shown as a label, and a person's as an assignment.

https://docs.github.com/rest/issues/assignees
"""

from collections.abc import Iterator
from copy import replace

from bot.basics.vocabulary import Instant, IssueId
from bot.features.agents.claims.hold_facts import FinishPosted
from bot.github.port import Call
from bot.github.writes.assignee import settle_assignee, write_assignee
from bot.github.writes.label import Label, is_own_label_present, settle_label, write_label
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.single_call import skip_if_no_call
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.issue_state import define_state_write
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, Aspect, DesiredStateAction, RefreshItemAspect, Reply
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.record.leaving import LeaveThreadRequested
from bot.state import table
from bot.state.feature_tables.attempts import is_claimed_by_runner
from bot.state.feature_tables.claims import CLAIMS, MARKS, Claim, ClaimStage, find_closing_pull, get_stored_marks
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.maintained_aspects import MaintainedAspect
from bot.state.model import State
from bot.state.pending import is_beyond_clock_skew
from bot.work.endings import is_done
from bot.work.status import is_open_issue_in_served_repo

CLAIMED_LABEL_NAME = "claimed"
CLAIM_LABEL_ASPECT = Aspect("claim-label")


@kind("assign")
class Assign(DesiredStateAction):
    """The action that assigns ``login`` to ``item`` while they hold its claim, and unassigns them when it has ended."""

    item: IssueId
    login: str

    @property
    def updated_property_key(self) -> str:
        return f"assignee {self.login}"

    @classmethod
    def define_write(cls) -> WriteKind[Assign]:
        return WriteKind(
            action=cls,
            target=make_item_target("assignees"),
            priority=WritePriority.KEPT,
            late_write_harm=LateWriteHarm.STALE,
            perform=write_assignee,
            settle=settle_assignee,
            describe=lambda action, log: f"update whether {action.login} has {log.format_item(action.item)}",
            render=_attach_assignment_call,
            skip_if_unneeded=lambda task, _: skip_if_no_call(task),
        )


@kind("close")
class Close(Action):
    """The action that closes the issue ``item``, because its holder said that it is done."""

    item: IssueId
    at: Instant
    """The time at which the holder said so."""

    @classmethod
    def define_write(cls) -> WriteKind[Close]:
        return replace(
            define_state_write(cls, _is_still_done, lambda action, log: f"close {log.format_item(action.item)}"),
            earliest_time=_find_earliest_close_time,
        )


def list_claim_actions(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield the writes on GitHub that changed claims need: labels, assignments, closings and final comments."""
    before = CLAIMS.of(changes.before)
    after = CLAIMS.of(changes.after)
    for item in sorted({*table.find_changed_keys(before, after), *changes.again}):
        old_claim = before.get(item)
        new_claim = after.get(item)
        if item not in changes.after.items:
            continue
        has_same_holder = (
            old_claim.holder.is_same_agent_or_person(new_claim.holder)
            if old_claim and new_claim
            else old_claim is new_claim
        )
        if not has_same_holder or item in changes.again:
            for holder in (claim.holder for claim in (old_claim, new_claim) if claim):
                yield (RefreshItemAspect(item, CLAIM_LABEL_ASPECT) if holder.agent else Assign(item, holder.login))
        if new_claim and new_claim.stage is ClaimStage.DONE and new_claim != old_claim:
            yield Close(item, situation.now)
        if old_claim and not new_claim and _needs_finish_comment(item, old_claim, changes.after, situation.now):
            yield Reply(item, (FinishPosted(old_claim.holder, old_claim.how),))
    for item in sorted(MARKS.find_changed_keys(changes.before, changes.after)):
        if before.get(item) == after.get(item):  # An assignment may arrive after its claim ended.
            late_assignees = {*get_stored_marks(item, changes.after).ours} - {
                *get_stored_marks(item, changes.before).ours
            }
            yield from (Assign(item, login) for login in sorted(late_assignees))
    if isinstance(inbound, LeaveThreadRequested):
        # This includes an assignment whose removal is waiting because the thread is muted.
        yield from (Assign(inbound.item, login) for login in get_stored_marks(inbound.item, changes.after).ours)


def _needs_finish_comment(item: IssueId, ended_claim: Claim, state: State, now: Instant) -> bool:
    """Return whether an agent's ``done`` closed ``item``, and ecos should say so in a comment.

    That is needed if neither a pull request nor a person's command shows who finished the issue.
    """
    is_finished_by_agent = (
        ended_claim.stage is ClaimStage.DONE and bool(ended_claim.holder.agent) and is_done(item, state)
    )
    return is_finished_by_agent and find_closing_pull(item, state) is None and get_silence_end(item, state) <= now


def _attach_claim_label(task: WriteTask, action: RefreshItemAspect, audience: Audience) -> WriteTask:
    """Return ``task`` with the label for claims, and with whether the issue should have it.

    A runner's claim gets no label, since the comment about its run already shows the claim.
    """
    state = audience.state
    item = action.item
    claim = CLAIMS.of(state).get(item)
    needs_label = bool(claim and claim.holder.agent) and not is_claimed_by_runner(item, state)
    present = needs_label and adoption.is_adopted(item.repo, state)
    return replace(task, write_input=Label(CLAIMED_LABEL_NAME), present=present)


def _attach_assignment_call(task: WriteTask, action: Assign, audience: Audience) -> WriteTask:
    """Return ``task`` with the call that assigns or unassigns the person, if one is needed.

    Whoever finished an issue stays assigned, as is usual on GitHub.
    """
    state = audience.state
    item = action.item
    claim = CLAIMS.of(state).get(item)
    is_holder = claim is not None and not claim.holder.agent and claim.holder.login == action.login
    is_merged = (pull := find_closing_pull(item, state)) is not None and not pull.is_open_pull
    if (
        action.login not in get_stored_marks(item, state).ours
        or is_merged
        or not is_open_issue_in_served_repo(item, state)
    ):
        return task
    path = f"{build_thread_path(task)}/assignees"
    body = {"assignees": [action.login]}
    return replace(task, write_input=Call(task.installation, "POST" if is_holder else "DELETE", path, body=body))


def _is_still_done(action: Close, audience: Audience) -> bool:
    """Return whether the issue is still reported as done, and nothing blocks it."""
    occupancy = find_taken_reason(action.item, audience.state)
    return (
        occupancy is not None
        and occupancy.stage is ClaimStage.DONE
        and not audience.work.find_reasons_against_closing(action.item)
    )


def _find_earliest_close_time(action: Close, context: WorkerContext) -> Instant:
    """Return the earliest time at which the issue may be closed.

    The delay lets the webhook of a pull request that was opened just before ``done`` arrive first.
    """
    return Instant(0 if is_beyond_clock_skew(action.at, context.now) else action.at + context.limits.roll_up_gap)


KEPT_LABEL = MaintainedAspect(CLAIM_LABEL_ASPECT, is_own_label_present)
WRITE_KINDS = (
    WriteKind(
        action=RefreshItemAspect,
        aspect=CLAIM_LABEL_ASPECT,
        target=make_item_target(CLAIM_LABEL_ASPECT),
        priority=WritePriority.KEPT,
        late_write_harm=LateWriteHarm.STALE,
        perform=write_label,
        settle=settle_label,
        describe=lambda action, log: f"update the label {CLAIMED_LABEL_NAME} of {log.format_item(action.item)}",
        render=_attach_claim_label,
    ),
)
