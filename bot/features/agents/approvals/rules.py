"""Records who edits a text, and treats a label that a maintainer sets as an approval."""

from bot.basics.vocabulary import ItemKind, Permission
from bot.features.agents.approvals.commands import decide_approval
from bot.features.agents.approvals.facts import TextEdited
from bot.orchestrator.inputs import reply_limit
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Reply
from bot.record.inbound import CommentWritten, Inbound, ItemChange, ItemWritten
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import (
    APPROVALS,
    DESCRIPTION_PLACEHOLDER_TIME,
    EDITS,
    AgentWorkApproval,
    DescriptionEdit,
    TextApproved,
    find_current_approval,
    list_bot_editors,
)
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State
from bot.text.skills import hash_exact_label_name, hash_label_as_skill


def record_text_edit(inbound: Inbound, situation: Situation) -> Decision:
    """Record who edited an item's text, or that a bot edited somebody else's comment.

    The fold notes each change of a text by itself. This rule adds the editor, and the edits that no snapshot
    showed.
    """
    state = situation.known
    if not isinstance(inbound, (ItemWritten, CommentWritten)) or inbound.imported:
        return EMPTY_DECISION
    item = inbound.item
    editor = inbound.source.sender
    if editor.id == situation.own_user or item.id not in state.items:
        return EMPTY_DECISION
    if isinstance(inbound, CommentWritten):
        comment = inbound.comment
        if not (inbound.edited and editor.bot and editor.id != comment.author.id):
            return EMPTY_DECISION
        return Decision((TextEdited(item.id, editor, comment.updated_at, comment.created_at),))
    if inbound.change is not ItemChange.EDITED:
        return EMPTY_DECISION
    is_already_noted = DescriptionEdit(item.updated_at) in EDITS.of(state).get(item.id, ())
    if is_already_noted and editor.id == item.author.id and item.id not in APPROVALS.of(state):
        return EMPTY_DECISION
    return Decision((TextEdited(item.id, editor, item.updated_at),))


def approve_by_label(inbound: Inbound, situation: Situation) -> Decision:
    """Approve an issue's text when a person with triage rights sets the label for agents on it.

    For the labels that an issue's template sets, GitHub names the issue's author as the person who set them.
    """
    state = situation.known
    if (label := find_added_agent_label(inbound, state)) is None:
        return EMPTY_DECISION
    assert isinstance(inbound, ItemWritten)
    item = inbound.item
    approver = inbound.source.sender

    def has_triage_rights(person: Actor) -> bool:
        return not person.bot and situation.get_permission(person.id, item.id.repo).is_at_least(Permission.TRIAGE)

    if item.id not in state.items or not has_triage_rights(approver) or find_current_approval(item.id, state):
        return EMPTY_DECISION
    outcome = decide_approval(item.id, AgentWorkApproval(approver, item.updated_at, hash_label_as_skill(label)), state)
    if isinstance(outcome, TextApproved):
        return Decision((outcome,))
    needs_approval = not has_triage_rights(item.author) or list_bot_editors(
        item.id, DESCRIPTION_PLACEHOLDER_TIME, state
    )
    is_muted = get_silence_end(item.id, state) > situation.now
    if needs_approval and not is_muted and reply_limit.has_room_for_reply(item.id, situation):
        return Decision((), (Reply(item.id, (outcome,)),))
    return EMPTY_DECISION


def find_added_agent_label(inbound: Inbound, state: State) -> str | None:
    """Return the label for agents if ``inbound`` says that it was set on an issue, and otherwise ``None``."""
    label = state.policy.agent_rules.runner_label
    if label is None or not isinstance(inbound, ItemWritten):
        return None
    is_set = inbound.item.kind is ItemKind.ISSUE and inbound.label == hash_exact_label_name(label)
    return label if is_set else None


def _list_people_to_check(inbound: Inbound, state: State) -> list[Actor]:
    """List the people whose rights decide an approval by label: the one who set it, and the issue's author."""
    if find_added_agent_label(inbound, state) is None:
        return []
    assert isinstance(inbound, ItemWritten)
    accounts = (inbound.source.sender, inbound.item.author)
    return [account for account in accounts if account.login and not account.bot]


NEEDS = DecisionNeeds(lambda *_: (), people=_list_people_to_check)
