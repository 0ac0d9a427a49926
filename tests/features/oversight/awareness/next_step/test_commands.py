"""The command that a step names can be typed as it stands, and is found quickly."""

import re

import pytest

from bot.basics.record import replace
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from tests.features.agents.runs.head_tests.harness import PULL, WAZAA, OwnPullHarness, report, take_job
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness
from tests.features.oversight.awareness.needs_harness import read_step
from tests.features.pulls.merging.desk import FIRST, MERGE_ENABLED_POLICY, PULLS, MergeHarness

pytestmark = pytest.mark.slow


def test_comment_that_the_report_of_a_stopped_merge_names_merges_the_plan():
    desk = MergeHarness()
    desk.start_checks()
    desk.comment_and_settle("anna", desk.plan, "/ecos merge")
    desk.do(acts.Push, FIRST, {"a.py": "2"})
    desk.settle()
    [command] = re.findall(r"Next: .*\n.*`(/ecos .*?)`", desk.read_last_comment())
    desk.end_status()
    desk.settle()

    desk.comment_and_settle("anna", desk.plan, command)
    desk.wait(300_000)

    assert len(desk.list_merged()) == len(PULLS)


@pytest.mark.parametrize("has_token", [False, True])
def test_merge_that_is_off_is_offered_only_to_whoever_was_not_asked_at_the_set_up(has_token):
    desk = MergeHarness(polls=has_token, policy=replace(MERGE_ENABLED_POLICY, merge=False))

    words = read_step(desk, desk.plan).words

    assert words.startswith("Next: review the work.")
    assert ("`ecos merge" in words) == has_token


def test_list_of_a_merge_names_the_conflict_that_the_step_names():
    harness = OwnPullHarness()
    harness.open_pull()

    report(harness, take_job(harness), outcome="conflict")

    [row] = harness.ask(ListMerge(PULL)).pulls
    assert (read_step(harness, PULL).can_merge, row.will_stop, row.is_tested_again) == (False, True, True)


def test_step_at_the_end_of_a_long_chain_of_pull_requests_is_to_merge_the_first():
    desk = MergeHarness()
    numbers = range(1_000, 1_200)
    for number in numbers:
        body = f"Depends on #{number - 1}" if number > numbers[0] else ""
        desk.act(acts.OpenPull("anna", WAZAA, "Work", body, number, {f"{number}.py": "pass"}))
    desk.settle()

    step = read_step(desk, f"WAZAA#{numbers[-1]}")

    assert (step.kind, step.item) == ("merge", f"gerivdb/WAZAA#{numbers[0]}")


def open_pull(desk, number, body="", **more):
    desk.act(acts.OpenPull("anna", WAZAA, "Work", body, number, {f"{number}.py": "pass"}, **more))
    desk.settle()
    return f"WAZAA#{number}"


def test_step_of_a_plan_names_the_link_from_a_pull_request_to_dropped_work():
    harness = JointHarness()
    library = harness.issue
    user = harness.add(WEB, library)
    for _ in (library, user):
        harness.join(harness.job())
        harness.settle()

    harness.act_and_settle(acts.CloseIssue, "anna", library, False)
    harness.act_and_settle(acts.CloseIssue, "anna", harness.pulls[API])
    harness.comment_and_settle("anna", user, f"/ecos unlink {library} as depends-on")

    assert f"unlink '{harness.pulls[WEB]}' depends-on '{library}'" in read_step(harness, harness.plan).words


def test_step_in_a_cycle_says_how_to_break_it():
    desk = MergeHarness()
    first = open_pull(desk, 950)
    open_pull(desk, 951, "Depends on #950")

    desk.edit_body("anna", first, "Depends on #951")
    desk.settle()

    assert "`/ecos waive REASON`" in read_step(desk, first).words


@pytest.mark.parametrize(
    ("opening", "words"), [({"draft": True}, "Mark it as ready"), ({"base": "lower"}, "into a side branch")]
)
def test_step_says_what_sets_a_pull_request_apart(opening, words):
    desk = MergeHarness()
    open_pull(desk, 950, head="lower")

    assert words in read_step(desk, open_pull(desk, 951, **opening)).words
