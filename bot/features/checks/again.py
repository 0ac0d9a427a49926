"""What follows from a decision on checks, and needs a decision of its own.

A new or removed dependency changes the checks at its two ends. The others in the circle show it too. And who asks for a
check again expects that the description is read again: it may name an item that did not exist before.
"""

from collections.abc import Iterator
from functools import partial

from bot.features.checks.facts import CHECK, CheckWanted, CircleShown
from bot.orchestrator.feature_worker import FeatureWorker
from bot.record.action import Refresh
from bot.record.inbound import Inbound, Source, SweepDue, TextDue
from bot.record.link import Origin
from bot.record.payload import Decided, Received
from bot.state.circles import circles, onward
from bot.state.model import State
from bot.vocabulary import DeliveryId, IssueId, ItemState, Relation

PREFIX = "check"
"""Of the causes that begin here, which lead to no others."""


class FurtherChecks(FeatureWorker):
    """Proposes what is to be decided next."""

    def decided(self, decided: Decided) -> None:
        if not (decided.facts or decided.actions) or decided.cause.startswith(f"{PREFIX}:"):
            return
        context = self._context
        for nth, inbound in enumerate(_further(decided, context.state)):
            cause = f"{PREFIX}:{decided.cause}:{nth}"
            context.scheduler.start(context.propose(Received(inbound), cause))

    async def run(self) -> None:
        """Nothing but decisions matters here."""


def _further(decided: Decided, state: State) -> Iterator[Inbound]:
    for fact in decided.facts:
        if isinstance(fact, CheckWanted):
            yield from _description(fact.item, state)
    items = {
        action.item
        for action in decided.actions
        if isinstance(action, Refresh) and action.aspect == CHECK
    }
    others = {*_in_circles(items, state)} - items if items else None
    if others:
        yield SweepDue(tuple(sorted(others)))


def _description(item: IssueId, state: State) -> Iterator[TextDue]:
    """The description of ``item``, to be read again."""
    known, home = state.items.get(item), state.repositories.get(item.repo)
    if known is not None and known.body is not None and home is not None:
        source = Source(DeliveryId("again"), home.installation, home.snapshot, known.author)
        place, at = Origin(item), known.updated_at
        yield TextDue(source, place, known.body, known.author, at, home.snapshot)


def _in_circles(items: set[IssueId], state: State) -> Iterator[IssueId]:
    """The members of circles that are shown at ``items`` and are gone, or are there and not shown."""
    there = {one: path for path in circles(items, partial(_steps, state)) for one in path}
    for item in items:
        own = state.own.get((item, CHECK))
        shown = own.details.get(CircleShown) if own else None
        before, now = {*(shown.path if shown else ())}, {*there.get(item, ())}
        if before != now:
            yield from before | now


def _steps(state: State, item: IssueId) -> Iterator[IssueId]:
    for target in onward(state, Relation.DEPENDS_ON)(item):
        known = state.items.get(target)
        if known is not None and known.state is ItemState.OPEN:
            yield target
