"""A coroutine of a feature that runs while its replica leads, for example to look for what no webhook reports."""

from typing import ClassVar

from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.record.inbound import Inbound
from bot.record.payload import Decided
from bot.registry import Registry


class FeatureWorker:
    """One coroutine, restarted with each term. It keeps nothing that must outlive it: pending work is in the log.

    ``persistent``: it keeps running when the others restart because the clock was set back.
    """

    persistent: ClassVar[bool] = False

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        self._context = context
        self._around = around

    @property
    def busy(self) -> bool:
        """Whether it will have a result soon, although the log shows no pending work."""
        return False

    async def run(self) -> None:
        raise NotImplementedError

    def received(self, inbound: Inbound) -> None:
        """Called with each inbound, before it is decided."""

    def decided(self, decided: Decided) -> None:
        """Called with each decision after it is folded."""

    def dismiss(self) -> None:
        """Cancel delegated work: this replica stops, and the next leader continues."""


WORKERS = Registry[type[FeatureWorker]]()
