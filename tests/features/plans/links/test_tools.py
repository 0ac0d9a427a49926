"""The tools ``link`` and ``status``. What they hide is tested in ``tests/properties/test_rights_of_agents.py``."""

import pytest

from bot.api import link_limits
from bot.api.arguments import StatusArguments
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY, OPERATOR, Relation
from bot.features.plans.links.operations import Link
from bot.record import link as record
from bot.state.feature_tables.claims import is_declared_by_done
from tests.features.agents.claims.harness import AgentHarness

pytestmark = pytest.mark.slow

PLAN, PULL, CHORE, OTHER = "WAZAA#29", "WAZAA#30", "WAZAA#31", "FLUENCE#20"


@pytest.fixture
def harness() -> AgentHarness:
    harness = AgentHarness()
    harness.comment_and_settle("tom", PLAN, "/ecos agent toms")
    return harness


@pytest.mark.parametrize(
    ("agent", "login"), [("ada", "agent ada"), ("toms", "agent toms for tom"), ("reno", "agent reno for renobot")]
)
def test_link_created_by_an_agent_is_attributed_to_the_agent(harness: AgentHarness, agent: str, login: str) -> None:
    linked = harness.call(agent, Link(CHORE, Relation.DEPENDS_ON, OTHER))

    assert linked["message"] == f"Linked: gerivdb/{CHORE} depends-on gerivdb/{OTHER}."
    assert linked["work_status"] == "blocked"
    link = record.Link(harness.get_item_id(CHORE), Relation.DEPENDS_ON, harness.get_item_id(OTHER))
    declaration = harness.state.links[link].declaration
    assert declaration is not None
    assert declaration.provenance.login == login
    assert declaration.provenance.by != OPERATOR


def test_a_repeated_link_adds_nothing_to_the_log(harness: AgentHarness) -> None:
    harness.comment_and_settle("anna", CHORE, f"/ecos link {OTHER} as uses")
    entries = len(harness.list_payloads())

    again = harness.call("ada", Link(CHORE, Relation.USES, OTHER))

    assert again["message"].startswith("Nothing to do")
    assert len(harness.list_payloads()) == entries


def test_link_tool_does_not_retry_a_link_that_could_not_be_mirrored_to_github(harness: AgentHarness) -> None:
    harness.comment_and_settle("anna", PLAN, "/ecos adopt")
    for source, target in ((CHORE, OTHER), (OTHER, CHORE)):
        harness.call("ada", Link(source, Relation.PART_OF, target))
        harness.settle()
    assert any(link.native.mirror_failure for link in harness.state.links.values())

    again = harness.call("ada", Link(OTHER, Relation.PART_OF, CHORE))

    assert again["message"].startswith("Nothing to do")


def test_agent_cannot_restore_a_link_that_a_person_removed(harness: AgentHarness) -> None:
    harness.comment_and_settle("anna", CHORE, f"Depends on {OTHER}")
    harness.comment_and_settle("anna", CHORE, f"/ecos unlink {OTHER}")

    with pytest.raises(UserMistake, match="a person removed"):
        harness.call("ada", Link(CHORE, Relation.DEPENDS_ON, OTHER))


def test_each_agent_has_its_own_daily_link_limit(harness: AgentHarness, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(link_limits, "MAX_AGENT_LINKS_PER_DAY", 1)
    harness.call("ada", Link(CHORE, Relation.USES, OTHER))

    with pytest.raises(UserMistake, match="1 links a day"):
        harness.call("ada", Link(CHORE, Relation.IMPLEMENTS, OTHER))
    assert harness.call("bob", Link(CHORE, Relation.IMPLEMENTS, OTHER))["ok"]
    harness.wait(DAY)
    assert harness.call("ada", Link(PLAN, Relation.USES, OTHER))["ok"]


@pytest.mark.parametrize(("between", "warned"), [("DevTools#162", True), ("Vault#7", False)])
def test_link_tool_warns_of_a_cycle_only_if_the_agent_can_see_it(
    harness: AgentHarness, between: str, warned: bool
) -> None:
    harness.comment_and_settle("anna", between, f"/ecos link {CHORE} as depends-on")
    harness.comment_and_settle("anna", between, f"/ecos link {OTHER} as blocks")

    linked = harness.call("ada", Link(CHORE, Relation.DEPENDS_ON, OTHER))

    assert ("This closes a cycle: gerivdb/WAZAA#31 → " in linked["message"]) is warned


def test_closes_link_from_an_agent_does_not_make_ecos_close_the_issue(harness: AgentHarness) -> None:
    harness.call("ada", Link(PULL, Relation.CLOSES, CHORE))

    link = record.Link(harness.get_item_id(PULL), Relation.CLOSES, harness.get_item_id(CHORE))
    assert harness.state.links[link].is_confirmed
    assert not is_declared_by_done(link, harness.state)


@pytest.mark.guard
@pytest.mark.parametrize(
    ("agent", "source", "target", "why"),
    [
        ("ada", CHORE, CHORE, "to itself"),
        ("ada", CHORE, "Vault#7", "no issue that you can see"),
        ("reno", OTHER, "DevTools#162", "needs triage"),
    ],
)
def test_link_tool_refuses_self_links_invisible_targets_and_missing_permission(
    harness: AgentHarness, agent: str, source: str, target: str, why: str
) -> None:
    links = len(harness.state.links)

    with pytest.raises(UserMistake, match=why):
        harness.call(agent, Link(source, Relation.RELATES, target))
    assert len(harness.state.links) == links


def test_status_tool_returns_only_progress_and_links_visible_to_the_caller(harness: AgentHarness) -> None:
    harness.comment_and_settle("anna", OTHER, f"/ecos part of {CHORE}")
    harness.comment_and_settle("anna", "Vault#7", f"/ecos part of {CHORE}")

    seen, whole = (harness.call(who, StatusArguments(CHORE)) for who in ("ada", "terminal"))

    part = {"source": f"gerivdb/{OTHER}", "relation": "part-of", "target": f"gerivdb/{CHORE}"}
    assert part in seen["links"]
    assert len(seen["links"]) == len(whole["links"]) - 1
    assert (seen["progress"]["total"], whole["progress"]["total"]) == (1, 2)
