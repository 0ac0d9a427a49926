"""Asks GitHub about a relation when two webhooks of the same second contradict each other, since their order
is unknown.

This module is pure: it only says what to ask, and what the answer means.
"""

from bot.basics.vocabulary import Instant, IssueRef
from bot.github.native_relations import build_related_items_call
from bot.github.port import Call
from bot.record.inbound import Inbound, RelationChanged
from bot.state.model import State
from bot.state.native_relations import NO_NATIVE_RELATION
from bot.state.views import get_issue_ref


def get_change_time(changed: RelationChanged) -> Instant:
    """Return GitHub's time of the change of a relation: the later of the update times of its two issues."""
    return max(end.updated_at for end in changed.ends)


def contradicts_earlier_webhook(changed: RelationChanged, state: State) -> bool:
    """Return whether an earlier webhook of the same second said the opposite about the relation."""
    record = state.links.get(changed.link)
    native = record.native if record is not None else NO_NATIVE_RELATION
    return native.heard_at == get_change_time(changed) and (native.by is not None) is not changed.present


def build_relation_query(inbound: Inbound, state: State) -> tuple[Call, IssueRef] | None:
    """Return the call that settles a contradicted relation, and the issue that its response names if the
    relation exists.

    Return ``None`` if there is no contradiction, or if ecos cannot ask.
    """
    if not isinstance(inbound, RelationChanged) or not contradicts_earlier_webhook(inbound, state):
        return None
    source = get_issue_ref(state, inbound.link.source)
    target = get_issue_ref(state, inbound.link.target)
    repository = state.repositories.get(inbound.link.source.repo)
    if source is None or target is None or repository is None or repository.installation is None:
        return None
    return build_related_items_call(repository.installation, source, inbound.link.relation), target
