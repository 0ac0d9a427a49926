"""The pages of master issues: what they show now and as of an earlier time, and what their cache may not keep."""

import json
import re
import xml.etree.ElementTree as ET

import pytest

from bot.dashboard import cache
from bot.dashboard.view import seen_by
from bot.lab.sandbox import acts
from bot.vocabulary import Visibility
from tests.dashboard.visitor import Visitor
from tests.features.claims.harness import Office
from tests.replica.harness import place

PLAN, PAGE = "WAZAA#29", "/masters/gerivdb/WAZAA/29"
TASKS = "- [ ] #31\n- [ ] gerivdb/FLUENCE#20\n- [x] Think\n- [ ] Announce it"


@pytest.fixture
def office() -> Office:
    office = Office()
    office.rewrite("anna", PLAN, TASKS)
    office.rewrite("anna", "WAZAA#30", "Closes #31")
    office.say("anna", "WAZAA#31", "Depends on gerivdb/FLUENCE#20")
    office.says("anna", "Vault#7", "Part of gerivdb/WAZAA#29")
    return office


def drawn(visitor: Visitor, query: str = "") -> dict[str, str]:
    return {
        one["item"]["name"]: one["status"] for one in visitor.json(PAGE + query)["graph"]["nodes"]
    }


def moment(office: Office) -> str:
    office.settle()
    query = f"?at={Visitor(office).dashboard.parts.now() // 1000}"
    office.settle()
    return query


def test_the_pages_show_the_plan_as_the_roll_up_does(office: Office) -> None:
    office.act(acts.EndWorkflow("anna", place(PLAN).repo, "Lint", "failure", 30))
    office.does(acts.EditIssue, "anna", "FLUENCE#20", "</text>\x08 & more")
    office.says("anna", PLAN, "/ecos docs --summary")
    visitor = Visitor(office)
    page = visitor.json(PAGE)

    assert "1 of 4" in "".join(office.shown(PLAN))
    assert "1 of 4" in visitor.html("/")
    assert "1 draft to approve" in visitor.html("/")
    assert "1 of 5" in Visitor(office, "anna").html("/")
    assert drawn(visitor) == {"FLUENCE#20": "ready", "WAZAA#31": "waiting"}
    assert [(one["from"], one["to"], one["critical"]) for one in page["graph"]["edges"]] == [
        (0, 1, True)
    ]
    assert [(one["by"], one["stage"]) for one in page["working"]["rows"]] == [("@tom", "in review")]
    assert "FLUENCE#20" in page["checks"]["rows"][0]["dependencies"]
    for words in ("Lint</bdi> failed", "Announce it", "/29#issuecomment-", "• WAZAA#31 “A chore”"):
        assert words in visitor.html(PAGE)
    assert "A chore" in visitor.html(f"{PAGE}/work?status=waiting")
    picture = visitor.get(f"{PAGE}.svg")
    assert picture.headers["content-type"] == "image/svg+xml"
    assert "</text>  & more" in ET.fromstring(picture.content).itertext()
    for wrong in ("?at=soon", "?at=2026", f"?at={'9' * 30}", "/work?page=0", "/work?status=x"):
        assert visitor.get(PAGE + wrong).status_code == 400
    assert visitor.get("/masters/gerivdb/WAZAA/31").status_code == 404


def test_indirect_items_are_ready_or_worked_on(office: Office) -> None:
    def listed(name: str) -> list[str]:
        return [one["item"]["name"] for one in Visitor(office).json(PAGE)[name]["rows"]]

    assert listed("ready") == ["FLUENCE#20"], "only a checklist names it"
    office.say("anna", "WAZAA#31", "Part of #29")
    part = office.open("anna", "WAZAA", "A part", "Part of gerivdb/FLUENCE#20")
    office.settle()
    assert listed("ready") == [part]
    office.says("anna", part, "/ecos claim")
    assert not listed("ready")
    assert listed("working") == ["WAZAA#31", part]


