"""Copies the logged notes whose texts are at a transferred issue, before the texts of its old place are erased.

The notes of one issue may not fit in one log entry, so they are copied in batches after the transfer, and
the erasure waits for that. A copy has only the words of its note, and not the rest of the comment.
"""

from bot.basics.vocabulary import IssueId
from bot.features.agents.sessions.facts import SessionNotesMoved
from bot.features.agents.sessions.inbounds import SessionNotesCopied
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.erase_worker import find_notes_to_copy
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import Inbound
from bot.record.payload import Received
from bot.record.text import Place, Span, Text, make_salted_text

MAX_COPIES_PER_ENTRY = 100
"""The maximum number of notes that one log entry copies, so that it stays below the size limit of an entry."""


def record_copied_notes(inbound: Inbound, situation: Situation) -> Decision:
    """Record that the notes of an item's sessions now use the copies of their words."""
    if not isinstance(inbound, SessionNotesCopied):
        return EMPTY_DECISION
    return Decision((SessionNotesMoved(inbound.item, inbound.copies),))


class NoteCopier(FeatureWorker):
    """The worker that copies logged notes to the new place of a transferred issue."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state.waiting_causes if state.due_erasures else None)
        while True:
            for place in sorted(context.state.due_erasures):
                await self._copy_next_batch(place)
            await changed.wait()

    async def _copy_next_batch(self, old_place: Place) -> None:
        """Log copies of some of the notes at ``old_place``, unless the last batch is not decided yet."""
        context = self._context
        notes_by_item = find_notes_to_copy(old_place, context.state, context.history)
        if not notes_by_item:
            return
        item = min(notes_by_item)
        if self._has_pending_batch(item):
            return
        destination = context.state.transferred_to[IssueId(old_place.repo, old_place.number)]
        spans = sorted(notes_by_item[item])[:MAX_COPIES_PER_ENTRY]
        copies = self._copy_words(spans, Place(destination.repo, destination.number))
        inbound = SessionNotesCopied(item, tuple((span, copy.id) for span, copy in copies.items()))
        cause = f"session-notes:{old_place.repo}/{old_place.number}@{context.state.applied_index}"
        await context.propose(Received(inbound), cause, tuple(copies.values()))

    def _copy_words(self, spans: list[Span], place: Place) -> dict[Span, Text]:
        """Return a new text at ``place`` for each of the ``spans`` that is not erased."""
        contents = self._context.history.get_texts({span.text for span in spans})
        make_salt = self._gather_dependencies.salt
        return {
            span: make_salted_text(contents[span.text][span.start : span.end], make_salt(), place)
            for span in spans
            if span.text in contents
        }

    def _has_pending_batch(self, item: IssueId) -> bool:
        return any(
            isinstance(inbound, SessionNotesCopied) and inbound.item == item
            for inbound in self._context.inbounds.values()
        )
