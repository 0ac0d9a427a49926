"""Kills and freezes etcd nodes and replicas under load, and checks that the history is linearizable."""

import asyncio
import json
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack
from copy import replace
from pathlib import Path
from typing import Any

import pytest

from bot.basics.vocabulary import Index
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
from tests.cluster.etcd_group import make_memory_history, open_etcd_group
from tests.cluster.etcd_servers import EtcdCluster


class ReplicaProcess:
    def __init__(self, number: int, folder: Path, address: EtcdAddress) -> None:
        self.ledger = folder / f"{number}.db"
        self.events: list[list[Any]] = []
        self._number = number
        self._output = folder / f"{number}.jsonl"
        self._where = [address.group, *address.endpoints[number:], *address.endpoints[:number]]
        self._life = self._offset = 0
        self.start()

    def start(self) -> None:
        self._life += 1
        command = [sys.executable, "-m", "tests.cluster.etcd_replica", str(self.ledger)]
        with self._output.open("a") as output:
            self.running = subprocess.Popen([*command, str(self._number), str(self._life), *self._where], stdout=output)

    def kill(self) -> None:
        self.running.kill()
        self.running.wait()

    def read_new_events(self) -> list[list[Any]]:
        with self._output.open("rb") as output:
            output.seek(self._offset)
            lines = [line for line in output.read().splitlines(True) if line.endswith(b"\n")]
        self._offset += sum(map(len, lines))
        news = list(map(json.loads, lines))
        self.events += news
        return news


def wait_for_first_reporter(event_kind: str, *processes: ReplicaProcess) -> ReplicaProcess:
    """Wait until one of ``processes`` reports a new event of ``event_kind``, and return that process."""
    since = time.monotonic_ns()
    while True:
        for process in processes:
            assert process.running.poll() is None
            if any(event[0] > since and event[1] == event_kind for event in process.read_new_events()):
                return process
        time.sleep(0.02)


def wait_for_appends_and_leader(*processes: ReplicaProcess) -> ReplicaProcess:
    """Wait until each process appends successfully, and return the leader."""
    for process in processes * 5:
        wait_for_first_reporter("appended", process)
    return wait_for_first_reporter("confirmed", *processes)


def inject_faults(etcd: EtcdCluster, replicas: list[ReplicaProcess]) -> None:
    for node in etcd.nodes:
        wait_for_appends_and_leader(*replicas)
        node.freeze()
        leader = wait_for_appends_and_leader(*replicas)
        node.thaw()
        leader.running.send_signal(signal.SIGSTOP)
        wait_for_appends_and_leader(*set(replicas) - {leader})
        leader.running.send_signal(signal.SIGCONT)
        leader = wait_for_appends_and_leader(*replicas)
        node.kill()
        leader.kill()
        wait_for_appends_and_leader(*set(replicas) - {leader})
        node.start()
        leader.start()
        node.wait()
    wait_for_appends_and_leader(*replicas)
    for node in etcd.nodes:
        node.kill()
    wait_for_first_reporter("refused", *replicas)
    for node in etcd.nodes:
        node.start()
    wait_for_appends_and_leader(*replicas)


def parse_command_id(key: str) -> CommandId:
    origin, life, number = map(int, key.split())
    return CommandId(NodeId(origin), life, number)


def build_history(told: list[list[Any]], logs: list[list[Entry]]) -> History:
    appends: dict[str, Append] = {}
    barriers = []
    for moment, *what in told:
        match what:
            case ["asked", key]:
                appends[key] = Append(parse_command_id(key), moment, None, Unplaced.UNKNOWN)
            case ["appended", key, index]:
                appends[key] = replace(appends[key], returned=moment, index=index)
            case ["refused", key]:
                appends[key] = replace(appends[key], returned=moment, index=Unplaced.REFUSED)
            case ["read", began, index]:
                barriers.append(Barrier(began, moment, index))
            case _:
                pass

    def slots(log: list[Entry]) -> Iterator[Slot]:
        for entry in log:
            yield Slot(entry.index, entry.term, None if entry.kind == TERM_STARTED else parse_command_id(entry.key))

    applied = (Applied(NodeId(n), Index(0), tuple(slots(log))) for n, log in enumerate(logs))
    return History(tuple(appends.values()), tuple(barriers), tuple(applied))


async def sync_and_read_log(path: Path, address: EtcdAddress) -> list[Entry]:
    with Ledger(path) as ledger:
        async with open_etcd_group(address) as group:
            await group.start(ledger).fetch_read_index()
        log = [row.entry for row in ledger.read()]
        keys = [entry.key for entry in log if entry.kind != TERM_STARTED]
        assert [ledger.get_text(make_salted_text(key, bytes(16)).id) for key in keys] == keys
        assert ledger.verify().is_valid
        return log


@pytest.mark.long
def test_the_log_is_linearizable_while_nodes_and_replicas_fail(tmp_path: Path) -> None:
    with EtcdCluster() as etcd, ExitStack() as stack:
        address = etcd.address()
        asyncio.run(upload_log(make_memory_history(), address))
        replicas = [ReplicaProcess(n, tmp_path, address) for n in range(3)]
        for process in replicas:
            stack.callback(process.kill)
        inject_faults(etcd, replicas)
        for process in replicas:
            process.running.terminate()
            assert process.running.wait() == 0
            process.read_new_events()
        paths = [*(process.ledger for process in replicas), tmp_path / "empty.db"]
        logs = [asyncio.run(sync_and_read_log(path, address)) for path in paths]
    told = [line for process in replicas for line in process.events]
    history = build_history(told, logs)
    print(f"{len(history.appends)} appends, {len(history.barriers)} reads, {logs[0][-1].term} terms")
    assert violations(history) == []

    leaders = {entry.term: entry.key for entry in logs[0] if entry.kind == TERM_STARTED}
    known: dict[int, int] = {}
    for moment, what, *rest in sorted(told, key=lambda line: line[0]):
        if what in {"appended", "read"} and rest[1]:
            known.setdefault(logs[0][rest[1] - 1].term, moment)
        elif what == "confirmed":
            began, term, replica = rest
            assert leaders[term] == replica
            assert all(since > began for later, since in known.items() if later > term)
