"""Notifies authors whose text names more items than one decision links.

Without a command this is written once in a thread. That a text is too long to be read whole is only in the reply to a
command and in `/ecos why`: long logs are pasted every day, and most contain nothing relevant at their end.
"""

from bot.orchestrator.inputs import reply_limit
from bot.orchestrator.inputs.adoption import adopted
from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.incoming_text import is_imported, source_of
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.text_limits import leaves_out
from bot.record.action import Reply
from bot.record.inbound import Inbound
from bot.record.message import MistakeKind, MistakeNoted
from bot.state.feature_tables.silence import get_silence_end
from bot.vocabulary import IssueId, Permission


def partly(inbound: Inbound, situation: Situation) -> Decision:
    """Write the notice for authors who may link items, unless the reply to a command contains it."""
    source = source_of(inbound) if situation.heard else None
    if source is None or source.repository is None or is_imported(inbound):
        return NOTHING
    for heard in situation.heard:
        item = heard.incoming.origin.item
        by = heard.incoming.by.id
        if (
            not heard.reading.placed
            and leaves_out(heard, source.repository, situation)
            and situation.right(by, source.repository.id).covers(Permission.TRIAGE)
            and not _noticed_before(item, situation)
            and adopted(item.repo, situation.known)
            and get_silence_end(item, situation.known) <= situation.now
            and reply_limit.has_room(item, situation)
        ):
            return Decision((), (Reply(item, (MistakeNoted(MistakeKind.TOO_MANY_ITEMS),)),))
    return NOTHING


def _noticed_before(item: IssueId, situation: Situation) -> bool:
    known = situation.known
    return any(known.statements[one].partly for one in known.origins_of.get(item, ()))
