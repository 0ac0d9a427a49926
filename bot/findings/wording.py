"""Puts findings and reviews into words. What ecos says stays apart from what an agent or a repository supplied."""

from collections.abc import Iterable, Iterator, Sequence

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Language
from bot.findings.detail import FindingDetail, ModelStatement
from bot.findings.finding import Finding, decide_verdict
from bot.findings.judged_commit import JudgedCommit
from bot.findings.kinds import FindingKind, Verdict
from bot.findings.of_commits import has_objections, list_answers, list_unsettled_answers
from bot.record.proof import (
    BrokenFile,
    CommitProof,
    CriterionAnswer,
    CriterionStatus,
    EarlierTestsCheck,
    EarlierTestsOutcome,
    FileCheck,
    FileFault,
    ModelReview,
    ReviewObjection,
    SuiteCounts,
    UnpublishedChange,
    UnpublishedReason,
)
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_NAMES_PER_DETAIL = 10
"""The number of names that a text on GitHub shows of one detail."""
SHORT_COMMIT_CHARS = 7
_KINDS_WITH_FILES = (FindingKind.EARLIER_TESTS_FAIL, FindingKind.FEWER_TESTS, FindingKind.EARLIER_TESTS_UNKNOWN)
_KINDS_WITHOUT_WORKING_COMMAND = (FindingKind.NO_TEST_COMMAND, FindingKind.HAD_NO_TEST, FindingKind.UNCHECKED_COMMANDS)


class WordedFinding(Record):
    """A finding in words. The names of the fields are keys of the review's JSON."""

    cause: FindingKind
    commit: str | None
    words: str
    """A whole sentence. For what is unfinished, it is the rest of a sentence that begins with the item's name."""
    details: tuple[FindingDetail, ...] = ()


class WordedVerdict(Record):
    result: Verdict
    words: str
    reasons: tuple[WordedFinding, ...]


def word_verdict(findings: Sequence[Finding], language: Language) -> WordedVerdict:
    """Word the verdict on an issue, with its ``findings`` as the reasons."""
    verdict = decide_verdict(findings)
    return WordedVerdict(
        result=verdict,
        words=str(TEXTS[language].verdict(result=verdict.value)),
        reasons=tuple(word_finding(finding, language) for finding in findings),
    )


def word_unshown_names(detail: FindingDetail, shown_count: int, language: Language) -> str:
    """Return "and 3 more" if ``detail`` is known to have more than ``shown_count`` names, and else nothing."""
    count = detail.name_count - shown_count
    return str(TEXTS[language].more_names(count=count)) if count > 0 else ""


def word_test_facts(judged: JudgedCommit, language: Language) -> Iterator[FindingDetail]:
    """Yield what is known about the tests of one commit, apart from the doubts of its verdict."""
    say = TEXTS[language]
    check = judged.check
    if check is None:
        return
    if after := _count_all_tests(check):
        yield _word_counts(check.before, after, language)
    if check.outcome is EarlierTestsOutcome.PASS:
        yield FindingDetail(str(say.earlier_tests_pass()), check.changed_files)
    if check.restored_commits:
        commits = tuple(commit[:SHORT_COMMIT_CHARS] for commit in check.restored_commits)
        yield FindingDetail(str(say.restored()), commits)
    if judged.lacks_new_test:
        yield FindingDetail(str(say.adds_no_test()))


def word_copy_facts(proof: CommitProof | None, language: Language) -> Iterator[FindingDetail]:
    """Yield who has changed the source of a copy, which files the copy leaves out, and what its diff does not show."""
    say = TEXTS[language]
    if proof and proof.source_authors:
        yield FindingDetail(str(say.source_authors()), proof.source_authors)
    if proof and proof.removed_paths:
        yield FindingDetail(str(say.removed_paths()), proof.removed_paths)
    if proof and proof.paths_given_bit:
        yield FindingDetail(str(say.paths_given_bit()), proof.paths_given_bit)
    if proof and proof.paths_given_lf:
        yield FindingDetail(str(say.paths_given_lf()), proof.paths_given_lf)


