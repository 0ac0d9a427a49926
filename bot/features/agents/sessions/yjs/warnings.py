"""The warnings for agents and editors before a session reaches a limit."""

from collections.abc import Iterator

from bot.basics.vocabulary import Instant
from bot.messaging.events.formats import format_timestamp
from bot.state.feature_tables import sessions as limits
from bot.state.feature_tables.sessions import SessionRecord

SESSION_CLOSED_MESSAGE = "nothing was stored: the session is closed; create another, or restore this one as a new one"
DOCUMENT_MISSING_MESSAGE = (
    "sessions.db lacked this session when ecos started, so notes may be missing. "
    "If you restored a backup, also restore its FILE.sessions."
)


def list_limit_warnings(session: SessionRecord, used_size_share: float, now: Instant) -> Iterator[str]:
    """Yield a warning if the session ends soon, and one for each limit that an open session has nearly reached."""
    if now >= session.ends_at - limits.SESSION_WARNING_LEAD_TIME:
        end = "closes" if session.closed is None else "is deleted"
        yield f"This session {end} on {format_timestamp(session.ends_at)[:10]}. To go on, restore it as a new one."
    editors = max((len(participant.editors) for participant in session.participants), default=0)
    shares = {
        "its size": used_size_share,
        f"{limits.MAX_LOGGED_NOTES:,} notes in the log": len(session.logged) / limits.MAX_LOGGED_NOTES,
        f"{limits.MAX_SESSION_PARTICIPANTS} participants": len(session.participants) / limits.MAX_SESSION_PARTICIPANTS,
        f"{limits.MAX_EDITORS_PER_PARTICIPANT:,} Yjs clients for one agent": editors
        / limits.MAX_EDITORS_PER_PARTICIPANT,
    }
    for limit, share in shares.items():
        if share >= limits.LIMIT_WARNING_FRACTION and session.closed is None:
            yield f"This session has used {int(100 * share)} % of {limit}. Close it soon, and create another."
