"""The time of a running replica: the machine's clock, checked against GitHub's ``Date``.

Everything that stamps, expires or deletes reads this clock. It has three sources: the machine's clock, its own count
of the time that passed, and GitHub. A jump of one of them counts only if another one confirms it. Until then the
replica goes on by its own count, so nothing waits and nothing ends early.
"""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from email.utils import mktime_tz, parsedate_tz
from typing import Any

import structlog

from bot.system.tasks import wait_for
from bot.vocabulary import Duration, Instant

TOLERANCE = Duration(30_000)
"""Clocks that differ by no more than this agree. ``Date`` has whole seconds, and an answer takes time."""
INTERVAL = 1.0
"""Seconds between two comparisons with the machine's clock."""
FIRST_ASKS = (1, 2, 4, 8, 16, 32)
ASK_EVERY = 60
"""After so many comparisons that leave a doubt, GitHub is asked for the time."""
START_TIMEOUT = 5.0
"""Seconds that a start waits for GitHub's time."""


class CheckedClock:
    """Any thread may read it. ``steady``: milliseconds of a clock that never jumps; it may stand still while the
    machine sleeps. ``logged``: the time of the log's last entry, from which it counts until GitHub has answered.

    Set ``ask`` to a function that makes GitHub answer. ``corrected`` is called after the time has jumped, and
    ``ticked`` at each comparison.
    """

    def __init__(
        self,
        machine: Callable[[], Instant],
        steady: Callable[[], int],
        logged: Callable[[], Instant | None],
    ) -> None:
        self._machine = machine
        self._steady = steady
        self._logged = logged
        self._offset = min(machine(), logged() or machine()) - steady()
        self._new = logged() is None
        self._heard = False
        self._doubted = False
        self._refuted = False
        self._warned = False
        self.ask: Callable[[], Awaitable[None]] = lambda: asyncio.sleep(0)
        self.corrected: Callable[[], None] = lambda: None
        self.ticked: Callable[[], None] = lambda: None
        self.fault: str | None = None

    def __call__(self) -> Instant:
        machine = self._machine()
        own = self._steady() + self._offset
        return machine if _agree(machine, own) else Instant(own)

    @property
    def ahead(self) -> int:
        """Milliseconds by which the machine's clock is ahead of this one; 0 while this one follows it."""
        difference = self._machine() - self._steady() - self._offset
        return difference if abs(difference) > TOLERANCE else 0

    def hear(self, date: str | None) -> None:
        """Take the ``Date`` header of an answer from GitHub."""
        if (theirs := _parsed(date)) is None:
            return
        machine = self._machine()
        own = self._steady() + self._offset
        self._refuted = not _agree(machine, theirs)
        if not self._refuted:
            self._set(machine)
        elif not self._heard:  # the log may be old, or dated by the same wrong clock
            self._set(min(theirs, max(machine, self._logged() or 0)))
        elif not _agree(middle := sorted((machine, own, theirs))[1], own):
            self._set(middle)
        self._heard = True

    async def check(self) -> None:
        """Before the first entry of a start: ask GitHub, unless the log confirms the machine's clock."""
        if self.ahead or self._new:
            with suppress(TimeoutError):
                await wait_for(self.ask(), START_TIMEOUT)

    async def run(self) -> None:
        """Ask GitHub until it has answered once, and for as long as the machine's clock is in doubt."""
        rounds = 0
        while True:
            await asyncio.sleep(INTERVAL)
            if not self._heard:
                self._count_from_log()
            self._note_doubt()
            self.ticked()
            rounds = rounds + 1 if self._doubted or not self._heard else 0
            if rounds in FIRST_ASKS or (rounds and not rounds % ASK_EVERY):
                await self.ask()
            self.fault = None

    def report(self) -> dict[str, Any]:
        """For ``ecos doctor``, as JSON. ``refuted``: GitHub's last answer differed from the machine's clock."""
        return {"now": self(), "ahead": self.ahead, "refuted": self._refuted}

    def _count_from_log(self) -> None:
        """A member of a group copies entries from the others, who know the time better."""
        if (logged := self._logged()) is not None:
            known = min(self._machine(), logged)
            if self._new or known > self():
                self._set(known)
            self._new = False

    def _note_doubt(self) -> None:
        """A jump ahead is usually a sleep or a stop, so it gets a warning only if GitHub disagrees.

        An answer from before the doubt does not count: it may have waited in the socket.
        """
        ahead = self.ahead
        log = structlog.get_logger()
        if bool(ahead) != self._doubted:
            self._doubted = bool(ahead)
            self._refuted = False
        if not self._warned and (ahead < 0 or (ahead and self._refuted)):
            self._warned = True
            log.warning(
                "the machine's clock is in doubt: ecos keeps its own time until GitHub confirms it",
                seconds_ahead=ahead // 1000,
            )
        elif self._warned and not ahead:
            self._warned = False
            log.info("ecos follows the machine's clock again")

    def _set(self, now: int) -> None:
        before = self()
        self._offset = now - self._steady()
        if not _agree(before, now):
            self.corrected()


def _agree(one: int, other: int) -> bool:
    return abs(one - other) <= TOLERANCE


def _parsed(date: str | None) -> int | None:
    try:
        return mktime_tz(fields) * 1000 if (fields := parsedate_tz(date or "")) else None
    except (ValueError, OverflowError):
        return None
