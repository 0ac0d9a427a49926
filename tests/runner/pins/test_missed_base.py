"""A plan's first pull request goes into the default branch, although its repository has another base."""

import asyncio
from contextlib import asynccontextmanager

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER
from bot.lab.sandbox import acts
from bot.record.pins import PinFate
from bot.state.feature_tables.merge_tests import MERGE_TESTS
from tests.runner.machine import CODE_SHARING_POLICY
from tests.runner.pins.harness import APP_ISSUE, APP_PULL, LIBRARY_PULL, VersionFileKit, open_pinned_plan
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.submodules import SubmoduleKit
from tests.toolchains.kits.uv import APP_MANIFEST, UvGitKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


class UnrelatedKit(VersionFileKit):
    """An app that has tests, and uses no file of the other repository."""

    def start(self):
        super().start()
        self.app_change = {"test.py": "assert True\n"}

    def write_app(self, folder, library_url, library_commit):
        write_files(folder, {"test.py": ""})


class NeighbourKit(UnrelatedKit):
    """An app that reads the files of the repository beside it."""

    def start(self):
        super().start()
        self.app_change = {"test.py": "assert 'HALF' in open('../api/halves.py').read()\n"}


class DefaultBranchKit(UvGitKit):
    """An app whose manifest asks for a branch of the library, and whose lock file has a commit of that."""

    branch = "main"

    def write_app(self, folder, library_url, library_commit):
        self.run(folder, "git", "fetch", library_url, "main")
        self.run(folder, "git", "push", library_url, "FETCH_HEAD:refs/heads/develop")
        source = f'\n[tool.uv.sources]\nacme-numbers = {{ git = "{library_url}", branch = "{self.branch}" }}\n'
        self.write_app_code(folder)
        write_files(folder, {"pyproject.toml": APP_MANIFEST + source})
        self.run(folder, "uv", "lock")


class BaseBranchKit(DefaultBranchKit):
    branch = "develop"


def change_base(plan, base):
    plan.lab.act(acts.EditIssue(USER, RepoName("shop", "api"), int(LIBRARY_PULL.partition("#")[2]), base=base))


@asynccontextmanager
async def open_plan_into_default_branch(tmp_path, kit_class):
    policy = {**CODE_SHARING_POLICY, "base_branches": {"shop/api": "develop"}}
    async with open_pinned_plan(tmp_path, kit_class, policy=policy) as plan:
        await plan.lab.push_as_person("api", await plan.clone("api"), "HEAD:refs/heads/develop")
        await plan.run_once()
        change_base(plan, "main")
        await plan.skip_minutes(1)
        yield plan


async def merge(plan):
    await plan.request_merge()
    for _ in range(3):
        runner = asyncio.create_task(plan.run_once())
        await plan.skip_time_until(runner.done)
        await plan.skip_minutes(1)


async def test_dependent_that_passes_without_the_change_merges_with_it(tmp_path):
    async with open_plan_into_default_branch(tmp_path, UnrelatedKit) as plan:
        await merge(plan)
        assert all(map(plan.is_merged, (LIBRARY_PULL, APP_PULL))), await plan.find_request_row()


async def test_dependent_that_needs_the_change_stops_both_without_a_repair_until_the_base_is_changed(tmp_path):
    async with open_plan_into_default_branch(tmp_path, NeighbourKit) as plan:
        await merge(plan)

        assert not plan.is_merged(LIBRARY_PULL)
        assert "base to `develop` on GitHub" in (await plan.find_request_row()).note
        assert len(plan.read_prompts(APP_ISSUE)) == 1

        change_base(plan, "develop")
        await plan.skip_minutes(1)
        await merge(plan)
        assert all(map(plan.is_merged, (LIBRARY_PULL, APP_PULL))), await plan.find_request_row()


@pytest.mark.long
async def test_dependent_that_pins_the_library_gets_the_change_from_the_default_branch(tmp_path):
    async with open_plan_into_default_branch(tmp_path, SubmoduleKit) as plan:
        await merge(plan)
        assert plan.is_merged(APP_PULL), await plan.find_request_row()
        await plan.check_fresh_clone("web")


@pytest.mark.long
@pytest.mark.parametrize(("kit_class", "fate"), [(BaseBranchKit, PinFate.UNMOVABLE), (DefaultBranchKit, PinFate.MOVES)])
async def test_rehearsal_moves_a_locked_pin_only_if_it_asks_for_the_branch_of_the_merge(tmp_path, kit_class, fate):
    async with open_plan_into_default_branch(tmp_path, kit_class) as plan:
        await merge(plan)

        (tests,) = MERGE_TESTS.of(plan.lab.stage.run.bot.state).values()
        assert [pin.fate for pin in tests[-1].test_install.pins] == [fate]
        # The list had shown the rehearsal from before the change of the base.
        assert plan.is_merged(LIBRARY_PULL) == plan.is_merged(APP_PULL) == (fate is PinFate.MOVES)
