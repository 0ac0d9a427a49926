"""A project's own installer gets no new code of a library that would bring a namesake along."""

import asyncio
import shutil

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.toolchains.sources import NAMESAKE_WARNING
from tests.runner.pins.harness import APP_PULL, LIBRARY_ISSUE, LIBRARY_PULL, open_pinned_plan
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.python import format_library_manifest
from tests.toolchains.kits.uv import UvGitKit, UvPipKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


class FollowerKit(UvPipKit):
    """An app that installs the library's default branch, without a lock file."""

    def write_library(self, folder):
        super().write_library(folder)
        write_files(folder, {"requirements.txt": ""})

    def write_app(self, folder, library_url, library_commit):
        self.write_app_code(folder)
        write_files(folder, {"requirements.txt": f"acme-numbers @ git+{library_url}\n"})


def add_dependency_from_own_index(plan):
    """Let the library's agent add a package that both indexes have. A stand-in gets the library's index."""
    kit = plan.kit
    kit.release_package("acme-base", "1.0")
    shutil.copytree(kit.folder / "index/acme-base", kit.folder / "index/own/acme-base")
    index = f'[[tool.uv.index]]\nurl = "{kit.index_url}own/"\n'
    manifest = format_library_manifest("1.1.0", ["acme-base"]) + index
    plan.lab.scripts.set(LIBRARY_ISSUE, Step(write=kit.library_change | {"pyproject.toml": manifest}))
    setup = (("uv", "sync"),) if isinstance(kit, UvGitKit) else kit.setup
    plan.machine.configure(setup=setup)


@pytest.mark.long
async def test_rehearsal_fails_and_the_pin_stays_even_if_the_library_is_merged_by_hand(tmp_path):
    async with open_pinned_plan(tmp_path, UvGitKit) as plan:
        add_dependency_from_own_index(plan)

        await plan.run_once(daily_attempts=2)

        assert [row.will_stop for row in (await plan.request_merge()).pulls] == [True, True]
        assert NAMESAKE_WARNING in "".join(log.read_text() for log in (tmp_path / "lab/runner").rglob("*.log"))

        await plan.merge_library_by_hand()
        await plan.run_once(daily_attempts=2)

        assert "acme-base" not in plan.run_git("web", "show", f"{plan.get_branch(APP_PULL).head}:uv.lock")


@pytest.mark.long
async def test_library_does_not_merge_if_its_follower_would_get_a_namesake(tmp_path):
    async with open_pinned_plan(tmp_path, FollowerKit) as plan:
        plan.lab.act(acts.CloseIssue(USER, RepoName("shop", "web"), 1))
        add_dependency_from_own_index(plan)
        await plan.run_once()
        await plan.skip_minutes(1)

        await plan.request_merge()
        runner = asyncio.create_task(plan.run_once())
        await plan.skip_time_until(runner.done)

        assert "a source that the library names" in (await plan.find_request_row(LIBRARY_PULL)).note
        assert not plan.is_merged(LIBRARY_PULL)


@pytest.mark.long
@pytest.mark.parametrize("script", ["", "pip install tool@git+https://git.example.test/a/b"], ids=["none", "tool"])
async def test_follower_fails_if_it_cannot_install_the_library_for_another_reason(tmp_path, script):
    async with open_pinned_plan(tmp_path, FollowerKit) as plan:
        plan.lab.act(acts.CloseIssue(USER, RepoName("shop", "web"), 1))
        lock = f'[[package]]\nname = "acme-absent"\nsource = {{ registry = "{plan.kit.index_url}" }}\n'
        manifest = format_library_manifest("1.1.0", ["acme-absent"])
        files = {"pyproject.toml": manifest, "uv.lock": lock, "tools.sh": script}
        plan.lab.scripts.set(LIBRARY_ISSUE, Step(write=plan.kit.library_change | files))
        await plan.run_once()
        await plan.skip_minutes(1)

        await plan.request_merge()
        runner = asyncio.create_task(plan.run_once())
        await plan.skip_time_until(runner.done)

        note = (await plan.find_request_row(LIBRARY_PULL)).note
        assert "`web` fails with this change" in note
        assert "a source that the library names" not in note
