"""Lists the findings about the commits of one issue. Pure, and without the state, since runners use it too."""

from collections.abc import Iterator, Sequence

from bot.basics.record import replace
from bot.findings.finding import Finding
from bot.findings.judged_commit import JudgedCommit
from bot.findings.kinds import FindingKind
from bot.record.proof import (
    CriterionAnswer,
    CriterionStatus,
    EarlierTestsCheck,
    EarlierTestsOutcome,
    ModelReview,
    SuiteCounts,
    UnpublishedChange,
)
from bot.text.criteria import is_shared_criterion

_KNOWN_OUTCOMES = (EarlierTestsOutcome.NOT_NEEDED, EarlierTestsOutcome.PASS, EarlierTestsOutcome.FAIL)
_KINDS_OF_MISSING_PROGRAMS = (FindingKind.UNCHECKED_COMMANDS, FindingKind.DOCUMENTS_HOLD, FindingKind.IDLE_COMMANDS)


def list_commit_findings(commits: Sequence[JudgedCommit], *, has_untested_commits: bool = False) -> list[Finding]:
    """List the findings about an issue whose work is ``commits``, oldest first. No summary has a part in them.

    The most doubtful comes first.
    """
    of_tests = list_test_findings(commits)
    findings = [finding for finding in of_tests if not _is_needless_for_documents(finding, commits)]
    has_only_file_checks = len(findings) < len(of_tests)
    findings += _list_file_findings(commits)
    if commits and commits[-1].proof and (failures := commits[-1].proof.new_failures):
        names = (*failures.tests, *failures.commands)
        findings.insert(
            0, Finding(FindingKind.NEW_FAILURES, commit=commits[-1], names=names, name_count=failures.count)
        )
    elif any(has_untested_commits or row.precedes_foreign_commit for row in commits):
        findings = [replace(finding, is_about_copy=False) for finding in findings]  # They may have changed the copy.
        findings.append(Finding(FindingKind.UNTESTED_COMMITS))
    if not findings and has_only_file_checks:
        findings.append(Finding(FindingKind.DOCUMENTS_HOLD))
    elif not findings:
        with_old_failures = commits[-1] if commits[-1].comparison.old_failures else None
        findings.append(Finding(FindingKind.TESTS_HOLD, commit=with_old_failures, name_count=commits[-1].passed_count))
    if commits and (withheld_files := commits[-1].comparison.withheld_files):
        findings = _name_withheld_files(findings, withheld_files)
    copies = [row.overwritten_paths for row in commits if row.overwritten_paths is not None]
    if copies and copies[-1]:  # Each copy is made from the base, and replaces the earlier ones.
        findings.append(Finding(FindingKind.LOCAL_CHANGES_LOST, names=copies[-1]))
    findings += _list_comparison_findings(commits)
    findings = _name_missing_programs(findings, commits)
    findings = _name_unlisted_env_files(findings, commits)
    findings += _list_completion_findings(commits)
    findings += _list_review_findings(commits)
    if unpublished := get_unpublished_changes(commits):
        lacks_work = any(change.may_be_work for change in unpublished)
        kind = FindingKind.UNPUBLISHED_WORK if lacks_work else FindingKind.UNPUBLISHED_BY_PRODUCTS
        findings.append(Finding(kind, unpublished=unpublished))
    return sorted(findings, key=lambda finding: finding.kind.weight.verdict.rank)


def get_unpublished_changes(commits: Sequence[JudgedCommit]) -> tuple[UnpublishedChange, ...]:
    """Return what agents have changed for an issue, and what its ``commits`` lack."""
    lists = (row.proof.unpublished for row in reversed(commits) if row.proof)
    return next((changes for changes in lists if changes is not None), ())


def get_refused_calls(commits: Sequence[JudgedCommit]) -> tuple[str, ...]:
    """Return the calls that the agents of an issue were refused, and whose result its ``commits`` may lack."""
    lists = (row.proof.refused_calls for row in reversed(commits) if row.proof)
    return next((calls for calls in lists if calls is not None), ())


