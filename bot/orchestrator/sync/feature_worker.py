"""Defines the base class of a feature's background worker, which runs while its replica leads.

Such a worker may, for example, look for changes that no webhook reports.
"""

from typing import ClassVar

from bot.basics.registry import Registry
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.inbound import Inbound
from bot.record.payload import Decided, Done


class FeatureWorker:
    """The base class of a feature's background coroutine, which is restarted with each term.

    A worker keeps nothing that must outlive it, since pending work is in the log.
    """

    persistent: ClassVar[bool] = False
    """Whether the worker keeps running when the others restart because the clock was set back."""

    def __init__(self, context: WorkerContext, gather_dependencies: GatherDependencies) -> None:
        self._context = context
        self._gather_dependencies = gather_dependencies

    @property
    def busy(self) -> bool:
        """Whether the worker will have a result soon, although the log shows no pending work."""
        return False

    async def run(self) -> None:
        raise NotImplementedError

    def on_inbound(self, inbound: Inbound) -> None:
        """Called with each inbound, before it is decided."""

    def on_decision(self, decided: Decided) -> None:
        """Called with each decision after it is folded."""

    def on_receipt(self, done: Done) -> None:
        """Called with the receipt of each action after it is folded."""

    def dismiss(self) -> None:
        """Cancel the work that this worker has delegated, because this replica stops and the next leader continues."""


WORKERS = Registry[type[FeatureWorker]]()
