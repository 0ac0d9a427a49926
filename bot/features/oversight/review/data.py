"""Defines the data of a plan's review. The names of the fields are the keys of its JSON.

The types that the dashboard changes or extends are standard dataclasses. The others load faster as structs.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.basics.record import Record
from bot.basics.vocabulary import PinStage
from bot.features.agents.runs.plan_review.report import PlanReviewReport
from bot.features.agents.runs.turns.texts import TurnDescription
from bot.features.agents.split.plan_feedback.texts import PlanFeedbackRow
from bot.features.pulls.merging.request.arguments import CheckSummary, PinSideEffect
from bot.findings.command_results import CommandResults
from bot.findings.detail import FindingDetail
from bot.findings.kinds import FindingKind
from bot.findings.wording import WordedVerdict
from bot.record.pins import PackageChange
from bot.record.proof import CommitProof
from bot.state.feature_tables.merges import MergeStage
from bot.work.revert_states import RevertState


class NamedItem(Record):
    name: str
    repository: str
    number: int
    title: str
    state: str | None
    url: str

    @property
    def diff_url(self) -> str:
        """The address of the diff, if the item is a pull request."""
        return f"{self.url.rsplit('/', 2)[0]}/pull/{self.number}/files"


class RevertRow(Record):
    """A notice that ``reverts`` undo or restore the merged ``pull_requests``, or have undone them."""

    state: RevertState
    words: str
    reverts: list[NamedItem]
    pull_requests: list[NamedItem]


class SiblingCommit(Record):
    repository: str
    commit: str
    stands_in_for: str | None
    """The pinned package whose place it took."""


class PassConditions(Record):
    """The base and the other checkouts with which a commit passed its tests."""

    base: str
    siblings: list[SiblingCommit]
    only_in_workspace: bool


@dataclass(kw_only=True)
class PushedCommitReview:
    """One commit that a runner pushed."""

    commit: str
    agent_summary: str
    agent_decisions: list[str]
    tests_passed: list[str]
    """The test commands that succeeded."""
    tests_with_old_failures: list[str]
    """The test commands in which only tests failed that fail on the base too."""
    tests_caveat: str
    """Why the run as a whole deserves no plain green mark, or empty if it does."""
    results: list[CommandResults]
    """The three fields above, in words."""
    tested: PassConditions | None
    repair: bool
    broke_off: bool
    redone: bool
    """Whether the issue was done again later."""
    has_outdated_summary: bool = False
    """Whether a later commit has a summary, which describes the work as it is now."""
    has_outdated_decisions: bool = False
    """Whether a later commit has a summary or decisions, among which are all that still hold."""
    has_outdated_review: bool = False
    """Whether a later commit was reviewed, so that the objections to this one no longer count."""
    proof: CommitProof | None
    remarks: list[FindingDetail]
    """The numbers of tests and the review of ``proof``, in words."""
    feedback: Sequence[FollowedFeedback] = ()
    """What its agent was asked, beyond the issue. Only the terminal's review has it."""


@dataclass(kw_only=True)
class IssueReview:
    """The work on one issue in one pull request."""

    item: NamedItem
    verdict: WordedVerdict
    criteria: list[str]
    deliveries: Sequence[PushedCommitReview]
    copy_facts: Sequence[FindingDetail] = ()
    """For a copy: who has changed its source, and which files it leaves out."""


class MergeProgress(Record):
    by: str
    stage: MergeStage
    words: str
    """What follows the name of the pull request."""


class PinProgress(Record):
    stage: PinStage
    words: str
    findings: tuple[PinSideEffect, ...] = ()
    """What the move does besides moving the pins."""
    changes: tuple[PackageChange, ...] = ()
    """The packages of ``findings``, as data."""


class PinMove(Record):
    package: str
    to: str


class PinCommit(Record):
    commit: str
    moved: list[PinMove]
    only_in_workspace: bool


class AwaitedItem(Record):
    item: NamedItem
    closed_by: list[str]
    """The names of the open pull requests that will close it."""
    state: str


@dataclass(kw_only=True)
class PullReview:
    """One open pull request: its author, checks, dependencies and issues."""

    item: NamedItem
    by: str
    head: str | None
    has_untested_commits: bool
    foreign_commits: Sequence[str] = ()
    """The commits that follow an agent's work and that no runner pushed, oldest first. Merges are left out."""
    head_tested: PassConditions | None
    has_unread_push: bool
    merge: MergeProgress | None
    merge_test: str
    test_gap: str = ""
    """The sentences that say what its last test has not compared, or empty."""
    pins: PinProgress | None
    pin_commits: list[PinCommit]
    side_branch: bool
    checks: CheckSummary
    own_check: str = ""
    """What ``ecos / tests`` says of its head, or empty if it has no such check."""
    stopped: bool
    """Whether it cannot merge yet."""
    left_out: str | None
    """Why a merge leaves it out, or stops at it."""
    waits_for: list[AwaitedItem]
    unknown_dependencies: int
    changes_requested: bool
    has_conflict: bool
    needs_retest: bool
    repairable: bool
    issues: Sequence[IssueReview]
    verdict: WordedVerdict | None = None
    """The verdict on a pull request that has no issue."""
    is_in_repair: bool = False
    """Whether an agent repairs it, or a person has asked for that on a pull request of their own."""

    def list_verdicts(self) -> list[WordedVerdict]:
        return [self.verdict] if self.verdict else [issue.verdict for issue in self.issues]


