"""An engine of ecos on its ledger, or a plain client of etcd. Arguments: mode, folder, position, all ports."""

import asyncio
import json
import re
import socket
import sys
import time
from base64 import b64encode
from itertools import count
from pathlib import Path
from typing import Any

import structlog
import uvloop

from benchmarks.servers.proposer import PAYLOAD, Proposer
from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant, ReplicaId
from bot.cluster.etcd.engine import EtcdEngine
from bot.cluster.etcd.founding import upload_log
from bot.cluster.mesh.certificates import TlsCredentials
from bot.cluster.mesh.mesh import Mesh
from bot.cluster.pbft.engine import PbftEngine
from bot.cluster.pbft.requests import to_pbft_replica_id as pbft_replica
from bot.cluster.raft.engine import MemberBootstrap, RaftEngine, RaftRunnerSettings
from bot.cluster.raft.journal import to_node_id, to_replica_id
from bot.config.group import EtcdAddress
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.ed25519 import KEY_BYTES, Ed25519Keys, derive_public_key
from bot.consensus.quorum import JointMajority, MajorityQuorum, NodeId
from bot.consensus.raft.membership import Configuration
from bot.log.ledger import Ledger
from bot.log.memory import MemoryHistory
from bot.log.port import ConsensusEngine, Log
from bot.record.codec import list_erased_texts
from bot.record.entry import Proposal
from bot.system.garbage_collector import freeze_and_tune_collector

KIND = "received"
KEYS = map(str, count(time.time_ns()))


class Member(Proposer):
    def __init__(self, engine: ConsensusEngine) -> None:
        self._engine = engine

    async def leader(self) -> int | None:
        leader = self._engine.get_status().leader
        return None if leader is None else to_node_id(leader) - 1

    async def commit(self) -> bool:
        return await _committed(self._engine)


class Client(Proposer):
    """One put for each proposal, through the JSON gateway of one node, on connections that stay open."""

    def __init__(self, position: int, ports: list[int]) -> None:
        self._position, self._port = position, ports[position]
        self._idle: list[tuple[asyncio.StreamReader, asyncio.StreamWriter]] = []

    async def leader(self) -> int | None:
        match await self._post("maintenance/status", {}):
            case {"header": {"member_id": me}, "leader": leader} if me == leader:
                return self._position
        return None

    async def commit(self) -> bool:
        key, value = b64encode(next(KEYS).encode()), b64encode(PAYLOAD)
        return "header" in await self._post("kv/put", {"key": key.decode(), "value": value.decode()})

    async def _post(self, path: str, body: dict[str, str]) -> Any:
        data, writer = json.dumps(body), None
        head = f"POST /v3/{path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(data)}"
        try:
            if not self._idle:
                self._idle.append(await asyncio.open_connection("127.0.0.1", self._port))
            reader, writer = self._idle.pop()
            writer.write(f"{head}\r\n\r\n{data}".encode())
            length = re.search(rb"Content-Length: (\d+)", await reader.readuntil(b"\r\n\r\n"))
            if length is None:
                return {}
            answer = json.loads(await reader.readexactly(int(length[1])))
            self._idle.append((reader, writer))
            writer = None
        except OSError, EOFError, RuntimeError:  # the last is uvloop's for a closed connection
            return {}
        finally:
            if writer is not None:
                writer.close()
        return answer


class OnEtcd(Member):
    """The leader that counts is etcd's: every replica appends by itself."""

    def __init__(self, engine: ConsensusEngine, node: Client) -> None:
        super().__init__(engine)
        self._node = node

    async def leader(self) -> int | None:
        return await self._node.leader()


class OfPbft(Proposer):
    """Each proposal is a request of its own. The replicas approve it unread: a real check asks GitHub."""

    def __init__(self, engine: PbftEngine) -> None:
        self._engine = engine

    async def leader(self) -> int | None:
        member = self._engine.member
        return None if member.in_view_change else member.primary

    async def commit(self) -> bool:
        return await _committed(self._engine)


def _pbft(ledger: Ledger, folder: Path, position: int, addresses: list[str]) -> tuple[Mesh, PbftEngine]:
    """The first process is the executor."""
    me, private = NodeId(position), [bytes([nth]) * KEY_BYTES for nth in range(len(addresses))]
    keys = Ed25519Keys(private[me], {NodeId(nth): derive_public_key(one) for nth, one in enumerate(private)})
    mesh = _mesh(pbft_replica(me), folder / f"m{position}.pem", addresses)
    return mesh, PbftEngine(ledger, Committee("bench", len(addresses) - 1, me, keys), mesh, _now)


def _mesh(me: ReplicaId, certificate: Path, addresses: list[str]) -> Mesh:
    mesh = Mesh("bench", me, TlsCredentials.read(certificate))
    mesh.update_connections_and_revocations({f"m{nth}": one for nth, one in enumerate(addresses)}, ())
    return mesh


async def _committed(log: Log) -> bool:
    try:
        await log.append([Proposal(KIND, next(KEYS), PAYLOAD)])
    except Outage:
        return False
    return True


async def main(mode: str, folder: Path, position: int, ports: list[int]) -> None:
    freeze_and_tune_collector()
    if mode == "client":
        return await Client(position, ports).serve()
    me, addresses = NodeId(position + 1), [f"127.0.0.1:{port}" for port in ports]
    ledger = Ledger(folder / f"{position}.ledger", [KIND], erases=list_erased_texts)
    if mode == "etcd":
        own_first = addresses[position:] + addresses[:position]
        address = EtcdAddress(tuple(f"http://{one}" for one in own_first), "bench")
        await upload_log(MemoryHistory(), address)
        engine = EtcdEngine(ledger, to_replica_id(me), address, _now)
        return await OnEtcd(engine, Client(position, ports)).serve()
    proposer: Proposer
    if mode == "pbft":
        mesh, pbft = _pbft(ledger, folder, position, addresses)
        proposer = OfPbft(pbft)
    else:
        mesh = _mesh(to_replica_id(me), folder / f"m{position}.pem", addresses)
        voters = MajorityQuorum(frozenset(NodeId(nth + 1) for nth in range(len(ports))))
        membership = MemberBootstrap(me, Configuration(JointMajority(voters)), fresh=ledger.get_vote().member is None)
        proposer = Member(RaftEngine(ledger, membership, mesh, _now, RaftRunnerSettings(seed=time.time_ns())))
    meshing = asyncio.create_task(mesh.run(socket.create_server(("127.0.0.1", ports[position]))))
    await proposer.serve()
    meshing.cancel()
    return None


def _now() -> Instant:
    return Instant(time.time_ns() // 1_000_000)


if __name__ == "__main__":
    structlog.configure(
        wrapper_class=structlog.make_filtering_bound_logger("error"),
        logger_factory=structlog.PrintLoggerFactory(sys.stderr),
    )
    uvloop.run(main(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), [*map(int, sys.argv[4:])]))
