"""A trial pushes its code only to a repository that is new, or that earlier trials have filled."""

import asyncio
import os
import subprocess
from pathlib import Path
from tempfile import mkdtemp

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import RepoName
from bot.cli.trial.repository import TrialRepository
from bot.runner.git.program import Git
from bot.runner.github.remote import RemoteRepository

ENVIRONMENT = {**os.environ, "GIT_CONFIG_GLOBAL": "/dev/null"}


def run_git(folder, *arguments):
    command = ["git", "-c", "user.name=Noor", "-c", "user.email=noor@example.org", *arguments]
    return subprocess.check_output(command, cwd=folder, env=ENVIRONMENT, text=True)


def commit_file(origin, path):
    (origin / path).write_text("mine")
    run_git(origin, "add", path)
    run_git(origin, "commit", "-m", "Mine")


def begin_trial(origin, role="core"):
    remote = RemoteRepository(1, origin.as_posix(), "trunk")
    folder = Path(mkdtemp(dir=origin.parent), role)
    repository = TrialRepository(RepoName("noor", "a"), role, remote, folder, Git.from_user_environment(ENVIRONMENT))
    asyncio.run(repository.clone_and_check())
    asyncio.run(repository.push_first_code(repository.last_run + 1))


@pytest.fixture
def origin(tmp_path):
    run_git(tmp_path, "init", "--initial-branch=trunk", "origin")
    run_git(tmp_path / "origin", "config", "receive.denyCurrentBranch", "updateInstead")
    return tmp_path / "origin"


def test_empty_repository_takes_trials_until_its_role_or_code_changes(origin):
    begin_trial(origin)
    begin_trial(origin)

    assert run_git(origin, "log", "--format=%s").splitlines() == ["Begin ecos trial 2", "Begin ecos trial 1"]
    with pytest.raises(UserMistake, match="same order"):
        begin_trial(origin, "app")
    commit_file(origin, "crops.py")
    with pytest.raises(UserMistake, match=r"crops\.py that no trial wrote"):
        begin_trial(origin)


@pytest.mark.parametrize("path", ["main.py", ".gitmodules"])
def test_repository_that_ever_had_another_file_is_refused(origin, path):
    commit_file(origin, path)
    run_git(origin, "rm", path)
    commit_file(origin, "README.md")

    with pytest.raises(UserMistake, match=f"{path} that no trial wrote"):
        begin_trial(origin)


@pytest.mark.parametrize("kind", ["branch", "tag"])
def test_repository_with_another_branch_or_a_tag_is_refused(origin, kind):
    commit_file(origin, "README.md")
    run_git(origin, kind, "ecos/mine")

    with pytest.raises(UserMistake, match="branch or tag ecos/mine"):
        begin_trial(origin)
