"""Nodes of etcd and replicas are killed and frozen under load. The history must be linearizable."""

import asyncio
import json
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from bot.cluster.etcd.founding import upload_log
from bot.config.group import EtcdAddress
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import CommandId
from bot.lab.simulation.history import Append, Applied, Barrier, History, Slot, Unplaced
from bot.lab.simulation.linear import violations
from bot.log.ledger import Ledger
from bot.log.port import TERM_STARTED
from bot.record.entry import Entry
from bot.record.text import make_salted_text
from bot.vocabulary import Index
from tests.cluster.etcd_group import founded, memory
from tests.cluster.etcd_servers import EtcdCluster

pytestmark = pytest.mark.long


class Process:
    def __init__(self, number: int, folder: Path, address: EtcdAddress) -> None:
        self.ledger = folder / f"{number}.db"
        self.told: list[list[Any]] = []
        self._number = number
        self._output = folder / f"{number}.jsonl"
        self._where = [address.group, *address.endpoints[number:], *address.endpoints[:number]]
        self._life = self._offset = 0
        self.start()

    def start(self) -> None:
        self._life += 1
        command = [sys.executable, "-m", "tests.cluster.etcd_replica", str(self.ledger)]
        with self._output.open("a") as output:
            self.running = subprocess.Popen(
                [*command, str(self._number), str(self._life), *self._where], stdout=output
            )

    def kill(self) -> None:
        self.running.kill()
        self.running.wait()

    def news(self) -> list[list[Any]]:
        with self._output.open("rb") as output:
            output.seek(self._offset)
            lines = [line for line in output.read().splitlines(True) if line.endswith(b"\n")]
        self._offset += sum(map(len, lines))
        news = list(map(json.loads, lines))
        self.told += news
        return news


def first_to(what: str, *processes: Process) -> Process:
    since = time.monotonic_ns()
    while True:
        for one in processes:
            assert one.running.poll() is None
            if any(told[0] > since and told[1] == what for told in one.news()):
                return one
        time.sleep(0.02)


def working(*processes: Process) -> Process:
    """Wait until each appends. Returns the leader."""
    for one in processes * 5:
        first_to("appended", one)
    return first_to("confirmed", *processes)


def disturb(etcd: EtcdCluster, replicas: list[Process]) -> None:
    for node in etcd.nodes:
        working(*replicas)
        node.freeze()
        leader = working(*replicas)
        node.thaw()
        leader.running.send_signal(signal.SIGSTOP)
        working(*set(replicas) - {leader})
        leader.running.send_signal(signal.SIGCONT)
        leader = working(*replicas)
        node.kill()
        leader.kill()
        working(*set(replicas) - {leader})
        node.start()
        leader.start()
        node.wait()
    working(*replicas)
    for node in etcd.nodes:
        node.kill()
    first_to("refused", *replicas)
    for node in etcd.nodes:
        node.start()
    working(*replicas)


def command(key: str) -> CommandId:
    origin, life, number = map(int, key.split())
    return CommandId(NodeId(origin), life, number)


def history_of(told: list[list[Any]], logs: list[list[Entry]]) -> History:
    appends: dict[str, Append] = {}
    barriers = []
    for moment, *what in told:
        match what:
            case ["asked", key]:
                appends[key] = Append(command(key), moment, None, Unplaced.UNKNOWN)
            case ["appended", key, index]:
                appends[key] = replace(appends[key], returned=moment, index=index)
            case ["refused", key]:
                appends[key] = replace(appends[key], returned=moment, index=Unplaced.REFUSED)
            case ["read", began, index]:
                barriers.append(Barrier(began, moment, index))
            case _:
                pass

    def slots(log: list[Entry]) -> Iterator[Slot]:
        for one in log:
            yield Slot(one.index, one.term, None if one.kind == TERM_STARTED else command(one.key))

    applied = (Applied(NodeId(n), Index(0), tuple(slots(log))) for n, log in enumerate(logs))
    return History(tuple(appends.values()), tuple(barriers), tuple(applied))


async def whole_log(path: Path, address: EtcdAddress) -> list[Entry]:
    with Ledger(path) as ledger:
        async with founded(address) as group:
            await group.start(ledger).fetch_read_index()
        log = [one.entry for one in ledger.read()]
        keys = [one.key for one in log if one.kind != TERM_STARTED]
        assert [ledger.get_text(make_salted_text(key, bytes(16)).id) for key in keys] == keys
        assert ledger.verify().is_valid
        return log


def test_the_log_is_linearizable_while_nodes_and_replicas_fail(tmp_path: Path) -> None:
    with EtcdCluster() as etcd, ExitStack() as stack:
        address = etcd.address()
        asyncio.run(upload_log(memory(), address))
        replicas = [Process(n, tmp_path, address) for n in range(3)]
        for one in replicas:
            stack.callback(one.kill)
        disturb(etcd, replicas)
        for one in replicas:
            one.running.terminate()
            assert one.running.wait() == 0
            one.news()
        paths = [*(one.ledger for one in replicas), tmp_path / "empty.db"]
        logs = [asyncio.run(whole_log(path, address)) for path in paths]
    told = [line for one in replicas for line in one.told]
    history = history_of(told, logs)
    print(
        f"{len(history.appends)} appends, {len(history.barriers)} reads, {logs[0][-1].term} terms"
    )
    assert violations(history) == []

    leaders = {one.term: one.key for one in logs[0] if one.kind == TERM_STARTED}
    known: dict[int, int] = {}
    for moment, what, *rest in sorted(told, key=lambda line: line[0]):
        if what in {"appended", "read"} and rest[1]:
            known.setdefault(logs[0][rest[1] - 1].term, moment)
        elif what == "confirmed":
            began, term, replica = rest
            assert leaders[term] == replica
            assert all(since > began for later, since in known.items() if later > term)
