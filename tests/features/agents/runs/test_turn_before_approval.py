"""A plan that is told to run together before its proposal is approved waits for that approval."""

from bot.features.agents.runs.turn import TurnCause
from bot.runner_api import runs
from tests.features.agents.runs.batch_harness import BatchHarness
from tests.features.oversight.awareness.needs_harness import find_turn


def test_plan_with_an_open_proposal_is_not_said_to_lack_the_label():
    harness = BatchHarness(2, is_script=False)

    harness.ask(runs.Together(harness.plan))

    assert find_turn(harness, harness.plan).cause is TurnCause.PROPOSAL
