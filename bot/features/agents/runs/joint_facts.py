"""Defines the facts about joint runs and delivered commits, and how these facts change the state."""

from msgspec import field

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.orchestrator.say.log_text import LogDescription
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.snapshots import Actor
from bot.state.feature_tables.attempts import AGENT_RUNS, MAX_ATTEMPTS_KEPT
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, BranchInspection
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS, JOINT_RUNS, JointRun, JointRunMember, TogetherChosen
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("together-called")
class TogetherCalled(FeatureInbound):
    """The operator asks that the issues of the plan ``item`` run together in a joint run, or that they stop
    doing so.
    """

    item: IssueId
    by: Actor
    together: bool


@kind("member-begun")
class MemberBegun(Fact):
    """An attempt at ``item`` begins in the joint run of ``plan``. The member's token is the index of this fact."""

    item: IssueId
    plan: IssueId
    needs: tuple[IssueId, ...]
    """The joint run's unmerged pull requests in other repositories that the issue builds on."""


@kind("member-changed")
class MemberChanged(Fact):
    """The record of ``item`` in its joint run has changed, for example because its work has joined a pull request."""

    item: IssueId
    member: JointRunMember


@kind("member-left")
class MemberLeft(Fact):
    """The issue ``item`` has left its joint run, because its attempt failed or its work must be done again."""

    item: IssueId


@kind("work-delivered")
class WorkDelivered(Fact):
    """A runner has pushed a commit for the issue ``item``."""

    item: IssueId
    pushed: PushedCommit = field(name="delivery")


@kind("proof-amended")
class ProofAmended(Fact):
    """The last commit for ``item`` gets a new proof, since the list of what it lacks has changed."""

    item: IssueId
    proof: TextId
    lacks_work: bool


@kind("work-restored")
class WorkRestored(Fact):
    """The work on the issue ``item`` is in ``pull`` again."""

    item: IssueId
    pull: IssueId


def _fold_together_chosen(branch: State, fact: TogetherChosen, index: Index, now: Instant) -> None:
    run = JOINT_RUNS.of(branch).get(fact.item)
    members = run.members if run else ()
    JOINT_RUNS.put(branch, fact.item, JointRun(fact.by, members, not fact.together), index)


def _fold_member_begun(branch: State, fact: MemberBegun, index: Index, now: Instant) -> None:
    JOINT_RUN_MEMBERS.put(branch, fact.item, JointRunMember(fact.plan, index, fact.needs), index)
    run = JOINT_RUNS.of(branch).get(fact.plan)
    if run and fact.item not in run.members:
        JOINT_RUNS.put(branch, fact.plan, replace(run, members=(*run.members, fact.item)), index)


def _fold_member_changed(branch: State, fact: MemberChanged, index: Index, now: Instant) -> None:
    JOINT_RUN_MEMBERS.put(branch, fact.item, fact.member, index)


def _fold_member_left(branch: State, fact: MemberLeft, index: Index, now: Instant) -> None:
    JOINT_RUN_MEMBERS.drop(branch, fact.item, index)
    run = AGENT_RUNS.of(branch).get(fact.item)
    if run and run.pull:  # Otherwise it would get a question of its own about that pull request.
        AGENT_RUNS.put(branch, fact.item, replace(run, pull=None), index)


def _fold_work_delivered(branch: State, fact: WorkDelivered, index: Index, now: Instant) -> None:
    pushed_commits = (*PUSHED_COMMITS.of(branch).get(fact.item, ()), fact.pushed)
    kept = pushed_commits[-MAX_ATTEMPTS_KEPT:]
    if all(pushed.is_repair for pushed in kept):  # The work itself is never forgotten.
        kept = (pushed_commits[0], *kept[1:])
    # Nor is a weakening of the tests, or what has ended one.
    kept = tuple(
        row
        for row in pushed_commits
        if any(row is other for other in kept) or row.fails_earlier_tests or row.restored_commits or row.starts_over
    )
    PUSHED_COMMITS.put(branch, fact.item, kept, index)
    if inspection := BRANCH_INSPECTIONS.of(branch).get(fact.pushed.pull):
        unread = BranchInspection(unreported=inspection.unreported, base_merges=inspection.base_merges)
        BRANCH_INSPECTIONS.put(branch, fact.pushed.pull, unread, index)


def _fold_proof_amended(branch: State, fact: ProofAmended, index: Index, now: Instant) -> None:
    if rows := PUSHED_COMMITS.of(branch).get(fact.item):
        amended = replace(rows[-1], proof=fact.proof, lacks_work=fact.lacks_work)
        PUSHED_COMMITS.put(branch, fact.item, (*rows[:-1], amended), index)


FOLDS = (
    FactFold(TogetherChosen, _fold_together_chosen),
    FactFold(MemberBegun, _fold_member_begun),
    FactFold(MemberChanged, _fold_member_changed),
    FactFold(MemberLeft, _fold_member_left),
    FactFold(WorkDelivered, _fold_work_delivered),
    FactFold(ProofAmended, _fold_proof_amended),
)
LOG_DESCRIPTIONS = (
    LogDescription(TogetherCalled, lambda call, log: f"{call.by.login} chose how {log.format_item(call.item)} runs"),
    LogDescription(
        TogetherChosen,
        lambda fact, log: f"the issues of {log.format_item(fact.item)} run {'together' if fact.together else 'apart'}",
    ),
    LogDescription(
        MemberBegun, lambda fact, log: f"{log.format_item(fact.item)} begins in the run of {log.format_item(fact.plan)}"
    ),
    LogDescription(MemberChanged, lambda fact, log: f"{log.format_item(fact.item)} has its place in a joint run"),
    LogDescription(MemberLeft, lambda fact, log: f"{log.format_item(fact.item)} left its joint run"),
    LogDescription(ProofAmended, lambda fact, log: f"a runner listed what {log.format_item(fact.item)} lacks"),
    LogDescription(WorkDelivered, lambda fact, log: f"a runner pushed a commit for {log.format_item(fact.item)}"),
)
