"""``commit-test``: the time in which the runner tests a commit of a uv project, against the same commands by hand."""

import asyncio
import shutil
import subprocess
import time
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, cast

from benchmarks.harness.report import Rows
from benchmarks.harness.size import Size
from benchmarks.push_check import REPO, LocalPulls, run_git
from bot.lab.git_hosting.repositories import plain_environment
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.connection import BotConnection
from bot.runner.folder import Folder
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.surroundings import gather_surroundings
from bot.runner.parts import RunnerParts
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.wording import explain_failed_run
from bot.runner_api.operations import SIBLINGS
from bot.runner_api.siblings import SiblingRepositories
from bot.toolchains.project_command import place_in_root

REPOSITORY = "acme/app"
SET_UP = ("uv", "sync", "--locked")
TEST = ("uv", "run", "python", "-m", "pytest", "-q")
RUNNER, BY_HAND = "runner", "clone, uv sync and pytest"
INVENTED_FILES = {
    "pyproject.toml": (
        '[project]\nname = "app"\nversion = "1.0"\nrequires-python = ">=3.11"\n[dependency-groups]\ndev = ["pytest"]\n'
    ),
    "test_app.py": "def test_sum():\n    assert sum([1, 2]) == 3\n",
}


class _AbsentBot:
    """Stands in for a bot that knows no siblings and no private dependencies."""

    async def call_or_raise_outage(self, operation: object, _request: object) -> object:
        return SiblingRepositories() if operation is SIBLINGS else ()


def run(size: Size) -> dict[str, Any]:
    if not shutil.which("uv"):
        raise SystemExit("commit-test needs uv on the PATH.")
    with TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
        folder = Path(name)
        origin = size.repository or _invent_project(folder / "origin")
        rows = asyncio.run(_measure_in_turn(folder, origin.resolve(), size.repetitions))
    return {
        "name": "commit-test",
        "ecos": rows.table([RUNNER]),
        "floor": rows.table([BY_HAND]),
        "peers": {},
        "ratios": {f"{RUNNER} to {BY_HAND}": rows.ratio(RUNNER, BY_HAND, "s")},
    }


async def _measure_in_turn(folder: Path, origin: Path, repetitions: int) -> Rows:
    branch = run_git(origin, "symbolic-ref", "--short", "HEAD")
    remote = RemoteRepository(id=REPO, clone_url=origin.as_uri(), default_branch=branch)
    profile = AgentLaunchProfile("bench", setup=place_in_root(SET_UP), test=place_in_root(TEST))
    tester = build_tester(Folder(folder / "runner").create(), remote, profile)
    commit = await tester.parts.workspaces.get_clone(remote).fetch_tip(remote, branch)
    target = CheckoutTarget("test", "work", commit, BaseCommit(REPOSITORY, remote, branch, commit))
    _test_by_hand(origin, folder / "warm-up")
    rows = Rows()
    for repetition in range(repetitions):
        rows.add(RUNNER, {"s": await _test_with_runner(tester, target)})
        rows.add(BY_HAND, {"s": _test_by_hand(origin, folder / f"clone-{repetition}")})
    return rows


def build_tester(folder: Folder, remote: RemoteRepository, profile: AgentLaunchProfile) -> CommitTester:
    pulls = cast("PullRequestClient", LocalPulls(remote))
    parts = RunnerParts(
        profile=profile,
        bot=cast("BotConnection", _AbsentBot()),
        folder=folder,
        pulls=pulls,
        workspaces=WorkspaceStore(folder.work_folder, pulls, plain_environment()),
        environment=plain_environment(),
        report=lambda _event: None,
    )
    files = folder.get_base_branch_files(REPOSITORY)
    return CommitTester(parts, files, files.log)


async def _test_with_runner(tester: CommitTester, target: CheckoutTarget) -> float:
    """Return the seconds for reading the manifests, checking out, setting up, testing and removing the checkout."""
    began = time.perf_counter()
    surroundings = await gather_surroundings(tester.parts, REPOSITORY, target.base.remote, target.commit, siblings=())
    result = await tester.run(target, surroundings)
    if not result.has_passed:
        raise SystemExit(f"{explain_failed_run(result)}\n{(result.set_up_failure or result).output}")
    return time.perf_counter() - began


def _test_by_hand(origin: Path, clone: Path) -> float:
    """Return the seconds for cloning, setting up and testing. The clone is not removed."""
    began = time.perf_counter()
    run_git(origin, "clone", "--quiet", ".", str(clone))
    for command in (SET_UP, TEST):
        subprocess.run(command, cwd=clone, capture_output=True, check=True)
    return time.perf_counter() - began


def _invent_project(folder: Path) -> Path:
    folder.mkdir()
    for name, text in INVENTED_FILES.items():
        (folder / name).write_text(text)
    subprocess.run(["uv", "lock", "--quiet"], cwd=folder, check=True)
    run_git(folder, "init", "--quiet")
    run_git(folder, "add", "--all")
    run_git(folder, "commit", "--quiet", "--message=Begin")
    return folder
