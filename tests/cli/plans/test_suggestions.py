"""``ecos status`` lists the suggestions of a plan, and counts them in the overview."""

import json
from contextlib import nullcontext

import pytest

from bot.basics.vocabulary import RepoName
from bot.cli.client.ledger import LedgerView
from bot.lab.sandbox import acts
from bot.state.feature_tables.suggestions import ModelVerdict
from tests.features.plans.suggestions.harness import PLAN, PULL, command, settle, start_with_plan, suggest

pytestmark = pytest.mark.slow


@pytest.fixture
def harness():
    harness = start_with_plan("We mail *invoices* to @tom.")
    suggest(harness, "DevTools#162")
    suggest(harness, "ECOYSTEM#236", passage="We mail *invoices* to @tom.")
    return harness


@pytest.fixture
def run(ecos, monkeypatch, harness):
    def run_status(*arguments):
        ledger = nullcontext(LedgerView(harness.history, harness.state))
        monkeypatch.setattr("bot.cli.plans.status.open_ledger_view_for", lambda *_: ledger)
        return ecos("status", *arguments).out

    return run_status


def test_status_says_what_each_suggestion_matches_and_how_to_answer(run, harness):
    suggest(harness, PULL, verdict=ModelVerdict.CONFIRMED)

    output = run(PLAN)

    assert "2 suggestions to check" in output
    assert output.partition("\nSuggested  3\n")[2].splitlines()[:9] == [
        "  FLUENCE#90  Tidy up",
        "    open · resembles the plan · linked by a model",
        "  ECOYSTEM#236  Practical orchestration",
        "    open · matches “We mail *invoices* to @tom.”",
        "  DevTools#162  CI/CD automation",
        "    open · resembles the plan",
        "  Confirm: ecos confirm 'gerivdb/FLUENCE#90' from 'gerivdb/WAZAA#29'",
        "  Confirm all 3: ecos confirm all from 'gerivdb/WAZAA#29'",
        "  Reject: ecos unlink 'gerivdb/FLUENCE#90' from 'gerivdb/WAZAA#29'",
    ]


def test_terminal_shows_only_the_newest_suggestions_without_all(run, monkeypatch):
    monkeypatch.setattr("bot.cli.plans.status.is_stdout_terminal", lambda: True)
    monkeypatch.setattr("bot.cli.plans.suggestions.MAX_SHOWN_SUGGESTIONS", 1)

    assert "DevTools#162" not in run(PLAN)
    assert "1 more: ecos status 'gerivdb/WAZAA#29' --all" in run(PLAN)
    assert "DevTools#162" in run(PLAN, "--all")


def test_json_has_the_suggestions(run):
    rows = json.loads(run(PLAN, "--json"))["suggested"]

    assert [(row["item"], row["passage"]) for row in rows] == [
        ("gerivdb/ECOYSTEM#236", "We mail *invoices* to @tom."),
        ("gerivdb/DevTools#162", None),
    ]


def test_overview_lists_a_plan_that_has_only_suggestions(run):
    assert "no work is linked yet · 2 suggestions to check" in run()
    assert [plan["suggestions"] for plan in json.loads(run("--json"))["plans"]] == [2]


def test_status_names_the_open_task_that_the_total_does_not_count(run, harness):
    harness.edit_body("anna", PLAN, "- [x] WAZAA#31\n- [ ] Print a logo")
    command(harness, "/ecos link FLUENCE#20 as contains")
    assert "Not in the total: 1 open task" in run(PLAN)

    harness.act(acts.CloseIssue("anna", RepoName("gerivdb", "WAZAA"), 31))
    settle(harness)

    assert "Not in the total: 1 open task" in run(PLAN)
