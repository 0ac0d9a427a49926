"""Decides when the comment about an agent run is written, and renders its text.

The comment consists of names, numbers and fixed words. So it never contains an agent's output, a machine's
name or a cost.
"""

from collections.abc import Iterator
from copy import replace

from bot.basics.vocabulary import Instant, IssueId, ItemState
from bot.features.agents.runs.fault_names import read_fault_names
from bot.github.limits import MINUTE
from bot.github.writes.maintained_comment import settle_maintained_comment, update_maintained_comment
from bot.github.writes.marker import hash_text
from bot.github.writes.task import WritePerformed, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.feature import Feature
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_minute
from bot.record.action import Action, Aspect, RefreshItemAspect
from bot.record.clients import BASE_FAULTS, AgentAttemptEnding
from bot.record.inbound import Inbound
from bot.state.events import get_item_state
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt, InterventionReason
from bot.state.feature_tables.comment_receipts import is_overtaken_by_feedback
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.feature_tables.reverts import find_revert_task
from bot.state.maintained_aspects import MaintainedAspect
from bot.state.model import State
from bot.state.pending import is_beyond_clock_skew
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
RUN_COMMENT = Aspect("run")
SHORT_ATTEMPT_DURATION = MINUTE
"""An attempt that ends within this time is shown only with its result, which saves a write."""
_CALM_ENDINGS = (
    None,
    AgentAttemptEnding.PULL_REQUEST,
    AgentAttemptEnding.REPLIED,
    AgentAttemptEnding.AWAITS_APPROVAL,
    AgentAttemptEnding.ASKED,
    AgentAttemptEnding.BLOCKED,
    AgentAttemptEnding.STOPPED,
)
"""An attempt that runs, or ends like this, has not failed. GitHub shows its result elsewhere."""


def _needs_comment(item: IssueId, state: State) -> bool:
    """Return whether an attempt or the repairs of ``item`` have failed, or the comment exists already."""
    run = AGENT_RUNS.of(state).get(item)
    attempts = run.attempts if run else ()
    has_failed = any(attempt.broke_off or attempt.ending not in _CALM_ENDINGS for attempt in attempts)
    is_unrepaired = run is not None and run.need is InterventionReason.REPAIRS
    return has_failed or is_unrepaired or (item, RUN_COMMENT) in state.written_aspects


def render_run_comment(item: IssueId, audience: Audience) -> str | None:
    """Render the comment that lists the attempts at ``item``, or return None if the issue should have no such
    comment.
    """
    run = AGENT_RUNS.of(audience.state).get(item)
    if run is None or not run.attempts or not is_adopted(item.repo, audience.state):
        return None
    if not _needs_comment(item, audience.state):
        return None
    pull = run.pull if run.pull and run.pull.repo == item.repo else None
    has_base_fault = run.attempts[-1].ending in BASE_FAULTS
    fault = run.attempts[-1].set_up_fault
    return str(
        TEXTS[audience.language].run(
            rows=[_render_attempt_row(item, attempt, audience, is_script=run.is_scripted) for attempt in run.attempts],
            earlier=run.attempts[0].number - 1,
            running=run.is_running,
            pull=audience.render_item_link(pull) if pull else "",
            need=run.need or "",
            is_script=run.is_scripted,
            is_revert=find_revert_task(item, audience.state) is not None,
            is_pull=run.pull == item or is_persons_pull(item, audience.state),
            waiting_repository=str(audience.state.repositories[item.repo].snapshot.name) if has_base_fault else "",
            program=(fault and fault.missing_program and audience.words(fault.missing_program)) or "",
            **read_fault_names(fault, audience),
        )
    )


def name_attempt_ending(item: IssueId, attempt: AgentAttempt, state: State) -> str:
    """Return the name under which the macro ``result`` has the words for how ``attempt`` ended."""
    return "overtaken" if is_overtaken_by_feedback(item, attempt, state) else attempt.ending or ""


