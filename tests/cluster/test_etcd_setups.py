"""Tests etcd as operators run it: with TLS, at a wrong address, with a full quota, and restored from an old copy."""

import asyncio
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from copy import replace
from ipaddress import ip_address
from itertools import product
from pathlib import Path
from typing import Any, cast

import httpx2
import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec

from bot.basics.errors import Misconfigured, Outage
from bot.cluster.etcd import founding
from bot.cluster.etcd.founding import check_cluster
from bot.cluster.etcd.gateway import EtcdGateway
from bot.cluster.mesh import certificates
from bot.config.group import EtcdAddress
from bot.log.errors import NoLeader, OutcomeUnknown, Stopped
from bot.record.text import make_salted_text
from bot.system.tasks import cancel_and_wait
from tests.cluster.etcd_group import (
    LONG_TIMEOUTS,
    list_received_keys,
    make_memory_history,
    make_received_batch,
    open_etcd_group,
    until,
)
from tests.cluster.etcd_servers import EtcdCluster

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _patient(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(founding, "CHECK_TIMEOUT_SECONDS", LONG_TIMEOUTS.timeout)


def write_pem_files(folder: Path) -> tuple[Path, Path, Path]:
    """Write the PEM files of a certificate authority, a server on loopback and a client, and return their paths."""
    authority, key = (certificates.CertificateAuthority.generate("etcd"), ec.generate_private_key(ec.SECP256R1()))
    signed = (
        certificates._build_unsigned_certificate("etcd", key, authority=False)
        .issuer_name(authority.certificate.subject)
        .add_extension(x509.SubjectAlternativeName([x509.IPAddress(ip_address("127.0.0.1"))]), False)
        .sign(authority.key, hashes.SHA256())
    )
    ca, server, client = (folder / f"{name}.pem" for name in ("ca", "server", "client"))
    ca.write_bytes(authority.certificate.public_bytes(certificates._PEM))
    server.write_text(certificates._encode_pem(key, signed))
    client.write_text(authority.issue_certificate("ecos"))
    return ca, server, client


@contextmanager
def with_tls(ca: Path, server: Path, client: Path) -> Iterator[tuple[EtcdCluster, EtcdAddress]]:
    tls = (f"--cert-file={server}", f"--key-file={server}", f"--trusted-ca-file={ca}")
    with EtcdCluster(1, *tls, "--client-cert-auth", scheme="https") as etcd:
        yield etcd, replace(etcd.address(), ca=ca, certificate=client, key=client)


def test_etcd_over_tls_works_and_each_misconfiguration_is_explained(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def story(good: EtcdAddress) -> None:
        (url,) = good.endpoints
        monkeypatch.setenv("ALL_PROXY", url)  # it is no proxy, so using it would fail
        monkeypatch.setenv("no_proxy", "")
        async with open_etcd_group(good) as group:
            await check_cluster(good)
            await (await group.start_leader()).append(make_received_batch("secret"))
            assert await group.start().fetch_read_index() == 2
        plain = (url.replace("https", "http"),)
        for address, advice in (
            (replace(good, ca=None), "name etcd's CA"),
            (replace(good, certificate=None, key=None), "client certificate that it accepts"),
            (replace(good, certificate=None), "certificate of this key"),
            (replace(good, key=server), "its unencrypted key"),
            (replace(good, ca=tmp_path / "missing"), "missing: name a PEM file"),
            (replace(good, endpoints=plain), "would not use the certificates"),
            (EtcdAddress(plain, ""), "write https://"),
            (replace(good, endpoints=(url.removeprefix("https://"),)), "is no URL of etcd"),
            (replace(good, endpoints=(url.replace("//", "//me:word@"),)), "cannot log in"),
            (replace(good, endpoints=(f"{url}/other",)), "does not answer as etcd does"),
        ):
            with pytest.raises(Misconfigured, match=advice):
                await check_cluster(address)
        etcd.nodes[0].kill()
        with pytest.raises(Outage, match="start etcd, or correct the URL"):
            await check_cluster(good)

    ca, server, client = write_pem_files(tmp_path)
    with with_tls(ca, server, client) as (etcd, good):
        asyncio.run(story(good))


class RecordingLoop(asyncio.SelectorEventLoop):
    """An event loop that records its connections, so that a test can detect a leak without the garbage collector."""

    def __init__(self) -> None:
        super().__init__()
        self.opened: list[asyncio.Transport] = []

    async def create_connection(self, *args: Any, **options: Any) -> Any:
        transport, protocol = await super().create_connection(*args, **options)
        self.opened.append(transport)
        return transport, protocol


@pytest.mark.long
def test_interrupted_etcd_call_never_leaks_a_socket(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    async def interrupt(turns: int, *, cancelled: bool) -> None:
        gateway = EtcdGateway(address)
        calling = asyncio.create_task(gateway.call("cluster/member/list", {}))
        for _ in range(turns):
            await asyncio.sleep(0)
        if cancelled:
            await cancel_and_wait(calling)
        await gateway.close()
        with suppress(asyncio.CancelledError, NoLeader):
            await calling

    monkeypatch.setattr("bot.cluster.etcd.gateway.RETRY_DELAY_SECONDS", 0.005)  # only to save time
    left_open = []
    with with_tls(*write_pem_files(tmp_path)) as (_, address), asyncio.Runner(loop_factory=RecordingLoop) as runner:
        loop = cast("RecordingLoop", runner.get_loop())
        for cancelled, turns in product((True, False), range(20)):
            runner.run(interrupt(turns, cancelled=cancelled))
            for transport in (connection for connection in loop.opened if not connection.is_closing()):
                left_open.append((cancelled, turns))
                transport.abort()

    assert loop.opened
    assert left_open == []


@pytest.mark.long
def test_mixed_etcd_clusters_wrong_scheme_auth_and_low_request_limit_are_explained() -> None:
    async def story() -> None:
        with pytest.raises(Misconfigured, match="different etcd clusters"):
            await check_cluster(EtcdAddress(limited.endpoints + other.endpoints, ""))
        with pytest.raises(Misconfigured, match="write http://"):
            await check_cluster(EtcdAddress((limited.endpoints[0].replace("http", "https"),), ""))
        async with open_etcd_group(limited.address()) as group:
            with pytest.raises(OutcomeUnknown, match="--max-request-bytes"):
                await group.start().append(make_received_batch("large", make_salted_text("x" * 20_000, bytes(16))))
            await group.gateway.call("auth/user/add", {"name": "root", "password": "test"})
            await group.gateway.call("auth/user/grant", {"user": "root", "role": "root"})
            await group.gateway.call("auth/enable", {})
            with pytest.raises(Misconfigured, match="cannot log in"):
                await check_cluster(group.address)

    with EtcdCluster(1, "--max-request-bytes=10000", "--bcrypt-cost=4") as limited, EtcdCluster(1) as other:
        asyncio.run(story())


@pytest.mark.long
def test_full_etcd_quota_stalls_appends_without_losing_entries() -> None:
    async def story() -> None:
        history, keys, (node,) = make_memory_history(), [str(n) for n in range(60)], etcd.nodes

        async def fill() -> None:
            for key in keys:
                await leader.append(make_received_batch(key, make_salted_text(key * 100_000, bytes(16))))

        async with open_etcd_group(etcd.address()) as group:
            leader = await group.start_leader(history)
            filling = asyncio.create_task(fill())
            await until(lambda: "raise --quota-backend-bytes" in leader._gateway.retry_reason)
            node.kill()
            node.options.pop()
            node.start()
            await leader.fetch_read_index()
            async with httpx2.AsyncClient(base_url=f"{node.url}/v3", trust_env=False) as http:
                for alarm in (await http.post("maintenance/alarm", json={})).json()["alarms"]:
                    await http.post("maintenance/alarm", json=alarm | {"action": "DEACTIVATE"})
            await filling
        assert list_received_keys(history) == keys

    with EtcdCluster(1, "--backend-batch-limit=1", "--quota-backend-bytes=2000000") as etcd:
        asyncio.run(story())


@pytest.mark.long
def test_a_replica_stops_if_etcd_was_rolled_back_and_has_grown_again(tmp_path: Path) -> None:
    async def story() -> None:
        history, (node,) = make_memory_history(), etcd.nodes
        async with open_etcd_group(etcd.address()) as group:
            first = await group.start_leader(history)
            node.freeze()
            shutil.copytree(node.folder, tmp_path / "old")
            node.thaw()
            await first.append(make_received_batch("rolled back"))
            await first.close()
            node.kill()
            shutil.rmtree(node.folder)
            shutil.move(tmp_path / "old", node.folder)
            node.start()
            other = group.start()
            for key in "abc":
                await other.append(make_received_batch(key))
            with pytest.raises(Stopped, match="lost or rolled back the log"):
                await group.start(history).fetch_read_index()
        assert list_received_keys(history) == ["rolled back"]

    with EtcdCluster(1) as etcd:
        asyncio.run(story())


@pytest.mark.long
def test_leader_cut_off_from_etcd_steps_down_and_another_replica_leads() -> None:
    async def story() -> None:
        async with open_etcd_group(etcd.address()) as group:
            relay = await group.start_relay()
            old = await group.start_leader(pace=replace(LONG_TIMEOUTS, lease=2, timeout=2), relay=relay)
            other = group.start()
            relay.blocked = b"POST"
            await until(lambda: other.fence and not old.fence)
            assert old.get_status().leader != old.get_status().replica

    with EtcdCluster(1) as etcd:
        asyncio.run(story())
