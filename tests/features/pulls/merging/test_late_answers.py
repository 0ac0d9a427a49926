"""What a merge does when GitHub's answers are late or old."""

from dataclasses import replace

import pytest

from bot.features.oversight.awareness.needs import describe_entry
from bot.features.pulls.merging.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.endpoints import pulls
from tests.dashboard.visitor import Visitor
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.features.pulls.merging.desk import FIRST, PULLS, MergeHarness
from tests.features.pulls.merging.pages_harness import locate
from tests.replica.harness import parse_issue_name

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


def test_merge_uses_the_method_that_the_repository_allows_now():
    desk = MergeHarness()
    desk.start_checks(FIRST)
    desk.act(acts.OpenPull("anna", parse_issue_name(FIRST).repo, "Other", "", 901, {"b.py": "1"}, head="other"))
    desk.settle()
    desk.merge("DevTools#901", despite_checks=True)
    store = desk.world.store
    repo = desk.get_item_id(FIRST).repo
    only_squash = replace(store.repositories[repo], merge_methods=("squash",))
    desk.merge(FIRST)
    desk.world.store = replace(desk.world.store, repositories=desk.world.store.repositories.set(repo, only_squash))
    desk.end_status(FIRST)
    desk.settle()
    assert desk.list_merged() == ["DevTools#901", FIRST]
