"""The calls of ``next`` that wait for work. After a change they look again one by one, the oldest first.

The first marks the issue that it asks for, so the later ones pass it over and only one claim reaches the log.
"""

import asyncio
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager

from bot.errors import Outage
from bot.features.claims.facts import ClaimRenewed, NoteAdded
from bot.record.clients import InboxRead
from bot.record.fact import OperatorAnswered
from bot.record.payload import Decided, Payload, Received
from bot.system.files import get_open_file_limit
from bot.system.notifier import Notifier

MOST_WAITING = 1_000
MOST_OF_AGENT = 50
PAUSE = 0.05
"""The fewest seconds between two rounds. After a longer round, the pause is as long as the round."""
_NO_NEWS = (ClaimRenewed, NoteAdded, OperatorAnswered)


class WaitingCalls:
    """``changes`` counts the entries of the log that may have made work available."""

    def __init__(self) -> None:
        self.changes = 0
        self.closed = False
        self._turns: dict[Notifier, None] = {}
        self._agents = Counter[str]()
        self._due = Notifier()
        self._rounds: asyncio.Task[None] | None = None
        self._most = min(MOST_WAITING, get_open_file_limit() // 4)

    def folded(self, payload: Payload | None) -> None:
        if isinstance(payload, Received | InboxRead):
            return
        if isinstance(payload, Decided) and all(
            isinstance(fact, _NO_NEWS) for fact in payload.facts
        ):
            return
        self.note_change()

    def note_change(self) -> None:
        self.changes += 1
        self.wake()

    def wake(self) -> None:
        self._due.notify_all()

    def close(self) -> None:
        """Ends all waiting, so that the server can stop."""
        self.closed = True
        for turn in self._turns:
            turn.notify_all()

    @contextmanager
    def joined(self, agent: str) -> Iterator[Notifier]:
        """Yields what rings when it is the caller's turn to look. Raises Outage if too many wait."""
        if self._agents[agent] >= MOST_OF_AGENT:
            raise Outage(f"{MOST_OF_AGENT} calls of {agent} wait already: try again later")
        if len(self._turns) >= self._most:
            raise Outage(f"{self._most} calls wait already: try again later")
        turn = Notifier()
        self._turns[turn] = None
        self._agents[agent] += 1
        rounds = self._rounds = self._rounds or asyncio.create_task(
            self._run(self._due.notification_count)
        )
        try:
            yield turn
        finally:
            del self._turns[turn]
            self._agents[agent] -= 1
            if not self._turns:
                rounds.cancel()
                self._rounds = None

    async def _run(self, seen: int) -> None:
        clock = asyncio.get_running_loop().time
        while True:
            await self._due.wait(seen)
            seen = self._due.notification_count
            start = clock()
            for turn in [*self._turns]:
                turn.notify_all()
                # Let that call check for work now, and let webhooks be answered in between.
                await asyncio.sleep(0)
            await asyncio.sleep(max(PAUSE, clock() - start))
