"""Runs the members of a group as processes. The standard error of each member is saved in ``folder / NAME.log``."""

import asyncio
import json
import os
import signal
from asyncio.subprocess import PIPE
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from copy import replace
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from typing import Any

from bot.cli.admin.group_init import init_group, parse_seat
from bot.cluster.group.founding import GroupFolder
from bot.config.group import EtcdAddress
from bot.consensus.quorum import NodeId
from tests.cli.living import build_bot_environment
from tests.cluster.group.bots import find_free_address
from tests.end_to_end.process import ROOT, get_fork_client_command
from tests.faults.machines import PATH, Machines
from tests.faults.trace import Trace

POLL_INTERVAL_S = 0.02
KILLED_EXIT_CODE = 256 - signal.SIGKILL
"""The exit code that ``fork_client.py`` passes on for a process that got SIGKILL."""
_process_numbers = count(1)


@dataclass(frozen=True)
class ReportedStatus:
    """The status that a member has last reported about itself."""

    url: str = ""
    replica: str = ""
    pid: int = 0
    term: int = 0
    elected: bool = False
    acts: bool = False
    """Whether the member acts as the leader."""
    differs: bool = False
    """Whether the member has found that its state differs from that of another member."""
    healthy: bool = False
    applied: int = 0
    pending: int = 0
    """The number of the member's undecided causes, unfinished actions and imports."""
    delayed: int = 0
    """The number of writes that the member's slow disk has delayed."""
    frozen_at: str = ""
    """The marker of the reply at which the member froze."""


class MemberProcess:
    """The process of a member, from one start to its exit. An exit fails the test unless ``may_end`` is set."""

    def __init__(self, process: asyncio.subprocess.Process, trace: Trace, log: Path) -> None:
        self.seen, self.said, self.may_end = ReportedStatus(), "", False
        self._process = process
        self.results: list[Any] = []
        self.ended = asyncio.create_task(self._read_output_until_exit(trace, log))
        """A task whose result is the exit code of the process."""

    def order(self, *words: object) -> None:
        """Send an order and its arguments to the process, without waiting for the result."""
        assert self._process.stdin is not None
        self._process.stdin.write(f"{json.dumps(words)}\n".encode())

    def freeze(self) -> None:
        os.kill(self.seen.pid, signal.SIGSTOP)

    def thaw(self) -> None:
        os.kill(self.seen.pid, signal.SIGCONT)

    async def end(self, signal_number: int = signal.SIGKILL) -> int:
        """Send a signal to the process, wait until it exits, and return its exit code."""
        self.may_end = True
        while not (self.seen.pid or self.ended.done()):
            await asyncio.wait({self.ended}, timeout=POLL_INTERVAL_S)
        if self.seen.pid:
            with suppress(ProcessLookupError):
                os.kill(self.seen.pid, signal_number)
        return await asyncio.shield(self.ended)

    async def _read_output_until_exit(self, trace: Trace, log: Path) -> int:
        await asyncio.gather(self._read_reports(trace, NodeId(next(_process_numbers))), self._copy_stderr(log))
        self.seen = ReportedStatus(self.seen.url, self.seen.replica)
        return await self._process.wait()

    async def _read_reports(self, trace: Trace, number: NodeId) -> None:
        assert self._process.stdout is not None
        async for line in self._process.stdout:
            match json.loads(line) if line.startswith(b"[") else None:
                case ["seen", values]:
                    self.seen = replace(self.seen, **values)
                case ["done", result]:
                    self.results.append(result)
                case None:
                    pass
                case report:
                    trace.add_process_report(number, report)

    async def _copy_stderr(self, log: Path) -> None:
        assert self._process.stderr is not None
        with log.open("ab", buffering=0) as file:
            async for line in self._process.stderr:
                file.write(line)
                self.said += line.decode()


