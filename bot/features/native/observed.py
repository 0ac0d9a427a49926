"""GitHub's own relations between issues become links, confirmed by a person with triage rights.

What ecos made itself is known from its receipt, so its webhook is ignored. A relation made by a bot proves nothing. A
removal counts whoever made it, so that ecos never adds a relation again that somebody removed.
"""

from collections.abc import Iterator

from bot.features.native.facts import NativeObserved, NativeRemoved
from bot.orchestrator.decide.relation_recheck import contradicts_earlier_webhook, get_change_time
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import Fact, ItemObserved, RepositoryObserved
from bot.record.inbound import Inbound, RelationChanged
from bot.record.link import Provenance
from bot.record.observed import RelationSeen
from bot.state.native import NO_NATIVE_RELATION
from bot.vocabulary import Permission


def heard(inbound: Inbound, situation: Situation) -> Decision:
    """State who made or removed a relation, if that is new and both ends belong to the ecosystem."""
    if not isinstance(inbound, RelationChanged) or not _is_news(inbound, situation):
        return EMPTY_DECISION
    return Decision(tuple(_facts(inbound, situation)))


def _is_news(changed: RelationChanged, situation: Situation) -> bool:
    sender = changed.source.sender
    if sender.id == situation.own_user or (changed.present and sender.bot):
        return False
    if changed.other.name.owner.casefold() not in name_lookup.list_ecosystem_owners(
        situation.known
    ):
        return False
    record = situation.known.links.get(changed.link)
    known = record.native if record is not None else NO_NATIVE_RELATION
    if known.heard_at != get_change_time(changed):
        return known.heard_at < get_change_time(changed)
    # The times are equal. Either the webhook of the other end has reported this change already, or the opposite
    # change happened within the same second. In that case ecos has asked GitHub which of the two holds.
    seen = situation.observed.details.get(RelationSeen)
    return contradicts_earlier_webhook(changed, situation.known) and seen in (
        None,
        RelationSeen(changed.present),
    )


def _facts(changed: RelationChanged, situation: Situation) -> Iterator[Fact]:
    if changed.other.id not in situation.known.repositories:
        # the repository's own webhooks say which installation may write there
        yield RepositoryObserved(changed.other, None)
    for end in changed.ends:
        if end.id not in situation.known.items:
            yield ItemObserved(end)
    sender = changed.source.sender
    # GitHub lets nobody do this without triage rights
    provenance = Provenance(sender.id, sender.login, Permission.TRIAGE)
    fact = NativeObserved if changed.present else NativeRemoved
    yield fact(changed.link, provenance, get_change_time(changed))
