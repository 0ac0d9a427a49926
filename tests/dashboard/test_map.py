"""The map counts open dependencies between plans and between repositories, and narrows to one of them."""

from typing import Any

import pytest

from bot.dashboard.graphs import ecosystem
from bot.lab.sandbox import acts
from tests.dashboard.visitor import Visitor
from tests.features.claims.harness import AgentHarness

PLAN, OTHER = "WAZAA#29", "FLUENCE#20"


@pytest.fixture
def harness() -> AgentHarness:
    """The plan's entry waits for a part of a part of the other plan, and for a private issue."""
    harness = AgentHarness()
    harness.says("anna", OTHER, "/ecos track")
    part = harness.open("anna", "FLUENCE", "A part", "Part of #20")
    harness.settle()
    harness.open("anna", "FLUENCE", "A smaller part", f"Part of gerivdb/{part}")
    harness.settle()
    harness.rewrite("anna", PLAN, "- [ ] #31 (requires gerivdb/FLUENCE#22)")
    harness.says("anna", "Vault#7", "Blocks gerivdb/WAZAA#31")
    return harness


def arrows(graph: Any) -> set[tuple[str, str, str, int]]:
    names = [one.get("short") or one["item"]["name"] for one in graph["nodes"]]
    return {
        (names[one["from"]], one["kind"], names[one["to"]], one["count"]) for one in graph["edges"]
    }


def test_arrows_lead_to_what_waits_until_the_work_is_done(harness: AgentHarness) -> None:
    page = Visitor(harness).json("/map")
    assert arrows(page["plans"]) == {(OTHER, "waits", PLAN, 1)}
    assert arrows(page["repositories"]) == {("FLUENCE", "waits", "WAZAA", 1)}
    assert "Extension" in [one["short"] for one in page["repositories"]["others"]]
    assert "Vault" not in Visitor(harness).html("/map")
    seen = Visitor(harness, "anna").json("/map")
    assert ("Vault", "waits", "WAZAA", 1) in arrows(seen["repositories"])

    harness.does(acts.CloseIssue, "anna", "FLUENCE#22")
    page = Visitor(harness).json("/map")
    assert not page["repositories"]["nodes"]
    assert [one["item"]["name"] for one in page["plans"]["others"]["rows"]] == [PLAN, OTHER]
    harness.says("anna", OTHER, f"Part of gerivdb/{PLAN}")
    assert arrows(Visitor(harness).json("/map")["plans"]) == {(OTHER, "part", PLAN, 1)}


def test_choosing_a_part_narrows_the_page(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ecosystem, "MAX_MAP_NODES", 2)
    anna = Visitor(harness, "anna")
    whole = anna.json("/map")["repositories"]
    assert (len(whole["nodes"]), whole["left_out"], whole["others"][0]["dependencies"]) == (2, 1, 1)

    vault = anna.json("/map?repository=vault")
    assert arrows(vault["repositories"]) == {("Vault", "waits", "WAZAA", 1)}
    assert not vault["plans"]["nodes"]
    for url in ("/map?repository=gerivdb/FLUENCE", "/map?plan=gerivdb/FLUENCE/20"):
        found = anna.json(url)["dependencies"]
        assert [one["then"]["item"]["name"] for one in found["blocks"]["rows"]] == ["WAZAA#31"]
        assert not found["waits_for"]["rows"]
        assert "A smaller part" in anna.html(url)
        assert "Vault" not in anna.html(url)

    for wrong in ("repository=Vault", "repository=none", "plan=gerivdb/WAZAA/31"):
        assert Visitor(harness).get(f"/map?{wrong}").status_code == 404
    for wrong in ("plan=29", "plan=gerivdb/WAZAA/29&repository=WAZAA"):
        assert anna.get(f"/map?{wrong}").status_code == 400


@pytest.mark.long
def test_a_plan_is_chosen_by_the_name_that_pages_show() -> None:
    visitor = Visitor(AgentHarness())
    assert visitor.json("/map?plan=WAZAA%2329") == visitor.json("/map?plan=gerivdb/WAZAA/29")
    assert visitor.get("/map?plan=WAZAA%2331").status_code == 404
