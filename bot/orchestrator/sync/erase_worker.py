"""Erases the texts of deleted things from the side tables of all replicas, by entries of the log.

Each place is erased in pieces: when the entry of one is committed, its texts are gone, and the next piece is proposed.
The state says what is left to do, so a change of leader loses nothing.
"""

from bot.orchestrator.runtime.context import Context
from bot.record.payload import Erased
from bot.record.text import Place
from bot.vocabulary import TextId

PIECE = 2_000
"""Texts of one entry, so that it stays below the limit of an entry."""
AT_ONCE = 16
"""Places that are erased at the same time."""


class EraseWorker:
    def __init__(self, context: Context) -> None:
        self._context = context
        self._due = context.watch(lambda state: state.erasing)
        self._at_work: set[Place] = set()

    async def run(self) -> None:
        while True:
            for place in self._context.state.erasing:
                if len(self._at_work) >= AT_ONCE:
                    break
                if place not in self._at_work:
                    self._at_work.add(place)
                    self._context.scheduler.start(self._erase(place))
            await self._due.wait()

    async def _erase(self, place: Place) -> None:
        context = self._context
        while (erasure := context.state.erasing.get(place)) is not None:
            texts = context.history.texts_at(place, erasure.upto, PIECE)
            await context.propose(piece(place, texts, erasure.why), erasure.cause)
        self._at_work.remove(place)
        self._due.set()


def piece(place: Place, texts: tuple[TextId, ...], why: str) -> Erased:
    """One step of erasing ``place``. ``texts``: all that are left there, at most :data:`PIECE`."""
    return Erased(texts, why, place, rest=len(texts) == PIECE)
