"""Reports when part of a text was ignored, because it is too long or names more items than one decision looks up.

The writer learns that something was left out, but not what. All functions are pure.
"""

from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.situation import Situation, TextUpdate
from bot.record.inbound import RepositorySnapshot
from bot.record.message import MistakeKind, MistakeNoted
from bot.state import keys

MIN_ITEMS_LOOKED_UP = 50
"""The number of items named in a text that are always looked up. Further ones may be left out."""


def list_truncation_notices(
    update: TextUpdate, where: RepositorySnapshot, situation: Situation
) -> tuple[MistakeNoted, ...]:
    """Return the notices that tell the writer of a text in ``where`` which parts of it were ignored."""
    length_notices = () if update.parsed.whole else (MistakeNoted(MistakeKind.READ_IN_PART),)
    if has_skipped_items(update, where, situation):
        return (*length_notices, MistakeNoted(MistakeKind.TOO_MANY_ITEMS))
    return length_notices


def has_skipped_items(update: TextUpdate, where: RepositorySnapshot, situation: Situation) -> bool:
    """Return whether the text names items that were not looked up, whether or not they exist."""
    claims = update.parsed.claims
    state = situation.known
    if len(claims) <= MIN_ITEMS_LOOKED_UP:
        return False
    fetched_refs = {seen.ref for seen in situation.observed.items}
    for claim in claims:
        ref = name_lookup.resolve_mention(claim.mention, where, state)
        resolved = name_lookup.look_up_ref(ref, state) if ref is not None else None
        if resolved is not None and keys.make_item_key(resolved[1]) not in state.versions:
            return True
        if resolved is None and ref is not None and ref not in fetched_refs:
            return True
    return False
