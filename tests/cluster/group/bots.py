"""Whole bots of one group in this process, over TLS, with one sandbox."""

import asyncio
import os
import socket
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from dataclasses import dataclass, field, replace
from itertools import cycle
from pathlib import Path

from bot.app import Adapters, Timeouts
from bot.cli.admin.group_init import init_group, parse_seat
from bot.cluster.group.founding import GroupFolder
from bot.cluster.group.service import GroupService
from bot.config.group import EtcdAddress, read_group_file
from bot.config.settings import read_settings
from bot.github.limits import RateLimits
from bot.running import Running, run_replica
from bot.vocabulary import DAY
from tests.cli.living import LONG_TIMEOUTS, Life, is_quiet

QUICK = replace(LONG_TIMEOUTS, github=RateLimits().speed_up(50))
_FIRST = 10_000 + os.getpid() % 220 * 100
_PORTS = cycle(range(_FIRST, _FIRST + 100))


def free_address() -> str:
    """Below the ports that the system hands out, so that it stays free while its member is down."""
    while True:
        with suppress(OSError), socket.create_server(("127.0.0.1", port := next(_PORTS))):
            return f"127.0.0.1:{port}"


async def wait_for(holds: Callable[[], object], up: dict[str, Running]) -> None:
    """Raises the error of a member that ends meanwhile."""
    while not holds():
        for run in [*up.values()]:
            if run.has_ended:
                await run.wait_for_failure()
        await asyncio.sleep(0.01)


@dataclass
class Bots:
    """The data folder of each member is ``folder / name``. ``up``: those that run."""

    life: Life
    folder: Path
    timeouts: Timeouts = QUICK
    up: dict[str, Running] = field(default_factory=dict)
    _stacks: dict[str, AsyncExitStack] = field(default_factory=dict)

    @property
    def files(self) -> GroupFolder:
        return GroupFolder(self.folder / "files")

    def environment(self, name: str) -> dict[str, str]:
        return self.life.environment | {"ECOS_DATA_DIR": str(self.folder / name)}

    def group(self, name: str) -> GroupService:
        group = self.up[name].bot.group
        assert isinstance(group, GroupService)
        return group

    async def start(self, name: str, adapters: Adapters | None = None, **variables: str) -> Running:
        settings = read_settings(self.environment(name) | variables)
        assert settings.crews is not None
        crews = replace(settings.crews, background=False, deadline=DAY)
        settings = replace(
            settings, crews=crews, group=read_group_file(self.files.get_config_path(name))
        )
        stack = self._stacks[name] = AsyncExitStack()
        self.up[name] = await stack.enter_async_context(
            run_replica(settings, self.timeouts, adapters)
        )
        return self.up[name]

    async def stop(self, name: str, *, kill: bool = False) -> None:
        run = self.up.pop(name)
        if kill:
            run.kill()
        await self._stacks.pop(name).aclose()

    def deliver_to(self, name: str) -> None:
        self.life.box.webhook_url = f"{self.up[name].url}/webhooks"

    async def until(self, holds: Callable[[], object]) -> None:
        await wait_for(holds, self.up)

    async def leader(self) -> str:
        await self.until(self._leading)
        return self._leading()[0]

    async def healthy(self) -> None:
        await self.until(lambda: all(self.group(name).build_status().healthy for name in self.up))

    async def settled(self) -> None:
        """Wait until nothing is under way, and all that run have the same entries."""

        def quiet() -> bool:
            same = len({run.bot.state.applied for run in self.up.values()}) == 1
            return same and any(is_quiet(self.life, self.up[name]) for name in self._leading())

        await self.until(quiet)

    async def close(self) -> None:
        await asyncio.gather(*(self.stop(name, kill=True) for name in [*self.up]))

    def _leading(self) -> list[str]:
        return [name for name, run in self.up.items() if run.bot.shell.is_leading]


@asynccontextmanager
async def bots(
    life: Life,
    folder: Path,
    *names: str,
    etcd: EtcdAddress | None = None,
    backup: Path | None = None,
) -> AsyncIterator[Bots]:
    """From when all vote and have read the sandbox. Webhooks go to the last one."""
    group, seats = Bots(life, folder), [parse_seat(f"{name}={free_address()}") for name in names]
    await asyncio.to_thread(init_group, folder / names[0], group.files, seats, etcd, backup)
    try:
        for name in reversed(names):
            await group.start(name)
        await group.healthy()
        group.deliver_to(names[-1])
        await group.settled()
        yield group
    finally:
        await group.close()
