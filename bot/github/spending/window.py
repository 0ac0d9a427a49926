"""A sliding window over what was spent of an allowance."""

from collections import deque

from msgspec import Struct, field

from bot.basics.vocabulary import Duration, Instant


class SlidingWindow(Struct):
    """Sums up the costs that were spent within the last ``length`` milliseconds. An entry expires when it is
    exactly ``length`` old.
    """

    length: Duration
    spent: deque[tuple[Instant, int]] = field(default_factory=deque)
    total: int = 0

    def find_spend_time(self, cost: int, limit: int, now: Instant) -> Instant:
        """Return the earliest time from ``now`` on at which ``cost`` can be spent without exceeding ``limit``."""
        excess = self.total + cost - limit
        for spent_at, spent in self.spent:
            if excess <= 0:
                break
            excess -= spent
            now = Instant(max(now, spent_at + self.length))
        return now

    def count_remaining(self, limit: int, now: Instant) -> int:
        """Return how much of ``limit`` is not spent at ``now``."""
        self._drop_expired(now)
        return max(0, limit - self.total)

    def spend(self, cost: int, now: Instant) -> None:
        self._drop_expired(now)
        self.spent.append((now, cost))
        self.total += cost

    def set_clock_back(self, by: Duration) -> None:
        """Adjust the recorded times to a clock that was set back by ``by``."""
        self.spent = deque((Instant(spent_at - by), cost) for spent_at, cost in self.spent)

    def _drop_expired(self, now: Instant) -> None:
        while self.spent and self.spent[0][0] + self.length <= now:
            self.total -= self.spent.popleft()[1]
