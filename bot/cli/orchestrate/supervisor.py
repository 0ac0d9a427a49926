"""Keeps one process for each member that the group's log names, and its runner, and prints what changes."""

import asyncio
import shutil
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress

import httpx

from bot.api.server import url_of
from bot.api.shared_socket import Shared
from bot.cli.admin import group
from bot.cli.client import local_bot
from bot.cli.orchestrate.child import Child, RunnerChild
from bot.cli.orchestrate.folder import most
from bot.cli.output.formatting import show
from bot.cluster.group.local import LocalGroup, local_seats
from bot.cluster.group.status import UP, GroupStatus
from bot.config.folder import get_bot_address_path, get_local_group_path
from bot.config.variables import get_data_dir
from bot.errors import Misconfigured, Outage, UserMistake
from bot.system.private_files import write_private_file
from bot.system.signals import add_stop_signal_handler

ROUND_S = 0.1
LEADERLESS_S = 5.0
"""A shorter time without a leader is an election, and gets no line."""
TOO_FEW = "too few members can start: correct that, and run this again"


def add(environment: Mapping[str, str], local: LocalGroup, name: str) -> GroupStatus:
    rows = group.ask(environment, "current").members
    if local.folder(name).exists() and all(row.name != name for row in rows):
        raise Outage(f"{name} was removed, and has not stopped yet: try again")
    (seat,) = local_seats([name], (row.address for row in rows))
    return group.add(environment, local.files, seat)


