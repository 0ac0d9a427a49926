"""The commit on which a merge has landed, for each method, with real git behind the simulated GitHub."""

from copy import replace
from types import SimpleNamespace

import pytest

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.landings.landing_location import locate_landing
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.lab.git_hosting.git_server import serve_git
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.state.feature_tables.landings import BranchObservation, Landing
from bot.state.model import State
from tests.lab.runs.git_harness import API
from tests.lab.sandbox.client import START, app_jwt, world_from


@pytest.mark.anyio
@pytest.mark.parametrize("method", ["merge", "squash", "rebase"])
async def test_merge_of_two_commits_lands_on_the_last_push_whether_or_not_ecos_saw_it(method, tmp_path, observer):
    world = world_from(replace(shop("api"), starts=START), observer)
    serve_git(SimpleNamespace(world=world), tmp_path)
    repo = replace(world.store.repository_named(API), merge_methods=(method,))
    world.store = replace(world.store, repositories=world.store.repositories.set(repo.id, repo))

    async def send(call):
        return Port(world, app_jwt).send(call, START)

    (installation,) = world.store.installations
    remote = RemoteRepository(send, installation, API)
    world.act(acts.WriteFile(USER, API, "first.py", "1"), START)
    earlier = await remote.fetch_branch_tip("main")
    world.act(acts.OpenPull(USER, API, "Work", "", 9, {"a.py": "1"}), START)
    world.act(acts.Push(USER, API, 9, {"b.py": "1"}), START)
    world.act(acts.WriteFile(USER, API, "second.py", "1"), START)
    pushed = await remote.fetch_branch_tip("main")
    world.act(acts.MergePull(USER, API, 9), START)

    for judged_base in (earlier, pushed):
        landing = Landing(START, 0, BranchObservation(), judged_base)
        assert (await locate_landing(IssueId(repo.id, 9), landing, remote, State())).landed_on == pushed
