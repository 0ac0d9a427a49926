"""Whoever waits for a decision learns at once that the request was parked."""

import asyncio
from types import SimpleNamespace

import pytest

from bot.api.handlers import OperatorHandlers
from bot.basics.errors import UserMistake
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.decide import decision_worker
from bot.runner_api.run_listing import Set
from bot.state.views import list_parked_causes
from tests.features.agents.runs.run_harness import PROFILE, RunHarness


def test_parked_command_is_answered_with_the_reason_and_what_to_do(monkeypatch):
    harness = RunHarness()
    handlers = OperatorHandlers(harness.log_calls.replica, harness.log_calls.ports, "", dict)
    monkeypatch.setattr(decision_worker, "MAX_ENTRY_BYTES", 100)

    with pytest.raises(UserMistake, match="did nothing and has parked it") as raised:
        harness.run(handlers.run_command(None, SimpleNamespace(words=("help",))))

    (row,) = list_parked_causes(harness.state)
    assert row.parked in str(raised.value)
    assert f"`ecos parked retry {row.cause}`" in str(raised.value)


def test_parked_call_of_an_operation_is_answered_like_a_parked_command(monkeypatch):
    harness = RunHarness()
    monkeypatch.setattr(decision_worker, "MAX_ENTRY_BYTES", 100)
    call = harness.request(OPERATOR_GRANT, Set(PROFILE, paused=True))

    with pytest.raises(UserMistake, match="did nothing and has parked it") as raised:
        harness.run(asyncio.wait_for(call, 60))

    (row,) = list_parked_causes(harness.state)
    assert f"`ecos parked retry {row.cause}`" in str(raised.value)
