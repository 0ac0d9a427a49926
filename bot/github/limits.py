"""Defines GitHub's rate limits as numbers, and recognises the answers that say that a limit was hit.

This module keeps no state: the pacer counts calls, and knows who must wait.

https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api

https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api
"""

from copy import replace
from datetime import UTC, datetime
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import DAY, HOUR, Duration, Instant
from bot.github.error_message import extract_error_message
from bot.github.port import GitHubAnswer

SECOND = Duration(1_000)
MINUTE = Duration(60_000)
MAX_RETRY_AFTER = DAY
"""The longest ``retry-after`` that is obeyed. A value of more than a day is a mistake."""
_CONTENT_LIMIT_WORDS = ("submitted too quickly", "blocked from content creation")
_GRAPHQL_LIMIT_TYPES = ("RATE_LIMITED", "RATE_LIMIT")


class LimitScope(StrEnum):
    """What a rate limit holds back."""

    REQUESTS = "requests"
    CONTENT = "content"
    """Only new content, such as issues, pull requests and comments. Reads go on."""


class RateLimits(Record):
    """The rate limits of one installation. Each count applies to a sliding window of length ``minute`` or
    ``hour``, in milliseconds.
    """

    minute: Duration = MINUTE
    hour: Duration = HOUR
    points_per_minute: int = 900
    content_per_hour: int = 500
    issues_per_hour: int = 150
    """GitHub does not document its limits on new issues. Users have measured this one, and 20 a minute."""
    response_time: Duration = Duration(85 * SECOND)
    """The greatest sum of the response times within a minute.

    GitHub allows 90 s. The rest is a margin for calls that take longer than expected.
    """
    background_response_time: Duration = Duration(72 * SECOND)
    """The sum of response times at which reads that nobody waits for are held back."""
    write_gap: Duration = SECOND
    """The time between two writes of a long series. With 0, new issues and pull requests are not paced either."""
    burst: int = 10
    """How many writes may go at once after a pause.

    GitHub allows 80 writes of content a minute, and a burst plus a minute of spaced writes are fewer than
    that.
    """
    unexplained_wait: Duration = MINUTE
    """The time to wait after a rate limit that names no end. It doubles each time."""
    shared: bool = False
    """Whether all installations share one allowance, that of a user."""

    @property
    def issue_gap(self) -> Duration:
        """The time between two new issues."""
        return Duration(3 * self.write_gap)

    @property
    def pull_gap(self) -> Duration:
        """The time between two new pull requests of a long series."""
        return Duration(2 * self.write_gap)

    def speed_up(self, factor: int) -> RateLimits:
        """Return limits with the same counts in windows that are ``factor`` times shorter. Use them for a
        sandbox, never for GitHub.
        """
        return replace(
            self,
            minute=Duration(self.minute // factor),
            hour=Duration(self.hour // factor),
            write_gap=Duration(self.write_gap // factor),
            unexplained_wait=Duration(self.unexplained_wait // factor),
        )


def find_limit_scope(answer: GitHubAnswer) -> LimitScope | None:
    """Return what GitHub holds back if its answer means "too many requests", and otherwise None.

    It says so with 429, with 403 or 422 like other refusals, or with 200 and an error of GraphQL.
    """
    errors = answer.body.get("errors") if isinstance(answer.body, dict) else None
    if answer.status not in (403, 422, 429) and not (answer.status == 200 and isinstance(errors, list)):
        return None
    message = extract_error_message(answer.body).lower()
    if any(words in message for words in _CONTENT_LIMIT_WORDS):
        return LimitScope.CONTENT
    if answer.status == 403:
        has_limit_headers = "retry-after" in answer.headers or _read_remaining_requests(answer) == 0
        is_limit = has_limit_headers or "rate limit" in message or "abuse" in message
    else:
        is_limit = answer.status == 429 or "secondary rate limit" in message or _has_graphql_limit_error(errors)
    return LimitScope.REQUESTS if is_limit else None


def is_rate_limited(answer: GitHubAnswer) -> bool:
    return find_limit_scope(answer) is not None


def is_secondary_limit(answer: GitHubAnswer) -> bool:
    """Return whether GitHub's answer means "too fast", although requests of the hour are left."""
    return is_rate_limited(answer) and _read_remaining_requests(answer) != 0


def read_retry_time(answer: GitHubAnswer, now: Instant) -> Instant | None:
    """Return the time until which the headers say to wait, or None.

    ``retry-after`` counts first, and then the reset of a primary limit that is used up.
    """
    retry_after_seconds = _parse_whole_number(answer.headers.get("retry-after"))
    if retry_after_seconds is not None:
        return Instant(now + min(retry_after_seconds * SECOND, MAX_RETRY_AFTER))
    return _read_reset_time(answer, now) if _read_remaining_requests(answer) == 0 else None


def read_primary_limit(answer: GitHubAnswer, now: Instant) -> tuple[int, int, Instant] | None:
    """Return how many requests are left of the primary rate limit, that limit, and when it is reset. Return
    None if a header is missing.
    """
    left = _read_remaining_requests(answer)
    limit = _parse_whole_number(answer.headers.get("x-ratelimit-limit"))
    reset = _read_reset_time(answer, now)
    return None if left is None or limit is None or reset is None else (left, limit, reset)


def find_reset_if_nearly_exhausted(answer: GitHubAnswer, share: int, now: Instant) -> Instant | None:
    """Return when the primary rate limit is reset if less than one part in ``share`` of it is left, and
    otherwise None.
    """
    left, limit, reset = read_primary_limit(answer, now) or (0, 0, None)
    return reset if left * share < limit else None


def describe_limit_wait(scope: LimitScope, until: Instant) -> str:
    """Return the sentence that tells a user which rate limit ecos waits for, and until when."""
    subject = "new issues, pull requests or comments" if scope is LimitScope.CONTENT else "requests"
    return (
        f"ecos waits for GitHub's rate limit on {subject} until about {format_end_of_wait(until)}, "
        "and then goes on by itself."
    )


def format_end_of_wait(until: Instant) -> str:
    """Format ``until`` to the minute. It is rounded up, so that it never seems to be in the past."""
    return f"{datetime.fromtimestamp((until + MINUTE - 1) // SECOND, UTC):%Y-%m-%d %H:%M} UTC"


def _has_graphql_limit_error(errors: object) -> bool:
    return isinstance(errors, list) and any(
        isinstance(error, dict) and error.get("type") in _GRAPHQL_LIMIT_TYPES for error in errors
    )


def _read_remaining_requests(answer: GitHubAnswer) -> int | None:
    return _parse_whole_number(answer.headers.get("x-ratelimit-remaining"))


def _read_reset_time(answer: GitHubAnswer, now: Instant) -> Instant | None:
    """Return when the primary rate limit is reset, or None if the answer does not say.

    The clocks may differ, so the time is at least a second from now, and at most the hour by which this limit
    is counted.
    """
    reset = _parse_whole_number(answer.headers.get("x-ratelimit-reset"))
    return None if reset is None else Instant(min(max(reset * SECOND, now + SECOND), now + HOUR))


def _parse_whole_number(text: str | None) -> int | None:
    if text is None or not text.isascii() or not text.isdigit() or len(text) > 15:
        return None
    return int(text)
