"""Saves a snapshot of the state when the log has grown by :data:`EVERY` entries, so that a start has less to fold.

Snapshots only save time: if one cannot be saved, the supervisor logs that and tries again, and nothing stops.
"""

import asyncio
from collections.abc import Callable
from time import thread_time

from bot.log.history import Snapshot
from bot.log.ledger import Ledger
from bot.state.model import State

EVERY = 10_000
"""Entries after which the state is saved."""
PAUSE = 10.0
"""Seconds between two checks of how far the log has grown."""
REST = 20
"""Checks left out for each second of CPU that a snapshot took. It delays requests, so it gets 0.5 % of the time."""


class Snapshots:
    def __init__(
        self,
        ledger: Ledger,
        state: Callable[[], State],
        snapshot_of: Callable[[State], Snapshot | None],
    ) -> None:
        self._ledger = ledger
        self._state = state
        self._snapshot_of = snapshot_of
        self._saved = state().applied
        self._cpu_seconds = 0.0
        self.fault: str | None = None

    async def run(self) -> None:
        while True:
            await asyncio.sleep(PAUSE)
            if self._state().applied - self._saved >= EVERY:
                await self.save()
                await asyncio.sleep(PAUSE * REST * self._cpu_seconds)

    async def save(self) -> None:
        """Save the state if it has changed. Raises Outage."""
        state = self._state()
        if state.applied > self._saved:
            await asyncio.to_thread(self._save, state)
            self._saved = state.applied
            self.fault = None

    def _save(self, state: State) -> None:
        start = thread_time()
        if (snapshot := self._snapshot_of(state)) is not None:
            self._ledger.save_snapshot(snapshot)
        self._cpu_seconds = thread_time() - start
