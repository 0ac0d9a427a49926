"""Under which conditions a remembered result takes the place of a run."""

import time
from copy import replace
from types import SimpleNamespace

import pytest

from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps, SharedPaths
from bot.runner.agents.unproven_commands import UnprovenCommands
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.local_files import LocalFiles
from bot.runner.libraries.private import GitDependencies
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.memory import RESULT_LIFETIME_SECONDS, RememberedRun, RunStart
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.toolchain import ProjectFiles
from tests.runner.testing.harness import FAILED_SET_UP, build_run


@pytest.mark.parametrize(("age_seconds", "is_new"), [(10, True), (200, False), (-100, False)])
def test_remembered_run_is_new_only_if_it_began_between_the_given_moment_and_now(age_seconds, is_new):
    assert RememberedRun(SuiteRun(), RunStart(time.time() - age_seconds, "")).is_newer_than(time.time() - 100) is is_new


def prepare_test(
    folder, commit="work", base="base", sibling="tip", key="old", *, local_files=LocalFiles(), index="old", **profile
):
    """Return a tester, a target and its surroundings. Commits whose ids differ only in case have the same files."""

    async def find_tree(_, revision):
        return revision.lower()

    clone = SimpleNamespace(git=find_tree, folder=folder)
    workspaces = SimpleNamespace(get_clone=lambda _: clone)
    parts = SimpleNamespace(
        profile=AgentLaunchProfile("coder", variables=("KEY",), **profile),
        workspaces=workspaces,
        environment={"PATH": str(folder / "bin"), "KEY": key, "PIP_INDEX_URL": index},
    )
    target = SimpleNamespace(commit=commit, base=BaseCommit("acme/api", None, "main", base, local_files=local_files))
    siblings = [SimpleNamespace(name="core", remote=SimpleNamespace(id=2), commit=sibling, pull_numbers=())]
    surroundings = Surroundings(ProjectFiles(), siblings, (), GitDependencies(host=None))
    return CommitTester(parts, None, folder / "log"), target, surroundings


async def remember(tester, target, surroundings, run, age_seconds=0):
    memory = tester.open_memory(target)
    start = await memory.note_start()
    await memory.remember(surroundings, run, replace(start, at=start.at - age_seconds))


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("change", "holds"),
    [
        ({"commit": "WORK"}, True),
        *(({name: "other"}, False) for name in ("commit", "base", "sibling", "key", "index")),
        *(({name: (ProjectCommand(("make",)),)}, False) for name in ("setup", "test")),
        ({"link": (("make",),)}, False),
        ({"environment": {"CI": "1"}}, False),
        ({"local_files": LocalFiles(withheld=(".env",))}, False),
        ({"local_files": LocalFiles(withheld_variables=("KEY",))}, False),
        ({"wrapper": ("box",)}, False),
        ({"bubblewrap": SharedPaths()}, False),
    ],
)
async def test_remembered_pass_holds_only_for_the_same_files_base_siblings_and_commands(tmp_path, change, holds):
    tester, *conditions = prepare_test(tmp_path)
    await remember(tester, *conditions, build_run(test="+a"))

    tester, *conditions = prepare_test(tmp_path, **change)

    assert bool(await tester.recall(*conditions)) is holds


@pytest.mark.anyio
@pytest.mark.parametrize(
    "run",
    [FAILED_SET_UP, SuiteRun((CommandRun(ProjectCommand(("make",)), "make", has_passed=False, is_timed_out=True),))],
)
async def test_failed_set_up_and_time_out_are_not_remembered_and_void_the_earlier_result(tmp_path, run):
    tester, *conditions = prepare_test(tmp_path)
    await remember(tester, *conditions, SuiteRun())

    await remember(tester, *conditions, run)

    assert await tester.recall(*conditions) is None


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("profile", "age_seconds", "holds"),
    [({}, 0, True), ({}, RESULT_LIFETIME_SECONDS + 1, False), ({"wrapper": ("box",)}, 0, False)],
)
async def test_lack_of_a_program_holds_only_while_its_installation_would_be_noticed(
    tmp_path, profile, age_seconds, holds
):
    tester, *conditions = prepare_test(tmp_path, **profile)
    await remember(tester, *conditions, build_run(test="! missing"), age_seconds)

    assert bool(await tester.recall(*conditions)) is holds


@pytest.mark.anyio
async def test_failure_of_a_proposal_no_longer_holds_once_that_has_worked(tmp_path):
    commands = (ProjectCommand(("test",)),)
    unproven = UnprovenCommands(tmp_path / "unproven")
    unproven.add("acme/api", commands)
    accepted = {"acme/api": RepositorySteps(test=commands)}
    tester, *conditions = prepare_test(tmp_path, accepted=accepted, unproven=unproven)
    await remember(tester, *conditions, build_run(test="! unproven"))
    assert await tester.recall(*conditions)

    unproven.discard("acme/api", commands)

    assert await tester.recall(*conditions) is None


@pytest.mark.anyio
async def test_no_result_holds_once_a_program_is_installed(tmp_path):
    (tmp_path / "bin").mkdir()
    tester, *conditions = prepare_test(tmp_path)
    await remember(tester, *conditions, build_run(test="!"))
    (tmp_path / "bin/notes.txt").touch()
    assert await tester.recall(*conditions)

    (tmp_path / "bin/hugo.exe").touch(0o755)

    assert await tester.recall(*conditions) is None


@pytest.mark.anyio
async def test_no_result_holds_once_a_program_is_installed_on_the_profiles_own_path(tmp_path):
    (tmp_path / "own").mkdir()
    tester, *conditions = prepare_test(tmp_path, environment={"PATH": str(tmp_path / "own")})
    await remember(tester, *conditions, build_run(test="! missing"))
    assert await tester.recall(*conditions)

    (tmp_path / "own/hugo.exe").touch(0o755)

    assert await tester.recall(*conditions) is None
