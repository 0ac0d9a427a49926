"""ecos reads from this system's shell which program is missing, and notices when that is installed."""

import subprocess

import pytest

from bot.runner.agents.installed_programs import digest_installed_programs, is_installed_in
from bot.runner.agents.profile import AgentLaunchProfile
from bot.system.terminal import WINDOWS
from bot.toolchains.missing_programs import read_missing_program

PROGRAM = "absent-builder"
FILE_NAME = f"{PROGRAM}.cmd" if WINDOWS else PROGRAM


@pytest.mark.slow
def test_message_of_the_shell_names_the_missing_program():
    ended = subprocess.run(f"{PROGRAM} --minify", shell=True, capture_output=True, check=False)
    output = (ended.stdout + ended.stderr).decode(errors="replace")
    if WINDOWS and not output.startswith(f"'{PROGRAM}'"):
        pytest.skip("the cmd.exe of Wine has words of its own")

    assert read_missing_program(output) == PROGRAM


def test_new_program_is_noticed_on_the_path_and_in_a_workspace(tmp_path):
    folder = tmp_path / "node_modules/.bin"
    folder.mkdir(parents=True)
    environment = {"PATH": str(folder)}
    profile = AgentLaunchProfile("coder")
    before = digest_installed_programs(environment, profile)
    assert not is_installed_in(tmp_path, PROGRAM)

    (folder / FILE_NAME).touch(0o755)

    assert digest_installed_programs(environment, profile) != before
    assert is_installed_in(tmp_path, PROGRAM)
