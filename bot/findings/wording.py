"""Puts verdicts and reviews into words. What ecos says stays apart from what an agent or a repository supplied."""

from collections.abc import Iterable, Iterator, Sequence

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import Language
from bot.findings.of_commits import (
    IssueVerdict,
    JudgedCommit,
    Verdict,
    VerdictCause,
    VerdictReason,
    has_objections,
    list_answers,
    list_test_reasons,
    list_unsettled_answers,
)
from bot.record.proof import (
    CriterionAnswer,
    CriterionStatus,
    EarlierTestsCheck,
    EarlierTestsOutcome,
    ModelReview,
    ReviewFinding,
    SuiteCounts,
    UnpublishedChange,
    UnpublishedReason,
)
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_NAMES_PER_REMARK = 10
"""The number of names that a text on GitHub shows of one remark."""
_SHORT_COMMIT_CHARS = 7
_CAUSES_WITH_FILES = (VerdictCause.EARLIER_TESTS_FAIL, VerdictCause.FEWER_TESTS, VerdictCause.EARLIER_TESTS_UNKNOWN)


@dataclass(frozen=True, slots=True)
class Remark:
    """A sentence of ecos, and the foreign text that it introduces."""

    words: str
    names: tuple[str, ...] = ()
    """Tests, files or criteria. Show each as code."""
    quote: str = ""
    """A model's words. Show them as a quotation."""
    name_count: int = 0
    """How many names there are in all, if that is known. Say how many of them are not shown."""


@dataclass(frozen=True, slots=True)
class WordedReason:
    cause: VerdictCause
    commit: str | None
    words: str
    details: tuple[Remark, ...] = ()


@dataclass(frozen=True, slots=True)
class WordedVerdict:
    result: Verdict
    words: str
    reasons: tuple[WordedReason, ...]


def word_verdict(verdict: IssueVerdict, language: Language) -> WordedVerdict:
    return WordedVerdict(
        result=verdict.verdict,
        words=str(TEXTS[language].verdict(result=verdict.verdict.value)),
        reasons=tuple(word_reason(reason, language) for reason in verdict.reasons),
    )


def word_test_caveat(commits: Sequence[JudgedCommit], language: Language) -> str:
    """Return the few words that qualify the whole run of the last of ``commits``. A green mark needs none."""
    causes = sorted((reason.cause for reason in list_test_reasons(commits)), key=lambda cause: cause.verdict.rank)
    return str(TEXTS[language].test_caveat(cause=causes[0].value)) if causes else ""


def word_unshown_names(remark: Remark, shown_count: int, language: Language) -> str:
    """Return "and 3 more" if ``remark`` is known to have more than ``shown_count`` names, and else nothing."""
    count = remark.name_count - shown_count
    return str(TEXTS[language].more_names(count=count)) if count > 0 else ""


def word_test_facts(check: EarlierTestsCheck | None, language: Language) -> Iterator[Remark]:
    """Yield what is known about the tests of one commit, apart from the doubts of its verdict."""
    say = TEXTS[language]
    if check is None:
        return
    if check.after:
        yield _word_counts(check.before, check.after, language)
    if check.outcome is EarlierTestsOutcome.PASS:
        yield Remark(str(say.earlier_tests_pass()), check.changed_files)
    if check.restored_commits:
        commits = tuple(commit[:_SHORT_COMMIT_CHARS] for commit in check.restored_commits)
        yield Remark(str(say.restored()), commits)
    if check.adds_no_test:
        yield Remark(str(say.adds_no_test()))


def word_review(review: ModelReview | None, language: Language) -> Iterator[Remark]:
    """Yield who reviewed, the findings, and the answer for each criterion. Doubts come first."""
    say = TEXTS[language]
    if review is None:
        return
    yield Remark(str(say.reviewed_by()), (review.profile,))
    if review.failure:
        yield Remark(str(say.no_review(why=review.failure.value)))
    yield from _word_objections(review, language)
    for status in (CriterionStatus.CANNOT_TELL, CriterionStatus.MET):
        yield from word_answers(list_answers(review, status), language)


