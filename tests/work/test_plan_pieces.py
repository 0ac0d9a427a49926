"""Tests of what counts towards a plan's progress, when the plan can be closed, and which issues are not tasks."""

import pytest

from bot.dashboard.forecast import forecast_completion
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_reply
from bot.record.message import StatusShown
from bot.runner_api import agent_tools as tools
from tests.replica.harness import parse_issue_name
from tests.work.plans import PLAN, REDEEM, SELL, STORE, PlanHarness

pytestmark = pytest.mark.slow


def test_checkbox_and_sub_issue_with_matching_title_count_once_until_title_changes():
    text = "- [ ] Store the gift cards\n- [ ] Sell gift cards"
    harness = PlanHarness(text, sub_issues=(STORE, SELL))
    harness.close(STORE)
    assert "1 of 2 done · 1 ready · 1 suggestion to check · changed" in harness.read_rollup()

    harness.edit_body("anna", PLAN, f"- [x] Think\n{text}")
    assert "1 of 2 done" in harness.read_rollup()

    harness.act_and_settle(acts.EditIssue, "anna", SELL, "Paint the shop")
    assert "1 of 2 done · 1 ready" in harness.read_rollup()
    assert "Not in the total: 1 open task" in harness.read_rollup()


def test_private_issue_matching_a_checkbox_does_not_change_public_rollup():
    harness = PlanHarness("- [ ] Secret keys")
    before = harness.read_rollup()
    harness.comment_and_settle("anna", "Vault#7", f"Part of {PLAN}")
    harness.close("Vault#7")
    assert harness.read_rollup() == before


def test_listed_issue_and_its_listed_pull_request_count_once_in_rollup():
    harness = PlanHarness("- [ ] #32\n- [ ] #30")
    harness.edit_body("anna", "WAZAA#30", "Closes #32")
    assert "0 of 1 done" in harness.read_rollup()


def test_pull_request_for_several_listed_issues_does_not_add_to_rollup_total():
    harness = PlanHarness("- [ ] #32\n- [ ] #33")
    harness.edit_body("anna", "WAZAA#30", "Part of #29")
    assert "0 of 3 done" in harness.read_rollup()

    harness.edit_body("anna", "WAZAA#30", "Part of #29\n\nRefs: #32, #33")
    assert "0 of 2 done" in harness.read_rollup()


def test_coordinate_with_remark_does_not_add_issue_to_rollup_total():
    harness = PlanHarness("- [ ] #32\n\nCoordinate with #33: both change the till.")
    assert "0 of 1 done" in harness.read_rollup()


def test_acceptance_criteria_are_counted_separately_and_keep_plan_open():
    text = "## 3. Critères d’acceptation\n- [x] Rapide\n### Mobile\n- [ ] Lisible, comme #33"
    harness = PlanHarness(text, sub_issues=(STORE,))
    harness.close(STORE)
    assert "1 of 1 done · criteria met: 1 of 2" in harness.read_rollup()
    assert "*(open criterion)*" in harness.read_rollup()
    assert "can be closed" not in harness.read_rollup()

    harness.edit_body("anna", PLAN, text.replace("[ ]", "[x]"))
    assert "can be closed" in harness.read_rollup()


def test_listed_goal_without_an_issue_keeps_plan_open():
    text = "**Planned:**\n1. Store gift cards\n2. Vouchers"
    harness = PlanHarness(text, sub_issues=(STORE,))
    harness.close(STORE)
    assert "check:**\n\n- Vouchers *(not filed yet)*\n\n" in harness.read_rollup()

    harness.edit_body("anna", PLAN, f"{text} ✅")
    assert "can be closed" in harness.read_rollup()


