"""The bot masks the calls of a started agent before it stores or posts them."""

import pytest

from bot.features.claims.runs import arguments as runs
from bot.features.claims.tools import arguments as tools
from bot.record.clients import Grant
from bot.record.plain import to_plain
from bot.text.secrets import SecretScanner
from tests.features.claims.runs.crew import CHORE, PROFILE, RunHarness

VALUE = "madeup4471902356q"
TEXT = f"Refused {VALUE} and ghp_{'q7Zr' * 9} today"


@pytest.mark.parametrize("tool", ["ask", "note", "block", "discovered"])
def test_a_direct_call_with_secrets_is_stored_masked(tool: str) -> None:
    harness = RunHarness()
    job = harness.job()
    assert job.takes_fingerprints
    harness.ask(
        runs.Beat(PROFILE, job.token, fingerprints=SecretScanner([VALUE]).compute_fingerprints())
    )
    call = {
        "ask": tools.Ask(job.item, TEXT),
        "note": tools.Note(job.item, TEXT),
        "block": tools.Block(job.item, CHORE, note=TEXT),
        "discovered": tools.Discovered(TEXT, TEXT),
    }[tool]
    grant = Grant(PROFILE, agent=True, instance="laptop-1", only=harness.id(harness.issue))

    assert harness.run(harness.request(grant, call))["ok"]

    harness.settle()
    context = harness.call("terminal", tools.Context(job.item))
    store = harness.world.store
    shown = f"{context} {store.issues} {store.comments}"
    assert "Refused" in shown
    assert VALUE not in shown
    assert "q7Zr" not in shown


def test_a_beat_without_fingerprints_has_no_field_that_an_older_bot_refuses() -> None:
    assert "fingerprints" not in to_plain(runs.Beat(PROFILE, 1, 0, None, "", ()))
