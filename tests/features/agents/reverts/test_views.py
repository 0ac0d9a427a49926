"""All views say that merged work is reverted, once the last of it is out."""

from bot.features.pulls.merging.request.arguments import ListMerge
from bot.state.feature_tables.batches import BATCH_ISSUES
from tests.dashboard.visitor import Visitor
from tests.features.agents.reverts.harness import RevertHarness
from tests.features.pulls.merging.desk import THIRD


def read_page(harness, page, item):
    return Visitor(harness, "anna").html(f"/{page}/gerivdb/{item.replace('#', '/')}")


def test_plan_is_merged_until_its_last_revert_and_then_reverted_in_every_view():
    harness = RevertHarness()
    harness.tell("/ecos track")
    plan = harness.plan
    assert "/revert/" in read_page(harness, "merge", plan)
    harness.tell("/ecos revert --yes")
    *others, last = harness.list_revert_issues()
    for issue in others:
        harness.merge_revert(issue)
    assert "is merged." in read_page(harness, "review", plan)
    assert not harness.ask(ListMerge(plan)).is_reverted

    harness.merge_revert(last)

    revert_plan = harness.format_issue_name(BATCH_ISSUES.of(harness.state)[harness.get_item_id(last)].plan)
    notice = harness.read_last_comment(plan).replace("\\", "")
    assert f"(see [{revert_plan}]" in notice
    assert "reopen it with each of its issues" in notice
    assert "This plan is reverted." in read_page(harness, "review", plan)
    assert "This work is reverted." in read_page(harness, "review", THIRD)
    assert "The merged work is reverted" in read_page(harness, "masters", plan)
    merge_page = read_page(harness, "merge", plan)
    assert ("Merged, and then reverted" in merge_page, "/revert/" in merge_page) == (True, False)
    assert harness.ask(ListMerge(plan)).is_reverted
    assert "is reverted." in harness.tell("/ecos plan")
    assert "was merged, and then reverted." in harness.tell("/ecos plan", THIRD)
    for item in (plan, harness.issues[2]):
        status = harness.tell("/ecos status", item)
        assert ("reverted" in status, "not planned" in status) == (True, False), status
    assert "not planned" not in read_page(harness, "masters", plan)
