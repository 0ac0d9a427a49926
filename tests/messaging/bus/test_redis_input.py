"""Wrong settings, and what other programs do to the keys of ecos."""

import asyncio
import subprocess
from collections.abc import Awaitable
from pathlib import Path
from traceback import format_exception

import pytest

from bot.errors import Misconfigured, Outage
from bot.messaging.bus.port import MAX_MESSAGE_BYTES
from bot.messaging.bus.redis import RedisBus
from bot.vocabulary import Instant
from tests.messaging.bus.numbered import (
    NOTHING_KEPT,
    TOPIC,
    Connect,
    fill,
    messages,
    take,
)
from tests.messaging.redis_servers import RedisServer, free_port

pytestmark = pytest.mark.anyio

ACL = (
    "~ecosystem_events* ~{ecosystem_events*}:last ~ecos:queue:* +info +select +cluster|slots +eval +time +exists +del "
    "+get +set +hmget +hset +xadd +xrange +xinfo +xgroup|create +xreadgroup +xack +xpending +xtrim"
)


async def refused(bus: RedisBus, advice: str) -> None:
    for kind, call in (
        (Misconfigured, bus.check_connection),
        (Outage, lambda: bus.load_queue("q")),
    ):
        with pytest.raises(kind, match=f"ECOS_REDIS_URL.*{advice}") as raised:
            await call()
        assert "s3cret" not in "".join(format_exception(raised.value))


async def test_the_keys_are_those_that_others_read(
    redis_server: RedisServer, connect: Connect
) -> None:
    bus = connect(redis_server.url)
    await fill(bus, 1)
    await bus.compare_and_swap_queue("q", b"", b"[]")

    assert set(redis_server.call("KEYS", "*")) == {
        b"ecosystem_events",
        b"{ecosystem_events}:last",
        b"ecos:queue:q",
    }
    assert redis_server.call("XRANGE", TOPIC, "-", "+")[0][1] == [b"event", b"1"]


async def test_foreign_entries_come_with_a_fault(
    redis_server: RedisServer, connect: Connect
) -> None:
    bus = connect(redis_server.url)
    await fill(bus, 1)
    redis_server.call("XADD", TOPIC, "*", b"\xff", "event")
    redis_server.call("XADD", TOPIC, "*", "event", bytes(MAX_MESSAGE_BYTES + 1))
    redis_server.call("XADD", TOPIC, "*", "event", bytes(5_000_000))
    await fill(bus, 2)
    redis_server.call("XDEL", TOPIC, (await bus.receive(TOPIC, "g", 0))[0].position)
    deliveries = await bus.receive(TOPIC, "g", 0)

    assert [(one.body, one.fault) for one in deliveries] == [
        (b"", "it was deleted"),
        (b"", "it has no field `event`"),
        (b"", "it has 65537 bytes, more than 65536"),
        (b"", "it has 5000000 bytes, more than 65536"),
        (b"2", None),
    ]
    await bus.acknowledge(TOPIC, "g", deliveries)
    assert await take(bus) == []


async def test_readers_may_delete_entries(redis_server: RedisServer, connect: Connect) -> None:
    bus = connect(redis_server.url)
    await fill(bus, 3)
    redis_server.call("XDEL", TOPIC, (await bus.receive(TOPIC, "g", 0))[-1].position)
    assert await bus.get_last_id(TOPIC) == "3"
    redis_server.call("XTRIM", TOPIC, "MAXLEN", 0)
    assert await bus.get_last_id(TOPIC) == "3"


async def test_trimming_respects_the_groups_of_others(
    redis_server: RedisServer, connect: Connect
) -> None:
    bus = connect(redis_server.url)
    await fill(bus, 4)
    redis_server.call("XGROUP", "CREATE", TOPIC, "theirs", 0)
    await bus.trim_topic(TOPIC, NOTHING_KEPT)
    read = redis_server.call("XREADGROUP", "GROUP", "theirs", "x", "STREAMS", TOPIC, ">")[0][1]
    redis_server.call("XACK", TOPIC, "theirs", read[0][0], read[2][0])
    await bus.trim_topic(TOPIC, NOTHING_KEPT)

    assert await take(bus) == [2, 3, 4]


async def test_a_redis_whose_clock_is_ahead_trims_nothing_early(redis_server: RedisServer) -> None:
    """For ecos it is 1970, so by its clock no message is old."""
    bus = RedisBus(f"{redis_server.url}?socket_timeout=3600", lambda: Instant(0))
    await fill(bus, 2)
    await bus.trim_topic(TOPIC, NOTHING_KEPT)
    await bus.close()

    assert redis_server.call("XLEN", TOPIC) == 2


async def test_a_key_of_another_type_is_named_and_kept(
    redis_server: RedisServer, connect: Connect
) -> None:
    bus = connect(redis_server.url)
    uses: dict[str, list[Awaitable[object]]] = {
        TOPIC: [bus.get_last_id(TOPIC), take(bus), bus.trim_topic(TOPIC)],
        f"{{{TOPIC}}}:last": [bus.publish(TOPIC, None, messages(1))],
        "ecos:queue:q": [bus.load_queue("q"), bus.compare_and_swap_queue("q", b"", b"x")],
    }
    for key, calls in uses.items():
        redis_server.call("LPUSH", key, "theirs")
        for call in calls:
            with pytest.raises(Outage, match=f"{key}.*delete it"):
                await call
        assert redis_server.call("LPOP", key) == b"theirs"


