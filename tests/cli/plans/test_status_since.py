"""``ecos status --since``: its forms of time, its text and its JSON."""

import json
from contextlib import nullcontext

import pytest

from bot.cli.client.ledger import LedgerView
from bot.cli.plans import status_since
from tests.features.oversight.awareness.period.harness import BOARD, CARDS, MANUAL, REDEEM, SELL, SEND, STORE, Week

pytestmark = pytest.mark.slow


@pytest.fixture
def week():
    return Week()


@pytest.fixture
def run(ecos, monkeypatch, week):
    def run_status(*arguments):
        ledger = nullcontext(LedgerView(week.history, week.state))
        monkeypatch.setattr("bot.cli.plans.status.open_ledger_view_for", lambda *_: ledger)
        return ecos("status", *arguments)

    return run_status


def test_status_of_a_coordinating_plan_has_each_plan_in_it(run):
    assert run("--since", "7d", BOARD).out.splitlines() == [
        "Plans since 2026-03-05: 1 finished, 1 new, 1 blocked",
        "",
        "WAZAA#29 `The plan`: 0 of 2 done",
        "- Includes: WAZAA#32, FLUENCE#21",
        "",
        "WAZAA#32 `Gift cards`: 2 of 4 done",
        "- Finished: WAZAA#33 `Store gift cards`",
        "- New: WAZAA#36 `Sell gift cards`",
        "- Blocked: WAZAA#34 `Redeem gift cards` · waits for FLUENCE#22 `Send an invoice`",
        "- Ready next: WAZAA#36 `Sell gift cards`",
        "",
        "No change in 1 plan: FLUENCE#21.",
    ]


def test_json_has_the_lists_the_blockers_and_the_quiet_plans(run):
    document = json.loads(run("--since", "1 week", "--json").out)

    cards = next(row for row in document["plans"] if row["plan"]["name"] == CARDS)
    (blocked,) = cards["blocked"]
    assert [[row["name"] for row in cards[key]] for key in ("finished", "new", "ready")] == [[STORE], [SELL], [SELL]]
    assert (blocked["item"]["name"], [row["name"] for row in blocked["blockers"]]) == (REDEEM, [SEND])
    assert next(row["tasks"] for row in document["quiet"] if row["plan"]["name"] == MANUAL) == ["Write it"]


def test_next_step_is_that_of_the_plans_own_status(run, week):
    week.pull(f"Closes {SELL}")

    step = json.loads(run(CARDS, "--json").out)["next_step"]

    assert json.loads(run(CARDS, "--since", "7d", "--json").out)["plans"][0]["next_step"] == step
    assert f"\n- {step['words'].replace('\n', '\n  ')}\n" in run(CARDS, "--since", "7d").out
    assert step["kind"] == "merge"


@pytest.mark.parametrize(
    ("since", "heading"),
    [
        ("2w", "2026-02-26: 2 finished"),
        ("2026-03-12", "2026-03-12: 1 finished"),
        ("2026-03-12T23:00:00Z", "2026-03-12 23:00 UTC: 0 finished"),
        ("999999d", "1970-01-01: 2 finished"),
    ],
)
def test_period_begins_at_a_duration_a_date_or_a_time(run, since, heading):
    assert run("--since", since).out.startswith(f"Plans since {heading}")


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (("--since", "soon"), "'soon' is not a time"),
        (("--since", ""), "is not a time"),
        (("--since", "7d", STORE), "is no plan"),
        (("--since", "7d", "WAZAA#999"), "is no plan"),
        (("--since", "7d", "--dashboard"), "leave out"),
    ],
)
def test_wrong_argument_is_explained(run, arguments, message):
    output = run(*arguments)

    assert output.code != 0
    assert message in output.err


def test_terminal_shortens_long_lists_unless_all_is_asked_for(run, week, monkeypatch):
    for number in range(6):
        week.add(f"Till {number}", f"Part of {CARDS}")
    assert run("--since", "7d").out.count("Till 5") == 1, "it is new, and not among the first ready ones"

    monkeypatch.setattr(status_since, "is_stdout_terminal", lambda: True)

    assert "  - and 2 more" in run("--since", "7d").out
    assert "Till 5" not in run("--since", "7d").out
    assert "Till 5" in run("--since", "7d", "--all").out
