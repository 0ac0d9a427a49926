"""Hashes the state at log entries that are the same for all members, so that the members can compare their states."""

import asyncio

from bot.basics.vocabulary import Index
from bot.orchestrator.runtime.recovery import build_snapshot
from bot.record.group import ReplicaGroupChanged
from bot.record.payload import Payload, TermStarted
from bot.state.model import State

CHECKPOINT_PERIOD_MS = 600_000
"""The first entry in each span of this length is a checkpoint. So is a new term, and a change of the group."""
MAX_KEPT_DIGESTS = 3
MIN_HASH_INTERVAL_SECONDS = 1.0
"""The shortest time between two hashes of the state."""


class StateCheckpoints:
    """Keeps the hashes of the state at the latest checkpoints."""

    def __init__(self) -> None:
        self.digests: tuple[tuple[Index, str], ...] = ()
        """The index and the state hash of each kept checkpoint, the oldest first."""
        self._state_to_hash: State | None = None

    def on_entry_folded(self, before: State, after: State, payload: Payload | None) -> None:
        """Schedule the state ``after`` for hashing if the entry that led to it is a checkpoint."""
        starts_new_period = after.recorded_at // CHECKPOINT_PERIOD_MS > before.recorded_at // CHECKPOINT_PERIOD_MS
        if starts_new_period or isinstance(payload, (TermStarted, ReplicaGroupChanged)):
            self._state_to_hash = after

    async def run(self) -> None:
        """Hash the state of the newest checkpoint whenever there is one, until cancelled."""
        while True:
            await asyncio.sleep(MIN_HASH_INTERVAL_SECONDS)
            state, self._state_to_hash = self._state_to_hash, None
            if state is not None:
                snapshot = await asyncio.to_thread(build_snapshot, state)
                self.digests = (*self.digests, (state.applied_index, snapshot.state_hash))[-MAX_KEPT_DIGESTS:]
