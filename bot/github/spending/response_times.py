"""Sums up how long GitHub took to answer within the last minute. That sum estimates the CPU time that GitHub limits.

The sum leaves out the reads for agents' tools and the dashboard, and the requests of runners and other programs.
When GitHub suddenly slows down, the requests that are already under way can exceed the limit.

The module is sans-IO: time is passed in.
"""

from collections import deque

from bot.basics.vocabulary import Duration, Instant
from bot.github.port import Call, NoAnswer, Outcome
from bot.github.spending.window import SlidingWindow

MAX_RESPONSE_TIME = Duration(10_000)
"""The longest time that a request can take, since GitHub ends one that takes longer."""
RECENT_SAMPLE_COUNT = 100
"""How many of the latest response times are used to predict the next."""
RECHECKS_PER_MINUTE = 600
"""How often a call asks again whether it may be sent, while it waits only for the answers to other calls."""


class ResponseTimes:
    """Tracks the sum of GitHub's response times within a sliding minute.

    A call counts for a ``minute`` from its answer. Until it is answered, it counts as much as the slowest of
    the latest calls.
    """

    def __init__(self, minute: Duration) -> None:
        self._minute = minute
        self._answered = SlidingWindow(minute)
        self._in_flight: list[tuple[Instant, Call]] = []
        self._recent_times_ms: deque[int] = deque(maxlen=RECENT_SAMPLE_COUNT)

    @property
    def mean_ms(self) -> float:
        """The mean of the latest response times in ms; 0 before the first answer."""
        return sum(self._recent_times_ms) / len(self._recent_times_ms) if self._recent_times_ms else 0

    def find_send_time(self, limit_ms: int, now: Instant) -> Instant:
        """Return ``now`` if the sum stays within ``limit_ms`` with one more call, and otherwise the time to
        ask again.
        """
        self._forget_unanswered(now)
        expected = min(max(self._recent_times_ms, default=MAX_RESPONSE_TIME), limit_ms)
        send_time_if_alone = self._answered.find_spend_time(expected, limit_ms, now)
        if send_time_if_alone > now:
            return send_time_if_alone
        expected_total = expected * (len(self._in_flight) + 1)
        if expected_total <= self._answered.count_remaining(limit_ms, now):
            return now
        return Instant(now + max(1, self._minute // RECHECKS_PER_MINUTE))

    def record_send(self, call: Call, now: Instant) -> None:
        """Record that ``call`` is sent at ``now``."""
        self._in_flight.append((now, call))

    def record_outcome(self, call: Call, outcome: Outcome, now: Instant) -> None:
        """Count the time that ``call`` took, if it reached GitHub."""
        self._forget_unanswered(now)
        began = max((sent_at for sent_at, sent_call in self._in_flight if sent_call == call), default=None)
        if began is None:
            return
        self._in_flight.remove((began, call))
        if isinstance(outcome, NoAnswer) and not outcome.sent:
            return
        elapsed_ms = min(max(0, now - began), MAX_RESPONSE_TIME)
        self._recent_times_ms.append(elapsed_ms)
        self._answered.spend(elapsed_ms, now)

    def set_clock_back(self, by: Duration) -> None:
        """Adjust the recorded times to a clock that was set back by ``by``."""
        self._answered.set_clock_back(by)
        self._in_flight = [(Instant(sent_at - by), call) for sent_at, call in self._in_flight]

    def _forget_unanswered(self, now: Instant) -> None:
        """Drop the calls that began over a minute ago: they were cancelled, or the machine slept."""
        self._in_flight = [(sent_at, call) for sent_at, call in self._in_flight if sent_at + self._minute > now]
