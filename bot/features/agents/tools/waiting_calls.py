"""Keeps track of the calls of ``next`` that wait for work, and wakes them one by one, the oldest first, after a change.

The first call marks the issue that it claims, so the later ones skip it and only one claim reaches the log.
"""

import asyncio
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager

from bot.basics.errors import Outage
from bot.features.agents.claims.facts import ClaimRenewed, NoteAdded
from bot.record.clients import InboxMarkedRead
from bot.record.fact import TerminalCommandAnswered
from bot.record.payload import Decided, Payload, Received
from bot.system.files import get_open_file_limit
from bot.system.notifier import Notifier

MAX_WAITING_CALLS = 1_000
MAX_WAITING_CALLS_PER_AGENT = 50
MIN_WAKE_INTERVAL_SECONDS = 0.05
"""The shortest pause between two rounds of waking the calls. After a longer round, the pause is as long as
the round.
"""
_FACTS_THAT_FREE_NO_WORK = (ClaimRenewed, NoteAdded, TerminalCommandAnswered)


class WaitingCalls:
    """The queue of calls that wait for work. It wakes them in order whenever work may have become available."""

    def __init__(self) -> None:
        self.change_count = 0
        """A counter of the log entries and other changes that may have made work available."""
        self.closed = False
        self._notifiers: dict[Notifier, None] = {}
        self._calls_per_agent = Counter[str]()
        self._wake_signal = Notifier()
        self._wake_task: asyncio.Task[None] | None = None
        self._max_calls = min(MAX_WAITING_CALLS, get_open_file_limit() // 4)

    def on_entry_folded(self, payload: Payload | None) -> None:
        """Wake the waiting calls if this log entry may have made work available."""
        if isinstance(payload, Received | InboxMarkedRead):
            return
        if isinstance(payload, Decided) and all(isinstance(fact, _FACTS_THAT_FREE_NO_WORK) for fact in payload.facts):
            return
        self.note_change()

    def note_change(self) -> None:
        self.change_count += 1
        self.wake()

    def wake(self) -> None:
        self._wake_signal.notify_all()

    def close(self) -> None:
        """End the waiting of all calls, so that the server can stop."""
        self.closed = True
        for notifier in self._notifiers:
            notifier.notify_all()

    @contextmanager
    def join_queue(self, agent: str) -> Iterator[Notifier]:
        """Register a waiting call, and yield the notifier that rings when it is this call's turn to check for work.

        Raises Outage if too many calls are waiting.
        """
        if self._calls_per_agent[agent] >= MAX_WAITING_CALLS_PER_AGENT:
            raise Outage(f"{MAX_WAITING_CALLS_PER_AGENT} calls of {agent} wait already: try again later")
        if len(self._notifiers) >= self._max_calls:
            raise Outage(f"{self._max_calls} calls wait already: try again later")
        notifier = Notifier()
        self._notifiers[notifier] = None
        self._calls_per_agent[agent] += 1
        wake_task = self._wake_task = self._wake_task or asyncio.create_task(
            self._wake_calls_in_turn(self._wake_signal.notification_count)
        )
        try:
            yield notifier
        finally:
            del self._notifiers[notifier]
            self._calls_per_agent[agent] -= 1
            if not self._notifiers:
                wake_task.cancel()
                self._wake_task = None

    async def _wake_calls_in_turn(self, ring_count: int) -> None:
        clock = asyncio.get_running_loop().time
        while True:
            await self._wake_signal.wait(ring_count)
            ring_count = self._wake_signal.notification_count
            start = clock()
            for notifier in [*self._notifiers]:
                notifier.notify_all()
                # Let that call check for work now, and let webhooks be answered in between.
                await asyncio.sleep(0)
            await asyncio.sleep(max(MIN_WAKE_INTERVAL_SECONDS, clock() - start))