def add_commit(commits: Sequence[JudgedCommit], new: JudgedCommit) -> list[JudgedCommit]:
    """Return the commits of a pull request as they stand once ``new`` is pushed."""
    restored = new.check.restored_commits if new.check else ()
    earlier = (replace(row, weakens_tests=False) if row.commit in restored else row for row in commits)
    return [*earlier, new]


def list_commits_to_restore(commits: Sequence[JudgedCommit]) -> list[str]:
    """List those of ``commits`` that broke or removed earlier tests, which a repair may bring back."""
    # A runner would go back one commit, and a foreign one stands for several. The next test of the merge tells.
    own = (row for row in commits if not row.is_foreign)
    return [*dict.fromkeys(row.commit for row in own if row.weakens_tests or _lacks_tests(row, commits))]


def list_test_findings(commits: Sequence[JudgedCommit]) -> list[Finding]:
    """List why the tests of the last of ``commits``, which have no new failure, leave doubts or gaps."""
    if not commits:
        return [Finding(FindingKind.NO_RECORD)]
    last = commits[-1]
    kinds = [FindingKind.NO_RECORD] if all(row.is_repair for row in commits) else []
    if not last.has_test_command:
        kinds.append(FindingKind.NO_TEST_COMMAND)
    if last.check and last.check.had_no_test:
        kinds.append(FindingKind.HAD_NO_TEST)
    if last.only_in_workspace:
        kinds.append(FindingKind.ONLY_IN_WORKSPACE)
    # A commit that was reported twice gives each finding once.
    of_commits = {
        (row.commit, kind): Finding(kind, commit=_remove_restored_tests(row, commits[position + 1 :]))
        for position, row in enumerate(commits)
        if (kind := _judge_earlier_tests(row, commits))
    }
    of_work = (Finding(kind, is_about_copy=last.overwritten_paths is not None) for kind in kinds)
    findings = [*_list_gap_findings(commits), *of_commits.values(), *of_work]
    if last.proof and last.proof.ignores_failures:
        findings.append(Finding(FindingKind.FAILURES_IGNORED, commit=last))
    return findings


def needs_no_tests(commits: Sequence[JudgedCommit]) -> bool:
    """Return whether ``commits`` change only documents, and lack only tests that the repository has never had."""
    findings = list_test_findings(commits)
    return bool(commits and findings) and all(_is_needless_for_documents(finding, commits) for finding in findings)


def list_answers(review: ModelReview, status: CriterionStatus) -> list[CriterionAnswer]:
    return [answer for answer in review.criteria if answer.status is status]


def list_unsettled_answers(review: ModelReview) -> list[CriterionAnswer]:
    """List the issue's own criteria about which the reviewer cannot tell."""
    answers = list_answers(review, CriterionStatus.CANNOT_TELL)
    return [answer for answer in answers if not is_shared_criterion(answer.criterion)]


def has_objections(review: ModelReview) -> bool:
    return bool(review.findings or list_answers(review, CriterionStatus.NOT_MET))


def _is_needless_for_documents(finding: Finding, commits: Sequence[JudgedCommit]) -> bool:
    """Return whether ``finding`` only misses tests that the repository has never had, and no code was changed."""
    if not all(row.files and row.files.changes_only_documents for row in commits):
        return False
    if finding.kind is FindingKind.UNCHECKED_COMMANDS:
        return commits[-1].comparison.has_only_unproven_gaps
    return finding.kind in (FindingKind.NO_TEST_COMMAND, FindingKind.HAD_NO_TEST)


def _name_missing_programs(findings: Sequence[Finding], commits: Sequence[JudgedCommit]) -> list[Finding]:
    """Return ``findings`` with the missing programs in the first one that their lack explains."""
    explained = next((finding for finding in findings if finding.kind in _KINDS_OF_MISSING_PROGRAMS), None)
    return [
        replace(finding, missing_programs=commits[-1].comparison.missing_programs) if finding is explained else finding
        for finding in findings
    ]


