"""Reads a text again once an item that it names exists, or once its own item is open again."""

from collections import defaultdict
from collections.abc import Iterator

from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.texts_to_reread import build_reread_at_origin
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.fact import EvidenceStated, ItemObserved
from bot.record.inbound import Inbound, ItemChange, ItemWritten
from bot.record.link import Origin
from bot.record.payload import Decided, Received
from bot.vocabulary import IssueId, ItemState


class NamedEarly(FeatureWorker):
    """The state lists the missing items of each statement, so a new term continues the last one's work."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._named: defaultdict[IssueId, set[Origin]] = defaultdict(set)
        self._reopened: set[IssueId] = set()
        self._due: set[Origin] = set()
        self._news = Signal(context.scheduler)

    @property
    def busy(self) -> bool:
        return bool(self._due)

    def on_inbound(self, inbound: Inbound) -> None:
        if isinstance(inbound, ItemWritten) and inbound.change is ItemChange.REOPENED:
            self._reopened.add(inbound.item.id)

    def on_decision(self, decided: Decided) -> None:
        for fact in decided.facts:
            if type(fact) is EvidenceStated:
                for item in fact.missing:
                    self._named[item].add(fact.origin)
            elif type(fact) is ItemObserved and (self._named or self._reopened):
                self._due.update(self._concerned(fact.item.id))
        if self._due:
            self._news.set()

    def _concerned(self, item: IssueId) -> Iterator[Origin]:
        """Also called for decisions that had no effect."""
        state = self._context.state
        if (known := state.items.get(item)) is None:
            return
        for origin in self._named.pop(item, ()):
            statement = state.statements.get(origin)
            if statement is not None and item in statement.missing:
                yield origin
        if item in self._reopened and known.state is ItemState.OPEN:
            self._reopened.remove(item)
            yield from (
                one for one in state.origins_of.get(item, ()) if state.statements[one].waits
            )

    async def run(self) -> None:
        context = self._context
        for origin, statement in context.state.statements.items():
            for item in statement.missing:
                self._named[item].add(origin)
        self._due.update(origin for item in [*self._named] for origin in self._concerned(item))
        while True:
            for origin in sorted(self._due):
                self._due.remove(origin)
                if (due := build_reread_at_origin(origin, context.state)) is not None:
                    place = f"{origin.item.repo}/{origin.item.number}/{origin.comment}"
                    await context.propose(Received(due), f"named:{place}@{context.state.applied}")
            if not self._due:
                await self._news.wait()
