"""The command that ecos names to allow a request leaves the work to the runner that was waiting for it."""

import pytest

from bot.lab.runs.lab import PROFILE, REVIEWER, Lab
from tests.runner.attempts_harness import run_test_in_lab, run_with_lab_profile

pytestmark = pytest.mark.slow


@run_test_in_lab
async def test_command_returns_at_once_and_the_connected_runner_does_the_work(lab: Lab) -> None:
    del lab.profiles[PROFILE]["works_for"]
    issue = lab.open("api", "List the beds", by=REVIEWER)

    async with lab.runner() as runner:
        await lab.until(lambda: "This waits for" in "".join(lab.comments(issue)), runner)
        code, said = await run_with_lab_profile(lab, issue, "--once")
        await lab.until(lambda: issue in lab.pulls(), runner)

    assert code == 0
    assert said.endswith(f"The runner of {PROFILE} that is already running goes on with it.\n")
    assert [event["counted_attempt"] for event in runner.events if event["event"] == "claimed"] == [1]
