"""The terminal learns at once that its command was parked."""

from types import SimpleNamespace

import pytest

from bot.api.handlers import OperatorHandlers
from bot.errors import UserMistake
from bot.orchestrator.decide import decision_worker
from bot.state.views import list_parked_causes
from tests.features.runs.run_harness import RunHarness


def test_parked_command_is_answered_with_the_reason_and_what_to_do(monkeypatch):
    harness = RunHarness()
    handlers = OperatorHandlers(harness.log_calls.replica, harness.log_calls.ports, "", dict)
    monkeypatch.setattr(decision_worker, "MAX_ENTRY_BYTES", 100)

    with pytest.raises(UserMistake, match="did nothing and has parked it") as raised:
        harness.run(handlers.run_command(None, SimpleNamespace(operator="anna", words=("help",))))

    (row,) = list_parked_causes(harness.state)
    assert row.parked in str(raised.value)
    assert f"`ecos parked retry {row.cause}`" in str(raised.value)
