"""Handles the command ``/ecos approve-text``, and renders the replies to an approval."""

from typing import ClassVar

from bot.basics.vocabulary import IssueId, Permission
from bot.commands.command import Command
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    build_claim_holder,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.observed import LateCommandSkipReason
from bot.state.feature_tables.approvals import EDITS, MIN_TIME_FROM_EDIT_TO_APPROVAL, AgentWorkApproval, TextApproved
from bot.state.model import State
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)


class ApproveText(Command):
    """The command ``/ecos approve-text``, which vouches for the title and body of the thread's item."""


@kind("approval-confirmed")
class ApprovalConfirmed(Message):
    """The reply which confirms that the title and body of the thread's item are approved."""

    def render(self, audience: Audience) -> str:
        rules = audience.state.policy.agent_rules
        return TEXTS[audience.language].confirmed(label=rules.label, runner_label=rules.runner_label)


@kind("approval-refused")
class ApprovalRefused(Message):
    """The reply which refuses an approval, because an agent asked for it or the text was edited around that time."""

    failed: ClassVar[bool] = True

    by_agent: bool = False

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].refused(
            by_agent=self.by_agent, minutes=MIN_TIME_FROM_EDIT_TO_APPROVAL // 60_000
        )


def decide_approval(item: IssueId, approval: AgentWorkApproval, state: State) -> TextApproved | ApprovalRefused:
    """Return the fact that approves the text of ``item``, or a refusal if an edit around that time voids it."""
    is_voided_by_edit = any(
        edit.invalidates_approval(approval.by.id, approval.at) for edit in EDITS.of(state).get(item, ())
    )
    return ApprovalRefused() if is_voided_by_edit else TextApproved(item, approval)


def _handle_approve_text(command: ApproveText, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="approve-text"))
    if build_claim_holder(speaker, situation.known).agent:
        return CommandAnswer(ApprovalRefused(by_agent=True))
    item = speaker.origin.item
    outcome = decide_approval(item, AgentWorkApproval(speaker.person, speaker.at), situation.known)
    if isinstance(outcome, ApprovalRefused):
        return CommandAnswer(outcome)
    return CommandAnswer(ApprovalConfirmed(), (outcome, speaker.give_consent(item)))


COMMAND_SPEC = CommandSpec(
    value=ApproveText,
    opens_gate=True,
    group=CommandGroup.WORK,
    permission=Permission.TRIAGE,
    acting=True,
    build=lambda _: ApproveText(),
    usage="/ecos approve-text",
    examples=("/ecos approve-text",),
    places=IN_THREADS,
    aliases=("approve text",),
    natural=("/ecos approve text",),
)
COMMAND_HANDLER = CommandHandler(
    ApproveText, _handle_approve_text, subject=lambda _: CommandSubject((None,), (LateCommandSkipReason.EDITED,))
)
