"""Shows times on a terminal in the zone of this machine. Pipes, JSON, the log and texts on GitHub keep UTC."""

import re
from datetime import UTC, datetime

from bot.basics.vocabulary import Instant
from bot.cli.caller import get_output_stream
from bot.system.local_time import to_local_time

_QUOTE_OR_UTC_TIME = re.compile(
    r"(`+).*?\1|(?P<minute>\d{4}-\d\d-\d\d[ T]\d\d:\d\d)(?P<seconds>:\d\d(?:\.\d+)?)?(?:Z| UTC)\b"
)


def localize_times(sentence: str) -> str:
    """Rewrite the times in one of ecos's own sentences, which may come from a bot in another zone.

    Each gets its offset, so that it can be pasted into ``--at``. What stands in backticks is somebody's text.
    """
    return _QUOTE_OR_UTC_TIME.sub(_localize_match, sentence) if _is_output_a_terminal() else sentence


def _localize_match(match: re.Match[str]) -> str:
    try:
        moment = to_local_time(datetime.fromisoformat(f"{match['minute']}Z"))
    except ValueError:  # a quotation, or no real date
        return match[0]
    if not moment.utcoffset():
        return match[0]
    text = moment.isoformat(" ", "minutes")
    return f"{text[:16]}{match['seconds'] or ''}{text[16:]}"


def format_local_time(instant: Instant, pattern: str) -> str:
    """Format ``instant`` by a pattern of ``strftime``."""
    return to_local_time(datetime.fromtimestamp(instant / 1000, UTC)).strftime(pattern)


def format_output_time(instant: Instant, pattern: str) -> str:
    """Format ``instant`` in local time for a terminal, and in UTC for a pipe."""
    if _is_output_a_terminal():
        return format_local_time(instant, pattern)
    return datetime.fromtimestamp(instant / 1000, UTC).strftime(pattern)


def format_duration(seconds: int) -> str:
    hours, minutes = divmod(seconds // 60, 60)
    if hours:
        return f"{hours} h {minutes} min"
    return f"{minutes} min" if minutes else f"{seconds} s"


def _is_output_a_terminal() -> bool:
    # While it shows a live table, Rich replaces the stream with one that never says so.
    stream = get_output_stream()
    return getattr(stream, "rich_proxied_file", stream).isatty()
