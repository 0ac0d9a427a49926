"""The dashboard's search: its matching, filters, order and pages, and the items that it must not reveal."""

from itertools import product
from urllib.parse import urlencode

import pytest

from bot.dashboard.filters import STATUS_CHOICES, ItemFilters
from bot.dashboard.pages import search
from bot.lab.sandbox import acts
from bot.runner_api import agent_tools as tools
from tests.dashboard.visitor import Visitor, get_shared_dashboard
from tests.features.agents.claims.harness import MINUTE, AgentHarness

TITLE = "Réécrire le cœur (v31)"


@pytest.fixture(scope="module")
def harness() -> AgentHarness:
    harness = AgentHarness()
    harness.comment("anna", "WAZAA#31", "Depends on gerivdb/FLUENCE#20")
    harness.act_and_settle(acts.AddLabel, "anna", "WAZAA#31", "Good first issue")
    harness.act_and_settle(acts.EditIssue, "anna", "Vault#7", TITLE)
    harness.act_and_settle(acts.Assign, "anna", "Vault#7", "anna")
    harness.call("ada", tools.Claim("FLUENCE#20"))
    harness.wait(MINUTE)
    harness.act_and_settle(acts.EditIssue, "anna", "FLUENCE#20", TITLE)
    harness.wait(MINUTE)
    harness.act_and_settle(acts.CloseIssue, "anna", harness.create_issue("anna", "WAZAA", TITLE, ""))
    harness.edit_body("anna", "WAZAA#30", f"Closes {harness.create_issue('anna', 'WAZAA', 'Fix', '')}")
    harness.settle()
    return harness


def search_item_names(visitor: Visitor, **query: object) -> list[str]:
    return [row["item"]["name"] for row in visitor.json(f"/search?{urlencode(query)}")["rows"]]


def test_search_matches_title_words_issue_numbers_and_urls(harness: AgentHarness) -> None:
    anna = Visitor(harness, "anna")
    titled = ["FLUENCE#20", "Vault#7", "WAZAA#32"]
    assert search_item_names(anna, q=" COEUR  reecri ") == titled, "the open first, the last changed first"
    assert search_item_names(anna, q='"coeur, reecri"') == titled
    assert search_item_names(anna, q="31") == ["WAZAA#31", *titled]
    address = "https://github.com/gerivdb/WAZAA/issues/31#issuecomment-1"
    for name in ("#31", "wazaa#31", "gerivdb/WAZAA#31", address, "31 chore"):
        assert search_item_names(anna, q=name) == ["WAZAA#31"]
    assert search_item_names(anna, q="fluence coeur") == search_item_names(anna, q="gerivdb/FLUENCE") == ["FLUENCE#20"]
    for nothing in ("Vault#31", "coeur chore", "%", ".*", "9" * 40):
        assert not search_item_names(anna, q=nothing)


def test_search_filters_by_label_status_repository_and_worker(harness: AgentHarness) -> None:
    anna = Visitor(harness, "anna")
    assert (
        search_item_names(anna, label="good first issue") == search_item_names(anna, status="Blocked") == ["WAZAA#31"]
    )
    assert (
        search_item_names(anna, status="done") == search_item_names(anna, q="coeur", repository="wazaa") == ["WAZAA#32"]
    )
    assert search_item_names(anna, worker="ada") == ["FLUENCE#20"]
    assert search_item_names(anna, worker="@Anna", repository="gerivdb/Vault") == ["Vault#7"]
    assert {*search_item_names(anna, worker="tom")} >= {"WAZAA#30", "WAZAA#33"}
    assert "<option selected>gerivdb/WAZAA<" in anna.html("/search?repository=wazaa")
    for wrong in ("status=soon", "page=0", f"q={'a+' * 21}", f"label={'a' * 301}"):
        assert anna.get(f"/search?{wrong}").status_code == 400


def test_search_candidate_set_contains_every_item_matching_the_filters(harness: AgentHarness) -> None:
    audience = harness.run(get_shared_dashboard(harness).viewers.build_viewer(None))[0].audience
    for asked in product(("", "wazaa"), ("", "good first issue"), ("", *STATUS_CHOICES), ("", "ada", "tom", "anna")):
        filters = ItemFilters("", *asked)
        passed = {*filter(filters.build_predicate(audience), audience.state.items)}
        assert passed <= {candidate.id for candidate in filters.find_candidates(audience.work)}, asked


def test_search_pagination_links_keep_the_query(harness: AgentHarness, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(search, "ROWS_PER_PAGE", 2)
    anna = Visitor(harness, "anna")
    first = anna.json("/search?q=v31")
    last = anna.json(f"/search{first['next']}")
    assert [row["item"]["name"] for row in last["rows"]] == ["WAZAA#32"]
    assert (first["previous"], last["previous"], last["next"]) == (None, "?q=v31&page=1", None)


def test_search_does_not_find_hidden_items_or_erased_titles(harness: AgentHarness) -> None:
    assert "Vault#7" in search_item_names(Visitor(harness, "anna"), q="coeur")
    visitor = Visitor(harness)
    assert search_item_names(visitor, q="coeur") == ["FLUENCE#20", "WAZAA#32"]
    hidden, absent = (visitor.html(f"/search?repository={repository}") for repository in ("Vault", "Crypt"))
    assert "Nothing matches" in hidden
    assert hidden.partition("<h1>")[2].replace("Vault", "Crypt") == absent.partition("<h1>")[2]

    title = harness.state.items[harness.get_item_id("FLUENCE#20")].title
    with pytest.MonkeyPatch.context() as erasing:
        erasing.delitem(harness.history._texts, title)
        assert "cœur" not in visitor.html("/search?repository=FLUENCE")
        assert search_item_names(visitor, q="coeur") == ["WAZAA#32"]


def test_search_finds_descriptions_and_tasks_after_titles_until_they_are_erased() -> None:
    harness = AgentHarness()
    titled = harness.create_issue("anna", "WAZAA", "Export invoices")
    harness.wait(MINUTE)
    harness.edit_body("anna", "WAZAA#31", "Intro <!-- unseen -->\n\n- [ ] Mail the <b>Invoices</b> à Zoé, see #4711")
    harness.edit_body("anna", "Vault#7", "Secret invoices")
    harness.settle()
    visitor = Visitor(harness)

    assert search_item_names(visitor, q="invoices") == [titled, "WAZAA#31"]
    assert search_item_names(visitor, q="chore zoe intro") == ["WAZAA#31"]
    assert "<bdi>Mail the &lt;b&gt;Invoices" in visitor.html("/search?q=zoe")
    for nothing in ("unseen", "4711", "secret", "zoe export"):
        assert not search_item_names(visitor, q=nothing)

    del harness.history._texts[harness.state.items[harness.get_item_id("WAZAA#31")].body]
    assert not search_item_names(visitor, q="zoe")
