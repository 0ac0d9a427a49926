"""Keeps to GitHub's limits on new issues, which are lower than those on other content."""

from collections import deque

from msgspec import Struct

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant
from bot.github.limits import RateLimits
from bot.github.spending.window import SlidingWindow


class NewIssues(Struct):
    """The issues that one installation has opened lately."""

    limits: RateLimits
    recent: SlidingWindow
    next_at: Instant = Instant(0)
    """When the gap after the last issue ends."""

    @classmethod
    def create_empty(cls, limits: RateLimits) -> NewIssues:
        # GitHub's hour begins when a request arrives, which is later than when it is counted here.
        return cls(limits, SlidingWindow(Duration(limits.hour + limits.minute)))

    def find_send_time(self, now: Instant) -> Instant:
        """Return the earliest time from ``now`` on at which another issue may be opened."""
        if not self.limits.issue_gap:
            return now
        return max(self.next_at, self.recent.find_spend_time(1, self.limits.issues_per_hour, now))

    def record_send(self, now: Instant, speed: float = 1.0) -> None:
        self.recent.spend(1, now)
        self.begin_gap(now, speed)

    def begin_gap(self, now: Instant, speed: float) -> None:
        self.next_at = Instant(max(self.next_at, now + round(self.limits.issue_gap / speed)))

    def estimate_end(self, count: int, now: Instant) -> Instant:
        """Return when the last of ``count`` more issues can be opened, if GitHub answers at once and refuses none."""
        future = replace(self, recent=replace(self.recent, spent=deque(self.recent.spent)))
        for _ in range(count):
            now = future.find_send_time(now)
            future.record_send(now)
        return now

    def set_clock_back(self, by: Duration) -> None:
        self.recent.set_clock_back(by)
        self.next_at = Instant(self.next_at - by)
