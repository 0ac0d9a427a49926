"""Adds what the tests of a pull request's merge have found to the commits that its verdicts are made from. Pure.

A commit is *foreign* if no runner pushed it.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from hashlib import sha256

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.findings.finding import Finding, HeadTestOutlook
from bot.findings.judged_commit import JudgedCommit
from bot.findings.kinds import FindingKind
from bot.record.codec import decode_document
from bot.record.proof import CommitProof, FileFault, NewFailures
from bot.record.text import TextLookup
from bot.state.feature_tables.branch_inspections import get_branch_inspection
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.consent import find_request_wait
from bot.state.feature_tables.merge_tests import (
    MergeTest,
    MergeTestOutcome,
    find_fault_since,
    find_head_test_request,
    find_test_with_proof,
    list_tests_of_head,
)
from bot.state.feature_tables.pin_test_installs import is_test_install_due
from bot.state.feature_tables.pull_tests import get_pull_tests
from bot.state.feature_tables.pushed_commits import list_commits_pushed_to_pull
from bot.state.model import State
from bot.state.visibility import may_show_code

KINDS_THAT_STOP_ONCE = (
    FindingKind.BROKEN_FILES,
    FindingKind.EARLIER_TESTS_FAIL,
    FindingKind.FEWER_TESTS,
    FindingKind.FAILURES_IGNORED,
)
"""The doubts that a test of a merge can have although it has passed."""


def list_runner_commits(pull: IssueId, state: State) -> set[str]:
    commits = {pushed.commit for _, pushed in list_commits_pushed_to_pull(pull, state)}
    return commits | {row.commit for row in get_pull_tests(pull, state).results if row.moved_from}


def list_heads_with_same_diff(pull: IssueId, head: str, state: State) -> list[str]:
    """List ``head``, and the commits before it since which only the base was merged in."""
    return _follow_parents(head, dict(get_branch_inspection(pull, state).base_merges))


def _follow_parents(head: str, parents: dict[str, str]) -> list[str]:
    heads = [head]
    while parent := parents.pop(heads[-1], ""):
        heads.append(parent)
    return heads


def list_later_foreign_commits(pull: IssueId, state: State) -> list[str]:
    """List the foreign commits that follow an agent's work in ``pull``, as far as ecos has read its branch."""
    of_runners = list_runner_commits(pull, state)
    return [row.commit for row in get_branch_inspection(pull, state).unreported if row.commit not in of_runners]


def has_foreign_commits(pull: IssueId, head: str, state: State) -> bool:
    """Return whether ``pull`` has work at ``head`` that no runner pushed."""
    if all(pushed.is_repair for _, pushed in list_commits_pushed_to_pull(pull, state)):
        return True
    if list_runner_commits(pull, state).isdisjoint(list_heads_with_same_diff(pull, head, state)):
        return True
    return bool(list_later_foreign_commits(pull, state))


def read_test_proof(pull: IssueId, test: MergeTest, state: State, get_text: TextLookup) -> CommitProof | None:
    """Return the proof of ``test``, without the names of failures that may quote code which is hidden in ``pull``."""
    text = get_text(test.proof) if test.proof else None
    if not text:
        return None
    proof = decode_document(CommitProof, text.encode())
    others = (files.repo for files in test.files if files.repo != pull.repo)
    if proof.new_failures and not all(may_show_code(state, repo, pull.repo) for repo in others):
        return replace(proof, new_failures=NewFailures(count=proof.new_failures.count))
    return proof


def build_foreign_commit(issue: IssueId, test: MergeTest, proof: CommitProof) -> JudgedCommit:
    return JudgedCommit(
        issue=issue.number,
        commit=test.head,
        proof=proof,
        has_test_command=test.outcome is not MergeTestOutcome.NO_COMMAND,
        weakens_tests=proof.fails_earlier_tests,
        is_foreign=True,
    )