@dataclass
class ProcessGroup:
    """A group of ecos replicas, each of which runs in its own process."""

    folder: Path
    github: Mapping[str, str]
    """The URL of GitHub's API for each member."""
    machines: Machines | None
    patches: Collection[str]
    members: dict[str, MemberProcess] = field(default_factory=dict)
    troubled: set[str] = field(default_factory=set)
    """The members that currently have an injected fault."""
    trace: Trace = field(default_factory=Trace)

    @property
    def files(self) -> GroupFolder:
        return GroupFolder(self.folder / "files")

    @property
    def members_without_fault(self) -> list[str]:
        return [name for name in self.members if name not in self.troubled]

    def data(self, name: str) -> Path:
        """Return the data folder of the member ``name``."""
        return self.folder / name / "data"

    def seen(self, name: str) -> ReportedStatus:
        """Return the status that the member ``name`` has last reported."""
        return self.members[name].seen

    async def create_and_start(self, etcd: EtcdAddress | None) -> None:
        """Create the group's files, start all members, and wait until they are healthy."""
        seats = [
            parse_seat(f"{name}={f'{self._host(name)}:7000' if self.machines else find_free_address()}")
            for name in self.github
        ]
        await asyncio.to_thread(init_group, self.data(seats[0].name), self.files, seats, etcd)
        for name in self.github:
            await self.start(name)
        await self.wait_until_all_healthy()

    async def start(self, name: str) -> MemberProcess:
        """Start or restart the member ``name``. A restarted member keeps its port
        for webhooks.
        """
        previous = self.members.get(name)
        port = (previous.seen.url if previous else find_free_address()).rpartition(":")[2]
        variables = {"PATH": PATH, "ECOS_HOST": self._host(name), "ECOS_PORT": port}
        process = await asyncio.create_subprocess_exec(
            *await asyncio.to_thread(get_fork_client_command, "tests.faults.child"),
            *(self.files.get_config_path(name), self.machines.namespace(name) if self.machines else ""),
            *self.patches,
            env=build_bot_environment(self.data(name), self.github[name]) | variables,
            cwd=ROOT,
            stdin=PIPE,
            stdout=PIPE,
            stderr=PIPE,
        )
        member = self.members[name] = MemberProcess(process, self.trace, self.folder / f"{name}.log")
        member.seen = ReportedStatus(f"http://{self._host(name)}:{port}")
        return member

    async def ask(self, name: str, *order: object) -> Any:
        """Send an order to the member ``name``, and return its result. ``OrderHandler`` in ``child.py``
        defines the orders.
        """
        self.members[name].order(*order)
        return await self.result(name)

    async def result(self, name: str) -> Any:
        """Wait for the result of the order that the member ``name`` has got, and return it."""
        member = self.members[name]
        await self.until(lambda: member.results)
        return member.results.pop()

    async def until(self, condition: Callable[[], object]) -> None:
        """Wait until ``condition`` is true. Fail if a member exits unexpectedly or reports that the states differ."""
        while True:
            for name, member in self.members.items():
                assert member.may_end or not member.ended.done(), f"{name} stopped: {member.said[-3_000:]}"
                assert not member.seen.differs, f"{name} says that its state differs from that of another"
            if condition():
                return
            await asyncio.sleep(POLL_INTERVAL_S)

    async def wait_until_all_healthy(self) -> None:
        await self.until(lambda: all(member.seen.healthy for member in self.members.values()))

    async def wait_for_acting_leader(self) -> str:
        """Wait until a member without a fault acts as the leader, and return its name."""
        await self.until(lambda: any(self.seen(name).acts for name in self.members_without_fault))
        return max(self.members_without_fault, key=lambda name: (self.seen(name).acts, self.seen(name).term))

    async def wait_for_new_decision(self) -> None:
        """Wait until the group has decided one more cause."""
        decided = len(self.trace.decided)
        await self.until(lambda: len(self.trace.decided) > decided)

    async def kill(self) -> list[int]:
        """Kill all members, and return their exit codes."""
        return await asyncio.gather(*(member.end() for member in self.members.values()))

    def _host(self, name: str) -> str:
        return self.machines.hosts[name] if self.machines else "127.0.0.1"
