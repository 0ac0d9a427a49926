"""Reads the findings about commits, and what they are made from, from the state and the stored texts."""

import json
from collections.abc import Iterator, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.findings.finding import Finding
from bot.findings.foreign_commits import (
    KINDS_THAT_STOP_ONCE,
    add_tests_of_merge,
    find_test_outlook,
    list_heads_with_same_diff,
    list_runner_commits,
    read_test_proof,
)
from bot.findings.judged_commit import JudgedCommit
from bot.findings.kinds import FindingKind
from bot.findings.of_commits import list_commit_findings, needs_no_tests
from bot.record.codec import decode_document
from bot.record.plain import from_plain
from bot.record.proof import BaseComparison, CommitProof, ReviewObjection
from bot.record.text import TextLookup
from bot.state.feature_tables.branch_inspections import get_branch_inspection
from bot.state.feature_tables.merge_tests import (
    MergeTestOutcome,
    find_test_with_proof,
    list_finished_tests,
    list_tests_of_head,
)
from bot.state.feature_tables.plan_reviews import PlanReview
from bot.state.feature_tables.pull_tests import find_commit_result
from bot.state.feature_tables.pushed_commits import (
    PUSHED_COMMITS,
    PushedCommit,
    list_commits_pushed_to_pull,
    list_leftover_repairs,
    list_standing_commits,
    map_weakening_commits,
)
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.work.pulls import list_issues_worked_on

KINDS_WITHOUT_TEST = (FindingKind.NO_RECORD, FindingKind.UNTESTED_COMMITS)
"""The findings that a test of the pull request's head would replace."""


def list_pull_findings(pull: IssueId, state: State, get_text: TextLookup, head: str | None = None) -> list[Finding]:
    """List the findings about the work on all issues of ``pull``, or about the pull request itself if it has none."""
    issues = _list_judged_issues(pull, state)
    return [finding for issue in issues for finding in list_issue_findings(issue, pull, state, get_text, head)]


def _list_judged_issues(pull: IssueId, state: State) -> list[IssueId]:
    return sorted(list_issues_worked_on(pull, state, with_inferred=True)) or [pull]


def is_exempt_from_tests(pull: IssueId, head: str, state: State, get_text: TextLookup) -> bool:
    """Return whether ``pull`` is known to change only documents at ``head``, and lacks no test that it could have."""
    works = (list_judged_commits(issue, pull, state, get_text, head) for issue in _list_judged_issues(pull, state))
    return not has_untested_commits(pull, head, state) and all(
        needs_no_tests(commits) and not any(row.precedes_foreign_commit for row in commits) for commits in works
    )


def list_issue_findings(
    issue: IssueId, pull: IssueId, state: State, get_text: TextLookup, head: str | None = None
) -> list[Finding]:
    """List the findings about the work on ``issue`` in ``pull``, the most doubtful first.

    A pull request without an issue is its own ``issue``. ``head`` is the newest commit of ``pull``, if the caller knows
    it better than the state does.
    """
    head = state.head_commits.get(pull, "") if head is None else head
    commits = list_judged_commits(issue, pull, state, get_text, head)
    findings = list_commit_findings(commits, has_untested_commits=has_untested_commits(pull, head, state))
    kinds = {finding.kind for finding in findings}
    without_proof = _list_warnings_of_erased_proofs(list_standing_commits(issue, pull, state), get_text)
    findings += (finding for finding in without_proof if finding.kind not in kinds)
    findings.sort(key=lambda finding: finding.kind.weight.verdict.rank)
    # A command about an issue finds its pull request only in the same repository.
    target = issue if issue.repo == pull.repo and not is_persons_pull(pull, state) else pull
    return [
        replace(_add_state_of_test(finding, pull, head, state), item=pull, issue=issue, act_on=(target,))
        for finding in findings
    ]


