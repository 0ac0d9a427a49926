"""A repository that fails holds back only what must merge with it, and the summary names it."""

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import RepoName
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge
from bot.github.limits import MINUTE
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule
from tests.features.pulls.merging.desk import FIRST, PULLS, SECOND
from tests.features.pulls.merging.many_harness import WideHarness

pytestmark = pytest.mark.slow


def request_merge(desk):
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))


@pytest.mark.guard
def test_list_leaves_out_an_unreadable_repository_with_its_library_and_its_user():
    desk = WideHarness()
    desk.fail("/repos/")
    with pytest.raises(Outage):
        desk.list_shown()

    desk.fail("/FLUENCE/")
    library, unreadable, user = (row.note for row in desk.ask(ListMerge(desk.plan)).left_out)
    assert f"{SECOND} depends on it, and GitHub keeps failing" in library
    assert "GitHub keeps failing for its repository" in unreadable
    assert user.startswith("depends on")
    desk.merge()
    assert desk.list_merged() == desk.free
    assert SECOND in desk.read_last_comment().partition("Still open")[2]


@pytest.mark.long
@pytest.mark.parametrize("path", ["/shop-0/", "/shop-0/.*/reviews"])
def test_one_comment_merges_all_but_the_unreadable_repository(path):
    desk = WideHarness(polls=True)
    desk.fail(path)
    desk.settle()
    assert len(desk.list_shown()) == 4
    desk.comment_and_settle("anna", desk.plan, "/ecos merge")
    desk.settle()
    assert {*desk.list_merged()} == {*PULLS, "shop-1#2"}
    assert "GitHub keeps failing" in desk.read_thread()


@pytest.mark.parametrize(
    ("path", "polls"),
    [
        ("/shop-0/pulls/2/merge", False),
        ("/shop-0/", True),
        pytest.param("/shop-0/", False, marks=pytest.mark.long),
        pytest.param("/shop-0$", False, marks=pytest.mark.long),
    ],
)
def test_repository_that_begins_to_fail_during_the_merge_is_stopped_and_named(path, polls):
    desk = WideHarness(polls=polls)
    desk.start_checks(*PULLS, *desk.free)
    request_merge(desk)
    desk.fail(path)
    desk.settle()
    desk.end_status(*PULLS, *desk.free)
    desk.wait(8 * MINUTE)
    assert {*desk.list_merged()} == {*PULLS, "shop-1#2"}
    assert "GitHub keeps failing for the repository of [shop-0#2]" in desk.read_last_comment()


@pytest.mark.long
@pytest.mark.parametrize("path", ["/repos/", "/check-runs"])
def test_outage_of_all_repositories_stops_no_merge(path):
    desk = WideHarness()
    request_merge(desk)
    desk.fail(path)
    desk.wait(12 * MINUTE)
    desk.world.faults = FaultSchedule()
    desk.wait(15 * MINUTE)
    assert {*desk.list_merged()} == {*PULLS, *desk.free}


@pytest.mark.long
def test_default_branch_that_cannot_be_read_after_its_merge_holds_only_its_users():
    desk = WideHarness()
    desk.fail("/DevTools/commits$")
    request_merge(desk)
    desk.wait(20 * MINUTE)
    assert {*desk.list_merged()} == {FIRST, *desk.free}
    assert "has not shown its base branch" in desk.read_last_comment()


@pytest.mark.long
def test_failed_check_conflict_and_red_branch_get_rows_of_their_own():
    desk = WideHarness(7)
    desk.end_checks("shop-0#2", conclusion="failure")
    desk.act(acts.WriteFile("anna", RepoName("gerivdb", "shop-1"), "a.py", "2"))
    desk.start_checks("shop-6#2")
    desk.settle()
    desk.comment_and_settle("anna", desk.plan, "/ecos merge")
    desk.settle()
    desk.act(acts.EndWorkflow("anna", RepoName("gerivdb", "shop-2"), "build", "failure"))
    desk.settle()
    desk.end_status("shop-6#2")
    desk.settle()
    assert {*desk.list_merged()} == {*PULLS, *desk.free[2:]}
    red, merged, *stopped = (line for line in desk.read_last_comment().splitlines() if line.startswith("- "))
    assert "is red" in red
    assert merged.count("](") == 7
    assert [row[:12] for row in stopped] == ["- [shop-0#2]", "- [shop-1#2]"]
    assert desk.read_thread().count("ecos cannot test this merge") == 1
