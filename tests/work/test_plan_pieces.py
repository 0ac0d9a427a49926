"""What counts as a piece of a plan, when the plan can be closed, and which issues are no work."""

import pytest

from bot.dashboard.forecast import forecast_completion
from bot.features.claims.tools import arguments as tools
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_reply
from bot.record.message import StatusShown
from tests.replica.harness import place
from tests.work.plans import PLAN, REDEEM, SELL, STORE, PlanHarness


def test_box_and_sub_issue_with_its_words_are_one_piece_until_the_title_changes():
    text = "- [ ] Store the gift cards\n- [ ] Sell gift cards"
    harness = PlanHarness(text, sub_issues=(STORE, SELL))
    harness.close(STORE)
    assert "1 of 2 done · 0 waiting · 1 ready · changed" in harness.read_rollup()

    harness.rewrite("anna", PLAN, f"- [x] Think\n{text}")
    assert "2 of 3 done" in harness.read_rollup()

    harness.does(acts.EditIssue, "anna", SELL, "Paint the shop")
    assert "2 of 4 done · 0 waiting · 1 ready · 1 without an issue" in harness.read_rollup()


def test_hidden_part_with_the_words_of_a_box_changes_nothing():
    harness = PlanHarness("- [ ] Secret keys")
    before = harness.read_rollup()
    harness.says("anna", "Vault#7", f"Part of {PLAN}")
    harness.close("Vault#7")
    assert harness.read_rollup() == before


def test_listed_issue_and_its_listed_pull_request_are_one_piece():
    harness = PlanHarness("- [ ] #32\n- [ ] #30")
    harness.rewrite("anna", "WAZAA#30", "Closes #32")
    assert "0 of 1 done" in harness.read_rollup()


def test_pull_request_that_delivers_several_issues_is_no_further_piece():
    harness = PlanHarness("- [ ] #32\n- [ ] #33")
    harness.rewrite("anna", "WAZAA#30", "Part of #29")
    assert "0 of 3 done" in harness.read_rollup()

    harness.rewrite("anna", "WAZAA#30", "Part of #29\n\nRefs: #32, #33")
    assert "0 of 2 done" in harness.read_rollup()


def test_advice_to_coordinate_with_an_issue_makes_no_work():
    harness = PlanHarness("- [ ] #32\n\nCoordinate with #33: both change the till.")
    assert "0 of 1 done" in harness.read_rollup()


def test_criteria_are_counted_apart_and_keep_the_plan_open():
    text = "## 3. Critères d’acceptation\n- [x] Rapide\n### Mobile\n- [ ] Lisible, comme #33"
    harness = PlanHarness(text, sub_issues=(STORE,))
    harness.close(STORE)
    assert "1 of 1 done · 0 waiting · 0 ready · criteria: 1 of 2" in harness.read_rollup()
    assert "*(open criterion)*" in harness.read_rollup()
    assert "can be closed" not in harness.read_rollup()

    harness.rewrite("anna", PLAN, text.replace("[ ]", "[x]"))
    assert "can be closed" in harness.read_rollup()


def test_goal_without_work_keeps_the_plan_open():
    text = "**Planned:**\n1. Store gift cards\n2. Vouchers"
    harness = PlanHarness(text, sub_issues=(STORE,))
    harness.close(STORE)
    assert "check:**\n\n- Vouchers *(listed, but no issue does it)*\n\n" in harness.read_rollup()

    harness.rewrite("anna", PLAN, f"{text} ✅")
    assert "can be closed" in harness.read_rollup()


@pytest.mark.parametrize(
    "name", ["#999", "WAZA#33", "Vault#7", "gerivdb/Vault#7", "gerivdb/None#7"]
)
def test_missing_or_hidden_entry_stays_open_and_blocks_what_requires_it(name):
    harness = PlanHarness(f"## Tasks\n- #32\n- {name} Sign\n- #33 (requires {name})")
    harness.close(STORE, "Vault#7")
    assert "1 of 3 done · 1 waiting · 0 ready · 1 without an issue" in harness.read_rollup()
    assert "Sign *(names an item that ecos cannot find or show here)*" in harness.read_rollup()
    assert "This issue waits" not in harness.read_rollup()


def test_boxes_of_an_inner_plan_count_but_not_those_of_an_ordinary_issue():
    harness = PlanHarness("- [ ] #32")
    harness.rewrite("anna", STORE, "- [ ] #33\n- [ ] Take pictures")
    harness.rewrite("anna", SELL, "- [ ] Add a column")
    assert "1 without an issue" in harness.read_rollup()


@pytest.mark.parametrize(
    "text",
    [
        "- [ ] #34 (requires #32 or #33)",
        "## Tasks\n| Issue | Blocked by |\n|-|-|\n| #34 | #32 ou #33 |",
    ],
)
def test_entry_with_alternatives_needs_only_one(text):
    harness = PlanHarness(text)
    assert harness.explain(REDEEM).startswith("blocked")
    harness.close(SELL)
    assert harness.explain(REDEEM) == "ready"


@pytest.mark.parametrize("text", ["## Scope\n- #32 later", "- [ ] Make room for the cards (#32)"])
def test_inferred_part_still_waits_for_the_issue_that_it_depends_on(text):
    harness = PlanHarness(text)
    harness.rewrite("anna", STORE, "Depends-On: #29")
    assert harness.explain(STORE) == f"blocked; waits for {PLAN}"


