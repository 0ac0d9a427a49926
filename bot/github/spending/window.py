"""A sliding window over what was spent of an allowance."""

from collections import deque
from dataclasses import dataclass, field

from bot.vocabulary import Duration, Instant


@dataclass(slots=True)
class Window:
    """What was spent within the last ``length`` ms; an entry expires when it is exactly ``length`` old."""

    length: Duration
    spent: deque[tuple[Instant, int]] = field(default_factory=deque)
    total: int = 0

    def free_at(self, cost: int, most: int, now: Instant) -> Instant:
        """Return when ``cost`` can be spent without exceeding ``most``."""
        over = self.total + cost - most
        for at, spent in self.spent:
            if over <= 0:
                break
            over -= spent
            now = Instant(max(now, at + self.length))
        return now

    def left(self, most: int, now: Instant) -> int:
        """Return how much of ``most`` is not spent."""
        self._expire(now)
        return max(0, most - self.total)

    def spend(self, cost: int, now: Instant) -> None:
        self._expire(now)
        self.spent.append((now, cost))
        self.total += cost

    def set_back(self, by: Duration) -> None:
        self.spent = deque((Instant(at - by), cost) for at, cost in self.spent)

    def _expire(self, now: Instant) -> None:
        while self.spent and self.spent[0][0] + self.length <= now:
            self.total -= self.spent.popleft()[1]
