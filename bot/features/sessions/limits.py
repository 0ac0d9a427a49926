"""When a session is near a limit."""

from bot.state.feature_tables.sessions import (
    MOST_LOGGED,
    MOST_PARTICIPANTS,
    WARNED_FOR,
    WARNING_SHARE,
    Session,
)
from bot.vocabulary import Instant


def ends_soon(session: Session, now: Instant) -> bool:
    return session.closed is None and now >= session.ends - WARNED_FOR


def nearly_full(session: Session, filled: float = 0.0) -> dict[str, int]:
    """The limits to warn of, each with the percentage used. ``filled``: as in ``Contents``."""
    if session.closed is not None:
        return {}
    shares = {
        "size": filled,
        "notes": len(session.logged) / MOST_LOGGED,
        "participants": len(session.participants) / MOST_PARTICIPANTS,
    }
    return {what: int(100 * share) for what, share in shares.items() if share >= WARNING_SHARE}