def drop_outdated_objections(findings: Sequence[Finding], pull: IssueId, head: str, state: State) -> list[Finding]:
    """Return the ``findings`` about ``pull`` without the reviewer's objections to work that has changed since."""
    outdated_issues = {finding.issue for finding in findings if finding.kind is FindingKind.REVIEW_OUTDATED}
    # A person's push makes a review outdated in that list only once it is tested.
    has_later_push = has_untested_commits(pull, head, state)
    return [
        finding
        for finding in findings
        if not (finding.kind is FindingKind.REVIEWER_OBJECTS and (has_later_push or finding.issue in outdated_issues))
    ]


def _add_state_of_test(finding: Finding, pull: IssueId, head: str, state: State) -> Finding:
    if finding.kind in KINDS_WITHOUT_TEST:
        outlook = find_test_outlook(pull, head, state)
        name = str(get_issue_ref(state, pull))
        return replace(finding, test_outlook=outlook, pull_name=name, is_sandbox=state.is_sandbox)
    # The same commit can have other doubts on another base.
    if finding.kind in KINDS_THAT_STOP_ONCE and (test := find_test_with_proof(pull, head, state)):
        return replace(finding, version=" ".join(test.doubts))
    return finding


def _list_warnings_of_erased_proofs(pushed_commits: Sequence[PushedCommit], get_text: TextLookup) -> Iterator[Finding]:
    """Yield the warnings that the log still tells of those ``pushed_commits`` whose evidence is erased."""
    erased = [row for row in pushed_commits if row.proof and get_text(row.proof) is None]
    if any(row.has_uncovered_folders for row in erased):
        yield Finding(FindingKind.UNCOVERED_FOLDERS, name_count=1)
    if not erased or erased[-1] is not pushed_commits[-1]:
        return
    if erased[-1].ignores_failures:
        yield Finding(FindingKind.FAILURES_IGNORED)
    if erased[-1].lacks_work:
        yield Finding(FindingKind.UNPUBLISHED_WORK)


def read_plan_objections(review: PlanReview, get_text: TextLookup) -> tuple[ReviewObjection, ...] | None:
    """Return what the reviewer of a plan objects to, or ``None`` if that was erased."""
    text = get_text(review.findings) if review.findings else "[]"
    return None if text is None else from_plain(tuple[ReviewObjection, ...], json.loads(text))


def read_proof(pushed: PushedCommit, get_text: TextLookup) -> CommitProof | None:
    """Return the proof of ``pushed``, or ``None`` if its runner sent none, or it was erased."""
    text = get_text(pushed.proof) if pushed.proof else None
    return decode_document(CommitProof, text.encode()) if text else None


def read_pull_proofs(pull: IssueId, state: State, get_text: TextLookup) -> dict[str, CommitProof]:
    """Return the proofs of the commits that runners pushed to ``pull``, by commit."""
    return {
        pushed.commit: proof
        for _, pushed in list_commits_pushed_to_pull(pull, state)
        if (proof := read_proof(pushed, get_text))
    }


def read_judged_commit(issue: IssueId, pushed: PushedCommit, state: State, get_text: TextLookup) -> JudgedCommit:
    """Return what was known about ``pushed`` when it was pushed."""
    proof = read_proof(pushed, get_text)
    result = find_commit_result(pushed.pull, pushed.commit, state)
    return JudgedCommit(
        issue=issue.number,
        commit=pushed.commit,
        proof=proof,
        has_test_command=pushed.tests is not None,
        is_repair=pushed.is_repair,
        # The commit's own flag is also set for a repair that only merged the base.
        broke_off=proof.broke_off if proof else pushed.broke_off,
        only_in_workspace=result is not None and result.only_in_workspace,
        weakens_tests=pushed.fails_earlier_tests,
    )


def list_judged_commits(
    issue: IssueId, pull: IssueId, state: State, get_text: TextLookup, head: str | None = None
) -> list[JudgedCommit]:
    """List the commits that make up the work on ``issue`` in ``pull`` now, oldest first."""
    commits = _list_pushed_commits(issue, pull, state, get_text)
    head = state.head_commits.get(pull, "") if head is None else head
    if any(test.judges_foreign_commits or test.doubts for test in list_finished_tests(pull, state)):
        proofs = read_pull_proofs(pull, state, get_text)
        commits = add_tests_of_merge(commits, issue, pull, head, runner_proofs=proofs, state=state, get_text=get_text)
    if commits and commits[-1].comparison.missing_programs and (newer := _read_comparison(pull, head, state, get_text)):
        return _renew_missing_programs(commits, newer)
    return commits


