"""Queues the calls to GitHub that the pacer holds back, and lets each go as soon as the pacer allows it.

The pacer is asked only about the first call of each queue, so the cost does not grow with the length of the
queues.
"""

from collections import deque
from collections.abc import Callable

from bot.basics.vocabulary import InstallationId, Instant
from bot.github.pacer import Pacer, creates_content, opens_issue
from bot.github.port import Call
from bot.orchestrator.runtime.scheduler import Scheduler, WakeSignal

CallQueueKey = tuple[bool, InstallationId | None, bool, bool, bool]
"""The key of a queue: whether the call is in the background, its installation, whether it writes, whether
it creates content, and whether it opens an issue.
"""


class CallQueue:
    """Makes calls to GitHub wait for the pacer, in one queue for each group of calls that the pacer treats alike."""

    def __init__(self, pacer: Pacer, scheduler: Scheduler, now: Callable[[], Instant]) -> None:
        self._pacer = pacer
        self._scheduler = scheduler
        self._now = now
        self._queues: dict[CallQueueKey, deque[WakeSignal]] = {}

    async def wait_for_turn(self, call: Call, background: bool) -> None:
        """Wait until the pacer allows ``call``, which then counts as sent."""
        queue_key = (background, call.installation, call.is_write, creates_content(call), opens_issue(call))
        if queue_key not in self._queues and self.try_reserve(call, background) is None:
            return
        queue = self._queues.setdefault(queue_key, deque())
        turn = WakeSignal(self._scheduler)
        queue.append(turn)
        if len(queue) > 1:
            await turn.wait()
        while (ready_at := self.try_reserve(call, background)) is not None:
            await self._scheduler.sleep_until(ready_at)
        queue.popleft()
        if queue:
            queue[0].set()
        else:
            del self._queues[queue_key]

    def try_reserve(self, call: Call, background: bool) -> Instant | None:
        """Count ``call`` as sent and return None if the pacer allows it now. Otherwise return when to ask again."""
        now = self._now()
        ready_at = self._pacer.find_send_time(call, now, background=background)
        if ready_at > now:
            self._pacer.record_wait(call, ready_at)
            return ready_at
        self._pacer.record_send(call, now)
        return None
