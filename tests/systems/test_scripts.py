"""Scripts of cmd.exe and PowerShell as set-up and test commands."""

import os
import shutil
import sys
from copy import replace
from pathlib import Path

import pytest

from bot.runner.agents.cannot_start import CannotStart, ProgramNotInWorkspace
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.agents.supervise import run_agent, run_commands
from bot.system.terminal import WINDOWS
from bot.toolchains.project_command import ProjectCommand

pytestmark = pytest.mark.anyio
needs_cmd = pytest.mark.skipif(not WINDOWS, reason="needs cmd.exe")


@pytest.fixture
def anyio_backend():
    return "asyncio"


@pytest.fixture
def job(tmp_path):
    (workspace := tmp_path / "Zoé d'Arc").mkdir()
    profile = AgentLaunchProfile("a", ("agent.cmd",))
    return LaunchSpec(profile, "acme/api", workspace, tmp_path, tmp_path / "own", tmp_path / "log", dict(os.environ))


@pytest.fixture
def as_on_windows(job, tmp_path, monkeypatch):
    """Return a job for which only npm and Windows PowerShell are installed, and whose repository has programs."""
    monkeypatch.setattr("bot.system.places.WINDOWS", True)
    for name in ("npm.cmd", "powershell.exe"):
        (tmp_path / name).touch(0o755)
    for name in ("npm.cmd", "git.exe", "pwsh.exe", "agent.cmd", "box.cmd", "test.cmd", "test.ps1", "test.sh"):
        (job.workspace / name).touch(0o755)
    return replace(job, environment={"PATH": str(tmp_path)})


@pytest.mark.parametrize(
    ("name", "program"),
    [("npm.cmd", "npm.cmd"), ("test.cmd", "Zoé d'Arc/test.cmd"), ("test.ps1", "powershell.exe")],
)
def test_script_is_the_repositorys_unless_it_is_installed(as_on_windows, tmp_path, name, program):
    assert Path(as_on_windows.resolve_program((name,))[0]) == tmp_path / program


@pytest.mark.parametrize("name", ["git", "git.exe", "agent.cmd", "box.cmd"])
def test_missing_program_agent_or_wrapper_is_never_taken_from_the_repository(as_on_windows, name):
    job = replace(as_on_windows, profile=replace(as_on_windows.profile, wrapper=("box.cmd",)))
    with pytest.raises(CannotStart, match="needs the program"):
        job.resolve_program((name,))


def test_script_that_windows_cannot_start_is_not_called_missing(as_on_windows):
    with pytest.raises(ProgramNotInWorkspace, match="put its interpreter before it"):
        as_on_windows.resolve_program(("./test.sh",))


@pytest.mark.parametrize(
    ("is_agent", "wrapper", "is_searched"), [(False, (), True), (True, (), False), (False, ("box",), False)]
)
def test_current_folder_is_searched_last_and_only_by_set_up_and_tests(as_on_windows, is_agent, wrapper, is_searched):
    job = replace(as_on_windows, profile=replace(as_on_windows.profile, wrapper=wrapper))
    variables = job.build_environment(agent=is_agent)
    assert variables["NoDefaultCurrentDirectoryInExePath"]
    assert variables["PATH"].endswith(f"{os.pathsep}.") is is_searched


@needs_cmd
@pytest.mark.parametrize("name", ["check.cmd", "./check.cmd", r".\check"])
async def test_batch_file_calls_its_neighbour_and_gives_its_exit_code(job, name):
    (job.workspace / "check.cmd").write_text("@call other.cmd %1\n@exit /b %errorlevel%\n")
    (job.workspace / "other.cmd").write_text("@echo got %~1\n@exit /b 3\n")

    ending = await run_commands(job, "the test command", (ProjectCommand((name, "le côté")),))

    assert (ending.exit_code, ending.output.splitlines()[-1]) == (3, "got le côté")


@needs_cmd
async def test_what_cmd_prints_for_an_agent_keeps_its_accents(job):
    job = replace(job, profile=AgentLaunchProfile("a", ("cmd", "/c", "echo", "Échoué")))
    assert (await run_agent(job, "", ProgramProgress())).output.endswith("\nÉchoué")


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("pwsh"), reason="needs PowerShell")
@pytest.mark.parametrize(
    ("text", "exit_code"),
    [
        ("if (-not $Quick -or $Text -ne 'l''a; $b') { exit 9 }", 0),
        ("exit 3", 3),
        ("& $Python -c 'exit(4)'", 4),
        ("throw 'broken'", 1),
        ("if (", 1),
    ],
)
async def test_powershell_script_gets_its_arguments_and_no_failure_is_lost(job, text, exit_code):
    (job.workspace / "check.ps1").write_text(f"param([switch]$Quick, $Text, $Python)\n{text}\n")
    command = ProjectCommand(("./check.ps1", "-Quick", "l'a; $b", sys.executable))
    ending = await run_commands(job, "the test command", (command,))
    assert ending.exit_code == exit_code, ending.output


def test_set_up_that_fails_at_a_long_path_names_the_remedy():
    failure = SetUpFailure(ProjectCommand(("pip",)), "pip", "", "OSError: [WinError 206] Nom de fichier trop long")
    assert "LongPathsEnabled" in failure.cause
