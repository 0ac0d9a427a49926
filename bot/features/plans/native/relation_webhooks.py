"""Turns GitHub's native relations between issues into links that count as confirmed with triage rights.

ecos knows the relations that it made itself from its receipts, so it ignores their webhooks. A relation made
by a bot proves nothing. A removal counts whoever made it, so that ecos never adds a relation again that
somebody removed.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import Permission
from bot.features.plans.native.facts import NativeObserved, NativeRemoved
from bot.orchestrator.decide.relation_recheck import contradicts_earlier_webhook, get_change_time
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import Fact, ItemObserved, RepositoryObserved
from bot.record.inbound import Inbound, RelationChanged
from bot.record.link import Provenance
from bot.record.observed import RelationPresenceSeen
from bot.state.native_relations import NO_NATIVE_RELATION


def record_relation_change(inbound: Inbound, situation: Situation) -> Decision:
    """Record who created or removed a native relation, if that is new and both ends belong to the ecosystem."""
    if not isinstance(inbound, RelationChanged) or not _should_record_change(inbound, situation):
        return EMPTY_DECISION
    return Decision(tuple(_build_relation_facts(inbound, situation)))


def _should_record_change(change: RelationChanged, situation: Situation) -> bool:
    """Return whether a webhook about a relation reports something relevant that the state does not have yet."""
    sender = change.source.sender
    if sender.id == situation.own_user or (change.present and sender.bot):
        return False
    if change.other.name.owner.casefold() not in name_lookup.list_ecosystem_owners(situation.known):
        return False
    record = situation.known.links.get(change.link)
    native = record.native if record is not None else NO_NATIVE_RELATION
    if native.heard_at != get_change_time(change):
        return native.heard_at < get_change_time(change)
    # The times are equal. Either the webhook of the other end has reported this change already, or the opposite
    # change happened within the same second. In that case ecos has asked GitHub which of the two holds.
    confirmation = situation.observed.details.get(RelationPresenceSeen)
    return contradicts_earlier_webhook(change, situation.known) and confirmation in (
        None,
        RelationPresenceSeen(change.present),
    )


def _build_relation_facts(change: RelationChanged, situation: Situation) -> Iterator[Fact]:
    """Yield the fact about the changed relation, preceded by facts for its repository and items if they are unknown."""
    if change.other.id not in situation.known.repositories:
        # the repository's own webhooks say which installation may write there
        yield RepositoryObserved(change.other, None)
    for end in change.ends:
        if end.id not in situation.known.items:
            yield ItemObserved(end)
    sender = change.source.sender
    # GitHub lets nobody do this without triage rights
    provenance = Provenance(sender.id, sender.login, Permission.TRIAGE)
    fact_type = NativeObserved if change.present else NativeRemoved
    yield fact_type(change.link, provenance, get_change_time(change))
