"""A request for changes on one issue of a joint pull request is that issue's repair."""

import pytest

from bot.record.clients import AgentAttemptEnding
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.attempts import MAX_REPAIRS
from tests.features.agents.runs.joint_harness import JointHarness, get_short_item_name

pytestmark = pytest.mark.slow


def join_three():
    harness = JointHarness(parts=3)
    for _ in harness.issues:
        pull = harness.join(harness.job())
        harness.settle()
    return harness, pull


def test_each_issue_gets_its_own_repair_in_the_order_of_the_requests():
    harness, _ = join_three()
    first, second, third = harness.issues
    harness.comment_and_settle("anna", third, "/ecos repair round it")
    harness.comment_and_settle("anna", first, "/ecos repair")
    harness.run_terminal_command("repair", f"gerivdb/{second}", "sort it")

    for issue, words in ((third, ["round it"]), (first, []), (second, ["sort it"])):
        job = harness.job()
        assert get_short_item_name(job) == issue
        assert harness.next(slot=2).job is None
        reviews = harness.call("terminal", tools.Context(issue)).get("reviews", [])
        assert [row["text"] for row in reviews if row["issue"] == job.item] == words
        assert len(reviews) == len(words)
        harness.join(job)
        harness.settle()
    assert harness.next().job is None


def test_stop_of_the_pull_request_stops_the_repair_of_any_issue_until_the_next_request():
    harness, pull = join_three()
    harness.comment_and_settle("anna", harness.issues[1], "/ecos repair sort it")
    job = harness.job()
    harness.comment_and_settle("anna", pull, "/ecos stop")
    assert harness.beat(job).stop is AgentAttemptEnding.STOPPED
    harness.end(job, AgentAttemptEnding.STOPPED)
    assert harness.next().job is None

    harness.comment_and_settle("anna", harness.issues[2], "/ecos repair round it")
    assert harness.job().item == job.item


def test_repair_and_release_in_a_stopped_plan_point_to_that_plan():
    harness = JointHarness(parts=2)
    harness.join(harness.job())
    harness.comment_and_settle("anna", harness.plan, "/ecos stop")
    advice = f"ecos release 'gerivdb/{harness.plan}'"
    comment = f"`/ecos release gerivdb/{harness.plan}`"
    waiting = harness.issues[1]

    harness.comment_and_settle("anna", harness.issue, "/ecos repair sort it")
    assert comment in harness.list_reply_texts(harness.issue)[-1]
    assert advice in harness.call("terminal", tools.Release(waiting))["message"]
    harness.comment_and_settle("anna", waiting, "/ecos stop")
    assert advice in harness.call("terminal", tools.Release(waiting))["message"]
    harness.comment_and_settle("anna", waiting, "/ecos stop")
    harness.comment_and_settle("anna", waiting, "/ecos release")
    assert comment in harness.list_reply_texts(waiting)[-1]

    harness.comment_and_settle("anna", harness.plan, "/ecos release")
    assert harness.job().needs_repair == ("repair-requested",)


def test_failed_repair_goes_on_with_its_work_before_a_later_remark_on_another_issue():
    harness, pull = join_three()
    harness.comment_and_settle("anna", pull, "/ecos repair round it")
    failed = harness.job()
    harness.comment_and_settle("anna", harness.issues[2], "/ecos repair sort it")

    harness.end(failed, AgentAttemptEnding.TESTS_FAILED)

    assert harness.job().item == failed.item


def test_repair_that_waits_for_an_answer_keeps_its_remark_while_another_issue_goes_ahead():
    harness, pull = join_three()
    harness.comment_and_settle("anna", pull, "/ecos repair round it")
    for _ in range(MAX_REPAIRS):
        failed = harness.job()
        harness.end(failed, AgentAttemptEnding.TESTS_FAILED)
    harness.comment_and_settle("anna", harness.issues[2], "/ecos repair sort it")
    other = harness.job()
    harness.join(other)
    harness.settle()

    harness.comment_and_settle("anna", get_short_item_name(failed), "Round half to even.")

    assert harness.job().item == failed.item != other.item
