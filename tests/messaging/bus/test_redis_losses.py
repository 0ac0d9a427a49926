"""Redis is killed, flushed and failed over: readers may get a message twice, but miss none."""

import asyncio
import signal
from contextlib import suppress

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant
from bot.messaging.bus.port import Bus
from bot.messaging.bus.queue import JobQueue, QueuedJob
from tests.messaging.bus.numbered import (
    ENDLESS_WAIT,
    TOPIC,
    RedisBusFactory,
    make_messages,
    parse_numbers,
    publish_up_to,
    receive_and_confirm,
    start_blocked_reader,
)
from tests.messaging.redis_servers import RedisServer, run_redis_cluster

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_killed_redis_is_an_outage_and_messages_can_be_republished_after_restart(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    bus = connect(redis_server.url)
    await publish_up_to(bus, 2)
    await receive_and_confirm(bus)
    reader = await start_blocked_reader(bus, redis_server)
    redis_server.kill()
    for call in (reader, bus.check_connection(), publish_up_to(bus, 3)):
        with pytest.raises(Outage, match=r"ECOS_REDIS_URL.*check that Redis runs"):
            await call
    redis_server.start()

    assert not await bus.publish(TOPIC, "2", make_messages(3))
    await publish_up_to(bus, 3)
    assert await receive_and_confirm(bus) == [1, 2, 3]


async def test_redis_flush_invalidates_job_leases_and_restarts_readers_from_the_first_message(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    bus = connect(redis_server.url)
    queue = JobQueue(bus, "q", lambda: Instant(0))
    await queue.put(QueuedJob("a", "a"))
    job = await queue.claim("w")
    await publish_up_to(bus, 2)
    old = await bus.receive(TOPIC, "g", 0)
    redis_server.flush()
    await bus.acknowledge(TOPIC, "g", old)
    reader = await start_blocked_reader(bus, redis_server)
    redis_server.flush()
    await publish_up_to(bus, 3)
    await queue.put(QueuedJob("a", "a"))

    assert parse_numbers(await reader)[0] == 1
    assert await receive_and_confirm(bus) + await receive_and_confirm(bus) == [1, 2, 3]
    assert job
    assert await queue.claim("w")
    assert await queue.renew_lease(job.lease) is None


@pytest.mark.parametrize("foreign", [None, 0, 5])
async def test_deleting_only_the_redis_stream_key_resets_the_last_message_id(
    redis_server: RedisServer, connect: RedisBusFactory, foreign: int | None
) -> None:
    bus = connect(redis_server.url)
    await publish_up_to(bus, 2)
    redis_server.call("DEL", TOPIC)
    await asyncio.sleep(0.002)  # ids count milliseconds
    if foreign is not None:
        await receive_and_confirm(bus)
        for _ in range(foreign):
            redis_server.call("XADD", TOPIC, "*", "other", "x")

    assert not await bus.publish(TOPIC, "2", make_messages(3))
    assert await bus.get_last_id(TOPIC) is None


async def test_message_delivered_to_a_broken_connection_is_redelivered_before_newer_messages(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    """Redis gives 1 to a connection whose reader is gone, and 2 to the new one."""
    bus = connect(redis_server.url)
    _, broken = await asyncio.open_connection("127.0.0.1", redis_server.port)
    await receive_and_confirm(bus)
    broken.write(f"XREADGROUP GROUP g ecos COUNT 1 BLOCK 0 STREAMS {TOPIC} >\r\n".encode())
    redis_server.until(lambda: b"flags=b" in redis_server.call("CLIENT", "LIST"))
    reader = await start_blocked_reader(bus, redis_server)
    await publish_up_to(bus, 2)
    broken.close()

    assert parse_numbers(await reader) == [1, 2]


async def test_unresponsive_redis_times_out_with_an_outage(redis_server: RedisServer, connect: RedisBusFactory) -> None:
    bus = connect(f"{redis_server.url}?socket_timeout=0.05")
    with suppress(Outage):
        await bus.check_connection()
    redis_server.process.send_signal(signal.SIGSTOP)
    for call in (bus.receive(TOPIC, "g", ENDLESS_WAIT), bus.check_connection()):
        with pytest.raises(Outage, match="no answer in time"):
            await call


async def test_bus_reconnects_without_error_after_redis_closes_an_idle_connection(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    bus = connect(redis_server.url)
    await publish_up_to(bus, 1)
    redis_server.call("CLIENT", "KILL", "TYPE", "normal")
    await connect(redis_server.url).check_connection()

    assert await receive_and_confirm(bus) == [1]


async def make_replica_lag(bus: Bus, primary: RedisServer, replica: RedisServer) -> None:
    """Make the Redis replica lag behind its primary.

    The replica has the messages 1 to 3, with 1 confirmed. Only the primary has 4 and 5, and knows that 2 is
    confirmed.
    """
    await publish_up_to(bus, 3)
    await receive_and_confirm(bus, confirmed=1)
    primary.call("SET", f"{{{TOPIC}}}:marker", "")
    replica.until(lambda: b"link_status:up" in replica.call("INFO") and replica.call("DBSIZE") == 3)
    replica.call("CONFIG", "SET", "masterauth", "wrong")
    primary.call("CLIENT", "KILL", "TYPE", "replica")
    await publish_up_to(bus, 5)
    await receive_and_confirm(bus, confirmed=1)


async def assert_recovers_without_gap(bus: Bus) -> None:
    assert not await bus.publish(TOPIC, "5", make_messages(6))
    assert await bus.get_last_id(TOPIC) == "3"
    await publish_up_to(bus, 6)
    assert await receive_and_confirm(bus) + await receive_and_confirm(bus) == [2, 3, 4, 5, 6]


async def test_redis_failover_with_lost_writes_leaves_no_gap_in_messages(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    address = redis_server.folder / "primary"  # it moves, as a host name would
    address.symlink_to(redis_server.socket)
    bus, reader = connect(f"unix://{address}"), connect(f"unix://{address}")
    await reader.check_connection()
    with RedisServer("--replicaof", "127.0.0.1", str(redis_server.port)) as replica:
        await make_replica_lag(bus, redis_server, replica)
        replica.call("REPLICAOF", "NO", "ONE")
        redis_server.call("CONFIG", "SET", "masterauth", "wrong")  # so it keeps its outdated data
        redis_server.call("REPLICAOF", "127.0.0.1", replica.port)
        for call in (bus.get_last_id(TOPIC), reader.load_queue("q"), bus.check_connection()):
            with pytest.raises(Outage, match="name the primary"):
                await call
        address.unlink()
        address.symlink_to(replica.socket)
        await assert_recovers_without_gap(bus)


@pytest.mark.long
async def test_bus_recovers_when_the_redis_cluster_node_in_the_url_fails_over(connect: RedisBusFactory) -> None:
    with run_redis_cluster(spare=1) as (*primaries, replica):
        primary = primaries.pop(replica.call("CLUSTER", "KEYSLOT", TOPIC) * 3 // 16_384)
        replica.call("CLUSTER", "REPLICATE", primary.call("CLUSTER", "MYID"))
        bus = connect(primary.url)
        await make_replica_lag(bus, primary, replica)
        primary.kill()
        with pytest.raises(Outage):
            await bus.get_last_id(TOPIC)
        replica.call("CLUSTER", "FAILOVER", "TAKEOVER")
        replica.until(
            lambda: all(
                primary.port not in [shard[2][1] for shard in node.call("CLUSTER", "SLOTS")] for node in primaries
            )
        )
        await assert_recovers_without_gap(bus)


@pytest.mark.long
async def test_bus_follows_a_topic_migrated_to_another_redis_cluster_node(connect: RedisBusFactory) -> None:
    with run_redis_cluster(primaries=2) as nodes:
        slot = nodes[0].call("CLUSTER", "KEYSLOT", TOPIC)
        old, new = nodes if slot < 8_192 else nodes[::-1]
        bus = connect(old.url)
        await publish_up_to(bus, 2)
        await receive_and_confirm(bus, confirmed=1)
        new.call("CLUSTER", "SETSLOT", slot, "IMPORTING", old.call("CLUSTER", "MYID"))
        old.call("CLUSTER", "SETSLOT", slot, "MIGRATING", new.call("CLUSTER", "MYID"))
        for key in (TOPIC, f"{{{TOPIC}}}:last"):
            old.call("MIGRATE", "127.0.0.1", new.port, key, 0, ENDLESS_WAIT)
            with pytest.raises(Outage, match="--cluster check"):
                await connect(old.url).get_last_id(TOPIC)
        for node in (new, old):
            node.call("CLUSTER", "SETSLOT", slot, "NODE", new.call("CLUSTER", "MYID"))

        assert await bus.publish(TOPIC, "2", make_messages(3))
        assert await receive_and_confirm(bus) + await receive_and_confirm(bus) == [2, 3]


@pytest.mark.long
async def test_reader_misses_no_message_across_repeated_redis_kills_and_flushes(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    bus, end, seen = connect(redis_server.url), 60, [0]

    async def write() -> None:
        while seen[-1] < end:
            with suppress(Outage):
                last = await bus.get_last_id(TOPIC)
                await bus.publish(TOPIC, last, make_messages(int(last or 0) + 1))

    writers = asyncio.gather(write(), write())
    while seen[-1] < end:
        with suppress(Outage):
            first = (await bus.receive(TOPIC, "g", ENDLESS_WAIT))[:1]
            (number,) = parse_numbers(first)
            if number not in seen and number % 20 == 5:
                redis_server.kill()
                redis_server.start()
            elif number not in seen and number % 20 == 15:
                redis_server.flush()
            seen.append(number)
            await bus.acknowledge(TOPIC, "g", first)
    await writers

    assert seen.count(1) >= 7
    assert all(seen[n] in {1, seen[n - 1], seen[n - 1] + 1} for n in range(1, len(seen)))
