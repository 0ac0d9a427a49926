"""Four whole replicas and an executor in this process, over TLS, with one sandbox."""

import asyncio
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path

from bot.app import Adapters, Bot, Timeouts
from bot.cluster.group.founding import GroupFolder
from bot.cluster.untrusted.founding import write_member_files
from bot.cluster.untrusted.service import PbftService
from bot.cluster.untrusted.times import PbftTimeouts
from bot.config.pbft import PbftFile, read_member_file
from bot.config.settings import read_settings
from bot.log.history import Head
from bot.log.outcome import Disputed
from bot.record.entry import Proposal
from bot.record.group import Seat
from bot.running import Running, run_replica
from tests.cli.living import Life, is_quiet, sandbox
from tests.cluster.group.bots import QUICK, free_address, wait_for
from tests.cluster.pbft_group import CALM, NEVER

NAMES = ("executor", "a", "b", "c", "d")
TIMES = PbftTimeouts(
    listed=NEVER, poll=0.01, check=NEVER, sweep=NEVER, overdue=NEVER, pace=replace(CALM, tick=0.05)
)
"""Nothing happens because time has passed."""


@dataclass
class Parties:
    life: Life
    folder: Path
    timeouts: Timeouts
    up: dict[str, Running] = field(default_factory=dict)
    _stacks: dict[str, AsyncExitStack] = field(default_factory=dict)

    def __getitem__(self, name: str) -> Bot:
        return self.up[name].bot

    def service(self, name: str) -> PbftService:
        service = self[name].pbft
        assert service is not None
        return service

    async def start(self, name: str, adapters: Adapters | None = None) -> None:
        file = read_member_file(self.folder / f"{name}.yml")
        assert isinstance(file, PbftFile)
        own = {"ECOS_DATA_DIR": str(self.folder / name)}
        own |= {} if file.is_executor else {"ECOS_PRIVATE_KEY": ""}
        settings = replace(read_settings(self.life.environment | own, pbft=file), crews=None)
        stack = self._stacks[name] = AsyncExitStack()
        self.up[name] = await stack.enter_async_context(
            run_replica(settings, self.timeouts, adapters)
        )

    async def kill(self, *names: str) -> None:
        for name in names:
            self.up.pop(name).kill()
        await asyncio.gather(*(self._stacks.pop(name).aclose() for name in names))

    def deliver_to(self, name: str) -> None:
        self.life.box.webhook_url = f"{self.up[name].url}/webhooks"

    async def until(self, holds: Callable[[], object]) -> None:
        await wait_for(holds, self.up)

    async def settled(self, replies: int = 0) -> None:
        """Wait for so many ``replies``, and until all have the same entries and nothing is under way."""

        def quiet() -> bool:
            same = len({run.bot.state.applied for run in self.up.values()}) == 1
            return same and is_quiet(self.life, self.up["executor"])

        await self.until(lambda: len(self.life.comments()) >= replies and quiet())

    async def refusal(self, name: str, batch: Sequence[Proposal]) -> str | None:
        """What the group says if ``name`` proposes ``batch``, past the checks of its own ecos."""
        try:
            await self.service(name).engine.append(batch)
        except Disputed as dispute:
            return str(dispute)
        return None


@asynccontextmanager
async def parties(folder: Path, times: PbftTimeouts = TIMES) -> AsyncIterator[Parties]:
    """From when the executor has read the sandbox. ``a`` is the primary, and webhooks go to ``d``."""
    write_member_files(
        GroupFolder(folder), [Seat(name, free_address(), "") for name in NAMES], Head()
    )
    async with sandbox(folder) as life:
        group = Parties(life, folder, replace(QUICK, pbft=times))
        try:
            for name in NAMES:
                await group.start(name)
            group.deliver_to("d")
            await group.settled()
            await group.until(lambda: not any(group.service(name).starting for name in NAMES))
            yield group
        finally:
            await group.kill(*group.up)
