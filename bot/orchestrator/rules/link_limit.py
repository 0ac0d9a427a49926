"""Notifies authors whose text names more items than one decision links.

Without a command, this notice is written once in a thread. That a text is too long to be read to its end is
said only in the reply to a command and in `/ecos why`: long logs are pasted every day, and most contain
nothing relevant at their end.
"""

from bot.basics.vocabulary import IssueId, Permission
from bot.orchestrator.inputs import reply_limit
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.incoming_text import get_inbound_source, is_imported
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.text_limits import has_skipped_items
from bot.record.action import Reply
from bot.record.inbound import Inbound
from bot.record.message import MistakeKind, MistakeNoted
from bot.state.feature_tables.silence import get_silence_end


def warn_of_too_many_items(inbound: Inbound, situation: Situation) -> Decision:
    """Reply that a text names too many items, if its author may link items and no reply to a command says so."""
    source = get_inbound_source(inbound) if situation.heard else None
    if source is None or source.repository is None or is_imported(inbound):
        return EMPTY_DECISION
    for update in situation.heard:
        item = update.incoming.origin.item
        writer = update.incoming.by.id
        if (
            not update.parsed.placed
            and has_skipped_items(update, source.repository, situation)
            and situation.get_permission(writer, source.repository.id).is_at_least(Permission.TRIAGE)
            and not _has_partly_read_text(item, situation)
            and is_adopted(item.repo, situation.known)
            and get_silence_end(item, situation.known) <= situation.now
            and reply_limit.has_room_for_reply(item, situation)
        ):
            return Decision((), (Reply(item, (MistakeNoted(MistakeKind.TOO_MANY_ITEMS),)),))
    return EMPTY_DECISION


def _has_partly_read_text(item: IssueId, situation: Situation) -> bool:
    """Return whether a text of ``item`` was read only in part before, so that the thread needs no further notice."""
    state = situation.known
    return any(state.statements[origin].is_partial for origin in state.origins_of.get(item, ()))
