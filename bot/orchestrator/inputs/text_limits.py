"""How much of a text counts: long ones are not read to their end, and one decision takes a limited number of items.

Pure. The writer learns that something was left out, but not what.
"""

from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.situation import ReadText, Situation
from bot.record.inbound import RepositorySnapshot
from bot.record.message import MistakeKind, MistakeNoted
from bot.state import keys

FEWEST_TARGETS = 50
"""The minimum number of named items that are looked up."""


def shortfall(
    heard: ReadText, where: RepositorySnapshot, situation: Situation
) -> tuple[MistakeNoted, ...]:
    """The notices that tell the writer of a text in ``where`` which parts of it were ignored."""
    cut = () if heard.reading.whole else (MistakeNoted(MistakeKind.READ_IN_PART),)
    if leaves_out(heard, where, situation):
        return (*cut, MistakeNoted(MistakeKind.TOO_MANY_ITEMS))
    return cut


def leaves_out(heard: ReadText, where: RepositorySnapshot, situation: Situation) -> bool:
    """Whether the text names items that were not looked up, whether they exist or not."""
    claims = heard.reading.claims
    known = situation.known
    if len(claims) <= FEWEST_TARGETS:
        return False
    asked = {seen.ref for seen in situation.observed.items}
    for claim in claims:
        ref = name_lookup.resolve(claim.mention, where, known)
        found = name_lookup.find(ref, known) if ref is not None else None
        if found is not None and keys.make_item_key(found[1]) not in known.versions:
            return True
        if found is None and ref is not None and ref not in asked:
            return True
    return False
