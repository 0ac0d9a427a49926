"""Chooses which cause is handled next: in order of arrival, among those whose installation is not blocked.

Each installation has a queue, and only the first cause of each queue is considered.
"""

from collections import deque
from collections.abc import Callable
from itertools import count

from bot.basics.vocabulary import InstallationId
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.orchestrator.runtime.scheduler import Scheduler, WakeSignal
from bot.record.inbound import Inbound, InstallationChanged


class CauseQueue:
    """A semaphore that lets at most ``max_concurrent`` causes be handled at once, in order of arrival.

    ``is_blocked`` returns whether the causes of an installation must wait.
    """

    def __init__(
        self, scheduler: Scheduler, max_concurrent: int, is_blocked: Callable[[InstallationId | None], bool]
    ) -> None:
        self._scheduler = scheduler
        self._free_slots = max_concurrent
        self._is_blocked = is_blocked
        self._arrival_counter = count()
        self._queues: dict[InstallationId | None, deque[tuple[int, WakeSignal]]] = {}

    async def acquire(self, inbound: Inbound) -> bool:
        """Wait until ``inbound`` may be handled. Return whether :meth:`release` must be called afterwards.

        Commands on the terminal do not wait, nor do changes of an installation, which may unblock the others.
        """
        source = get_inbound_source(inbound)
        if source is None or isinstance(inbound, InstallationChanged):
            return False
        if self._free_slots > 0 and not self._queues and not self._is_blocked(source.installation):
            self._free_slots -= 1
            return True
        signal = WakeSignal(self._scheduler)
        self._queues.setdefault(source.installation, deque()).append((next(self._arrival_counter), signal))
        self.wake_waiting_causes()
        await signal.wait()
        return True

    def release(self) -> None:
        """Free the slot that :meth:`acquire` took, and let the next cause in."""
        self._free_slots += 1
        self.wake_waiting_causes()

    def wake_waiting_causes(self) -> None:
        """Give the free slots to the next causes. Call it when an installation may be unblocked or a slot is freed."""
        while self._free_slots > 0 and self._queues:
            unblocked = [installation for installation in self._queues if not self._is_blocked(installation)]
            if not unblocked:
                return
            oldest = min(unblocked, key=lambda installation: self._queues[installation][0][0])
            _, signal = self._queues[oldest].popleft()
            if not self._queues[oldest]:
                del self._queues[oldest]
            self._free_slots -= 1
            signal.set()
