"""Asks for another primary if this one leaves a cause undecided. The protocol only sees requests that exist."""

import asyncio
from collections.abc import Iterator
from itertools import count

import structlog

from bot.cluster.pbft.engine import Pbft
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.replica import Replica

LOOKS = 10
"""In each period."""
MOST_DOUBLINGS = 5
"""A cause that was overdue is left aside for a period, then for two, and so on: GitHub may fail for every primary."""

log = structlog.get_logger()


async def watch_primary(engine: Pbft, replica: Replica, period: float) -> None:
    """Until it is cancelled. It watches the oldest cause that is not left aside."""
    watched: tuple[str | None, int] = (None, 0)
    since = 0
    # For each overdue cause: the check until which it is ignored, and how often it was overdue.
    aside: dict[str, tuple[int, int]] = {}
    for look in count():
        await asyncio.sleep(period / LOOKS)
        aside = {cause: one for cause, one in aside.items() if cause in replica.inbounds}
        cause = next((one for one in _due(replica) if aside.get(one, (0, 0))[0] <= look), None)
        if watched != (cause, engine.member.view):
            watched, since = (cause, engine.member.view), look
        elif cause is not None and look - since >= LOOKS:
            log.warning("asking for another primary: a cause is overdue", cause=cause)
            times = aside.get(cause, (0, 0))[1]
            aside[cause] = (look + (LOOKS << min(times, MOST_DOUBLINGS)), times + 1)
            engine.suspect()


def _due(replica: Replica) -> Iterator[str]:
    state = replica.state
    for cause, inbound in replica.inbounds.items():
        source = get_inbound_source(inbound)
        suspended = source is not None and state.is_suspended(source.installation)
        if state.waiting[cause].parked is None and not suspended:
            yield cause
