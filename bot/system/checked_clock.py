"""Keeps the time of a running replica: the machine's clock, checked against GitHub's ``Date`` header.

Everything that stamps, expires or deletes reads this clock. It has three sources: the machine's clock, its
own count of the time that passed, and GitHub. A jump in one of them counts only if another one confirms it.
Until then the replica goes on by its own count, so nothing waits and nothing ends early.
"""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress

import structlog

from bot.basics.vocabulary import Duration, Instant
from bot.system.http_date import parse_http_instant
from bot.system.reports import ClockReport
from bot.system.tasks import wait_for

TOLERANCE_MS = Duration(30_000)
"""The largest difference at which two clocks still agree. ``Date`` has whole seconds, and a response takes time."""
COMPARISON_INTERVAL_SECONDS = 1.0
"""The time between two comparisons with the machine's clock."""
FIRST_REQUEST_TICKS = (1, 2, 4, 8, 16, 32)
"""While the time is in doubt, GitHub is first asked for it after these numbers of comparisons."""
TICKS_PER_REQUEST = 60
"""While the time stays in doubt, GitHub is asked for it again after each this many comparisons."""
START_TIMEOUT_SECONDS = 5.0
"""How long a starting replica waits for GitHub's time."""


class CheckedClock:
    """A clock that follows the machine's clock, but ignores its jumps until GitHub confirms them.

    Any thread may read it. ``machine_clock`` is the machine's wall clock. ``monotonic_clock`` gives the
    milliseconds of a clock that never jumps, but may stand still while the machine sleeps. ``last_log_time``
    gives the time of the log's last entry, from which this clock counts until GitHub has answered.
    """

    def __init__(
        self,
        machine_clock: Callable[[], Instant],
        monotonic_clock: Callable[[], int],
        last_log_time: Callable[[], Instant | None],
    ) -> None:
        self._machine_clock = machine_clock
        self._monotonic_clock = monotonic_clock
        self._last_log_time = last_log_time
        self._offset_ms = min(machine_clock(), last_log_time() or machine_clock()) - monotonic_clock()
        """What to add to the monotonic clock to get this clock's own count of the time."""
        self._is_log_empty = last_log_time() is None
        self.has_github_answered = False
        """Whether GitHub has told the time. This is still false during the correction that its first answer causes."""
        self._is_in_doubt = False
        self._does_github_disagree = False
        self._has_warned = False
        self.request_github_time: Callable[[], Awaitable[None]] = lambda: asyncio.sleep(0)
        """The owner sets this to a function that makes GitHub send a response, whose ``Date`` has the time."""
        self.on_correction: Callable[[], None] = lambda: None
        """Called after this clock's time has jumped."""
        self.on_tick: Callable[[], None] = lambda: None
        """Called at each comparison with the machine's clock."""
        self.fault: str | None = None

    def __call__(self) -> Instant:
        """Return the machine's time if it agrees with this clock's own count, and otherwise that count."""
        machine_time = self._machine_clock()
        counted_time = self._monotonic_clock() + self._offset_ms
        return machine_time if _are_within_tolerance(machine_time, counted_time) else Instant(counted_time)

    @property
    def machine_ahead_ms(self) -> int:
        """The milliseconds by which the machine's clock is ahead of this one; 0 while this one follows it."""
        difference = self._machine_clock() - self._monotonic_clock() - self._offset_ms
        return difference if abs(difference) > TOLERANCE_MS else 0

    def observe_date_header(self, date: str | None) -> None:
        """Compare the ``Date`` header of a response from GitHub with the other sources, and correct the time
        if needed.
        """
        if (github_time := parse_http_instant(date)) is None:
            return
        machine_time = self._machine_clock()
        counted_time = self._monotonic_clock() + self._offset_ms
        self._does_github_disagree = not _are_within_tolerance(machine_time, github_time)
        if not self._does_github_disagree:
            self._set_time(machine_time)
        elif not self.has_github_answered:  # the log may be old, or dated by the same wrong clock
            self._set_time(min(github_time, max(machine_time, self._last_log_time() or 0)))
        elif not _are_within_tolerance(
            median_time := sorted((machine_time, counted_time, github_time))[1], counted_time
        ):
            self._set_time(median_time)
        self.has_github_answered = True

    async def verify_at_start(self) -> None:
        """Ask GitHub for the time, unless the log confirms the machine's clock.

        A starting replica calls this before it writes its first entry.
        """
        if self.machine_ahead_ms or self._is_log_empty:
            with suppress(TimeoutError):
                await wait_for(self.request_github_time(), START_TIMEOUT_SECONDS)

    async def run(self) -> None:
        """Compare this clock with the machine's forever, and ask GitHub for the time when needed.

        GitHub is asked until it has answered once, and for as long as the machine's clock is in doubt.
        """
        ticks = 0
        while True:
            await asyncio.sleep(COMPARISON_INTERVAL_SECONDS)
            if not self.has_github_answered:
                self._adopt_log_time()
            self._update_doubt()
            self.on_tick()
            ticks = ticks + 1 if self._is_in_doubt or not self.has_github_answered else 0
            if ticks in FIRST_REQUEST_TICKS or (ticks and not ticks % TICKS_PER_REQUEST):
                await self.request_github_time()
            self.fault = None

    def build_report(self) -> ClockReport:
        """Return the clock's state as JSON, for ``ecos doctor``."""
        return {"now": self(), "ahead": self.machine_ahead_ms, "refuted": self._does_github_disagree}

    def _adopt_log_time(self) -> None:
        """Move this clock on to the time of the log's last entry, but not beyond the machine's clock.

        A member of a group copies entries from the other members, which know the time better.
        """
        if (log_time := self._last_log_time()) is not None:
            confirmed_time = min(self._machine_clock(), log_time)
            if self._is_log_empty or confirmed_time > self():
                self._set_time(confirmed_time)
            self._is_log_empty = False

    def _update_doubt(self) -> None:
        """Update whether the machine's clock is in doubt, and log when a warning about it begins or ends.

        A jump ahead usually means that the machine slept or the process was stopped, so it gets a warning
        only if GitHub disagrees. A response from before the doubt does not count: it may have waited in the
        socket.
        """
        ahead_ms = self.machine_ahead_ms
        log = structlog.get_logger()
        if bool(ahead_ms) != self._is_in_doubt:
            self._is_in_doubt = bool(ahead_ms)
            self._does_github_disagree = False
        if not self._has_warned and (ahead_ms < 0 or (ahead_ms and self._does_github_disagree)):
            self._has_warned = True
            log.warning(
                "the machine's clock is in doubt: ecos keeps its own time until GitHub confirms it",
                seconds_ahead=ahead_ms // 1000,
            )
        elif self._has_warned and not ahead_ms:
            self._has_warned = False
            log.info("ecos follows the machine's clock again")

    def _set_time(self, now: int) -> None:
        previous_time = self()
        self._offset_ms = now - self._monotonic_clock()
        if not _are_within_tolerance(previous_time, now):
            self.on_correction()


def _are_within_tolerance(first_ms: int, second_ms: int) -> bool:
    return abs(first_ms - second_ms) <= TOLERANCE_MS
