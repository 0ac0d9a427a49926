"""Reverted work comes back by a revert of its revert, and then counts as done again."""

import re

import pytest

from bot.basics.errors import UserMistake
from bot.features.agents.reverts.tools.arguments import ListRevert
from bot.lab.sandbox import acts
from bot.state.feature_tables.claims import find_closing_items
from bot.work.endings import is_done, is_dropped, is_open
from bot.work.status import build_work_for_readers
from tests.dashboard.visitor import Visitor
from tests.features.agents.reverts.harness import RevertHarness
from tests.features.pulls.merging.desk import THIRD

pytestmark = pytest.mark.slow


def read_refusal(harness, item):
    with pytest.raises(UserMistake) as refusal:
        harness.ask(ListRevert(item))
    return str(refusal.value)


def get_issue(harness, name):
    return harness.world.store.issues[harness.get_item_id(name)]


def test_plan_that_its_revert_closed_as_not_planned_is_done_once_all_its_work_is_back():
    harness = RevertHarness()
    plan = harness.get_item_id(harness.plan)
    dependent = harness.get_item_id(harness.create_issue("anna", "WAZAA", "Next", f"Depends on gerivdb/{harness.plan}"))
    revert = harness.revert_and_merge(harness.plan)
    assert get_issue(harness, harness.plan).reason == "not_planned"
    assert re.search(rf"count as done again: .*{harness.plan}", harness.tell("/ecos revert", revert))

    _, (*others, last) = harness.request_revert(revert)
    for issue in others:
        harness.merge_revert(issue)
    assert is_dropped(plan, harness.state)
    assert build_work_for_readers(harness.state, None).explain_status(dependent).reasons
    harness.merge_revert(last)

    assert all(is_done(harness.get_item_id(item), harness.state) for item in (harness.plan, *harness.issues))
    assert not build_work_for_readers(harness.state, None).explain_status(dependent).reasons
    assert harness.read_thread(harness.plan).count("counts as done again") == 1

    harness.act_and_settle(acts.ReopenIssue, "anna", harness.plan)
    assert is_open(plan, harness.state)
    harness.do(acts.CloseIssue, harness.plan, completed=False)
    harness.settle()
    assert is_dropped(plan, harness.state)


def test_restore_in_one_repository_promises_only_the_issues_that_its_merge_makes_done():
    harness = RevertHarness()
    _, reverts = harness.request_revert(harness.plan)
    for revert in reverts:
        harness.merge_revert(revert)

    for revert in reverts:
        dropped = [
            item for item in (harness.plan, *harness.issues) if is_dropped(harness.get_item_id(item), harness.state)
        ]
        promise = re.search(r"count as done again: .*", harness.tell("/ecos revert", revert))[0]
        harness.revert_and_merge(revert)

        restored = [item for item in dropped if is_done(harness.get_item_id(item), harness.state)]
        assert [item for item in dropped if item in promise] == restored
        assert (harness.plan in restored) == (revert == reverts[-1])


def test_issue_that_was_reopened_stays_open_when_its_work_comes_back():
    harness = RevertHarness()
    issue = harness.issues[2]
    revert = harness.revert_and_merge(THIRD)
    harness.act_and_settle(acts.ReopenIssue, "anna", issue)

    harness.revert_and_merge(revert)

    assert is_open(harness.get_item_id(issue), harness.state)
    assert "done again, whatever" not in harness.read_thread(issue)


def test_title_does_not_grow_and_the_printed_command_names_the_newest_revert():
    harness = RevertHarness()
    issue = harness.get_item_id(harness.issues[2])
    item = THIRD
    for title in ['Revert "Work"', 'Reapply "Work"'] * 2:
        earlier_count = len(harness.list_revert_titles())
        item = harness.revert_and_merge(item)

        assert get_issue(harness, item).title == title
        assert {issue_title.split()[0] for _, issue_title in harness.list_revert_titles()[earlier_count:]} == {
            title.split()[0]
        }
        assert is_done(issue, harness.state) == title.startswith("Reapply")
        if title.startswith("Revert"):
            assert f": `ecos revert 'gerivdb/{item}'`" in read_refusal(harness, THIRD)


@pytest.mark.guard
def test_revert_of_reverted_work_changes_nothing_and_says_what_restores_it():
    harness = RevertHarness()
    revert = harness.revert_and_merge(THIRD)
    titles = harness.list_revert_titles()

    assert f": `/ecos revert gerivdb/{revert}`" in harness.tell("/ecos revert --yes", THIRD)
    page = Visitor(harness, "anna").html(f"/revert/gerivdb/{THIRD.replace('#', '/')}")
    assert f'href="/revert/gerivdb/{revert.replace("#", "/")}"' in page
    assert "/actions/revert" not in page
    assert harness.list_revert_titles() == titles

    restoring, _ = harness.request_revert(revert)
    refusal = read_refusal(harness, THIRD)
    assert (f"comes back with the merge of {restoring}" in refusal, "Restore the work" in refusal) == (True, False)


def test_work_that_a_person_reverts_on_github_is_not_reverted_again():
    harness = RevertHarness()
    revert = harness.open_pull("WAZAA", "Undo", "Reverts #900")
    assert f"Being reverted already: {THIRD} (see {revert})" in read_refusal(harness, THIRD)

    harness.do(acts.MergePull, revert)
    harness.settle()

    assert f"`ecos revert 'gerivdb/{revert}'`" in read_refusal(harness, THIRD)
    harness.revert_and_merge(revert)
    assert is_done(harness.get_item_id(harness.issues[2]), harness.state)


def test_work_is_done_again_if_a_person_reverts_its_revert_on_github():
    harness = RevertHarness()
    _, (issue,) = harness.request_revert(THIRD)
    harness.merge_revert(issue)
    (pull,) = find_closing_items(harness.get_item_id(issue), harness.state)

    harness.do(acts.MergePull, harness.open_pull("WAZAA", "Bring it back", f"Reverts #{pull.number}"))
    harness.settle()

    assert all(is_done(harness.get_item_id(item), harness.state) for item in (THIRD, harness.issues[2]))
    assert harness.ask(ListRevert(THIRD)).pull_requests == (f"gerivdb/{THIRD}",)


@pytest.mark.parametrize("kind", ["plan", "issue"])
def test_revert_of_a_reverted_plan_or_issue_changes_nothing(kind):
    harness = RevertHarness()
    item = harness.plan if kind == "plan" else harness.issues[2]
    revert = harness.revert_and_merge(item)
    titles = harness.list_revert_titles()

    assert f": `/ecos revert gerivdb/{revert}`" in harness.tell("/ecos revert --yes", item)
    assert harness.list_revert_titles() == titles
