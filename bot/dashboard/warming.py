"""In a very large installation, prepares the home page, the search and "as of" before anybody asks for them."""

import asyncio
from dataclasses import replace
from functools import cache

from bot.config.dashboard import AnonymousAccess, DashboardSettings
from bot.dashboard.page import Parts, Request
from bot.dashboard.pages import home, search
from bot.dashboard.past import Past
from bot.dashboard.render import templates
from bot.dashboard.threads import in_thread
from bot.dashboard.viewers import Viewers
from bot.vocabulary import Language

HUGE = 20_000
"""With fewer items, working ahead is not worth the CPU time."""
PAUSE = 2.5
"""Seconds between two looks at the home page. With the time to compute it, that is less than a result may lag."""
UNREAD = 2_000
"""New titles that are left for the next search to read."""


class Warming:
    """For viewers who see all repositories. It waits while an import runs."""

    def __init__(self, settings: DashboardSettings, parts: Parts) -> None:
        self._parts = parts
        self._read = -UNREAD
        self._viewers = Viewers(replace(settings, open=AnonymousAccess.EVERYTHING), parts)
        self.fault: str | None = None

    async def run(self) -> None:
        past = self._parts.kept(Past)
        try:
            while True:
                state = self._parts.state
                if len(state.items) >= HUGE and not state.imports:
                    await past.prepare()
                    await self.look()
                self.fault = None
                await asyncio.sleep(PAUSE)
        finally:
            await past.close()

    async def look(self) -> None:
        parts = self._parts
        (viewer, _) = await self._viewers.of(None)
        await home.overview(viewer, Request(parts, {}, {}))
        await in_thread(_compile, parts.state.policy.language)
        if len(parts.state.items) >= self._read + UNREAD:
            self._read = len(parts.state.items)
            await search.search(viewer, Request(parts, {}, {"q": "ecos"}))


@cache
def _compile(language: Language) -> None:
    """Otherwise the first visit of each page does that, on the event loop."""
    environment = templates(language)
    for name in environment.list_templates():
        environment.get_template(name)
