"""The warnings for agents and editors before a session reaches a limit."""

from collections.abc import Iterator

from bot.messaging.events.formats import timestamp
from bot.state.feature_tables import sessions as limits
from bot.state.feature_tables.sessions import Session
from bot.vocabulary import Instant

CLOSED = (
    "nothing was stored: the session is closed; create another, or restore this one as a new one"
)
MISSING = (
    "sessions.db lacked this session when ecos started, so notes may be missing. "
    "If you restored a backup, also restore its FILE.sessions."
)


def warnings(session: Session, filled: float, now: Instant) -> Iterator[str]:
    if now >= session.ends - limits.WARNED_FOR:
        end = "closes" if session.closed is None else "is deleted"
        yield f"This session {end} on {timestamp(session.ends)[:10]}. To go on, restore it as a new one."
    editors = max((len(one.editors) for one in session.participants), default=0)
    shares = {
        "its size": filled,
        f"{limits.MOST_LOGGED:,} notes in the log": len(session.logged) / limits.MOST_LOGGED,
        f"{limits.MOST_PARTICIPANTS} participants": len(session.participants)
        / limits.MOST_PARTICIPANTS,
        f"{limits.MOST_EDITORS:,} Yjs clients for one agent": editors / limits.MOST_EDITORS,
    }
    for what, share in shares.items():
        if share >= limits.WARNING_SHARE and session.closed is None:
            yield f"This session has used {int(100 * share)} % of {what}. Close it soon, and create another."
