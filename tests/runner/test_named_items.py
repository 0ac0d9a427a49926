"""An agent that plans gets the diffs of named pull requests only where it may see the code."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import OWNER, USER
from bot.lab.sandbox import acts
from tests.runner.planning_harness import PLAN_TEXT, build_answer, open_planner


@pytest.mark.anyio
@pytest.mark.slow
@pytest.mark.guard
async def test_prompt_has_the_diff_of_a_named_pull_request_only_if_its_code_is_shared(tmp_path):
    async with open_planner(tmp_path, f"{PLAN_TEXT}\nIt resembles web#7, vault#7 and hidden#7.") as planner:
        names = ("web", "vault", "hidden")
        for name in names:
            files = {"cards.py": f"code_of_{name}"}
            planner.lab.act(acts.OpenPull(USER, RepoName(OWNER, name), f"Title of {name}", "", 7, files))
        planner.script(build_answer())
        await planner.split()

        (prompt,) = planner.prompts
        assert [name for name in names if f"Title of {name}" in prompt] == ["web", "vault"]
        assert [name for name in names if f"code_of_{name}" in prompt] == ["web"]
