"""Tells from the rights that are known whether somebody without rights wrote an issue. This module does no IO."""

from bot.basics.vocabulary import IssueId, Permission
from bot.orchestrator.decide.writer_rights import PermissionCache
from bot.state.feature_tables.approvals import (
    DESCRIPTION_PLACEHOLDER_TIME,
    find_current_approval,
    is_agent_account,
    list_bot_editors,
)
from bot.state.model import State


def is_known_untrusted(item: IssueId, state: State, rights: PermissionCache | None, *, trust_agents: bool) -> bool:
    """Return whether the text of ``item`` is not approved, and is known to be by somebody without rights."""
    if item not in state.items or find_current_approval(item, state):
        return False
    if are_rights_hidden(rights):
        return True
    for writer in (state.items[item].author, *list_bot_editors(item, DESCRIPTION_PLACEHOLDER_TIME, state)):
        if writer.bot or not writer.login:
            is_outsider = not (trust_agents and is_agent_account(writer, item.repo, state))
        else:
            right = rights.get_permission(writer.id) if rights else None
            is_outsider = right is not None and not right.is_at_least(Permission.TRIAGE)
        if is_outsider:
            return True
    return False


def are_rights_hidden(rights: PermissionCache | None) -> bool:
    """Return whether GitHub refused to tell people's rights, as it does to a token that may not push there."""
    return rights is not None and rights.others is Permission.UNKNOWN
