"""One whole attempt of ``ecos run`` with real git, on every system. ``tests/runner/`` has the rest."""

import asyncio
import shutil
from pathlib import Path

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.feature_list import register_features
from bot.lab.runs.lab import OWNER, USER, run_lab, shop
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.lab.sandbox.shapes.pull import branch_of
from bot.system.event_loop import new_event_loop

pytestmark = pytest.mark.slow

SETTINGS = "[user]\nname = Zoé\nemail = zoe@example.org\n[core]\nautocrlf = true\n"
WORK = {"list.txt": "a\r\nB\r\n", "docs/mes idées.md": "計画\r\n", "__pycache__/list.pyc": "cache"}


async def check_attempt(folder: Path, settings: Path) -> None:
    async with run_lab(folder, shop("api", default_branch="trunk")) as lab:
        lab.person.merges = False
        base = lab.act(acts.WriteFile(USER, RepoName(OWNER, "api"), "list.txt", "a\nb\n")).content
        issue = lab.open("api", "Déployer la liste")
        lab.scripts.set(issue, Step(write=WORK, commit="Déplier la liste"))
        await lab.stage.rest()

        async with lab.runner("--once", machine="Zoé's 計画", GIT_CONFIG_GLOBAL=str(settings)) as runner:
            await lab.until(lambda: runner.ended, runner)

        assert runner.process.returncode == 0, (runner.events, runner.errors.read_bytes())
        assert [event["ending"] for event in runner.events if event["ending"]] == ["pull-request"]
        assert [*lab.folder.rglob("work/*/w1")] == []
        (pull,) = lab.pulls()[issue]
        commit = lab.stage.world.store.commits[branch_of(pull).head]
        assert (branch_of(pull).into, commit.parent) == ("trunk", base)
        assert dict(commit.files) == {
            "README.md": b"# api\n",
            "list.txt": b"a\nB\n",
            "docs/mes idées.md": "計画\n".encode(),
        }
        signature = lab.git.git.run(commit.repo, "log", "-1", "--format=%an: %s", commit.sha)
        assert signature.decode().strip() == "Zoé: Déplier la liste"


@pytest.mark.skipif(shutil.which("git") is None, reason="git is not installed")
def test_ecos_run_pushes_one_commit_using_git_user_name_and_autocrlf_setting(tmp_path: Path) -> None:
    register_features()
    settings = tmp_path / "gitconfig"
    settings.write_text(SETTINGS, "utf-8")

    with asyncio.Runner(loop_factory=new_event_loop) as loop:
        loop.run(check_attempt(tmp_path, settings))
