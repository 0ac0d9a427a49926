"""A merge does not take work that a person has reverted on GitHub for done."""

import pytest

from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from tests.features.pulls.merging.desk import FIRST, SECOND, THIRD, MergeHarness
from tests.features.pulls.merging.merging_harness import list_notes
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow


def open_pull(desk, name, body):
    pull = parse_issue_name(name)
    desk.act(acts.OpenPull("anna", pull.repo, "More", body, pull.number, {f"{pull.number}.py": "1"}))
    desk.settle()


def merge_by_hand(desk, pull):
    desk.do(acts.MergePull, pull)
    desk.settle()


def revert(desk, pull):
    repo, _, number = pull.partition("#")
    open_pull(desk, f"{repo}#990", f"Reverts #{number}")
    merge_by_hand(desk, f"{repo}#990")


def list_missing(desk):
    warnings = desk.ask(ListMerge(desk.plan)).warnings
    return [row.item.removeprefix("gerivdb/") for row in warnings if "none of the pull requests" in row.note]


def test_merge_misses_a_reverted_issue_once_until_a_pull_request_does_it_again():
    desk = MergeHarness()
    issue = desk.create_issue("anna", "WAZAA", "More", f"Part of {desk.plan}")
    closes = f"Closes gerivdb/{issue}"
    open_pull(desk, "WAZAA#950", closes)
    merge_by_hand(desk, "WAZAA#950")
    assert list_missing(desk) == []

    revert(desk, "WAZAA#950")
    assert list_missing(desk) == [issue]

    open_pull(desk, "WAZAA#995", closes)
    assert list_missing(desk) == []
    assert "gerivdb/WAZAA#995" in [row.item for row in desk.ask(ListMerge(desk.plan)).pulls]


def test_merge_misses_a_reverted_pull_request_that_has_no_issue():
    desk = MergeHarness()
    open_pull(desk, "WAZAA#950", f"Part of {desk.plan}")
    merge_by_hand(desk, "WAZAA#950")

    revert(desk, "WAZAA#950")

    assert list_missing(desk) == ["WAZAA#950"]


def test_merge_takes_nothing_that_is_built_on_reverted_work_until_that_is_done_again():
    desk = MergeHarness()
    merge_by_hand(desk, FIRST)
    revert(desk, FIRST)
    assert [row.item for row in desk.ask(ListMerge(desk.plan)).pulls] == []

    open_pull(desk, "DevTools#995", f"Closes gerivdb/{desk.issues[0]}")
    desk.merge()

    assert desk.list_merged() == ["DevTools#995", SECOND, THIRD]


def test_merge_that_is_under_way_stops_when_its_library_is_reverted():
    desk = MergeHarness()
    merge_by_hand(desk, FIRST)
    desk.start_checks(SECOND)
    desk.merge()
    revert(desk, FIRST)

    desk.end_status(SECOND)
    desk.settle()

    assert desk.list_merged() == []
    assert "depends on" in list_notes(desk)[SECOND]
