"""Lists the kinds of findings with their weights, and the verdicts that these weights lead to."""

from enum import Enum, StrEnum
from typing import Self


class Verdict(StrEnum):
    """What a person is told about the work on an issue. The most doubtful comes first."""

    WORTH_A_LOOK = "worth-a-look"
    NOT_CHECKED = "not-checked"
    NOTHING_FOUND = "nothing-found"

    @property
    def rank(self) -> int:
        return list(Verdict).index(self)


class Weight(Enum):
    """How much a finding weighs: the best verdict that it leaves, and whether a merge warns of it."""

    DOUBT = Verdict.WORTH_A_LOOK, True
    BLIND_SPOT = Verdict.NOT_CHECKED, True
    """Something was not checked, and the test of the merge would not say so."""
    GAP = Verdict.NOT_CHECKED, False
    UNFINISHED = Verdict.NOTHING_FOUND, True
    """The commits may be sound, but something around them is still open."""
    NOTE = Verdict.NOTHING_FOUND, False

    def __init__(self, verdict: Verdict, is_warning: bool) -> None:
        self.verdict = verdict
        self.is_warning = is_warning


class FindingKind(StrEnum):
    """What a finding says. Its value is in JSON and in the log, so it never changes."""

    weight: Weight

    def __new__(cls, value: str, weight: Weight) -> Self:
        kind = str.__new__(cls, value)
        kind._value_ = value
        kind.weight = weight
        return kind

    # About the commits of an issue
    NEW_FAILURES = "new-failures", Weight.DOUBT
    EARLIER_TESTS_FAIL = "earlier-tests-fail", Weight.DOUBT
    FAILURES_IGNORED = "failures-ignored", Weight.DOUBT
    FEWER_TESTS = "fewer-tests", Weight.DOUBT
    BROKEN_FILES = "broken-files", Weight.DOUBT
    REVIEWER_OBJECTS = "reviewer-objects", Weight.DOUBT
    EXITED_WITH_ERROR = "broke-off", Weight.DOUBT
    """The agent could not finish. If that is for lack of a permission, the finding names the refused calls."""
    UNPUBLISHED_WORK = "unpublished-work", Weight.DOUBT
    LOCAL_CHANGES_LOST = "local-changes-lost", Weight.DOUBT
    UNCOVERED_FOLDERS = "uncovered-folders", Weight.BLIND_SPOT
    NO_RECORD = "no-record", Weight.GAP
    UNTESTED_COMMITS = "untested-commits", Weight.GAP
    NO_TEST_COMMAND = "no-test-command", Weight.GAP
    HAD_NO_TEST = "had-no-test", Weight.GAP
    UNCHECKED_COMMANDS = "unchecked-commands", Weight.GAP
    UNCHECKED_FILES = "unchecked-files", Weight.GAP
    ONLY_IN_WORKSPACE = "only-in-workspace", Weight.GAP
    EARLIER_TESTS_UNKNOWN = "earlier-tests-unknown", Weight.GAP
    NOT_REVIEWED = "not-reviewed", Weight.GAP
    REVIEW_OUTDATED = "review-outdated", Weight.GAP
    REVIEWER_CANNOT_TELL = "reviewer-cannot-tell", Weight.GAP
    TESTS_HOLD = "tests-hold", Weight.NOTE
    DOCUMENTS_HOLD = "documents-hold", Weight.NOTE
    IDLE_COMMANDS = "idle-commands", Weight.NOTE
    OLD_FAILURES = "old-failures", Weight.NOTE
    FIXED = "mended", Weight.NOTE
    FLAKY = "unsteady", Weight.NOTE
    ADDS_NO_TEST = "adds-no-test", Weight.NOTE
    REVIEWER_AGREES = "reviewer-agrees", Weight.NOTE
    NO_REVIEWER = "no-reviewer", Weight.NOTE
    UNPUBLISHED_BY_PRODUCTS = "unpublished-by-products", Weight.NOTE

    # About a pull request
    REPAIR_RUNS = "repair-runs", Weight.UNFINISHED
    CHANGES_REQUESTED = "changes-requested", Weight.UNFINISHED
    RETEST_DUE = "retest-due", Weight.UNFINISHED
    REPAIR_DUE = "repair-due", Weight.UNFINISHED
    RERUN_LATER = "rerun-later", Weight.UNFINISHED
    RERUN_DUE = "rerun-due", Weight.UNFINISHED
    UNREAD_COMMAND = "unread-command", Weight.UNFINISHED
    SEEMS_DROPPED = "seems-dropped", Weight.UNFINISHED
    BUILDS_ON_REVERT = "builds-on-revert", Weight.UNFINISHED
    """It builds on merged work that an open revert takes back."""
    NEW_SOURCE = "new-source", Weight.UNFINISHED
    COPY_OUTDATED = "copy-outdated", Weight.UNFINISHED
    OUTSIDE_DEPENDENTS = "outside-users", Weight.UNFINISHED

    # About what people and agents have said
    QUESTION = "question", Weight.UNFINISHED
    NO_CHANGE = "no-change", Weight.UNFINISHED
    UNANSWERED = "unanswered", Weight.UNFINISHED
    UNREAD_COMMENTS = "unread-comments", Weight.UNFINISHED
    ANSWERED_UNCHANGED = "answered-unchanged", Weight.UNFINISHED

    # About a plan and its parts
    PLAN_REVIEWER_OBJECTS = "plan-reviewer-objects", Weight.DOUBT
    PLAN_FEEDBACK_WITH_PLANNER = "wish-with-planner", Weight.UNFINISHED
    PLAN_FEEDBACK_PROPOSED = "wish-proposed", Weight.UNFINISHED
    PLAN_FEEDBACK_UNANSWERED = "wish-unanswered", Weight.UNFINISHED
    WORK_REMOVED = "work-removed", Weight.UNFINISHED
    MISSING = "missing", Weight.UNFINISHED
    MANUAL_STEP = "manual-step", Weight.UNFINISHED
