"""Judges the checks of one commit, for merges, repairs, turns and reviews. No other code decides that. Pure.

The results come from GitHub (``features/pulls/merging/ci_results.py``) or from the state
(``feature_tables/ci_runs.py``), which has only those that passed or failed.
"""

from collections.abc import Iterable, Sequence
from enum import StrEnum

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant

RECENT_PULLS_TO_SAMPLE = 5
"""The number of other pull requests from which ecos learns which checks to expect."""
MAX_CHECK_NAME_LENGTH = 100
MAX_REASON_LENGTH = 250
CheckKey = int | str
"""What is the same for a check on every commit: the id of a workflow, whose runs may differ in name, or else a name."""


class CheckOutcome(StrEnum):
    """How one check stands, or all checks of a commit together."""

    PASSED = "passed"
    FAILED = "failed"
    UNFINISHED = "unfinished"
    """It ended without a word on the code, as a cancelled run does."""
    RUNNING = "running"
    SKIPPED = "skipped"
    MISSING = "missing"


OUTCOME_BY_CONCLUSION = {
    **dict.fromkeys(("success", "neutral"), CheckOutcome.PASSED),
    **dict.fromkeys(("failure", "error", "timed_out", "startup_failure"), CheckOutcome.FAILED),
    "pending": CheckOutcome.RUNNING,
    "skipped": CheckOutcome.SKIPPED,
}


def classify_conclusion(conclusion: str | None) -> CheckOutcome:
    """Return what GitHub's conclusion of a run, or state of a status, means. An unknown word has not passed."""
    return OUTCOME_BY_CONCLUSION.get(conclusion or "pending", CheckOutcome.UNFINISHED)


class CheckResult(Record):
    """One workflow run, job, check run or commit status."""

    key: CheckKey
    name: str
    """Its name, which is other people's text."""
    outcome: CheckOutcome
    began: Instant = Instant(0)
    page_path: str = ""
    """The path of its page on GitHub, relative to the page of the repository."""
    is_job: bool = False
    """Whether its workflow run counts in its place. That run knows of ``continue-on-error`` and of newer runs."""
    lacks_jobs: bool = False
    """Whether it is a run that failed without jobs, as for an invalid workflow file. No pull request shows it."""
    on_draft: bool = False
    """Whether it is known to have begun while its pull request was a draft."""
    why_unstarted: str | None = None
    """For a failed check that never started, GitHub's reason, which is foreign text and may be empty."""
    workflow_path: str = ""
    """The file of its workflow, if it is a run or a job of GitHub Actions."""
    commit: str = ""
    """The commit on which it ran, if it was read from GitHub."""


class UnstartedChecks(Record):
    """The checks of a commit that are red since GitHub never started their jobs."""

    names: tuple[str, ...]
    reason: str = ""
    """GitHub's reason for the first of them, if ecos may read it."""


class CheckReport(Record):
    """The judgment of the checks of one commit."""

    passed: tuple[CheckResult, ...] = ()
    failed: tuple[CheckResult, ...] = ()
    """The checks that ended and did not pass, also those that were cancelled."""
    running: tuple[CheckResult, ...] = ()
    skipped: tuple[CheckResult, ...] = ()
    """The expected checks that were skipped."""
    missing: tuple[CheckResult, ...] = ()
    """The expected checks that have not come."""

    @property
    def outcome(self) -> CheckOutcome:
        """How the checks stand together. A commit that has none and expects none has passed."""
        if self.failed:
            return CheckOutcome.FAILED
        if self.running:
            return CheckOutcome.RUNNING
        if self.skipped:
            return CheckOutcome.SKIPPED
        return CheckOutcome.MISSING if self.missing else CheckOutcome.PASSED


