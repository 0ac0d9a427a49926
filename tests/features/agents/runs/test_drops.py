"""What dropping an issue does to its run, and whose turn it is meanwhile."""

import pytest

from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.runner_api.drops import DropIssue, ReportRevert
from bot.runner_api.jobs import OfferedProfile, TakeJob
from bot.runner_api.runs import Enroll
from tests.features.agents.claims.harness import MINUTE, build_grant
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, WAZAA, RunHarness
from tests.features.agents.runs.waits_harness import read_brief
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.slow


@pytest.mark.guard
def test_drop_by_comment_first_names_dependents_and_needs_a_person_if_no_runner_does_it():
    harness = JointHarness()
    dependent = harness.add(WEB, harness.issue)
    for _ in range(2):
        harness.settle()
        harness.join(harness.job())
    harness.comment_and_settle("anna", harness.issue, "/ecos drop")
    reply = harness.world.store.comments_on(harness.get_item_id(harness.issue))[-1].body
    assert "Nothing is dropped yet" in reply
    assert dependent.replace("#", "\\#") in reply
    assert harness.is_open(harness.issue)

    harness.comment_and_settle("anna", harness.issue, "/ecos drop --yes")
    harness.ask(Enroll("other"))
    assert harness.list_job_inputs("revert", build_grant("other"), name="other") == []
    harness.wait(MINUTE)
    assert harness.ask(ListMerge(harness.plan)).pulls == ()
    assert "ecos drop" in read_brief(harness)

    profile = OfferedProfile(name=PROFILE, works_for=EVERYBODY, kinds=("revert",))
    assert harness.ask(TakeJob(runner="laptop", profiles=(profile,))).job
    harness.wait(30_000)
    assert "ecos drop" not in read_brief(harness)

    harness.act_and_settle(acts.ReopenIssue, "anna", harness.issue)
    assert harness.list_job_inputs("revert") == []
    assert len(harness.ask(ListMerge(harness.plan)).pulls) == 2


@pytest.mark.long
def test_drop_stops_a_running_agent_and_keeps_agents_from_an_issue_that_has_not_begun():
    harness = JointHarness(polls=True)
    job = harness.job()
    later = harness.add(API)
    waiting = harness.add(WEB, later)
    harness.settle()
    harness.ask(DropIssue(harness.issue, confirm=True))
    assert harness.ask(DropIssue(later, confirm=True)).waiting_for_it == (f"gerivdb/{waiting}",)
    harness.crash_and_restart()
    harness.settle()

    assert harness.beat(job).stop
    assert harness.next(2).job is None
    assert [*map(harness.standing, (later, waiting))] == ["dropped", "blocked"]


def test_lone_pull_request_without_its_closing_line_is_left_out_closed_and_redone_after_reopening():
    harness = RunHarness()
    job = harness.job()
    harness.deliver(job)
    pull = f"WAZAA#{NUMBER}"
    harness.act(acts.EditIssue("anna", WAZAA, NUMBER, body="Work"))
    harness.act(acts.CloseIssue("anna", WAZAA, job.number, completed=False))
    harness.settle()
    assert harness.ask(ListMerge(pull)).pulls == ()
    assert "ecos drop" in read_brief(harness)

    harness.ask(DropIssue(harness.issue, confirm=True))
    harness.settle()
    assert not harness.is_open(pull)
    assert harness.ask(DropIssue(harness.issue, confirm=True)).is_dropped

    harness.act_and_settle(acts.ReopenIssue, "anna", harness.issue)
    assert harness.job().number == job.number


@pytest.mark.long
@pytest.mark.parametrize("milliseconds", [0, 3_000])
def test_reopening_before_the_next_poll_takes_the_drop_back(milliseconds):
    harness = JointHarness(polls=True)
    harness.join(harness.job())
    harness.settle()
    harness.ask(DropIssue(harness.issue, confirm=True))
    while harness.is_open(harness.issue):
        harness.wait(10)
    harness.wait(milliseconds)
    harness.act_and_settle(acts.ReopenIssue, "anna", harness.issue)

    assert len(harness.ask(ListMerge(harness.plan)).pulls) == 1


def test_report_of_an_empty_branch_closes_the_pull_request_only_with_its_last_issue():
    harness = JointHarness()
    second = harness.add(API)
    for _ in range(2):
        harness.settle()
        pull = harness.join(harness.job())
    for issue in (harness.issue, second):
        assert harness.is_open(pull)
        harness.ask(DropIssue(issue, confirm=True))
        harness.settle()
        [job] = harness.list_job_inputs("revert")
        assert harness.report_result("revert", pull, ReportRevert(job.profile, issue, "a" * 40, "empty"))
        harness.settle()
    assert not harness.is_open(pull)
