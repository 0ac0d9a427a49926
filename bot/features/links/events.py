"""The events about links: one begins or ends, and an item gets its first open blocker or loses its last."""

from collections.abc import Iterator

from bot.state.events import Change, EventSource, Transition, confirmed, state_of
from bot.state.model import State
from bot.vocabulary import IssueId, ItemState, Relation


def _linked(step: Transition) -> Iterator[Change]:
    for link in step.links:
        stands = confirmed(step.after, link)
        if stands is not confirmed(step.before, link):
            data = {"relation": link.relation.value}
            yield Change("linked" if stands else "unlinked", link.source, link.target, data)


def _blocked(step: Transition) -> Iterator[Change]:
    """New blockers come first, so an item that exchanges one for another is not free in between."""
    waiting = {link.source for link in step.links if link.relation is Relation.DEPENDS_ON}
    for item in sorted(one for one in waiting if one in step.after.items):
        blockers, after = _blockers(step.before, item), _blockers(step.after, item)
        for one in (*sorted(after - blockers), *sorted(blockers - after)):
            others = frozenset(other.repo for other in blockers if other != one)
            if others.isdisjoint((item.repo, one.repo)):  # else no reader would get it
                yield Change("blocked" if one in after else "free", item, one, unless=others)
            blockers ^= {one}


def _blockers(state: State, item: IssueId) -> set[IssueId]:
    return {
        link.target
        for link in (state.links_of.get(item, ()) if item in state.items else ())
        if link.relation is Relation.DEPENDS_ON and link.source == item
        if state_of(state, link.target) is ItemState.OPEN and confirmed(state, link)
    }


EVENTS = (EventSource(("linked", "unlinked"), _linked), EventSource(("blocked", "free"), _blocked))
