"""Asks for another primary if the current one leaves a cause undecided.

The protocol cannot notice that by itself, since it only sees requests that exist.
"""

import asyncio
from collections.abc import Iterator
from itertools import count

import structlog

from bot.basics.backoff import compute_backoff
from bot.cluster.pbft.engine import PbftEngine
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.replica.assembly import Replica

CHECKS_PER_PERIOD = 10
"""How often the watchdog looks at the oldest cause in each period."""
MAX_BACKOFF_CHECKS = 32 * CHECKS_PER_PERIOD
"""The longest backoff for an overdue cause, counted in checks.

A cause that was overdue is ignored for one period, then for two, and so on, since GitHub may fail for every
primary.
"""

log = structlog.get_logger()


async def watch_primary(engine: PbftEngine, replica: Replica, period_seconds: float) -> None:
    """Ask for a view change whenever the primary leaves a cause undecided for ``period_seconds``.

    It watches the oldest cause that is not in its backoff, and runs until it is cancelled.
    """
    watched: tuple[str | None, int] = (None, 0)
    watched_since = 0
    # For each overdue cause: the check until which it is ignored, and how often it was overdue.
    backoffs: dict[str, tuple[int, int]] = {}
    for check_number in count():
        await asyncio.sleep(period_seconds / CHECKS_PER_PERIOD)
        backoffs = {cause: backoff for cause, backoff in backoffs.items() if cause in replica.inbounds}
        cause = next(
            (
                candidate
                for candidate in _iter_decidable_causes(replica)
                if backoffs.get(candidate, (0, 0))[0] <= check_number
            ),
            None,
        )
        if watched != (cause, engine.member.view):
            watched, watched_since = (cause, engine.member.view), check_number
        elif cause is not None and check_number - watched_since >= CHECKS_PER_PERIOD:
            log.warning("asking for another primary: a cause is overdue", cause=cause)
            overdue_count = backoffs.get(cause, (0, 0))[1]
            skipped_checks = compute_backoff(CHECKS_PER_PERIOD, overdue_count, MAX_BACKOFF_CHECKS)
            backoffs[cause] = (check_number + skipped_checks, overdue_count + 1)
            engine.request_view_change()


def _iter_decidable_causes(replica: Replica) -> Iterator[str]:
    """Yield the waiting causes, except those that are parked or whose installation is suspended."""
    state = replica.state
    for cause, inbound in replica.inbounds.items():
        source = get_inbound_source(inbound)
        suspended = source is not None and state.is_suspended(source.installation)
        if state.waiting_causes[cause].parked is None and not suspended:
            yield cause
