"""The pages of master issues: what they show now and as of an earlier time, and what their cache may not keep."""

import json
import re
import xml.etree.ElementTree as ET

import pytest

from bot.dashboard import cache
from bot.dashboard.view import filter_visible_state
from bot.lab.sandbox import acts
from bot.vocabulary import Visibility
from tests.dashboard.visitor import Visitor
from tests.features.claims.harness import AgentHarness
from tests.replica.harness import place

PLAN, PAGE = "WAZAA#29", "/masters/gerivdb/WAZAA/29"
TASKS = "- [ ] #31\n- [ ] gerivdb/FLUENCE#20\n- [x] Think\n- [ ] Announce it"


@pytest.fixture
def harness() -> AgentHarness:
    harness = AgentHarness()
    harness.rewrite("anna", PLAN, TASKS)
    harness.rewrite("anna", "WAZAA#30", "Closes #31")
    harness.say("anna", "WAZAA#31", "Depends on gerivdb/FLUENCE#20")
    harness.says("anna", "Vault#7", "Part of gerivdb/WAZAA#29")
    return harness


def drawn(visitor: Visitor, query: str = "") -> dict[str, str]:
    graph = visitor.json(PAGE + query)["graph"]
    return {one["item"]["name"]: one["status"] for one in graph["nodes"]}


def moment(harness: AgentHarness) -> str:
    harness.settle()
    query = f"?at={Visitor(harness).dashboard.parts.now() // 1000}"
    harness.settle()
    return query


def test_the_pages_show_the_plan_as_the_roll_up_does(harness: AgentHarness) -> None:
    harness.act(acts.EndWorkflow("anna", place(PLAN).repo, "Lint", "failure", 30))
    harness.does(acts.EditIssue, "anna", "FLUENCE#20", "</text>\x08 & more")
    harness.says("anna", PLAN, "/ecos docs --summary")
    visitor = Visitor(harness)
    page = visitor.json(PAGE)

    assert "1 of 4" in "".join(harness.shown(PLAN))
    assert "1 of 4" in visitor.html("/")
    assert "1 of 5" in Visitor(harness, "anna").html("/")
    assert drawn(visitor) == {"FLUENCE#20": "ready", "WAZAA#31": "waiting"}
    assert [(one["from"], one["to"], one["critical"]) for one in page["graph"]["edges"]] == [
        (0, 1, True)
    ]
    assert [(one["by"], one["stage"]) for one in page["working"]["rows"]] == [("@tom", "in review")]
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


def test_indirect_items_are_ready_or_worked_on(harness: AgentHarness) -> None:
    def listed(name: str) -> list[str]:
        return [one["item"]["name"] for one in Visitor(harness).json(PAGE)[name]["rows"]]

    assert listed("ready") == ["FLUENCE#20"], "only a checklist names it"
    harness.say("anna", "WAZAA#31", "Part of #29")
    part = harness.open("anna", "WAZAA", "A part", "Part of gerivdb/FLUENCE#20")
    harness.settle()
    assert listed("ready") == [part]
    harness.says("anna", part, "/ecos claim")
    assert not listed("ready")
    assert listed("working") == ["WAZAA#31", part]


def test_silences_are_named_to_those_who_see_their_items(harness: AgentHarness) -> None:
    harness.says("anna", "Vault#7", "/ecos silence stale")
    assert "silenced" not in Visitor(harness).html(PAGE)
    harness.says("anna", PLAN, "/ecos silence scope for 14d")
    assert "1 warning is silenced" in Visitor(harness).html(PAGE)
    html = Visitor(harness, "anna").html(PAGE)
    assert "2 warnings are silenced" in html
    ids = re.findall(r' id="(.*?)"', html)
    assert len(ids) == len({*ids})


def test_a_hidden_repository_does_not_exist_for_the_viewer(harness: AgentHarness) -> None:
    secret, plan = harness.id("Vault#7"), harness.id(PLAN)
    seen = filter_visible_state(harness.state, set(harness.state.repositories) - {secret.repo})

    assert set(harness.state.items) - set(seen.items) == {secret}
    (link,) = set(harness.state.links) - set(seen.links)
    assert set(harness.state.list_links_in_effect(plan)) - set(seen.list_links_in_effect(plan)) == {
        link
    }
    assert secret not in seen.links_of
    assert seen.resolve_repository_name(place("Vault#7").repo) is None


def test_the_past_has_only_what_may_be_seen_today(harness: AgentHarness) -> None:
    then, visitor = moment(harness), Visitor(harness)
    harness.rewrite("anna", PLAN, TASKS.replace("Announce", "Hide"))
    harness.does(acts.EditIssue, "anna", "FLUENCE#20", "Another title")
    harness.does(acts.CloseIssue, "anna", "FLUENCE#20")

    assert drawn(visitor)["FLUENCE#20"] == "done"
    assert drawn(visitor, then) == {"FLUENCE#20": "ready", "WAZAA#31": "waiting"}
    assert "1 of 4" in (html := visitor.html(PAGE + then))
    assert "Network" not in html
    assert "Announce" not in html
    assert "did not know" in visitor.html(f"{PAGE}?at=2001-01-01")

    harness.act(acts.ChangeVisibility("anna", place("FLUENCE#20").repo, Visibility.PRIVATE))
    harness.does(acts.DeleteIssue, "anna", "Vault#7")
    assert drawn(visitor, then) == {"WAZAA#31": "in progress"}
    assert {*drawn(Visitor(harness, "anna"), then)} == {"FLUENCE#20", "WAZAA#31"}


def test_the_past_needs_no_texts_and_has_no_stream(harness: AgentHarness) -> None:
    then, visitor = PAGE + moment(harness), Visitor(harness)
    before = visitor.json(then)["summary"]
    body = harness.state.items[harness.id(PLAN)].body
    assert body
    del harness.history._texts[body]
    assert Visitor(harness).json(then)["summary"] == before
    assert "live.js" not in visitor.html(then)
    assert visitor.send("GET", then, headers={"accept": "text/event-stream"}).status_code == 204
    assert visitor.json(f"{PAGE}?at=20010302")["as_of"] == "2001-03-02T00:00:00Z"


def test_a_large_installation_lags_but_not_in_what_it_hides(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(cache, "LARGE_INSTALLATION_ITEMS", 0)
    monkeypatch.setattr(cache, "MAX_RESULT_AGE_MS", 10**9)
    monkeypatch.setattr(cache, "REFRESH_ALLOWANCE_MS", 10**9)
    visitor = Visitor(harness)
    before = drawn(visitor)
    harness.does(acts.CloseIssue, "anna", "FLUENCE#20")
    assert drawn(visitor) == before
    harness.settle()
    assert drawn(visitor)["FLUENCE#20"] == "done"

    assert "A chore" in visitor.html(PAGE)
    del harness.history._texts[harness.state.items[harness.id("WAZAA#31")].title]
    assert "A chore" not in visitor.html(PAGE)
    harness.does(acts.DeleteIssue, "anna", "WAZAA#31")
    assert "WAZAA#31" not in drawn(visitor)
    harness.act(acts.ChangeVisibility("anna", place("FLUENCE#20").repo, Visibility.PRIVATE))
    harness.settle()
    assert "Network" not in json.dumps(visitor.json(PAGE))
