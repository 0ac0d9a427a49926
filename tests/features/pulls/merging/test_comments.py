"""``/ecos merge`` works only in a person's new comment, and covers only commits that are older than the comment."""

import pytest

from bot.basics.vocabulary import HOUR, Permission
from bot.github.own.agent_mark import render_agent_mark
from bot.lab.sandbox import acts
from bot.state.feature_tables.merges import MERGE_REQUESTS
from tests.features.pulls.merging.desk import (
    FIRST,
    MERGE_ENABLED_POLICY,
    PULLS,
    SECOND,
    THIRD,
    MergeHarness,
    build_store,
)
from tests.features.pulls.merging.merging_harness import retarget
from tests.features.upkeep.polling.harness import POLL_ROUND_MS, PollingHarness
from tests.features.upkeep.standing_back.harness import Installation, list_writers, run_together
from tests.replica.harness import parse_issue_name


@pytest.mark.parametrize("polls", [False, pytest.param(True, marks=pytest.mark.long)])
def test_merge_comment_merges_the_plans_pull_requests_in_order(polls):
    desk = MergeHarness(polls=polls)
    desk.comment("anna", desk.plan, "/ecos merge")
    desk.settle()
    desk.settle()
    assert desk.list_merged() == list(PULLS)
    assert "I merge these in order" in desk.read_thread()


def edit_into_command(desk):
    comment = desk.comment("anna", desk.plan, "Soon.")
    desk.settle()
    desk.edit_comment("anna", comment, "/ecos merge")


def ask_with_one_right(desk):
    desk.act(acts.SetRole("anna", parse_issue_name(THIRD).repo, "tom", Permission.WRITE))
    desk.comment("tom", desk.plan, "/ecos merge")


@pytest.mark.parametrize(
    "write",
    [
        edit_into_command,
        ask_with_one_right,
        lambda desk: desk.comment("anna", desk.plan, f"/ecos merge\n\n{render_agent_mark('ab')}"),
        lambda desk: desk.comment("anna", desk.plan, "/ecos merge tomorrow"),
        lambda desk: desk.comment("renobot", "WAZAA#30", "/ecos merge"),
        lambda desk: desk.comment("stranger", desk.plan, "/ecos merge"),
        lambda desk: desk.act(acts.OpenPull("anna", parse_issue_name(FIRST).repo, "New", "/ecos merge")),
    ],
    ids=["edit", "one right", "for an agent", "more words", "bot", "outsider", "description"],
)
def test_edited_malformed_or_unauthorized_merge_command_requests_no_merge(write):
    desk = MergeHarness()
    write(desk)
    desk.settle()
    assert not MERGE_REQUESTS.of(desk.state)


@pytest.mark.parametrize(
    ("change", "brings_warning"),
    [(lambda desk: desk.do(acts.Push, SECOND), False), (lambda desk: retarget(desk, SECOND), True)],
)
@pytest.mark.parametrize("after", [0, pytest.param(HOUR, marks=pytest.mark.long)])
def test_merge_comment_is_refused_after_a_later_push_or_base_change(change, brings_warning, after):
    desk = MergeHarness(polls=True)
    desk.comment("anna", desk.plan, "/ecos merge")
    desk.now += after
    change(desk)
    desk.settle()
    assert not MERGE_REQUESTS.of(desk.state)
    assert "after your comment" in desk.read_thread()
    if brings_warning:
        desk.comment_and_settle("anna", desk.plan, "/ecos merge")
        assert desk.list_merged() == []
    desk.comment("anna", desk.plan, "/ecos merge")
    desk.settle()
    assert desk.list_merged()[:2] == [FIRST, SECOND]


def test_pull_request_added_to_the_plan_after_the_merge_comment_is_not_merged():
    desk = MergeHarness(polls=True)
    desk.comment("anna", desk.plan, "/ecos merge")
    desk.now += HOUR
    desk.do(acts.EditIssue, "WAZAA#31", body=f"Part of {desk.plan}")
    desk.act(acts.OpenPull("anna", parse_issue_name(THIRD).repo, "Late", "Closes #31", 950, {"b": "1"}))
    desk.settle()
    desk.settle()
    assert desk.list_merged() == list(PULLS)


def test_merge_cancellation_written_while_ecos_slept_is_honoured():
    desk = MergeHarness(polls=True)
    desk.start_checks()
    desk.merge()
    desk.now += HOUR
    desk.comment("anna", desk.plan, "/ecos merge --cancel")
    desk.end_status()
    desk.now += HOUR
    desk.settle()
    assert desk.list_stages() == ["cancelled"] * 3


def test_restoring_a_backup_does_not_repeat_a_merge_request():
    harness, repo = (PollingHarness("anna", policy=MERGE_ENABLED_POLICY), parse_issue_name(FIRST).repo)
    harness.act(acts.OpenPull("anna", repo, "Work", "", 900, {"a.py": "1"}))
    harness.act(acts.SetStatus("anna", repo, "ci", "pending", 900))
    harness.catch_up()
    backup = harness.state.applied_index
    harness.comment("anna", FIRST, "/ecos merge")
    harness.catch_up()
    assert MERGE_REQUESTS.of(harness.state)
    harness.restore(backup, harness.own_writes)
    assert not MERGE_REQUESTS.of(harness.state)


def test_standby_installation_creates_no_merge_request():
    first = PollingHarness("anna", policy=MERGE_ENABLED_POLICY)
    first.act(acts.OpenPull("anna", parse_issue_name(FIRST).repo, "Work", "", 900, {"a.py": "1"}))
    second = Installation(first, copied=True)
    run_together(first, second)
    first.comment("anna", FIRST, "/ecos status")
    run_together(first, second, duration=2 * POLL_ROUND_MS)
    first.comment("anna", FIRST, "/ecos merge")
    run_together(first, second)
    with_request = [each for each in (first, second) if MERGE_REQUESTS.of(each.state)]
    assert len(with_request) == 1
    assert with_request == list_writers(first, second)


@pytest.mark.parametrize(("pushers", "merged"), [((), []), (("tom",), [THIRD])])
def test_owner_token_merges_only_for_users_allowed_to_push_to_the_branch(pushers, merged):
    logins = build_store().logins
    store = build_store(pushers=tuple(logins[login] for login in pushers))
    desk = MergeHarness(polls=True, store=store)
    desk.act(acts.SetRole("anna", parse_issue_name(THIRD).repo, "tom", Permission.WRITE))
    desk.do(acts.EditIssue, desk.issues[-1], body="Needs nothing.")
    desk.settle()

    desk.comment("tom", THIRD, "/ecos merge")
    desk.settle()
    desk.settle()

    assert desk.list_merged() == merged
