"""Says what the tests of one head have given, as far as all readers of its repository may know. Pure."""

import re
from collections.abc import Iterable
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Index, IssueId
from bot.findings.finding import Finding
from bot.findings.foreign_commits import is_head_test_due, list_runner_commits, read_test_proof
from bot.findings.kinds import FindingKind
from bot.findings.stored import list_pull_findings
from bot.record.proof import BrokenFile, FileFault, NewFailures
from bot.record.text import TextLookup
from bot.state.feature_tables.branches import find_base, is_same_base
from bot.state.feature_tables.consent import find_request_wait
from bot.state.feature_tables.merge_tests import (
    MergeTest,
    MergeTestOutcome,
    find_fault_since,
    find_head_test_request,
    find_known_failure,
    has_changed_base,
    list_tests_of_head,
)
from bot.state.feature_tables.merges import MergeStage, find_merge_request
from bot.state.feature_tables.pull_tests import CommitResult, find_commit_result
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from bot.state.feature_tables.repairs import RepairReason
from bot.state.model import State

_START_OF_PATH = re.compile(r"(?<!\w)(?:[A-Za-z]:[\\/]|-\w[\\/]|[~.]*[\\/])|%(?:2f|5c)", re.IGNORECASE)
"""Matches where a path outside the repository, or an address, may begin."""
_LEADING_DOTS = re.compile(r"^(?:\.\.?/)+")
_FOLDER_OF_TEST = re.compile(r" \(in [^()]+\)$")
_START_OF_PARAMETERS = re.compile(r"(?<=\w)[\[(]| [\[({]")
"""Matches where the values of a case begin, as in ``test_a[1]`` and ``test_a (n=1)``."""
_TEST_OF_GO = re.compile(r"(?:\S+?\.|(?!\S*\.py\b))(?:Test|Fuzz|Benchmark)(?![a-z])\w*(?=/\S*$)")
"""Matches the package and the function before the name of a subtest."""
_KINDS_OF_PARTIAL_TEST = (
    FindingKind.HAD_NO_TEST,
    FindingKind.FAILURES_IGNORED,
    FindingKind.UNCOVERED_FOLDERS,
    FindingKind.UNCHECKED_FILES,
    FindingKind.ONLY_IN_WORKSPACE,
)


class HeadOutcome(StrEnum):
    PENDING = "pending"
    PASSED = "passed"
    OLD_FAILURES = "old-failures"
    CHANGED_TESTS = "changed-tests"
    """No failure is new, but perhaps only because earlier tests were removed, skipped or changed."""
    PARTLY_TESTED = "partly-tested"
    ONLY_FILES = "only-files"
    FAILED = "failed"
    BROKEN_FILES = "broken-files"
    CONFLICT = "conflict"
    FAULT = "fault"
    NO_RUNNER = "no-runner"
    NOT_ALLOWED = "not-allowed"
    ABANDONED = "abandoned"


class HeadResult(Record):
    outcome: HeadOutcome
    names: tuple[str, ...] = ()
    """The first of the tests that newly fail, or of the faults in files. A command is never named."""
    count: int = 0
    """How many there are."""


def judge_head(pull: IssueId, head: str, state: State, get_text: TextLookup) -> HeadResult:
    """Say what is known of the merge of ``head`` into the base that ``pull`` has now."""
    test_request = find_head_test_request(pull, state)
    is_due = test_request is not None and test_request.head == head and is_head_test_due(pull, state)
    fault = find_fault_since(pull, test_request.entry if test_request and is_due else Index(0), state)
    fault = fault if fault and fault.head == head else None
    if is_due and find_request_wait(pull, state):
        return HeadResult(HeadOutcome.NOT_ALLOWED)
    if is_due and not fault:
        return HeadResult(HeadOutcome.PENDING)
    test = next(iter(list_tests_of_head(pull, head, state)), None)
    if (test and test.outcome is MergeTestOutcome.CONFLICT) or _has_reported_conflict(pull, head, test, state):
        return HeadResult(HeadOutcome.CONFLICT)
    if failure := find_known_failure(pull, head, state):
        proof = read_test_proof(pull, failure, state, get_text)
        return (
            _describe_failures(proof.new_failures) if proof and proof.new_failures else HeadResult(HeadOutcome.FAILED)
        )
    result = find_commit_result(pull, head, state)
    was_tested_at_push = result is not None or head in list_runner_commits(pull, state)
    if is_due or not (test or (was_tested_at_push and not has_changed_base(pull, head, state))):
        if fault is None:
            return HeadResult(HeadOutcome.PENDING)
        return HeadResult(HeadOutcome.NO_RUNNER if fault.lacks_runner else HeadOutcome.FAULT)
    findings = list_pull_findings(pull, state, get_text, head)
    if faults := _list_file_faults(findings):
        return HeadResult(HeadOutcome.BROKEN_FILES, faults, len(faults))
    if any(finding.kind in _KINDS_OF_PARTIAL_TEST for finding in findings):
        return HeadResult(HeadOutcome.PARTLY_TESTED)
    outcome = _judge_pass(test or result)
    if outcome in (HeadOutcome.PASSED, HeadOutcome.OLD_FAILURES) and any(map(_doubts_earlier_tests, findings)):
        return HeadResult(HeadOutcome.CHANGED_TESTS)
    return HeadResult(outcome)


