"""Checkboxes that match none of a plan's sub-issues are shown apart, and keep the plan open."""

import pytest

from bot.basics.vocabulary import Visibility
from bot.lab.sandbox import acts
from tests.dashboard.visitor import Visitor
from tests.features.agents.split.split_harness import SplitHarness
from tests.messaging.heard import make_user_grant, read_event_lines
from tests.replica.harness import parse_issue_name
from tests.work.plans import PLAN, STORE, PlanHarness

pytestmark = pytest.mark.slow

TEXT = "- [ ] Store the gift cards\n- [x] Choose a printer\n- [ ] Add a banner to the shop"
PAGE = "/masters/gerivdb/WAZAA/29"


def test_unmatched_checkbox_is_outside_the_total_and_keeps_plan_open_until_ticked():
    harness = PlanHarness(TEXT, sub_issues=(STORE,))
    harness.close(STORE)
    roll_up = harness.read_rollup()
    assert "`██████░░░░░░` 1 of 1 done · 2 suggestions to check · changed" in roll_up
    assert "Not in the total: 1 open task" in roll_up
    assert "**Not filed yet**\n\n- Add a banner" in roll_up
    assert "Ticked tasks without an issue: 1</summary>\n\n- Choose a printer" in roll_up
    assert "can be closed" not in roll_up

    visitor = Visitor(harness)
    expected = {"done": 1, "total": 1, "uncounted": 2, "uncounted_ticked": 1}
    summary = visitor.json(PAGE)["summary"]
    assert expected.items() <= summary.items()
    assert summary["trend"][-1] == {"done": 1, "total": 1}
    assert expected.items() <= visitor.json("/review/gerivdb/WAZAA/29").items()
    assert visitor.html(PAGE).count("<span>not in the total</span>") == 2

    harness.edit_body("anna", PLAN, TEXT.replace("[ ] Add", "[x] Add"))
    assert "can be closed" in harness.read_rollup()


def test_checkboxes_count_again_when_the_only_sub_issue_is_dropped():
    harness = PlanHarness(TEXT, sub_issues=(STORE,))
    harness.act_and_settle(acts.CloseIssue, "anna", STORE, False)
    assert "1 of 2 done" in harness.read_rollup()


def test_progress_event_leaves_checkboxes_out_once_and_only_for_readers_of_a_sub_issue():
    harness = PlanHarness(TEXT)
    repo = parse_issue_name("FLUENCE#20").repo
    harness.act(acts.ChangeVisibility("anna", repo, Visibility.PRIVATE))
    for part in ("Vault#7", "FLUENCE#20"):
        harness.comment_and_settle("anna", part, f"Part of gerivdb/{PLAN}")

    query = "type=plan.progressed"
    events = read_event_lines(harness, query=query)
    assert [event.partition(f"{PLAN} ")[2] for event in events] == [
        "done=1 total=3",
        "done=0 total=1",
        "done=0 total=2",
    ]
    assert read_event_lines(harness, make_user_grant(harness, "stranger"), query) == events[:1]


def test_split_proposes_an_issue_for_an_open_checkbox_outside_the_total():
    harness = SplitHarness()
    plan = harness.create_issue("anna", "WAZAA", "Gift cards", TEXT)
    harness.create_issue("anna", "WAZAA", "Store gift cards", f"Part of {plan}")
    harness.run_until_idle()
    harness.tell("/ecos split", where=plan)
    harness.tell("/ecos approve", where=plan)
    assert [issue.title for issue in harness.filed()] == ["Add a banner to the shop"]
