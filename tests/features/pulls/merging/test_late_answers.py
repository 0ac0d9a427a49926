"""What a merge does when GitHub's answers are late or old."""

import asyncio
from copy import replace

import pytest

from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.pulls.merging.remote.branch_rules import list_merge_methods
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.endpoints import pulls
from bot.lab.sandbox.world import World
from tests.dashboard.visitor import Visitor
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.features.pulls.merging.desk import FIRST, PULLS, MergeHarness, build_store
from tests.features.pulls.merging.pages_harness import locate
from tests.replica.harness import START, parse_issue_name

pytestmark = pytest.mark.slow


def test_merge_says_everywhere_that_it_waits_for_github_and_goes_on_with_the_answer(monkeypatch):
    desk = MergeHarness()
    desk.comment_and_settle("anna", desk.plan, "/ecos track")
    with monkeypatch.context() as patch:
        patch.setattr(pulls, "has_just_moved", lambda *_: True)
        listed = desk.ask(ListMerge(desk.plan)).pulls[0].note
        desk.merge()
        views = {
            "list": listed,
            "terminal": desk.ask(ListMerge(desk.plan, only_request=True)).request[-1].note,
            "page": Visitor(desk, "anna").html(locate("merge", desk)),
            "brief": "\n".join(describe_entry(entry, view(desk)) for entry in read_needs(desk)),
        }
    assert [name for name, text in views.items() if "waits for GitHub to say" not in text] == []
    desk.settle()
    assert desk.list_merged() == list(PULLS)


def test_merge_method_is_one_that_the_repository_allows_now_although_its_etag_is_the_same():
    world = World(build_store())
    repo = world.store.repository_named(parse_issue_name(FIRST).repo)
    port = Port(world, signed=None, user="ghp_anna", cache={})

    async def send(call):
        return port.send(call, START)

    remote = RemoteRepository(send, 1, parse_issue_name(FIRST).repo)
    assert list_merge_methods(*asyncio.run(remote.fetch_method_limits("main"))) == ["merge", "squash", "rebase"]
    only_squash = replace(repo, merge_methods=("squash",))
    world.store = replace(world.store, repositories=world.store.repositories.set(repo.id, only_squash))
    assert list_merge_methods(*asyncio.run(remote.fetch_method_limits("main"))) == ["squash"]