def add_tests_of_merge(
    commits: Sequence[JudgedCommit],
    issue: IssueId,
    pull: IssueId,
    head: str,
    *,
    runner_proofs: Mapping[str, CommitProof],
    state: State,
    get_text: TextLookup,
) -> list[JudgedCommit]:
    """Return the runners' ``commits`` for ``issue``, with what is known of ``pull`` as a whole at ``head``."""
    parents = {commit: proof.parent or proof.merged_onto for commit, proof in runner_proofs.items()}
    parents |= {row.commit: row.moved_from for row in get_pull_tests(pull, state).results if row.moved_from}
    parents |= get_branch_inspection(pull, state).base_merges
    # Only runners have added to the branch since each of these.
    heads = _follow_parents(head, parents)
    commits = [*commits]
    for position, commit in enumerate(heads):
        test = find_test_with_proof(pull, commit, state)
        if test and test.judges_foreign_commits and (proof := read_test_proof(pull, test, state, get_text)):
            later = heads[:position]
            if any(other in runner_proofs for other in later):  # A runner pushes only what has passed.
                proof = replace(proof, new_failures=None)
            covered = [replace(row, precedes_foreign_commit=False) for row in commits]
            commits = [row for row in covered if row.commit not in later]
            commits += (build_foreign_commit(issue, test, proof), *(row for row in covered if row.commit in later))
            break
    test = find_test_with_proof(pull, head, state)
    proof = read_test_proof(pull, test, state, get_text) if test and test.doubts else None
    if proof and commits and commits[-1].proof:  # The base may have brought a fault.
        commits[-1] = replace(commits[-1], proof=replace(commits[-1].proof, files=proof.files))
    return commits


def find_test_outlook(pull: IssueId, head: str, state: State) -> HeadTestOutlook:
    """Return why no test of ``pull`` at ``head`` gives it a verdict."""
    test_request = find_head_test_request(pull, state)
    newest = next(iter(list_tests_of_head(pull, head, state)), None)
    if test_request and test_request.head == head and is_head_test_due(pull, state):
        if find_request_wait(pull, state):
            return HeadTestOutlook.NOT_ALLOWED
        if fault := find_fault_since(pull, test_request.entry, state):
            return HeadTestOutlook.NO_RUNNER if fault.lacks_runner else HeadTestOutlook.FAULT
        return HeadTestOutlook.DUE
    if newest and newest.outcome is MergeTestOutcome.CONFLICT:
        return HeadTestOutlook.CONFLICT
    if head == state.head_commits.get(pull) and is_test_install_due(pull, state):
        return HeadTestOutlook.NOT_ALLOWED if find_request_wait(pull, state) else HeadTestOutlook.WITH_TEST_INSTALL
    branches = BRANCHES.of(state).get(pull)
    is_untrusted = (branches and not branches.head) or (pull in state.items and state.items[pull].author.bot)
    return HeadTestOutlook.UNTRUSTED if is_untrusted else HeadTestOutlook.UNASKED


def is_head_test_due(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` has an order that no result answers. A push needs none if its runner has tested it."""
    test_request = find_head_test_request(pull, state)
    if test_request is None:
        return False
    tests = list_tests_of_head(pull, test_request.head, state)
    if test_request.is_asked or test_request.has_new_base:
        return not any(test.entry > test_request.entry for test in tests)
    has_passed = any(result.commit == test_request.head for result in get_pull_tests(pull, state).results)
    return not (tests or has_passed or test_request.head in list_runner_commits(pull, state))


def digest_doubts(findings: Iterable[Finding]) -> set[str]:
    """Return a digest for each broken file and each weakened test, which is the same at another commit or line."""
    doubts = (
        f"{finding.kind} {name}"
        for finding in findings
        if finding.kind in KINDS_THAT_STOP_ONCE
        for name in [*_name_doubts(finding)] or [""]
    )
    return {sha256(doubt.encode()).hexdigest()[:12] for doubt in doubts}


def _name_doubts(finding: Finding) -> Iterator[str]:
    commit = finding.commit
    if commit and commit.files and finding.kind is FindingKind.BROKEN_FILES:
        for file in commit.files.broken:
            yield f"{file.path} {file.fault} {file.detail if file.fault is FileFault.DEAD_LINK else ''}"
    elif commit and commit.check:
        yield from (*commit.check.failed_tests, *commit.check.lost_tests)
