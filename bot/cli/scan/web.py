"""``ecos scan --web``: the dashboard's pages that need no running bot, for the data folder of a scan, on loopback."""

import asyncio
import secrets
import threading
import webbrowser
from dataclasses import dataclass, replace
from typing import Any, cast

from bot.api.server import Server, listen, url_of
from bot.cli.client.ledger import Opened
from bot.cli.output.formatting import show
from bot.config.dashboard import PORT_VARIABLE, AnonymousAccess, DashboardSettings
from bot.dashboard.page import Parts
from bot.dashboard.pages import (
    agents,
    ecosystem,
    home,
    issues,
    masters,
    plan_files,
    related,
    runs,
    search,
)
from bot.dashboard.review import page as review
from bot.dashboard.web import Dashboard
from bot.log.history import Reading
from bot.state.model import State
from bot.system.clock import wall_clock
from bot.vocabulary import Instant, RepoId

LOOPBACK = "127.0.0.1"


@dataclass(frozen=True, slots=True)
class _Stored(Parts):
    """No bot runs, and these pages need only the state and the ledger."""

    found: Opened = cast("Any", None)

    @property
    def state(self) -> State:
        return self.found.state

    @property
    def ledger(self) -> Reading:
        return self.found.history

    def now(self) -> Instant:
        return wall_clock()

    def is_stale(self, repos: frozenset[RepoId]) -> bool:
        return False


async def serve(found: Opened, port: int, path: str) -> None:
    """Open ``path`` in the browser, and answer until Ctrl-C. Raises Misconfigured."""
    absent: Any = None
    parts = _Stored(absent, absent, absent, found.pages, found=found)
    settings = DashboardSettings(port, LOOPBACK, open=AnonymousAccess.EVERYTHING)
    dashboard = Dashboard(settings, parts, secrets.token_bytes(32))
    dashboard.pages = (
        *home.PAGES,
        *ecosystem.PAGES,
        *issues.PAGES,
        *masters.PAGES,
        *plan_files.PAGES,
        *review.PAGES,
        *search.PAGES,
        *related.PAGES,
        # These get no menu entry, and are served only because other pages link to them.
        *(replace(one, menu=None) for one in (agents.PAGES[0], *runs.PAGES)),
    )
    server = Server(dashboard)
    with listen(LOOPBACK, port, PORT_VARIABLE) as listening:
        answering = asyncio.create_task(server.serve(sockets=[listening]))
        address = url_of(listening) + path
        show(f"\nDashboard: {address} (Ctrl-C ends it)", err=True)
        threading.Thread(target=webbrowser.open, args=(address,), daemon=True).start()
        try:
            await asyncio.shield(answering)
        finally:
            dashboard.live.closed.set()
            server.should_exit = True
            await asyncio.wait({answering})
