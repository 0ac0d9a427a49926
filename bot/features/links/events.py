"""The events about links: one begins or ends, and an item gets its first blocker or loses its last."""

from collections.abc import Iterator

from bot.state.events import Change, EventSource, Transition, confirmed
from bot.work.events import work_step


def _linked(step: Transition) -> Iterator[Change]:
    for link in step.links:
        stands = confirmed(step.after, link)
        if stands is not confirmed(step.before, link):
            data = {"relation": link.relation.value}
            yield Change("linked" if stands else "unlinked", link.source, link.target, data)


def _blocked(step: Transition) -> Iterator[Change]:
    for path in work_step(step).blockings():
        if (unless := path.unless_all()) is not None:
            kind = "blocked" if path.begins else "free"
            yield Change(kind, path.item, path.blocker, also=path.repos, unless_all=unless)


EVENTS = (EventSource(("linked", "unlinked"), _linked), EventSource(("blocked", "free"), _blocked))
