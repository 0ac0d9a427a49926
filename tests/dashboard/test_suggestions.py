"""The page and its forms. The bar is lowered so that four links pass; test_similar.py tests the real one."""

import pytest

from bot.dashboard import similar
from bot.dashboard.pages.suggestions import _trials
from bot.features.suggestions import ranking
from bot.features.suggestions.verdicts import SuggestionAnswered
from bot.lab.sandbox import acts
from bot.record.link import Link
from bot.record.payload import Erased, Received
from bot.vocabulary import Relation, RepoName
from tests.dashboard.test_similar import alike
from tests.dashboard.visitor import Visitor
from tests.features.claims.harness import AgentHarness

PAGE = "/suggestions"
PAIR = "gerivdb/FLUENCE/21 gerivdb/ECOYSTEM/237"
TITLE = "Login <script> forgets passwords"


@pytest.fixture
def harness(monkeypatch: pytest.MonkeyPatch) -> AgentHarness:
    monkeypatch.setattr(ranking, "FEWEST", 2)
    monkeypatch.setattr(ranking, "PRECISION", 0.1)
    monkeypatch.setattr(similar, "REST", 1e9)
    harness = AgentHarness()
    for first, second in alike(4):
        harness.open("anna", "WAZAA", second, f"Uses {harness.open('anna', 'WAZAA', first)}")
    for repo in ("ECOYSTEM", "FLUENCE"):
        harness.open("anna", repo, TITLE)
        harness.settle()
    return harness


def offered(harness: AgentHarness, login: str | None = "anna") -> list[str]:
    page = Visitor(harness, login).json(PAGE)
    assert page["status"] == "shown"
    return [one["pair"] for one in page["suggestions"]]


def answer(harness: AgentHarness, login: str, verdict: str, pair: str = PAIR) -> int:
    return Visitor(harness, login).post(PAGE, pair=pair, verdict=verdict).status_code


def test_the_page_says_why_it_suggests_nothing(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert "Login &lt;script&gt;" in Visitor(harness).html(PAGE)
    for name, value, why in (("PRECISION", 0.9, "lower bound of 34.2"), ("FEWEST", 50, "too few")):
        monkeypatch.setattr(ranking, name, value)
        assert why in Visitor(harness).html(PAGE)
        assert Visitor(harness).json(PAGE)["suggestions"] == []
        assert answer(harness, "anna", "related") == 400
    monkeypatch.setattr(similar, "LONGEST", -1)
    monkeypatch.setattr(similar, "TIMEOUT", 0)
    assert "No record yet" in Visitor(harness, "tom").html(PAGE)
    harness.settle()
    assert "took too long" in Visitor(harness, "tom").html(PAGE)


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
    assert Visitor(harness).json(PAGE)["record"]["accepted"] == 1
    harness.says("anna", "FLUENCE#21", "/ecos why")
    assert "tom" in harness.said("FLUENCE#21")[-1]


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
    assert (offered(harness), harness.links()) == ([], links)
    assert Visitor(harness).json(PAGE)["record"]["rejected"] == 1


def test_views_are_kept_apart_and_erased_words_go_at_once(harness: AgentHarness) -> None:
    harness.open("anna", "Vault", TITLE)
    harness.settle()
    assert offered(harness) == [], "two matches are equally good"
    assert offered(harness, None) == [PAIR]

    title = harness.state.items[harness.id("FLUENCE#21")].title
    harness.propose(Erased((title,), "asked for"), "terminal:1")
    harness.settle()
    assert offered(harness, None) == []
    assert "passwords" not in repr(Visitor(harness).dashboard.parts.kept(_trials))
