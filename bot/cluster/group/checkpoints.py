"""Hashes the state at entries that are the same for all members, so that they can compare."""

import asyncio
from collections.abc import Awaitable, Callable

from bot.orchestrator.runtime.recovery import build_snapshot
from bot.record.group import GroupChanged
from bot.record.payload import Payload, TermStarted
from bot.state.model import State
from bot.vocabulary import Index

PERIOD = 600_000
"""The first entry in each span of so many milliseconds is a checkpoint; so is a new term, and a change of the group."""
KEPT = 3
PAUSE = 1.0
"""Seconds between two hashes, at least."""

Digest = Callable[[State], Awaitable[str]]


async def in_thread(state: State) -> str:
    return (await asyncio.to_thread(build_snapshot, state)).state_hash


class Checkpoints:
    def __init__(self, digest: Digest) -> None:
        self.digests: tuple[tuple[Index, str], ...] = ()
        self._digest = digest
        self._due: State | None = None

    def folded(self, before: State, after: State, payload: Payload | None) -> None:
        later = after.recorded_at // PERIOD > before.recorded_at // PERIOD
        if later or isinstance(payload, (TermStarted, GroupChanged)):
            self._due = after

    async def run(self) -> None:
        while True:
            await asyncio.sleep(PAUSE)
            state, self._due = self._due, None
            if state is not None:
                self.digests = (*self.digests, (state.applied, await self._digest(state)))[-KEPT:]
