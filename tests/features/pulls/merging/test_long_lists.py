"""The list of a large merge says each thing once, and fits into the log."""

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId
from bot.cli.plans.merge import describe_merge_list
from bot.cli.plans.merge_summary import describe_shared_lines
from bot.features.pulls.merging.replies import MergeAccepted
from bot.features.pulls.merging.request.arguments import MergeList, MergeListRow
from bot.record.codec import to_bytes
from bot.record.entry import MAX_ENTRY_BYTES
from bot.state.feature_tables.merges import MERGE_REQUESTS, AnnouncedMergeTest, RequestedPull
from tests.features.pulls.merging.desk import MergeHarness


def test_shared_lines_are_printed_once_after_the_rare_ones():
    lines = {"a": ["untested", "pins"], "b": ["untested", "pins"], "c": ["fails", "pins"]}
    assert " ".join(map(str.strip, describe_shared_lines(lines))) == "c: fails Each except c: untested Each: pins"


def test_sentence_about_four_pull_requests_is_printed_once():
    rows = tuple(MergeListRow(f"web#{number}", "Share the hook", "", test="No test runs.") for number in range(4))
    merge_list = MergeList("web#9", is_on=True, is_laptop=True, pulls=rows, left_out=(), request=(), is_running=False)
    assert "".join(describe_merge_list(merge_list)).count("No test runs.") == 1


def test_decision_on_a_comment_has_room_for_three_lists_of_200_pull_requests():
    announced_test = AnnouncedMergeTest("coder", commands_digest="d" * 64)
    requested = RequestedPull(IssueId(10**9, 1_000), "a" * 40, "main", announced_test=announced_test)
    assert 3 * len(to_bytes(MergeAccepted((requested,) * 200))) < MAX_ENTRY_BYTES * 3 // 4


@pytest.mark.slow
def test_list_that_is_too_long_for_the_log_is_refused_in_a_comment_and_on_the_terminal(monkeypatch):
    monkeypatch.setattr("bot.features.pulls.merging.request.list_size.MAX_LIST_BYTES", 500)
    desk = MergeHarness()
    desk.comment_and_settle("anna", desk.plan, "/ecos merge")
    assert "too long" in desk.read_last_comment()
    with pytest.raises(UserMistake, match="too long"):
        desk.merge()
    assert not MERGE_REQUESTS.of(desk.state)
