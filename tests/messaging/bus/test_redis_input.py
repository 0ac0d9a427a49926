"""Tests the Redis bus with wrong settings, and with other programs that change the keys of ecos."""

import asyncio
import subprocess
from collections.abc import Awaitable
from pathlib import Path
from traceback import format_exception

import pytest

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import Instant
from bot.messaging.bus.port import MAX_MESSAGE_BYTES
from bot.messaging.bus.redis import RedisBus
from tests.messaging.bus.numbered import (
    NO_RETENTION,
    TOPIC,
    RedisBusFactory,
    make_messages,
    publish_up_to,
    receive_and_confirm,
)
from tests.messaging.redis_servers import RedisServer, find_free_port

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

ACL = (
    "~ecosystem_events* ~{ecosystem_events*}:last ~ecos:queue:* +info +select +cluster|slots +eval +time +exists +del "
    "+get +set +hmget +hset +xadd +xrange +xinfo +xgroup|create +xreadgroup +xack +xpending +xtrim"
)


async def assert_refused_with_advice(bus: RedisBus, advice: str) -> None:
    for kind, call in ((Misconfigured, bus.check_connection), (Outage, lambda: bus.load_queue("q"))):
        with pytest.raises(kind, match=f"ECOS_REDIS_URL.*{advice}") as raised:
            await call()
        assert "s3cret" not in "".join(format_exception(raised.value))


