"""Erases the texts of deleted things from the side tables of all replicas, by means of log entries.

Each place is erased in batches: when the entry for one batch is committed, its texts are gone, and the next
batch is proposed. The state says what is left to do, so a change of leader loses nothing.
"""

from bot.orchestrator.runtime.context import WorkerContext
from bot.record.payload import TextsErased
from bot.record.text import Place
from bot.vocabulary import TextId

MAX_TEXTS_PER_ENTRY = 2_000
"""The maximum number of texts that one log entry erases, so that it stays below the size limit of an entry."""
MAX_CONCURRENT_ERASURES = 16
"""The number of places that are erased at the same time."""


class EraseWorker:
    """The worker that erases the texts of each place for which the state has a pending erasure."""

    def __init__(self, context: WorkerContext) -> None:
        self._context = context
        self._wake_signal = context.watch_state(lambda state: state.erasing)
        self._places_in_progress: set[Place] = set()

    async def run(self) -> None:
        while True:
            for place in self._context.state.erasing:
                if len(self._places_in_progress) >= MAX_CONCURRENT_ERASURES:
                    break
                if place not in self._places_in_progress:
                    self._places_in_progress.add(place)
                    self._context.scheduler.start(self._erase_place(place))
            await self._wake_signal.wait()

    async def _erase_place(self, place: Place) -> None:
        context = self._context
        while (erasure := context.state.erasing.get(place)) is not None:
            texts = context.history.find_texts_at_place(place, erasure.upto, MAX_TEXTS_PER_ENTRY)
            await context.propose(build_erasure_batch(place, texts, erasure.why), erasure.cause)
        self._places_in_progress.remove(place)
        self._wake_signal.set()


def build_erasure_batch(place: Place, texts: tuple[TextId, ...], reason: str) -> TextsErased:
    """Return the log payload that erases one batch of the texts at ``place``.

    ``texts`` holds all texts that are left there, but at most :data:`MAX_TEXTS_PER_ENTRY`.
    """
    return TextsErased(texts, reason, place, rest=len(texts) == MAX_TEXTS_PER_ENTRY)
