"""Rate limits: the hourly one with its headers, and the secondary ones on creating content.

GitHub does not document those on issues and pull requests. Their numbers and answers are as its users report them.

https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api
"""

from collections.abc import Mapping, Sequence

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Duration, Instant
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.shapes.json import Json

SECONDARY = "You have exceeded a secondary rate limit. Please wait before you try again."
CONTENT_BLOCKED = (
    "You have exceeded a secondary rate limit and have been temporarily blocked from content creation. "
    "Please retry your request again later."
)
ISSUES_PER_MINUTE = 20
ISSUES_PER_HOUR = 150
PULLS_IN_A_ROW = 9
"""The most pull requests within a sixth of a minute. Reports name the tenth in a row, but no time."""


class Limits(Record):
    """``None`` switches a limit off. ``minute`` and ``hour``: their length here (ms).

    Without both limits on content, there is none on issues and pull requests either.
    """

    per_hour: int = 5_000
    content_per_minute: int | None = 80
    content_per_hour: int | None = 500
    minute: Duration = Duration(60_000)
    hour: Duration = Duration(3_600_000)

    def faster(self, factor: int) -> Limits:
        """The same counts in shorter windows, so that waits of minutes become waits of a second."""
        minute, hour = Duration(self.minute // factor), Duration(self.hour // factor)
        return replace(self, minute=minute, hour=hour)


class Usage(Record):
    """What one caller has used: requests since ``since``, and when it created content, issues and pulls."""

    since: Instant
    used: int = 0
    created: tuple[Instant, ...] = ()
    issues: tuple[Instant, ...] = ()
    pulls: tuple[Instant, ...] = ()

    def at(self, now: Instant, hour: Duration) -> Usage:
        """The same, without what has expired."""
        current = replace(self, since=now, used=0) if now - self.since >= hour else self
        return replace(current, created=_select_recent(self.created, hour, now))


def spend(limits: Limits, usage: Usage) -> Usage:
    """Count one more request. Raises Refusal(403) when the hour is used up."""
    if usage.used >= limits.per_hour:
        raise Refusal(403, "API rate limit exceeded for installation.")
    return replace(usage, used=usage.used + 1)


def create(limits: Limits, usage: Usage, now: Instant, path: str) -> Usage:
    """Count one more creation at the route ``path``. Raises Refusal over a secondary limit."""
    if limits.content_per_minute is None and limits.content_per_hour is None:
        return usage
    windows = ((limits.content_per_minute, limits.minute), (limits.content_per_hour, limits.hour))
    for most, span in windows:
        within = _select_recent(usage.created, span, now)
        if most is not None and len(within) >= most:
            retry_after_s = max(1, (within[0] + span - now + 999) // 1000)
            raise Refusal(403, CONTENT_BLOCKED, {"retry-after": str(retry_after_s)})
    if path.endswith("/issues"):
        usage = _count_issue(limits, usage, now)
    elif path.endswith("/pulls"):
        usage = _count_pull(limits, usage, now)
    return replace(usage, created=(*usage.created, now))


def _count_issue(limits: Limits, usage: Usage, now: Instant) -> Usage:
    """Count a new issue. Raises Refusal(403), without ``retry-after``, if there were too many."""
    of_hour = _select_recent(usage.issues, limits.hour, now)
    if len(of_hour) >= ISSUES_PER_HOUR or len(_select_recent(of_hour, limits.minute, now)) >= ISSUES_PER_MINUTE:
        raise Refusal(403, CONTENT_BLOCKED)
    return replace(usage, issues=(*of_hour, now))


def _count_pull(limits: Limits, usage: Usage, now: Instant) -> Usage:
    """Count a new pull request. Raises Refusal(422), without ``retry-after``, if there were too many."""
    in_a_row = _select_recent(usage.pulls, Duration(limits.minute // 6), now)
    if len(in_a_row) >= PULLS_IN_A_ROW:
        error = {"resource": "PullRequest", "code": "custom", "message": "was submitted too quickly"}
        raise Refusal(422, "Validation Failed", errors=(error,))
    return replace(usage, pulls=(*in_a_row, now))


def _select_recent(times: Sequence[Instant], span: Duration, now: Instant) -> tuple[Instant, ...]:
    return tuple(when for when in times if now - when < span)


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
