"""Decides the verdict on the commits of one issue. Pure, and without the state, since runners use it too."""

from collections.abc import Iterator, Sequence
from enum import StrEnum

from bot.basics.frozen import dataclass, replace
from bot.record.proof import (
    MAX_COMMAND_CHARS,
    BaseComparison,
    CommitProof,
    CriterionAnswer,
    CriterionStatus,
    EarlierTestsCheck,
    EarlierTestsOutcome,
    ModelReview,
    SuiteCounts,
    UnpublishedChange,
)
from bot.text.criteria import is_shared_criterion


class Verdict(StrEnum):
    """What a person is told about the work on an issue. The most doubtful comes first."""

    WORTH_A_LOOK = "worth-a-look"
    NOT_CHECKED = "not-checked"
    NOTHING_FOUND = "nothing-found"

    @property
    def rank(self) -> int:
        return list(Verdict).index(self)


class VerdictCause(StrEnum):
    """A kind of reason for a verdict. ``texts.en.md`` has a sentence for each."""

    EARLIER_TESTS_FAIL = "earlier-tests-fail"
    FAILURES_IGNORED = "failures-ignored"
    FEWER_TESTS = "fewer-tests"
    REVIEWER_OBJECTS = "reviewer-objects"
    BROKE_OFF = "broke-off"
    UNPUBLISHED_WORK = "unpublished-work"

    NO_RECORD = "no-record"
    UNTESTED_COMMITS = "untested-commits"
    NO_TEST_COMMAND = "no-test-command"
    HAD_NO_TEST = "had-no-test"
    UNCHECKED_COMMANDS = "unchecked-commands"
    UNCOVERED_FOLDERS = "uncovered-folders"
    ONLY_IN_WORKSPACE = "only-in-workspace"
    EARLIER_TESTS_UNKNOWN = "earlier-tests-unknown"
    NOT_REVIEWED = "not-reviewed"
    REVIEW_OUTDATED = "review-outdated"
    REVIEWER_CANNOT_TELL = "reviewer-cannot-tell"

    TESTS_HOLD = "tests-hold"
    OLD_FAILURES = "old-failures"
    MENDED = "mended"
    UNSTEADY = "unsteady"
    ADDS_NO_TEST = "adds-no-test"
    REVIEWER_AGREES = "reviewer-agrees"
    NO_REVIEWER = "no-reviewer"
    UNPUBLISHED_BY_PRODUCTS = "unpublished-by-products"

    @property
    def verdict(self) -> Verdict:
        """The best verdict that an issue with such a reason can get."""
        if self in _DOUBTS:
            return Verdict.WORTH_A_LOOK
        return Verdict.NOTHING_FOUND if self in _REMARKS else Verdict.NOT_CHECKED


_DOUBTS = (
    VerdictCause.EARLIER_TESTS_FAIL,
    VerdictCause.FAILURES_IGNORED,
    VerdictCause.FEWER_TESTS,
    VerdictCause.REVIEWER_OBJECTS,
    VerdictCause.BROKE_OFF,
    VerdictCause.UNPUBLISHED_WORK,
)
_REMARKS = (
    VerdictCause.TESTS_HOLD,
    VerdictCause.OLD_FAILURES,
    VerdictCause.MENDED,
    VerdictCause.UNSTEADY,
    VerdictCause.ADDS_NO_TEST,
    VerdictCause.REVIEWER_AGREES,
    VerdictCause.NO_REVIEWER,
    VerdictCause.UNPUBLISHED_BY_PRODUCTS,
)
_KNOWN_OUTCOMES = (EarlierTestsOutcome.NOT_NEEDED, EarlierTestsOutcome.PASS, EarlierTestsOutcome.FAIL)


@dataclass(frozen=True, slots=True)
class JudgedCommit:
    """What a verdict needs to know about one commit that a runner pushed for the issue numbered ``issue``."""

    issue: int
    commit: str
    proof: CommitProof | None = None
    """``None`` if an older runner pushed it, or the text was erased."""
    has_test_command: bool = True
    is_repair: bool = False
    broke_off: bool = False
    only_in_workspace: bool = False
    weakens_tests: bool = False
    """Whether its earlier tests fail, and no later commit has restored them."""
    precedes_foreign_commit: bool = False
    """Whether somebody other than a runner has added a commit since the issue's work began."""

    @property
    def check(self) -> EarlierTestsCheck | None:
        return self.proof.earlier_tests if self.proof else None

    @property
    def review(self) -> ModelReview | None:
        return self.proof.review if self.proof else None

    @property
    def comparison(self) -> BaseComparison:
        return (self.proof.comparison if self.proof else None) or BaseComparison()


@dataclass(frozen=True, slots=True)
class VerdictReason:
    cause: VerdictCause
    about: JudgedCommit | None = None
    """The commit that gave the reason, unless it holds for the whole work."""
    names: tuple[str, ...] = ()
    """The tests, commands or folders that it is about."""
    name_count: int = 0
    """How many there are, if a proof may keep only some of them."""
    unpublished: tuple[UnpublishedChange, ...] = ()


