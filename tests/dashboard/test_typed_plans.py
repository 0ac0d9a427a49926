"""The box that takes a sentence or a pasted plan. anna is an admin, and rita may only read public repositories."""

import asyncio
from copy import replace
from html import escape

import pytest

from bot.basics.vocabulary import Language
from bot.dashboard.starting.typed_plan import TYPED_PLAN_ROUTE as ROUTE
from bot.dashboard.web import Dashboard
from bot.features.agents.claims.barriers import find_runner_barrier
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.state.feature_tables.approvals import find_current_approval
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts, parse_form_fields
from tests.features.agents.claims.harness import AgentHarness
from tests.features.oversight.awareness.needs_harness import view
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow


def preview(visitor, **form):
    """Submit the box, and return the form that confirms what the answer shows."""
    return form | parse_form_fields(visitor.post(ROUTE, **form).raise_for_status().text, ROUTE)


def test_pasted_plan_is_previewed_and_a_double_click_splits_it_once():
    harness = AgentHarness()
    anna = Visitor(harness, "anna")
    issue_count = len(harness.world.store.issues)
    assert ROUTE in anna.html("/")
    form = preview(anna, text="- [ ] Store cards in Vault\r\n- [ ] Show the balance")
    assert len(harness.world.store.issues) == issue_count

    async def click_twice():
        data = form | {"csrf": anna.csrf}
        return await asyncio.gather(*(anna.client.post(ROUTE, data=data) for _ in range(2)))

    (page,) = {answer.headers["location"] for answer in harness.run(click_twice())}
    harness.settle()
    (draft,) = OPEN_DRAFTS.of(harness.state)
    assert anna.post(ROUTE, **form).headers["location"] == page

    assert len(harness.world.store.issues) == issue_count + 1
    assert page == f"/drafts/{draft}"
    assert "Show the balance" in anna.html(f"/drafts/{draft}")


def test_box_lists_all_repositories_and_names_an_archived_one():
    harness = AgentHarness()
    vault = next(row.snapshot.name for row in harness.state.repositories.values() if row.snapshot.name.name == "Vault")
    harness.act(acts.ArchiveRepository("anna", vault))
    harness.settle()
    anna = Visitor(harness, "anna")

    page = anna.post(ROUTE, text="add a licence everywhere").text

    assert f"Left out, as archived: {vault}" in page
    assert anna.post(ROUTE, **preview(anna, text="add a licence everywhere")).headers["location"].startswith("/drafts/")


@pytest.mark.guard
def test_box_writes_nothing_without_rights_or_in_a_repository_that_was_not_shown():
    harness = AgentHarness()
    anna, rita = Visitor(harness, "anna"), Visitor(harness, "rita")
    applied = harness.state.applied_index
    private = preview(anna, text="add dark mode", repositories="vault")
    public = preview(anna, text="add dark mode", repositories="WAZAA")

    assert "will become public" in anna.post(ROUTE, **private | {"repositories": "WAZAA"}).text
    assert "need write access" in rita.post(ROUTE, **public).text
    hidden = rita.post(ROUTE, **private).text
    missing = rita.post(ROUTE, **private | {"repositories": "nowhere"}).text
    assert hidden.replace("vault", "nowhere") == missing
    assert "Vault" not in hidden
    assert harness.state.applied_index == applied


@pytest.mark.long
def test_each_error_gives_the_typed_text_back():
    harness = AgentHarness(policy=replace(build_test_policy(), language=Language("fr")))
    anna = Visitor(harness, "anna")
    text = "gérer </textarea> proprement"
    errors = (
        (anna, {"text": text}, "De quels dépôts"),
        (anna, {"text": text, "repositories": "nulle-part"}, "aucun dépôt"),
        (anna, {"text": f"{text}\n" * 5_000}, "Raccourcissez"),
        (anna, {"text": "été"}, "quelques mots"),
        (anna, {"text": f"{text} dans Vault", "repositories": "WAZAA"}, "dépôt privé"),
        (anna, {"text": "- [x] Ranger\n- [x] Trier", "repositories": "Vault"}, "plus de travail"),
        (anna, {"text": text, "csrf": "old"}, "Copiez-le"),
        (Visitor(harness), {"text": text}, "Copiez-le"),
    )
    for visitor, form, words in errors:
        answer = visitor.post(ROUTE, **form)

        assert (answer.is_client_error, words in answer.text) == (True, True), words
        assert f"{escape(form['text'])}</textarea>" in answer.text


