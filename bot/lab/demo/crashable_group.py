"""Several crashable bots as a Raft group: in this process, but each with its own ledger, and connected by TLS."""

import asyncio
from collections.abc import Callable
from contextlib import AsyncExitStack, closing, suppress
from copy import replace
from dataclasses import dataclass
from functools import partial

import click

from bot.api.server import get_socket_url, open_listening_socket
from bot.api.shared_socket import SharedSocket
from bot.app.adapters import ReplicaAdapters, ReplicaTimeouts, open_ledger
from bot.app.lifecycle import Running
from bot.cluster.group.founding import build_founding_write
from bot.cluster.group.local import LOOPBACK, LocalGroup, allocate_local_seats
from bot.cluster.group.ownership import assign_ledger_owner, generate_replica_id
from bot.cluster.group.status import GroupStatus
from bot.config.folder import (
    get_bot_address_path,
    get_ledger_path,
    get_local_group_path,
    make_data_folder,
    renew_operator_token,
)
from bot.config.group import read_group_file
from bot.config.settings import Settings
from bot.github.port import Call, GitHub, Outcome
from bot.lab.demo.crashable_bot import CrashableBot
from bot.lab.sandbox.shell import Sandbox
from bot.state.snapshot import compute_state_hash
from bot.system.private_files import write_private_file
from bot.system.tasks import wait_for

NAMES = "abcde"
DOWN_S = 4.0
"""Seconds until a killed member starts again."""
POLL_S = 0.02


