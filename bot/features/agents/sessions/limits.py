"""Checks whether a session is near one of its limits."""

from bot.basics.vocabulary import Instant
from bot.state.feature_tables.sessions import (
    LIMIT_WARNING_FRACTION,
    MAX_LOGGED_NOTES,
    MAX_SESSION_PARTICIPANTS,
    SESSION_WARNING_LEAD_TIME,
    SessionRecord,
)


def is_ending_soon(session: SessionRecord, now: Instant) -> bool:
    """Return whether the session is open and so near its end that people are warned."""
    return session.closed is None and now >= session.ends_at - SESSION_WARNING_LEAD_TIME


def find_nearly_reached_limits(session: SessionRecord, used_size_share: float = 0.0) -> dict[str, int]:
    """Return the limits of an open session that need a warning, each with the percentage that is used.

    ``used_size_share`` is the used share of the size limit, as in ``SessionContents``.
    """
    if session.closed is not None:
        return {}
    shares = {
        "size": used_size_share,
        "notes": len(session.logged) / MAX_LOGGED_NOTES,
        "participants": len(session.participants) / MAX_SESSION_PARTICIPANTS,
    }
    return {limit: int(100 * share) for limit, share in shares.items() if share >= LIMIT_WARNING_FRACTION}
