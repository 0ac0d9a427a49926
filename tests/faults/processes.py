"""The members of a group as processes. What each prints on standard error is in ``folder / NAME.log``."""

import asyncio
import json
import os
import signal
from asyncio.subprocess import PIPE
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import count
from pathlib import Path
from typing import Any

from bot.cli.admin.group_init import init_group, parse_seat
from bot.cluster.group.founding import GroupFolder
from bot.config.group import EtcdAddress
from bot.consensus.quorum import NodeId
from tests.cli.living import environment
from tests.cluster.group.bots import free_address
from tests.end_to_end.process import ROOT, forked
from tests.faults.machines import PATH, Machines
from tests.faults.trace import Trace

GLANCE = 0.02
KILLED = 256 - signal.SIGKILL
"""The exit code that ``fork_client.py`` passes on."""
_numbers = count(1)


@dataclass(frozen=True)
class Seen:
    """A member's last report. ``delayed``: writes to its slow disk.

    ``frozen_at``: the marker of the reply at which it froze.
    """

    url: str = ""
    replica: str = ""
    pid: int = 0
    term: int = 0
    elected: bool = False
    acts: bool = False
    differs: bool = False
    healthy: bool = False
    applied: int = 0
    pending: int = 0
    delayed: int = 0
    frozen_at: str = ""


class Process:
    """One start of a member. ``ended`` gets its exit code, which is a failure unless it ``may_end``."""

    def __init__(self, process: asyncio.subprocess.Process, trace: Trace, log: Path) -> None:
        self.seen, self.said, self.may_end = Seen(), "", False
        self._process = process
        self.results: list[Any] = []
        self.ended = asyncio.create_task(self._follow(trace, log))

    def order(self, *words: object) -> None:
        assert self._process.stdin is not None
        self._process.stdin.write(f"{json.dumps(words)}\n".encode())

    def freeze(self) -> None:
        os.kill(self.seen.pid, signal.SIGSTOP)

    def thaw(self) -> None:
        os.kill(self.seen.pid, signal.SIGCONT)

    async def end(self, sign: int = signal.SIGKILL) -> int:
        self.may_end = True
        while not (self.seen.pid or self.ended.done()):
            await asyncio.wait({self.ended}, timeout=GLANCE)
        if self.seen.pid:
            with suppress(ProcessLookupError):
                os.kill(self.seen.pid, sign)
        return await asyncio.shield(self.ended)

    async def _follow(self, trace: Trace, log: Path) -> int:
        await asyncio.gather(self._hear(trace, NodeId(next(_numbers))), self._copy(log))
        self.seen = Seen(self.seen.url, self.seen.replica)
        return await self._process.wait()

    async def _hear(self, trace: Trace, number: NodeId) -> None:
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
                    trace.hear(number, report)

    async def _copy(self, log: Path) -> None:
        assert self._process.stderr is not None
        with log.open("ab", buffering=0) as file:
            async for line in self._process.stderr:
                file.write(line)
                self.said += line.decode()


@dataclass
class Group:
    """``github``: the address of the API for each member. ``troubled``: those that have a fault now."""

    folder: Path
    github: Mapping[str, str]
    machines: Machines | None
    patches: Collection[str]
    members: dict[str, Process] = field(default_factory=dict)
    troubled: set[str] = field(default_factory=set)
    trace: Trace = field(default_factory=Trace)

    @property
    def files(self) -> GroupFolder:
        return GroupFolder(self.folder / "files")

    @property
    def well(self) -> list[str]:
        return [name for name in self.members if name not in self.troubled]

    def data(self, name: str) -> Path:
        return self.folder / name / "data"

    def seen(self, name: str) -> Seen:
        return self.members[name].seen

    async def found(self, etcd: EtcdAddress | None) -> None:
        seats = [
            parse_seat(f"{name}={f'{self._host(name)}:7000' if self.machines else free_address()}")
            for name in self.github
        ]
        await asyncio.to_thread(init_group, self.data(seats[0].name), self.files, seats, etcd)
        for name in self.github:
            await self.start(name)
        await self.healthy()

    async def start(self, name: str, *patches: str) -> Process:
        """It keeps its port for webhooks."""
        known = self.members.get(name)
        port = (known.seen.url if known else free_address()).rpartition(":")[2]
        own = {"PATH": PATH, "ECOS_HOST": self._host(name), "ECOS_PORT": port}
        process = await asyncio.create_subprocess_exec(
            *await asyncio.to_thread(forked, "tests.faults.child"),
            *(
                self.files.get_config_path(name),
                self.machines.namespace(name) if self.machines else "",
            ),
            *(*self.patches, *patches),
            env=environment(self.data(name), self.github[name]) | own,
            cwd=ROOT,
            stdin=PIPE,
            stdout=PIPE,
            stderr=PIPE,
        )
        member = self.members[name] = Process(process, self.trace, self.folder / f"{name}.log")
        member.seen = Seen(f"http://{self._host(name)}:{port}")
        return member

    async def ask(self, name: str, *order: object) -> Any:
        """See ``Orders`` in ``child.py``."""
        self.members[name].order(*order)
        return await self.result(name)

    async def result(self, name: str) -> Any:
        member = self.members[name]
        await self.until(lambda: member.results)
        return member.results.pop()

    async def until(self, holds: Callable[[], object]) -> None:
        while True:
            for name, one in self.members.items():
                assert one.may_end or not one.ended.done(), f"{name} stopped: {one.said[-3_000:]}"
                assert not one.seen.differs, (
                    f"{name} says that its state differs from that of another"
                )
            if holds():
                return
            await asyncio.sleep(GLANCE)

    async def healthy(self) -> None:
        await self.until(lambda: all(one.seen.healthy for one in self.members.values()))

    async def leader(self) -> str:
        """Waits until a member without a fault acts."""
        await self.until(lambda: any(self.seen(name).acts for name in self.well))
        return max(self.well, key=lambda name: (self.seen(name).acts, self.seen(name).term))

    async def goes_on(self) -> None:
        """Wait until something new is decided."""
        decided = len(self.trace.decided)
        await self.until(lambda: len(self.trace.decided) > decided)

    async def kill(self) -> list[int]:
        return await asyncio.gather(*(one.end() for one in self.members.values()))

    def _host(self, name: str) -> str:
        return self.machines.hosts[name] if self.machines else "127.0.0.1"