@dataclass
class AgentDecision:
    item: NamedItem
    commit: str
    agent_decision: str
    is_from_repair: bool = False
    """Whether a repair has made it, so that it may replace an earlier one."""


@dataclass
class UnchangedIssue:
    """An issue that needs no change, says its agent."""

    item: NamedItem
    agent_reason: str


class MissingIssue(Record, kw_only=True):
    """An open issue of the plan that has no pull request."""

    item: NamedItem
    status: str
    reasons: list[str]
    has_unread_pull: bool
    turn: TurnDescription | None


class VerdictRow(Record):
    item: NamedItem
    """The issue, or the pull request if that has none."""
    pull_request: NamedItem
    verdict: WordedVerdict


class SendingStep(Record, kw_only=True):
    """A way to send a comment to the agent of ``item``."""

    item: NamedItem
    command: str
    question_version: str | None
    """The agent's open question, if the step is to answer that."""


class UnansweredComment(Record, kw_only=True):
    """A comment of a person with triage access to ``item``, which no agent has worked on."""

    item: NamedItem
    url: str
    by: str
    text: str
    is_sent: bool
    steps: list[SendingStep]
    """One of them is enough."""


class UnchangedAnswer(Record, kw_only=True):
    """The reply of an agent that changed nothing for ``remarks``."""

    item: NamedItem
    pull_request: NamedItem
    remarks: list[str]
    agent_reply: str
    command: str
    """The command with which a person insists."""


class FollowedFeedback(Record):
    """What ``by`` has written to the agent that made a commit."""

    by: str
    text: str


class UnseenImage(Record):
    item: NamedItem
    url: str
    """The description or comment that has the image."""
    address: str


class Conversation(Record, kw_only=True):
    """What agents did not get, and what they have answered without a change."""

    is_complete: bool
    """Whether GitHub has listed all comments."""
    unanswered: list[UnansweredComment]
    answered_unchanged: list[UnchangedAnswer]
    unseen_images: list[UnseenImage]


@dataclass(kw_only=True)
class OutsideDependents:
    """What the merge of the library's pull request ``item`` does to the dependents that it leaves out."""

    item: NamedItem
    words: str
    """The rest of a sentence that begins with the item's name."""
    plan: NamedItem | None
    without_issue: list[str]
    """The repositories that a split of ``plan`` can add an issue for."""


class ReviewWarning(Record, kw_only=True):
    """A finding that a merge would warn of."""

    kind: FindingKind
    item: NamedItem
    url: str
    """The address of the comment that it is about, or empty."""
    words: str
    """The rest of a sentence that begins with the item's name."""
    details: tuple[FindingDetail, ...]
    is_in_verdict: bool
    """Whether the review gives it as the reason for a verdict, or for the result of the plan's review."""


@dataclass(kw_only=True)
class Review:
    """All that a person needs to review the pull requests of a plan, without the diffs."""

    item: NamedItem
    done: int
    total: int
    also_open: int
    """The number of open tasks that ``total`` does not show."""
    uncounted: int
    """The number of checkboxes outside ``total``."""
    uncounted_ticked: int
    pull_requests: Sequence[PullReview]
    """In merge order."""
    equal_diffs: list[list[NamedItem]]
    """The groups of pull requests with the same diff, the smallest first. None of them is worth a look."""
    verdicts: list[VerdictRow]
    """The most doubtful comes first."""
    warnings: list[ReviewWarning]
    wishes: list[PlanFeedbackRow]
    plan_review: PlanReviewReport | None
    harmed_branches: list[str]
    reverts: list[RevertRow]
    outside_users: list[OutsideDependents]
    conversation: Conversation
    decisions: list[AgentDecision]
    unchanged: Sequence[UnchangedIssue]
    needed_no_change: list[UnchangedIssue]
    """Unlike ``unchanged``, these need no confirmation."""
    missing: list[MissingIssue]
    dropped: list[NamedItem]
    left_out_repositories: list[str]
    """Phrases that name the repositories without which a batch goes on, and say why."""
    lines_without_issue: list[str]

    def list_kept_verdicts(self) -> list[VerdictRow]:
        """List the verdicts, except those on dropped work."""
        return [row for row in self.verdicts if row.item not in self.dropped]

    def has_own_section(self, warning: ReviewWarning) -> bool:
        """Return whether ``warning`` is about one of the unanswered comments, or an issue without a pull request."""
        match warning.kind:
            case FindingKind.MISSING:
                return any(issue.item == warning.item for issue in self.missing)
            case FindingKind.NO_CHANGE:
                return any(issue.item == warning.item for issue in self.unchanged)
            case FindingKind.UNANSWERED:
                return any(comment.item == warning.item for comment in self.conversation.unanswered)
            case _:
                return False
