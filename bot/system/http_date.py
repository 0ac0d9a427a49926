"""Reads the dates in HTTP headers, such as ``Date``, ``Retry-After`` and ``Sunset`` (RFC 9110 §5.6.7)."""

from datetime import UTC, datetime
from email.utils import parsedate_to_datetime

from bot.basics.vocabulary import Instant


def parse_http_date(text: str | None) -> datetime | None:
    """Parse an HTTP date, which is in UTC unless it names a zone. Return None for anything else."""
    try:
        moment = parsedate_to_datetime(text or "")
    except ValueError, OverflowError:
        return None
    return moment if moment.tzinfo else moment.replace(tzinfo=UTC)


def parse_http_instant(text: str | None) -> Instant | None:
    """Return the result of :func:`parse_http_date` as an instant."""
    moment = parse_http_date(text)
    return Instant(int(moment.timestamp()) * 1000) if moment else None
