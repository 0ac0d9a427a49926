"""Saves a snapshot of the state when the log has grown by :data:`EVERY` entries, so that a start has less to fold.

Snapshots only save time: if one cannot be saved, a warning is logged and nothing stops.
"""

import asyncio
from collections.abc import Callable
from contextlib import suppress

import structlog

from bot.cluster.history import Snapshot
from bot.cluster.ledger import Ledger
from bot.errors import Outage
from bot.state.model import State
from bot.tasks import wait_for

log = structlog.get_logger()

EVERY = 10_000
"""Entries after which the state is saved."""
PAUSE = 10.0
"""Seconds between two checks of how far the log has grown."""


async def keep_snapshots(
    ledger: Ledger,
    state: Callable[[], State],
    snapshot_of: Callable[[State], Snapshot | None],
    ending: asyncio.Event,
) -> None:
    """Run until ``ending`` is set, then save once more."""
    saved = state().applied
    while not ending.is_set():
        with suppress(TimeoutError):
            await wait_for(ending.wait(), PAUSE)
        now = state()
        grown = now.applied - saved
        if grown >= EVERY or (ending.is_set() and grown > 0):
            saved = now.applied
            await asyncio.to_thread(_save, ledger, now, snapshot_of)


def _save(ledger: Ledger, state: State, snapshot_of: Callable[[State], Snapshot | None]) -> None:
    try:
        if (snapshot := snapshot_of(state)) is not None:
            ledger.save_snapshot(snapshot)
    except Outage as outage:
        log.warning("no snapshot was kept", reason=str(outage))
