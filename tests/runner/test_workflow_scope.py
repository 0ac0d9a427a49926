"""Without the scope ``workflow``, GitHub takes only those workflows that one of its branches has."""

import shlex
from copy import replace

import pytest

from bot.lab.runs.lab import REVIEWER
from bot.lab.sandbox import acts
from tests.lab.runs.git_harness import API
from tests.runner.publishing.stage import serve_command

pytestmark = pytest.mark.slow

WORKFLOW = ".github/workflows/tests.yml"


@pytest.mark.anyio
async def test_push_with_an_outdated_workflow_names_the_scope_and_succeeds_at_the_next_attempt(machine):
    lab = machine.lab
    lab.stage.world.store = replace(lab.stage.world.store, token_scopes=("repo",))
    lab.act(acts.WriteFile(REVIEWER, API, WORKFLOW, "on: push\n"))

    def work_while_the_workflow_changes(folder):
        (folder / "work.txt").write_bytes(b"1\n")
        lab.act(acts.WriteFile(REVIEWER, API, WORKFLOW, "on: pull_request\n"))
        return 0

    async with serve_command(work_while_the_workflow_changes) as agent:
        assert await machine.run_once(shlex.join(agent)) == ["push-failed"]

    [detail] = [event.detail for event in machine.events if event.ending]
    assert f"`{WORKFLOW}` without `workflow` scope" in detail
    lab.skip(61_000)
    assert await machine.run_once("false") == ["pull-request"]
