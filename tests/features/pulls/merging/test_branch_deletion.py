"""ecos deletes a runner's own branch once it is merged, and no other."""

import asyncio

import pytest

from bot.basics.vocabulary import ItemState, RepoName
from bot.features.pulls.merging.branch_deletion import DeleteMergedBranch, delete_merged_branches
from bot.github.writes.task import TimedOutcome, WritePostponed, WriteTask
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.record.inbound import ItemPollDue
from bot.record.policy import Policy
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit
from tests.features.pulls.merging.canned_harness import HEAD, NEW, TIP, CannedDesk, format_time, show_branch, show_pull
from tests.features.pulls.merging.judge_harness import ISSUE, LIB, NOW, list_rows

BRANCH = "ecos/5-work"
PULL, TIP_PATH, COMMITS = "lib/pulls/9", "lib/branches/ecos%2F5-work", "lib/pulls/9/commits"
DELETION = {"repository": "R_1", "name": f"refs/heads/{BRANCH}", "commit": HEAD}


def show_merged(branch=BRANCH, repo=LIB.repo, **fields):
    head = {"sha": HEAD, "ref": branch, "repo": {"id": repo, "node_id": "R_1"}}
    return show_pull(**{"state": "closed", "merged_at": format_time(NOW), **fields}) | {"head": head}


def show_commits(sha, message="Work"):
    return [{"sha": sha, "commit": {"message": message}}]


def make_desk(answers=(), *, is_on=True, is_by_runner=True):
    usual = {PULL: show_merged(), TIP_PATH: show_branch(HEAD), COMMITS: show_commits(HEAD), "/graphql": {"data": {}}}
    desk = CannedDesk(answers=usual | dict(answers))
    desk.state.policy = Policy(delete_branches=is_on)
    if is_by_runner:
        desk.put(PUSHED_COMMITS, ISSUE, (PushedCommit(LIB, HEAD),))
    return desk


def write(desk):
    """Perform the deletion, and return its result with the variables of each mutation."""

    async def send(call):
        return TimedOutcome(await desk.send(call), desk.now)

    action = DeleteMergedBranch(LIB)
    task = DeleteMergedBranch.define_write().render(
        WriteTask("id", action, RepoName("acme", "lib"), 1, 99, 1, send=send), action, desk.audience
    )
    result = DeleteMergedBranch.define_write().skip_if_unneeded(task, desk.state) or asyncio.run(
        DeleteMergedBranch.define_write().perform(task)
    )
    return result, [call.body["variables"] for call in desk.calls if call.method != "GET"]


OTHER_PULL = [show_pull() | {"number": 10}]
BRANCHES = {
    "merged": ({}, True),
    "rebased by a person": ({COMMITS: show_commits(TIP, "Work\n\nEcos-Issue: 5")}, True),
    "its own pull request is still listed": ({"lib/pulls": [show_pull()]}, True),
    "not merged": ({PULL: show_merged(merged_at=None)}, False),
    "named by a person": ({PULL: show_merged("work"), "lib/branches/work": show_branch(HEAD)}, False),
    "begun by a person": ({COMMITS: show_commits(TIP)}, False),
    "commits unknown": ({COMMITS: 404}, False),
    "in a fork": ({PULL: show_merged(repo=77)}, False),
    "later commit": ({TIP_PATH: show_branch(NEW)}, False),
    "gone already": ({TIP_PATH: 404}, False),
    "head of another pull request": ({"lib/pulls": (OTHER_PULL, [])}, False),
    "base of another pull request": ({"lib/pulls": ([], OTHER_PULL)}, False),
}


@pytest.mark.parametrize(("answers", "is_deleted"), **list_rows(BRANCHES))
def test_branch_is_deleted_only_if_a_runner_made_it_and_nothing_needs_it(answers, is_deleted):
    assert write(make_desk(answers))[1] == ([DELETION] if is_deleted else [])


@pytest.mark.parametrize("path", [PULL, TIP_PATH, COMMITS, "lib/pulls"])
def test_deletion_waits_while_a_read_fails(path):
    result, mutations = write(make_desk({path: 502}))
    assert (type(result), mutations) == (WritePostponed, [])


def test_deletion_that_is_due_ends_when_the_key_is_turned_off():
    assert write(make_desk(is_on=False))[1] == []


@pytest.mark.parametrize(
    ("options", "before", "after", "is_due"),
    [
        ({}, ItemState.OPEN, ItemState.MERGED, True),
        ({}, ItemState.OPEN, ItemState.CLOSED, False),
        ({}, ItemState.MERGED, ItemState.MERGED, False),
        ({"is_on": False}, ItemState.OPEN, ItemState.MERGED, False),
        ({"is_by_runner": False}, ItemState.OPEN, ItemState.MERGED, False),
    ],
)
def test_only_a_new_merge_of_a_runners_work_starts_a_deletion(options, before, after, is_due):
    desks = make_desk(**options), make_desk(**options)
    for desk, item_state in zip(desks, (before, after), strict=True):
        desk.observe(LIB, item_state)
    changes = DecisionChanges(desks[0].state, desks[1].state, None, frozenset([LIB]), (), ())

    assert [*delete_merged_branches(ItemPollDue(LIB), None, changes)] == ([DeleteMergedBranch(LIB)] if is_due else [])
