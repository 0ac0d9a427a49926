"""Saves a snapshot of the state every :data:`ENTRIES_PER_SNAPSHOT` log entries, so that a start has less to fold.

Snapshots only save time: if one cannot be saved, the supervisor logs that and tries again, and nothing stops.
"""

import asyncio
from collections.abc import Callable
from time import thread_time

from bot.log.history import StoredSnapshot
from bot.log.ledger import Ledger
from bot.state.model import State

ENTRIES_PER_SNAPSHOT = 10_000
"""The number of new entries after which the state is saved."""
CHECK_INTERVAL_SECONDS = 10.0
"""The time between two checks of how far the log has grown."""
SKIPPED_CHECKS_PER_CPU_SECOND = 20
"""How many checks are skipped for each second of CPU that a snapshot took.

Saving a snapshot delays requests, so it gets only 0.5 % of the time.
"""


class SnapshotSaver:
    """Saves a snapshot of the state to the ledger from time to time."""

    def __init__(
        self, ledger: Ledger, state: Callable[[], State], snapshot_of: Callable[[State], StoredSnapshot]
    ) -> None:
        self._ledger = ledger
        self._state = state
        self._build_snapshot = snapshot_of
        self._saved_index = state().applied_index
        self._cpu_seconds = 0.0
        self.fault: str | None = None

    async def run(self) -> None:
        while True:
            await asyncio.sleep(CHECK_INTERVAL_SECONDS)
            if self._state().applied_index - self._saved_index >= ENTRIES_PER_SNAPSHOT:
                await self.save()
                await asyncio.sleep(CHECK_INTERVAL_SECONDS * SKIPPED_CHECKS_PER_CPU_SECOND * self._cpu_seconds)

    async def save(self) -> None:
        """Save a snapshot of the state if it has changed since the last one. Raises Outage."""
        state = self._state()
        if state.applied_index > self._saved_index:
            await asyncio.to_thread(self._write_snapshot, state)
            self._saved_index = state.applied_index
            self.fault = None

    def _write_snapshot(self, state: State) -> None:
        """Build and store a snapshot of ``state``, and note how much CPU time that took."""
        start = thread_time()
        self._ledger.save_snapshot(self._build_snapshot(state))
        self._cpu_seconds = thread_time() - start