def test_blocker_that_the_scope_cites_is_no_part_and_holds_the_parts():
    harness = PlanHarness("Depends-On: #32\n\n## Scope\n- #32 has the tables", sub_issues=(SELL,))
    assert harness.explain(SELL).startswith(f"blocked; waits for {STORE}")
    assert "0 of 1 done" in harness.read_rollup()


def test_status_calls_a_listed_issue_a_part():
    harness = PlanHarness("For March.\n\n- [ ] #32")
    harness.says("anna", STORE, "/ecos status")
    assert "part of" in harness.said(STORE)[-1]


def test_epic_whose_parts_are_done_is_work_only_with_a_box_of_its_own():
    harness = PlanHarness("")
    harness.rewrite("anna", STORE, "- [ ] #33\n- [ ] #34")
    harness.close(SELL, REDEEM)
    assert "its parts are done" in harness.call("ada", tools.Claim(STORE))["message"]

    harness.rewrite("anna", STORE, "- [ ] #33\n- [ ] #34\n- [ ] Announce it")
    assert harness.explain(STORE) == "ready"


def test_discussions_and_lists_are_no_work():
    harness = PlanHarness("")
    harness.does(acts.AddLabel, "anna", STORE, "Type: Discussion")
    updates = harness.open("renobot", "WAZAA", "Updates", " - [ ] <!-- branch=pad -->left-pad 2")
    failure = harness.open("renobot", "WAZAA", "The nightly build fails", "See its log.")
    wishes = harness.open("stranger", "WAZAA", "Wishes", "- [ ] #33\n- [ ] #34")
    assert "discussion" in harness.explain(STORE)
    assert "standing list" in harness.explain(updates)
    assert "only lists" in harness.explain(wishes)
    assert harness.explain(failure) == "ready"

    harness.says("anna", updates, "Part of #29")
    assert harness.explain(updates) == "ready"


def test_plan_with_an_unresolved_blocker_has_no_forecast():
    harness = PlanHarness("- [ ] #32 (requires #999)")
    audience = Audience(harness.state, harness.history.get_text, "", now=harness.now)
    assert forecast_completion(harness.id(PLAN), audience).obstacle == "waits for an unknown item"


def test_done_alternative_does_not_settle_another_unresolved_blocker():
    harness = PlanHarness("- [ ] #34 (requires #32 or #33) (blocked by #999)")
    harness.close(STORE)
    assert harness.explain(REDEEM).startswith("blocked")


def test_number_in_a_table_belongs_to_the_repository_of_its_row():
    harness = PlanHarness(
        "## Tasks\r\n| Repo | Issue |\r\n|-|-|\r\n| `FLUENCE` | #20 |\r\n| gerivdb/DevTools | #32 |\r\n| typo | #33 |"
    )
    assert "0 of 3 done · 0 waiting · 1 ready · 2 without an issue" in harness.read_rollup()
    assert harness.links() == {("FLUENCE#20", "part-of", PLAN)}


def test_title_makes_a_discussion_until_it_changes():
    harness = PlanHarness("")
    issue = harness.open("anna", "WAZAA", "RFC: gift cards")
    assert "a discussion" in harness.explain(issue)

    home = place(issue)
    harness.act(acts.EditIssue("anna", home.repo, home.number, title="Gift cards"))
    assert harness.explain(issue) == "ready"


def test_dashboard_without_boxes_is_no_work_only_if_a_bot_keeps_it():
    harness = PlanHarness("")
    of_bot = harness.open("renobot", "WAZAA", "Dependency Dashboard", "Nothing is pending.")
    of_person = harness.open("anna", "WAZAA", "Sales dashboard", "Build it.")
    assert "standing list" in harness.explain(of_bot)
    assert harness.explain(of_person) == "ready"


def test_status_of_a_plan_lists_the_entries_that_name_nothing():
    harness = PlanHarness("- [ ] #32\n- [ ] #244 Coupons")
    harness.says("anna", PLAN, "/ecos status")
    assert "- line 2" in harness.said(PLAN)[-1]
    assert "Coupons" not in harness.said(PLAN)[-1]  # The thread is public.

    terminal = Audience(harness.state, harness.history.get_text, "", now=harness.now)
    assert "- line 2: `#244 Coupons`" in render_reply((StatusShown(harness.id(PLAN)),), terminal)


def test_status_does_not_say_that_an_unmerged_pull_request_closed_the_issue():
    harness = PlanHarness("")
    pull = harness.pull("Closes #32")
    harness.says("anna", STORE, "/ecos status")
    assert "- would be closed by" in harness.said(STORE)[-1]

    harness.close(pull)
    harness.says("anna", STORE, "/ecos status")
    assert "- was to be closed by" in harness.said(STORE)[-1]
    assert "· closed without merging" in harness.said(STORE)[-1]


def test_advice_on_an_unresolved_blocker_allows_for_a_hidden_repository():
    harness = PlanHarness("")
    harness.rewrite("anna", STORE, "Blocked by vault#7")
    harness.says("anna", STORE, "/ecos status")
    assert "a repository that may not be named here (`ecos doctor`" in harness.said(STORE)[-1]
    assert "remove" not in harness.said(STORE)[-1]