def word_review(review: ModelReview | None, language: Language) -> Iterator[FindingDetail]:
    """Yield who reviewed, the objections, and the answer for each criterion. Doubts come first."""
    say = TEXTS[language]
    if review is None:
        return
    yield FindingDetail(str(say.reviewed_by()), (review.profile,))
    if review.failure:
        yield FindingDetail(str(say.no_review(why=review.failure.value)))
    yield from _word_dissent(review, language)
    for status in (CriterionStatus.CANNOT_TELL, CriterionStatus.MET):
        yield from word_answers(list_answers(review, status), language)


def word_objections(objections: Iterable[ReviewObjection], language: Language) -> Iterator[FindingDetail]:
    for objection in objections:
        places = (objection.place,) if objection.place else ()
        yield FindingDetail(
            str(TEXTS[language].model_objects()), places, objection.text, statement=ModelStatement.OBJECTION
        )


def word_unpublished(changes: Sequence[UnpublishedChange], language: Language) -> Iterator[FindingDetail]:
    """Yield each reason why changes are not published, with its files."""
    for reason in UnpublishedReason:
        paths = tuple(change.path for change in changes if change.reason is reason)
        for start in range(0, len(paths), MAX_NAMES_PER_DETAIL):
            words = str(TEXTS[language].why_unpublished(why=reason.value))
            yield FindingDetail(words, paths[start : start + MAX_NAMES_PER_DETAIL])


def word_finding(finding: Finding, language: Language) -> WordedFinding:
    """Say what happened, and give the evidence."""
    commit = finding.commit
    check = commit.check if commit else None
    review = commit.review if commit else None
    words = TEXTS[language].what_happened(
        kind=finding.kind.value,
        commit=commit.commit[:SHORT_COMMIT_CHARS] if commit else "",
        outcome=check.outcome.value if check else "",
        changes_no_test=check is not None and not check.changed_files,
        failure=review.failure.value if review and review.failure else "",
        count=max(finding.name_count, len(finding.names)),
        login=finding.login,
        lacks_library=finding.lacks_library,
        lacks_local_files=commit is not None and bool(commit.comparison.withheld_files),
        programs=finding.missing_programs,
        holds_up_merge=finding.holds_up_merge,
        is_revert=any(change.reason is UnpublishedReason.NOT_REVERTED for change in finding.unpublished),
    )
    details = [*_word_own_evidence(finding, language), *_word_proof(finding.kind, check, review, language)]
    is_unexplained = check and check.outcome is EarlierTestsOutcome.FAIL and not check.agent_reason
    if is_unexplained and finding.kind in _KINDS_WITH_FILES and commit and not commit.is_foreign:
        details.append(FindingDetail(str(TEXTS[language].no_agent_reason())))
    return WordedFinding(finding.kind, commit.commit if commit else None, str(words), tuple(details))


def _word_own_evidence(finding: Finding, language: Language) -> Iterator[FindingDetail]:
    say = TEXTS[language]
    if finding.names:
        yield FindingDetail(str(say.names_label(kind=finding.kind.value)), finding.names, name_count=finding.name_count)
    if finding.kind is FindingKind.EXITED_WITH_ERROR and finding.names:
        yield FindingDetail(str(say.allow_calls()))
    if finding.withheld_files:
        yield FindingDetail(str(say.withheld_files()), finding.withheld_files)
    if finding.unlisted_env_files:
        yield FindingDetail(str(say.unlisted_env_files()), finding.unlisted_env_files)
    if finding.kind is FindingKind.UNCHECKED_COMMANDS and finding.withheld_files:
        yield FindingDetail(str(say.test_by_hand()))
    elif finding.kind in _KINDS_WITHOUT_WORKING_COMMAND and not finding.missing_programs:
        yield FindingDetail(str(say.equals_source() if finding.is_about_copy else say.offer_search()))
    if finding.kind is FindingKind.BROKEN_FILES and finding.commit and finding.commit.files:
        yield from _word_broken_files(finding.commit.files, language)
    if finding.test_outlook:
        why = finding.test_outlook.value
        yield FindingDetail(str(say.test_outlook(why=why, pull=finding.pull_name, is_sandbox=finding.is_sandbox)))
    yield from word_unpublished(finding.unpublished, language)
    yield from word_objections(finding.objections, language)
    for words in finding.person_words:
        yield FindingDetail(str(say.person_says(is_comment=finding.comment is not None)), quote=words)
    if finding.agent_words:
        yield FindingDetail(str(say.agent_says()), quote=finding.agent_words, statement=ModelStatement.AGENT_REPLY)


