"""Remembers what the latest visitors with hidden repositories could see, so that their home page is computed ahead."""

from bot.basics.vocabulary import DAY, Instant, RepoId
from bot.dashboard.page import BotParts

MAX_VIEWS = 2
"""Each view costs as much CPU time as the home page of those who see everything."""
VIEW_LIFETIME_MS = 4 * DAY
"""How long a view is kept after its last visit. That spans a long weekend."""


class RecentViews:
    """The latest views, each as the set of its private repositories. They give nobody access."""

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._visited_at: dict[frozenset[RepoId], Instant] = {}

    def note_visit(self, readable: frozenset[RepoId]) -> None:
        self._visited_at.pop(readable, None)
        self._visited_at[readable] = self._parts.now()
        if len(self._visited_at) > MAX_VIEWS:
            oldest = next(iter(self._visited_at))
            del self._visited_at[oldest]

    def list_views(self) -> list[frozenset[RepoId]]:
        """List the views in an order that visits do not change, so that each is renewed at even intervals."""
        earliest = self._parts.now() - VIEW_LIFETIME_MS
        return sorted((view for view, visited_at in self._visited_at.items() if visited_at > earliest), key=sorted)
