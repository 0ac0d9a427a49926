"""Which of the stored commits and results the verdict on an issue is about."""

import pytest

from bot.basics.record import replace
from bot.findings.marks import enclose_verdict, find_unedited_verdict
from bot.findings.stored import has_untested_commits, list_issue_findings
from bot.record.codec import encode_document
from bot.record.proof import CommitProof, EarlierTestsCheck, EarlierTestsOutcome
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, BranchInspection, UnreportedCommit
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests
from bot.state.feature_tables.pushed_commits import (
    PUSHED_COMMITS,
    PushedCommit,
)
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.work.pulls import list_issues_worked_on
from tests.state.harness import ISSUE, OTHER_ISSUE, PULL, WEB_ISSUE, build_state

PROOF = CommitProof(EarlierTestsCheck(EarlierTestsOutcome.NOT_NEEDED))
TEXTS = {
    "proof": encode_document(PROOF).decode(),
    "flawed": encode_document(
        CommitProof(replace(PROOF.earlier_tests, ignored_failures=("test_vat",)), uncovered_folders=("web",))
    ).decode(),
    "broken off": encode_document(replace(PROOF, broke_off=True)).decode(),
}
WORK = PushedCommit(PULL, "work", tests="tests", proof="proof")
WEAKENING = replace(WORK, commit="weakening", fails_earlier_tests=True)
REPAIR = replace(WORK, commit="repair", is_repair=True)
FLAWED = replace(WEAKENING, proof="flawed")
START_OVER = replace(WORK, starts_over=True)


def deliver(*deliveries, issue=ISSUE):
    return PUSHED_COMMITS, issue, deliveries


def record_result(commit, **fields):
    return PULL_TESTS, PULL, PullTests((CommitResult(commit, "base", "coder", **fields),))


def find_commit(commit, after=ISSUE):
    return BRANCH_INSPECTIONS, PULL, BranchInspection(unreported=(UnreportedCommit(commit, (after,)),))


@pytest.mark.parametrize(
    ("rows", "cause"),
    [
        ([deliver(WORK), record_result("work")], "tests-hold"),
        ([deliver(replace(WORK, pull=WEB_ISSUE))], "no-record"),
        ([deliver(REPAIR)], "no-record"),
        ([deliver(WORK), (REMOVED_WORK, ISSUE, RemovedWork(PULL))], "no-record"),
        ([deliver(replace(WORK, tests=None))], "no-test-command"),
        ([deliver(replace(WORK, proof="erased"))], "earlier-tests-unknown"),
        ([deliver(replace(WORK, proof="broken off"))], "broke-off"),
        ([deliver(replace(WORK, proof=None, broke_off=True))], "broke-off"),
        ([deliver(WORK, replace(REPAIR, broke_off=True))], "tests-hold"),
        ([deliver(WORK), record_result("work", only_in_workspace=True)], "only-in-workspace"),
        ([deliver(WEAKENING, REPAIR)], "earlier-tests-fail"),
        ([deliver(WEAKENING, replace(REPAIR, restored_commits=("weakening",)))], "tests-hold"),
        ([deliver(WEAKENING, START_OVER)], "tests-hold"),
        ([deliver(WORK), deliver(WEAKENING, issue=OTHER_ISSUE)], "tests-hold"),
        (
            [deliver(WORK), deliver(replace(WEAKENING, repairs_whole_pull=True), START_OVER, issue=OTHER_ISSUE)],
            "earlier-tests-fail",
        ),
        ([deliver(WORK), find_commit("foreign")], "untested-commits"),
        ([deliver(WORK), find_commit("foreign"), record_result("foreign")], "untested-commits"),
        ([deliver(WORK), find_commit("foreign", after=OTHER_ISSUE)], "tests-hold"),
        ([deliver(WORK), find_commit("pin"), record_result("pin", moved_from="work")], "tests-hold"),
    ],
)
def test_verdict_is_about_the_work_that_the_pull_request_has_now(rows, cause):
    assert list_issue_findings(ISSUE, PULL, build_state(*rows), TEXTS.get)[0].kind == cause


@pytest.mark.parametrize(
    ("flag", "while_last", "after_repair"),
    [
        ("ignores_failures", ["failures-ignored"], []),
        ("lacks_work", ["unpublished-work"], []),
        ("has_uncovered_folders", ["uncovered-folders"], ["uncovered-folders"]),
    ],
)
def test_warning_about_a_commit_outlasts_its_erased_proof(flag, while_last, after_repair):
    def list_warnings(*deliveries):
        findings = list_issue_findings(ISSUE, PULL, build_state(deliver(*deliveries)), TEXTS.get)
        return [finding.kind for finding in findings if finding.kind.weight.is_warning]

    erased = replace(WORK, proof="erased", **{flag: True})

    assert list_warnings(erased) == while_last
    assert list_warnings(erased, REPAIR) == after_repair


@pytest.mark.parametrize(
    ("rows", "head", "is_untested"),
    [
        ([deliver(WORK), deliver(REPAIR, issue=OTHER_ISSUE)], "work", False),
        ([deliver(WORK)], "other", True),
        ([deliver(WORK), record_result("other")], "other", False),
        ([deliver(WORK)], "", False),
        ([deliver(replace(WORK, pull=WEB_ISSUE))], "other", False),
    ],
)
def test_head_of_a_runners_pull_request_is_untested_unless_a_runner_pushed_or_tested_it(rows, head, is_untested):
    assert has_untested_commits(PULL, head, build_state(*rows)) is is_untested


def test_verdict_in_a_description_is_found_only_for_its_issue_and_as_it_was_written():
    description = enclose_verdict(1, "Worth a look")

    assert find_unedited_verdict(description, 1)
    assert not find_unedited_verdict(description, 2)
    assert not find_unedited_verdict(description.replace("Worth a look", "No problems found"), 1)


@pytest.mark.parametrize(
    ("deliveries", "flags"),
    [
        ((WORK,), (False, False, False)),
        ((WORK, FLAWED), (True, True, True)),
        ((FLAWED, REPAIR), (True, False, True)),
        ((FLAWED, START_OVER), (False, False, False)),
        ((replace(FLAWED, pull=WEB_ISSUE, repairs_whole_pull=True),), (False, False, False)),
    ],
)
def test_weakening_and_uncovered_work_outlast_a_repair_and_ignored_failures_do_not(deliveries, flags):
    kinds = {finding.kind for finding in list_issue_findings(ISSUE, PULL, build_state(deliver(*deliveries)), TEXTS.get)}
    assert ("earlier-tests-fail" in kinds, "failures-ignored" in kinds, "uncovered-folders" in kinds) == flags


@pytest.mark.parametrize(
    ("rows", "issues"),
    [
        ([deliver(WORK)], {ISSUE}),
        ([deliver(WORK), (REMOVED_WORK, ISSUE, RemovedWork(PULL))], set()),
        ([deliver(WORK, replace(WORK, pull=OTHER_ISSUE)), (REMOVED_WORK, ISSUE, RemovedWork(OTHER_ISSUE))], set()),
    ],
    ids=["delivered", "removed", "redone and removed elsewhere"],
)
def test_issue_without_a_link_is_reviewed_where_its_last_work_is(rows, issues):
    assert list_issues_worked_on(PULL, build_state(*rows), with_inferred=False) == issues