@pytest.mark.parametrize("name", ["#999", "WAZA#33", "Vault#7", "gerivdb/Vault#7", "gerivdb/None#7"])
def test_plan_entry_for_missing_or_private_issue_stays_open_and_blocks_dependents(name):
    harness = PlanHarness(f"## Tasks\n- #32\n- {name} Sign\n- #33 (requires {name})")
    harness.close(STORE, "Vault#7")
    assert "1 of 3 done · 1 blocked · 1 not filed yet" in harness.read_rollup()
    assert "Sign *(names an item that ecos cannot find or show here)*" in harness.read_rollup()
    assert "This issue waits" not in harness.read_rollup()


def test_rollup_counts_checkboxes_of_nested_plan_but_not_of_ordinary_issue():
    harness = PlanHarness("- [ ] #32")
    harness.edit_body("anna", STORE, "- [ ] #33\n- [ ] Take pictures")
    harness.edit_body("anna", SELL, "- [ ] Add a column")
    assert "Not in the total: 2 open subtasks" in harness.read_rollup()


@pytest.mark.parametrize(
    "text", ["- [ ] #34 (requires #32 or #33)", "## Tasks\n| Issue | Blocked by |\n|-|-|\n| #34 | #32 ou #33 |"]
)
def test_plan_entry_with_either_or_prerequisites_is_ready_when_one_is_closed(text):
    harness = PlanHarness(text)
    assert harness.explain(REDEEM).startswith("blocked")
    harness.close(SELL)
    assert harness.explain(REDEEM) == "ready"


@pytest.mark.parametrize("text", ["## Scope\n- #32 later", "- [ ] Make room for the cards (#32)"])
def test_issue_inferred_to_be_part_of_plan_is_still_blocked_by_dependency_on_plan(text):
    harness = PlanHarness(text)
    harness.edit_body("anna", STORE, "Depends-On: #29")
    assert harness.explain(STORE) == f"blocked; waits for {PLAN}"


def test_plan_blocker_cited_under_scope_blocks_sub_issues_and_is_not_counted_as_part():
    harness = PlanHarness("Depends-On: #32\n\n## Scope\n- #32 has the tables", sub_issues=(SELL,))
    assert harness.explain(SELL).startswith(f"blocked; waits for {STORE}")
    assert "0 of 1 done" in harness.read_rollup()


def test_status_command_shows_listed_issue_as_part_of_plan():
    harness = PlanHarness("For March.\n\n- [ ] #32")
    harness.comment_and_settle("anna", STORE, "/ecos status")
    assert "part of" in harness.list_reply_texts(STORE)[-1]


def test_epic_with_all_parts_done_is_ready_only_if_it_has_own_open_checkbox():
    harness = PlanHarness("")
    harness.edit_body("anna", STORE, "- [ ] #33\n- [ ] #34")
    harness.close(SELL, REDEEM)
    assert "its listed parts are done" in harness.call("ada", tools.Claim(STORE))["message"]

    harness.edit_body("anna", STORE, "- [ ] #33\n- [ ] #34\n- [ ] Announce it")
    assert harness.explain(STORE) == "ready"


def test_discussions_bot_checklists_and_lists_of_issues_are_not_ready_tasks():
    harness = PlanHarness("")
    harness.act_and_settle(acts.AddLabel, "anna", STORE, "Type: Discussion")
    updates = harness.create_issue("renobot", "WAZAA", "Updates", " - [ ] <!-- branch=pad -->left-pad 2")
    failure = harness.create_issue("renobot", "WAZAA", "The nightly build fails", "See its log.")
    wishes = harness.create_issue("stranger", "WAZAA", "Wishes", "- [ ] #33\n- [ ] #34")
    assert "discussion" in harness.explain(STORE)
    assert "standing list" in harness.explain(updates)
    assert "only lists" in harness.explain(wishes)
    assert harness.explain(failure) == "ready"

    harness.comment_and_settle("anna", updates, "Part of #29")
    assert harness.explain(updates) == "ready"


def test_plan_with_an_unresolved_blocker_has_no_forecast():
    harness = PlanHarness("- [ ] #32 (requires #999)")
    audience = Audience(harness.state, harness.history.get_text, "", now=harness.now)
    assert forecast_completion(harness.get_item_id(PLAN), audience).obstacle == "waits for an unknown item"


