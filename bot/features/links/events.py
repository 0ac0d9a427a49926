"""The events about links: one begins or ends, and an item gets its first blocker or loses its last."""

from collections.abc import Iterator

from bot.state.events import Change, EventSource, Transition, is_link_confirmed
from bot.work.events import compute_work_transition


def _linked(step: Transition) -> Iterator[Change]:
    for link in step.links:
        stands = is_link_confirmed(step.after, link)
        if stands is not is_link_confirmed(step.before, link):
            data = {"relation": link.relation.value}
            yield Change("linked" if stands else "unlinked", link.source, link.target, data)


def _blocked(step: Transition) -> Iterator[Change]:
    for path in compute_work_transition(step).find_blocking_changes():
        if (unless := path.compute_excluding_groups()) is not None:
            kind = "blocked" if path.begins else "free"
            yield Change(kind, path.item, path.blocker, also=path.repos, unless_all=unless)


EVENTS = (EventSource(("linked", "unlinked"), _linked), EventSource(("blocked", "free"), _blocked))
