"""Prepares pages before anybody asks: the review, and in a very large installation Home, the search and "as of"."""

import asyncio
from copy import replace

from bot.basics.vocabulary import Language
from bot.config.dashboard import AnonymousAccess, DashboardSettings
from bot.dashboard.page import BotParts, Request
from bot.dashboard.pages import home, search
from bot.dashboard.past_states import PastStates
from bot.dashboard.recent_views import RecentViews
from bot.dashboard.render import get_template_environment
from bot.dashboard.threads import run_in_thread
from bot.dashboard.viewers import ViewerFactory
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.reachability import is_importing

MIN_ITEMS_FOR_WARMING = 20_000
"""With fewer items, working ahead is not worth the CPU time."""
WARMING_INTERVAL_SECONDS = 2.5
"""The pause between two requests for the home page. With the time to compute it, that is less than a result may lag."""
MAX_UNCACHED_TITLES = 2_000
"""Up to this many new titles are left for the next search to read."""
_REVIEW_TEMPLATES = (
    "review/",
    "base.html",
    "macros.html",
    "model_words.html",
    "actions.html",
    "activities.html",
    "search/box.html",
)


class CacheWarmer:
    """Keeps the caches warm for those who see everything, and Home for recent views. It waits while an import runs."""

    def __init__(self, settings: DashboardSettings, parts: BotParts) -> None:
        self._parts = parts
        self._item_count_at_last_search = -MAX_UNCACHED_TITLES
        self._viewers = ViewerFactory(replace(settings, open=AnonymousAccess.EVERYTHING), parts)
        self._recent_views = parts.get_shared(RecentViews)
        if settings.open is AnonymousAccess.PUBLIC:
            self._recent_views.note_visit(frozenset())
        self._is_review_prepared = False
        self.fault: str | None = None

    async def run(self) -> None:
        past = self._parts.get_shared(PastStates)
        try:
            while True:
                state = self._parts.state
                if len(state.items) >= MIN_ITEMS_FOR_WARMING and not is_importing(state):
                    await past.start_spare_process()
                    await self.warm_caches()
                    await self.warm_recent_views()
                else:
                    await asyncio.sleep(WARMING_INTERVAL_SECONDS)
                self.fault = None
                await self.prepare_review()  # After the pause, so that the start is not slowed.
        finally:
            await past.close()

    async def prepare_review(self) -> None:
        """Compile the templates of the review, once an agent has delivered something."""
        state = self._parts.state
        if not self._is_review_prepared and PUSHED_COMMITS.of(state):
            await run_in_thread(_compile_templates, state.policy.language, _REVIEW_TEMPLATES)
            self._is_review_prepared = True

    async def warm_caches(self) -> None:
        """Compute the home page, compile the templates, and run a search if there are many new titles."""
        parts = self._parts
        (viewer, _) = await self._viewers.build_viewer(None)
        await home.show_home(viewer, Request(parts, {}, {}))
        await run_in_thread(_compile_templates, parts.state.policy.language)
        if len(parts.state.items) >= self._item_count_at_last_search + MAX_UNCACHED_TITLES:
            self._item_count_at_last_search = len(parts.state.items)
            await search.show_search(viewer, Request(parts, {}, {"q": "ecos"}))

    async def warm_recent_views(self) -> None:
        """Compute the home page of each recent view. Spread that over one interval, so that none waits for another."""
        views = self._recent_views.list_views()
        pause_seconds = WARMING_INTERVAL_SECONDS / (len(views) + 1)
        for readable in views:
            await asyncio.sleep(pause_seconds)
            await home.show_home(self._viewers.build_viewer_with_access(readable), Request(self._parts, {}, {}))
        await asyncio.sleep(pause_seconds)


def _compile_templates(language: Language, prefixes: tuple[str, ...] = ("",)) -> None:
    """Compile the templates with these prefixes. Otherwise the first visit of a page does that, on the event loop."""
    environment = get_template_environment(language)
    for name in environment.list_templates(filter_func=lambda name: name.startswith(prefixes)):
        environment.get_template(name)
