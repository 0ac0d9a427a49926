"""Records where a text states blockers, so that the model of work also knows the blockers that lead to no link."""

from collections.abc import Sequence
from operator import attrgetter

from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.situation import TextUpdate
from bot.record.inbound import RepositorySnapshot
from bot.record.link import MAX_BLOCKERS_PER_TEXT, Evidence, StatedBlocker
from bot.record.text import Span
from bot.state.model import State


def list_stated_blockers(
    update: TextUpdate, evidence: Sequence[Evidence], where: RepositorySnapshot, state: State
) -> tuple[StatedBlocker, ...]:
    """List the blockers that a text written in ``where`` states, each with its piece of ``evidence``, if any."""
    text = update.incoming.text
    item = update.incoming.origin.item
    claims = [claim for claim in update.parsed.claims if claim.is_dependency]
    if text is None or not (claims or update.parsed.unknown_blockers):
        return ()
    evidence_ends = {piece.words.end for piece in evidence}
    # Two names for one item share their evidence.
    end_by_item = {
        linked_item: piece.words.end for piece in evidence for linked_item in (piece.link.source, piece.link.target)
    }
    blockers = []
    for unknown in update.parsed.unknown_blockers:
        # A text that is read again keeps the evidence of a name that is hidden by now.
        kept_end = unknown.end if unknown.end in evidence_ends else 0
        blockers.append(StatedBlocker(Span(text, unknown.start, unknown.end), unknown.either, kept_end))
    for claim in claims:
        resolved = name_lookup.look_up_mention(claim.mention, where, state)
        if resolved is not None and resolved[1] == item:
            continue
        words = Span(text, claim.mention.start, claim.mention.end)
        shared_end = end_by_item.get(resolved[1], 0) if resolved else 0
        blockers.append(StatedBlocker(words, claim.either, claim.end if claim.end in evidence_ends else shared_end))
    blockers.sort(key=attrgetter("words"))
    if len(blockers) > MAX_BLOCKERS_PER_TEXT:
        blockers[MAX_BLOCKERS_PER_TEXT:] = [StatedBlocker(blockers[MAX_BLOCKERS_PER_TEXT].words)]
    return tuple(blockers)
