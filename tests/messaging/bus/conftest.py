from collections.abc import AsyncIterator, Callable, Iterator
from pathlib import Path

import pytest

from bot.messaging.bus.port import Bus
from bot.messaging.bus.redis import RedisBus
from bot.messaging.bus.sqlite import SqliteBus
from tests.messaging.redis_servers import RedisServer, cluster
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
    with cluster() as nodes:
        yield nodes


@pytest.fixture
async def connect() -> AsyncIterator[Callable[[str], RedisBus]]:
    """Makes buses that are closed after the test. They wait for a slow machine, unless the URL says otherwise."""
    made: list[RedisBus] = []

    def make(url: str) -> RedisBus:
        made.append(RedisBus(f"{url}{'&' if '?' in url else '?'}socket_timeout=3600"))
        return made[-1]

    yield make
    for one in made:
        await one.close()


@pytest.fixture(params=["memory", "sqlite", "one_redis", "redis_cluster"])
async def buses(
    request: pytest.FixtureRequest, tmp_path: Path, connect: Callable[[str], RedisBus]
) -> AsyncIterator[list[Bus]]:
    """Two connections to one empty bus."""
    both: list[Bus]
    if request.param == "memory":
        both = [SqliteBus()] * 2
    elif request.param == "sqlite":
        both = [SqliteBus(tmp_path / "bus"), SqliteBus(tmp_path / "bus")]
    else:
        nodes = request.getfixturevalue(request.param)
        for node in nodes:
            node.flush()
        both = [connect(nodes[0].url), connect(nodes[-1].url)]
    yield both
    for one in both:
        await one.close()


@pytest.fixture
def bus(buses: list[Bus]) -> Bus:
    return buses[0]