class CrashableGroup:
    """Used like a :class:`CrashableBot`. ``armed``: the leader dies when GitHub has its next comment, and before it
    gets the answer.
    """

    def __init__(
        self, settings: Settings, timeouts: ReplicaTimeouts, adapters: ReplicaAdapters, box: Sandbox, size: int
    ) -> None:
        self.settings = settings
        self.members: dict[str, CrashableBot] = {}
        self.armed = False
        self._timeouts, self._adapters, self._box = timeouts, adapters, box
        self._names = NAMES[:size]
        self._local = LocalGroup(get_local_group_path(settings.data_dir))
        self._last = self._names[0]
        self._hurried = asyncio.Event()
        self._ending = False
        self._stack = AsyncExitStack()

    @property
    def run(self) -> Running:
        """The leader, or the last one."""
        return self.members[self._leader() or self._last].run

    @property
    def url(self) -> str:
        """That of a follower, if one is up."""
        followers = (name for name in self.members if self._role(name) == "follower")
        return self.members[next(followers, self._last)].run.url

    @property
    def kills(self) -> int:
        return sum(one.kills for one in self.members.values())

    @property
    def up(self) -> bool:
        """Whether one leads, and all that run have folded the same entries."""
        applied = {one.run.bot.state.applied_index for one in self.members.values() if one.up}
        return self._leader() == self._last and len(applied) == 1

    async def begin(self) -> None:
        """Returns when all vote. Call :meth:`end` even if it fails."""
        local, data = self._local, self.settings.data_dir
        self._found(self._names[0])
        shared = SharedSocket(self._stack.enter_context(open_listening_socket(LOOPBACK, 0)), renew_operator_token(data))
        write_private_file(get_bot_address_path(data), f"{get_socket_url(shared.listening)}\n")
        self._stack.callback(get_bot_address_path(data).unlink)
        for name in self._names:
            file = read_group_file(local.group_folder.get_config_path(name))
            own = replace(self.settings, data_dir=local.get_member_folder(name), group=file)
            adapters = replace(self._adapters, github=partial(_Watched, self._commented))
            bot = CrashableBot(own, self._timeouts, adapters, shared=shared, down=self._down)
            await bot.begin()
            self.members[name] = bot
        self._watching = asyncio.create_task(self._watch())
        self._stack.callback(self._watching.cancel)
        await self._until(self._healthy)

    def kill(self) -> None:
        """Kill the leader, if there is one."""
        if (name := self._leader()) is not None:
            self.armed = False
            self.members[name].kill()
            click.echo(f"The leader {name} is killed.", err=True)
            self._show()

    async def arm(self) -> None:
        self.armed = True

    async def finish(self) -> None:
        """Kill the leader if that is still due, and wait until all are back."""
        await self._until(lambda: self.up)
        if self.armed:
            self.kill()
            await self._until(lambda: self.up)
        self._hurried.set()
        await self._until(self._healthy)
        self._hurried.clear()

    def differences(self) -> tuple[str, ...]:
        """A sentence for each log or state that is not the leader's. Call it while the group is ``up``."""

        def content(run: Running) -> dict[str, object]:
            state = run.bot.state
            entries = [one.entry for one in run.bot.ledger.read(limit=state.applied_index)]
            return {"log": entries, "state": compute_state_hash(state)}

        if not all(one.up for one in self.members.values()):
            return ("a replica is down, so not all were compared",)
        wanted = content(self.run)
        return tuple(
            f"the {what} of replica {name} differs from the leader's"
            for name, one in self.members.items()
            for what, value in content(one.run).items()
            if value != wanted[what]
        )

    def figures(self) -> dict[str, object]:
        return {"replicas": len(self.members), "kills": self.kills}

    async def mind(self) -> None:
        """Raise the error that ended a member, unless it was killed."""
        for one in self.members.values():
            await one.mind()
        if self._watching.done():
            self._watching.result()

    async def broken(self) -> None:
        await self._until(lambda: False)

    async def end(self) -> None:
        self._ending = True
        self._hurried.set()
        async with self._stack:
            await asyncio.gather(*(one.end() for one in self.members.values()))

    def _found(self, name: str) -> None:
        """At the time of the story: the time in a log never goes back."""
        local, founder = self._local, generate_replica_id()
        for path in (local.path, local.group_folder.path, local.get_member_folder(name)):
            make_data_folder(path)
        first = local.group_folder.write_group_files(allocate_local_seats(self._names), founder, founding_index=2)
        with closing(open_ledger(get_ledger_path(local.get_member_folder(name)))) as ledger:
            ledger.write(build_founding_write(ledger, first, first.group, self._adapters.now()))
            assign_ledger_owner(ledger, first.group, name, founder)
        local.update_leader_symlink(name)

    def _commented(self) -> None:
        if self.armed:
            self.kill()

    async def _down(self) -> None:
        with suppress(TimeoutError):
            await wait_for(self._hurried.wait(), DOWN_S)

    async def _until(self, is_met: Callable[[], bool]) -> None:
        while not is_met():
            await self.mind()
            await asyncio.sleep(POLL_S)

    async def _watch(self) -> None:
        while not self._ending:
            self._show()
            await asyncio.sleep(POLL_S)

    def _show(self) -> None:
        """Tell the pages and the terminal who leads, and the sandbox where to send webhooks."""
        if (name := self._leader()) and name != self._last:
            self._last = name
            self._local.update_leader_symlink(name)
            click.echo(f"Replica {name} leads now.", err=True)
        self._box.world.replicas = tuple((name, self._role(name)) for name in self.members)
        if self._box.webhook_url != (url := f"{self.url}/webhooks"):
            self._box.webhook_url = url

    def _leader(self) -> str | None:
        bots = {name: one.run.bot for name, one in self.members.items() if one.up}
        leading = (name for name, bot in bots.items() if bot.shell.is_leading)
        return max(leading, key=lambda name: bots[name].state.term, default=None)

    def _role(self, name: str) -> str:
        member = self.members[name].run.bot.member
        if member is None or not self.members[name].up:
            return "down"
        return "starting" if member.starting else "leader" if name == self._leader() else "follower"

    def _healthy(self) -> bool:
        return all(one.up and _status(one).healthy for one in self.members.values())


def _status(member: CrashableBot) -> GroupStatus:
    assert member.run.bot.group is not None
    return member.run.bot.group.build_status()


@dataclass(frozen=True, slots=True)
class _Watched:
    commented: Callable[[], None]
    real: GitHub

    async def send(self, call: Call) -> Outcome:
        outcome = await self.real.send(call)
        if call.method == "POST" and call.path.endswith("/comments"):
            self.commented()
        return outcome
