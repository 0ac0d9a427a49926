"""The pages of master issues: what they show now and as of an earlier time, and what their cache may not keep."""

import json
import re
import xml.etree.ElementTree as ET

import pytest

from bot.basics.vocabulary import Visibility
from bot.dashboard import cache
from bot.dashboard.visible_state import filter_visible_state
from bot.lab.sandbox import acts
from tests.dashboard.masters_harness import PAGE, PLAN, TASKS
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow


@pytest.fixture
def harness() -> AgentHarness:
    harness = AgentHarness()
    harness.edit_body("anna", PLAN, TASKS)
    harness.edit_body("anna", "WAZAA#30", "Closes #31")
    harness.comment("anna", "WAZAA#31", "Depends on gerivdb/FLUENCE#20")
    harness.comment_and_settle("anna", "Vault#7", "Part of gerivdb/WAZAA#29")
    return harness


def get_node_statuses(visitor: Visitor, query: str = "") -> dict[str, str]:
    graph = visitor.json(f"{PAGE}?view=graph&{query.removeprefix('?')}")["graph"]
    return {row["item"]["name"]: row["status"] for row in graph["nodes"] + graph["others"]["rows"]}


def build_query_for_now(harness: AgentHarness) -> str:
    harness.settle()
    query = f"?at={Visitor(harness).dashboard.parts.now() // 1000}"
    harness.settle()
    return query


def test_plan_pages_show_graph_work_and_checks_with_the_same_progress_as_the_rollup(harness: AgentHarness) -> None:
    harness.act(acts.EndWorkflow("anna", parse_issue_name(PLAN).repo, "Lint", "failure", 30))
    harness.act_and_settle(acts.EditIssue, "anna", "FLUENCE#20", "</text>\x08 & more")
    harness.comment_and_settle("anna", PLAN, "/ecos docs --summary")
    visitor = Visitor(harness)
    page = visitor.json(f"{PAGE}?view=graph")

    assert "1 of 4" in "".join(harness.list_roll_up_texts(PLAN))
    assert "1 of 4" in visitor.html("/")
    # She sees a sub-issue, so the two plain checkboxes are outside her total.
    assert "0 of 3" in Visitor(harness, "anna").html("/")
    assert get_node_statuses(visitor) == {"FLUENCE#20": "ready", "WAZAA#31": "waiting"}
    assert [(edge["from"], edge["to"], edge["critical"]) for edge in page["graph"]["edges"]] == [(0, 1, True)]
    assert [(node["by"], node["stage"]) for node in page["graph"]["nodes"] if node["by"]] == [("@tom", "in review")]
    assert "FLUENCE#20" in page["checks"]["rows"][0]["dependencies"]
    for words in ("Lint</bdi> failed", "Announce it", "Read on GitHub"):
        assert words in visitor.html(PAGE)
    assert "A chore" in visitor.html(f"{PAGE}/work?status=waiting")
    picture = visitor.get(f"{PAGE}.svg")
    assert picture.headers["content-type"] == "image/svg+xml"
    assert "</text>  & more" in ET.fromstring(picture.content).itertext()
    times = "?at=soon", "?at=2026", f"?at={'9' * 30}"
    for wrong in (*times, "?view=x", "?status=x", "/work?page=0", "/work?status=x"):
        assert visitor.get(PAGE + wrong).status_code == 400
    assert visitor.get("/masters/gerivdb/WAZAA/31").status_code == 404


def test_indirectly_linked_items_appear_in_the_lists_of_work(harness: AgentHarness) -> None:
    def listed(status: str) -> list[str]:
        return [row["item"]["name"] for row in Visitor(harness).json(f"{PAGE}/work?status={status}")["rows"]]

    assert listed("ready") == ["FLUENCE#20"], "only a checklist names it"
    harness.comment("anna", "WAZAA#31", "Part of #29")
    part = harness.create_issue("anna", "WAZAA", "A part", "Part of gerivdb/FLUENCE#20")
    harness.settle()
    assert listed("ready") == [part]
    harness.comment_and_settle("anna", part, "/ecos claim")
    assert not listed("ready")
    assert listed("in progress") == [part, "FLUENCE#20"]


