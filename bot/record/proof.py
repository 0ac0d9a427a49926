"""Defines what is known about one commit beyond its passing tests: the run of the earlier tests, and a review.

A ``CommitProof`` has the words of agents and the names of files. So it is stored as a text that can be erased,
and never in an entry of the log.
"""

from collections.abc import Callable
from enum import StrEnum
from typing import Any, cast

from bot.basics.record import Record, get_field_values, has_fields, replace

MAX_COMMAND_CHARS = 500
"""The number of characters that the bot keeps of a command."""
MAX_PROOF_ROWS = 50
"""The number of tests, files, criteria or findings that a proof keeps."""
MAX_PROOF_TEXT_CHARS = 600
"""The number of characters that a proof keeps of each name or statement."""
MAX_PROOF_BYTES = 100_000
"""Above this size the texts of a proof are cut further, so that the bot accepts the call that has it."""
MAX_TEST_OUTPUT_CHARS = 2_000
"""The number of characters that a proof keeps from the end of the tests' output."""


class EarlierTestsOutcome(StrEnum):
    """What the tests and test settings from before a commit say about its code."""

    NOT_NEEDED = "not-needed"
    """The commit changes no existing test, and nothing about how tests run."""
    PASS = "pass"
    FAIL = "fail"
    TURNED_OFF = "turned-off"
    """They were not run, since the profile says so."""
    CANNOT_TELL = "cannot-tell"
    """The files do not tell tests from code, or from its build."""
    COULD_NOT_RUN = "could-not-run"
    """Their run gave no result, for example since the time was up."""
    FAILED_BEFORE = "failed-before"
    """They fail, but do so on the base branch too."""


class SuiteCounts(Record):
    """The numbers of tests in one run."""

    passed: int
    skipped: int = 0
    failed: int = 0
    """In a commit's own run, these are only the failures that a test command ignores."""


class EarlierTestsCheck(Record):
    """Says whether a commit has weakened the tests."""

    outcome: EarlierTestsOutcome
    failed_tests: tuple[str, ...] = ()
    """The earlier tests that no longer pass as they were, if the toolchain names them."""
    changed_files: tuple[str, ...] = ()
    """The tests and test settings that the commit changes or removes."""
    agent_reason: str = ""
    """Why the agent changed them, in its own words."""
    before: SuiteCounts | None = None
    after: SuiteCounts | None = None
    had_no_test: bool = False
    """Whether the commit's own run is known to have had no test."""
    adds_no_test: bool = False
    """Whether the commit changes code and adds no test."""
    restored_commits: tuple[str, ...] = ()
    """Those of ``AttemptSpec.weakening_commits`` whose earlier tests pass again on this commit."""
    ignored_failures: tuple[str, ...] = ()
    """The tests that the commit's own run names as failed, although its command succeeds."""
    skips_earlier_tests: bool = False
    """Whether more of the earlier tests skip themselves on the new code."""
    changed_places: tuple[str, ...] = ()
    """Where the commit changes ``changed_files``, each as ``PATH:LINE`` or ``PATH``. Older proofs lack it."""
    lost_tests: tuple[str, ...] = ()
    """The earlier tests that pass, and that the commit removes although no other test takes their place."""
    failure_count: int = 0
    """How many tests fail in the failed commands of the commit's own run, which ``after`` leaves out."""
    own_removed_count: int = 0
    """How many passing tests in ``before`` may go, since the issue itself or the reverted work had added them."""
    restored_tests: tuple[str, ...] = ()
    """The ``lost_tests`` of earlier commits that this one has again, while others of them are still gone."""


class BaseComparison(Record):
    """What the tests of a commit without a new failure have shown beside those of its base.

    Each list has at most ``MAX_PROOF_ROWS`` names.
    """

    old_failures: tuple[str, ...] = ()
    """The tests that fail, and fail on the base too."""
    old_failure_count: int = 0
    mended: tuple[str, ...] = ()
    """The tests, or the commands that name none, that fail on the base and pass now."""
    mended_count: int = 0
    unsteady: tuple[str, ...] = ()
    """The tests, or the commands that name none, that failed once and passed once."""
    unchecked_commands: tuple[str, ...] = ()
    """The commands that fail, and have checked nothing, since their failure cannot be compared with the base's."""
    failed_commands: tuple[str, ...] = ()
    """All commands that fail: those that already fail on the base, the unchecked ones, and the idle ones."""
    idle_commands: tuple[str, ...] = ()
    """The linters and proposed set-up commands whose failure says nothing, while tests or a build were compared."""
    has_only_unproven_gaps: bool = False
    """Whether each unchecked command was proposed by ecos, and has never worked."""
    lacks_library: bool = False
    """Whether one of the idle commands cannot see an unmerged library."""
    missing_programs: tuple[str, ...] = ()
    """The programs for whose lack commands fail."""
    withheld_files: tuple[str, ...] = ()
    """The local files that the commit and its base were tested without, and ``$NAME`` for each secret variable."""
    unlisted_env_files: tuple[str, ...] = ()
    """The files such as ``.env`` that the failing commands may need, and that ``local_files`` does not list."""


