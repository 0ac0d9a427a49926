from collections.abc import AsyncIterator, Callable, Iterator
from pathlib import Path

import pytest

from bot.messaging.bus.port import Bus
from bot.messaging.bus.redis import RedisBus
from bot.messaging.bus.sqlite import SqliteBus
from tests.messaging.redis_servers import RedisServer, run_redis_cluster
from tests.messaging.redis_servers import redis_server as redis_server


@pytest.fixture
def anyio_backend() -> str:
    return "asyncio"


@pytest.fixture(scope="package")
def one_redis() -> Iterator[list[RedisServer]]:
    with RedisServer() as server:
        yield [server]


@pytest.fixture(scope="package")
def redis_cluster() -> Iterator[list[RedisServer]]:
    with run_redis_cluster() as nodes:
        yield nodes


@pytest.fixture
async def connect() -> AsyncIterator[Callable[[str], RedisBus]]:
    """Yield a function that creates a Redis bus for a URL. The buses are closed after the test.

    They have a long socket timeout, for slow machines, unless the URL sets its own.
    """
    created_buses: list[RedisBus] = []

    def create_bus(url: str) -> RedisBus:
        created_buses.append(RedisBus(f"{url}{'&' if '?' in url else '?'}socket_timeout=3600"))
        return created_buses[-1]

    yield create_bus
    for redis_bus in created_buses:
        await redis_bus.close()


@pytest.fixture(params=["memory", "sqlite", "one_redis", "redis_cluster"])
async def buses(
    request: pytest.FixtureRequest, tmp_path: Path, connect: Callable[[str], RedisBus]
) -> AsyncIterator[list[Bus]]:
    """Yield two connections to the same empty bus, once for each kind of bus."""
    connections: list[Bus]
    if request.param == "memory":
        connections = [SqliteBus()] * 2
    elif request.param == "sqlite":
        connections = [SqliteBus(tmp_path / "bus"), SqliteBus(tmp_path / "bus")]
    else:
        nodes = request.getfixturevalue(request.param)
        for node in nodes:
            node.flush()
        connections = [connect(nodes[0].url), connect(nodes[-1].url)]
    yield connections
    for connection in connections:
        await connection.close()


@pytest.fixture
def bus(buses: list[Bus]) -> Bus:
    return buses[0]
