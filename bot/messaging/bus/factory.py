"""Opens the bus that the settings name."""

from collections.abc import Callable
from importlib.util import find_spec
from pathlib import Path

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import Instant
from bot.config.folder import get_bus_path
from bot.messaging.bus.port import Bus
from bot.messaging.bus.sqlite import SqliteBus
from bot.system.clock import wall_clock


async def open_bus(redis_url: str | None, folder: Path, now: Callable[[], Instant] = wall_clock) -> Bus:
    """Open the bus in Redis if ``redis_url`` is given, and otherwise in a SQLite file in ``folder``.

    Raises Misconfigured for problems that waiting does not solve. A Redis that is down is reported only when
    it is used.
    """
    if redis_url is None:
        return SqliteBus(get_bus_path(folder), now)
    if find_spec("redis") is None:
        raise Misconfigured(
            "ECOS_REDIS_URL is set, but the package redis is missing: "
            "install ecos with the extra `bus` (docs/reference/systems.md#install)"
        )
    from bot.messaging.bus.redis import RedisBus  # noqa: PLC0415 the package is optional

    bus = RedisBus(redis_url, now)
    try:
        await bus.check_connection()
    except Outage:
        pass
    except Misconfigured:
        await bus.close()
        raise
    return bus