async def test_a_full_redis_can_still_be_read_and_trimmed(
    redis_server: RedisServer, connect: Connect
) -> None:
    bus = connect(redis_server.url)
    await fill(bus, 1)
    redis_server.call("CONFIG", "SET", "maxmemory", 1)
    with pytest.raises(Outage, match="raise its maxmemory"):
        await fill(bus, 2)

    assert await take(bus) == [1]
    await bus.trim_topic(TOPIC, NOTHING_KEPT)
    assert redis_server.call("XLEN", TOPIC) == 0


@pytest.mark.parametrize("denied", ["-eval", "-hset", "-xadd", "-xinfo", "resetkeys"])
async def test_the_permissions_that_ecos_needs(
    redis_server: RedisServer, connect: Connect, denied: str
) -> None:
    redis_server.call("ACL", "SETUSER", "ecos", "on", ">s3cret", *ACL.split(), denied)
    bus = connect(f"redis://ecos:s3cret@127.0.0.1:{redis_server.port}/1")
    with pytest.raises(Outage, match="ACL SETUSER"):
        await fill(bus, 2)
    redis_server.call("ACL", "SETUSER", "ecos", *ACL.split())

    await fill(bus, 2)
    assert await take(bus, confirmed=1) == [1, 2]
    await bus.trim_topic(TOPIC)
    assert await bus.get_last_id(TOPIC) == "2"
    assert await bus.compare_and_swap_queue("q", b"", b"x")
    await bus.delete_topic(TOPIC)


async def test_passwords(redis_server: RedisServer, connect: Connect) -> None:
    await refused(connect(redis_server.url.replace("//", "//:s3cret@")), "the password")
    with RedisServer(password="s3cret/@#é") as server:
        assert (await connect(server.url).check_connection()).startswith("Redis ")
        for login in ("", ":s3cret@", "nobody:s3cret@"):
            await refused(connect(f"redis://{login}127.0.0.1:{server.port}"), "the password")


@pytest.mark.parametrize(
    ("url", "advice"),
    [
        ("http://{}", "malformed"),
        ("redis://:s3cret#x@{}", "malformed"),
        ("redis://{}/first", "malformed"),
        ("redis://{}/99", "database number"),
        ("redis://{}?db=s3cret", "malformed"),
        ("redis://{}?s3cret", "unknown option"),
        ("redis://{}?decode_responses=1", "unknown option"),
        ("redis://{}?socket_timeout=0", "positive"),
        ("rediss://{}?ssl_cert_reqs=no", "ssl_cert_reqs"),
        ("rediss://{}?ssl_ca_certs=missing", "ssl_ca_certs"),
        ("unix://", "malformed"),
    ],
)
async def test_a_wrong_url(
    one_redis: list[RedisServer], connect: Connect, url: str, advice: str
) -> None:
    await refused(connect(url.format(f"127.0.0.1:{one_redis[0].port}")), advice)


async def test_a_cluster_is_detected(redis_cluster: list[RedisServer], connect: Connect) -> None:
    assert (await connect(redis_cluster[0].url).check_connection()).endswith(", cluster")
    await refused(connect(f"{redis_cluster[0].url}/1"), "a cluster has only 0")


@pytest.mark.parametrize(
    ("answer", "advice"),
    [
        (b"HTTP/1.1 400 Bad Request: s3cret", "not a Redis"),
        (b"* OK IMAP ready", "not a Redis"),
        (b"+OK\r\n+OK", "not a Redis"),
        (b"-WRONGPASS s3cret", "the password"),
        (b"+OK\r\n+redis_version:6.2.6", "6.2.6: use 7.0"),
        (b"+OK\r\n+redis_version:7.0.0 redis_mode:sentinel", "name the primary"),
    ],
)
async def test_another_kind_of_server(connect: Connect, answer: bytes, advice: str) -> None:
    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        for line in answer.splitlines():
            await reader.read(1024)
            writer.write(line + b"\r\n")
        writer.close()

    async with await asyncio.start_server(serve, "127.0.0.1", 0) as server:
        port = server.sockets[0].getsockname()[1]
        await refused(connect(f"redis://:s3cret@127.0.0.1:{port}"), advice)


@pytest.fixture
def certificate(tmp_path: Path) -> str:
    """A file with a self-signed certificate and its key."""
    command = "openssl req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
    (tmp_path / "pem").write_bytes(subprocess.check_output(command.split()))
    return str(tmp_path / "pem")


@pytest.mark.long
async def test_tls_verifies_the_server(connect: Connect, certificate: str) -> None:
    port, files = str(free_port()), ("--tls-cert-file", certificate, "--tls-key-file", certificate)
    with RedisServer("--tls-port", port, "--tls-auth-clients", "no", *files):
        await refused(connect(f"rediss://127.0.0.1:{port}"), "ssl_ca_certs")
        with pytest.raises(Outage, match="needs TLS"):
            await connect(f"redis://127.0.0.1:{port}").check_connection()
        bus = connect(f"rediss://127.0.0.1:{port}?ssl_ca_certs={certificate}")
        await fill(bus, 1)
        assert await take(bus) == [1]
