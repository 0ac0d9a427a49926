"""When a session is near a limit."""

from bot.state.feature_tables.sessions import (
    LIMIT_WARNING_FRACTION,
    MAX_LOGGED_NOTES,
    MAX_SESSION_PARTICIPANTS,
    SESSION_WARNING_LEAD_TIME,
    Session,
)
from bot.vocabulary import Instant


def ends_soon(session: Session, now: Instant) -> bool:
    return session.closed is None and now >= session.ends_at - SESSION_WARNING_LEAD_TIME


def nearly_full(session: Session, filled: float = 0.0) -> dict[str, int]:
    """The limits to warn of, each with the percentage used. ``filled``: as in ``Contents``."""
    if session.closed is not None:
        return {}
    shares = {
        "size": filled,
        "notes": len(session.logged) / MAX_LOGGED_NOTES,
        "participants": len(session.participants) / MAX_SESSION_PARTICIPANTS,
    }
    return {
        what: int(100 * share) for what, share in shares.items() if share >= LIMIT_WARNING_FRACTION
    }
