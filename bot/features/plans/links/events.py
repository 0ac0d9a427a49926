"""Publishes the events about links: a link begins or ends, and an item gets its first blocker or loses its last."""

from collections.abc import Iterator

from bot.state.events import Change, EventSource, StateTransition, is_link_confirmed
from bot.work.events import compute_work_transition


def _list_link_events(transition: StateTransition) -> Iterator[Change]:
    """Yield a "linked" or "unlinked" event for each link that became confirmed or stopped being so."""
    for link in transition.links:
        is_confirmed = is_link_confirmed(transition.after, link)
        if is_confirmed is not is_link_confirmed(transition.before, link):
            data = {"relation": link.relation.value}
            yield Change("linked" if is_confirmed else "unlinked", link.source, link.target, data)


def _list_blocking_events(transition: StateTransition) -> Iterator[Change]:
    """Yield a "blocked" or "free" event when an item gets its first blocker or loses its last."""
    for path in compute_work_transition(transition).find_blocking_changes():
        if (unless := path.compute_repo_groups_that_suppress_event()) is not None:
            kind = "blocked" if path.begins else "free"
            yield Change(kind, path.item, path.blocker, also=path.repos, unless_all=unless)


EVENTS = (
    EventSource(("linked", "unlinked"), _list_link_events),
    EventSource(("blocked", "free"), _list_blocking_events),
)
