"""A runner tests a repository that follows a library's branch with the library's unmerged change."""

import asyncio

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from tests.choice import mark_long_except
from tests.runner.machine import CODE_SHARING_POLICY
from tests.runner.pins.harness import LIBRARY_ISSUE, LIBRARY_PULL, VersionFileKit, open_pinned_plan
from tests.toolchains.kits.kit import write_files

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

CASES = {
    "renamed": ("TWICE = 2", {}, "`web` fails with this change"),
    "added": ("DOUBLE = TWICE = 2", {}, "is merged"),
    "test fails already": ("TWICE = 2", {"test.py": "1 / 0"}, "`web` was not checked by"),
    "set-up fails already": ("TWICE = 2", {"install.sh": "false"}, "it could not be set up"),
}


class FollowerKit(VersionFileKit):
    """An app whose set-up clones the library's default branch, as an installer would."""

    def start(self):
        super().start()
        self.setup = (("sh", "-c", "[ ! -e install.sh ] || sh install.sh"),)

    def write_library(self, folder):
        super().write_library(folder)
        write_files(folder, {"pyproject.toml": '[project]\nname = "halves"\n'})

    def write_app(self, folder, library_url, library_commit):
        super().write_app(folder, library_url, library_commit)
        files = {"requirements.txt": f"halves @ git+{library_url}\n", "install.sh": f"git clone {library_url} vendor"}
        write_files(folder, files)


@pytest.mark.parametrize("case", mark_long_except([*CASES], "renamed"))
async def test_library_merges_only_if_its_follower_is_known_to_pass_with_it(tmp_path, case):
    library_code, app_files, words = CASES[case]
    async with open_pinned_plan(tmp_path, FollowerKit) as plan:
        plan.lab.act(acts.CloseIssue(USER, RepoName("shop", "web"), 1))
        plan.lab.scripts.set(LIBRARY_ISSUE, Step(write={"halves.py": library_code}))
        if app_files:
            await plan.push("web", app_files)
        await plan.run_once()
        await plan.skip_minutes(1)

        await plan.request_merge()
        runner = asyncio.create_task(plan.run_once())
        await plan.skip_time_until(runner.done)

        assert words in (await plan.find_request_row(LIBRARY_PULL)).note
        assert plan.is_merged(LIBRARY_PULL) == (case == "added")


@pytest.mark.parametrize(("broken", "is_merged"), [("main", False), ("develop", True)])
async def test_follower_is_tested_on_the_default_branch_if_the_librarys_pull_request_goes_there(
    tmp_path, broken, is_merged
):
    policy = {**CODE_SHARING_POLICY, "base_branches": {"shop/api": "develop"}}
    async with open_pinned_plan(tmp_path, FollowerKit, policy=policy) as plan:
        plan.lab.act(acts.CloseIssue(USER, RepoName("shop", "web"), 1))
        plan.lab.scripts.set(LIBRARY_ISSUE, Step(write={"new.txt": ""}))
        await plan.lab.push_as_person("api", await plan.clone("api"), "HEAD:refs/heads/develop")
        await plan.run_once()
        plan.lab.act(acts.EditIssue(USER, RepoName("shop", "api"), int(LIBRARY_PULL.partition("#")[2]), base="main"))
        await plan.push("api", {"clash.txt": ""}, broken)
        check = "import os; assert not {'clash.txt', 'new.txt'} <= {*os.listdir('vendor')}"
        await plan.push("web", {"test.py": check})
        await plan.skip_minutes(1)

        await plan.request_merge()
        for _ in range(2):
            runner = asyncio.create_task(plan.run_once())
            await plan.skip_time_until(runner.done)

        note = (await plan.find_request_row(LIBRARY_PULL)).note
        assert (plan.is_merged(LIBRARY_PULL), "`web` fails with this change" in note) == (is_merged, not is_merged), (
            note
        )