def test_silences_are_named_to_those_who_see_their_items(office: Office) -> None:
    office.says("anna", "Vault#7", "/ecos silence stale")
    assert "in force" not in Visitor(office).html(PAGE)
    office.says("anna", PLAN, "/ecos silence scope for 14d")
    assert "1 silence is in force" in Visitor(office).html(PAGE)
    html = Visitor(office, "anna").html(PAGE)
    assert "2 silences are in force" in html
    ids = re.findall(r' id="(.*?)"', html)
    assert len(ids) == len({*ids})


def test_a_hidden_repository_does_not_exist_for_the_viewer(office: Office) -> None:
    secret, plan = office.id("Vault#7"), office.id(PLAN)
    seen = seen_by(office.state, set(office.state.repositories) - {secret.repo})

    assert set(office.state.items) - set(seen.items) == {secret}
    (link,) = set(office.state.links) - set(seen.links)
    assert set(office.state.links_at(plan)) - set(seen.links_at(plan)) == {link}
    assert secret not in seen.links_of
    assert seen.meant(place("Vault#7").repo) is None


def test_the_past_has_only_what_may_be_seen_today(office: Office) -> None:
    then, visitor = moment(office), Visitor(office)
    office.rewrite("anna", PLAN, TASKS.replace("Announce", "Hide"))
    office.does(acts.EditIssue, "anna", "FLUENCE#20", "Another title")
    office.does(acts.CloseIssue, "anna", "FLUENCE#20")

    assert drawn(visitor)["FLUENCE#20"] == "done"
    assert drawn(visitor, then) == {"FLUENCE#20": "ready", "WAZAA#31": "waiting"}
    assert "1 of 4" in (html := visitor.html(PAGE + then))
    assert "Network" not in html
    assert "Announce" not in html
    assert "did not know" in visitor.html(f"{PAGE}?at=2001-01-01")

    office.act(acts.ChangeVisibility("anna", place("FLUENCE#20").repo, Visibility.PRIVATE))
    office.does(acts.DeleteIssue, "anna", "Vault#7")
    assert drawn(visitor, then) == {"WAZAA#31": "in progress"}
    assert {*drawn(Visitor(office, "anna"), then)} == {"FLUENCE#20", "WAZAA#31"}


def test_the_past_needs_no_texts_and_has_no_stream(office: Office) -> None:
    then, visitor = PAGE + moment(office), Visitor(office)
    before = visitor.json(then)["summary"]
    body = office.state.items[office.id(PLAN)].body
    assert body
    del office.history._texts[body]
    assert Visitor(office).json(then)["summary"] == before
    assert "live.js" not in visitor.html(then)
    assert visitor.send("GET", then, headers={"accept": "text/event-stream"}).status_code == 204
    assert visitor.json(f"{PAGE}?at=20010302")["as_of"] == "2001-03-02T00:00:00Z"


def test_a_large_installation_lags_but_not_in_what_it_hides(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(cache, "LARGE", 0)
    monkeypatch.setattr(cache, "OLDEST", 10**9)
    visitor = Visitor(office)
    before = drawn(visitor)
    office.does(acts.CloseIssue, "anna", "FLUENCE#20")
    assert drawn(visitor) == before
    office.settle()
    assert drawn(visitor)["FLUENCE#20"] == "done"

    assert "A chore" in visitor.html(PAGE)
    del office.history._texts[office.state.items[office.id("WAZAA#31")].title]
    assert "A chore" not in visitor.html(PAGE)
    office.does(acts.DeleteIssue, "anna", "WAZAA#31")
    assert "WAZAA#31" not in drawn(visitor)
    office.act(acts.ChangeVisibility("anna", place("FLUENCE#20").repo, Visibility.PRIVATE))
    office.settle()
    assert "Network" not in json.dumps(visitor.json(PAGE))


@pytest.mark.long
def test_a_large_plan_is_grouped(office: Office) -> None:
    last = "WAZAA#31"
    for nth in range(70):
        last = office.open("anna", "WAZAA", f"Step {nth}", f"Part of #29\n\nDepends on {last}")
        office.settle()
    visitor = Visitor(office)
    nodes = visitor.json(PAGE)["graph"]["nodes"]

    assert len(nodes) <= 60
    assert sum(one["count"] for one in nodes) == 72
    assert "Step 69" in visitor.html(nodes[-1]["url"])
