"""Asks GitHub about a relation when two webhooks of the same second contradict each other, since their order is
unknown.

Pure: it says what to ask and what the answer means.
"""

from bot.github.port import Call
from bot.github.standing import standing_call
from bot.record.inbound import Inbound, RelationChanged
from bot.state.model import State
from bot.state.native import NO_NATIVE_RELATION
from bot.state.views import get_issue_ref
from bot.vocabulary import Instant, IssueRef


def reported_at(changed: RelationChanged) -> Instant:
    """GitHub's time of the change."""
    return max(end.updated_at for end in changed.ends)


def contradicts(changed: RelationChanged, state: State) -> bool:
    """Whether an earlier webhook of the same second said the opposite."""
    record = state.links.get(changed.link)
    known = record.native if record is not None else NO_NATIVE_RELATION
    return known.heard_at == reported_at(changed) and (known.by is not None) is not changed.present


def question(inbound: Inbound, state: State) -> tuple[Call, IssueRef] | None:
    """The call to make, and which issue must be in the answer if the relation exists."""
    if not isinstance(inbound, RelationChanged) or not contradicts(inbound, state):
        return None
    source = get_issue_ref(state, inbound.link.source)
    target = get_issue_ref(state, inbound.link.target)
    home = state.repositories.get(inbound.link.source.repo)
    if source is None or target is None or home is None or home.installation is None:
        return None
    return standing_call(home.installation, source, inbound.link.relation), target
