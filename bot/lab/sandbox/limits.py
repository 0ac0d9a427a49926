"""Rate limits: the hourly one with its headers, and the secondary one on creating content.

https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api
"""

from collections.abc import Mapping

from bot.basics.frozen import dataclass, replace
from bot.basics.vocabulary import Duration, Instant
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.shapes.json import Json

SECONDARY = "You have exceeded a secondary rate limit. Please wait before you try again."


@dataclass(frozen=True, slots=True)
class Limits:
    """``None`` switches a limit off. ``minute`` and ``hour``: their length here (ms)."""

    per_hour: int = 5_000
    content_per_minute: int | None = 80
    content_per_hour: int | None = 500
    minute: Duration = Duration(60_000)
    hour: Duration = Duration(3_600_000)

    def faster(self, factor: int) -> "Limits":
        """The same counts in shorter windows, so that waits of minutes become waits of a second."""
        minute, hour = Duration(self.minute // factor), Duration(self.hour // factor)
        return replace(self, minute=minute, hour=hour)


@dataclass(frozen=True, slots=True)
class Usage:
    """What one caller has used: requests since ``since``, and when it created content."""

    since: Instant
    used: int = 0
    created: tuple[Instant, ...] = ()

    def at(self, now: Instant, hour: Duration) -> "Usage":
        """The same, without what has expired."""
        recent = tuple(when for when in self.created if now - when < hour)
        if now - self.since >= hour:
            return Usage(now, 0, recent)
        return replace(self, created=recent)


def spend(limits: Limits, usage: Usage) -> Usage:
    """Count one more request. Raises Refusal(403) when the hour is used up."""
    if usage.used >= limits.per_hour:
        raise Refusal(403, "API rate limit exceeded for installation.")
    return replace(usage, used=usage.used + 1)


def create(limits: Limits, usage: Usage, now: Instant) -> Usage:
    """Count one more creation. Raises Refusal(403) with ``retry-after`` over the secondary limit."""
    if limits.content_per_minute is None and limits.content_per_hour is None:
        return usage
    windows = ((limits.content_per_minute, limits.minute), (limits.content_per_hour, limits.hour))
    for most, span in windows:
        within = [when for when in usage.created if now - when < span]
        if most is not None and len(within) >= most:
            raise secondary(max(1, (within[0] + span - now + 999) // 1000))
    return replace(usage, created=(*usage.created, now))


def secondary(retry_after_s: int) -> Refusal:
    return Refusal(403, SECONDARY, {"retry-after": str(retry_after_s)})


def headers(limits: Limits, usage: Usage) -> Mapping[str, str]:
    return {
        "x-ratelimit-limit": str(limits.per_hour),
        "x-ratelimit-remaining": str(max(0, limits.per_hour - usage.used)),
        "x-ratelimit-used": str(usage.used),
        "x-ratelimit-reset": str((usage.since + limits.hour) // 1000),
        "x-ratelimit-resource": "core",
    }


def overview(limits: Limits, usage: Usage) -> Json:
    """``GET /rate_limit``, which does not count as a request."""
    core = {
        "limit": limits.per_hour,
        "remaining": max(0, limits.per_hour - usage.used),
        "used": usage.used,
        "reset": (usage.since + limits.hour) // 1000,
    }
    search = {"limit": 30, "remaining": 30, "used": 0, "reset": core["reset"]}
    return {"resources": {"core": core, "search": search}, "rate": core}
