"""``ecos checkout`` works with the paths of every system."""

import asyncio
import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.feature_list import register_features
from bot.lab.runs.lab import OWNER, USER, run_lab, shop
from bot.lab.sandbox import acts
from bot.runner.agents.profiles import locate_accepted_tests
from bot.runner.plan_checkout.folder import choose_default_folder, open_plan_folder
from bot.runner.plan_checkout.git_settings import restore_git_settings
from bot.system.event_loop import new_event_loop
from tests.systems.conftest import IS_WINE

FOLDER_NAME = "Zoé's 計画"
BUILD = "import os; os.makedirs('built files', exist_ok=True); open('built files/é', 'w').close()"


def test_clones_get_names_that_the_system_allows_and_their_folder_is_found_again(tmp_path):
    repositories = ["acme/aux", "acme/etc.", "acme/Lib", "other/lib"]
    with open_plan_folder(tmp_path / FOLDER_NAME, "acme/aux#1") as folder:
        names = [folder.register_clone(*row, repositories).name for row in enumerate(repositories)]
        for name in names:
            (folder.path / name).mkdir()
        folder.replace_link_files({".cargo/config.toml": "paths = []\n"})
        folder.replace_link_files({})

    assert set(names) <= {entry.name for entry in folder.path.iterdir()}
    assert not (folder.path / ".cargo/config.toml").exists()
    assert choose_default_folder("acme/aux#1", folder.path / names[0]) == folder.path


async def check_out_with_set_up(home: Path) -> None:
    names = ("XDG_STATE_HOME", "XDG_CONFIG_HOME", "APPDATA", "LOCALAPPDATA")
    variables = dict.fromkeys(names, str(home))
    accepted = locate_accepted_tests(variables)
    accepted.parent.mkdir(parents=True)
    accepted.write_text(json.dumps({f"{OWNER}/api": {"setup": [sys.executable, "build.py"]}}), "utf-8")
    async with run_lab(home / "lab", shop("api")) as lab:
        lab.person.merges = False
        lab.act(acts.OpenPull(USER, RepoName(OWNER, "api"), "Build", files={"build.py": BUILD}))
        await lab.stage.rest()
        async with lab.command("checkout", "api#1", str(home / FOLDER_NAME), "--yes", variables=variables) as command:
            code, output = await command
        assert code == 0, output


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("git") is None, reason="git is not installed")
def test_clone_in_an_unusual_folder_is_set_up_and_stays_clean(tmp_path):
    register_features()

    with asyncio.Runner(loop_factory=new_event_loop) as loop:
        loop.run(check_out_with_set_up(tmp_path))

    clone = tmp_path / FOLDER_NAME / "api"
    assert (clone / "built files/é").exists()
    assert subprocess.check_output(["git", "status", "--porcelain"], cwd=clone) == b""


@pytest.mark.skipif(IS_WINE, reason="Wine cannot make a junction")
@pytest.mark.parametrize("name", ["hooks", "modules"])
def test_link_or_junction_that_a_set_up_leaves_for_git_is_removed_without_its_target(tmp_path, name):
    link = tmp_path / "clone/.git" / name
    link.parent.mkdir(parents=True)
    target = tmp_path / "target"
    target.mkdir()
    (target / "pre-commit").touch()

    with restore_git_settings([tmp_path / "clone"]):
        if sys.platform == "win32":
            subprocess.run(["cmd", "/c", "mklink", "/J", link, target], check=True)
        else:
            link.symlink_to(target)

    assert not link.exists()
    assert (target / "pre-commit").exists()