async def test_redis_bus_uses_the_key_and_field_names_expected_by_external_readers(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    bus = connect(redis_server.url)
    await publish_up_to(bus, 1)
    await bus.compare_and_swap_queue("q", b"", b"[]")

    assert set(redis_server.call("KEYS", "*")) == {b"ecosystem_events", b"{ecosystem_events}:last", b"ecos:queue:q"}
    assert redis_server.call("XRANGE", TOPIC, "-", "+")[0][1] == [b"event", b"1"]


async def test_malformed_oversized_or_deleted_stream_entries_are_delivered_with_a_fault(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    bus = connect(redis_server.url)
    await publish_up_to(bus, 1)
    redis_server.call("XADD", TOPIC, "*", b"\xff", "event")
    redis_server.call("XADD", TOPIC, "*", "event", bytes(MAX_MESSAGE_BYTES + 1))
    redis_server.call("XADD", TOPIC, "*", "event", bytes(5_000_000))
    await publish_up_to(bus, 2)
    redis_server.call("XDEL", TOPIC, (await bus.receive(TOPIC, "g", 0))[0].position)
    deliveries = await bus.receive(TOPIC, "g", 0)

    assert [(delivery.body, delivery.fault) for delivery in deliveries] == [
        (b"", "it was deleted"),
        (b"", "it has no field `event`"),
        (b"", "it has 65537 bytes, more than 65536"),
        (b"", "it has 5000000 bytes, more than 65536"),
        (b"2", None),
    ]
    await bus.acknowledge(TOPIC, "g", deliveries)
    assert await receive_and_confirm(bus) == []


async def test_last_message_id_survives_deletion_of_stream_entries_by_other_programs(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    bus = connect(redis_server.url)
    await publish_up_to(bus, 3)
    redis_server.call("XDEL", TOPIC, (await bus.receive(TOPIC, "g", 0))[-1].position)
    assert await bus.get_last_id(TOPIC) == "3"
    redis_server.call("XTRIM", TOPIC, "MAXLEN", 0)
    assert await bus.get_last_id(TOPIC) == "3"


async def test_trimming_keeps_messages_unacknowledged_by_external_consumer_groups(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    bus = connect(redis_server.url)
    await publish_up_to(bus, 4)
    redis_server.call("XGROUP", "CREATE", TOPIC, "theirs", 0)
    await bus.trim_topic(TOPIC, NO_RETENTION)
    read = redis_server.call("XREADGROUP", "GROUP", "theirs", "x", "STREAMS", TOPIC, ">")[0][1]
    redis_server.call("XACK", TOPIC, "theirs", read[0][0], read[2][0])
    await bus.trim_topic(TOPIC, NO_RETENTION)

    assert await receive_and_confirm(bus) == [2, 3, 4]


async def test_trimming_removes_nothing_early_when_the_redis_clock_is_ahead(redis_server: RedisServer) -> None:
    """For ecos it is 1970, so by its clock no message is old."""
    bus = RedisBus(f"{redis_server.url}?socket_timeout=3600", lambda: Instant(0))
    await publish_up_to(bus, 2)
    await bus.trim_topic(TOPIC, NO_RETENTION)
    await bus.close()

    assert redis_server.call("XLEN", TOPIC) == 2


async def test_redis_key_of_the_wrong_type_is_named_in_the_error_and_left_unchanged(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    bus = connect(redis_server.url)
    uses: dict[str, list[Awaitable[object]]] = {
        TOPIC: [bus.get_last_id(TOPIC), receive_and_confirm(bus), bus.trim_topic(TOPIC)],
        f"{{{TOPIC}}}:last": [bus.publish(TOPIC, None, make_messages(1))],
        "ecos:queue:q": [bus.load_queue("q"), bus.compare_and_swap_queue("q", b"", b"x")],
    }
    for key, calls in uses.items():
        redis_server.call("LPUSH", key, "theirs")
        for call in calls:
            with pytest.raises(Outage, match=f"{key}.*delete it"):
                await call
        assert redis_server.call("LPOP", key) == b"theirs"


async def test_redis_at_maxmemory_refuses_publishing_but_can_still_be_read_and_trimmed(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    bus = connect(redis_server.url)
    await publish_up_to(bus, 1)
    redis_server.call("CONFIG", "SET", "maxmemory", 1)
    with pytest.raises(Outage, match="raise its maxmemory"):
        await publish_up_to(bus, 2)

    assert await receive_and_confirm(bus) == [1]
    await bus.trim_topic(TOPIC, NO_RETENTION)
    assert redis_server.call("XLEN", TOPIC) == 0


@pytest.mark.parametrize("denied", ["-eval", "-hset", "-xadd", "-xinfo", "resetkeys"])
async def test_missing_redis_acl_permission_is_explained_and_the_full_acl_suffices(
    redis_server: RedisServer, connect: RedisBusFactory, denied: str
) -> None:
    redis_server.call("ACL", "SETUSER", "ecos", "on", ">s3cret", *ACL.split(), denied)
    bus = connect(f"redis://ecos:s3cret@127.0.0.1:{redis_server.port}/1")
    with pytest.raises(Outage, match="ACL SETUSER"):
        await publish_up_to(bus, 2)
    redis_server.call("ACL", "SETUSER", "ecos", *ACL.split())

    await publish_up_to(bus, 2)
    assert await receive_and_confirm(bus, confirmed=1) == [1, 2]
    await bus.trim_topic(TOPIC)
    assert await bus.get_last_id(TOPIC) == "2"
    assert await bus.compare_and_swap_queue("q", b"", b"x")
    await bus.delete_topic(TOPIC)


async def test_correct_redis_password_connects_and_wrong_password_is_refused_without_leaking(
    redis_server: RedisServer, connect: RedisBusFactory
) -> None:
    await assert_refused_with_advice(connect(redis_server.url.replace("//", "//:s3cret@")), "the password")
    with RedisServer(password="s3cret/@#é") as server:
        assert (await connect(server.url).check_connection()).startswith("Redis ")
        for login in ("", ":s3cret@", "nobody:s3cret@"):
            await assert_refused_with_advice(connect(f"redis://{login}127.0.0.1:{server.port}"), "the password")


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
async def test_invalid_redis_url_is_refused_with_advice(
    one_redis: list[RedisServer], connect: RedisBusFactory, url: str, advice: str
) -> None:
    await assert_refused_with_advice(connect(url.format(f"127.0.0.1:{one_redis[0].port}")), advice)


async def test_redis_cluster_is_detected_and_a_nonzero_database_number_is_refused(
    redis_cluster: list[RedisServer], connect: RedisBusFactory
) -> None:
    assert (await connect(redis_cluster[0].url).check_connection()).endswith(", cluster")
    await assert_refused_with_advice(connect(f"{redis_cluster[0].url}/1"), "a cluster has only 0")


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
async def test_non_redis_outdated_or_sentinel_server_is_refused_with_advice(
    connect: RedisBusFactory, answer: bytes, advice: str
) -> None:
    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        for line in answer.splitlines():
            await reader.read(1024)
            writer.write(line + b"\r\n")
        writer.close()

    async with await asyncio.start_server(serve, "127.0.0.1", 0) as server:
        port = server.sockets[0].getsockname()[1]
        await assert_refused_with_advice(connect(f"redis://:s3cret@127.0.0.1:{port}"), advice)


@pytest.fixture
def certificate(tmp_path: Path) -> str:
    """A file with a self-signed certificate and its key."""
    command = "openssl req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
    (tmp_path / "pem").write_bytes(subprocess.check_output(command.split()))
    return str(tmp_path / "pem")


async def test_redis_tls_connection_requires_a_trusted_server_certificate(
    connect: RedisBusFactory, certificate: str
) -> None:
    port, files = (str(find_free_port()), ("--tls-cert-file", certificate, "--tls-key-file", certificate))
    with RedisServer("--tls-port", port, "--tls-auth-clients", "no", *files):
        await assert_refused_with_advice(connect(f"rediss://127.0.0.1:{port}"), "ssl_ca_certs")
        with pytest.raises(Outage, match="needs TLS"):
            await connect(f"redis://127.0.0.1:{port}").check_connection()
        bus = connect(f"rediss://127.0.0.1:{port}?ssl_ca_certs={certificate}")
        await publish_up_to(bus, 1)
        assert await receive_and_confirm(bus) == [1]