def word_findings(findings: Iterable[ReviewFinding], language: Language) -> Iterator[Remark]:
    for finding in findings:
        places = (finding.place,) if finding.place else ()
        yield Remark(str(TEXTS[language].finding()), places, finding.text)


def word_unpublished(changes: Sequence[UnpublishedChange], language: Language) -> Iterator[Remark]:
    """Yield each reason why changes are not published, with its files."""
    for reason in UnpublishedReason:
        paths = tuple(change.path for change in changes if change.reason is reason)
        for start in range(0, len(paths), MAX_NAMES_PER_REMARK):
            words = str(TEXTS[language].why_unpublished(why=reason.value))
            yield Remark(words, paths[start : start + MAX_NAMES_PER_REMARK])


def word_reason(reason: VerdictReason, language: Language) -> WordedReason:
    cause = reason.cause
    about = reason.about
    check = about.check if about else None
    review = about.review if about else None
    details: Iterable[Remark] = ()
    if reason.names:
        label = str(TEXTS[language].names_label(cause=cause.value))
        details = [Remark(label, reason.names, name_count=reason.name_count)]
    elif reason.unpublished:
        details = word_unpublished(reason.unpublished, language)
    elif check and cause in _CAUSES_WITH_FILES:
        details = _word_changed_tests(check, language)
    elif check and check.ignored_failures and cause is VerdictCause.FAILURES_IGNORED:
        details = [Remark(str(TEXTS[language].failed_tests()), check.ignored_failures)]
    elif review and cause is VerdictCause.REVIEWER_OBJECTS:
        details = _word_objections(review, language)
    elif review and cause is VerdictCause.REVIEWER_CANNOT_TELL:
        details = word_answers(list_unsettled_answers(review), language)
    words = TEXTS[language].reason(
        cause=cause.value,
        commit=about.commit[:_SHORT_COMMIT_CHARS] if about else "",
        outcome=check.outcome.value if check else "",
        failure=review.failure.value if review and review.failure else "",
        count=max(reason.name_count, len(reason.names)),
    )
    return WordedReason(cause, about.commit if about else None, str(words), tuple(details))


def _word_changed_tests(check: EarlierTestsCheck, language: Language) -> Iterator[Remark]:
    say = TEXTS[language]
    if check.failed_tests:
        label = say.failed_before() if check.outcome is EarlierTestsOutcome.FAILED_BEFORE else say.failed_tests()
        yield Remark(str(label), check.failed_tests)
    if check.changed_files:
        yield Remark(str(say.changed_files()), check.changed_files)
    if check.before and check.after and check.before != check.after:
        yield _word_counts(check.before, check.after, language)
    if check.agent_reason:
        yield Remark(str(say.agent_reason()), quote=check.agent_reason)
    elif check.outcome is EarlierTestsOutcome.FAIL:
        yield Remark(str(say.no_agent_reason()))


def _word_counts(before: SuiteCounts | None, after: SuiteCounts, language: Language) -> Remark:
    say = TEXTS[language]
    now = say.counts(passed=after.passed, skipped=after.skipped, failed=after.failed)
    earlier = say.earlier_counts(passed=before.passed, skipped=before.skipped) if before else ""
    return Remark(f"{now} {earlier}".strip())


def _word_objections(review: ModelReview, language: Language) -> Iterator[Remark]:
    say = TEXTS[language]
    yield from word_findings(review.findings, language)
    yield from word_answers(list_answers(review, CriterionStatus.NOT_MET), language)
    if review.objection:
        yield Remark(str(say.objection()), quote=review.objection)
    elif review.had_round and has_objections(review):
        yield Remark(str(say.had_round()))


def word_answers(answers: Iterable[CriterionAnswer], language: Language) -> Iterator[Remark]:
    for answer in answers:
        words = str(TEXTS[language].answer(status=answer.status.value))
        yield Remark(words, tuple(filter(None, (answer.criterion, answer.place))), answer.reason)
