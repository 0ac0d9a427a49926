"""``ecos run status`` names the ending of an attempt as the run's comment and the dashboard do."""

import pytest

from bot.cli.agents.run_control import _describe_run_state
from bot.features.runs.arguments import RunRow
from bot.record.clients import AgentAttemptEnding


@pytest.mark.parametrize(
    ("exact_ending", "repairs", "words"),
    [
        ("no-change", 0, "no change"),
        ("pull-request", 0, "pull request opened"),
        ("pull-request", 1, "pull request updated"),
        ("quota", 0, "the agent's quota is used up"),
        ("from-a-newer-bot", 0, "the agent crashed"),
    ],
)
def test_run_status_uses_the_words_of_the_comment(exact_ending, repairs, words):
    row = RunRow(
        item="acme/api#1",
        profile="kilo",
        slot=None,
        attempts=1,
        turns=repairs,
        seconds=1,
        dollars=0,
        ending=AgentAttemptEnding.CRASHED,
        needs=None,
        pull_request=None,
        exact_ending=exact_ending,
    )

    assert _describe_run_state(row) == words
