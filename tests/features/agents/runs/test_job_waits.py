"""A job that no runner takes is a person's turn: in the brief, in the merge's note, and on GitHub."""

from types import SimpleNamespace

import pytest

from bot.basics.record import replace
from bot.features.agents.runs.jobs.waits import MAX_AGE_FOR_COMMENT, JobWaitSeen, decide_job_wait
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.drops import DropIssue, FollowDrop
from bot.runner_api.jobs import OfferedProfile, TakeJob
from bot.runner_api.run_listing import List
from bot.runner_api.runs import Enroll
from bot.state.feature_tables.job_waits import JOB_WAITS
from tests.features.agents.claims.harness import MINUTE, build_grant
from tests.features.agents.runs.joint_harness import JointHarness
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, WAZAA, RunHarness
from tests.features.agents.runs.waits_harness import open_tested_pull, read_brief
from tests.features.pulls.merging.desk import build_store
from tests.features.pulls.merging.joint_runs_harness import request_merge
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.slow
PULL = f"WAZAA#{NUMBER}"


def request_merge_on_moved_base():
    harness = RunHarness(store=build_store())
    job, passed = open_tested_pull(harness)
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER, passed=passed)
    harness.act(acts.WriteFile("anna", WAZAA, "other.py", "1"))
    request_merge(harness, harness.plan)
    return harness


def list_wait_comments(harness, pull=PULL):
    comments = harness.world.store.comments_on(harness.get_item_id(pull))
    return [comment.body for comment in comments if "ecos then goes on by itself" in comment.body]


def ask_for_jobs(profile):
    return TakeJob(
        runner="far", profiles=(OfferedProfile(name=profile, works_for=EVERYBODY, kinds=("merge_test",)),), stays=False
    )


def test_merge_without_a_runner_says_so_once_everywhere_until_a_runner_comes():
    harness = request_merge_on_moved_base()
    harness.wait(MINUTE)

    listed = harness.ask(ListMerge(harness.plan))
    [comment] = list_wait_comments(harness)
    for words in (listed.request[0].note, comment, read_brief(harness)):
        assert "waits for the test of its merge, but no runner is connected" in words
    assert "--despite-checks" not in comment
    assert comment.startswith("@gerivdb As of this comment, ")
    assert not list_wait_comments(harness, harness.plan), "the person has asked on the terminal"
    assert listed.waits_for_runner
    assert not harness.ask(List()).can_go_on

    assert harness.ask(ask_for_jobs(PROFILE)).job
    harness.wait(10_000)
    assert not harness.ask(ListMerge(harness.plan)).waits_for_runner
    assert harness.ask(List()).can_go_on

    harness.crash_and_restart()
    harness.wait(10 * MINUTE)
    assert harness.ask(ListMerge(harness.plan)).waits_for_runner
    assert len(list_wait_comments(harness)) == 1

    harness.comment_and_settle("anna", harness.plan, "/ecos merge --cancel")
    harness.wait(10_000)
    assert not JOB_WAITS.of(harness.state)


def test_note_names_the_missing_grant_of_the_only_connected_runner():
    harness = request_merge_on_moved_base()
    harness.ask(Enroll("other"))

    for _ in range(12):
        answer = harness.run(harness.request(build_grant("other"), ask_for_jobs("other")))
        harness.wait(5_000)

    assert [(job.subject, job.own_obstacle) for job in answer.waiting] == [(f"gerivdb/{PULL}", "not-granted")]
    note = harness.ask(ListMerge(harness.plan)).request[0].note
    assert "the connected runner (the program that starts `other`) has a token that was made without `--jobs`" in note


def test_wait_shows_once_in_the_thread_where_the_merge_was_asked_for():
    harness = request_merge_on_moved_base()
    harness.comment_and_settle("anna", harness.plan, "/ecos merge --cancel")
    harness.comment_and_settle("anna", harness.plan, "/ecos merge")
    harness.wait(MINUTE)

    [comment] = list_wait_comments(harness, harness.plan)
    assert "no runner is connected" in comment
    assert "write in" not in comment
    assert list_wait_comments(harness)

    [(pull, wait)] = JOB_WAITS.of(harness.state).items()
    situation = SimpleNamespace(known=harness.state, now=harness.now)
    next_job = decide_job_wait(JobWaitSeen(pull, replace(wait, kind="pin")), situation)
    assert [reply.item for reply in next_job.actions] == [pull]


def test_wait_of_a_revert_shows_in_the_issue_that_was_dropped_by_a_comment():
    harness = JointHarness()
    harness.join(harness.job())
    harness.settle()
    harness.comment_and_settle("anna", harness.issue, "/ecos drop --yes")
    harness.wait(MINUTE)

    assert len(list_wait_comments(harness, harness.issue)) == 1


@pytest.mark.parametrize("downtime", [0, MAX_AGE_FOR_COMMENT])
def test_revert_without_a_runner_ends_the_wait_of_drop_and_gets_a_comment_unless_it_is_old(downtime):
    harness = JointHarness()
    pull = harness.join(harness.job())
    harness.settle()
    harness.ask(DropIssue(harness.issue, confirm=True))
    harness.wait(1_000)
    harness.now += downtime
    harness.crash_and_restart()
    harness.wait(20_000)
    assert not harness.ask(FollowDrop(harness.issue)).waits_for_runner, "runners get time to connect"

    harness.wait(20_000)

    progress = harness.ask(FollowDrop(harness.issue))
    assert (progress.stage, progress.waits_for_runner) == ("due", True)
    assert "waits for the revert" in progress.message
    assert len(list_wait_comments(harness, pull)) == (not downtime)
