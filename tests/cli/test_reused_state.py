"""A command that opens the database several times loads its state once."""

from contextlib import nullcontext

import pytest

from bot.cli.client import ledger
from bot.cli.client.ledger import open_ledger_view, reuse_state
from tests.features.agents.claims.harness import AgentHarness


@pytest.fixture
def loads(monkeypatch):
    """The logs whose state was loaded from scratch."""
    histories = []
    recover_state = ledger.recover_state

    def note_load(history, *rest):
        histories.append(history)
        return recover_state(history, *rest)

    monkeypatch.setattr(ledger, "recover_state", note_load)
    return histories


@pytest.fixture
def read_items(monkeypatch):
    def read(harness):
        monkeypatch.setattr(ledger, "open_ledger_reader", lambda _: nullcontext(harness.history))
        with open_ledger_view({}) as view:
            return view.state.items

    return read


def edit_plan(harness, body):
    harness.edit_body("anna", "WAZAA#29", body)
    harness.settle()
    return harness


def test_later_view_has_the_new_entries_without_a_second_load(loads, read_items):
    harness = edit_plan(AgentHarness(), "Beans")

    with reuse_state():
        earlier_items = read_items(harness)
        assert read_items(edit_plan(harness, "Peas")) == harness.state.items != earlier_items
    assert len(loads) == 1

    read_items(harness)
    assert len(loads) == 2


def test_view_of_another_database_has_its_own_state(read_items):
    first = edit_plan(AgentHarness(), "Beans")
    second = AgentHarness()
    second.create_issue("anna", "WAZAA", "Peas", "")
    second.settle()

    with reuse_state():
        assert read_items(first) == first.state.items
        assert read_items(second) == second.state.items != first.state.items
