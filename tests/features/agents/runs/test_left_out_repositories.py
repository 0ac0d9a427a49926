"""A batch goes on without a repository that is archived or has pull requests turned off."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import NeedKind
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.lab.sandbox import acts
from bot.work.batches import has_batch_ended
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.batch_harness import BatchHarness
from tests.features.oversight.awareness.needs_harness import read_needs, read_stage, view
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY
from tests.findings.surfaces import Surface, read_terminal

pytestmark = pytest.mark.slow

SHOP = RepoName("gerivdb", "shop-0")
CHANGES = pytest.mark.parametrize(
    ("change", "words"),
    [
        (acts.ArchiveRepository("anna", SHOP), "gerivdb/shop-0 left out, as archived"),
        (acts.SetPullRequests("anna", SHOP, enabled=False), "gerivdb/shop-0 left out, as pull requests are turned off"),
    ],
    ids=["archived", "no-pulls"],
)


def start_laptop(**more):
    """With a person's token, the policy selects no archived repository."""
    return BatchHarness(3, polls=True, policy=MERGE_ENABLED_POLICY, **more)


def act_and_wait(harness, change):
    harness.act(change)
    harness.wait(20 * MINUTE)


def do_all_work(harness):
    while job := harness.next().job:
        harness.join(job)
        harness.settle()


def list_needs_of_batch(harness):
    other_plan = harness.get_item_id(harness.issue).repo
    return [entry for entry in read_needs(harness) if not entry.item or entry.item.repo != other_plan]


def assert_rest_is_reviewed_and_merged(harness):
    assert read_stage(harness).headline == "2 of 2 ready for review"
    [review] = list_needs_of_batch(harness)
    assert (review.rule, len(review.pulls), review.unfinished_count) == (NeedKind.REVIEW, 2, 0)
    listed = harness.ask(ListMerge(harness.plan))
    assert (len(listed.pulls), listed.left_out) == (2, ())
    assert "missing" not in [row.kind for row in listed.warnings]
    shown = tuple(ShownPull(row.item, row.head, row.base, row.tester) for row in listed.pulls)
    harness.ask(RequestMerge(harness.plan, shown, without_ci=True))
    harness.wait(20 * MINUTE)
    assert read_stage(harness).condition == "merged"
    assert has_batch_ended(harness.get_item_id(harness.plan), harness.state)
    assert not list_needs_of_batch(harness)


@CHANGES
def test_repository_that_changes_before_the_approval_is_named_and_gets_no_issue(change, words):
    harness = start_laptop()
    act_and_wait(harness, change)

    assert words in harness.approve()
    assert harness.list_filed() == ["shop-1#1", "shop-2#1"]
    assert words in read_stage(harness).details


@CHANGES
@pytest.mark.parametrize(
    ("home", "has_pulls"), [("shop-0", False), ("shop-0", True), pytest.param("Vault", True, marks=pytest.mark.long)]
)
def test_rest_of_a_batch_is_done_and_merged_wherever_its_master_issue_is(change, words, home, has_pulls):
    harness = start_laptop(home=home)
    harness.approve()
    if has_pulls:
        do_all_work(harness)
    act_and_wait(harness, change)
    do_all_work(harness)

    assert words in read_stage(harness).details
    assert words in describe_entry(list_needs_of_batch(harness)[0], view(harness)).replace("\\", "")
    assert words in Visitor(harness, "anna").html(f"/review/gerivdb/{harness.plan.replace('#', '/')}")
    assert not [warning for warning in harness.warnings if "archived" in warning or "review comments" in warning]
    assert_rest_is_reviewed_and_merged(harness)


def test_terminal_names_a_repository_that_is_left_out_once():
    harness = start_laptop()
    harness.approve()
    act_and_wait(harness, acts.ArchiveRepository("anna", SHOP))
    do_all_work(harness)

    printed = read_terminal(harness)

    assert [printed[part].count("shop-0 left out") for part in (Surface.PLAN_SUMMARY, Surface.WHOLE_PLAN)] == [1, 1]


def test_issue_is_work_again_once_its_repository_is_unarchived():
    harness = start_laptop()
    harness.approve()
    act_and_wait(harness, acts.ArchiveRepository("anna", SHOP))
    assert harness.standing("shop-0#1") == "dropped"

    act_and_wait(harness, acts.UnarchiveRepository("anna", SHOP))

    assert harness.job().item == "gerivdb/shop-0#1"


def test_archived_repository_is_forgotten_once_its_plan_is_closed():
    harness = start_laptop()
    harness.approve()
    shop = harness.get_item_id("shop-0#1").repo
    act_and_wait(harness, acts.ArchiveRepository("anna", SHOP))
    assert harness.state.repositories[shop].installation

    harness.act_and_settle(acts.CloseIssue, "anna", harness.plan)
    harness.wait(20 * MINUTE)

    assert shop not in harness.state.repositories


@CHANGES
def test_merge_that_was_requested_before_the_change_takes_the_rest(change, words):
    harness = start_laptop(home="shop-0")
    harness.approve()
    do_all_work(harness)
    listed = harness.ask(ListMerge(harness.plan))
    shown = tuple(ShownPull(row.item, row.head, row.base, row.tester) for row in listed.pulls)
    harness.ask(RequestMerge(harness.plan, shown, without_ci=True))

    act_and_wait(harness, change)

    assert [harness.standing(f"shop-{number}#1") for number in (1, 2)] == ["done", "done"]
    assert (read_stage(harness).condition, read_stage(harness).details[-1]) == ("merged", words)
    assert not list_needs_of_batch(harness)
    assert not harness.ask(ListMerge(harness.plan)).is_running
