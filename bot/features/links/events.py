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
    """New blockers come first, so an item that exchanges one for another is not free in between."""
    for item, before, after in work_step(step).reblocked():
        ways, blockers = before | after, {*before}
        for one in (*sorted(after.keys() - before), *sorted(before.keys() - after)):
            others = {ways[other] - ways[one] for other in blockers if other != one}
            if all(others):  # else no reader would get it
                yield Change(
                    "blocked" if one in after else "free",
                    item,
                    one,
                    also=ways[one],
                    unless_all=tuple(sorted(others, key=sorted)),
                )
            blockers ^= {one}


EVENTS = (EventSource(("linked", "unlinked"), _linked), EventSource(("blocked", "free"), _blocked))