def word_file_faults(broken: Sequence[BrokenFile], language: Language) -> Iterator[FindingDetail]:
    """Yield each kind of fault, with the files and lines that have it."""
    for fault in FileFault:
        if places := tuple(_format_place(file) for file in broken if file.fault is fault):
            yield FindingDetail(str(TEXTS[language].file_fault(fault=fault.value)), places, name_count=len(places))


def _word_broken_files(files: FileCheck, language: Language) -> Iterator[FindingDetail]:
    yield from word_file_faults(files.broken, language)
    if files.agent_reason:
        yield FindingDetail(
            str(TEXTS[language].agent_reason()), quote=files.agent_reason, statement=ModelStatement.AGENT_REASON
        )


def _format_place(file: BrokenFile) -> str:
    place = f"{file.path}:{file.line}" if file.line else file.path
    return f"{place}: {file.detail}" if file.detail else place


def _word_proof(
    kind: FindingKind, check: EarlierTestsCheck | None, review: ModelReview | None, language: Language
) -> Iterable[FindingDetail]:
    """Return the evidence that the proof of a commit has for a finding of this ``kind``."""
    if check and kind in _KINDS_WITH_FILES:
        return _word_changed_tests(check, language)
    if check and check.ignored_failures and kind is FindingKind.FAILURES_IGNORED:
        return [FindingDetail(str(TEXTS[language].failed_tests()), check.ignored_failures)]
    if review and kind is FindingKind.REVIEWER_OBJECTS:
        return _word_dissent(review, language)
    if review and kind is FindingKind.REVIEWER_CANNOT_TELL:
        return word_answers(list_unsettled_answers(review), language)
    return ()


def _word_changed_tests(check: EarlierTestsCheck, language: Language) -> Iterator[FindingDetail]:
    say = TEXTS[language]
    if check.failed_tests:
        has_failed_before = check.outcome is EarlierTestsOutcome.FAILED_BEFORE
        label = say.failed_before() if has_failed_before else say.failed_earlier_tests()
        yield FindingDetail(str(label), check.failed_tests)
    if check.lost_tests:
        yield FindingDetail(str(say.lost_tests()), check.lost_tests)
    if check.changed_files:
        yield FindingDetail(str(say.changed_files()), check.changed_files)
    if check.before and (after := _count_all_tests(check)) and check.before != after:
        yield _word_counts(check.before, after, language)
    if check.agent_reason:
        yield FindingDetail(str(say.agent_reason()), quote=check.agent_reason, statement=ModelStatement.AGENT_REASON)


def _count_all_tests(check: EarlierTestsCheck) -> SuiteCounts | None:
    """Return the counts of the commit's own run, with the failed tests of its failed commands."""
    return check.after and replace(check.after, failed=check.after.failed + check.failure_count)


def _word_counts(before: SuiteCounts | None, after: SuiteCounts, language: Language) -> FindingDetail:
    say = TEXTS[language]
    now = say.counts(passed=after.passed, skipped=after.skipped, failed=after.failed)
    earlier = say.earlier_counts(passed=before.passed, skipped=before.skipped, failed=before.failed) if before else ""
    return FindingDetail(f"{now} {earlier}".strip())


def _word_dissent(review: ModelReview, language: Language) -> Iterator[FindingDetail]:
    say = TEXTS[language]
    yield from word_objections(review.findings, language)
    yield from word_answers(list_answers(review, CriterionStatus.NOT_MET), language)
    if review.objection:
        yield FindingDetail(str(say.objection()), quote=review.objection, statement=ModelStatement.AGENT_REPLY)
    elif review.had_round and has_objections(review):
        yield FindingDetail(str(say.still_unfixed()))


def word_answers(answers: Iterable[CriterionAnswer], language: Language) -> Iterator[FindingDetail]:
    for answer in answers:
        words = str(TEXTS[language].answer(status=answer.status.value))
        names = tuple(filter(None, (answer.criterion, answer.place)))
        yield FindingDetail(words, names, answer.reason, statement=ModelStatement(answer.status.value))