def test_silenced_warnings_are_shown_only_to_viewers_with_access_to_the_item(harness: AgentHarness) -> None:
    harness.comment_and_settle("anna", "Vault#7", "/ecos silence stale")
    assert "silenced" not in Visitor(harness).html(PAGE)
    harness.comment_and_settle("anna", PLAN, "/ecos silence scope for 14d")
    assert "1 warning is silenced" in Visitor(harness).html(PAGE)
    html = Visitor(harness, "anna").html(PAGE)
    assert "2 warnings are silenced" in html
    ids = re.findall(r' id="(.*?)"', html)
    assert len(ids) == len({*ids})


def test_viewer_state_omits_items_and_links_of_a_hidden_repository(harness: AgentHarness) -> None:
    secret, plan = harness.get_item_id("Vault#7"), harness.get_item_id(PLAN)
    seen = filter_visible_state(harness.state, set(harness.state.repositories) - {secret.repo})

    assert set(harness.state.items) - set(seen.items) == {secret}
    (link,) = set(harness.state.links) - set(seen.links)
    assert set(harness.state.list_links_in_effect(plan)) - set(seen.list_links_in_effect(plan)) == {link}
    assert secret not in seen.links_of
    assert seen.resolve_repository_name(parse_issue_name("Vault#7").repo) is None


def test_historical_plan_page_applies_current_visibility_and_deletions(harness: AgentHarness) -> None:
    then, visitor = build_query_for_now(harness), Visitor(harness)
    harness.edit_body("anna", PLAN, TASKS.replace("Announce", "Hide"))
    harness.act_and_settle(acts.EditIssue, "anna", "FLUENCE#20", "Another title")
    harness.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#20")

    assert get_node_statuses(visitor)["FLUENCE#20"] == "done"
    assert get_node_statuses(visitor, then) == {"FLUENCE#20": "ready", "WAZAA#31": "waiting"}
    assert "1 of 4" in (html := visitor.html(PAGE + then))
    assert "Network" not in html
    assert "Announce" not in html
    assert "did not know" in visitor.html(f"{PAGE}?at=2001-01-01")

    harness.act(acts.ChangeVisibility("anna", parse_issue_name("FLUENCE#20").repo, Visibility.PRIVATE))
    harness.act_and_settle(acts.DeleteIssue, "anna", "Vault#7")
    assert get_node_statuses(visitor, then) == {"WAZAA#31": "in progress"}
    assert {*get_node_statuses(Visitor(harness, "anna"), then)} == {"FLUENCE#20", "WAZAA#31"}


def test_historical_plan_page_survives_erased_text_and_has_no_live_updates(harness: AgentHarness) -> None:
    then, visitor = PAGE + build_query_for_now(harness), Visitor(harness)
    before = visitor.json(then)["summary"]
    body = harness.state.items[harness.get_item_id(PLAN)].body
    assert body
    del harness.history._texts[body]
    assert Visitor(harness).json(then)["summary"] == before
    assert "live.js" not in visitor.html(then)
    assert visitor.send("GET", then, headers={"accept": "text/event-stream"}).status_code == 204
    assert visitor.json(f"{PAGE}?at=20010302")["as_of"] == "2001-03-02T00:00:00Z"


def test_stale_cached_page_never_shows_erased_deleted_or_newly_private_items(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(cache, "LARGE_INSTALLATION_ITEMS", 0)
    monkeypatch.setattr(cache, "MAX_RESULT_AGE_MS", 10**9)
    monkeypatch.setattr(cache, "REFRESH_ALLOWANCE_MS", 10**9)
    visitor = Visitor(harness)
    before = get_node_statuses(visitor)
    harness.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#20")
    assert get_node_statuses(visitor) == before
    harness.settle()
    assert get_node_statuses(visitor)["FLUENCE#20"] == "done"

    assert "A chore" in visitor.html(PAGE)
    del harness.history._texts[harness.state.items[harness.get_item_id("WAZAA#31")].title]
    assert "A chore" not in visitor.html(PAGE)
    harness.act_and_settle(acts.DeleteIssue, "anna", "WAZAA#31")
    assert "WAZAA#31" not in get_node_statuses(visitor)
    harness.act(acts.ChangeVisibility("anna", parse_issue_name("FLUENCE#20").repo, Visibility.PRIVATE))
    harness.settle()
    assert "Network" not in json.dumps(visitor.json(PAGE))
