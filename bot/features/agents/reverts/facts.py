"""Defines the list of a revert, its table, and the inbounds and facts that change it."""

from enum import StrEnum
from hashlib import sha256

from bot.basics.record import Record, replace
from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, RepoId
from bot.record.detail import FeatureDetail
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.reverts import RevertTask
from bot.record.snapshots import Actor
from bot.state.feature_tables.reverts import REVERT_ISSUES
from bot.state.model import State
from bot.state.tables import FeatureTable


class RevertRefusal(StrEnum):
    """Why nothing is reverted."""

    NO_NEW_COMMENT = "no-new-comment"
    STANDS_BACK = "stands-back"
    NOTHING_MERGED = "nothing-merged"
    NOTHING_LEFT = "nothing-left"
    """Each merged pull request stays, for a reason of its own."""
    UNDERWAY = "underway"
    NO_HOME = "no-home"
    """No repository can have the plan, since each has readers who may not know of another."""
    NO_RIGHTS = "no-rights"


class StayReason(StrEnum):
    """Why a revert leaves out a merged pull request."""

    REVERTED = "reverted"
    BEING_REVERTED = "being-reverted"
    SIDE_BRANCH = "side-branch"
    OTHER_BASE = "other-base"
    """The revert's pull request in that repository goes into another branch."""
    UNKNOWN_COMMITS = "unknown-commits"
    SHARED_MERGE = "shared-merge"
    """Its merge commit is also that of a pull request that is not reverted, as in a stack."""
    CLOSED_REPOSITORY = "closed-repository"
    """Its repository can get no issue, or no pull request."""


class StayingPull(Record):
    pull: IssueId
    reason: StayReason
    revert: IssueId | None = None
    """The issue or the person's pull request that reverts it, or has done so."""


class RepositoryRevert(Record):
    """What a revert reverts in ``repo``."""

    repo: RepoId
    task: RevertTask
    users: tuple[RepoId, ...] = ()
    """The repositories whose reverts are merged before this one."""
    tags: tuple[str, ...] = ()
    """The tags that have some of the work. They stay."""
    other_branch: str = ""
    """The base or the default branch, if it has the work too, and the revert goes into the other."""
    may_have_more_tags: bool = False
    """Whether GitHub has listed too few commits or tags, or none, to tell that ``tags`` are all."""

    def list_pulls(self) -> list[IssueId]:
        return [IssueId(self.repo, number) for number in self.task.list_pull_numbers()]


@kind("revert-list")
class RevertList(FeatureDetail):
    """What a revert of ``item`` would do, as read from the state and from GitHub."""

    item: IssueId
    refusal: RevertRefusal | None = None
    home: RepoId | None = None
    """The repository that gets the master issue."""
    parts: tuple[RepositoryRevert, ...] = ()
    """Each comes after its users."""
    staying: tuple[StayingPull, ...] = ()
    built_on_it: tuple[IssueId, ...] = ()
    """The items outside the revert that depend on its work."""
    open_work: tuple[IssueId, ...] = ()
    """The unfinished work of ``item``, which the revert leaves alone."""
    forbidden: tuple[RepoId, ...] = ()
    """The repositories in which the person lacks write access."""

    def list_pulls(self) -> list[IssueId]:
        return [pull for part in self.parts for pull in part.list_pulls()]

    def list_issues(self) -> list[IssueId]:
        return sorted({issue for part in self.parts for issue in part.task.issues})

    @property
    def digest(self) -> str:
        """Identifies what is reverted and dropped, so that a confirmation covers nothing else."""
        return sha256(ascii([(part.repo, part.task) for part in self.parts]).encode()).hexdigest()[:16]


class RevertStage(StrEnum):
    """How far the plan of a revert is filed."""

    OPENING = "opening"
    FILING = "filing"
    FILED = "filed"
    NOT_OPENED = "not-opened"


class RevertPlan(Record):
    """A confirmed revert, until its issues exist."""

    by: Actor
    at: Instant
    draft: DraftId
    home: RepoId
    parts: tuple[RepositoryRevert, ...]
    """It is empty once the filing has ended."""
    stage: RevertStage = RevertStage.OPENING
    master: IssueId | None = None


REVERT_PLANS = FeatureTable("revert-plans", IssueId, RevertPlan, whole=True)
"""The last revert of each plan, issue or pull request."""


@kind("revert-confirmed")
class RevertConfirmed(FeatureInbound):
    """A person confirms a list on the terminal or the dashboard, which has checked their rights."""

    item: IssueId
    by: Actor
    listed: RevertList

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} asked to revert {log.format_item(self.item)}"


@kind("revert-advanced")
class RevertAdvanced(FeatureInbound):
    """The revert ``draft`` of ``item`` is ready for ``stage``."""

    item: IssueId
    draft: DraftId
    stage: RevertStage

    def describe(self, log: LogFormatter) -> str:
        return f"a write for the revert of {log.format_item(self.item)} has ended"


@kind("revert-merge-seen")
class RevertMergeSeen(FeatureInbound):
    """The revert's issue ``item`` is done, so that all merged work of the issues ``undone`` is out."""

    item: IssueId
    undone: tuple[IssueId, ...]

    def describe(self, log: LogFormatter) -> str:
        return f"the revert {log.format_item(self.item)} is done"


@kind("revert-reversal-seen")
class RevertReversalSeen(FeatureInbound):
    """A person's pull request ``by`` has reverted the merge of the revert's issue ``item``."""

    item: IssueId
    by: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.by)} has reverted {log.format_item(self.item)}"


@kind("revert-plan-changed")
class RevertPlanChanged(Fact):
    item: IssueId
    plan: RevertPlan

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        REVERT_PLANS.put(branch, self.item, self.plan, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the revert of {log.format_item(self.item)}: {self.plan.stage.value}"


@kind("revert-merged")
class RevertMerged(Fact):
    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if row := REVERT_ISSUES.of(branch).get(self.item):
            REVERT_ISSUES.put(branch, self.item, replace(row, is_merged=True), index)
            for issue in row.task.issues:  # It may have reverted another revert.
                if earlier := REVERT_ISSUES.of(branch).get(issue):
                    REVERT_ISSUES.put(branch, issue, replace(earlier, is_merged=False), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the work that {log.format_item(self.item)} reverts is out"


@kind("revert-reversed")
class RevertReversed(Fact):
    """The merge of the revert's issue ``item`` is no longer in effect."""

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if row := REVERT_ISSUES.of(branch).get(self.item):
            REVERT_ISSUES.put(branch, self.item, replace(row, is_merged=False), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the revert {log.format_item(self.item)} is reverted"
