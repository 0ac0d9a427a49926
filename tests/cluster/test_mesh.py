"""Tests the mesh between members: who may connect, how messages are delivered, and the limits on frames and queues."""

import asyncio
import ssl
from collections.abc import Awaitable, Callable
from contextlib import suppress
from pathlib import Path

import pytest
import uvloop

from bot import __version__
from bot.basics.errors import Misconfigured, OperationFailed, Outage, UserMistake
from bot.basics.vocabulary import ReplicaId
from bot.cluster.mesh import mesh as module
from bot.cluster.mesh.certificates import CertificateAuthority
from bot.cluster.mesh.connection import FRAME_HEADER, MAX_SEND_QUEUE_BYTES, FrameKind
from bot.messaging.peers import MAX_MESSAGE_BYTES, MemberIdentity
from tests.cluster.meshes import Meshes, open_meshes, until

pytestmark = pytest.mark.slow

Play = Callable[[Callable[[Meshes], Awaitable[None]]], None]
RAW = ReplicaId("replica-9")
HELLO = f"ecos-{__version__} g replica-9".encode()


@pytest.fixture
def play(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Play:
    monkeypatch.setattr(module, "PING_INTERVAL_SECONDS", 0.01)
    monkeypatch.setattr(module, "MAX_SILENT_TICKS", 10**9)

    async def whole(story: Callable[[Meshes], Awaitable[None]]) -> None:
        async with open_meshes(tmp_path, "a", "b") as group:
            await story(group)

    return lambda story: uvloop.run(whole(story))


async def open_raw_connection(
    group: Meshes, hello: bytes = HELLO, context: ssl.SSLContext | None = None
) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
    """Open a TLS connection to the member ``a`` without a mesh, and send the ``hello`` frame."""
    host, port = group.addresses["a"].split(":")
    context = context or group.issue_credentials("raw").client
    reader, writer = await asyncio.open_connection(host, port, ssl=context)
    writer.write(FRAME_HEADER.pack(len(hello), FrameKind.HELLO, 0, 0) + hello)
    return reader, writer


async def read_until_closed(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> bytes:
    """Return the bytes that arrive until the member closes the connection."""
    read = b""
    with suppress(OSError):
        read = await reader.read()
    writer.transport.abort()
    return read


def test_messages_of_any_size_arrive_in_order_with_their_sender(play: Play) -> None:
    async def story(group: Meshes) -> None:
        a, b = group.all
        heard: list[tuple[MemberIdentity, bytes]] = []
        b.register_message_handler("t", lambda who, body: heard.append((who, body)))
        bodies = [b"", b"x", bytes(range(256)) * 10_000, b"y"]
        assert a.send_message(b.me.replica, "unknown", b"z")
        assert all(a.send_message(b.me.replica, "t", body) for body in bodies)
        assert not a.send_message(b.me.replica, "t", bytes(MAX_MESSAGE_BYTES + 1))
        await until(lambda: len(heard) == len(bodies))
        assert heard == [(a.me, body) for body in bodies]

    play(story)


def test_mesh_request_returns_the_response_or_raises_on_error_or_lost_connection(play: Play) -> None:
    async def story(group: Meshes) -> None:
        a, b = group.all
        lost: list[ReplicaId] = []
        a.on_member_lost(lost.append)

        async def answer(_: MemberIdentity, body: bytes) -> bytes:
            if body == b"wrong":
                raise UserMistake("no")
            if body == b"stop":
                await group.stop(b)
            return b"%d" % (2 * int(body))

        b.register_request_handler("t", answer)
        both = (a.send_request(b.me.replica, "t", body) for body in (b"1", b"2"))
        assert await asyncio.gather(*both) == [b"2", b"4"]
        for body, error, words in (
            (b"wrong", UserMistake, "no"),
            (b"bug", OperationFailed, "see the log of b"),
            (b"stop", Outage, "connection to b was lost"),
            (b"1", Outage, "cannot be reached"),
        ):
            with pytest.raises(error, match=words):
                await a.send_request(b.me.replica, "t", body)
        assert lost == [b.me.replica]

    play(story)


@pytest.mark.parametrize(
    "error", [OperationFailed("the call is parked"), Outage("a bug in ecos: only words that an outage quotes")]
)
def test_mesh_request_raises_the_handlers_error_whatever_its_words(play: Play, error: Outage) -> None:
    async def story(group: Meshes) -> None:
        a, b = group.all

        async def fail(_: MemberIdentity, body: bytes) -> bytes:
            raise error

        b.register_request_handler("t", fail)
        with pytest.raises(Outage) as raised:
            await a.send_request(b.me.replica, "t", b"")
        assert repr(raised.value) == repr(error)

    play(story)


@pytest.mark.parametrize("certified", [False, True])
def test_client_without_a_group_certificate_receives_no_data(play: Play, certified: bool) -> None:
    async def story(group: Meshes) -> None:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        if certified:
            context = group.issue_credentials("raw", CertificateAuthority.generate("g")).client
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        reader, writer = await open_raw_connection(group, context=context)
        with suppress(OSError):
            assert await reader.read(1) == b""
        writer.transport.abort()
        assert len(group.all[0].connected) == 1

    play(story)


@pytest.mark.parametrize(
    ("name", "of", "stranger", "why"),
    [
        ("c", "g", True, "no certificate of this group"),
        ("c", "other", False, "another group"),
        ("b", "g", False, "another process is connected as b"),
    ],
)
def test_rejected_member_learns_why_the_connection_was_refused(
    play: Play, name: str, of: str, stranger: bool, why: str
) -> None:
    async def story(group: Meshes) -> None:
        a, b = group.all
        wrong = group.start(name, of, CertificateAuthority.generate("g") if stranger else None)
        await until(lambda: why in wrong.connection_problems.get("a", "") or len(a.connected) > 1)
        assert a.connected == [b.me]

    play(story)


@pytest.mark.parametrize(
    ("program", "version", "newest"),
    [("1", "0.6.0 or older", __version__), ("ecos-0.6.9", "0.6.9", __version__), ("ecos-99.0", "99.0", "99.0")],
)
def test_member_of_another_version_is_refused_with_what_to_do(play: Play, program, version, newest) -> None:
    async def story(group: Meshes) -> None:
        a, b = group.all
        reader, writer = await open_raw_connection(group, f"{program} g replica-9".encode())
        writer.write(FRAME_HEADER.pack(2, FrameKind.REFUSED, 0, 0) + b"no")  # as 0.6.0 does
        received = await reader.read()
        writer.transport.abort()
        assert f"ecos-{__version__} ".encode() in received
        assert a.connected == [b.me]
        assert a.connection_problems["raw"] == (
            f"raw is ecos {version}, and a is {__version__}. "
            f"Stop all members, upgrade them to {newest}, and start them again"
        )

    play(story)


def test_member_with_revoked_certificate_is_disconnected_and_stops(play: Play) -> None:
    async def story(group: Meshes) -> None:
        a, b = group.all
        a.update_connections_and_revocations({}, {b.me.serial})
        assert not a.connected
        with pytest.raises(Misconfigured, match="b was removed"):
            await group.tasks[b]

    play(story)


def test_member_with_fixed_id_cannot_be_removed_by_a_peer_or_claim_another_id(play: Play) -> None:
    async def story(group: Meshes) -> None:
        a, b = group.all
        b._fixed_ids = {"a": a.me.replica, "b": b.me.replica}
        a.update_connections_and_revocations({}, {b.me.serial})
        await until(lambda: "a" in b.connection_problems)
        assert not b._removed

        a._fixed_ids = {"raw": ReplicaId("replica-8")}
        _, writer = await open_raw_connection(group)
        await until(lambda: "raw" in a.connection_problems or a.connected)
        writer.transport.abort()
        assert "another id" in a.connection_problems["raw"]

    play(story)


def test_oversized_frame_header_closes_the_connection(play: Play) -> None:
    async def story(group: Meshes) -> None:
        reader, writer = await open_raw_connection(group)
        await until(lambda: len(group.all[0].connected) == 2)
        writer.write(FRAME_HEADER.pack(MAX_MESSAGE_BYTES + 1, FrameKind.TELL, 0, 0))
        await read_until_closed(reader, writer)
        await until(lambda: len(group.all[0].connected) == 1)
        assert not group.all[0].send_message(RAW, "t", b"")

    play(story)


def test_frozen_peer_has_a_bounded_send_queue_and_is_disconnected_after_timeout(
    play: Play, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def story(group: Meshes) -> None:
        a, piece, sent = group.all[0], bytes(2**20), 0
        lost: list[ReplicaId] = []
        a.on_member_lost(lost.append)
        _, writer = await open_raw_connection(group)
        await until(lambda: len(a.connected) == 2)
        while a.send_message(RAW, "t", piece):
            sent += len(piece)
            assert sent < 4 * MAX_SEND_QUEUE_BYTES
            await asyncio.sleep(0)
        monkeypatch.setattr(module, "MAX_SILENT_TICKS", 5)
        await until(lambda: RAW in lost)
        writer.transport.abort()

    play(story)
