"""Reads a text again once an item that it names exists, or once its own item is open again."""

from collections import defaultdict
from collections.abc import Iterator

from bot.basics.vocabulary import IssueId, ItemState
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.texts_to_reread import build_reread_at_origin
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.fact import ItemObserved, LinkEvidenceStated
from bot.record.inbound import Inbound, ItemChange, ItemWritten
from bot.record.link import Origin
from bot.record.payload import Decided, Received


class NamedEarly(FeatureWorker):
    """The worker that has a text parsed again when an item that it names appears, or when its own item is reopened.

    The state lists the missing items of each statement, so a new term continues the work of the last one.
    """

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._origins_by_missing_item: defaultdict[IssueId, set[Origin]] = defaultdict(set)
        """For each item that does not exist yet, the texts that name it."""
        self._reopened: set[IssueId] = set()
        self._due_origins: set[Origin] = set()
        self._wake_signal = WakeSignal(context.scheduler)

    @property
    def busy(self) -> bool:
        return bool(self._due_origins)

    def on_inbound(self, inbound: Inbound) -> None:
        if isinstance(inbound, ItemWritten) and inbound.change is ItemChange.REOPENED:
            self._reopened.add(inbound.item.id)

    def on_decision(self, decided: Decided) -> None:
        for fact in decided.facts:
            if type(fact) is LinkEvidenceStated:
                for item in fact.missing:
                    self._origins_by_missing_item[item].add(fact.origin)
            elif type(fact) is ItemObserved and (self._origins_by_missing_item or self._reopened):
                self._due_origins.update(self._take_origins_to_reread(fact.item.id))
        if self._due_origins:
            self._wake_signal.set()

    def _take_origins_to_reread(self, item: IssueId) -> Iterator[Origin]:
        """Yield the texts to read again now that ``item`` exists or is open again, and stop waiting for them.

        It checks the state itself, since it is also called for decisions that had no effect.
        """
        state = self._context.state
        if (snapshot := state.items.get(item)) is None:
            return
        for origin in self._origins_by_missing_item.pop(item, ()):
            statement = state.statements.get(origin)
            if statement is not None and item in statement.missing_items:
                yield origin
        if item in self._reopened and snapshot.state is ItemState.OPEN:
            self._reopened.remove(item)
            yield from (
                origin for origin in state.origins_of.get(item, ()) if state.statements[origin].states_dependency
            )

    async def run(self) -> None:
        context = self._context
        for origin, statement in context.state.statements.items():
            for item in statement.missing_items:
                self._origins_by_missing_item[item].add(origin)
        self._due_origins.update(
            origin for item in [*self._origins_by_missing_item] for origin in self._take_origins_to_reread(item)
        )
        while True:
            for origin in sorted(self._due_origins):
                self._due_origins.remove(origin)
                if (inbound := build_reread_at_origin(origin, context.state)) is not None:
                    place = f"{origin.item.repo}/{origin.item.number}/{origin.comment}"
                    await context.propose(Received(inbound), f"named:{place}@{context.state.applied_index}")
            if not self._due_origins:
                await self._wake_signal.wait()