def _read_comparison(pull: IssueId, head: str, state: State, get_text: TextLookup) -> BaseComparison | None:
    """Return how the commands did in the last test of the merge at ``head``, if that has passed and tells it."""
    test = find_test_with_proof(pull, head, state)
    proof = read_test_proof(pull, test, state, get_text) if test else None
    if test is None or proof is None or test.outcome is not MergeTestOutcome.PASSED:
        return None
    # The proofs of earlier releases have no comparison, even if commands fail.
    has_failures = test.unchecked_commands or test.needs_no_tests or test.has_old_failures
    return proof.comparison or (None if has_failures else BaseComparison())


def _renew_missing_programs(commits: Sequence[JudgedCommit], newer: BaseComparison) -> list[JudgedCommit]:
    """Return ``commits`` with the ``newer`` result of their commands, if a program has been installed since."""
    *earlier, last = commits
    if last.proof is None or {*last.comparison.missing_programs} <= {*newer.missing_programs}:
        return [*commits]
    if any(row.check is None or row.check.changed_files for row in commits):
        # The commands have still not run the earlier tests, so their gap stays.
        newer = replace(last.comparison, missing_programs=newer.missing_programs)
    return [*earlier, replace(last, proof=replace(last.proof, comparison=newer))]


def _list_pushed_commits(issue: IssueId, pull: IssueId, state: State, get_text: TextLookup) -> list[JudgedCommit]:
    weakening = map_weakening_commits(pull, state)
    # A weakening whose own issue has left the pull request counts for all others.
    leftovers = (row for row in list_leftover_repairs(pull, state) if row.commit in weakening)
    # The repairs of a person's pull request are its own, and count for each issue that it closes.
    of_pull = () if issue == pull else list_standing_commits(pull, pull, state)
    commits = (
        read_judged_commit(issue, pushed, state, get_text)
        for pushed in (*leftovers, *list_standing_commits(issue, pull, state), *of_pull)
    )
    has_foreign_commit = _has_later_foreign_commit(issue, pull, state)
    return [
        replace(
            row, weakens_tests=row.weakens_tests and row.commit in weakening, precedes_foreign_commit=has_foreign_commit
        )
        for row in commits
    ]


def _has_later_foreign_commit(issue: IssueId, pull: IssueId, state: State) -> bool:
    """Return whether a commit that no runner made follows the work on ``issue``."""
    of_runners = list_runner_commits(pull, state)
    return any(
        issue in row.earlier_issues and row.commit not in of_runners
        for row in get_branch_inspection(pull, state).unreported
    )


def has_untested_commits(pull: IssueId, head: str, state: State) -> bool:
    """Return whether runners pushed to ``pull``, and none of them has pushed or tested ``head``.

    A merge of the base that leaves the diff as it was counts as the commit before it.
    """
    delivered = {commit for commits in list_delivered_commits(pull, state) for commit in commits}
    heads = list_heads_with_same_diff(pull, head, state)
    tests = (test for commit in heads for test in list_tests_of_head(pull, commit, state))
    delivered_or_judged = delivered | {test.head for test in tests if test.judges_foreign_commits}
    is_tested = any(commit in delivered_or_judged or find_commit_result(pull, commit, state) for commit in heads)
    return bool(head and delivered) and not is_tested


def list_delivered_commits(pull: IssueId, state: State) -> list[list[str]]:
    """Return the commits that runners pushed to ``pull``, as one list for each issue that has any, oldest first."""
    by_issue = (
        [pushed.commit for pushed in pushed_commits if pushed.pull == pull]
        for pushed_commits in PUSHED_COMMITS.of(state).values()
    )
    return [commits for commits in by_issue if commits]
