"""Sums up how long GitHub took to answer within the last minute, which is how to estimate the CPU time that it limits.

Sans-IO: time is passed in.
"""

from collections import deque

from bot.github.port import Call, NoAnswer, Outcome
from bot.github.spending.window import Window
from bot.vocabulary import Duration, Instant

LONGEST_RESPONSE = Duration(10_000)
"""GitHub ends a request that takes longer."""
REMEMBERED = 100
"""How many of the latest response times are used to predict the next."""
LOOKS_PER_MINUTE = 600
"""How often a call asks again while it waits only for the answers to others."""


class ResponseTimes:
    """Counts a call for a ``minute`` from its answer. Until then, it counts as the slowest of the latest calls."""

    def __init__(self, minute: Duration) -> None:
        self._minute = minute
        self._answered = Window(minute)
        self._under_way: list[tuple[Instant, Call]] = []
        self._latest: deque[int] = deque(maxlen=REMEMBERED)

    @property
    def mean(self) -> float:
        """The mean of the latest response times in ms; 0 before the first answer."""
        return sum(self._latest) / len(self._latest) if self._latest else 0

    def find_room(self, most: int, now: Instant) -> Instant:
        """Return ``now`` if the sum stays within ``most`` ms with one more call; else when to ask again."""
        self._forget_unanswered(now)
        expected = min(max(self._latest, default=LONGEST_RESPONSE), most)
        alone_at = self._answered.free_at(expected, most, now)
        if alone_at > now:
            return alone_at
        with_others = expected * (len(self._under_way) + 1)
        if with_others <= self._answered.left(most, now):
            return now
        return Instant(now + max(1, self._minute // LOOKS_PER_MINUTE))

    def begin(self, call: Call, now: Instant) -> None:
        """Note that ``call`` is sent."""
        self._under_way.append((now, call))

    def end(self, call: Call, outcome: Outcome, now: Instant) -> None:
        """Count the time that ``call`` took, if it reached GitHub."""
        self._forget_unanswered(now)
        began = max((at for at, sent in self._under_way if sent == call), default=None)
        if began is None:
            return
        self._under_way.remove((began, call))
        if isinstance(outcome, NoAnswer) and not outcome.sent:
            return
        took = min(max(0, now - began), LONGEST_RESPONSE)
        self._latest.append(took)
        self._answered.spend(took, now)

    def set_back(self, by: Duration) -> None:
        """Adjust to a clock that was set back by so much."""
        self._answered.set_back(by)
        self._under_way = [(Instant(at - by), call) for at, call in self._under_way]

    def _forget_unanswered(self, now: Instant) -> None:
        """Drop the calls that began over a minute ago: they were cancelled, or the machine slept."""
        self._under_way = [(at, call) for at, call in self._under_way if at + self._minute > now]
