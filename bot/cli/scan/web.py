"""``ecos scan --web``: serves the dashboard for the data folder of a scan, on the loopback address.

Only the pages that need no running bot are offered.
"""

import asyncio
import secrets
import threading
import webbrowser
from copy import replace
from dataclasses import dataclass
from typing import Any, cast

from bot.api.server import HttpServer, get_socket_url, open_listening_socket
from bot.basics.vocabulary import Instant, RepoId
from bot.cli.client.ledger import LedgerView
from bot.cli.output.formatting import print_safe_text
from bot.config.dashboard import PORT_VARIABLE, AnonymousAccess, DashboardSettings
from bot.dashboard.page import BotParts, Page
from bot.dashboard.pages import agents, ecosystem, home, issues, masters, plan_files, related, search
from bot.dashboard.review import page as review
from bot.dashboard.runs import pages as run_pages
from bot.dashboard.web import Dashboard
from bot.log.history import HistoryReader
from bot.state.model import State
from bot.system.clock import wall_clock

LOOPBACK = "127.0.0.1"


@dataclass(frozen=True, slots=True)
class _LedgerOnlyParts(BotParts):
    """The dashboard's ``BotParts`` when no bot runs: only the state and the ledger, which are all that these
    pages need.
    """

    found: LedgerView = cast("Any", None)
    """The opened ledger of the scan."""

    @property
    def state(self) -> State:
        return self.found.state

    @property
    def ledger(self) -> HistoryReader:
        return self.found.history

    def now(self) -> Instant:
        return wall_clock()

    def is_stale(self, repos: frozenset[RepoId]) -> bool:
        return False


async def serve_scan_dashboard(ledger: LedgerView, port: int, path: str) -> None:
    """Serve the dashboard for ``ledger`` until Ctrl-C, and open ``path`` in the browser. Raises Misconfigured."""
    absent: Any = None
    parts = _LedgerOnlyParts(absent, absent, absent, ledger.pages_base_url, found=ledger)
    settings = DashboardSettings(port, LOOPBACK, open=AnonymousAccess.EVERYTHING)
    dashboard = Dashboard(settings, parts, secrets.token_bytes(32))
    linked_pages: tuple[Page[Any], ...] = (agents.PAGES[0], *run_pages.PAGES)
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
        *(replace(page, menu=None) for page in linked_pages),
    )
    server = HttpServer(dashboard)
    with open_listening_socket(LOOPBACK, port, PORT_VARIABLE) as listener:
        server_task = asyncio.create_task(server.serve(sockets=[listener]))
        address = get_socket_url(listener) + path
        print_safe_text(f"\nDashboard: {address} (Ctrl-C ends it)", err=True)
        threading.Thread(target=webbrowser.open, args=(address,), daemon=True).start()
        try:
            await asyncio.shield(server_task)
        finally:
            dashboard.live.closed.set()
            server.should_exit = True
            await asyncio.wait({server_task})
