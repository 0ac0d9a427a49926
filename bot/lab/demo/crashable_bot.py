"""A bot that can be killed and restarted in this process, with only what is on its disk.

A kill is like SIGKILL: nothing in flight is awaited, and nothing more is sent or received. A power loss also damages
the disk.
"""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from contextlib import AsyncExitStack
from copy import replace
from dataclasses import dataclass, field
from enum import Enum

from bot.api.shared_socket import SharedSocket
from bot.app.adapters import ReplicaAdapters, ReplicaTimeouts
from bot.app.lifecycle import Running, run_replica
from bot.basics.errors import Outage
from bot.config.settings import Settings
from bot.github.port import Call, GitHub, GitHubAnswer, Outcome
from bot.lab.demo.agreement_wrapper import AgreementWrapper
from bot.lab.demo.machine import Machine
from bot.log.errors import Stopped
from bot.log.port import ConsensusLog, Receipt
from bot.record.entry import Proposal


class CrashKind(Enum):
    KILLED = "killed"
    POWER_LOSS = "power loss"


Moment = Callable[[], CrashKind | None]
"""Called before and after each write to the log and each call to GitHub. Returns how the bot dies now, if it does."""


def never() -> CrashKind | None:
    return None


@dataclass(slots=True)
class CrashableBot:
    """``moved``: called with the bot's URL after each start. ``kills``: how often it died, power losses included.

    ``machine``: what it runs on, if that can lose power. ``down``: awaited between a death and the next start.
    """

    settings: Settings
    timeouts: ReplicaTimeouts
    adapters: ReplicaAdapters
    moved: Callable[[str], None] = lambda url: None
    moment: Moment = never
    machine: Machine | None = None
    shared: SharedSocket | None = None
    down: Callable[[], Awaitable[None]] | None = None
    kills: int = 0
    run: Running = field(init=False)
    _life: _Life = field(init=False)
    _stack: AsyncExitStack = field(init=False)
    _rising: asyncio.Task[None] | None = None

    @property
    def up(self) -> bool:
        return self._rising is None

    @property
    def url(self) -> str:
        return self.run.url

    async def begin(self) -> None:
        """Start the bot, and again if it is killed while it starts. Raises any other Outage."""
        while True:
            life = self._life = _Life(self.moment, self.machine)
            self._stack = AsyncExitStack()
            bot = run_replica(self.settings, self.timeouts, self._adapters(life), self.shared)
            try:
                self.run = await self._stack.enter_async_context(bot)
            except Outage:
                await self._stack.aclose()
                if not life.dead:
                    raise
                self.kills += 1
            else:
                life.died = self._died
                self.moved(self.run.url)
                return

    def kill(self, death: CrashKind = CrashKind.KILLED) -> None:
        """Kill the bot and restart it. Does nothing while it is down."""
        if self.up:
            self._life.die(death)

    async def mind(self) -> None:
        """Raise the error that ended the bot, unless it was killed."""
        if self._rising is not None:
            if self._rising.done():
                self._rising.result()
        elif self.run.has_ended:
            await self.run.wait_for_failure()

    async def broken(self) -> None:
        """Wait until the bot ends without being killed. Raises the error that ended it."""
        while True:
            if self._rising is not None:
                await asyncio.wait({self._rising})
                await self.mind()
            run = self.run
            await run.bot.supervisor.wait()
            if self.up and run is self.run:
                await run.wait_for_failure()
                return

    async def end(self) -> None:
        """Stop the bot normally."""
        if self._rising is not None:
            await asyncio.wait({self._rising})
        await self._stack.aclose()

    def _adapters(self, life: _Life) -> ReplicaAdapters:
        """What the bot is built on until its next death: a log and a GitHub that stop working when it dies."""
        below = self.adapters
        if self.machine is not None:
            below = replace(below, ledger=self._stack.enter_context(self.machine.on()))
        return replace(
            below,
            agreement=lambda real: _CrashableLog(below.agreement(real), life),
            github=lambda real: _CrashableCalls(below.github(real), life),
        )

    def _died(self) -> None:
        self.kills += 1
        self.run.kill()
        self._rising = asyncio.create_task(self._rise())

    async def _rise(self) -> None:
        await self._stack.aclose()
        if self.down is not None:
            await self.down()
        await self.begin()
        self._rising = None


@dataclass(slots=True)
class _Life:
    """The time between a start and a death. Once ``dead``, nothing is sent and nothing is received."""

    moment: Moment
    machine: Machine | None
    dead: bool = False
    died: Callable[[], None] | None = None

    def die(self, death: CrashKind) -> None:
        self.dead = True
        if death is CrashKind.POWER_LOSS and self.machine is not None:
            self.machine.lose_power()
        if self.died is not None:
            self.died()

    def cross(self, *, counts: bool = True) -> None:
        """Raises Stopped if the bot is dead or dies at this moment."""
        if counts and not self.dead and (death := self.moment()) is not None:
            self.die(death)
        if self.dead:
            raise Stopped("killed")


class _CrashableLog(AgreementWrapper):
    def __init__(self, real: ConsensusLog, life: _Life) -> None:
        super().__init__(real)
        self._life = life

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        self._life.cross()
        receipts = await self._real.append(batch)
        self._life.cross()
        return receipts


class _CrashableCalls:
    def __init__(self, real: GitHub, life: _Life) -> None:
        self._real = real
        self._life = life

    async def send(self, call: Call) -> Outcome:
        """A poll that finds nothing is no moment to die: most kills would hit one of these."""
        self._life.cross(counts=not call.etag)
        outcome = await self._real.send(call)
        self._life.cross(counts=not (isinstance(outcome, GitHubAnswer) and outcome.status == 304))
        return outcome
