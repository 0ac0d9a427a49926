"""How the endings of the set-up and test commands become the result of a commit. No program starts."""

from contextlib import nullcontext
from copy import replace
from types import SimpleNamespace

import pytest

from bot.runner.agents import supervise
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.suite_command import SuiteCommandEnding
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.agents.unproven_commands import UnprovenCommands
from bot.runner.testing import command_runs, commit_tests
from bot.runner.testing.baselines import Baseline
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.comparison import makes_work_wait
from bot.runner.testing.second_try import fails_as_before, select_commands_to_repeat
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.change import CommitFiles
from bot.toolchains.toolchain import Link, ProjectFiles
from tests.runner.scripted.repository import HEAD, returning
from tests.runner.testing.harness import build_command_run, build_run

pytestmark = pytest.mark.anyio
SURROUNDINGS = SimpleNamespace(find_unreadable_dependency=lambda _: "")


async def inspect_no_files(git, commit, ask):
    return ask(CommitFiles(set()))


def build_tester(monkeypatch, folder, endings, *, are_proposed=False, link=None):
    """Return a tester whose commands `install`, `build`, `test` and `lint` end with the next of their ``endings``."""

    async def run_commands(job, name, commands):
        kinds = endings.get(commands[0].words[0])
        if kinds == ["missing"]:
            raise CannotStart("no such program")
        return ProgramEnding(kinds.pop(0) if kinds else "exited")

    async def run_test_command(job, command):
        ending = await run_commands(job, "", [command])
        words = {"crashed": "+a -b", "silent": "!"}.get(ending.kind, "+a +b")
        return SuiteCommandEnding(ending, build_command_run(words).report, "")

    install, *tests = (ProjectCommand((name,)) for name in ("install", "build", "test", "lint"))
    profile = AgentLaunchProfile("coder", setup=(install,), test=tuple(tests))
    if are_proposed:
        accepted = {"acme/api": RepositorySteps(profile.setup, profile.test)}
        profile = AgentLaunchProfile("coder", accepted=accepted, unproven=UnprovenCommands(folder / "unproven"))
        profile.unproven.add("acme/api", (install, *tests))
    job = LaunchSpec(profile, "acme/api", folder, folder, folder, folder / "log", {}, link=link or Link())
    monkeypatch.setattr(supervise, "run_commands", run_commands)
    monkeypatch.setattr(command_runs, "run_test_command", run_test_command)
    monkeypatch.setattr(commit_tests, "take_run_lock", lambda *_, **__: nullcontext())
    monkeypatch.setattr(command_runs, "inspect_files", inspect_no_files)
    monkeypatch.setattr(command_runs, "read_diff", returning({}))
    monkeypatch.setattr(command_runs, "read_project_files", returning(ProjectFiles()))
    monkeypatch.setattr(command_runs, "has_later_steps", lambda *_: True)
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


@pytest.mark.parametrize("kind", ["silent", "missing"])
async def test_proposals_that_have_never_worked_make_no_work_wait(monkeypatch, tmp_path, kind):
    endings = {name: [kind] for name in ("install", "build", "test", "lint")}

    run = await build_tester(monkeypatch, tmp_path, endings, are_proposed=True).run(HEAD, SURROUNDINGS)

    assert [(row.label, row.is_set_up) for row in run.failed_commands] == [
        (name, name == "install") for name in endings
    ]
    assert (run.has_passed, run.can_be_compared, makes_work_wait(run)) == (False, False, False)


@pytest.mark.parametrize("failing", [["install"], ["build", "test", "lint"]])
async def test_proposal_that_has_worked_once_makes_work_wait_when_it_fails(monkeypatch, tmp_path, failing):
    tester = build_tester(monkeypatch, tmp_path, {name: ["exited", "silent"] for name in failing}, are_proposed=True)

    assert (await tester.run(HEAD, SURROUNDINGS)).has_passed
    assert makes_work_wait(await tester.run(HEAD, SURROUNDINGS))


async def test_nothing_is_linked_or_tested_after_an_unproven_installation_has_failed(monkeypatch, tmp_path):
    link = Link(commands=(("link",),), replaced_setup={("install",): ("partly",)})
    endings = {"partly": ["crashed"], "link": ["exited"], "test": ["exited"]}

    run = await build_tester(monkeypatch, tmp_path, endings, are_proposed=True, link=link).run(HEAD, SURROUNDINGS)

    assert [(row.command.words, row.has_passed) for row in run.commands] == [(("install",), False)]
    assert run.lacks_links
    assert endings == {"partly": [], "link": ["exited"], "test": ["exited"]}


async def test_second_try_counts_if_an_unproven_set_up_failed_only_once(monkeypatch, tmp_path):
    tester = build_tester(monkeypatch, tmp_path, {"install": ["crashed"], "test": ["silent"]}, are_proposed=True)

    run = await tester.try_again(HEAD, SURROUNDINGS, await tester.run(HEAD, SURROUNDINGS))

    assert (run.has_passed, len(run.commands), run.unsteady) == (True, 3, ())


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


@pytest.mark.parametrize(("tests", "repeated"), [("+a", "build ruff"), ("+a -b", "build test mypy ruff")])
def test_tests_that_have_passed_are_not_repeated_for_a_linter(tests, repeated):
    first = build_run(build="", test=tests, mypy="lint", ruff="! lint", docs="")

    assert [command.words[0] for command in select_commands_to_repeat(first)] == repeated.split()


def test_command_whose_program_is_missing_gets_no_second_try():
    first = build_run(build="", test="+a -b", site="! missing")

    assert [command.words[0] for command in select_commands_to_repeat(first)] == ["build", "test"]


@pytest.mark.parametrize(("now", "is_known"), [("+a -b", True), ("-a -b", False), ("-a +b", False), ("!", False)])
def test_only_the_same_failure_as_before_needs_no_second_try(now, is_known):
    assert fails_as_before(build_run(test="+a -b"), build_run(test=now)) is is_known


async def test_mark_that_cannot_be_removed_stops_no_run_and_is_named_in_its_log(monkeypatch, tmp_path):
    tester = build_tester(monkeypatch, tmp_path, {}, are_proposed=True)
    marks = [*(tmp_path / "unproven").iterdir()]
    for mark in marks:
        mark.unlink()
        mark.mkdir()

    assert (await tester.run(HEAD, SURROUNDINGS)).has_passed
    assert "`install` has worked, but still counts as unproven" in tester.log.read_text()
    assert all(mark.name in tester.log.read_text() for mark in marks)
