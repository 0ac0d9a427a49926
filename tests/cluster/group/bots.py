"""Runs a group of complete bots in this process. They talk over TLS and share one GitHub sandbox."""

import asyncio
import os
import socket
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from copy import replace
from dataclasses import dataclass, field
from itertools import cycle
from pathlib import Path

from bot.app.adapters import ReplicaAdapters, ReplicaTimeouts
from bot.app.lifecycle import Running, run_replica
from bot.basics.vocabulary import DAY
from bot.cli.admin.group_init import init_group, parse_seat
from bot.cluster.group.founding import GroupFolder
from bot.cluster.group.service import GroupService
from bot.config.group import EtcdAddress, read_group_file
from bot.config.settings import read_settings
from bot.github.limits import RateLimits
from tests.cli.living import LONG_TIMEOUTS, LiveSandbox, is_bot_idle

GROUP_TEST_TIMEOUTS = replace(LONG_TIMEOUTS, github=RateLimits().speed_up(50))
_FIRST_PORT = 10_000 + os.getpid() % 220 * 100
_PORTS = cycle(range(_FIRST_PORT, _FIRST_PORT + 100))


def find_free_address() -> str:
    """Return an unused ``host:port`` on loopback.

    The port is below the range that the system hands out, so that it stays free while its member is down.
    """
    while True:
        with suppress(OSError), socket.create_server(("127.0.0.1", port := next(_PORTS))):
            return f"127.0.0.1:{port}"


async def wait_while_members_run(condition: Callable[[], object], members: dict[str, Running]) -> None:
    """Poll until ``condition`` is true. If one of ``members`` ends in the meantime, raise its error."""
    while not condition():
        for run in [*members.values()]:
            if run.has_ended:
                await run.wait_for_failure()
        await asyncio.sleep(0.01)


@dataclass
class BotGroup:
    """Starts, stops and waits for the bots of a group. The data folder of each member is ``folder / name``."""

    life: LiveSandbox
    folder: Path
    timeouts: ReplicaTimeouts = GROUP_TEST_TIMEOUTS
    up: dict[str, Running] = field(default_factory=dict)
    """The members that are running, by name."""
    _stacks: dict[str, AsyncExitStack] = field(default_factory=dict)

    @property
    def files(self) -> GroupFolder:
        """The folder with the group's configuration files and certificates."""
        return GroupFolder(self.folder / "files")

    def environment(self, name: str) -> dict[str, str]:
        """Return the environment variables of the member ``name``."""
        return self.life.environment | {"ECOS_DATA_DIR": str(self.folder / name)}

    def group(self, name: str) -> GroupService:
        """Return the group service of the running member ``name``."""
        group = self.up[name].bot.group
        assert isinstance(group, GroupService)
        return group

    async def start(self, name: str, adapters: ReplicaAdapters | None = None, **variables: str) -> Running:
        settings = read_settings(self.environment(name) | variables)
        assert settings.crews is not None
        crews = replace(settings.crews, background=False, deadline=DAY)
        settings = replace(settings, crews=crews, group=read_group_file(self.files.get_config_path(name)))
        stack = self._stacks[name] = AsyncExitStack()
        self.up[name] = await stack.enter_async_context(run_replica(settings, self.timeouts, adapters))
        return self.up[name]

    async def stop(self, name: str, *, kill: bool = False) -> None:
        run = self.up.pop(name)
        if kill:
            run.kill()
        await self._stacks.pop(name).aclose()

    def deliver_to(self, name: str) -> None:
        """Make the sandbox send its webhooks to the member ``name``."""
        self.life.box.webhook_url = f"{self.up[name].url}/webhooks"

    async def until(self, condition: Callable[[], object]) -> None:
        """Wait until ``condition`` is true. If a member ends in the meantime, raise its error."""
        await wait_while_members_run(condition, self.up)

    async def wait_for_leader(self) -> str:
        """Wait until a member leads, and return its name."""
        await self.until(self._list_leaders)
        return self._list_leaders()[0]

    async def wait_until_healthy(self) -> None:
        """Wait until every running member reports that the group is healthy."""
        await self.until(lambda: all(self.group(name).build_status().healthy for name in self.up))

    async def settled(self) -> None:
        """Wait until no work is in progress and all running members have applied the same entries."""

        def is_settled() -> bool:
            same = len({run.bot.state.applied_index for run in self.up.values()}) == 1
            return same and any(is_bot_idle(self.life, self.up[name]) for name in self._list_leaders())

        await self.until(is_settled)

    async def close(self) -> None:
        await asyncio.gather(*(self.stop(name, kill=True) for name in [*self.up]))

    def _list_leaders(self) -> list[str]:
        return [name for name, run in self.up.items() if run.bot.shell.is_leading]


@asynccontextmanager
async def open_bot_group(
    life: LiveSandbox, folder: Path, *names: str, etcd: EtcdAddress | None = None, backup: Path | None = None
) -> AsyncIterator[BotGroup]:
    """Start a group of bots, and yield it once all members are voters and have read the sandbox.

    Webhooks go to the last member in ``names``.
    """
    group, seats = (BotGroup(life, folder), [parse_seat(f"{name}={find_free_address()}") for name in names])
    await asyncio.to_thread(init_group, folder / names[0], group.files, seats, etcd, backup)
    try:
        for name in reversed(names):
            await group.start(name)
        await group.wait_until_healthy()
        group.deliver_to(names[-1])
        await group.settled()
        yield group
    finally:
        await group.close()
