"""The order in which pull requests can merge, for hundreds of them."""

import pytest

from bot.basics.vocabulary import Index, Instant, IssueId, ItemKind, ItemState, Permission, Relation, TextId
from bot.features.oversight.review.plan_command import PlanShown
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.record.fact import Fact, ItemObserved, RepositoryObserved
from bot.record.inbound import ItemSnapshot
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.state.fold import facts
from bot.state.model import State
from tests.orchestrator.decider import OWNER, WAZAA
from tests.orchestrator.harness import count_function_calls

BY = Provenance(OWNER.id, OWNER.login, Permission.ADMIN)


def build_dependency_chain(count: int, *, closed: bool) -> Audience:
    """So many pull requests, each of which depends on the one before it; ``closed``: the first on the last, too."""
    state, items = State(), [IssueId(WAZAA.id, nth) for nth in range(1, count + 1)]

    def tell(fact: Fact) -> None:
        facts.apply_fact(fact, state, Index(1), Instant(0))

    tell(RepositoryObserved(WAZAA, None))
    for item in items:
        kind, title, at = ItemKind.PULL_REQUEST, TextId("title"), Instant(0)
        tell(ItemObserved(ItemSnapshot(item, kind, ItemState.OPEN, title, None, OWNER, at, at)))
    pairs = zip(items, [*items[-1:], *items[:-1]], strict=True)
    for item, before in [*pairs][0 if closed else 1 :]:
        tell(LinkAddedByCommand(Link(item, Relation.DEPENDS_ON, before), None, BY))
    return Audience(state, {TextId("title"): "A title"}.get, "https://github.com", WAZAA)


@pytest.mark.long
@pytest.mark.parametrize("closed", [False, True])
def test_merge_order_reply_has_linear_cost_and_counts_omitted_pull_requests(closed: bool) -> None:
    said: list[str] = []
    plan = (PlanShown(IssueId(WAZAA.id, 100)),)

    def cost(audience: Audience) -> int:
        return count_function_calls(lambda: said.append(replies.render_reply(plan, audience)))

    few, many = (build_dependency_chain(250, closed=closed), build_dependency_chain(500, closed=closed))
    cost(build_dependency_chain(250, closed=closed))  # reads the templates
    assert cost(many) < 2.2 * cost(few)
    assert "- … and 450 more" in said[1]
