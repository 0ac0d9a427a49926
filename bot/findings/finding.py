"""Defines a finding, and the verdict that a list of them gives."""

from collections.abc import Iterable
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, IssueId, RepoId
from bot.findings.judged_commit import JudgedCommit
from bot.findings.kinds import FindingKind, Verdict
from bot.record.proof import ReviewObjection, UnpublishedChange


class HeadTestOutlook(StrEnum):
    """Why the newest commit of a pull request has had no test."""

    UNASKED = "unasked"
    DUE = "due"
    WITH_TEST_INSTALL = "with-test-install"
    """Nobody has asked for a test, but the test install of its pins is due, and includes one."""
    NO_RUNNER = "no-runner"
    NOT_ALLOWED = "not-allowed"
    FAULT = "fault"
    CONFLICT = "conflict"
    UNTRUSTED = "untrusted"


class Finding(Record):
    """One thing that a person should know about work. Its ``kind`` says what happened, and how much that weighs."""

    kind: FindingKind

    # What it is about. A runner judges only the issue in hand, and so names neither an item nor an issue.
    item: IssueId | None = None
    """The pull request, issue or plan that a warning names."""
    issue: IssueId | None = None
    """The issue to whose verdict it counts. ``item`` is then the pull request with that work."""
    commit: JudgedCommit | None = None
    """The commit that gave it, unless it holds for the whole work."""
    comment: CommentId | None = None
    version: str = ""
    """Tells it from an earlier finding of its kind about the same item, such as another question."""

    # Its evidence
    names: tuple[str, ...] = ()
    """The tests, commands or folders that it is about."""
    name_count: int = 0
    """How many there are, if a proof may keep only some of them."""
    is_about_copy: bool = False
    """Whether the work that lacks a test is a copy, which equals its source."""
    lacks_library: bool = False
    """Whether one of the commands that it names cannot see an unmerged library."""
    holds_up_merge: bool = False
    """Whether a description still closes the issue whose work was taken out."""
    missing_programs: tuple[str, ...] = ()
    """The programs for whose lack commands have checked nothing, or files are not checked."""
    withheld_files: tuple[str, ...] = ()
    """The local files that the work and its base were tested without."""
    unlisted_env_files: tuple[str, ...] = ()
    """The files such as ``.env`` for whose lack the base may fail, and that ``local_files`` does not list."""
    unpublished: tuple[UnpublishedChange, ...] = ()
    objections: tuple[ReviewObjection, ...] = ()
    agent_words: str = ""
    login: str = ""
    person_words: tuple[str, ...] = ()
    sources: tuple[RepoId, ...] = ()
    """The repositories whose code the evidence may quote, besides that of ``item``."""

    # The next step
    act_on: tuple[IssueId, ...] = ()
    """The items that the command of the next step can name. One of them is enough."""
    is_sandbox: bool = False
    """Whether the test is awaited in the sandbox, where nobody can start a runner."""
    test_outlook: HeadTestOutlook | None = None
    """For commits that no runner has tested, whether one will."""
    pull_name: str = ""
    """The pull request of ``test_outlook``, as a command names it."""
    page_path: str = ""
    """The page on which the next step is done, below the address of the item's repository."""


def decide_verdict(findings: Iterable[Finding]) -> Verdict:
    """Return the verdict on an issue, which is the worst that its ``findings`` allow."""
    verdicts = (finding.kind.weight.verdict for finding in findings)
    return min(verdicts, key=lambda verdict: verdict.rank, default=Verdict.NOTHING_FOUND)
