"""Notes where a text states blockers, so that the model of work knows of those that lead to no link."""

from collections.abc import Sequence
from operator import attrgetter

from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.situation import ReadText
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Evidence, StatedBlocker
from bot.record.text import Span
from bot.state.model import State

MOST_BLOCKERS = 200
"""The most blockers of one text that are logged. The rest count as one that is unresolved."""


def note_blockers(
    heard: ReadText, evidence: Sequence[Evidence], where: RepositorySnapshot, known: State
) -> tuple[StatedBlocker, ...]:
    """List the blockers that a text written in ``where`` states, each with its piece of ``evidence``, if any."""
    text = heard.incoming.text
    item = heard.incoming.origin.item
    claims = [claim for claim in heard.reading.claims if claim.waits]
    if text is None or not (claims or heard.reading.unknown_blockers):
        return ()
    ends = {piece.words.end for piece in evidence}
    # Two names for one item share their evidence.
    end_by_item = {
        named: piece.words.end
        for piece in evidence
        for named in (piece.link.source, piece.link.target)
    }
    blockers = []
    for unknown in heard.reading.unknown_blockers:
        # A text that is read again keeps the evidence of a name that is hidden by now.
        kept_end = unknown.end if unknown.end in ends else 0
        blockers.append(
            StatedBlocker(Span(text, unknown.start, unknown.end), unknown.either, kept_end)
        )
    for claim in claims:
        found = name_lookup.look_up(claim.mention, where, known)
        if found is not None and found[1] == item:
            continue
        words = Span(text, claim.mention.start, claim.mention.end)
        shared_end = end_by_item.get(found[1], 0) if found else 0
        blockers.append(
            StatedBlocker(words, claim.either, claim.end if claim.end in ends else shared_end)
        )
    blockers.sort(key=attrgetter("words"))
    if len(blockers) > MOST_BLOCKERS:
        blockers[MOST_BLOCKERS:] = [StatedBlocker(blockers[MOST_BLOCKERS].words)]
    return tuple(blockers)
