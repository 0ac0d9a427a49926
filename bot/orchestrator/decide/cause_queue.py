"""Which cause is handled next: in order of arrival, among those whose installation is not blocked.

Each installation has a queue, and only the first cause of each is considered.
"""

from collections import deque
from collections.abc import Callable
from itertools import count

from bot.orchestrator.inputs.incoming_text import source_of
from bot.orchestrator.runtime.scheduler import Scheduler, Signal
from bot.record.inbound import Inbound, InstallationChanged
from bot.vocabulary import InstallationId


class CauseQueue:
    """At most ``most`` causes are handled at once. ``blocked``: whether an installation's causes must wait."""

    def __init__(
        self, scheduler: Scheduler, most: int, blocked: Callable[[InstallationId | None], bool]
    ) -> None:
        self._scheduler = scheduler
        self._room = most
        self._blocked = blocked
        self._order = count()
        self._queues: dict[InstallationId | None, deque[tuple[int, Signal]]] = {}

    async def enter(self, inbound: Inbound) -> bool:
        """Wait for the turn of ``inbound``. Returns whether :meth:`leave` must be called afterwards.

        Commands on the terminal do not wait, nor do changes of an installation, which may unblock the others.
        """
        source = source_of(inbound)
        if source is None or isinstance(inbound, InstallationChanged):
            return False
        if self._room > 0 and not self._queues and not self._blocked(source.installation):
            self._room -= 1
            return True
        signal = Signal(self._scheduler)
        self._queues.setdefault(source.installation, deque()).append((next(self._order), signal))
        self.look()
        await signal.wait()
        return True

    def leave(self) -> None:
        self._room += 1
        self.look()

    def look(self) -> None:
        """Start the next causes, since an installation may be unblocked or a turn has ended."""
        while self._room > 0 and self._queues:
            waiting = [one for one in self._queues if not self._blocked(one)]
            if not waiting:
                return
            first = min(waiting, key=lambda one: self._queues[one][0][0])
            _, signal = self._queues[first].popleft()
            if not self._queues[first]:
                del self._queues[first]
            self._room -= 1
            signal.set()
