"""The page of similar items, and its forms."""

import pytest

from bot.basics.vocabulary import Relation, RepoName
from bot.features.plans.suggestions.answers import SuggestionAnswered
from bot.lab.sandbox import acts
from bot.record.link import Link
from bot.record.payload import Received, TextsErased
from tests.dashboard.visitor import Visitor, press, sign_in_with_key
from tests.features.agents.claims.harness import AgentHarness

pytestmark = pytest.mark.slow

PAGE = "/related"
FORM = "/actions/similar"
ITEM = "gerivdb/FLUENCE/21"
PAIR = "gerivdb/FLUENCE/21 gerivdb/ECOYSTEM/237"
TITLE = "Login <script> forgets passwords"


@pytest.fixture
def harness() -> AgentHarness:
    harness = AgentHarness()
    for repo in ("ECOYSTEM", "FLUENCE"):
        harness.create_issue("anna", repo, TITLE)
        harness.settle()
    return harness


def list_suggested_items(harness: AgentHarness, login: str | None = "anna") -> list[str]:
    """Return the names of the items that the page offers to link with FLUENCE#21."""
    issues = Visitor(harness, login).json(PAGE)["issues"]
    (issue,) = (row for row in issues if row["item"]["name"] == "FLUENCE#21")
    return [suggestion["other"]["name"] for suggestion in issue["similar"] if suggestion["pair"]]


def post_answer(harness: AgentHarness, login: str, answer: str, pair: str = PAIR) -> int:
    return Visitor(harness, login).post(FORM, item=ITEM, pair=pair, verdict=answer).status_code


def test_related_page_suggests_similar_items_without_existing_links(harness: AgentHarness) -> None:
    html = Visitor(harness).html(PAGE)

    assert "Login &lt;script&gt;" in html
    assert list_suggested_items(harness) == ["ECOYSTEM#237"]


@pytest.mark.guard
def test_accepting_a_suggestion_needs_triage_access_and_links_as_the_user(harness: AgentHarness) -> None:
    before = harness.state.applied_index
    assert post_answer(harness, "rita", "related") == post_answer(harness, "rita", "reject") == 403
    assert post_answer(harness, "tom", "maybe") == post_answer(harness, "tom", "related", "a/b") == 400
    assert Visitor(harness, "tom").post(FORM, item=ITEM, pair=PAIR, verdict="related", csrf="").status_code == 403
    assert harness.state.applied_index == before

    assert post_answer(harness, "tom", "duplicate") == 303
    assert ("FLUENCE#21", "duplicates", "ECOYSTEM#237") in harness.list_links()
    assert list_suggested_items(harness, "tom") == []
    harness.comment_and_settle("anna", "FLUENCE#21", "/ecos why")
    assert "tom" in harness.list_reply_texts("FLUENCE#21")[-1]


def test_duplicate_says_what_it_did_at_its_issue_and_can_be_undone(harness: AgentHarness) -> None:
    tom = Visitor(harness, "tom")
    links = harness.list_links()

    notice = press(tom, tom.html(PAGE), "similar", verdict="duplicate")
    assert "FLUENCE#21 is on hold" in notice
    assert 'name="page" value="related"' in notice
    press(tom, notice, "unlink")

    assert harness.list_links() == links
    assert tom.json(f"/issues/{ITEM}")["status"] == "ready"


def test_reader_gets_no_buttons(harness: AgentHarness) -> None:
    assert FORM not in Visitor(harness, "rita").html(PAGE)


def test_button_beside_the_likely_plan_adds_the_issue_to_it(harness: AgentHarness) -> None:
    harness.edit_body("anna", "WAZAA#29", "- [ ] Export invoices as spreadsheets")
    issue = harness.create_issue("anna", "DevTools", "Export invoices as spreadsheets")
    harness.settle()
    anna = Visitor(harness, "anna")
    row = anna.json(PAGE)["issues"][0]
    assert row["master"]["name"] == "WAZAA#29"
    assert row["master"] not in [similar["other"] for similar in row["similar"]]

    press(anna, anna.html(PAGE), "likely-plan")

    assert (issue, "part-of", "WAZAA#29") in harness.list_links()


