"""Says which sessions wait for a draft of findings, and whether the notes that a draft quotes still exist. Pure."""

from collections.abc import Callable

from bot.basics.vocabulary import IssueId, TextId
from bot.features.plans.drafts.table import HANDLED_SESSIONS, SECTION_TABLES, Draft, HandledSessions
from bot.record.session import SessionId
from bot.state.feature_tables.sessions import SESSIONS, SessionRecord, list_item_sessions
from bot.state.model import State


def is_awaiting_draft(session_id: SessionId, session: SessionRecord, state: State) -> bool:
    """Return whether ``session`` is closed and its findings are still to be proposed."""
    handled = HANDLED_SESSIONS.of(state).get(session.item) or HandledSessions()
    return session.closed is not None and session_id not in handled.sessions


def list_sessions_awaiting_draft(item: IssueId, state: State) -> tuple[SessionId, ...]:
    """List the sessions of ``item`` whose findings are still to be proposed, newest first."""
    return tuple(
        session_id
        for session_id, session in list_item_sessions(item, state)
        if is_awaiting_draft(session_id, session, state)
    )


def is_notes_draft_stale(draft: Draft, state: State) -> bool:
    """Return whether something was erased in a session that ``draft`` quotes, or the section that it repeats
    was undone.
    """
    for quoted in draft.quotes:
        session = SESSIONS.of(state).get(quoted.session)
        if session is None or len(session.erasures) != quoted.erasures:
            return True
    return draft.extends is not None and draft.item not in SECTION_TABLES[draft.purpose].of(state)


def list_quoted_texts(draft: Draft) -> tuple[TextId, ...]:
    """List the ids of the logged notes that ``draft`` shows."""
    return tuple(text for quoted in draft.quotes for text in quoted.texts)


def are_quotes_outdated(draft: Draft, state: State, get_text: Callable[[TextId], str | None]) -> bool:
    """Return whether ``draft`` is stale by :func:`is_notes_draft_stale`, or a logged note that it quotes is erased.

    The state does not show the erasure of a logged note, so ``get_text`` is asked for each.
    """
    return is_notes_draft_stale(draft, state) or any(get_text(text) is None for text in list_quoted_texts(draft))
