"""Runs the real arXiv and Crossref clients against fake services on loopback.

Both sides share a virtual clock that advances only when the clients sleep.
"""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from copy import replace

from bot.basics.vocabulary import Instant
from bot.config.research import build_sandbox_research_settings
from bot.features.plans.drafts.research.shell import SECONDS_PER_DAY, PaperServices
from bot.lab.sandbox import shell
from bot.lab.sandbox.papers.catalogue import Work
from bot.lab.sandbox.papers.fakes import FakePaperServices
from bot.lab.sandbox.world import World
from bot.orchestrator.runtime.paper_library import PaperLibrary
from tests.replica.harness import build_seeded_store


class ResearchHarness:
    """Holds the real paper clients, the fake services and their shared virtual clock."""

    now = 0.0
    """The virtual time in seconds."""
    library: PaperLibrary
    is_simulated: FakePaperServices

    async def sleep(self, seconds: float) -> None:
        """Advance the virtual clock instead of waiting."""
        self.now += seconds


@asynccontextmanager
async def serve_fake_paper_services(catalogue: Sequence[Work] | None = None) -> AsyncIterator[ResearchHarness]:
    """Start the fake arXiv and Crossref services, and yield a harness whose clients use them.

    If ``catalogue`` is given, the services offer those publications.
    """
    harness, world = ResearchHarness(), World(build_seeded_store())
    async with shell.running(world, None, None, lambda: Instant(int(harness.now * 1000))) as box:
        settings = replace(build_sandbox_research_settings(box.url), mailto="ops@example.org", timeout=SECONDS_PER_DAY)
        harness.library = PaperLibrary(
            PaperServices(settings, lambda: harness.now, harness.sleep).query_papers, settings
        )
        harness.is_simulated, box.papers.catalogue = box.papers, catalogue
        yield harness