@dataclass(frozen=True, slots=True)
class IssueVerdict:
    verdict: Verdict
    reasons: tuple[VerdictReason, ...]
    """The most doubtful comes first."""


def judge_issue(commits: Sequence[JudgedCommit], *, has_untested_commits: bool = False) -> IssueVerdict:
    """Return the verdict on an issue whose work is ``commits``, oldest first. No summary has a part in it."""
    reasons = list_test_reasons(commits)
    if any(has_untested_commits or row.precedes_foreign_commit for row in commits):
        reasons.append(VerdictReason(VerdictCause.UNTESTED_COMMITS))
    if not reasons:
        reasons.append(
            VerdictReason(VerdictCause.TESTS_HOLD, commits[-1] if commits[-1].comparison.old_failures else None)
        )
    reasons += _list_comparison_reasons(commits)
    reasons += _list_commit_reasons(commits)
    reasons += _list_review_reasons(commits)
    if unpublished := get_unpublished_changes(commits):
        lacks_work = any(change.may_be_work for change in unpublished)
        cause = VerdictCause.UNPUBLISHED_WORK if lacks_work else VerdictCause.UNPUBLISHED_BY_PRODUCTS
        reasons.append(VerdictReason(cause, unpublished=unpublished))
    reasons.sort(key=lambda reason: reason.cause.verdict.rank)
    return IssueVerdict(reasons[0].cause.verdict, tuple(reasons))


def get_unpublished_changes(commits: Sequence[JudgedCommit]) -> tuple[UnpublishedChange, ...]:
    """Return what agents have changed for an issue, and what its ``commits`` lack."""
    lists = (row.proof.unpublished for row in reversed(commits) if row.proof)
    return next((changes for changes in lists if changes is not None), ())


def add_commit(commits: Sequence[JudgedCommit], new: JudgedCommit) -> list[JudgedCommit]:
    """Return the commits of a pull request as they stand once ``new`` is pushed."""
    restored = new.check.restored_commits if new.check else ()
    earlier = (replace(row, weakens_tests=False) if row.commit in restored else row for row in commits)
    return [*earlier, new]


def list_test_reasons(commits: Sequence[JudgedCommit]) -> list[VerdictReason]:
    """List why the tests of the last of ``commits``, which have no new failure, leave doubts or gaps."""
    if not commits:
        return [VerdictReason(VerdictCause.NO_RECORD)]
    last = commits[-1]
    causes = [VerdictCause.NO_RECORD] if all(row.is_repair for row in commits) else []
    if not last.has_test_command:
        causes.append(VerdictCause.NO_TEST_COMMAND)
    if last.check and last.check.had_no_test:
        causes.append(VerdictCause.HAD_NO_TEST)
    if last.only_in_workspace:
        causes.append(VerdictCause.ONLY_IN_WORKSPACE)
    # A commit that was reported twice gives each reason once.
    of_commits = {
        (row.commit, cause): VerdictReason(cause, row) for row in commits if (cause := _judge_earlier_tests(row, last))
    }
    reasons = [*_list_gap_reasons(commits), *of_commits.values(), *map(VerdictReason, causes)]
    if last.proof and last.proof.ignores_failures:
        reasons.append(VerdictReason(VerdictCause.FAILURES_IGNORED, last))
    return reasons


def split_checking_commands(commands: Sequence[str], commit: JudgedCommit) -> tuple[list[str], list[str]]:
    """Return those test ``commands`` of ``commit`` that passed, and those that had only old failures.

    A command that has checked nothing is in neither list.
    """
    comparison = commit.comparison
    checking = [command for command in commands if not _is_among(command, comparison.unchecked_commands)]
    failed = [command for command in checking if _is_among(command, comparison.failed_commands)]
    if comparison.old_failures and not failed:
        return [], checking  # The proof does not say which command has them.
    return [command for command in checking if command not in failed], failed


def _is_among(command: str, others: Sequence[str]) -> bool:
    # Each list cuts a long command in its own way.
    return any(
        command[:MAX_COMMAND_CHARS] == other[:MAX_COMMAND_CHARS]
        or (other.endswith("…") and command.startswith(other[:-1]))
        for other in others
    )


def list_answers(review: ModelReview, status: CriterionStatus) -> list[CriterionAnswer]:
    return [answer for answer in review.criteria if answer.status is status]


def list_unsettled_answers(review: ModelReview) -> list[CriterionAnswer]:
    """List the issue's own criteria about which the reviewer cannot tell."""
    answers = list_answers(review, CriterionStatus.CANNOT_TELL)
    return [answer for answer in answers if not is_shared_criterion(answer.criterion)]


def has_objections(review: ModelReview) -> bool:
    return bool(review.findings or list_answers(review, CriterionStatus.NOT_MET))


