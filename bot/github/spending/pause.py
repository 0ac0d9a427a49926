"""Tracks for how long GitHub's refusals hold calls back, and how much they slow them afterwards."""

from msgspec import Struct

from bot.basics.backoff import compute_backoff
from bot.basics.vocabulary import Duration, Instant
from bot.github.limits import LimitScope, RateLimits, is_secondary_limit, read_retry_time
from bot.github.port import GitHubAnswer

MAX_BACKOFF_FACTORS = {LimitScope.REQUESTS: 64, LimitScope.CONTENT: 8}
"""The wait after a rate limit that names no end grows to at most this many times the first wait.

A limit on content can last an hour, and ecos should notice soon when it has ended.
"""
MIN_SPEED = 1 / 8
SPEED_RECOVERY_PER_HOUR = 2
"""How much the speed grows in an hour after a secondary limit has halved it. It goes from a half to full in
15 minutes.
"""


class LimitPause(Struct):
    """What is known about the rate limits of one ``scope``. The bot's pacer and the runner both keep these."""

    scope: LimitScope
    limits: RateLimits
    until: Instant = Instant(0)
    """When calls may be sent again."""
    strikes: int = 0
    """How many waits in a row have begun since the last successful call."""
    slowed_to: float = 1.0
    """The share of the full speed after the last secondary limit. The speed grows again from ``slowed_until`` on."""
    slowed_until: Instant = Instant(0)

    def record_refusal(self, answer: GitHubAnswer, now: Instant) -> None:
        """Hold calls back for as long as ``answer`` says, or else for twice as long as the last time.

        Calls that were under way together count as one refusal.
        """
        until = read_retry_time(answer, now)
        if now >= self.until:
            first_wait = self.limits.unexplained_wait
            wait = compute_backoff(first_wait, self.strikes, MAX_BACKOFF_FACTORS[self.scope] * first_wait)
            until = until or Instant(now + wait)
            self.strikes += 1
        self.extend(until or self.until)
        if is_secondary_limit(answer):
            self.slow_down(now)

    def record_success(self) -> None:
        self.strikes = 0

    def extend(self, until: Instant) -> None:
        self.until = max(self.until, until)

    def slow_down(self, now: Instant) -> None:
        """Halve the speed after this pause, unless it is halved for this pause already."""
        if now >= self.slowed_until:
            self.slowed_to = max(MIN_SPEED, self.compute_speed(now) / 2)
        self.slowed_until = max(self.slowed_until, self.until)

    def compute_speed(self, now: Instant) -> float:
        """Return the share of the full speed at which calls may be sent now."""
        hours = max(0, now - self.slowed_until) / self.limits.hour
        return min(1.0, self.slowed_to + hours * SPEED_RECOVERY_PER_HOUR)

    def set_clock_back(self, by: Duration) -> None:
        self.until = Instant(self.until - by)
        self.slowed_until = Instant(self.slowed_until - by)
