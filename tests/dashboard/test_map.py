"""The map counts open dependencies between plans and between repositories, and narrows to one of them."""

from typing import Any

import pytest

from bot.dashboard.graphs import ecosystem
from bot.lab.sandbox import acts
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness

pytestmark = pytest.mark.slow

PLAN, OTHER = "WAZAA#29", "FLUENCE#20"


@pytest.fixture
def harness() -> AgentHarness:
    """The plan's entry waits for a part of a part of the other plan, and for a private issue."""
    harness = AgentHarness()
    harness.comment_and_settle("anna", OTHER, "/ecos track")
    part = harness.create_issue("anna", "FLUENCE", "A part", "Part of #20")
    harness.settle()
    harness.create_issue("anna", "FLUENCE", "A smaller part", f"Part of gerivdb/{part}")
    harness.settle()
    harness.edit_body("anna", PLAN, "- [ ] #31 (requires gerivdb/FLUENCE#22)")
    harness.comment_and_settle("anna", "Vault#7", "Blocks gerivdb/WAZAA#31")
    return harness


def get_map_edges(graph: Any) -> set[tuple[str, str, str, int]]:
    names = [node.get("short") or node["item"]["name"] for node in graph["nodes"]]
    return {(names[edge["from"]], edge["kind"], names[edge["to"]], edge["count"]) for edge in graph["edges"]}


def test_map_draws_an_arrow_from_a_plan_to_the_plan_that_it_feeds(harness: AgentHarness) -> None:
    harness.comment_and_settle("anna", PLAN, f"/ecos link {OTHER} as feeds")

    assert (PLAN, "feeds", OTHER, 1) in get_map_edges(Visitor(harness).json("/map")["plans"])
    assert 'class="sample feeds"' in Visitor(harness).html("/map")


def test_map_draws_an_edge_from_blocker_to_blocked_until_the_blocker_is_closed(harness: AgentHarness) -> None:
    page = Visitor(harness).json("/map")
    assert get_map_edges(page["plans"]) == {(OTHER, "waits", PLAN, 1)}
    assert get_map_edges(page["repositories"]) == {("FLUENCE", "waits", "WAZAA", 1)}
    assert "Extension" in [repository["short"] for repository in page["repositories"]["others"]]
    assert "Vault" not in Visitor(harness).html("/map")
    seen = Visitor(harness, "anna").json("/map")
    assert ("Vault", "waits", "WAZAA", 1) in get_map_edges(seen["repositories"])

    harness.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#22")
    page = Visitor(harness).json("/map")
    assert not page["repositories"]["nodes"]
    assert [row["item"]["name"] for row in page["plans"]["others"]["rows"]] == [PLAN, OTHER]
    harness.comment_and_settle("anna", OTHER, f"Part of gerivdb/{PLAN}")
    assert get_map_edges(Visitor(harness).json("/map")["plans"]) == {(OTHER, "part", PLAN, 1)}


def test_map_can_be_filtered_to_one_repository_or_plan(harness: AgentHarness, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ecosystem, "MAX_MAP_NODES", 2)
    anna = Visitor(harness, "anna")
    whole = anna.json("/map")["repositories"]
    assert (len(whole["nodes"]), whole["left_out"], whole["others"][0]["dependencies"]) == (2, 1, 1)

    vault = anna.json("/map?repository=vault")
    assert get_map_edges(vault["repositories"]) == {("Vault", "waits", "WAZAA", 1)}
    assert not vault["plans"]["nodes"]
    for url in ("/map?repository=gerivdb/FLUENCE", "/map?plan=gerivdb/FLUENCE/20"):
        found = anna.json(url)["dependencies"]
        assert [row["then"]["item"]["name"] for row in found["blocks"]["rows"]] == ["WAZAA#31"]
        assert not found["waits_for"]["rows"]
        assert "A smaller part" in anna.html(url)
        assert "Vault" not in anna.html(url)

    for wrong in ("repository=Vault", "repository=none", "plan=gerivdb/WAZAA/31"):
        assert Visitor(harness).get(f"/map?{wrong}").status_code == 404
    for wrong in ("plan=29", "plan=gerivdb/WAZAA/29&repository=WAZAA"):
        assert anna.get(f"/map?{wrong}").status_code == 400


@pytest.mark.long
def test_map_plan_filter_accepts_a_short_issue_reference() -> None:
    visitor = Visitor(AgentHarness())
    assert visitor.json("/map?plan=WAZAA%2329") == visitor.json("/map?plan=gerivdb/WAZAA/29")
    assert visitor.get("/map?plan=WAZAA%2331").status_code == 404
