"""Runs a PBFT group of four complete replicas and an executor in this process, over TLS, with one GitHub sandbox."""

import asyncio
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path

from bot.app.adapters import ReplicaAdapters, ReplicaTimeouts
from bot.app.lifecycle import Running, run_replica
from bot.app.wiring import Bot
from bot.cluster.group.founding import GroupFolder
from bot.cluster.untrusted.founding import write_member_files
from bot.cluster.untrusted.service import PbftService
from bot.cluster.untrusted.timeouts import PbftTimeouts
from bot.config.pbft import PbftFile, read_member_file
from bot.config.settings import read_settings
from bot.log.errors import Disputed
from bot.log.history import CommittedHead
from bot.record.entry import Proposal
from bot.record.group import GroupMemberSeat
from tests.cli.living import LiveSandbox, is_bot_idle, open_live_sandbox
from tests.cluster.group.bots import GROUP_TEST_TIMEOUTS, find_free_address, wait_while_members_run
from tests.cluster.pbft_group import NEVER, PACE_WITHOUT_TIMEOUTS

NAMES = ("executor", "a", "b", "c", "d")
TIMES = PbftTimeouts(
    listed=NEVER, poll=0.01, check=NEVER, sweep=NEVER, overdue=NEVER, pace=replace(PACE_WITHOUT_TIMEOUTS, tick=0.05)
)
"""Timing settings under which no timeout or periodic check ever fires."""


@dataclass
class PbftBotGroup:
    """Starts, kills and waits for the bots of a PBFT group. Index it with a member's name to get that member's bot."""

    life: LiveSandbox
    folder: Path
    timeouts: ReplicaTimeouts
    up: dict[str, Running] = field(default_factory=dict)
    """The members that are running, by name."""
    _stacks: dict[str, AsyncExitStack] = field(default_factory=dict)

    def __getitem__(self, name: str) -> Bot:
        return self.up[name].bot

    def service(self, name: str) -> PbftService:
        """Return the PBFT service of the member ``name``."""
        service = self[name].pbft
        assert service is not None
        return service

    async def start(self, name: str, adapters: ReplicaAdapters | None = None) -> None:
        """Start the member ``name``. Only the executor gets the App's private key."""
        file = read_member_file(self.folder / f"{name}.yml")
        assert isinstance(file, PbftFile)
        own = {"ECOS_DATA_DIR": str(self.folder / name)}
        own |= {} if file.is_executor else {"ECOS_PRIVATE_KEY": ""}
        settings = replace(read_settings(self.life.environment | own, pbft=file), crews=None)
        stack = self._stacks[name] = AsyncExitStack()
        self.up[name] = await stack.enter_async_context(run_replica(settings, self.timeouts, adapters))

    async def kill(self, *names: str) -> None:
        for name in names:
            self.up.pop(name).kill()
        await asyncio.gather(*(self._stacks.pop(name).aclose() for name in names))

    def deliver_to(self, name: str) -> None:
        """Make the sandbox send its webhooks to the member ``name``."""
        self.life.box.webhook_url = f"{self.up[name].url}/webhooks"

    async def until(self, condition: Callable[[], object]) -> None:
        """Wait until ``condition`` is true. If a member ends in the meantime, raise its error."""
        await wait_while_members_run(condition, self.up)

    async def settled(self, replies: int = 0) -> None:
        """Wait until there are at least ``replies`` replies, all members have the same entries, and no work
        is in progress.
        """

        def is_settled() -> bool:
            same = len({run.bot.state.applied_index for run in self.up.values()}) == 1
            return same and is_bot_idle(self.life, self.up["executor"])

        await self.until(lambda: len(self.life.comments()) >= replies and is_settled())

    async def propose_and_get_refusal(self, name: str, batch: Sequence[Proposal]) -> str | None:
        """Make the member ``name`` propose ``batch``, and return why the group refuses it, or None if it is accepted.

        The batch bypasses the checks of the proposing member's own bot.
        """
        try:
            await self.service(name).engine.append(batch)
        except Disputed as dispute:
            return str(dispute)
        return None


@asynccontextmanager
async def open_pbft_bot_group(folder: Path, times: PbftTimeouts = TIMES) -> AsyncIterator[PbftBotGroup]:
    """Start the group, and yield it once the executor has read the sandbox.

    The member ``a`` is the primary, and webhooks go to the member ``d``.
    """
    write_member_files(
        GroupFolder(folder), [GroupMemberSeat(name, find_free_address(), "") for name in NAMES], CommittedHead()
    )
    async with open_live_sandbox(folder) as life:
        group = PbftBotGroup(life, folder, replace(GROUP_TEST_TIMEOUTS, pbft=times))
        try:
            for name in NAMES:
                await group.start(name)
            group.deliver_to("d")
            await group.settled()
            await group.until(lambda: not any(group.service(name).starting for name in NAMES))
            yield group
        finally:
            await group.kill(*group.up)
