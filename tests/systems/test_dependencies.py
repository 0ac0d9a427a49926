"""Private dependencies are served, and Node's files are handled, in a folder with an accent and an apostrophe."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.git.check import PublishRules
from bot.runner.git.program import Git
from bot.runner.git.served import ServedCopy
from bot.runner.git.tree import WorkingTree
from bot.runner.libraries.addresses import GitHost
from bot.runner.libraries.private import GitDependencies
from bot.runner.libraries.surroundings import Surroundings
from bot.toolchains.node.shipped_scripts import read_shipped_script
from bot.toolchains.toolchain import ProjectFiles

pytestmark = pytest.mark.slow
MAX_CMD_VARIABLE_LENGTH = 8191
MOVES_A_FOLDER = """
const { copyFolder, removeTree } = require("./files.cjs");
const [source, destination] = process.argv.slice(1);
copyFolder(source, destination, [".git"]);
removeTree(source);
removeTree(source);
"""


@pytest.fixture
def home(tmp_path: Path) -> Path:
    (folder := tmp_path / "Zoé d'Arc").mkdir()
    return folder


def run(folder: Path, *command: str, environment: dict[str, str] | None = None) -> str:
    ended = subprocess.run(command, cwd=folder, env=environment, input=b"", capture_output=True, check=False)
    assert ended.returncode == 0, ended.stderr
    return ended.stdout.decode().strip()


@pytest.mark.skipif(not shutil.which("git"), reason="needs git")
def test_one_of_forty_private_dependencies_is_cloned_with_variables_that_cmd_keeps(home: Path) -> None:
    run(home, "git", "init", "mirror")
    run(home / "mirror", "git", "-c", "user.name=Z", "-c", "user.email=z@example.org", "commit", "--allow-empty", "-mA")
    commit = run(home / "mirror", "git", "rev-parse", "HEAD")
    objects = home / "mirror/.git/objects"
    served = {f"acme/lib{n}": ServedCopy(n, objects, {"refs/heads/main": commit}, "main") for n in range(40)}
    dependencies = GitDependencies(GitHost("https", "github.com"), frozenset(served), served)
    surroundings = Surroundings(ProjectFiles(), (), (), dependencies)
    job = LaunchSpec(AgentLaunchProfile("a", ()), "acme/app", home / "app", home, home, home, os.environ)

    job = surroundings.add_to_launch_spec(job)
    tree = WorkingTree(job.workspace, "main", Git({}, {}), PublishRules())
    tree.write_dependency_files(surroundings.served_copies, job.link.files)
    environment = job.build_environment(agent=False) | {"GIT_ALLOW_PROTOCOL": "file"}
    run(home, "git", "clone", "https://github.com/acme/lib39.git", environment=environment)

    assert run(home / "lib39", "git", "rev-parse", "HEAD") == commit
    assert not (home / "lib39/.git/objects/info/alternates").exists()
    assert len(environment["GIT_CONFIG_PARAMETERS"]) < MAX_CMD_VARIABLE_LENGTH


@pytest.mark.skipif(not shutil.which("node"), reason="needs Node")
def test_node_copies_a_folder_over_another_and_removes_it(home: Path) -> None:
    files = {"from/été/a": "new", "from/.git/HEAD": "", "to/été/a": "old", "to/b": "kept"}
    for name, text in (files | read_shipped_script("link.cjs")).items():
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).write_text(text, "utf-8")

    run(home, "node", "-e", MOVES_A_FOLDER, str(home / "from"), str(home / "to"))

    copied = {file.name: file.read_text("utf-8") for file in (home / "to").rglob("*") if file.is_file()}
    assert copied == {"a": "new", "b": "kept"}
    assert not (home / "from").exists()


@pytest.mark.parametrize("script", ["link.cjs", "move.cjs"])
def test_scripts_avoid_the_functions_of_node_that_fail_at_accents(script: str) -> None:
    text = "".join(read_shipped_script(script).values())
    assert "cpSync(" not in text
    assert "rmSync(" not in text