def _name_unlisted_env_files(findings: Sequence[Finding], commits: Sequence[JudgedCommit]) -> list[Finding]:
    """Return ``findings`` with the files that no run gets in the first one that their lack may explain."""
    kinds = (FindingKind.UNCHECKED_COMMANDS, FindingKind.OLD_FAILURES)
    explained = next((finding for finding in findings if finding.kind in kinds), None)
    paths = commits[-1].comparison.unlisted_env_files if explained else ()
    return [replace(finding, unlisted_env_files=paths) if finding is explained else finding for finding in findings]


def _name_withheld_files(findings: Sequence[Finding], paths: tuple[str, ...]) -> list[Finding]:
    """Return the ``findings`` about the tests with ``paths`` in the one that their lack explains, or in the first."""
    explained = next((finding for finding in findings if finding.kind is FindingKind.UNCHECKED_COMMANDS), findings[0])
    return [replace(finding, withheld_files=paths) if finding is explained else finding for finding in findings]


def _list_file_findings(commits: Sequence[JudgedCommit]) -> Iterator[Finding]:
    """Yield the files that are still broken at the newest check, and those that any check could not read."""
    checks = [(row, row.files) for row in commits if row.files]
    if checks and checks[-1][1].broken:
        last, files = checks[-1]
        yield Finding(FindingKind.BROKEN_FILES, commit=last, name_count=files.broken_count)
    if paths := dict.fromkeys(path for _, files in checks for path in files.unchecked):
        count = max(len(paths), *(files.unchecked_count for _, files in checks))
        python = max(files.missing_python for _, files in checks)
        programs = (f"python3.{python}",) if python else ()
        yield Finding(FindingKind.UNCHECKED_FILES, names=tuple(paths), name_count=count, missing_programs=programs)


def _list_gap_findings(commits: Sequence[JudgedCommit]) -> Iterator[Finding]:
    """Yield the commands that have checked nothing at last, and the projects that any commit changed without cover."""
    last = commits[-1]
    if commands := last.comparison.unchecked_commands:
        yield Finding(FindingKind.UNCHECKED_COMMANDS, commit=last, names=commands)
    folders = {folder for row in commits if row.proof for folder in row.proof.uncovered_folders}
    if folders and last.has_test_command:
        yield Finding(FindingKind.UNCOVERED_FOLDERS, names=tuple(sorted(folders)))


def _list_comparison_findings(commits: Sequence[JudgedCommit]) -> Iterator[Finding]:
    """Yield the notes on what fails on the base or is flaky. None of them lowers a verdict."""
    if commits and (idle_commands := commits[-1].comparison.idle_commands):
        yield Finding(
            FindingKind.IDLE_COMMANDS, names=idle_commands, lacks_library=commits[-1].comparison.lacks_library
        )
    if commits and (last := commits[-1].comparison).old_failures:
        yield Finding(
            FindingKind.OLD_FAILURES, commit=commits[-1], names=last.old_failures, name_count=last.old_failure_count
        )
    # The base of a later commit may not have been tested.
    if fix := next((row for row in reversed(commits) if row.comparison.mended), None):
        yield Finding(
            FindingKind.FIXED,
            commit=fix,
            names=fix.comparison.mended,
            name_count=fix.comparison.mended_count,
        )
    if flaky := dict.fromkeys(name for row in commits for name in row.comparison.unsteady):
        yield Finding(FindingKind.FLAKY, names=tuple(flaky))


def _judge_earlier_tests(row: JudgedCommit, commits: Sequence[JudgedCommit]) -> FindingKind | None:
    """Return what is still doubtful or unknown after ``commits`` about the tests from before the commit ``row``."""
    last = commits[-1]
    if row.weakens_tests:
        return FindingKind.EARLIER_TESTS_FAIL
    if row.check is None:
        return FindingKind.EARLIER_TESTS_UNKNOWN if last.has_test_command else None
    has_lower_count = _runs_fewer_tests(row.check, row.check) and not _has_tests_back(row.check, last.check)
    has_new_failures = bool(last.proof and last.proof.new_failures)  # They lower the count too.
    if (has_lower_count and not has_new_failures) or _lacks_tests(row, commits):
        return FindingKind.FEWER_TESTS
    return None if row.check.outcome in _KNOWN_OUTCOMES else FindingKind.EARLIER_TESTS_UNKNOWN


