"""The command that ecos names to allow a request leaves the work to the runner that was waiting for it."""

import pytest

from bot.lab.runs.lab import PROFILE, REVIEWER, USER, Lab, run_lab, shop
from bot.lab.sandbox import acts
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from tests.runner.attempts_harness import run_test_in_lab, run_with_lab_profile
from tests.runner.named_people.setting import API, LABEL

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


@pytest.mark.anyio
async def test_allowing_the_issue_that_your_pull_request_closes_gives_that_issue_to_no_agent(tmp_path) -> None:
    async with run_lab(tmp_path, shop("api", policy={"agent_rules": {"label": LABEL}})) as lab:
        del lab.profiles[PROFILE]["works_for"]
        lab.person.merges = False
        issue = lab.open("api", "List the beds", by=REVIEWER)
        pull = lab.act(acts.OpenPull(USER, API, "By hand", "Closes #1", files={"beds.txt": "peas"}))
        await lab.stage.rest()
        lab.comment(f"{API}#{pull.number}", "/ecos repair Add the beans.")
        await lab.stage.rest()
        lab.act(acts.EditIssue(REVIEWER, API, 1, body="And the paths."))
        await lab.stage.rest()

        async with lab.runner() as runner:
            await lab.until(lambda: "This waits for" in "".join(lab.comments(issue)), runner)
            code, said = await run_with_lab_profile(lab, issue, "--once")

        assert (code, f"Allowed what {REVIEWER} asked for in {issue}." in said) == (0, True)
        assert said.endswith("already running goes on with it.\n")
        assert not RUN_REQUESTS.of(lab.stage.run.bot.state)
