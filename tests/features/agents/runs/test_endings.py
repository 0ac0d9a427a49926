"""What follows from refused content, failed signing, a repair that broke off, and a second branch."""

from copy import replace

import pytest

from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.runner_api.run_listing import Set
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, WAZAA, RunHarness, start_polling

pytestmark = pytest.mark.slow

long = pytest.mark.long
PULL = f"WAZAA#{NUMBER}"


def test_refused_changes_use_up_attempts_and_the_last_attempt_is_flagged() -> None:
    harness = RunHarness()
    for is_last in (False, False, True):
        job = harness.job()
        assert job.is_last == is_last
        assert harness.end(job, AgentAttemptEnding.REFUSED).asked == is_last
    row = harness.listing().runs[0]
    assert row.ending == "refused"


@pytest.mark.guard
def test_failed_commit_signing_pauses_the_profile_and_costs_money_but_no_attempt() -> None:
    harness = RunHarness()
    harness.limit(attempts=1, daily_attempts=1, dollars=5)
    harness.end(harness.job(), AgentAttemptEnding.SIGNING, seconds=1, dollars=2)
    assert "could not be signed" in harness.next().message
    row = harness.listing().runs[0]
    assert row.ending == "signing"

    harness.ask(Set(PROFILE, paused=False))
    assert harness.job().dollars_left == 3


@pytest.mark.parametrize("ending", ["bug", "bug-after-work"])
def test_bug_uses_up_no_attempt_and_is_listed(ending: str) -> None:
    harness = RunHarness()
    harness.limit(attempts=1, daily_attempts=1)
    job = harness.job()
    assert not harness.end(job, AgentAttemptEnding(ending)).asked
    assert harness.next().job is None
    row = harness.listing().runs[0]
    assert row.ending == ending

    harness.ask(Set(PROFILE, paused=False))
    assert harness.job().attempt == 2


def request_repair(harness: RunHarness, cause: str) -> None:
    harness.deliver(harness.job())
    if cause == "repair-requested":
        harness.comment_and_settle("anna", PULL, "/ecos repair")
    else:
        harness.act(acts.Review("tom", WAZAA, NUMBER, "No", verdict="changes_requested"))
    harness.settle()


def push_repair(harness: RunHarness, *, broke_off: bool, seen_first: bool = True) -> runs.AttemptSpec:
    job = harness.job(lasting=3_600)
    harness.wait(5_000)
    harness.act(acts.Push("anna", WAZAA, NUMBER))
    if seen_first:
        harness.settle()
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER, broke_off=broke_off)
    return job


@pytest.mark.parametrize("cause", ["changes-requested", pytest.param("repair-requested", marks=long)])
@pytest.mark.parametrize("seen_first", [True, pytest.param(False, marks=long)])
@pytest.mark.parametrize("polls", [False, pytest.param(True, marks=long)])
def test_unfinished_repair_leaves_the_request_open_for_the_next_repair(
    cause: str, *, seen_first: bool, polls: bool
) -> None:
    harness = start_polling() if polls else RunHarness()
    request_repair(harness, cause)
    assert not push_repair(harness, broke_off=True, seen_first=seen_first).is_last

    second = push_repair(harness, broke_off=False, seen_first=seen_first)
    assert (second.needs_repair, second.is_last) == ((cause,), True)
    harness.settle()
    assert harness.next().job is None
    assert harness.listing().runs[0].needs is None


@pytest.mark.guard
def test_run_waits_for_a_person_after_two_unfinished_repairs() -> None:
    harness = RunHarness()
    request_repair(harness, "repair-requested")
    push_repair(harness, broke_off=True)
    push_repair(harness, broke_off=True)
    assert harness.next().job is None
    assert harness.listing().runs[0].needs == "turns"


def test_late_seen_push_of_an_unfinished_repair_does_not_resolve_the_change_request() -> None:
    harness = RunHarness()
    request_repair(harness, "changes-requested")
    harness.end(harness.job(), AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER, broke_off=True)
    second = harness.job()
    harness.wait(5_000)  # GitHub's clock is ahead, or the pull request changed again before the poll
    harness.act_and_settle(acts.Push, "anna", PULL)
    harness.end(second, AgentAttemptEnding.STOPPED)
    assert harness.job().needs_repair == ("changes-requested",)


@long
@pytest.mark.parametrize("merged", [True, False])
@pytest.mark.parametrize("polls", [True, False])
def test_runner_recognizes_and_repairs_its_second_pull_request_after_a_merge_or_rejection(
    *, merged: bool, polls: bool
) -> None:
    harness = start_polling() if polls else RunHarness()
    harness.limit(open_pull_requests=1)
    harness.deliver(harness.job())
    if merged:
        harness.act_and_settle(acts.MergePull, "anna", PULL)
        harness.act_and_settle(acts.ReopenIssue, "anna", harness.issue)
    else:
        harness.act_and_settle(acts.CloseIssue, "anna", PULL)
        assert harness.next().job is None
        harness.settle()
        harness.comment_and_settle("anna", harness.issue, "Try again")
    job = harness.job(lasting=3_600)
    assert (job.branch, job.pull_request, job.repair_number) == (None, None, 0)
    branch = f"ecos/{job.number}-a-part-2"
    harness.act(replace(harness.build_open_pull_act(job, NUMBER + 1), head=branch))
    harness.settle()
    assert harness.beat(job).stop is None
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER + 1)

    harness.comment_and_settle("anna", f"WAZAA#{NUMBER + 1}", "/ecos repair")
    repair = harness.job()
    assert (repair.branch, repair.pull_request) == (branch, NUMBER + 1)