def _list_gap_reasons(commits: Sequence[JudgedCommit]) -> Iterator[VerdictReason]:
    """Yield the commands that have checked nothing at last, and the projects that any commit changed without cover."""
    last = commits[-1]
    if commands := last.comparison.unchecked_commands:
        yield VerdictReason(VerdictCause.UNCHECKED_COMMANDS, last, commands)
    folders = {folder for row in commits if row.proof for folder in row.proof.uncovered_folders}
    if folders and last.has_test_command:
        yield VerdictReason(VerdictCause.UNCOVERED_FOLDERS, names=tuple(sorted(folders)))


def _list_comparison_reasons(commits: Sequence[JudgedCommit]) -> Iterator[VerdictReason]:
    """Yield the remarks on tests that fail on the base or are unsteady. None of them lowers a verdict."""
    if commits and (last := commits[-1].comparison).old_failures:
        yield VerdictReason(VerdictCause.OLD_FAILURES, commits[-1], last.old_failures, last.old_failure_count)
    # The base of a later commit may not have been tested.
    if mending := next((row for row in reversed(commits) if row.comparison.mended), None):
        yield VerdictReason(VerdictCause.MENDED, mending, mending.comparison.mended, mending.comparison.mended_count)
    if unsteady := dict.fromkeys(name for row in commits for name in row.comparison.unsteady):
        yield VerdictReason(VerdictCause.UNSTEADY, names=tuple(unsteady))


def _judge_earlier_tests(row: JudgedCommit, last: JudgedCommit) -> VerdictCause | None:
    """Return what is still doubtful or unknown at ``last`` about the tests from before the commit ``row``."""
    if row.weakens_tests:
        return VerdictCause.EARLIER_TESTS_FAIL
    if row.check is None:
        return VerdictCause.EARLIER_TESTS_UNKNOWN if last.has_test_command else None
    if _runs_fewer_tests(row.check, row.check) and not _has_tests_back(row.check, last.check):
        return VerdictCause.FEWER_TESTS
    return None if row.check.outcome in _KNOWN_OUTCOMES else VerdictCause.EARLIER_TESTS_UNKNOWN


def _runs_fewer_tests(check: EarlierTestsCheck, later: EarlierTestsCheck) -> bool:
    """Return whether ``later`` ran fewer tests than there were before the commit of ``check``."""
    after = SuiteCounts(passed=0) if later.had_no_test else later.after
    if check.before and after:
        still_skips = check.skips_earlier_tests and after.skipped > check.before.skipped
        return after.passed < check.before.passed or still_skips
    return later.had_no_test and check.outcome is EarlierTestsOutcome.PASS


def _has_tests_back(check: EarlierTestsCheck, later: EarlierTestsCheck | None) -> bool:
    if later is None or (check.before and not later.after):
        return False
    return not _runs_fewer_tests(check, later)


def _list_commit_reasons(commits: Sequence[JudgedCommit]) -> Iterator[VerdictReason]:
    for position, row in enumerate(commits, start=1):
        finished = [later for later in commits[position:] if not later.broke_off]
        # A later repair may be about something else. Only a review says that the issue itself is complete.
        is_made_up = any(row.is_repair or _is_reviewed(later) for later in finished)
        if row.broke_off and not is_made_up:
            yield VerdictReason(VerdictCause.BROKE_OFF, row)
    # Of a repair it is said beside its commit, so that the verdict stays short.
    work = next((row for row in commits if not row.is_repair), None)
    if work and work.check and work.check.adds_no_test:
        yield VerdictReason(VerdictCause.ADDS_NO_TEST, work)


def _is_reviewed(row: JudgedCommit) -> bool:
    return row.review is not None and row.review.failure is None


def _list_review_reasons(commits: Sequence[JudgedCommit]) -> Iterator[VerdictReason]:
    """Yield what the newest review says. Its doubts last until the next review, its consent for one commit."""
    asked = [row for row in commits if row.review]
    if not asked:
        if commits:
            yield VerdictReason(VerdictCause.NO_REVIEWER)
        return
    reviewed = next(filter(_is_reviewed, reversed(asked)), None)
    if reviewed is not asked[-1]:
        yield VerdictReason(VerdictCause.NOT_REVIEWED, asked[-1])
    if reviewed is None or reviewed.review is None:
        return
    # A clean merge of the base leaves the reviewed work as it was.
    is_current = all(
        row.commit == reviewed.commit or (row.proof and row.proof.merged_onto)
        for row in commits[commits.index(reviewed) :]
    )
    if not is_current:
        yield VerdictReason(VerdictCause.REVIEW_OUTDATED, reviewed)
    if has_objections(reviewed.review):
        yield VerdictReason(VerdictCause.REVIEWER_OBJECTS, reviewed)
    elif list_unsettled_answers(reviewed.review):
        yield VerdictReason(VerdictCause.REVIEWER_CANNOT_TELL, reviewed)
    elif is_current:
        yield VerdictReason(VerdictCause.REVIEWER_AGREES, reviewed)