def is_result_pending(pull: IssueId, state: State) -> bool:
    """Return whether ``ecos / tests`` is pending on the newest commit of ``pull``."""
    test_request = find_head_test_request(pull, state)
    if test_request is None or not test_request.has_check:
        return False
    return judge_head(pull, test_request.head, state, lambda _: None).outcome is HeadOutcome.PENDING


def _has_reported_conflict(pull: IssueId, head: str, test: MergeTest | None, state: State) -> bool:
    """Return whether GitHub has reported a conflict of ``head`` with its base, after the newest ``test`` of it."""
    tested_at = test.unrequested_at if test and test.unrequested_at else 0
    repairs = (repair for repair in list_open_repair_requests(pull, state) if repair.flaw is RepairReason.CONFLICTS)
    if any(head in repair.heads and repair.at > tested_at for repair in repairs):
        return True
    merge = find_merge_request(pull, state)
    if merge is None:
        return False
    request, requested = merge
    # A stop with a note is about a test, or about another pull request.
    is_conflict = requested.stage is MergeStage.CONFLICT and requested.note is None and not requested.is_fixed
    is_newer = test is None or test.entry < request.entry or requested.recheck is not None
    return (
        is_conflict
        and is_newer
        and requested.head == head
        and is_same_base(requested.base_digest, find_base(pull, state))
    )


def _describe_failures(failures: NewFailures) -> HeadResult:
    """Return the result for ``failures``, in which all cases of one test count once."""
    tests = dict.fromkeys(map(_remove_parameters, failures.tests))
    names = dict.fromkeys(filter(None, map(cut_before_path, tests)))
    return HeadResult(HeadOutcome.FAILED, tuple(names), failures.count - len(failures.tests) + len(tests))


def _remove_parameters(name: str) -> str:
    """Return the name of a test without its parameters or subtest, which may be data from the runner's machine."""
    folder = suffix[0] if (suffix := _FOLDER_OF_TEST.search(name)) else ""
    test = name.removesuffix(folder)
    if function := _TEST_OF_GO.match(test):
        test = function[0]
    return _START_OF_PARAMETERS.split(test, maxsplit=1)[0] + folder


def _doubts_earlier_tests(finding: Finding) -> bool:
    if finding.kind is FindingKind.EARLIER_TESTS_UNKNOWN:  # Without a check, no test is known to have changed.
        return finding.commit is not None and finding.commit.check is not None
    return finding.kind in (FindingKind.EARLIER_TESTS_FAIL, FindingKind.FEWER_TESTS)


def _list_file_faults(findings: Iterable[Finding]) -> tuple[str, ...]:
    checks = (row.commit.files for row in findings if row.kind is FindingKind.BROKEN_FILES and row.commit)
    return tuple(dict.fromkeys(_name_file_fault(file) for check in checks if check for file in check.broken))


def _name_file_fault(file: BrokenFile) -> str:
    """Name the place of a fault, and the target of a dead link, unless that may be a path outside the repository."""
    place = f"{file.path}:{file.line}" if file.line else file.path
    if file.fault in (FileFault.GAINED_BYTE_ORDER_MARK, FileFault.LOST_BYTE_ORDER_MARK):
        return f"{place}: BOM"  # Nobody can see this fault in its line.
    is_shown = file.fault is FileFault.DEAD_LINK and not _START_OF_PATH.search(_LEADING_DOTS.sub("", file.detail))
    return f"{place}: {file.detail}" if is_shown and file.detail else place


def _judge_pass(passed: MergeTest | CommitResult | None) -> HeadOutcome:
    if passed is None or (isinstance(passed, MergeTest) and passed.outcome is MergeTestOutcome.NO_COMMAND):
        return HeadOutcome.ONLY_FILES
    if passed.unchecked_commands or (isinstance(passed, MergeTest) and passed.gap):
        return HeadOutcome.PARTLY_TESTED
    return HeadOutcome.OLD_FAILURES if passed.has_old_failures else HeadOutcome.PASSED


def cut_before_path(name: str) -> str:
    """Return the name of a test up to the first path in it. Nothing tells where a path with spaces ends."""
    start = _START_OF_PATH.search(name)
    if start is None:
        return name
    return f"{name[: start.start()]}…" if name[: start.start()].strip() else ""
