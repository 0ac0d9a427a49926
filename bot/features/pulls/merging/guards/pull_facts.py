"""Defines the facts from which ``judge`` decides a merge. A fact that nobody has read halts nothing."""

import dataclasses
from enum import Enum, auto
from functools import cached_property

from bot.basics.record import Record
from bot.basics.vocabulary import FOREVER, Instant, IssueId, PinStage
from bot.features.pulls.merging.checks.check_reports import PullChecks
from bot.features.pulls.merging.remote.base_demands import BaseDemands
from bot.features.pulls.merging.request.candidate import AnnouncedCommit, Halt
from bot.state.feature_tables.landings import Landing
from bot.state.feature_tables.merges import GitHubOnly, MergeRequest, MergeStage, RequestedPull


class FactGroup(Enum):
    """A group of facts that is costly to get, mostly since GitHub must be asked."""

    PULL = auto()
    NEW_COMMIT = auto()
    OBSTACLES = auto()
    DROPPED_WORK = auto()
    RIGHTS = auto()
    """Who may merge it, and what the rules of its base ask."""
    REMOVED_COMMITS = auto()
    LANDINGS = auto()
    MUTUAL_CONFLICTS = auto()
    TEST = auto()
    QUEUE = auto()
    DEPENDENCIES = auto()
    CI_SIGNS = auto()
    CHECKS = auto()
    LATER_WORDS = auto()
    LAST_READ = auto()
    """The pull request, its siblings and its base once more, since GitHub's call to merge pins only the head."""


class PullState(Record):
    """How GitHub shows a pull request."""

    head: str
    base: str
    is_open: bool = True
    merge_commit: str | None = None
    """It is ``None`` unless the pull request is merged."""
    is_draft: bool = False
    mergeable: bool | None = None
    """Whether it is free of conflicts, if that is known."""
    rebaseable: bool | None = True
    """Whether GitHub can rebase it, or ``None`` while GitHub is finding that out."""
    mergeable_state: str = "unknown"
    updated_at: Instant = Instant(0)


class MutualConflict(Record):
    """A conflict that a pull request will have once the earlier ``pull`` of its request is merged."""

    pull: IssueId
    paths: tuple[str, ...]


class PullFacts(Record, kw_only=True):
    """What is known of one pull request."""

    requested: RequestedPull
    shown: PullState
    checks: PullChecks
    read: frozenset[FactGroup] = frozenset()

    # The state has all of these.
    awaited: tuple[IssueId, ...] = ()
    """The earlier pull requests of the request that still wait, and whose work it uses directly."""
    needs: tuple[IssueId, ...] = ()
    """The unmerged pull requests of the request without which it cannot merge."""
    dependents: frozenset[IssueId] = frozenset()
    """The pull requests that need it, directly or not, now or when they were listed."""
    is_overruled: bool = False
    """Whether somebody has asked for changes after the request."""
    repair_at: IssueId | None = None
    """The item at which a repair of it waits or runs."""
    is_head_unread: bool = False
    pushed_at: Instant = FOREVER
    """When GitHub first showed its head, which is no earlier than the push. It is ``FOREVER`` if that is unknown."""
    emptied_issues: tuple[IssueId, ...] = ()
    """The open issues that its merge would close, although their work was taken out."""
    pin_stage: PinStage | None = None
    awaits_pin_repair: bool = False
    """Whether the test install of its pins has failed, and is yet to be repaired."""
    dependency_merged_at: Instant = Instant(0)
    """When the last pull request that a runner built it on was merged. A check that began earlier is run again."""

    # A read renews each of these.
    announced: AnnouncedCommit | None = None
    """Its new head, if that has only what the requester was told of."""
    has_unmet_obstacle: bool = False
    """Whether it needs something that the request does not finish."""
    dropped: tuple[IssueId, ...] = ()
    """The dropped issues whose work it still has."""
    refusal: MergeStage | None = None
    """Why the requester could not merge it by hand, or ecos may not."""
    removed_commits: Halt | None = None
    """The stop for commits that a forced push has removed from its base, and that its merge would bring back."""
    demands: BaseDemands = BaseDemands()
    lacks_workflow_right: bool = False
    """Whether it changes a workflow, and ecos may write none. This is read only while it awaits another merge."""
    github_only: GitHubOnly | None = None
    """Why a person must merge it on GitHub. While merging is off, they merge all that way, and it has no reason."""
    landings: tuple[tuple[IssueId, Landing], ...] = ()
    """Its merged dependencies, with what they did to their base branches."""
    mutual_conflicts: tuple[MutualConflict, ...] = ()
    base_commit: str = ""
    test: Halt | None = None
    """The wait for the test of its merge, or the stop after it."""
    queue: Halt | None = None
    """The wait for another merge, which would outdate its test or the update of its branch."""
    has_open_dependency: bool = False
    """Whether a dependency is open, or its description may state one that ecos has yet to read."""
    lacks_ci: bool = False
    """Whether no workflow, no rule and no recent commit suggests that it can get a check."""
    later_word: Halt | None = None
    """The halt for a review or a command that polling has not brought yet."""
    has_base_moved: bool = False

    @property
    def is_built_on_unseen_code(self) -> bool:
        """Whether a runner has built it on code that CI cannot see yet, so that its checks prove nothing."""
        return self.dependency_merged_at == FOREVER


@dataclasses.dataclass(frozen=True, kw_only=True)
class MergeFacts:
    """What is known of a request to merge."""

    request: MergeRequest
    pulls: dict[IssueId, PullFacts]
    """The waiting pull requests in order, and those of their dependents that the request leaves out."""
    now: Instant
    is_on: bool = True
    was_just_judged: bool = False
    """Whether a recent judgement is repeated before its write. Related pull requests, maybe many, get one read."""

    @cached_property
    def stages(self) -> dict[IssueId, MergeStage]:
        """The stage of each pull request of the request."""
        return {requested.pull: requested.stage for requested in self.request.pulls}

    @cached_property
    def stopped_stages(self) -> dict[IssueId, MergeStage]:
        """The stage of each pull request of the request that has stopped."""
        return {requested.pull: requested.stage for requested in self.request.pulls if requested.has_stopped}
