"""A reply about a run names a command that its reader can type: in a terminal, or in a comment."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.features.agents.runs.commands import RepairWithdrawn, RunStopped
from bot.features.agents.runs.steering.refusals import RefusalReason, SteeringRefused
from bot.orchestrator.say.replies import render_reply
from tests.features.agents.runs.run_harness import POLICY, RunHarness
from tests.features.oversight.awareness.needs_harness import view


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize(
    ("build_message", "verb"),
    [
        (RunStopped, "release"),
        (RepairWithdrawn, "repair"),
        (lambda item: SteeringRefused(item=item, reason=RefusalReason.STOPPED), "release"),
    ],
)
def test_reply_names_a_shell_command_on_the_terminal_and_a_comment_in_a_thread(build_message, verb, language):
    harness = RunHarness(policy=replace(POLICY, language=language))
    issue = harness.get_item_id(harness.issue)
    on_terminal = view(harness)

    assert f"`ecos {verb} '{harness.issue}'`" in render_reply((build_message(issue),), on_terminal)
    assert f"`/ecos {verb}" in render_reply(
        (build_message(issue),), replace(on_terminal, where=harness.state.repositories[issue.repo].snapshot)
    )
