"""``ecos orders`` on a ledger."""

import json
from contextlib import nullcontext

import pytest

from bot.cli.client.ledger import LedgerView
from tests.features.agents.recurring_changes.harness import OrderHarness

pytestmark = pytest.mark.slow


def test_orders_lists_what_is_repeated_where_and_when(ecos, monkeypatch):
    assert ecos("orders").out.startswith("No recurring changes.")
    harness = OrderHarness(edited={"shop-2"})
    harness.pass_weeks()
    ledger = nullcontext(LedgerView(harness.history, harness.state))
    monkeypatch.setattr("bot.cli.plans.recurring_changes.open_ledger_view_or_empty", lambda _: ledger)

    [order] = json.loads(ecos("orders", "--json").out)["orders"]

    assert (order["item"], order["every"]) == (f"gerivdb/{harness.plan}", "week")
    assert (order["copy"], len(order["repositories"])) == ("gerivdb/WAZAA:hooks/pre-commit", 3)
    assert (order["outcome"], order["left_out"]) == ("quiet", {"gerivdb/shop-2": "changed"})
    assert order["next_round"] > order["last_tried"]
    assert "Changed locally, and left alone: shop-2." in ecos("orders").out