def judge_checks(results: Sequence[CheckResult], expected: Iterable[CheckResult] = ()) -> CheckReport:
    """Judge a commit that has ``results``, and on which each of the ``expected`` checks must run."""

    def select(*outcomes: CheckOutcome) -> tuple[CheckResult, ...]:
        return tuple(check for check in results if check.outcome in outcomes and not check.is_job)

    running = select(CheckOutcome.RUNNING)
    ran = _find_keys_that_ran(results)
    present = {check.key: check for check in results}
    absent = {check.key: check for check in expected if check.key not in ran}
    return CheckReport(
        passed=select(CheckOutcome.PASSED),
        failed=select(CheckOutcome.FAILED, CheckOutcome.UNFINISHED),
        running=running,
        skipped=tuple(present[key] for key in absent if key in present),
        missing=tuple(
            replace(check, outcome=CheckOutcome.MISSING, page_path="")
            for key, check in absent.items()
            # GitHub shows a job only once the jobs that it needs have ended.
            if key not in present and not (check.is_job and running)
        ),
    )


def list_required_checks(names: Iterable[str], results: Sequence[CheckResult]) -> list[CheckResult]:
    """List the checks that must run because a rule requires ``names``.

    GitHub takes a skipped check as passed. So does ecos, unless it was skipped on a draft.
    """
    not_needed = {check.key for check in results if check.outcome is CheckOutcome.SKIPPED and not check.on_draft}
    required = (CheckResult(make_check_key(name), name, CheckOutcome.MISSING) for name in names)
    return [check for check in required if check.key not in not_needed]


def list_usual_checks(history: Sequence[Sequence[CheckResult]], results: Sequence[CheckResult]) -> list[CheckResult]:
    """List the checks that ran on all commits of ``history``, which are the heads of recent pull requests.

    A check that never runs on drafts stays usual although a draft skipped it. If no check is usual and none of
    ``results`` ran, any earlier check is expected, since CI may be down.
    """
    earlier = [check for commit in history for check in commit if _has_run(check)]
    run_on_drafts = {check.key for check in earlier if check.on_draft}
    usual = earlier
    for commit in history:
        excused = {check.key for check in commit if check.on_draft} - run_on_drafts
        had = excused | _find_keys_that_ran(commit)
        usual = [check for check in usual if check.key in had]
    return usual if usual or _find_keys_that_ran(results) else earlier


def may_lack_usual_check(history: Sequence[Sequence[CheckResult]], results: Sequence[CheckResult]) -> bool:
    """Return whether ``results`` may lack a usual check, if ``history`` is only the first part of the history."""
    ran = _find_keys_that_ran(results)
    if not (history and ran):
        return True
    common = set.intersection(*({check.key for check in commit} for commit in history))
    return bool(common - ran)


def make_check_key(name: str) -> CheckKey:
    """Make the key of a job, check run or status. GitHub ignores the case of a status's name."""
    return name.casefold()


def list_check_names(checks: Iterable[CheckResult]) -> tuple[str, ...]:
    """List the names of ``checks``, sorted and each once."""
    return tuple(sorted({clean_check_name(check.name) for check in checks}))


def find_unstarted_checks(checks: Iterable[CheckResult]) -> UnstartedChecks | None:
    """Name those of ``checks`` that never started, if there are any."""
    unstarted = [check for check in checks if check.why_unstarted is not None]
    reason = next(filter(None, (check.why_unstarted for check in unstarted)), "")
    return UnstartedChecks(list_check_names(unstarted), reason) if unstarted else None


def clean_check_name(name: str, max_length: int = MAX_CHECK_NAME_LENGTH) -> str:
    """Return a check's name as one short line that cannot end a code span or control a terminal."""
    visible = "".join(char if char.isprintable() else " " for char in name)
    line = " ".join(visible.replace("`", "'").split())
    return line if len(line) <= max_length else f"{line[:max_length]}…"


def _has_run(check: CheckResult) -> bool:
    return check.outcome is not CheckOutcome.SKIPPED and not check.lacks_jobs


def _find_keys_that_ran(results: Iterable[CheckResult]) -> set[CheckKey]:
    return {check.key for check in results if _has_run(check)}
