"""``ecos status PLAN`` for plans that are finished, unfinished or blocked."""

import json
from contextlib import nullcontext

import pytest

from bot.cli.client.ledger import LedgerView
from bot.cli.scan import screen
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow

PLAN = "WAZAA#29"


@pytest.fixture
def show(ecos, monkeypatch):
    """Return a function that gives the plan a description, and returns what ``ecos status`` then prints."""
    harness = AgentHarness(policy=build_test_policy())

    def show_status(description, *arguments):
        harness.edit_body("anna", PLAN, description)
        harness.settle()
        ledger = nullcontext(LedgerView(harness.history, harness.state))
        monkeypatch.setattr("bot.cli.plans.status.open_ledger_view", lambda *_: ledger)
        return ecos("status", *arguments).out

    return show_status


@pytest.mark.parametrize("is_terminal", [False, True])
def test_finished_plan_says_that_it_can_be_closed(show, monkeypatch, is_terminal):
    monkeypatch.setattr(screen, "is_stdout_terminal", lambda: is_terminal)
    finished = "- [x] Add a cart\n- [x] Add a search"

    assert "All its work is done, so it can be closed." in show(finished, PLAN)
    assert "can be closed" in show(finished)
    assert "in progress" not in show(finished, PLAN, "--all")
    assert json.loads(show(finished, PLAN, "--json"))["status"] == "in progress"
    for rest in ("\n- [ ] Add a till", "\n\n## Acceptance criteria\n\n- [ ] It is fast"):
        assert "can be closed" not in show(finished + rest, PLAN, "--all")


def test_piped_plan_lists_its_work_once_without_markdown_or_log_entries(show):
    shown = show("- [ ] FLUENCE#20", PLAN)

    assert shown.count("FLUENCE#20") == 1
    assert "**" not in shown
    assert "as of entry" not in shown
    assert "as of entry" in show("- [ ] FLUENCE#20", PLAN, "--all")


def test_blocked_plan_says_what_it_waits_for(show):
    shown = show("Blocked by FLUENCE#20\n\n- [x] Add a cart", PLAN)

    assert "It is blocked: waits for FLUENCE#20" in shown
