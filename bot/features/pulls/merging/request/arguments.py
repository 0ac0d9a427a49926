"""The arguments and results of the operations behind ``ecos merge``."""

import dataclasses
from enum import StrEnum

from bot.api.arguments import JsonObject
from bot.basics.record import Record
from bot.findings.detail import FindingDetail
from bot.record.merge_tests import MergeTestRegistration

UNREADABLE_STAGE = "unreadable"
"""The stage of a row that is left out since GitHub keeps failing."""
MAX_DETAILED_PULLS = 6
"""A longer list of a merge gives the order first, and then each sentence once."""
MERGING_OFF_MESSAGE = "Merging is off. To turn it on, add `merge: true` to ecosystem.yml."


@dataclasses.dataclass(frozen=True, slots=True)
class ShownPull:
    """A pull request with the head commit and the name of the base branch that a person was shown."""

    item: str
    head: str
    base: str
    tester: str = dataclasses.field(default="", compare=False)
    """The profile whose test the person was promised, if any."""
    gap: str | None = dataclasses.field(default=None, compare=False)
    """The ``gap`` of the row that the person was shown. A client that leaves it out accepts the one known now."""
    trial: str | None = dataclasses.field(default=None, compare=False)
    """The ``trial`` of that row, which a client may leave out likewise."""


class NamedRelease(Record):
    """The version of a library to which a person wants the pins moved."""

    library: str
    """The name of its repository, with or without the owner, or the name of its package."""
    version: str


class MergeStepName(StrEnum):
    """The steps of one pull request's merge, in their order."""

    TESTS = "tests"
    PIN = "pin"
    CHECKS = "checks"
    MERGE = "merge"
    BRANCH = "branch"


class MergeStepState(StrEnum):
    """How far a step has got."""

    PENDING = "pending"
    RUNNING = "running"
    PASSED = "passed"
    SKIPPED = "skipped"
    HELD = "held"


class MergeStepRow(Record):
    """One step of a merge. ``label`` and ``words`` are its name and state in the reader's language."""

    name: MergeStepName
    state: MergeStepState
    label: str
    words: str


class PinSideEffect(Record):
    """Something that a move of pins does besides moving them, in whole sentences."""

    words: str
    is_warning: bool = False


class MergedPull(Record):
    """A merged pull request, with the commit that it left on ``branch`` if ecos watched that."""

    item: str
    title: str
    url: str
    branch: str
    commit: str
    old_pins: str = ""
    """The sentences that name the pins and files which it has left at a library's old version."""


class OpenEntry(Record):
    """An open issue of a plan, or without ``item`` an unticked line."""

    title: str
    item: str = ""
    url: str = ""


class MergeSummary(Record):
    """What is merged of a plan or pull request, by any request or by hand, and what is left."""

    merged: tuple[MergedPull, ...]
    unmerged_count: int
    still_open: tuple[OpenEntry, ...]
    can_close: bool
    """Whether it is an open plan without an open pull request, whose merges have harmed no branch."""


class ClosePlan(Record):
    """Asks to close the merged plan ``item``."""

    item: str
    shown_open_count: int = 0
    """How many entries the person was shown as still open."""


class MergeListRow(Record):
    """One pull request or issue in a ``MergeList``."""

    item: str
    title: str
    url: str
    head: str = ""
    base: str = ""
    stage: str = ""
    """The stage of the pull request in a merge request. It is empty before a request."""
    note: str = ""
    """What there is to say of the item, as the rest of a sentence that begins with its name."""
    pins: str = ""
    """The sentences that say what becomes of each pin that had an unmerged library."""
    despite_checks: bool = False
    """Whether ``--despite-checks-of`` names the pull request."""
    branch_update: str = ""
    """The sentence that announces a merge of the base into the branch, if it may get one."""
    test: str = ""
    """The sentence that says whether ecos tests the merge."""
    tester: str = ""
    """The profile that tests the merge if something has moved, if there is one."""
    steps: tuple[MergeStepRow, ...] = ()
    """How far its merge has got. It is empty before a request."""
    gap: str = ""
    """The keys of what the list names as not checked, or as failing outside the merge, with spaces between them."""
    will_stop: bool = False
    """Whether a new request would stop at the pull request, for the reason in ``note``."""
    trial: str = ""
    """The digest of what the test install of its pins has found, if that is more than that they move."""
    pin_findings: tuple[PinSideEffect, ...] = ()
    may_keep_pins: bool = False
    """Whether a pin that needs a person may stay, unless the request has ``wait_for_pins``."""
    quote: str = ""
    """The words of the comment that a warning is about."""
    tests_users: bool = False
    """Whether a runner tests a user outside the merge with it."""
    kind: str = ""
    """The kind of finding that a warning is."""
    checks_files: bool = False
    """Whether a runner that is there checks its files, since it has no test command."""
    details: tuple[FindingDetail, ...] = ()
    """The evidence for a warning."""
    unawaited_checks: str = ""
    """The sentences that name the checks which its merge does without."""
    is_tested_again: bool = False
    """Whether the stop that it ``will_stop`` at rests on a failed test, which a request runs again."""
    short_note: str = ""
    """What to say in place of ``note`` to somebody who has just read the list, if ``note`` repeats that."""
    method: str = ""
    """The sentence that says how it is merged, if the method in ``ecosystem.yml`` is not allowed for it."""
    note_lines: tuple[str, ...] = ()
    """The ``note`` in lines: first its facts, and then each piece of advice with its label."""
    has_repair_advice: bool = False
    """Whether the ``note`` of a request says who repairs the pull request."""


