"""Asks for another primary if this one leaves a cause undecided. The protocol only sees requests that exist."""

import asyncio

import structlog

from bot.cluster.pbft.engine import Pbft
from bot.orchestrator.incoming_text import source_of
from bot.replica import Replica

LOOKS = 10
"""In each period."""
MOST_DOUBLINGS = 3
"""If GitHub is down, no primary can decide. Then they change less and less often."""

log = structlog.get_logger()


async def watch_primary(engine: Pbft, replica: Replica, period: float) -> None:
    """Until it is cancelled."""
    watched: tuple[str | None, int] = (None, 0)
    looks = views = 0
    while True:
        await asyncio.sleep(period / LOOKS)
        before, watched = watched, (_oldest(replica), engine.member.view)
        if watched != before:
            looks, views = 0, views + 1 if watched[0] == before[0] else 0
        looks += 1
        if watched[0] is not None and looks == LOOKS << min(views, MOST_DOUBLINGS):
            log.warning("asking for another primary: a cause is overdue", cause=watched[0])
            engine.suspect()


def _oldest(replica: Replica) -> str | None:
    state = replica.state
    for cause, inbound in replica.inbounds.items():
        source = source_of(inbound)
        if state.waiting[cause].parked is None and not (
            source and state.suspended(source.installation)
        ):
            return cause
    return None
