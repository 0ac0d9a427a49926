"""Which commits of a run can keep the local files from it."""

from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest

from bot.record.previews import COPY_PROFILE
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.local_files import LocalFiles
from bot.runner.github.pushes import CommitAccounts
from bot.runner.local_files import supply
from bot.runner.pushes.ownership import Operator, Push
from bot.runner.pushes.unmerged import UnmergedWork


@pytest.mark.anyio
@pytest.mark.parametrize("cause", ["", "head", "base", "sibling", "copy"])
async def test_files_and_secret_variables_are_withheld_for_anothers_commit_in_head_base_or_sibling_and_for_a_copy(
    tmp_path, monkeypatch, cause
):
    async def ask_git_and_github(parts, run_head):
        return run_head[-1] == cause

    monkeypatch.setattr(supply, "_has_commits_of_others", ask_git_and_github)
    monkeypatch.setattr(supply, "_check_clones", check_clones := AsyncMock())
    steps = RepositorySteps(local_files={".env": str(tmp_path / "shop.env")})
    profile = AgentLaunchProfile(
        COPY_PROFILE if cause == "copy" else "coder", repositories={"acme/api": steps}, variables=("A_KEY",)
    )
    parts = SimpleNamespace(profile=profile, environment={"A_KEY": "madeup4471902356q"}, item="")
    siblings = [SimpleNamespace(repository="acme/core", remote=None, commit=commit) for commit in ("sibling", "own")]

    base = await supply.supply_local_files(parts, BaseCommit("acme/api", None, "main", "base"), "head", siblings)

    given = [file.path for file in base.local_files.given]
    assert (given, base.local_files.withheld_names) == (([], (".env", "$A_KEY")) if cause else ([".env"], ()))
    without_files = await supply.withhold_secret_variables(parts, base, "head", siblings)
    assert without_files.local_files == LocalFiles(withheld_variables=("A_KEY",) if cause else ())
    assert check_clones.await_count == (2 if cause else 0)


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("place", "listings", "is_withheld"),
    [
        ("branch", [[], [Push("base", "head", 1)]], False),
        ("branch", [[], [Push("base", "head", 2)]], True),
        ("branch", [[], []], True),
        ("deleted branch", [[], []], True),
        ("this machine", [[]], False),
    ],
)
async def test_commit_that_github_has_counts_as_anothers_until_it_lists_the_operators_push(
    monkeypatch, place, listings, is_withheld
):
    async def run_git(command, *arguments):
        if command == "log":
            return "head base\nme@example.com\nme@example.com\nWork\0"
        return "refs/remotes/origin/work\n" if place == "branch" else ""

    accounts = None if place == "this machine" else CommitAccounts()
    monkeypatch.setattr(supply, "fetch_commit_accounts", AsyncMock(return_value=accounts))
    monkeypatch.setattr(UnmergedWork, "fetch_pushes", fetch_pushes := AsyncMock(side_effect=listings))
    monkeypatch.setattr(supply, "_identify_operator", AsyncMock(return_value=Operator(1, {"me@example.com"})))
    monkeypatch.setattr(supply, "LISTING_PAUSES_SECONDS", (0,))
    clone = SimpleNamespace(git=run_git, read_refs=AsyncMock(return_value={}))
    workspaces = SimpleNamespace(get_clone=lambda _: clone)
    listings_before_wait = []

    def report(event):
        if "asks again for up to" in event.detail:
            listings_before_wait.append(fetch_pushes.await_count)

    parts = SimpleNamespace(workspaces=workspaces, pulls=SimpleNamespace(github=None), report=report)
    remote = SimpleNamespace(base_branch="main", default_branch="main")

    assert await supply._has_commits_of_others(parts, ("acme/api", remote, "head")) is is_withheld
    assert listings_before_wait == ([1] if len(listings) > 1 else []), "it says once that it begins to wait"


@pytest.mark.anyio
@pytest.mark.parametrize("has_push_of_others", [False, True])
async def test_clones_are_checked_for_anothers_push_also_if_the_profile_has_nothing_to_withhold(
    monkeypatch, has_push_of_others
):
    monkeypatch.setattr(supply, "check_unmerged_pushes", AsyncMock(return_value=has_push_of_others))
    monkeypatch.setattr(supply, "_check_clones", check_clones := AsyncMock())
    parts = SimpleNamespace(profile=AgentLaunchProfile("coder"), environment={})

    await supply.supply_local_files(parts, BaseCommit("acme/api", None, "main", "base"), "head")

    assert check_clones.await_count == has_push_of_others