class FileFault(StrEnum):
    """Why a file can no longer be read as before."""

    DOES_NOT_PARSE = "does-not-parse"
    NOT_UTF8 = "not-utf-8"
    GARBLED = "garbled"
    CONFLICT_MARKER = "conflict-marker"
    DOUBLED_KEY = "doubled-key"
    GAINED_BYTE_ORDER_MARK = "gained-byte-order-mark"
    LOST_BYTE_ORDER_MARK = "lost-byte-order-mark"
    DEAD_LINK = "dead-link"


class BrokenFile(Record):
    """A fault that a file did not have before."""

    path: str
    fault: FileFault
    line: int = 0
    """It counts from 1, and is 0 if it is not known."""
    detail: str = ""
    """What the parser says, the garbled word, the doubled key, or the target of the link."""


class FileCheck(Record):
    """What the changed files show when they are held against their earlier versions. No command runs for it.

    Each list has at most ``MAX_PROOF_ROWS`` rows.
    """

    checked_count: int = 0
    """How many of the changed files were read."""
    broken: tuple[BrokenFile, ...] = ()
    broken_count: int = 0
    unchecked: tuple[str, ...] = ()
    """The files that are beyond the limits of size, nesting or time, or for which ecos has no fitting parser."""
    unchecked_count: int = 0
    changes_only_documents: bool = False
    """Whether no changed file is code, or says how code is installed, built or run."""
    agent_reason: str = ""
    """Why the agent has left the faults as they are, in its own words."""
    missing_python: int = 0
    """The N of a Python 3.N for whose lack a file is unchecked, or 0."""


class CriterionStatus(StrEnum):
    """A reviewer's answer about one criterion."""

    MET = "met"
    NOT_MET = "not-met"
    CANNOT_TELL = "cannot-tell"


class CriterionAnswer(Record):
    """What a reviewer says about one criterion."""

    criterion: str
    status: CriterionStatus
    place: str = ""
    """A place that ecos has verified, such as ``src/api.py:12``, or empty."""
    reason: str = ""


class ReviewObjection(Record):
    """Something that should stop a merge, in a reviewer's opinion."""

    text: str
    place: str = ""
    """A place that ecos has verified, or empty."""


class ReviewFailure(StrEnum):
    """Why a reviewer gave no review."""

    FAILED = "failed"
    """Its program did not start, or did not finish."""
    BAD_ANSWER = "bad-answer"
    LIMIT = "limit"
    """Time or money was used up."""


class ModelReview(Record):
    """A model's opinion of one commit, or with ``failure`` the reason why there is none."""

    profile: str
    failure: ReviewFailure | None = None
    criteria: tuple[CriterionAnswer, ...] = ()
    findings: tuple[ReviewObjection, ...] = ()
    objection: str = ""
    """What the author answered to the findings."""
    seconds: float = 0
    dollars: float | None = None
    """The cost of all reviews, if it is known."""
    had_round: bool = False
    """Whether the author was given its chance to fix or to object."""


class UnpublishedReason(StrEnum):
    """Why a change of an agent is not on GitHub."""

    STASHED = "stashed"
    OTHER_BRANCH = "other-branch"
    IGNORED = "ignored"
    LIKE_PACKAGES = "like-packages"
    """It is test data in a folder with the name of a cache or of installed packages."""
    HIDDEN = "hidden"
    """It has git's flag ``skip-worktree`` or ``assume-unchanged``."""
    AGENT_SETTINGS = "agent-settings"
    LINE_ENDS = "line-ends"
    OTHER_REPOSITORY = "other-repository"
    """It is in a sibling or a submodule."""
    AMBIGUOUS = "ambiguous"
    """The runner's disk has one file for names that differ in case, or lacks executable bits or symbolic links."""
    FIX_TAKEN_BACK = "mend-taken-back"
    NOT_REVERTED = "not-reverted"
    """The work is a revert, and the file is still as the reverted pull request has made it."""
    BY_PRODUCT = "by-product"
    """It looks written by a tool. This is the only reason that leaves a verdict as it is."""


