"""Defines GitHub's rate limits as numbers, and recognises the answers that say that a limit was hit.

This module keeps no state: the pacer counts calls, and knows who must wait.

https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api

https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api
"""

from dataclasses import replace

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import DAY, HOUR, Duration, Instant
from bot.github.port import GitHubAnswer

SECOND = Duration(1_000)
MINUTE = Duration(60_000)
MAX_RETRY_AFTER = DAY
"""The longest ``retry-after`` that is obeyed. A value of more than a day is a mistake."""


@dataclass(frozen=True, slots=True)
class RateLimits:
    """The rate limits of one installation. Each count applies to a sliding window of length ``minute`` or
    ``hour``, in milliseconds.
    """

    minute: Duration = MINUTE
    hour: Duration = HOUR
    points_per_minute: int = 900
    content_per_hour: int = 500
    response_time: Duration = Duration(85 * SECOND)
    """The greatest sum of the response times within a minute.

    GitHub allows 90 s. The rest is a margin for calls that take longer than expected.
    """
    background_response_time: Duration = Duration(72 * SECOND)
    """The sum of response times at which reads that nobody waits for are held back."""
    write_gap: Duration = SECOND
    """The time between two writes of a long series."""
    burst: int = 10
    """How many writes may go at once after a pause.

    GitHub allows 80 writes of content a minute, and a burst plus a minute of spaced writes are fewer than
    that.
    """
    unexplained_wait: Duration = MINUTE
    """The time to wait after a rate limit that names no end. It doubles each time."""
    shared: bool = False
    """Whether all installations share one allowance, that of a user."""

    def speed_up(self, factor: int) -> "RateLimits":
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


def is_rate_limited(answer: GitHubAnswer) -> bool:
    """Return whether GitHub's answer means "too many requests". Its other refusals may have the status 403 too."""
    if answer.status == 429:
        return True
    return answer.status == 403 and (
        "retry-after" in answer.headers
        or answer.headers.get("x-ratelimit-remaining") == "0"
        or "rate limit" in _read_lowercase_message(answer)
        or "abuse" in _read_lowercase_message(answer)
    )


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


def _read_lowercase_message(answer: GitHubAnswer) -> str:
    message = answer.body.get("message") if isinstance(answer.body, dict) else None
    return message.lower() if isinstance(message, str) else ""