def test_two_shared_words_make_no_likely_plan_even_for_an_issue_of_the_same_sitting(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.dashboard.issue.similar.list_suggesting_plans", lambda *_: [])
    tasks = "- [ ] Export invoices as spreadsheets\n- [ ] Mail reminders to late customers\n- [ ] Round the taxes"
    plan = harness.create_issue("anna", "DevTools", "Billing", tasks)
    harness.comment_and_settle("anna", plan, "/ecos track")
    issue = harness.create_issue("anna", "DevTools", "The printer jams", "It ate a mail, a reminder and my tie.")
    harness.settle()

    assert Visitor(harness, "anna").json(f"/issues/gerivdb/{issue.replace('#', '/')}")["likely_plans"] == []


def test_operator_signed_in_by_key_can_accept_a_link_suggestion(harness: AgentHarness) -> None:
    assert sign_in_with_key(harness).post(FORM, item=ITEM, pair=PAIR, verdict="duplicate").status_code == 303
    assert ("FLUENCE#21", "duplicates", "ECOYSTEM#237") in harness.list_links()


@pytest.mark.guard
def test_unauthorized_suggestion_acceptance_is_rejected_even_when_bypassing_the_page(harness: AgentHarness) -> None:
    for login, other in (("rita", "FLUENCE#21"), ("anna", "Vault#7")):
        user, here = Visitor(harness, login).user, harness.get_item_id("WAZAA#31")
        assert user is not None
        link = Link(here, Relation.RELATES, harness.get_item_id(other))
        harness.propose(Received(SuggestionAnswered(here, link, True, user)), f"call:{login}")
        harness.settle()
        assert not harness.state.waiting_causes
        assert link not in harness.state.links


def test_rejected_suggestion_stays_rejected_after_an_issue_transfer_and_a_restart(harness: AgentHarness) -> None:
    links = harness.list_links()
    assert post_answer(harness, "anna", "reject") == 303
    assert list_suggested_items(harness) == []
    harness.act_and_settle(acts.TransferIssue, "anna", "FLUENCE#21", RepoName("gerivdb", "DevTools"))
    harness.crash_and_restart()
    harness.settle()
    issues = Visitor(harness).json(PAGE)["issues"]
    assert [issue["similar"] for issue in issues if issue["item"]["title"] == TITLE] == [[], []]
    assert harness.list_links() == links


def test_suggestions_are_per_viewer_and_drop_erased_titles_immediately(harness: AgentHarness) -> None:
    harness.create_issue("anna", "Vault", TITLE)
    harness.settle()
    assert len(list_suggested_items(harness)) == 2
    assert list_suggested_items(harness, None) == ["ECOYSTEM#237"]

    items = (harness.state.items[harness.get_item_id(reference)] for reference in ("FLUENCE#21", "ECOYSTEM#237"))
    harness.propose(TextsErased(tuple(item.title for item in items), "asked for"), "terminal:1")
    harness.settle()
    assert "passwords" not in Visitor(harness, None).html(PAGE)


def test_plan_is_not_offered_the_pull_request_of_its_own_issue(harness: AgentHarness) -> None:
    title, repo = "Export invoices as spreadsheets", RepoName("gerivdb", "DevTools")
    plan = harness.create_issue("anna", "DevTools", title)
    issue = harness.create_issue("anna", "DevTools", title, f"Part of gerivdb/{plan}")
    harness.act(acts.OpenPull("anna", repo, title, f"Closes gerivdb/{issue}", 900, {"a.py": "1"}))
    harness.act(acts.OpenPull("anna", repo, title, "", 901, {"b.py": "1"}))
    harness.settle()

    (row,) = (row for row in Visitor(harness, "anna").json(PAGE)["issues"] if row["item"]["name"] == plan)

    assert [similar["other"]["name"] for similar in row["similar"] if similar["pair"]] == ["DevTools#901"]
