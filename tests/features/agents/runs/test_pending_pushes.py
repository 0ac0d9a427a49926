"""The bot completes the push of a failed attempt only if GitHub shows that very work."""

from copy import replace

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.repair_causes import list_flaw_names
from tests.features.agents.runs.joint_harness import API, JointHarness, get_short_item_name
from tests.features.agents.runs.run_harness import PROFILE, WAZAA, RunHarness

pytestmark = pytest.mark.slow


def announce_and_fail(harness, job, commit, *, broke_off=False):
    work = runs.PushedWork(branch="ecos/work", commit=commit, summary="Done.")
    harness.ask(runs.Beat(PROFILE, job.token, pushing=work, broke_off=broke_off))
    harness.end(job, AgentAttemptEnding.PUSH_FAILED)


@pytest.mark.parametrize("ending", [AgentAttemptEnding.PUSH_FAILED, AgentAttemptEnding.BUG_AFTER_WORK])
def test_issue_of_a_runner_that_announces_nothing_joins_once_github_shows_its_pull_request(ending):
    harness = JointHarness()
    dependent = harness.add(API, harness.issue)
    harness.end(job := harness.job(), ending)
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "GET", r"/pulls/\d+$", 2),))

    harness.join(job, reports=False)
    harness.settle()

    assert get_short_item_name(harness.job()) == dependent


@pytest.mark.parametrize("ending", [AgentAttemptEnding.PUSH_FAILED, AgentAttemptEnding.BUG_AFTER_WORK])
def test_repository_stops_waiting_once_github_shows_the_pull_request_of_a_failed_attempt(ending):
    harness = RunHarness()
    harness.end(job := harness.job(), ending)
    assert get_profile_account(PROFILE, harness.state).backoffs

    harness.act(harness.build_open_pull_act(job))
    harness.settle()

    assert not get_profile_account(PROFILE, harness.state).backoffs


@pytest.mark.guard
def test_pull_request_from_another_branch_does_not_complete_a_push():
    harness = RunHarness()
    announce_and_fail(harness, job := harness.job(), "a" * 40)

    harness.act(replace(harness.build_open_pull_act(job), head="by-hand"))
    harness.wait(60_000)

    assert harness.listing().runs[0].pull_request is None


@pytest.mark.guard
@pytest.mark.parametrize(("has_arrived", "broke_off"), [(True, False), (True, True), (False, False)])
def test_failed_repair_answers_its_request_only_if_it_was_finished_and_is_on_the_branch(has_arrived, broke_off):
    harness = JointHarness()
    pull = harness.get_item_id(harness.join(harness.job()))
    harness.settle()
    harness.act(acts.Comment("anna", WAZAA, pull.number, "/ecos repair Add a test."))
    harness.settle()
    job = harness.job()
    harness.join(job, reports=False)
    commit = harness.world.store.issues[pull].branch.head if has_arrived else "a" * 40
    harness.act(acts.Push("anna", WAZAA, pull.number, {"later.py": "pass"}))

    announce_and_fail(harness, job, commit, broke_off=broke_off)
    harness.settle()

    assert len(PUSHED_COMMITS.of(harness.state)[harness.get_item_id(harness.issue)]) == 1 + has_arrived
    assert bool(list_flaw_names(pull, harness.state)) == (broke_off or not has_arrived)


@pytest.mark.parametrize("has_arrived", [True, False])
def test_merge_before_the_description_names_an_issue_closes_it_only_with_its_commit(has_arrived):
    harness = JointHarness()
    pull = harness.get_item_id(harness.join(harness.job()))
    second = harness.add(API)
    harness.settle()
    job = harness.job()
    harness.act(acts.Push("anna", WAZAA, pull.number, {"second.py": "pass"}))
    announce_and_fail(harness, job, harness.world.store.issues[pull].branch.head if has_arrived else "a" * 40)

    harness.finish(acts.MergePull, API)

    assert harness.is_open(second) != has_arrived


def test_issue_is_closed_if_the_description_names_it_only_after_the_merge():
    harness = JointHarness()
    pull = harness.get_item_id(harness.join(harness.job()))
    second = harness.add(API)
    harness.settle()
    job = harness.job()
    harness.act(acts.Push("anna", WAZAA, pull.number, {"second.py": "pass"}))
    pushed = harness.world.store.issues[pull]
    announce_and_fail(harness, job, pushed.branch.head)

    harness.act(acts.MergePull("anna", WAZAA, pull.number))
    harness.act(acts.EditIssue("anna", WAZAA, pull.number, body=f"{pushed.body}\nCloses #{job.number}"))
    harness.settle()

    assert not harness.is_open(second)