def test_closing_either_or_prerequisite_does_not_clear_separate_unresolved_blocker():
    harness = PlanHarness("- [ ] #34 (requires #32 or #33) (blocked by #999)")
    harness.close(STORE)
    assert harness.explain(REDEEM).startswith("blocked")


def test_issue_number_in_table_resolves_against_repository_column_of_its_row():
    harness = PlanHarness(
        "## Tasks\r\n| Repo | Issue |\r\n|-|-|\r\n| `FLUENCE` | #20 |\r\n| gerivdb/DevTools | #32 |\r\n| typo | #33 |"
    )
    assert "0 of 3 done · 1 ready · 2 not filed yet" in harness.read_rollup()
    assert harness.list_links() == {("FLUENCE#20", "part-of", PLAN)}


def test_issue_with_rfc_title_is_a_discussion_until_retitled():
    harness = PlanHarness("")
    issue = harness.create_issue("anna", "WAZAA", "RFC: gift cards")
    assert "a discussion" in harness.explain(issue)

    home = parse_issue_name(issue)
    harness.act(acts.EditIssue("anna", home.repo, home.number, title="Gift cards"))
    assert harness.explain(issue) == "ready"


def test_issue_titled_dashboard_is_excluded_from_ready_tasks_only_if_opened_by_bot():
    harness = PlanHarness("")
    of_bot = harness.create_issue("renobot", "WAZAA", "Dependency Dashboard", "Nothing is pending.")
    of_person = harness.create_issue("anna", "WAZAA", "Sales dashboard", "Build it.")
    assert "standing list" in harness.explain(of_bot)
    assert harness.explain(of_person) == "ready"


def test_plan_status_lists_unresolved_entries_and_quotes_them_only_in_terminal():
    harness = PlanHarness("- [ ] #32\n- [ ] #244 Coupons")
    harness.comment_and_settle("anna", PLAN, "/ecos status")
    assert "- line 2" in harness.list_reply_texts(PLAN)[-1]
    assert "Coupons" not in harness.list_reply_texts(PLAN)[-1]  # The thread is public.

    terminal = Audience(harness.state, harness.history.get_text, "", now=harness.now)
    assert "- line 2: `#244 Coupons`" in render_reply((StatusShown(harness.get_item_id(PLAN)),), terminal)


def test_status_does_not_say_that_an_unmerged_pull_request_closed_the_issue():
    harness = PlanHarness("")
    pull = harness.pull("Closes #32")
    harness.comment_and_settle("anna", STORE, "/ecos status")
    assert "- would be closed by" in harness.list_reply_texts(STORE)[-1]

    harness.close(pull)
    harness.comment_and_settle("anna", STORE, "/ecos status")
    assert "- was to be closed by" in harness.list_reply_texts(STORE)[-1]
    assert "· closed without merging" in harness.list_reply_texts(STORE)[-1]


def test_unresolved_blocker_hint_mentions_that_repository_may_be_private():
    harness = PlanHarness("")
    harness.edit_body("anna", STORE, "Blocked by vault#7")
    harness.comment_and_settle("anna", STORE, "/ecos status")
    assert "a repository that may not be named here (`ecos doctor`" in harness.list_reply_texts(STORE)[-1]
    assert "remove" not in harness.list_reply_texts(STORE)[-1]


def test_terminal_says_that_a_private_blocker_is_hidden_on_github_and_not_on_the_terminal():
    harness = PlanHarness("- [ ] #32")
    harness.edit_body("anna", "WAZAA#32", "Blocked by gerivdb/Vault#7")
    harness.settle()
    terminal = Audience(harness.state, harness.history.get_text, "")

    status = render_reply((StatusShown(harness.get_item_id("WAZAA#32")),), terminal)

    assert "depends on Vault#7" in status
    assert "show here" not in status
    assert "On GitHub, ecos cannot show 1 dependency" in status