class Supervisor:
    """``wanted``: the members that the group is changed to, once, after its start; none to leave it as it is."""

    def __init__(
        self, environment: Mapping[str, str], shared: Shared, wanted: Sequence[str], *, etcd: bool
    ) -> None:
        self._environment = environment
        self._shared = shared
        self._wanted = wanted
        self._etcd = etcd
        self._data = get_data_dir(environment)
        self._local = LocalGroup(get_local_group_path(self._data))
        self._children: dict[str, Child] = {}
        self._keeping: dict[str, asyncio.Task[None]] = {}
        self._profiles: dict[str, str] = {}
        self._runners: dict[str, tuple[RunnerChild, asyncio.Task[None]]] = {}
        self._tasks = asyncio.TaskGroup()
        self._client = httpx.AsyncClient(trust_env=False)
        self._told: dict[object, str] = {}
        self._address = ""
        self._led_at = time.monotonic()

    async def run(self, profiles: Mapping[str, str]) -> None:
        """Until a signal; a second one kills. Raises Misconfigured if too few members can start.

        ``profiles``: by the name of the member that gets a runner with it.
        """
        self._profiles = dict(profiles)
        work = asyncio.create_task(self._work())

        def signalled() -> None:
            if not work.cancel():
                runners = [process for process, _ in self._runners.values()]
                for child in (*self._children.values(), *runners):
                    child.kill()

        add_stop_signal_handler(signalled)
        try:
            with suppress(asyncio.CancelledError):
                await work
        except ExceptionGroup as failed:
            raise failed.exceptions[0] from None
        finally:
            # Runners give their claims back, which needs the group.
            await asyncio.gather(*(runner.stop() for runner, _ in self._runners.values()))
            # The writer stops before the others, since it needs a quorum to record its last writes.
            if writer := self._writer():
                await writer.stop()
            await asyncio.gather(*(child.stop() for child in self._children.values()))
            self._say("stopped")

    async def _work(self) -> None:
        async with self._client, self._tasks:
            for name in self._members():
                self._start(name)
            self._tasks.create_task(self._become_wanted())
            while True:
                try:
                    await self._round()
                    self._start_runners()
                except OSError as error:
                    self._say_once("disk", f"{self._data} cannot be written: {error.strerror}")
                await asyncio.sleep(ROUND_S)

    async def _round(self) -> None:
        self._publish_address()
        failed = [child for child in self._children.values() if child.fault]
        if led := self._leader():
            self._led_at = time.monotonic()
            if await self._follow(*led):
                self._tell_faults(failed)
        elif all(child.status is None and not child.fault for child in self._children.values()):
            self._led_at = time.monotonic()
        elif time.monotonic() > self._led_at + LEADERLESS_S or len(failed) == len(self._children):
            self._tell_faults(failed)
            if len(failed) * (1 if self._etcd else 2) >= len(self._children):
                raise Misconfigured(TOO_FEW)
            needed = "etcd answers" if self._etcd else "a majority is up"
            self._say_once("lead", f"no leader: no webhook is accepted until {needed}")

    async def _follow(self, leader: Child, status: GroupStatus) -> bool:
        """Returns whether the children are now known to be members."""
        if self._told.get("lead") != (line := f"{leader.name} leads"):
            self._local.lead(leader.name)
            self._say_once("lead", line)
        for name in sorted(_names(status) - self._children.keys()):
            if self._local.files.file(name).exists():
                self._start(name)
                self._say(f"{name} is added")
        ended = {name for name, child in self._children.items() if not child.runs}
        if ended - _names(status) or any(self._untold(self._children[name]) for name in ended):
            # A ledger is deleted only once the group has answered without its member.
            if (current := await leader.ask(self._client, "current")) is None:
                return False
            for name in ended - _names(current):
                await self._delete(name)
        return True

    def _members(self) -> Sequence[str]:
        return self._local.names()

    def _child(self, name: str) -> Child:
        return Child(name, self._environment, self._shared, self._say)

    def _start(self, name: str) -> None:
        child = self._child(name)
        self._children[name] = child
        self._keeping[name] = self._tasks.create_task(child.keep(self._client))

    def _start_runners(self) -> None:
        """Once the group acts. A member that is about to be removed gets none."""
        names = (self._profiles.keys() & self._children.keys()) - self._runners.keys()
        if names and (writer := self._writer()) and writer.status and writer.status.acting:
            for name in sorted(names.intersection(self._wanted or names)):
                runner = RunnerChild(self._profiles[name], self._environment, self._say)
                self._runners[name] = runner, self._tasks.create_task(runner.keep(self._client))

    async def _delete(self, name: str) -> None:
        if name in self._runners:
            runner, keeping = self._runners[name]
            keeping.cancel()
            await runner.stop()
            del self._runners[name]
        self._keeping[name].cancel()
        await self._children[name].stop()
        self._local.files.discard(name)
        with suppress(FileNotFoundError):
            shutil.rmtree(self._local.folder(name))
        del self._children[name], self._keeping[name]
        self._say(f"{name} is removed")

    async def _become_wanted(self) -> None:
        while self._wanted:
            await asyncio.sleep(ROUND_S)
            if led := self._leader():
                try:
                    await self._step(led[0])
                except (Outage, UserMistake, Misconfigured) as error:
                    self._say_once("agents", f"--agents is not in force yet: {error}")
                    await asyncio.sleep(LEADERLESS_S)

    async def _step(self, leader: Child) -> None:
        """New members come first; an old one leaves when they have the log."""
        if (status := await leader.ask(self._client, "current")) is None:
            return
        missing = [name for name in self._wanted if name not in _names(status)]
        extra = [row for row in status.members if row.name not in self._wanted]
        ready = all(row.role in UP for row in status.members if row not in extra)
        if missing and len(status.members) < most(etcd=self._etcd):
            await asyncio.to_thread(add, leader.environment, self._local, missing[0])
        elif not extra:
            self._wanted = ()
        elif ready:
            first = min(extra, key=lambda row: (row.role in UP, row.name == leader.name))
            await asyncio.to_thread(group.ask, leader.environment, "remove", name=first.name)

    def _writer(self) -> Child | None:
        return led[0] if (led := self._leader()) else None

    def _leader(self) -> tuple[Child, GroupStatus] | None:
        answers = ((one, one.status) for one in self._children.values() if one.status)
        leading = (
            (one, status) for one, status in answers if status.acting and status.leader == one.name
        )
        return max(leading, key=lambda pair: pair[1].term, default=None)

    def _asked_directly(self) -> Child | None:
        """While nobody accepts on the shared socket, a member's own address can still say why."""
        answering = [child for child in self._children.values() if child.status]
        return answering[0] if answering and not any(child.up for child in answering) else None

    def _publish_address(self) -> None:
        """For the terminal."""
        address = url_of(self._shared.listening)
        if child := self._asked_directly():
            with suppress(Outage):  # it has just stopped
                address = local_bot.address(child.environment)
        if address != self._address:
            new = get_bot_address_path(self._local.path)
            write_private_file(new, f"{address}\n")
            new.replace(get_bot_address_path(self._data))
            self._address = address

    def _untold(self, child: Child) -> bool:
        return child.fault is not None and child not in self._told

    def _tell_faults(self, failed: Sequence[Child]) -> None:
        for child in failed:
            if child.name in self._children:
                self._say_once(child, f"{child.name} is not restarted: {child.fault}")

    def _say_once(self, topic: object, line: str) -> None:
        if self._told.get(topic) != line:
            self._told[topic] = line
            self._say(line)

    def _say(self, line: str) -> None:
        up = sum(child.up for child in self._children.values())
        with suppress(OSError):  # The group keeps running if the output is closed.
            show(f"{time.strftime('%H:%M:%S')}  {up}/{len(self._children)} up  {line}")


def _names(status: GroupStatus) -> set[str]:
    return {row.name for row in status.members}
