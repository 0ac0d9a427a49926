"""How the endings of the set-up and test commands become the result of a commit. No program starts."""

from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace

import pytest

from bot.runner.agents import supervise
from bot.runner.agents.launch import LaunchJob
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.agents.suite_command import SuiteCommandEnding
from bot.runner.testing import commit_tests
from bot.runner.testing.baselines import Baseline
from bot.runner.testing.commit_tests import CommitTester
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.toolchain import ProjectFiles
from tests.runner.scripted.repository import HEAD, returning
from tests.runner.testing.harness import build_command_run, build_run

pytestmark = pytest.mark.anyio
SURROUNDINGS = SimpleNamespace(find_unreadable_dependency=lambda _: "")


def build_tester(monkeypatch, folder, endings):
    """Return a tester whose commands `install`, `build`, `test` and `lint` end with the next of their ``endings``."""

    async def run_commands(job, name, commands):
        kinds = endings.get(commands[0].words[0])
        return supervise.ProgramEnding(kinds.pop(0) if kinds else "exited")

    async def run_test_command(job, command):
        ending = await run_commands(job, "", [command])
        return SuiteCommandEnding(
            ending, build_command_run("+a -b" if ending.kind == "crashed" else "+a +b").report, ""
        )

    install, *tests = (ProjectCommand((name,)) for name in ("install", "build", "test", "lint"))
    profile = AgentLaunchProfile("coder", setup=(install,), test=tuple(tests))
    job = LaunchJob(profile, "acme/api", folder, folder, folder, folder / "log", {})
    monkeypatch.setattr(supervise, "run_commands", run_commands)
    monkeypatch.setattr(commit_tests, "run_test_command", run_test_command)
    monkeypatch.setattr(commit_tests, "hold_run_lock", lambda *_, **__: nullcontext())
    monkeypatch.setattr(commit_tests, "inspect_files", returning(value=True))
    monkeypatch.setattr(CommitTester, "check_out", lambda *_: nullcontext((None, job)))
    workspaces = SimpleNamespace(git=None, get_clone=lambda _: SimpleNamespace(git=None, folder=folder))
    return CommitTester(SimpleNamespace(profile=profile, workspaces=workspaces), None, job.log)


@pytest.mark.parametrize("kind", ["crashed", "limit", "silent"])
@pytest.mark.parametrize("command", ["install", "build", "lint"])
async def test_commit_fails_unless_each_command_has_exited_well(monkeypatch, tmp_path, command, kind):
    run = await build_tester(monkeypatch, tmp_path, {command: [kind]}).run(HEAD, SURROUNDINGS)

    failure = run.set_up_failure or run.failed_commands[0]
    assert failure.label == command
    if command != "install":
        assert len(run.commands) == 3
        assert (failure.is_timed_out, failure.hides_later_steps) == (kind == "limit", kind == "crashed")


@pytest.mark.parametrize(("second", "has_passed"), [("crashed", False), ("exited", True)])
async def test_failed_command_is_tried_again_after_those_before_it(monkeypatch, tmp_path, second, has_passed):
    endings = {"build": ["exited"] * 2, "test": ["crashed", second], "lint": ["exited"] * 2}
    tester = build_tester(monkeypatch, tmp_path, endings)

    run = await tester.try_again(HEAD, SURROUNDINGS, await tester.run(HEAD, SURROUNDINGS))

    assert (run.has_passed, endings) == (has_passed, {"build": [], "test": [], "lint": ["exited"]})


@pytest.mark.parametrize(("paths_of_base", "is_excuse"), [(("web/a.js",), True), ((), False)])
async def test_command_that_fails_on_the_base_for_lack_of_its_project_excuses_nothing(
    monkeypatch, paths_of_base, is_excuse
):
    (failed,) = build_run(test="!").commands
    in_folder = replace(failed, command=ProjectCommand(("test",), "web"))
    monkeypatch.setattr(Baseline, "run", returning(replace(build_run(), commands=(in_folder,))))
    surroundings = SimpleNamespace(files=ProjectFiles(paths=paths_of_base))
    baseline = Baseline(CommitTester(None, None, None), HEAD, surroundings, "")

    run = await baseline.run_for_work(ProjectFiles(paths=("web/a.js",)), not_before=0)

    assert bool(run.failed_commands) is is_excuse
