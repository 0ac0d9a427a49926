"""The runner tests a commit in a fresh checkout with a private git dependency, and removes it, on every system."""

import asyncio
import shutil
import sys
from pathlib import Path

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.feature_list import register_features
from bot.lab.runs.lab import OWNER, PROFILE, USER, run_lab, shop
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.system.event_loop import new_event_loop

pytestmark = pytest.mark.slow

# The clone leaves git's read-only files behind, which Windows does not delete as it deletes others.
TEST = """
import pathlib, subprocess, sys
assert not pathlib.Path("ignored.txt").exists()
address = pathlib.Path("requirements.txt").read_text().partition("git+")[2].strip()
subprocess.run(["git", "clone", address, "vendor"], check=True)
assert pathlib.Path("vendor/README.md").read_text() == "# api\\n"
pathlib.Path(sys.argv[1]).write_text(str(pathlib.Path.cwd()), "utf-8")
"""
WORK = {"check.py": TEST, ".gitignore": "ignored.txt\n", "ignored.txt": ""}


async def run_attempt(folder: Path, checkout_note: Path) -> None:
    policy = {"share_code": [[f"{OWNER}/api", f"{OWNER}/web"]]}
    async with run_lab(folder, shop("api", "web", policy=policy)) as lab:
        lab.person.merges = False
        requirement = f"api @ git+{lab.stage.world.store.links.web}/{OWNER}/api.git\n"
        lab.act(acts.WriteFile(USER, RepoName(OWNER, "web"), "requirements.txt", requirement))
        lab.profiles[PROFILE]["test"] = [sys.executable, "check.py", str(checkout_note)]
        lab.scripts.set(lab.open("web", "Check the library"), Step(write=WORK))
        await lab.stage.rest()

        async with lab.runner("--once", machine="Zoé's 計画") as runner:
            await lab.until(lambda: runner.ended, runner)

        endings = [event["ending"] for event in runner.events if event["ending"]]
        assert endings == ["pull-request"], (runner.events, runner.errors.read_bytes())


@pytest.mark.skipif(shutil.which("git") is None, reason="git is not installed")
def test_tests_see_no_ignored_file_can_clone_a_private_dependency_and_leave_nothing(tmp_path):
    register_features()
    checkout_note = tmp_path / "checkout.txt"

    with asyncio.Runner(loop_factory=new_event_loop) as loop:
        loop.run(run_attempt(tmp_path, checkout_note))

    checkout = Path(checkout_note.read_text("utf-8"))
    assert ("Zoé's 計画" in checkout.parts, checkout.exists()) == (True, False)
