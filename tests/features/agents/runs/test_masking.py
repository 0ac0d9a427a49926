"""The bot masks secrets in the tool calls of a runner's agent before it stores or posts them."""

import pytest

from bot.basics.errors import Outage
from bot.record.clients import ApiTokenGrant
from bot.runner_api import agent_tools as tools
from bot.runner_api import runs
from bot.text.secrets import SecretScanner
from tests.features.agents.runs.run_harness import CHORE, PROFILE, RunHarness

VALUE = "madeup4471902356q"
TEXT = f"Refused {VALUE} and ghp_{'q7Zr' * 9} today"


@pytest.mark.parametrize("tool", ["ask", "note", "block", "discovered"])
def test_secrets_in_an_agents_tool_call_are_masked_before_being_stored_or_posted(tool: str) -> None:
    harness = RunHarness()
    job = harness.job()
    harness.ask(runs.Beat(PROFILE, job.token, fingerprints=SecretScanner([VALUE]).compute_fingerprints()))
    call = {
        "ask": tools.Ask(job.item, TEXT),
        "note": tools.Note(job.item, TEXT),
        "block": tools.Block(job.item, CHORE, note=TEXT),
        "discovered": tools.Discovered(TEXT, TEXT),
    }[tool]
    grant = ApiTokenGrant(PROFILE, agent=True, instance="laptop-1", only=harness.get_item_id(harness.issue))

    assert harness.run(harness.request(grant, call))["ok"]

    harness.settle()
    context = harness.call("terminal", tools.Context(job.item))
    store = harness.world.store
    shown = f"{context} {store.issues} {store.comments}"
    assert "Refused" in shown
    assert VALUE not in shown
    assert "q7Zr" not in shown


def test_bot_keeps_the_pages_of_fingerprints_together_until_one_is_not_full() -> None:
    harness = RunHarness()
    job = harness.job()
    fingerprints = SecretScanner(f"{VALUE}{number}" for number in range(310)).compute_fingerprints()

    def send(start: int, end: int) -> int:
        beat = runs.Beat(PROFILE, job.token, fingerprints=fingerprints[start:end], fingerprint_offset=start)
        return harness.ask(beat).fingerprint_count

    assert [send(0, 300), send(300, 310), send(0, 300), send(0, 5)] == [300, 310, 310, 5]


def test_restarted_bot_takes_no_text_from_an_agent_until_it_has_all_fingerprints_again() -> None:
    harness = RunHarness()
    job = harness.job()
    grant = ApiTokenGrant(PROFILE, agent=True, instance="laptop-1", only=harness.get_item_id(harness.issue))
    fingerprints = SecretScanner(f"{VALUE}{number:03}" for number in range(310)).compute_fingerprints()
    harness.crash_and_restart()

    for start in (0, 300):
        with pytest.raises(Outage, match="cannot mask secrets yet"):
            harness.run(harness.request(grant, tools.Note(job.item, TEXT)))
        harness.ask(runs.Beat(PROFILE, job.token, fingerprints=fingerprints[start:][:300], fingerprint_offset=start))

    assert harness.run(harness.request(grant, tools.Note(job.item, TEXT)))["ok"]
