"""GitHub's rate limits as numbers, and how to recognise an answer that says that a limit was hit.

https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api
https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api
Keeps no state: the pacer counts calls, and knows who must wait.
"""

from dataclasses import dataclass, replace

from bot.github.port import Answer
from bot.vocabulary import DAY, HOUR, Duration, Instant

SECOND = Duration(1_000)
MINUTE = Duration(60_000)
LONGEST_WAIT = DAY
"""A ``retry-after`` of more than a day is a mistake."""


@dataclass(frozen=True, slots=True)
class Limits:
    """What one installation may do. Counts are per sliding window of ``minute`` or ``hour`` (ms).

    ``write_gap``: the time between two writes of many. ``burst``: how many may go at once after a pause; GitHub allows
    80 writes of content a minute, and a burst and a minute of gaps are fewer. ``unexplained_wait``: the time after a
    limit without a date; it doubles each time. ``shared``: all installations have one allowance, a user's.
    ``response_time``: the sum of the response times of a minute. GitHub allows 90 s; the rest is for calls that take
    longer than expected. ``background_response_time``: the sum at which reads that nobody waits for stop.
    """

    minute: Duration = MINUTE
    hour: Duration = HOUR
    points_per_minute: int = 900
    content_per_hour: int = 500
    response_time: Duration = Duration(85 * SECOND)
    background_response_time: Duration = Duration(72 * SECOND)
    write_gap: Duration = SECOND
    burst: int = 10
    unexplained_wait: Duration = MINUTE
    shared: bool = False

    def faster(self, factor: int) -> "Limits":
        """The same counts in windows ``factor`` times shorter: for a sandbox, never for GitHub."""
        return replace(
            self,
            minute=Duration(self.minute // factor),
            hour=Duration(self.hour // factor),
            write_gap=Duration(self.write_gap // factor),
            unexplained_wait=Duration(self.unexplained_wait // factor),
        )


def is_limit(answer: Answer) -> bool:
    """Whether GitHub says "too many requests"; its other refusals may be 403, too."""
    if answer.status == 429:
        return True
    return answer.status == 403 and (
        "retry-after" in answer.headers
        or answer.headers.get("x-ratelimit-remaining") == "0"
        or "rate limit" in _message(answer)
        or "abuse" in _message(answer)
    )


def is_secondary_limit(answer: Answer) -> bool:
    """Whether GitHub says "too fast", although requests of the hour are left."""
    return is_limit(answer) and _left(answer) != 0


def named_wait(answer: Answer, now: Instant) -> Instant | None:
    """The time in the headers, or ``None``: ``retry-after`` first, then the reset of a used-up primary limit."""
    after = _whole(answer.headers.get("retry-after"))
    if after is not None:
        return Instant(now + min(after * SECOND, LONGEST_WAIT))
    return _reset(answer, now) if _left(answer) == 0 else None


def primary(answer: Answer, now: Instant) -> tuple[int, int, Instant] | None:
    """The requests left of the primary limit, that limit, and when it is reset."""
    left = _left(answer)
    limit = _whole(answer.headers.get("x-ratelimit-limit"))
    reset = _reset(answer, now)
    return None if left is None or limit is None or reset is None else (left, limit, reset)


def nearly_used_up(answer: Answer, share: int, now: Instant) -> Instant | None:
    """When the primary limit is reset, if less than one part in ``share`` of it is left."""
    left, limit, reset = primary(answer, now) or (0, 0, None)
    return reset if left * share < limit else None


def _left(answer: Answer) -> int | None:
    return _whole(answer.headers.get("x-ratelimit-remaining"))


def _reset(answer: Answer, now: Instant) -> Instant | None:
    """The clocks may differ: at least a second from now, at most the hour by which this limit is counted."""
    reset = _whole(answer.headers.get("x-ratelimit-reset"))
    return None if reset is None else Instant(min(max(reset * SECOND, now + SECOND), now + HOUR))


def _whole(text: str | None) -> int | None:
    if text is None or not text.isascii() or not text.isdigit() or len(text) > 15:
        return None
    return int(text)


def _message(answer: Answer) -> str:
    message = answer.body.get("message") if isinstance(answer.body, dict) else None
    return message.lower() if isinstance(message, str) else ""