def _remove_restored_tests(row: JudgedCommit, later_commits: Sequence[JudgedCommit]) -> JudgedCommit:
    """Return ``row`` without those of its lost tests that one of the ``later_commits`` has brought back."""
    restored = {name for later in later_commits if later.check for name in later.check.restored_tests}
    if not (restored and row.proof and row.check):
        return row
    check = replace(row.check, lost_tests=tuple(name for name in row.check.lost_tests if name not in restored))
    return replace(row, proof=replace(row.proof, earlier_tests=check))


def _lacks_tests(row: JudgedCommit, commits: Sequence[JudgedCommit]) -> bool:
    """Return whether ``row`` has removed tests that none of ``commits`` has brought back."""
    if not (row.check and row.check.lost_tests):
        return False
    return not any(later.check and row.commit in later.check.restored_commits for later in commits)


def _runs_fewer_tests(check: EarlierTestsCheck, later: EarlierTestsCheck) -> bool:
    """Return whether ``later`` ran fewer tests than there were before the commit of ``check``."""
    after = SuiteCounts(passed=0) if later.had_no_test else later.after
    if check.before and after:
        still_skips = check.skips_earlier_tests and after.skipped > check.before.skipped
        return after.passed < check.before.passed - check.own_removed_count or still_skips
    return later.had_no_test and check.outcome is EarlierTestsOutcome.PASS


def _has_tests_back(check: EarlierTestsCheck, later: EarlierTestsCheck | None) -> bool:
    if later is None or (check.before and not later.after):
        return False
    return not _runs_fewer_tests(check, later)


def _list_completion_findings(commits: Sequence[JudgedCommit]) -> Iterator[Finding]:
    for position, row in enumerate(commits, start=1):
        finished = [later for later in commits[position:] if not later.broke_off]
        # A later repair may be about something else. Only a review says that the issue itself is complete.
        is_made_up = any(row.is_repair or _is_reviewed(later) for later in finished)
        if row.broke_off and not is_made_up:
            yield Finding(FindingKind.EXITED_WITH_ERROR, commit=row)
    if refused_calls := get_refused_calls(commits):
        yield Finding(FindingKind.EXITED_WITH_ERROR, names=refused_calls)
    work = next((row for row in commits if not row.is_repair), None)
    if work and work.lacks_new_test:
        yield Finding(FindingKind.ADDS_NO_TEST, commit=work)


def _is_reviewed(row: JudgedCommit) -> bool:
    return row.review is not None and row.review.failure is None


def _list_review_findings(commits: Sequence[JudgedCommit]) -> Iterator[Finding]:
    """Yield what the newest review says. Its doubts last until the next review, its consent for one commit."""
    asked = [row for row in commits if row.review]
    if not asked:
        if not all(row.is_foreign for row in commits):
            yield Finding(FindingKind.NO_REVIEWER)
        return
    reviewed = next(filter(_is_reviewed, reversed(asked)), None)
    if reviewed is not asked[-1]:
        yield Finding(FindingKind.NOT_REVIEWED, commit=asked[-1])
    if reviewed is None or reviewed.review is None:
        return
    # A clean merge of the base leaves the reviewed work as it was.
    is_current = all(
        row.commit == reviewed.commit or (row.proof and row.proof.merged_onto)
        for row in commits[commits.index(reviewed) :]
    )
    if not is_current:
        yield Finding(FindingKind.REVIEW_OUTDATED, commit=reviewed)
    if has_objections(reviewed.review):
        yield Finding(FindingKind.REVIEWER_OBJECTS, commit=reviewed)
    elif list_unsettled_answers(reviewed.review):
        yield Finding(FindingKind.REVIEWER_CANNOT_TELL, commit=reviewed)
    elif is_current:
        yield Finding(FindingKind.REVIEWER_AGREES, commit=reviewed)
