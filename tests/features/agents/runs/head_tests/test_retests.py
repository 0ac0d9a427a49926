"""When a head that has a result is tested again, and what GitHub shows until then."""

import pytest

from bot.basics.vocabulary import Permission
from bot.features.agents.runs.head_tests.arguments import AskForHeadTest
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.github.writes.check_run import TESTS_CHECK_NAME
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from tests.features.agents.runs.head_tests.harness import FAILING, PULL, OwnPullHarness, report, take_job
from tests.features.agents.runs.run_harness import WAZAA
from tests.features.agents.runs.waits_harness import open_tested_pull
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY

pytestmark = pytest.mark.slow


def open_passing_pull(by="anna"):
    harness = OwnPullHarness()
    harness.add_side_branch()
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    harness.open_pull(by=by)
    report(harness, take_job(harness))
    assert harness.shown[harness.head][0] == "success"
    return harness


def test_another_base_makes_the_test_due_and_a_failure_counts_only_there():
    harness = open_passing_pull()

    harness.change_base("side")
    assert harness.shown[harness.head][0] == "pending"
    report(harness, harness.wait_with_runner(40), FAILING)
    assert harness.shown[harness.head] == ("failure", "Newly failing: test_vat")
    assert harness.ask(ListMerge(PULL)).pulls[0].will_stop

    harness.change_base("main")
    assert harness.shown[harness.head][0] == "pending"
    assert not harness.ask(ListMerge(PULL)).pulls[0].will_stop


def test_result_that_began_on_the_earlier_base_does_not_count():
    harness = OwnPullHarness()
    harness.add_side_branch()
    harness.open_pull()
    job = take_job(harness)
    harness.change_base("side")

    assert not report(harness, job)
    assert harness.shown[harness.head][0] == "pending"
    assert report(harness, harness.wait_with_runner(40))


def test_commit_of_a_runner_is_tested_again_on_another_base():
    harness = OwnPullHarness()
    harness.add_side_branch()
    job, passed = open_tested_pull(harness)
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=60, passed=passed)
    harness.wait(4_000)

    harness.change_base("side", 60)

    assert harness.shown[passed.commit][0] == "pending"
    assert harness.wait_with_runner(40)


@pytest.mark.guard
def test_another_base_runs_no_code_of_an_author_who_has_left_and_is_not_green():
    harness = open_passing_pull(by="tom")
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.READ))

    harness.change_base("side")

    assert harness.wait_with_runner(40) is None
    state, words = harness.shown[harness.head]
    assert (state, words.partition(":")[0]) == ("failure", "Not tested")


def test_asking_has_the_pull_request_tested_on_another_base_without_the_key():
    harness = OwnPullHarness(MERGE_ENABLED_POLICY)
    harness.add_side_branch()
    harness.open_pull()
    take_job(harness)
    harness.ask(AskForHeadTest(PULL))
    report(harness, take_job(harness))

    harness.change_base("side")

    assert take_job(harness) is None
    assert harness.ask(AskForHeadTest(PULL))


@pytest.mark.parametrize("command", ["/ecos plan", "/ecos merge"])
def test_check_is_not_green_while_a_conflict_is_known(command):
    harness = open_passing_pull()
    harness.act(acts.WriteFile("anna", WAZAA, "a.py", "other"))

    harness.tell(command)
    if job := take_job(harness):
        report(harness, job, outcome="conflict")
    assert harness.shown[harness.head] == ("failure", "Not tested: it has a conflict with its base branch.")

    harness.act(acts.WriteFile("anna", WAZAA, "a.py", None))
    harness.tell("/ecos plan")
    if job := harness.wait_with_runner(40):
        report(harness, job)
    assert harness.shown[harness.head][0] == "success"


@pytest.mark.parametrize("check", [TESTS_CHECK_NAME, None])
def test_rerun_has_a_failed_test_run_again(check):
    harness = OwnPullHarness()
    harness.open_pull()
    report(harness, take_job(harness), FAILING)

    harness.press_rerun(check=check)

    assert harness.shown[harness.head][0] == "pending"
    report(harness, take_job(harness))
    assert harness.shown[harness.head][0] == "success"
    assert not harness.ask(ListMerge(PULL)).pulls[0].will_stop


@pytest.mark.guard
def test_rerun_runs_no_code_of_an_author_who_has_left():
    harness = open_passing_pull(by="tom")
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.READ))

    harness.press_rerun()

    assert take_job(harness) is None


@pytest.mark.guard
def test_rerun_of_somebody_who_has_lost_their_rights_orders_nothing():
    harness = open_passing_pull()

    harness.act(acts.RerunCheck("tom", WAZAA, 70, check=TESTS_CHECK_NAME))
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.READ))
    harness.wait(4_000)

    assert take_job(harness) is None


def test_rerun_of_another_check_orders_no_test():
    harness = open_passing_pull()
    harness.tell("/ecos blocked by #31")

    harness.press_rerun(check="ecos / dependencies")

    assert take_job(harness) is None
