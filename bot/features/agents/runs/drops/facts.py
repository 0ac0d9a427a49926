"""Defines the inbounds and facts about dropped issues, and how the facts change the state."""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, IssueId, ItemState, RepoId
from bot.record.detail import FeatureDetail
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.snapshots import Actor
from bot.state.feature_tables.drops import DROPPED_BASES, DROPS, DropStage, IssueDrop, is_reverted
from bot.state.feature_tables.pull_tests import CommitResult
from bot.state.feature_tables.reverts import RESTORED_ISSUES
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State


class DropRefusal(StrEnum):
    """Why an issue is not dropped."""

    NO_NEW_COMMENT = "no-new-comment"
    NO_ISSUE = "no-issue"
    PLAN = "plan"
    """A pull request of the plan has other work too."""
    MERGED = "merged"
    COMPLETED = "completed"
    MIXED_PULL = "mixed-pull"
    """ecos cannot tell the issue's work from the rest of its pull request."""
    DROPPED = "dropped"
    STANDS_BACK = "stands-back"


class DroppedPart(Record):
    """An issue that is closed with its plan, and the pull requests that are closed after it."""

    issue: IssueId
    pulls: tuple[IssueId, ...] = ()


class PlanEffects(Record):
    """What dropping a plan does besides closing it."""

    parts: tuple[DroppedPart, ...] = ()
    pulls_of_people: tuple[IssueId, ...] = ()
    """The open pull requests that no agent or script has made. They stay open."""
    filing_in: tuple[RepoId, ...] = ()
    """The repositories of a split whose issues are still being filed."""
    forbidden: tuple[RepoId, ...] = ()
    """The repositories in which the person lacks write access. If there are any, nothing is dropped."""


@kind("drop-effects")
class DropEffects(FeatureDetail):
    """What dropping the issue ``item`` would do, as read from the state and from GitHub."""

    item: IssueId
    refusal: DropRefusal | None = None
    pull: IssueId | None = None
    """The shared pull request that has the work, or the pull request that the refusal is about."""
    pulls_to_close: tuple[IssueId, ...] = ()
    built_on_it: tuple[IssueId, ...] = ()
    """The issues whose work in a shared run builds on it."""
    waiting_for_it: tuple[IssueId, ...] = ()
    """The other items that depend on it, and that stay blocked."""
    plan: PlanEffects | None = None
    """The further effects, if ``item`` is a plan."""

    @property
    def is_refused(self) -> bool:
        return bool(self.refusal or (self.plan and self.plan.forbidden))

    def list_all_pulls_to_close(self) -> list[IssueId]:
        parts = self.plan.parts if self.plan else ()
        return sorted({*self.pulls_to_close, *(pull for part in parts for pull in part.pulls)})


@kind("drop-called")
class DropCalled(FeatureInbound):
    """A person drops the issue ``item`` on the terminal or the dashboard, which has checked their rights."""

    item: IssueId
    by: Actor
    effects: DropEffects

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} dropped {log.format_item(self.item)}"


@kind("revert-called")
class RevertCalled(FeatureInbound):
    """A runner reports what has become of the revert of the issue ``item``."""

    item: IssueId
    stage: DropStage
    head: str
    is_empty: bool = False
    """Whether the pull request changes nothing any more."""
    result: CommitResult | None = None
    needs_repair: bool = False

    def describe(self, log: LogFormatter) -> str:
        return f"a runner tried to revert {log.format_item(self.item)}"


@kind("drop-changed")
class DropChanged(Fact):
    """The issue ``item`` was dropped, or its drop has gone on. With ``None``, it was reopened or restored."""

    item: IssueId
    drop: IssueDrop | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.drop:
            DROPS.put(branch, self.item, self.drop, index)
        else:
            if is_reverted(self.item, branch) and has_state(self.item, ItemState.CLOSED, branch):
                RESTORED_ISSUES.put(branch, self.item, now, None)
            DROPS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the drop of {log.format_item(self.item)}: {self.drop.stage if self.drop else 'reopened or restored'}"


@kind("basis-dropped")
class BasisDropped(Fact):
    """The item ``item`` goes on without the dropped ``basis``, on which it was built."""

    item: IssueId
    basis: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        bases = {*DROPPED_BASES.of(branch).get(self.item, ()), self.basis}
        DROPPED_BASES.put(branch, self.item, tuple(sorted(bases)), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} goes on without {log.format_item(self.basis)}"
