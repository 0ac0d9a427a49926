"""Which pull requests of agents need repair. ``features/claims/repairs`` writes the table."""

from enum import StrEnum
from sys import maxsize
from typing import NamedTuple

from bot.frozen import dataclass
from bot.record.text import Span
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import CLAIMS, Holder, closed_by, closers
from bot.state.feature_tables.joint_runs import MEMBERS, list_members, may_need_unmerged_work
from bot.state.feature_tables.runs import Blame, blame_failure, failed_runs
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import CommentId, Instant, IssueId, ItemKind, ItemState, UserId

MOST_REPAIRS = 3
"""After so many that failed, a pull request waits until a person asks for another."""


class Flaw(StrEnum):
    FAILED = "checks-failed"
    CHANGES = "changes-requested"
    ASKED = "repair-requested"
    CONFLICTS = "conflicts"
    BASE_FIXED = "base-fixed"
    """A check failed as it did on the base, which was fixed since. Merging the base should be enough."""
    DEPENDENCY_CHANGED = "dependency-changed"
    """A pull request of its joint run that it was built on has a new commit. Its tests must run again."""


class Cause(NamedTuple):
    """``key`` is the same for a check that fails again on the same commit."""

    key: str
    flaw: Flaw
    at: Instant


@dataclass(frozen=True, slots=True)
class Wish:
    """The words after ``/ecos repair``, if they were written elsewhere than on the pull request."""

    by: Holder
    words: Span


@dataclass(frozen=True, slots=True)
class Request:
    """The changes that a ``reviewer`` requested in ``review``, or else ``/ecos repair`` or a conflict.

    ``heads``: it stands while the newest commit is one of these. Without any, no commit ends it.
    ``written``: no commit up to then answers it. GitHub's time of the review, or the start of its repair.
    """

    key: str
    at: Instant
    heads: tuple[str, ...] = ()
    reviewer: UserId | None = None
    review: CommentId | None = None
    written: Instant = Instant(0)
    wish: Wish | None = None
    by_agent: bool = False

    @property
    def flaw(self) -> Flaw:
        if self.reviewer is not None:
            return Flaw.CHANGES
        if self.key.startswith(Flaw.DEPENDENCY_CHANGED):
            return Flaw.DEPENDENCY_CHANGED
        return Flaw.CONFLICTS if self.key.startswith(Flaw.CONFLICTS) else Flaw.ASKED


@dataclass(frozen=True, slots=True)
class Repair:
    """``maker``: the agent that opened the pull request, named it in ``done``, or last took it; empty if none did.

    ``verdicts``: for each reviewer, the rank of the newest one. ``handed``: the keys of the causes that the last repair
    began with. ``answered``: those of failures that an agent called ``done`` for. ``approvers``: the people whose
    newest verdict approves.
    """

    maker: str = ""
    verdicts: tuple[tuple[UserId, int], ...] = ()
    requests: tuple[Request, ...] = ()
    handed: tuple[str, ...] = ()
    answered: tuple[str, ...] = ()
    attempts: int = 0
    approvers: tuple[UserId, ...] = ()
    excusable_after: str | None = None
    """The commit at which the last repair began, if a new one that ends its causes takes it out of ``attempts``."""
    failed_checks: tuple[int, ...] = ()
    """The workflows that failed when the repairs in ``attempts`` began."""
    resets: int = 0
    """How often ``attempts`` was reset since a person last asked for a repair."""


UNKNOWN = Repair()
REPAIRS = FeatureTable("repairs", IssueId, Repair)
"""By open pull request."""


def repair_of(pull: IssueId, state: State) -> Repair:
    return REPAIRS.of(state).get(pull, UNKNOWN)


def is_own_branch(pull: IssueId, state: State) -> bool:
    """Whether ``pull`` is open, and known to be from a branch of its repository."""
    snapshot = state.items.get(pull)
    branches = BRANCHES.of(state).get(pull)
    return bool(snapshot and snapshot.is_open_pull and branches and branches.head)


def is_agents(pull: IssueId, state: State) -> bool:
    return bool(repair_of(pull, state).maker) and is_own_branch(pull, state)


def failures(pull: IssueId, state: State) -> list[Cause]:
    """Return the failed checks that a push can repair. The others wait for CI, the base or a dependency."""
    runs = [*failed_runs(pull, state)]
    if runs and may_need_unmerged_work(pull, state):
        return []
    found = []
    for run in runs:
        blame = blame_failure(run)
        check = f"{run.workflow}:{run.commit}"
        if blame is Blame.WORK:
            found.append(Cause(f"run:{check}", Flaw.FAILED, run.at))
        elif blame is Blame.BASE_FIXED and run.base_fix:
            found.append(Cause(f"{Flaw.BASE_FIXED}:{check}", Flaw.BASE_FIXED, run.base_fix.at))
    return found


def causes(pull: IssueId, state: State) -> list[Cause]:
    """Why ``pull`` needs repair; none if it does not."""
    if not is_agents(pull, state):
        return []
    answered = repair_of(pull, state).answered
    unanswered = [cause for cause in failures(pull, state) if cause.key not in answered]
    requested = [
        Cause(request.key, request.flaw, request.at) for request in open_requests(pull, state)
    ]
    return unanswered + requested


def open_requests(pull: IssueId, state: State) -> list[Request]:
    """Those that no commit has answered. In a joint run only a repair answers, since other issues push too."""
    head = state.heads.get(pull)
    requests = repair_of(pull, state).requests
    is_joint = bool(requests and list_members(pull, state))
    return [
        request
        for request in requests
        if not request.heads
        or head in request.heads
        or (is_joint and request.flaw is not Flaw.CONFLICTS)
    ]


def flaws(pull: IssueId, state: State) -> list[str]:
    return [*dict.fromkeys(cause.flaw.value for cause in causes(pull, state))]


def is_unrepaired(pull: IssueId, state: State) -> bool:
    """Whether something that the last repair began with is left."""
    return any(cause.key in repair_of(pull, state).handed for cause in causes(pull, state))


def issue_of(pull: IssueId, state: State) -> IssueId | None:
    """The one issue whose claim covers the repair, though ``pull`` may close several."""
    maker = repair_of(pull, state).maker
    claims = CLAIMS.of(state)

    def order(item: IssueId) -> tuple[bool, int, bool, bool, IssueId]:
        claim = claims.get(item)
        member = MEMBERS.of(state).get(item)
        repairs = claim is not None and claim.repairs and claim.pull == pull
        began = member.token if member and member.pull == pull else maxsize
        return not repairs, began, not claim or claim.holder.agent != maker, not claim, item

    issues = (
        item
        for item in closed_by(pull, state)
        if (issue := state.items.get(item)) and issue.kind is ItemKind.ISSUE
        if issue.state is ItemState.OPEN and pull in closers(item, state)
    )
    return min(issues, key=order, default=None)


def pull_to_repair(item: IssueId, state: State) -> IssueId | None:
    """The pull request whose repair a claim of ``item`` would be."""
    for pull in sorted(closers(item, state)):
        allowed = repair_of(pull, state).attempts < MOST_REPAIRS
        if allowed and causes(pull, state) and issue_of(pull, state) == item:
            return pull
    return None


def is_given_up(pull: IssueId, state: State) -> bool:
    """Whether it still fails or has requests, and no agent has it or will get it."""
    if not is_agents(pull, state) or (item := issue_of(pull, state)) is None:
        return False
    if (claim := CLAIMS.of(state).get(item)) and claim.repairs:
        return False
    if causes(pull, state):
        return repair_of(pull, state).attempts >= MOST_REPAIRS
    return bool(failures(pull, state))