def test_form_with_thousands_of_fields_is_refused():
    fields = {f"field{number}": "x" for number in range(3_000)}

    assert "This form is too long" in Visitor(AgentHarness(), "anna").post(ROUTE, **fields).text


def test_sentence_without_planning_is_filed_once_and_given_to_agents():
    harness = AgentHarness()
    anna = Visitor(harness, "anna")
    issue_count = len(harness.world.store.issues)
    form = preview(anna, text="thank @bob in Vault", no_plan="yes") | {"do": "start"}

    (page,) = {anna.post(ROUTE, **form).headers["location"] for _ in range(2)}
    harness.settle()

    (issue,) = RUN_REQUESTS.of(harness.state)
    assert len(harness.world.store.issues) == issue_count + 1
    assert issue not in view(harness).work.masters
    assert not OPEN_DRAFTS.of(harness.state)
    assert find_runner_barrier(issue, harness.state) is None
    assert find_current_approval(issue, harness.state).by.login == "anna"
    assert "opens the review" in anna.html(page)


@pytest.mark.guard
def test_only_an_operator_with_write_rights_starts_an_agent_and_only_on_what_was_shown():
    harness = AgentHarness()
    anna = Visitor(harness, "anna")
    ritas = Dashboard(replace(SETTINGS, operators=("rita",)), build_dashboard_parts(harness), b"key")
    applied = harness.state.applied_index
    start = {"no_plan": "yes", "do": "start"}
    form = preview(anna, text="fix the typo in WAZAA", **start)

    assert "straight to an agent" not in Visitor(harness, "anna", ritas).html("/")
    assert "Only the person who runs ecos" in Visitor(harness, "anna", ritas).post(ROUTE, **form).text
    assert "need write access" in Visitor(harness, "rita", ritas).post(ROUTE, **form).text
    assert "Each repository gets an issue" in anna.post(ROUTE, **form | {"repositories": "WAZAA, Vault"}).text
    for unseen in ({"text": "drop all in WAZAA"}, {"do": ""}, preview(anna, text=form["text"])):
        assert "Start the agent" in anna.post(ROUTE, **form | unseen).text
    assert "Propose issues" in anna.post(ROUTE, **form | {"do": "plan"}).text
    assert harness.state.applied_index == applied


@pytest.mark.guard
@pytest.mark.parametrize("is_read", [True, False])
def test_sentence_is_not_filed_again_although_no_webhook_has_brought_its_issue(monkeypatch, is_read):
    harness = AgentHarness()
    anna = Visitor(harness, "anna")
    form = preview(anna, text="fix the typo in WAZAA", no_plan="yes") | {"do": "start"}
    monkeypatch.setattr(harness, "receive", lambda *_, **__: None)
    if not is_read:  # as when GitHub's answer was lost, and somebody has edited the issue since
        monkeypatch.setattr("bot.orchestrator.act.action_worker.build_opening_entry", lambda *_: None)

    for _ in range(2):
        anna.post(ROUTE, **form)

    (issue,) = RUN_REQUESTS.of(harness.state)
    assert (issue in harness.state.items) == is_read


def test_box_names_an_exception_that_is_no_repository_and_keeps_it_as_typed():
    anna = Visitor(AgentHarness(), "anna")

    assert "leaves none out: tests" in anna.post(ROUTE, text="add a licence everywhere except in tests").text
    assert "all except blgo, x" in anna.post(ROUTE, text="add a licence", repositories="all except blgo, x").text