MAX_PAUSE_SECONDS = 1_800
"""How long GitHub's rate limits may stretch the reading of hundreds of pull requests."""


class ListMerge(Record):
    """Asks what a merge of the plan or pull request ``item`` would take, and how its last request stands."""

    item: str
    only_request: bool = False
    """Whether to leave out what a new request would take, which saves the calls to GitHub."""
    releases: tuple[NamedRelease, ...] = ()
    offers: tuple[MergeTestRegistration, ...] = ()
    """The tests that the caller does itself, besides those of the runners that wait for work."""
    despite_checks_of: tuple[str, ...] = ()
    despite_checks: bool = False
    wait_for_pins: bool = False
    without_ci: bool = False
    may_be_stored: bool = False
    """Whether a large merge may be listed from what ecos has read, without asking GitHub."""

    @property
    def pause_seconds(self) -> int:
        return 0 if self.only_request else MAX_PAUSE_SECONDS


class MergeList(Record):
    """What a merge of ``item`` would take and leave out, and how its last request stands."""

    item: str
    is_on: bool
    is_laptop: bool
    pulls: tuple[MergeListRow, ...]
    """What a new request would merge, in order."""
    left_out: tuple[MergeListRow, ...]
    request: tuple[MergeListRow, ...]
    """The pull requests of the last request, each with its stage."""
    is_running: bool
    warnings: tuple[MergeListRow, ...] = ()
    """What is unfinished, although it does not stop the merge."""
    is_merged: bool = False
    """Whether all the work is merged already."""
    is_reverted: bool = False
    """Whether all that was merged is reverted again."""
    reverts: tuple[str, ...] = ()
    """The sentences about open reverts of the merged work, and about a part of it that is reverted."""
    listed_at: int = 0
    """The bot's time when it began this list, in milliseconds."""
    summary: MergeSummary | None = None
    """It is None while a merge runs, and before anything is merged."""
    waits_for_runner: bool = False
    """Whether the last request goes on only once a runner takes a job that none of the connected ones may."""
    is_stored: bool = False
    """Whether GitHub was not asked for this list."""


class RequestMerge(Record):
    """Asks to merge ``pulls`` of the plan or pull request ``item``, or with ``cancel`` to cancel its merge."""

    item: str
    pulls: tuple[ShownPull, ...] = ()
    despite_checks: bool = False
    cancel: bool = False
    releases: tuple[NamedRelease, ...] = ()
    offers: tuple[MergeTestRegistration, ...] = ()
    """The tests that the caller does itself, besides those of the runners that wait for work."""
    despite_checks_of: tuple[str, ...] = ()
    """The pull requests to merge despite their checks, if that is not to hold for all."""
    listed_at: int = 0
    """The time of the list that the person was shown. Changes that were asked for since then stop the merge."""
    wait_for_pins: bool = False
    """Whether to wait for a release or a move by hand, even if the tests pass with the old pin."""
    without_ci: bool = False
    """Whether to do without GitHub's checks, but not without ecos's tests."""

    @property
    def pause_seconds(self) -> int:
        return 0 if self.cancel else MAX_PAUSE_SECONDS


class JudgeChecks(Record):
    """Asks how the checks of ``pulls`` stand on GitHub now, and what a merge of ``item`` would do."""

    pulls: tuple[str, ...]
    item: str = ""


class FailedCheckRow(Record):
    """A check that ended and did not pass."""

    name: str
    url: str
    caused_by_change: bool
    why_unstarted: str | None = None
    """If it never started, GitHub's reason, which may be empty."""


class CheckSummary(Record):
    """How the checks of a pull request stand. They allow its merge if it has nothing but passed ones."""

    passed: int = 0
    failed: tuple[FailedCheckRow, ...] = ()
    running: tuple[str, ...] = ()
    skipped: tuple[str, ...] = ()
    """The expected checks that were skipped."""
    missing: tuple[str, ...] = ()
    """The expected checks that have not come."""
    is_unstable: bool = False
    """Whether GitHub says that a check has not passed, while ecos sees only passes."""
    judged_head: str | None = None
    """The commit that GitHub was asked about. If it was not asked, only passed and failed checks are known."""
    is_blocked: bool = False
    """Whether a rule of the base would stop a merge, and no check that is open or has failed explains that."""
    awaits_rerun: bool = False
    """Whether checks have failed only without a dependency, so that a merge waits for their next run."""
    retired: tuple[str, ...] = ()
    """The checks of earlier pull requests that are not awaited, since the workflows do not run them for this one."""


class JudgedChecks(Record):
    """The answer to ``JudgeChecks``."""

    summaries: tuple[CheckSummary | None, ...]
    """A summary for each pull request in turn, or ``None`` if GitHub did not answer."""
    prediction: JsonObject | None = None
    """A ``MergePrediction`` as JSON. Its type needs the state, which each command would then have to import."""
    comments: JsonObject | None = None
    """A ``CommentReport`` as JSON."""
    findings: tuple[JsonObject, ...] = ()
    """Each ``ObservedFinding`` that does not follow from ``comments``, as JSON."""
