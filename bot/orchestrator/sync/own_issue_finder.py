"""Finds the issues that ecos once filed but that its ledger lacks, as after a restore or in a new data folder."""

from bot.basics.vocabulary import IssueId
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.fact import ItemObserved
from bot.record.inbound import ItemSnapshot
from bot.record.payload import Decided


class OwnIssueFinder[Mark](FeatureWorker):
    """Collects the issues of ecos's own account that have a feature's mark in their description.

    They stay in ``_unlinked`` until the subclass has linked them.
    """

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._unlinked: dict[IssueId, Mark] = {}
        self._changed = WakeSignal(context.scheduler)

    def on_decision(self, decided: Decided) -> None:
        for fact in decided.facts:
            if isinstance(fact, ItemObserved):
                self._collect_if_marked(fact.item)

    async def run(self) -> None:
        context = self._context
        context.watch_state(lambda state: state.applied_index if self._unlinked else None, self._changed)
        for item in context.state.items.values():
            self._collect_if_marked(item)
        while True:
            await self._link_ready_issues()
            await self._changed.wait()

    def _collect_if_marked(self, item: ItemSnapshot) -> None:
        """Add ``item`` to ``_unlinked`` if ecos filed it, it has the feature's mark, and the ledger has no
        record of that.
        """
        app = self._context.state.app
        is_own = app is not None and item.author.id == app.user
        if not is_own or item.body is None or self._is_recorded(item.id):
            return
        mark = self._read_mark(item.id, self._context.words(item.body) or "")
        if mark is not None:
            self._unlinked[item.id] = mark
            self._changed.set()

    def _is_recorded(self, item: IssueId) -> bool:
        """Return whether the ledger knows that the feature filed ``item``."""
        raise NotImplementedError

    def _read_mark(self, item: IssueId, body: str) -> Mark | None:
        """Return what the description ``body`` says about why ``item`` was filed, if anything."""
        raise NotImplementedError

    async def _link_ready_issues(self) -> None:
        """Link the issues that can be linked now, and take them out of ``_unlinked``."""
        raise NotImplementedError
