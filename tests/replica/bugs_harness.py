"""Plants an exception in ecos's code, and lists and retries the events that it parks."""

from collections.abc import Callable
from typing import Any

import pytest

from bot.record.payload import UnparkChoice, Unparked
from bot.state.views import list_parked_causes
from tests.replica.harness import ReplicaHarness


def plant_exception(patch: pytest.MonkeyPatch, module: object, name: str, should_raise: Callable[..., bool]) -> None:
    """Patch the function ``name`` of ``module`` to raise ZeroDivisionError if ``should_raise`` accepts its
    arguments.
    """
    original = getattr(module, name)

    def planted(*arguments: Any) -> Any:
        if should_raise(*arguments):
            raise ZeroDivisionError("somebody's words")
        return original(*arguments)

    patch.setattr(module, name, planted)


def list_parked_reasons(harness: ReplicaHarness) -> list[str | None]:
    """Return the reason for each event that is parked now, without the place of its error."""
    return [row.parked and row.parked.partition(", at ")[0] for row in list_parked_causes(harness.state)]


def retry_parked_events(harness: ReplicaHarness) -> None:
    """Retry every parked event as an operator would, and run until the replica is idle."""
    for row in list_parked_causes(harness.state):
        harness.propose(Unparked(row.cause, UnparkChoice.RETRY, "anna"), row.cause)
    harness.run_until_idle()
