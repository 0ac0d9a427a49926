"""A workflow for which an agent finds nothing to mend runs once more before a person is asked."""

import pytest

from bot.basics.vocabulary import Language
from bot.features.agents.claims.of_repairs.second_run import MAX_WAIT_FOR_SECOND_RUN
from bot.features.agents.runs.turn import TurnCause
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Ask, Done
from tests.choice import mark_long_except
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, WAZAA, RunHarness, start_polling
from tests.features.oversight.awareness.needs_harness import find_turn, read_needs, read_stage
from tests.features.pulls.ci.harness import list_reruns, read_brief

pytestmark = pytest.mark.slow

REPORT = "Already done: the job only lost its connection."
FINDINGS = ["report", "no change", "done"]


def end_build(harness, conclusion):
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", conclusion, NUMBER))
    harness.settle()


def deliver_failing_pull(harness):
    harness.deliver(harness.job())
    end_build(harness, "failure")
    return harness


def find_nothing(harness, finding, words=REPORT):
    """Let an agent take the repair, and say in the way ``finding`` that it has nothing to mend."""
    job = harness.job()
    agent = f"{PROFILE}/laptop-1"
    if finding == "no change":
        harness.end(job, AgentAttemptEnding.NO_CHANGE)
    else:
        call = Done(harness.issue, job.token) if finding == "done" else Ask(harness.issue, words, job.token)
        assert harness.call(agent, call)["ok"]
        harness.end(job, AgentAttemptEnding.ASKED)
    harness.settle()


def find_cause(harness):
    return find_turn(harness, harness.issue).cause


def count_reports(harness):
    return sum("only lost its connection" in comment.body for comment in harness.world.store.comments.values())


@pytest.fixture
def harness():
    """A bot with a token that may run workflows again, and an agent's pull request whose workflow has failed."""
    return deliver_failing_pull(start_polling())


@pytest.mark.parametrize("finding", mark_long_except(FINDINGS, "report"))
def test_workflow_that_passes_its_second_run_needs_nobody(harness, finding):
    find_nothing(harness, finding)
    assert [request.status for request in list_reruns(harness)] == [201]
    assert find_cause(harness) is TurnCause.CI
    assert harness.next().job is None
    assert read_brief(harness) == []
    assert read_stage(harness).condition == "waiting"

    end_build(harness, "success")
    assert read_stage(harness).condition == "review"
    assert find_cause(harness) is TurnCause.REVIEW
    assert count_reports(harness) == 0


@pytest.mark.parametrize(
    ("finding", "cause"),
    [("report", TurnCause.QUESTION), ("no change", TurnCause.QUESTION), ("done", TurnCause.UNREPAIRED)],
)
def test_workflow_that_fails_its_second_run_goes_to_a_person_and_runs_no_third_time(harness, finding, cause):
    find_nothing(harness, finding)
    harness.crash_and_restart()
    end_build(harness, "failure")
    if finding == "no change":
        find_nothing(harness, finding)

    assert find_cause(harness) is cause
    assert harness.next().job is None
    assert count_reports(harness) == (finding == "report")
    assert len(list_reruns(harness)) == 1


@pytest.mark.long
def test_workflow_gets_a_second_run_on_each_commit_also_at_the_last_repair(harness):
    find_nothing(harness, "report")
    end_build(harness, "failure")
    harness.comment_and_settle("anna", harness.issue, "/ecos repair Look again.")
    harness.end(harness.job(), AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER)
    harness.act_and_settle(acts.Push, "anna", f"WAZAA#{NUMBER}")
    end_build(harness, "failure")
    find_nothing(harness, "no change")

    assert len(list_reruns(harness)) == 2
    assert find_cause(harness) is TurnCause.CI


def test_app_that_may_not_run_workflows_posts_the_report_and_says_why():
    harness = deliver_failing_pull(RunHarness())
    find_nothing(harness, "report")
    harness.wait(MINUTE)
    harness.crash_and_restart()
    harness.wait(MINUTE)

    assert [request.status for request in list_reruns(harness)] == [403]
    assert (find_cause(harness), count_reports(harness)) == (TurnCause.QUESTION, 1)
    (line,) = read_brief(harness)
    assert line.startswith("`build` failed, but an agent found nothing to fix, and ecos may not run it again")
    assert "rien trouvé à corriger" in read_brief(harness, Language.FRENCH)[0]


@pytest.mark.long
def test_second_run_that_is_cancelled_goes_to_a_person_in_the_end(harness):
    find_nothing(harness, "report")
    end_build(harness, "cancelled")
    harness.wait(MAX_WAIT_FOR_SECOND_RUN)

    assert (find_cause(harness), count_reports(harness)) == (TurnCause.QUESTION, 1)
    assert len(list_reruns(harness)) == 1


@pytest.mark.long
def test_second_run_that_passes_while_the_laptop_sleeps_needs_nobody(harness):
    find_nothing(harness, "report")
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "success", NUMBER))
    harness.now += 2 * MAX_WAIT_FOR_SECOND_RUN
    harness.settle()

    assert (find_cause(harness), count_reports(harness)) == (TurnCause.REVIEW, 0)


@pytest.mark.long
def test_real_question_about_a_failed_workflow_is_posted_at_once(harness):
    find_nothing(harness, "report", "Which database should the job use?")

    assert (find_cause(harness), list_reruns(harness)) == (TurnCause.QUESTION, [])


@pytest.mark.long
def test_workflow_that_fails_during_the_repair_gets_an_agent_and_the_report_needs_nobody(harness):
    job = harness.job()
    harness.act(acts.EndWorkflow("anna", WAZAA, "lint", "failure", NUMBER))
    harness.settle()
    assert harness.call(f"{PROFILE}/laptop-1", Ask(harness.issue, REPORT, job.token))["ok"]
    harness.end(job, AgentAttemptEnding.ASKED)
    harness.settle()
    end_build(harness, "success")

    assert count_reports(harness) == 0
    assert harness.next().job


@pytest.mark.long
def test_report_is_posted_at_once_if_a_person_has_asked_for_the_repair(harness):
    harness.comment_and_settle("anna", harness.issue, "/ecos repair Rename the function too.")
    find_nothing(harness, "report")

    assert (find_cause(harness), count_reports(harness)) == (TurnCause.QUESTION, 1)


def test_workflow_is_not_run_again_on_a_commit_that_an_unseen_push_has_replaced(harness):
    job = harness.job()
    harness.act(acts.Push("anna", WAZAA, NUMBER))
    assert harness.call(f"{PROFILE}/laptop-1", Done(harness.issue, job.token))["ok"]
    harness.settle()

    assert list_reruns(harness) == []


def test_plan_is_not_called_ready_while_one_of_its_pull_requests_has_a_second_run():
    harness = start_polling(parts=2)
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    harness.deliver(harness.job())
    harness.deliver(harness.job(), NUMBER + 1)
    end_build(harness, "failure")
    find_nothing(harness, "no change")
    assert not any(entry.pulls for entry in read_needs(harness))

    end_build(harness, "success")
    assert [len(entry.pulls) for entry in read_needs(harness) if entry.pulls] == [2]
