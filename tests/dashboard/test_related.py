"""The page of similar items, and its forms."""

import pytest

from bot.features.suggestions.verdicts import SuggestionAnswered
from bot.lab.sandbox import acts
from bot.record.link import Link
from bot.record.payload import Erased, Received
from bot.vocabulary import Relation, RepoName
from tests.dashboard.visitor import Visitor, with_key
from tests.features.claims.harness import AgentHarness

PAGE = "/related"
PAIR = "gerivdb/FLUENCE/21 gerivdb/ECOYSTEM/237"
TITLE = "Login <script> forgets passwords"


@pytest.fixture
def harness() -> AgentHarness:
    harness = AgentHarness()
    for repo in ("ECOYSTEM", "FLUENCE"):
        harness.open("anna", repo, TITLE)
        harness.settle()
    return harness


def offered(harness: AgentHarness, login: str | None = "anna") -> list[str]:
    """What can be linked with the issue in FLUENCE."""
    issues = Visitor(harness, login).json(PAGE)["issues"]
    (issue,) = (one for one in issues if one["item"]["name"] == "FLUENCE#21")
    return [one["other"]["name"] for one in issue["similar"] if one["pair"]]


def answer(harness: AgentHarness, login: str, verdict: str, pair: str = PAIR) -> int:
    return Visitor(harness, login).post(PAGE, pair=pair, verdict=verdict).status_code


def test_the_page_and_its_earlier_address_need_no_links_to_suggest(harness: AgentHarness) -> None:
    html, earlier = Visitor(harness).html(PAGE), Visitor(harness).json("/suggestions")

    assert "Login &lt;script&gt;" in html
    assert 'href="/suggestions"' not in html
    assert offered(harness) == ["ECOYSTEM#237"]
    words = {one["pair"]: one["words"] for one in earlier["suggestions"]}
    assert (earlier["status"], words[PAIR]) == ("shown", TITLE.split())


def test_accepting_links_in_the_name_of_somebody_with_triage_at_one_end(
    harness: AgentHarness,
) -> None:
    before = harness.state.applied
    assert answer(harness, "rita", "related") == answer(harness, "rita", "reject") == 403
    assert answer(harness, "tom", "maybe") == answer(harness, "tom", "related", "a/b") == 400
    assert (
        Visitor(harness, "tom").post(PAGE, pair=PAIR, verdict="related", csrf="").status_code == 403
    )
    assert harness.state.applied == before

    assert answer(harness, "tom", "duplicate") == 303
    assert ("FLUENCE#21", "duplicates", "ECOYSTEM#237") in harness.links()
    assert offered(harness, "tom") == []
    assert Visitor(harness).json("/suggestions")["record"]["accepted"] == 1
    harness.says("anna", "FLUENCE#21", "/ecos why")
    assert "tom" in harness.said("FLUENCE#21")[-1]


@pytest.mark.long
def test_the_key_links_as_the_operator(harness: AgentHarness) -> None:
    assert with_key(harness).post(PAGE, pair=PAIR, verdict="duplicate").status_code == 303
    assert ("FLUENCE#21", "duplicates", "ECOYSTEM#237") in harness.links()


def test_the_decision_checks_rights_itself(harness: AgentHarness) -> None:
    for login, other in (("rita", "FLUENCE#21"), ("anna", "Vault#7")):
        user, here = Visitor(harness, login).user, harness.id("WAZAA#31")
        assert user is not None
        link = Link(here, Relation.RELATES, harness.id(other))
        harness.propose(Received(SuggestionAnswered(here, link, True, user)), f"call:{login}")
        harness.settle()
        assert not harness.state.waiting
        assert link not in harness.state.links


def test_a_rejection_outlasts_a_transfer_and_a_restart(harness: AgentHarness) -> None:
    links = harness.links()
    assert answer(harness, "anna", "reject") == 303
    assert offered(harness) == []
    harness.does(acts.TransferIssue, "anna", "FLUENCE#21", RepoName("gerivdb", "DevTools"))
    harness.die()
    harness.settle()
    issues = Visitor(harness).json(PAGE)["issues"]
    assert [one["similar"] for one in issues if one["item"]["title"] == TITLE] == [[], []]
    assert harness.links() == links
    assert Visitor(harness).json("/suggestions")["record"]["rejected"] == 1


def test_a_verdict_about_a_hidden_item_is_not_counted(harness: AgentHarness) -> None:
    harness.open("anna", "Vault", TITLE)
    harness.open("anna", "DevTools", TITLE)
    harness.settle()
    pairs = [one["pair"] for one in Visitor(harness, "anna").json("/suggestions")["suggestions"]]
    pair = next(one for one in pairs if "DevTools" in one.split()[0] and "Vault" in one.split()[1])
    assert answer(harness, "anna", "reject", pair) == 303
    records = (Visitor(harness, who).json("/suggestions")["record"] for who in ("anna", None))
    assert [one["rejected"] for one in records] == [1, 0]


def test_views_are_kept_apart_and_erased_words_go_at_once(harness: AgentHarness) -> None:
    harness.open("anna", "Vault", TITLE)
    harness.settle()
    assert len(offered(harness)) == 2
    assert offered(harness, None) == ["ECOYSTEM#237"]

    items = (harness.state.items[harness.id(one)] for one in ("FLUENCE#21", "ECOYSTEM#237"))
    harness.propose(Erased(tuple(one.title for one in items), "asked for"), "terminal:1")
    harness.settle()
    assert "passwords" not in Visitor(harness, None).html(PAGE)
