"""GitHub's answers lag, fail or disagree with each other. No change is lost by that."""

from unittest.mock import patch

import pytest

from bot.github.port import Answer, Call, Outcome
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.vocabulary import HOUR, Instant
from tests.features.polling.harness import ROUND, PollingHarness
from tests.features.polling.test_changes import COMMAND, FLUENCE, USES

PLAN, CHORE = "WAZAA#29", "WAZAA#31"
LIST = "/installation/repositories"


@pytest.mark.parametrize("stopped", [False, True])
def test_a_command_runs_that_was_written_while_the_repositories_were_not_listed(
    stopped: bool,
) -> None:
    """As when an organization takes requests only from its own network."""
    harness, send = PollingHarness(), Port.send
    refused = harness.state.repositories[harness.id(PLAN).repo].installation

    def outside(port: Port, call: Call, now: Instant) -> Outcome:
        return Answer(403) if call.installation == refused else send(port, call, now)

    harness.say("anna", PLAN, COMMAND)
    with patch.object(Port, "send", outside):
        harness.sleep(2 * HOUR)
        harness.wait(35 * 60_000)
        if stopped:
            harness.die()
            harness.wait(ROUND)
    assert harness.catch_up().catch_up().links() == {USES}


def test_a_repository_is_polled_again_after_the_survey_has_read_its_old_name() -> None:
    harness, send = PollingHarness(), Port.send
    old: dict[Call, Outcome] = {}
    asked = 0

    def lagging(port: Port, call: Call, now: Instant) -> Outcome:
        nonlocal asked
        outcome = send(port, call, now)
        if call.path != LIST:
            return outcome
        before = old.setdefault(call, outcome)
        renamed = "FLOW" in repr(outcome)
        asked += renamed
        return before if renamed and asked == 2 else outcome

    with patch.object(Port, "send", lagging):
        harness.catch_up().act(acts.RenameRepository("anna", FLUENCE, "FLOW"))
        harness.say("anna", "FLOW#20", "/ecos help")
        harness.catch_up().catch_up()
    assert len(harness.said("FLOW#20")) == 1
