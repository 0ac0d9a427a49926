"""A plan's page lists its suggestions, with buttons that confirm and reject them."""

import re
from html import unescape

import pytest

from bot.basics.vocabulary import Relation, RepoName, Visibility
from bot.features.plans.suggestions.answers import SuggestionAnswered
from bot.lab.sandbox import acts
from bot.record.link import Link
from bot.record.payload import Received
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.runs.batch_harness import BatchHarness
from tests.features.oversight.awareness.needs_harness import read_stage
from tests.features.plans.suggestions.harness import (
    PLAN,
    PULL,
    command,
    list_suggested,
    read_roll_up,
    settle,
    start_with_plan,
    suggest,
)
from tests.features.plans.suggestions.watching_harness import plant_suggestion

pytestmark = pytest.mark.slow

PAGE = "/masters/gerivdb/WAZAA/29"
CONFIRM = "/actions/confirm-suggestions"
REJECT = "/actions/reject-suggestion"
ISSUE = "ECOYSTEM#236"
OTHER = "DevTools#162"


@pytest.fixture
def harness():
    harness = start_with_plan("- [ ] Mail <b>invoices</b>\n", AgentHarness)
    suggest(harness, OTHER)
    suggest(harness, ISSUE, passage="Mail <b>invoices</b>")
    return harness


def test_page_and_its_json_list_the_suggestions_and_only_triagers_get_buttons(harness):
    page = Visitor(harness, "rita").html(PAGE)
    data = Visitor(harness, "rita").json(PAGE)

    assert "Mail &lt;b&gt;invoices" in page
    assert "counts toward the plan once you confirm it" in page
    assert CONFIRM not in page
    assert "2 suggestions to check" in Visitor(harness, "rita").html("/")
    assert data["summary"]["suggestions"] == 2
    assert [(row["item"]["number"], row["passage"]) for row in data["suggested"]["rows"]] == [
        (236, "Mail <b>invoices</b>"),
        (162, None),
    ]


def test_reader_cannot_send_the_form(harness):
    form = parse_form_fields(Visitor(harness, "tom").html(PAGE), CONFIRM)

    assert Visitor(harness, "rita").post(CONFIRM, **form).status_code == 403
    assert list_suggested(harness) == {ISSUE, OTHER}


@pytest.mark.parametrize("action", [CONFIRM, REJECT])
def test_button_answers_one_suggestion(harness, action):
    tom = Visitor(harness, "tom")

    assert tom.post(action, **parse_form_fields(tom.html(PAGE), action)).status_code == 303
    settle(harness)

    assert list_suggested(harness) == {OTHER}
    assert ((ISSUE, "part-of", PLAN) in harness.list_links()) is (action == CONFIRM)
    assert "1 suggestion to check" in read_roll_up(harness)


def test_button_for_all_confirms_only_what_the_page_listed(harness):
    tom = Visitor(harness, "tom")
    versions = unescape(re.findall('name="version" value="(.*?)"', tom.html(PAGE))[-1])
    suggest(harness, PULL)

    assert tom.post(CONFIRM, item="gerivdb/WAZAA/29", version=versions).status_code == 303

    assert list_suggested(harness) == {PULL}


def test_outdated_page_does_not_remove_a_link_that_was_confirmed_since(harness):
    tom = Visitor(harness, "tom")
    form = parse_form_fields(tom.html(PAGE), REJECT)
    command(harness, f"/ecos confirm {ISSUE}")

    assert "has changed since" in tom.post(REJECT, **form).text
    assert (ISSUE, "part-of", PLAN) in harness.list_links()


def test_item_that_is_hidden_from_the_plans_readers_is_suggested_to_nobody(harness):
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "DevTools"), Visibility.PRIVATE))
    settle(harness)

    assert [row["item"]["number"] for row in Visitor(harness, "anna").json(PAGE)["suggested"]["rows"]] == [236]


def test_rejection_on_the_page_of_related_issues_ends_the_suggestion(harness):
    item, plan = harness.get_item_id(ISSUE), harness.get_item_id(PLAN)
    answer = SuggestionAnswered(item, Link(item, Relation.RELATES, plan), False, Visitor(harness, "anna").user)

    harness.propose(Received(answer), "rejection")
    settle(harness)

    assert list_suggested(harness) == {OTHER}
    assert "#236" not in read_roll_up(harness)


def test_stage_of_a_plan_says_how_many_suggestions_wait():
    harness = BatchHarness(1)
    harness.approve()
    item = harness.create_issue("anna", "FLUENCE", "Tidy the attic")
    harness.run_until_idle().wait(60_000)

    plant_suggestion(harness, harness.plan, item)

    assert "1 suggestion to check" in read_stage(harness).details
