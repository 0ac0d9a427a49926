"""Defines the facts about shared runs and delivered commits, and how these facts change the state."""

from msgspec import field

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.snapshots import Actor
from bot.state.feature_tables.attempts import AGENT_RUNS, MAX_ATTEMPTS_KEPT
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, BranchInspection
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, SHARED_RUNS, SharedRunMember
from bot.state.model import State


@kind("together-called")
class TogetherCalled(FeatureInbound):
    """The operator asks that the issues of the plan ``item`` run together in a shared run, or that they stop
    doing so.
    """

    item: IssueId
    by: Actor
    together: bool

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} chose how {log.format_item(self.item)} runs"


@kind("member-begun")
class MemberBegun(Fact):
    """An attempt at ``item`` begins in the shared run of ``plan``. The member's token is the index of this fact."""

    item: IssueId
    plan: IssueId
    needs: tuple[IssueId, ...]
    """The shared run's unmerged pull requests in other repositories that the issue builds on."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        SHARED_RUN_MEMBERS.put(branch, self.item, SharedRunMember(self.plan, index, self.needs), index)
        run = SHARED_RUNS.of(branch).get(self.plan)
        if run and self.item not in run.members:
            SHARED_RUNS.put(branch, self.plan, replace(run, members=(*run.members, self.item)), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} begins in the run of {log.format_item(self.plan)}"


@kind("member-changed")
class MemberChanged(Fact):
    """The record of ``item`` in its shared run has changed, for example because its work has joined a pull request."""

    item: IssueId
    member: SharedRunMember

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        SHARED_RUN_MEMBERS.put(branch, self.item, self.member, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} is in a run with one pull request per repository"


@kind("member-left")
class MemberLeft(Fact):
    """The issue ``item`` has left its shared run, because its attempt failed or its work must be done again."""

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        SHARED_RUN_MEMBERS.drop(branch, self.item, index)
        run = AGENT_RUNS.of(branch).get(self.item)
        if run and run.pull:  # Otherwise it would get a question of its own about that pull request.
            AGENT_RUNS.put(branch, self.item, replace(run, pull=None), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} left its run with one pull request per repository"


@kind("work-delivered")
class WorkDelivered(Fact):
    """A runner has pushed a commit for the issue ``item``."""

    item: IssueId
    pushed: PushedCommit = field(name="delivery")

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        pushed_commits = (*PUSHED_COMMITS.of(branch).get(self.item, ()), self.pushed)
        kept = pushed_commits[-MAX_ATTEMPTS_KEPT:]
        if all(pushed.is_repair for pushed in kept):  # The work itself is never forgotten.
            kept = (pushed_commits[0], *kept[1:])
        # Nor is a weakening of the tests, or what has ended one.
        kept = tuple(
            row
            for row in pushed_commits
            if any(row is other for other in kept) or row.fails_earlier_tests or row.restored_commits or row.starts_over
        )
        PUSHED_COMMITS.put(branch, self.item, kept, index)
        if inspection := BRANCH_INSPECTIONS.of(branch).get(self.pushed.pull):
            unread = BranchInspection(unreported=inspection.unreported, base_merges=inspection.base_merges)
            BRANCH_INSPECTIONS.put(branch, self.pushed.pull, unread, index)

    def describe(self, log: LogFormatter) -> str:
        return f"a runner pushed a commit for {log.format_item(self.item)}"


@kind("proof-amended")
class ProofAmended(Fact):
    """The last commit for ``item`` gets a new proof, since the list of what it lacks has changed."""

    item: IssueId
    proof: TextId
    lacks_work: bool

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if rows := PUSHED_COMMITS.of(branch).get(self.item):
            amended = replace(rows[-1], proof=self.proof, lacks_work=self.lacks_work)
            PUSHED_COMMITS.put(branch, self.item, (*rows[:-1], amended), index)

    def describe(self, log: LogFormatter) -> str:
        return f"a runner listed what {log.format_item(self.item)} lacks"


@kind("work-restored")
class WorkRestored(Fact):
    """The work on the issue ``item`` is in ``pull`` again."""

    item: IssueId
    pull: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        REMOVED_WORK.drop(branch, self.item, index)
        if run := AGENT_RUNS.of(branch).get(self.item):
            AGENT_RUNS.put(branch, self.item, replace(run, pull=self.pull), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.pull)} has the work on {log.format_item(self.item)} again"
