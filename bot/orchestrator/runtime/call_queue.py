"""Queues of calls that the pacer holds back; each is sent as soon as the pacer allows it.

The pacer is asked only about the first call of each queue, so the cost does not grow with their length.
"""

from collections import deque
from collections.abc import Callable

from bot.github.pacer import Pacer, creates_content
from bot.github.port import Call
from bot.orchestrator.runtime.scheduler import Scheduler, Signal
from bot.vocabulary import InstallationId, Instant

Like = tuple[bool, InstallationId | None, bool, bool]
"""The key of a queue: background, installation, whether the call writes, whether it creates content."""


class CallQueue:
    """One queue for each group of calls that the pacer treats alike."""

    def __init__(self, pacer: Pacer, scheduler: Scheduler, now: Callable[[], Instant]) -> None:
        self._pacer = pacer
        self._scheduler = scheduler
        self._now = now
        self._queues: dict[Like, deque[Signal]] = {}
        self.held: dict[tuple[InstallationId | None, bool], Instant] = {}
        """(installation, whether it writes) → until when the last held call had to wait."""

    async def admitted(self, call: Call, background: bool) -> None:
        """Return when the pacer allows ``call``, which then counts as sent."""
        like = (background, call.installation, call.writes, creates_content(call))
        if like not in self._queues and self.reserve(call, background) is None:
            return
        queue = self._queues.setdefault(like, deque())
        turn = Signal(self._scheduler)
        queue.append(turn)
        if len(queue) > 1:
            await turn.wait()
        while (ready := self.reserve(call, background)) is not None:
            await self._scheduler.sleep_until(ready)
        queue.popleft()
        if queue:
            queue[0].set()
        else:
            del self._queues[like]

    def reserve(self, call: Call, background: bool) -> Instant | None:
        """Count ``call`` as sent if the pacer allows it now; otherwise return when to ask again."""
        now = self._now()
        ready = self._pacer.ready_at(call, now, background=background)
        if ready > now:
            self.held[call.installation, call.writes] = ready
            return ready
        self._pacer.admit(call, now)
        return None
