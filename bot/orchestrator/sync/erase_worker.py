"""Erases the texts of deleted things from the side tables of all replicas, by means of log entries.

Each place is erased in batches: when the entry for one batch is committed, its texts are gone, and the next
batch is proposed. The state says what is left to do, so a change of leader loses nothing. The old place of a
transferred issue is erased only after the notes of sessions have been copied from it.
"""

import sys

from bot.basics.vocabulary import IssueId, TextId
from bot.log.history import HistoryReader
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.payload import TextsErased
from bot.record.text import Place, Span
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.model import State

MAX_TEXTS_PER_ENTRY = 2_000
"""The maximum number of texts that one log entry erases, so that it stays below the size limit of an entry."""
MAX_CONCURRENT_ERASURES = 16
"""The number of places that are erased at the same time."""


class EraseWorker:
    """The worker that erases the texts of each place for which the state has a pending erasure."""

    def __init__(self, context: WorkerContext) -> None:
        self._context = context
        self._wake_signal = context.watch_state(lambda state: state.due_erasures)
        context.watch_state(SESSIONS.of, self._wake_signal)
        self._places_in_progress: set[Place] = set()

    async def run(self) -> None:
        context = self._context
        while True:
            for place in context.state.due_erasures:
                if len(self._places_in_progress) >= MAX_CONCURRENT_ERASURES:
                    break
                if place in self._places_in_progress:
                    continue
                if not find_notes_to_copy(place, context.state, context.history):
                    self._places_in_progress.add(place)
                    context.scheduler.start(self._erase_place(place))
            await self._wake_signal.wait()

    async def _erase_place(self, place: Place) -> None:
        context = self._context
        while (erasure := context.state.due_erasures.get(place)) is not None:
            texts = context.history.find_texts_at_place(place, erasure.upto, MAX_TEXTS_PER_ENTRY)
            await context.propose(build_erasure_batch(place, texts, erasure.why), erasure.cause)
        self._places_in_progress.remove(place)
        self._wake_signal.set()


def find_notes_to_copy(place: Place, state: State, history: HistoryReader) -> dict[IssueId, set[Span]]:
    """Return the words of the logged notes that must be copied before ``place`` is erased, by their sessions' item.

    There are some only if ``place`` is the old place of a transferred issue that still exists. The notes of
    deleted comments are left out.
    """
    destination = state.transferred_to.get(IssueId(place.repo, place.number))
    if place.comment or place not in state.due_erasures or destination not in state.items:
        return {}
    texts = set(history.find_texts_at_place(place, state.due_erasures[place].upto, sys.maxsize))
    for other_place, erasure in state.due_erasures.items():
        if other_place.comment and place.contains(other_place):
            texts -= set(history.find_texts_at_place(other_place, erasure.upto, sys.maxsize))
    notes_by_item: dict[IssueId, set[Span]] = {}
    for session in SESSIONS.of(state).values():
        for note in session.logged:
            if note.words.text in texts:
                notes_by_item.setdefault(session.item, set()).add(note.words)
    return notes_by_item


def build_erasure_batch(place: Place, texts: tuple[TextId, ...], reason: str) -> TextsErased:
    """Return the log payload that erases one batch of the texts at ``place``.

    ``texts`` holds all texts that are left there, but at most :data:`MAX_TEXTS_PER_ENTRY`.
    """
    return TextsErased(texts, reason, place, rest=len(texts) == MAX_TEXTS_PER_ENTRY)
