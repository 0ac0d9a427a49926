"""Defines what runners and the bot tell each other about the tests right before a merge."""

from typing import Annotated, Literal

from msgspec import Meta, Struct, field

from bot.api.arguments import Arguments, Item
from bot.record.pins import PinTestInstall
from bot.record.proof import CommitProof
from bot.runner_api.pins import (
    MAX_SIBLINGS_PER_RESULT,
    CommandText,
    CommitId,
    LockPatches,
    ProfileName,
    UncheckedCommands,
)
from bot.runner_api.pull_job import PullJob
from bot.runner_api.siblings import SiblingRepository

MAX_NAMED_FAILURES = 5

ReportedOutcome = Literal["passed", "failed", "conflict", "no-command", "fault"]


class PullHead(Struct, frozen=True):
    """A pull request of the repository with the id ``repository_id``, at the commit that a request covers."""

    repository_id: int
    number: int
    commit: str


class MergeTestJob(PullJob, frozen=True, kw_only=True):
    """A pull request whose merge into the newest commit of the branch ``base`` is to be tested."""

    base: str
    """It is empty before a request to merge. The runner then asks GitHub."""
    heads: tuple[PullHead, ...]
    """The unmerged pull requests that it depends on, in the order of their merges, and last itself."""
    issues: tuple[int, ...]
    """The items whose dependencies are its siblings."""
    pinned_libraries: tuple[int, ...]
    """The ids of the repositories that once stood in, and that it now gets through its pins."""
    order: int
    """The number that tells this job from earlier ones for the pull request."""
    commits_before_plan: tuple[tuple[int, CommitId], ...] = ()
    """The ids of the repositories that its plan was merged into, each with the default branch's commit before that."""
    has_unmoved_pins: bool = False
    """Whether its libraries still stand in, even if they are merged."""
    keeps_pins: bool = False
    """Whether the request's list has said that the pins stay which need a person."""
    awaits_pins: bool = False
    """Whether the request waits for these pins."""
    tried_locks: LockPatches = LockPatches()
    judges_foreign_commits: bool = False
    """Whether it has commits that no runner made, for which the earlier tests must run."""
    runner_commits: tuple[str, ...] = ()
    """The commits that runners made, and that have their verdicts."""
    expects_commands: bool = True
    """Whether the repository is known to have a test command. Otherwise the job is only about its files."""
    script_task: str | None = None
    """The text of its issue, if it has only the result of the profile's script, which a moved base may outdate."""
    is_asked: bool = False
    """Whether a person has asked for the test itself, so that no remembered result will do."""


class ReportedFiles(Struct, frozen=True):
    """The files that result when the later ones of ``commits`` are merged into the first."""

    repository_id: Annotated[int, Meta(ge=0, le=2**62)]
    commits: Annotated[tuple[CommitId, ...], Meta(min_length=1, max_length=1_000)]
    tree: CommitId | None = None
    """The id of these files, or ``None`` if the commits conflict."""


class ReportMergeTest(Arguments, frozen=True, omit_defaults=True):
    """Report the outcome of the job with the number ``order``. The answer says whether the bot took the report."""

    profile: ProfileName
    pull_request: Item
    order: int
    outcome: ReportedOutcome
    files: ReportedFiles
    siblings: Annotated[tuple[ReportedFiles, ...], Meta(max_length=MAX_SIBLINGS_PER_RESULT)] = ()
    has_unmerged_libraries: bool = field(default=False, name="has_stand_ins")
    has_old_failures: bool = False
    """Whether something failed, and was excused since it fails on the base too."""
    unchecked_commands: UncheckedCommands = ()
    new_failures: Annotated[tuple[CommandText, ...], Meta(max_length=MAX_NAMED_FAILURES)] = ()
    """The first tests that newly fail, or the commands that name none. They have no secrets."""
    new_failure_count: Annotated[int, Meta(ge=0, le=2**31)] = 0
    test_install: PinTestInstall | None = field(default=None, name="trial")
    tried_locks: LockPatches = LockPatches()
    proof: CommitProof | None = None
    is_script_outdated: bool = False
    """Whether the outcome is ``conflict`` because the script gives another result on the base than the merge would."""
    needs_no_tests: bool = False
    """Whether commands have checked nothing, which is no gap, since only documents change."""


class DependentTestJob(PullJob, frozen=True, kw_only=True):
    """The test of the default branch of ``user`` with what the merges of ``heads`` will give its ``libraries``."""

    user: SiblingRepository
    libraries: tuple[SiblingRepository, ...]
    heads: tuple[PullHead, ...]
    has_unmoved_pins: bool
    """Whether one of the libraries still pins the old version of another, which must then stand in."""


class ReportDependentTest(Arguments, frozen=True, omit_defaults=True):
    """Report the outcome of a ``DependentTestJob``. With ``base-fails``, nothing could be compared."""

    outcome: Literal["passed", "failed", "base-fails", "no-command"]
    files: Annotated[tuple[ReportedFiles, ...], Meta(max_length=1_000)] = ()
    """The files of the user and of each library, if they were tested."""
    has_unmerged_libraries: bool = field(default=False, name="has_stand_ins")
    unchecked_commands: UncheckedCommands = ()
    new_failures: Annotated[tuple[CommandText, ...], Meta(max_length=MAX_NAMED_FAILURES)] = ()
    new_failure_count: Annotated[int, Meta(ge=0, le=2**31)] = 0
