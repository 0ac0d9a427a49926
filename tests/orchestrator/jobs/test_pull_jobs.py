"""What a job on a pull request needs of its runner."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.orchestrator.jobs import job as types
from bot.orchestrator.jobs.job import CodeOrigin
from bot.orchestrator.jobs.pull_jobs import describe_pull_job
from bot.record.merge_tests import MergeTestRegistration
from bot.state.feature_tables.merge_tests import MERGE_TEST_REGISTRATIONS
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests
from bot.state.feature_tables.repairs import REPAIRS, RepairState
from tests.features.agents.runs.booking_harness import (
    PROFILE,
    RUNNER,
    add_pull_to_repair,
    build_account_row,
    build_attempt,
    build_run_row,
)
from tests.state.harness import API, DOCS, PULL, WEB, add_rows, build_state

DEPENDENCY = IssueId(WEB, 9)
OWN_CODE = CodeOrigin(PROFILE, False)


def build_attempt_spec(*rows, dependencies=()):
    """Describe a job on the profile's pull request, on whose issue ``helper`` has worked too."""
    accounts = (build_account_row(profile=name) for name in (PROFILE, "helper", "tester"))
    run = build_run_row(build_attempt(), replace(build_attempt(), profile="helper", slot="my-desktop-2"))
    state = add_rows(add_pull_to_repair(build_state(*accounts, run)), *rows)
    return describe_pull_job("pin", PULL, PROFILE, state, dependencies)


def build_result(profile=PROFILE, **fields):
    return CommitResult("commit", "base", profile, **{"has_wrapper": False} | fields)


def record_results(*results, pull=PULL):
    return PULL_TESTS, pull, PullTests(results)


def registration(has_wrapper, profile=PROFILE):
    return (
        MERGE_TEST_REGISTRATIONS,
        f"{profile}/{has_wrapper}",
        MergeTestRegistration(profile, (), has_wrapper=has_wrapper),
    )


def test_job_needs_all_repositories_that_the_work_uses_and_its_newest_commands():
    results = (build_result(siblings=((DOCS, "commit"),), commands_digest="old"), build_result(commands_digest="new"))

    job = build_attempt_spec(record_results(*results), dependencies=[DEPENDENCY])

    assert (job.subject, job.owners, job.repos, job.own_repos) == ("acme/api#9", (PROFILE,), {API, WEB, DOCS}, {API})
    assert job.commands == types.TestedCommands("acme/api", "new", frozenset([RUNNER, "my-desktop"]))
    assert build_attempt_spec().commands is None


@pytest.mark.parametrize(
    ("results", "rows", "code"),
    [
        ([build_result()], [registration(True)], [OWN_CODE]),
        ([build_result(has_wrapper=True), build_result()], [registration(False)], [CodeOrigin(PROFILE, True)]),
        ([build_result(is_remote=True), build_result()], [], [CodeOrigin(PROFILE, False, is_remote=True)]),
        ([build_result(has_wrapper=None)], [], [CodeOrigin(PROFILE, None)]),
        ([build_result("helper")], [registration(False, "helper")], [CodeOrigin(PROFILE, None)]),
        ([], [registration(False)], [OWN_CODE]),
        ([], [registration(False), registration(True)], [CodeOrigin(PROFILE, None)]),
        ([], [registration(False), registration(None)], [CodeOrigin(PROFILE, None)]),
        ([build_result(), build_result("helper", has_wrapper=True)], [], [OWN_CODE, CodeOrigin("helper", True)]),
        ([build_result(), build_result("helper", is_remote=True)], [], [OWN_CODE, CodeOrigin("helper", False, True)]),
        ([build_result(), build_result("tester", is_remote=True)], [], [OWN_CODE]),
        ([], [(REPAIRS, PULL, RepairState())], []),
    ],
)
def test_code_counts_as_unwrapped_only_if_all_results_or_else_all_registrations_say_so(results, rows, code):
    assert build_attempt_spec(record_results(*results), *rows).code == tuple(code)


def test_job_also_runs_the_code_of_unmerged_dependencies():
    wrapped = record_results(build_result("helper", has_wrapper=True), pull=DEPENDENCY)

    job = build_attempt_spec(record_results(build_result()), wrapped, dependencies=[DEPENDENCY])

    assert job.code == (OWN_CODE, CodeOrigin("helper", True))
