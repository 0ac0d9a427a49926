"""Runs a replica with a clock that a test can set wrong."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass

from bot.app.adapters import ReplicaAdapters
from bot.app.lifecycle import Running, run_replica
from bot.basics.vocabulary import DAY, Instant
from bot.system.clock import wall_clock
from tests.cli.living import LONG_TIMEOUTS, LiveSandbox

YEAR = 365 * DAY


@dataclass
class Clock:
    ahead: int = 0

    def __call__(self) -> Instant:
        return Instant(wall_clock() + self.ahead)


@asynccontextmanager
async def bot(life: LiveSandbox, clock: Clock, **changed: str) -> AsyncIterator[Running]:
    settings = replace(life, environment=life.environment | changed).settings()
    async with run_replica(replace(settings, crews=None), LONG_TIMEOUTS, ReplicaAdapters(clock)) as run:
        life.box.webhook_url = f"{run.url}/webhooks"
        yield run
