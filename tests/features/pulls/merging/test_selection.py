"""The review page says of exactly those pull requests that they can merge which ``ecos merge`` takes."""

import pytest

from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from tests.dashboard.visitor import Visitor
from tests.features.pulls.merging.desk import FIRST, PULLS, SECOND, THIRD, MergeHarness
from tests.features.pulls.merging.merging_harness import retarget
from tests.features.pulls.merging.pages_harness import locate
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow


def add_dependency(desk, pull, needed):
    desk.edit_body("anna", pull, f"{desk.get_body(pull)}\n\nDepends on gerivdb/{needed}")


def drop_second_issue(desk):
    desk.do(acts.CloseIssue, desk.issues[1], reason="not_planned")


def depend_on_pull_outside_the_plan(desk):
    desk.act(acts.OpenPull("anna", parse_issue_name(THIRD).repo, "Other", "", 950, {"b": "1"}))
    add_dependency(desk, THIRD, "WAZAA#950")


def retarget_second_pull(desk):
    retarget(desk, SECOND)


def add_pull_of_outsider(desk):
    issue = parse_issue_name(desk.create_issue("anna", "WAZAA", "More", f"Part of {desk.plan}"))
    closes = f"Closes #{issue.number}"
    desk.act(acts.OpenPull("tom", issue.repo, "Mine", closes, 950, {"b": "1"}, fork=True))


@pytest.mark.guard
@pytest.mark.parametrize(
    ("change", "count"),
    [
        (drop_second_issue, 0),
        pytest.param(depend_on_pull_outside_the_plan, 2, marks=pytest.mark.long),
        pytest.param(retarget_second_pull, 2, marks=pytest.mark.long),
        (add_pull_of_outsider, 3),
    ],
)
def test_review_page_and_merge_take_the_same_pull_requests(change, count):
    desk = MergeHarness()
    change(desk)
    desk.settle()
    rows = Visitor(desk, "anna").json(locate("review", desk))["pull_requests"]
    free = ["{repository}#{number}".format(**row["item"]) for row in rows if not row["stopped"]]
    assert free == [row.item for row in desk.ask(ListMerge(desk.plan)).pulls if not row.will_stop]
    assert free == [f"gerivdb/{pull}" for pull in PULLS[:count]]


@pytest.mark.long
def test_pull_requests_that_wait_for_each_other_name_the_cycle_and_merge_after_a_waiver():
    desk = MergeHarness()
    add_dependency(desk, FIRST, desk.issues[1])
    desk.settle()
    notes = {row.item: row.note for row in desk.ask(ListMerge(desk.plan)).left_out}
    assert f"cycle with {SECOND}" in notes[f"gerivdb/{FIRST}"].replace("gerivdb/", "")
    assert "/ecos waive" in notes[f"gerivdb/{SECOND}"]
    assert "cycle" not in notes[f"gerivdb/{THIRD}"]
    assert "/ecos waive" in Visitor(desk, "anna").html(locate("review", desk))
    desk.comment_and_settle("anna", FIRST, "/ecos waive It can go first")
    desk.merge()
    assert desk.list_merged() == list(PULLS)