def _render_attempt_row(item: IssueId, attempt: AgentAttempt, audience: Audience, *, is_script: bool) -> Markdown:
    review_time = sum(review.time for review in attempt.reviews)
    return TEXTS[audience.language].attempt(
        number=attempt.number,
        is_repair=bool(attempt.repairs),
        profile=attempt.profile,
        began=format_minute(attempt.began),
        time=_format_time(attempt.time),
        review_time=_format_time(review_time) if review_time else "",
        ending=name_attempt_ending(item, attempt, audience.state),
        broke_off=attempt.broke_off,
        is_script=is_script,
    )


def _format_time(milliseconds: int) -> str:
    minutes, seconds = divmod(round(milliseconds / 1000), 60)
    return f"{minutes} min" if minutes else f"{seconds} s"


def _list_due_refreshes(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield an action to refresh each run comment that a decision may have made outdated.

    A sweep leaves the comments of closed issues as they are, unless they must be deleted, because there may
    be thousands.
    """
    state = changes.after
    runs = AGENT_RUNS.of(state)
    items = {*AGENT_RUNS.find_changed_keys(changes.before, state)}
    for item in changes.again:
        must_be_deleted = (item, RUN_COMMENT) in state.written_aspects and not is_adopted(item.repo, state)
        if must_be_deleted or (item in runs and get_item_state(state, item) is ItemState.OPEN):
            items.add(item)
    for item in sorted(items):
        if item in state.items and _needs_comment(item, state):
            yield RefreshItemAspect(item, RUN_COMMENT)


def _attach_comment_text(task: WriteTask, action: RefreshItemAspect, audience: Audience) -> WriteTask:
    """Return ``task`` with the text that the run comment should have, and with the id of the existing comment."""
    own_comment = audience.state.written_aspects.get((action.item, RUN_COMMENT))
    return replace(
        task, text=render_run_comment(action.item, audience), comment=own_comment.comment if own_comment else None
    )


def _compute_earliest_write_time(action: RefreshItemAspect, context: WorkerContext) -> Instant:
    """Return the earliest time at which the run comment may be written.

    The write is delayed while another change may come soon, so that both changes are written together.
    """
    state = context.state
    gap = context.limits.roll_up_gap
    run = AGENT_RUNS.of(state).get(action.item)
    own_comment = state.written_aspects.get((action.item, RUN_COMMENT))
    waits: list[tuple[Instant, int]] = [(own_comment.at, gap)] if own_comment else []
    if run and run.attempts and is_adopted(action.item.repo, state):
        last_attempt = run.attempts[-1]
        if last_attempt.ended is None:
            waits.append((last_attempt.began, SHORT_ATTEMPT_DURATION))
        elif last_attempt.ending is not AgentAttemptEnding.PULL_REQUEST and run.need is None:
            waits.append((last_attempt.ended, gap))
    return Instant(
        max((start + wait for start, wait in waits if not is_beyond_clock_skew(start, context.now)), default=0)
    )


def _skip_if_unchanged(task: WriteTask, state: State) -> WritePerformed | None:
    """Return a receipt that needs no request if the comment already has the right text, or None if it must be
    written.
    """
    own_comment = state.written_aspects.get((task.action.item, RUN_COMMENT))
    text_digest = None if task.text is None else hash_text(task.text)
    if task.tries.uncertain or text_digest != (own_comment.text if own_comment else None):
        return None
    return WritePerformed(status=0, comment=task.comment, text=text_digest, as_of=task.as_of, already=True)


FEATURE = Feature(
    write_kinds=(
        WriteKind(
            action=RefreshItemAspect,
            aspect=RUN_COMMENT,
            target=make_item_target("links"),  # after a transfer, the old comment is deleted first
            priority=WritePriority.KEPT,
            late_write_harm=LateWriteHarm.TWIN,
            perform=update_maintained_comment,
            settle=settle_maintained_comment,
            describe=lambda action, log: f"update the comment on the run of {log.format_item(action.item)}",
            render=_attach_comment_text,
            render_preview=lambda action, audience: render_run_comment(action.item, audience),
            render_undated=lambda action, audience: render_run_comment(action.item, audience),
            earliest_time=_compute_earliest_write_time,
            skip_if_unneeded=_skip_if_unchanged,
        ),
    ),
    maintained_aspects=(MaintainedAspect(RUN_COMMENT, lambda done: done.comment is not None, comment=True),),
    final_rules=(_list_due_refreshes,),
)
