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
from tests.features.claims.harness import Office

PAGE = "/suggestions"
PAIR = "gerivdb/FLUENCE/21 gerivdb/ECOYSTEM/237"
TITLE = "Login <script> forgets passwords"


@pytest.fixture
def office(monkeypatch: pytest.MonkeyPatch) -> Office:
    monkeypatch.setattr(ranking, "FEWEST", 2)
    monkeypatch.setattr(ranking, "PRECISION", 0.1)
    monkeypatch.setattr(similar, "REST", 1e9)
    office = Office()
    for first, second in alike(4):
        office.open("anna", "WAZAA", second, f"Uses {office.open('anna', 'WAZAA', first)}")
    for repo in ("ECOYSTEM", "FLUENCE"):
        office.open("anna", repo, TITLE)
        office.settle()
    return office


def offered(office: Office, login: str | None = "anna") -> list[str]:
    page = Visitor(office, login).json(PAGE)
    assert page["status"] == "shown"
    return [one["pair"] for one in page["suggestions"]]


def answer(office: Office, login: str, verdict: str, pair: str = PAIR) -> int:
    return Visitor(office, login).post(PAGE, pair=pair, verdict=verdict).status_code


def test_the_page_says_why_it_suggests_nothing(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert "Login &lt;script&gt;" in Visitor(office).html(PAGE)
    for name, value, why in (("PRECISION", 0.9, "lower bound of 34.2"), ("FEWEST", 50, "too few")):
        monkeypatch.setattr(ranking, name, value)
        assert why in Visitor(office).html(PAGE)
        assert Visitor(office).json(PAGE)["suggestions"] == []
        assert answer(office, "anna", "related") == 400
    monkeypatch.setattr(similar, "LONGEST", -1)
    monkeypatch.setattr(similar, "PATIENCE", 0)
    assert "No record yet" in Visitor(office, "tom").html(PAGE)
    office.settle()
    assert "took too long" in Visitor(office, "tom").html(PAGE)


def test_accepting_links_in_the_name_of_somebody_with_triage_at_one_end(office: Office) -> None:
    before = office.state.applied
    assert answer(office, "rita", "related") == answer(office, "rita", "reject") == 403
    assert answer(office, "tom", "maybe") == answer(office, "tom", "related", "a/b") == 400
    assert (
        Visitor(office, "tom").post(PAGE, pair=PAIR, verdict="related", csrf="").status_code == 403
    )
    assert office.state.applied == before

    assert answer(office, "tom", "duplicate") == 303
    assert ("FLUENCE#21", "duplicates", "ECOYSTEM#237") in office.links()
    assert offered(office, "tom") == []
    assert Visitor(office).json(PAGE)["record"]["accepted"] == 1
    office.says("anna", "FLUENCE#21", "/ecos why")
    assert "tom" in office.said("FLUENCE#21")[-1]


def test_the_decision_checks_rights_itself(office: Office) -> None:
    for login, other in (("rita", "FLUENCE#21"), ("anna", "Vault#7")):
        user, here = Visitor(office, login).user, office.id("WAZAA#31")
        assert user is not None
        link = Link(here, Relation.RELATES, office.id(other))
        office.propose(Received(SuggestionAnswered(here, link, True, user)), f"call:{login}")
        office.settle()
        assert not office.state.waiting
        assert link not in office.state.links


def test_a_rejection_outlasts_a_transfer_and_a_restart(office: Office) -> None:
    links = office.links()
    assert answer(office, "anna", "reject") == 303
    assert offered(office) == []
    office.does(acts.TransferIssue, "anna", "FLUENCE#21", RepoName("gerivdb", "DevTools"))
    office.die()
    office.settle()
    assert (offered(office), office.links()) == ([], links)
    assert Visitor(office).json(PAGE)["record"]["rejected"] == 1


def test_views_are_kept_apart_and_erased_words_go_at_once(office: Office) -> None:
    office.open("anna", "Vault", TITLE)
    office.settle()
    assert offered(office) == [], "two matches are equally good"
    assert offered(office, None) == [PAIR]

    title = office.state.items[office.id("FLUENCE#21")].title
    office.propose(Erased((title,), "asked for"), "terminal:1")
    office.settle()
    assert offered(office, None) == []
    assert "passwords" not in repr(Visitor(office).dashboard.parts.kept(_trials))
