"""Which sessions wait for a draft, and whether the notes that a draft quotes are still there. Pure."""

from collections.abc import Callable

from bot.features.drafts.table import HANDLED, SECTIONS, Draft, Handled
from bot.record.session import SessionId
from bot.record.text import CREW_COMMENT_ID, Place
from bot.state.feature_tables.sessions import SESSIONS, Session, list_item_sessions
from bot.state.model import State
from bot.vocabulary import CommentId, DraftId, IssueId, TextId


def waits(name: SessionId, session: Session, state: State) -> bool:
    """Whether the findings of ``session`` are still to be proposed."""
    handled = HANDLED.of(state).get(session.item) or Handled()
    return session.closed is not None and name not in handled.sessions


def waiting_at(item: IssueId, state: State) -> tuple[SessionId, ...]:
    """The sessions of ``item`` whose findings are still to be proposed, newest first."""
    return tuple(name for name, one in list_item_sessions(item, state) if waits(name, one, state))


def is_stale(draft: Draft, state: State) -> bool:
    """Whether something was erased in a quoted session, or the section that ``draft`` repeats was taken back."""
    for quoted in draft.quotes:
        session = SESSIONS.of(state).get(quoted.session)
        if session is None or len(session.erasures) != quoted.erasures:
            return True
    return draft.extends is not None and draft.item not in SECTIONS[draft.purpose].of(state)


def quoted_texts(draft: Draft) -> tuple[TextId, ...]:
    return tuple(text for quoted in draft.quotes for text in quoted.texts)


def is_outdated(draft: Draft, state: State, words: Callable[[TextId], str | None]) -> bool:
    """As :func:`is_stale`, and also if a logged note is erased, which the state does not show."""
    return is_stale(draft, state) or any(words(text) is None for text in quoted_texts(draft))


def place_of(name: DraftId, item: IssueId) -> Place:
    """Where the texts of a draft with notes are stored, so that they can be erased alone. No comment has this id."""
    return Place(item.repo, item.number, CommentId(CREW_COMMENT_ID - 1 - int(name, 16)))
