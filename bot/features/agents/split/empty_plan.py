"""Closes a master issue that ecos opened for a split, if that split then finds no work.

A planner works on an issue, so the issue must exist before the planner can tell that all is done.
"""

from copy import replace

from bot.basics.vocabulary import IssueId, ItemState
from bot.crews.split_draft import LeftOutKind
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.agents.split_drafts.texts import EmptyPlanClosed
from bot.features.agents.split_drafts.verified import VerifiedDraft
from bot.features.plans.drafts.inbounds import CrewReported
from bot.github.port import Call
from bot.github.writes.new_issue import CLOSE_AS_NOT_PLANNED
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.single_call import send_prepared_call, skip_if_no_call
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.draft import CrewFault, DraftAuthorKind
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.state.feature_tables.approvals import EDITS
from bot.text.plan.source_mark import parse_source_file_mark


@kind("close-empty-plan")
class CloseEmptyPlan(Action):
    """The action that closes the master issue ``item`` as not planned."""

    item: IssueId

    @classmethod
    def define_write(cls) -> WriteKind[CloseEmptyPlan]:
        return WriteKind(
            action=cls,
            target=make_item_target("replies"),  # after the reasons
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.NONE,
            perform=send_prepared_call,
            describe=lambda action, log: f"close {log.format_item(action.item)}, in which no work was found",
            render=_prepare_closing,
            skip_if_unneeded=lambda task, state: skip_if_no_call(task),
        )


def should_close_plan(report: CrewReported, verified: VerifiedDraft | None, audience: Audience) -> bool:
    """Return whether the split found no work in a master issue that has no other use.

    A planner must show the files that do the work, since it may just have given up.
    """
    is_empty = report.fault is CrewFault.EMPTY
    if verified is not None and report.engine is DraftAuthorKind.CREW:
        proofs = [entry.verdict is LeftOutKind.DONE and entry.files for entry in verified.left_out]
        is_empty = bool(proofs) and all(proofs) and not (verified.issues or verified.problems)
    return is_empty and is_unused_copy(report.item, audience)


def is_unused_copy(plan: IssueId, audience: Audience) -> bool:
    """Return whether ecos opened ``plan`` from a file or a typed text, and it is open, unedited and without work."""
    state = audience.state
    issue = state.items.get(plan)
    if issue is None or issue.body is None or issue.state is not ItemState.OPEN:
        return False
    return (
        issue.author.id in (PLACEHOLDER_USER_ID, state.app and state.app.user)
        and parse_source_file_mark(audience.words(issue.body) or "") is not None
        and plan not in EDITS.of(state)
        and plan not in SPLITS.of(state)
        and not audience.work.get_neighbours(plan).parts
    )


def decide_closing(inbound: Inbound, situation: Situation) -> Decision:
    """Close the plan and say so, if the report of its split asks for that."""
    if not (isinstance(inbound, CrewReported) and inbound.closes_plan):
        return EMPTY_DECISION
    closing = Decision((), (CloseEmptyPlan(inbound.item),))
    return decide_reply(inbound.item, EmptyPlanClosed(), situation) + closing


def _prepare_closing(task: WriteTask, action: CloseEmptyPlan, audience: Audience) -> WriteTask:
    if not is_unused_copy(action.item, audience):
        return task
    call = Call(task.installation, "PATCH", build_thread_path(task), body=CLOSE_AS_NOT_PLANNED)
    return replace(task, write_input=call)
