"""The real clients and the stand-ins on loopback. Both share a clock that only the clients' pauses advance."""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace

from bot.config.research import build_sandbox_research_settings
from bot.features.drafts.research.shell import SECONDS_PER_DAY, PaperServices
from bot.lab.sandbox import shell
from bot.lab.sandbox.papers.catalogue import Work
from bot.lab.sandbox.papers.stand_ins import StandIns
from bot.lab.sandbox.world import World
from bot.orchestrator.runtime.library import PaperLibrary
from bot.vocabulary import Instant
from tests.replica.harness import seeded_store


class Served:
    now = 0.0
    library: PaperLibrary
    stand_ins: StandIns

    async def sleep(self, seconds: float) -> None:
        self.now += seconds


@asynccontextmanager
async def served(catalogue: Sequence[Work] | None = None) -> AsyncIterator[Served]:
    it, world = Served(), World(seeded_store())
    async with shell.running(world, None, None, lambda: Instant(int(it.now * 1000))) as box:
        settings = replace(
            build_sandbox_research_settings(box.url),
            mailto="ops@example.org",
            timeout=SECONDS_PER_DAY,
        )
        it.library = PaperLibrary(
            PaperServices(settings, lambda: it.now, it.sleep).query_papers, settings
        )
        it.stand_ins, box.papers.catalogue = box.papers, catalogue
        yield it
