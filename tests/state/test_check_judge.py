"""The judge of checks expects the usual and the required ones, and lets a workflow run stand for its jobs."""

import pytest

from bot.state.check_judge import (
    CheckOutcome,
    CheckResult,
    classify_conclusion,
    clean_check_name,
    judge_checks,
    list_check_names,
    list_required_checks,
    list_usual_checks,
    may_lack_usual_check,
)


def make_check(name, outcome="passed", **more):
    return CheckResult(name, name, CheckOutcome(outcome), **more)


LINT = make_check("lint")
TESTS = make_check("tests")
SKIPPED = make_check("tests", "skipped")
SKIPPED_ON_DRAFT = make_check("tests", "skipped", on_draft=True)


@pytest.mark.parametrize(
    ("history", "expects_tests"),
    [
        ([[LINT, TESTS], [TESTS]], True),
        ([[LINT, TESTS], [LINT]], False),
        ([[SKIPPED], [TESTS]], False),
        ([[SKIPPED_ON_DRAFT], [TESTS]], True),
        ([[SKIPPED_ON_DRAFT], [make_check("tests", on_draft=True)]], False),
        ([[SKIPPED_ON_DRAFT]], False),
        ([[make_check("tests", "failed")]], True),
        ([[make_check("tests", "failed", lacks_jobs=True)]], False),
    ],
)
def test_check_is_usual_if_it_ran_on_all_recent_pulls_except_drafts_that_skip_it(history, expects_tests):
    assert ("tests" in list_check_names(list_usual_checks(history, [LINT]))) == expects_tests
    assert may_lack_usual_check(history[:1], [LINT])


def test_commit_without_any_check_expects_those_that_only_some_pulls_had():
    assert may_lack_usual_check([[]], [])
    assert list_usual_checks([[], [TESTS]], []) == [TESTS]


def test_history_is_not_read_further_once_the_commit_has_all_checks_of_one_pull():
    assert not may_lack_usual_check([[LINT]], [LINT, TESTS])


@pytest.mark.parametrize(
    ("check", "outcome"), [(TESTS, "passed"), (SKIPPED, "passed"), (SKIPPED_ON_DRAFT, "skipped"), (LINT, "missing")]
)
def test_required_check_must_come_and_may_be_skipped_except_on_a_draft(check, outcome):
    assert judge_checks([check], list_required_checks(["Tests"], [check])).outcome == outcome


@pytest.mark.parametrize(("outcome", "missing"), [("running", ()), ("passed", ("tests",))])
def test_expected_job_is_missing_only_after_the_workflows_have_ended(outcome, missing):
    report = judge_checks([make_check("CI", outcome)], [make_check("tests", is_job=True)])
    assert list_check_names(report.missing) == missing


def test_name_of_a_check_becomes_one_short_line_without_backticks():
    assert clean_check_name("a`\n\n\x1b\u202eb") == "a' b"
    assert clean_check_name("x" * 500) == "x" * 100 + "…"


@pytest.mark.parametrize(
    ("conclusions", "outcome"),
    [
        (["success", "neutral", "skipped"], "passed"),
        (["success", None], "running"),
        (["success", "pending"], "running"),
        *(
            ([word, None, "success"], "failed")
            for word in ("failure", "error", "timed_out", "startup_failure", "cancelled", "new")
        ),
    ],
)
def test_commit_has_failed_if_any_check_ended_without_passing(conclusions, outcome):
    assert judge_checks([make_check(str(word), classify_conclusion(word)) for word in conclusions]).outcome == outcome


def test_failed_job_counts_only_through_its_workflow_run():
    assert judge_checks([make_check("CI"), make_check("tests", "failed", is_job=True)]).outcome == "passed"


def test_expected_check_that_is_no_job_is_missing_while_others_run_and_a_skipped_one_is_not():
    report = judge_checks([make_check("CI", "running"), SKIPPED], [LINT, TESTS])
    assert (list_check_names(report.missing), report.skipped) == (("lint",), (SKIPPED,))