class UnpublishedChange(Record):
    """A file that an agent has changed, and whose change is not published."""

    path: str
    """A sibling's file is ``../NAME/PATH``. ``FOLDER/*`` stands for more files than a proof can name."""
    reason: UnpublishedReason

    @property
    def may_be_work(self) -> bool:
        return self.reason is not UnpublishedReason.BY_PRODUCT


class NewFailures(Record):
    """What fails with a pull request, and passes on its base. Each list has at most ``MAX_PROOF_ROWS`` names."""

    tests: tuple[str, ...] = ()
    commands: tuple[str, ...] = ()
    """The failed commands that name no test."""
    count: int = 0
    """How many tests and commands there are."""


class CommitProof(Record):
    """All that a runner found out about one commit. It travels whole from the tests to the verdict and the review."""

    earlier_tests: EarlierTestsCheck | None = None
    """``None`` if no test command ran."""
    test_output: str = ""
    """The end of what the commit's own tests wrote."""
    review: ModelReview | None = None
    """``None`` if the profile names no reviewer."""
    broke_off: bool = False
    """Whether the last agent that changed anything did not finish."""
    merged_onto: str = ""
    """The branch's earlier head, if the commit is a clean merge of the base that no agent wrote."""
    comparison: BaseComparison | None = None
    """``None`` if all commands passed at the first try, and no failure of the base is known."""
    uncovered_folders: tuple[str, ...] = ()
    """The folders of the projects that the commit changes, and that no test command covers. The root's is ``.``."""
    unpublished: tuple[UnpublishedChange, ...] | None = None
    """What the issue's work lacks at this commit, also of earlier pushes. ``None`` if an older runner pushed it."""
    diff_digest: str = ""
    """The digest of all that a merge of the commit would bring into the default branch, if that is known."""
    files: FileCheck | None = None
    """Its faults include those that remain of the issue's earlier commits. ``None`` if an older runner pushed it."""
    parent: str = ""
    """The branch's head before the push, if it had one. Older proofs lack it."""
    new_failures: NewFailures | None = None
    """Only the test of a merge has any, since a runner pushes no commit with a new failure."""
    overwritten_paths: tuple[str, ...] | None = None
    """The files whose local changes a copy replaces. ``None`` if the commit is no copy."""
    removed_paths: tuple[str, ...] = ()
    """The files that a copy leaves out, since the repository has deleted or renamed them."""
    source_authors: tuple[str, ...] = ()
    """The names in the commits of a copy's source, since the version that the copy replaces."""
    paths_given_bit: tuple[str, ...] = ()
    """The files that a copy makes executable."""
    paths_given_lf: tuple[str, ...] = ()
    """The scripts in which a copy replaces CRLF with LF."""
    refused_calls: tuple[str, ...] | None = None
    """The calls for which the issue's agents were refused a permission. ``None`` leaves the list of earlier commits."""

    @property
    def ignores_failures(self) -> bool:
        """Whether the test command succeeds, although it reports failed tests."""
        check = self.earlier_tests
        return bool(check and (check.ignored_failures or (check.after and check.after.failed)))

    @property
    def fails_earlier_tests(self) -> bool:
        check = self.earlier_tests
        return check is not None and check.outcome is EarlierTestsOutcome.FAIL


def clean_proof(proof: CommitProof, clean: Callable[[str], str] = str) -> CommitProof:
    """Return ``proof`` within its limits. ``clean`` masks each text before it is cut."""
    output = clean(proof.test_output)[-MAX_TEST_OUTPUT_CHARS:]
    for max_chars in (MAX_PROOF_TEXT_CHARS, 200, 64):
        cleaned = clean_record(replace(proof, test_output=""), clean, max_chars)
        if len(repr(cleaned).encode()) <= MAX_PROOF_BYTES:
            break
    return replace(cleaned, test_output=clean_record(output, str, MAX_TEST_OUTPUT_CHARS))


def clean_record[RecordT](
    record: RecordT, clean: Callable[[str], str], max_chars: int = MAX_PROOF_TEXT_CHARS
) -> RecordT:
    """Return ``record`` with ``clean`` applied to each text in it, and with texts and lists cut to their limits."""
    cleaned: Any = record
    if type(record) is str:
        text = clean(cleaned).encode(errors="replace").decode()  # A file's name may be no Unicode.
        cleaned = text[: max_chars - 1] + "…" if len(text) > max_chars else text
    elif isinstance(record, tuple):
        cleaned = tuple(clean_record(row, clean, max_chars) for row in record[:MAX_PROOF_ROWS])
    elif has_fields(record):
        values = get_field_values(record).values()
        cleaned = type(cleaned)(*(clean_record(value, clean, max_chars) for value in values))
    return cast("RecordT", cleaned)
