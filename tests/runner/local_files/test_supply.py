"""Which commits of a run can keep the local files from it."""

from types import SimpleNamespace

import pytest

from bot.record.looks import COPY_PROFILE
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.local_files import supply


@pytest.mark.anyio
@pytest.mark.parametrize("cause", ["", "head", "base", "sibling", "copy"])
async def test_files_are_withheld_for_anothers_commit_in_head_base_or_sibling_and_for_a_copy(
    tmp_path, monkeypatch, cause
):
    async def ask_git_and_github(parts, repository, remote, head):
        return head == cause

    monkeypatch.setattr(supply, "_has_commits_of_others", ask_git_and_github)
    steps = RepositorySteps(local_files={".env": str(tmp_path / "shop.env")})
    profile = AgentLaunchProfile(COPY_PROFILE if cause == "copy" else "coder", repositories={"acme/api": steps})
    parts = SimpleNamespace(profile=profile, environment={})
    siblings = [SimpleNamespace(repository="acme/core", remote=None, commit=commit) for commit in ("sibling", "own")]

    base = await supply.supply_local_files(parts, BaseCommit("acme/api", None, "main", "base"), "head", siblings)

    given = [file.path for file in base.local_files.given]
    assert (given, base.local_files.withheld) == (([], (".env",)) if cause else ([".env"], ()))
