"""The table of the repairs of pull requests, and who may push to each.

``features/agents/repairs`` writes the table.
"""

from enum import StrEnum

from msgspec import field

from bot.basics.record import Record, replace
from bot.basics.vocabulary import CommentId, Instant, IssueId, Permission, TextId, UserId
from bot.record.snapshots import Actor
from bot.record.text import Span
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import (
    CLAIMS,
    ClaimHolder,
    find_closing_items,
    get_stored_marks,
)
from bot.state.feature_tables.shared_runs import (
    list_pull_members,
)
from bot.state.model import State
from bot.state.tables import FeatureTable

MAX_CLOCK_SKEW_MS = 60_000
"""The time by which GitHub's clock may be behind ours."""


class RepairReason(StrEnum):
    """The kinds of problem for which a pull request needs repair."""

    FAILED = "checks-failed"
    CHANGES = "changes-requested"
    ASKED = "repair-requested"
    CONFLICTS = "conflicts"
    BASE_FIXED = "base-fixed"
    """A check failed as it did on the base branch, which has been fixed since. Merging the base should be enough."""
    DEPENDENCY_CHANGED = "dependency-changed"
    """What the pull request was built on has changed: another one, a library or its base. Its tests must run again."""


class LinePlace(Record):
    """The line of a diff that feedback is about."""

    commit: str
    """The commit at which the diff ends."""
    path: Span
    line: int
    on_base: bool
    """Whether the line was deleted, and so is counted in the file as it was before the change."""
    code: Span
    """The text of the line."""


class RepairInstruction(Record):
    """The words that somebody wrote after ``/ecos repair``, unless they are on the pull request and for all of it."""

    by: ClaimHolder
    words: Span
    place: LinePlace | None = None


class Request(Record):
    """A request to change a pull request, which comes from a review, from ``/ecos repair`` or from a conflict."""

    key: str
    at: Instant
    heads: tuple[str, ...] = ()
    """The request stays open while the newest commit is one of these. If there are none, no commit ends it."""
    reviewer: UserId | None = None
    """The reviewer who requested the changes, if the request comes from a review."""
    review: CommentId | None = None
    """The review in which the changes were requested, if any."""
    written: Instant = Instant(0)
    """No commit up to this time answers the request. It is when it was written, or the start of its repair."""
    wish: RepairInstruction | None = None
    by_agent: bool = False
    issue: IssueId | None = None
    """The issue of a shared pull request that the request names, or was written on."""
    login: str = ""
    """Who asked."""
    text: TextId | None = None
    """The comment or review, if it is on the pull request, where the agent reads it by itself."""
    thread: IssueId | None = None
    """Where on GitHub it was asked. A reply goes there, or else to the pull request."""
    comment: CommentId | None = None
    """The comment in ``thread`` that has the command. Earlier releases did not record it."""
    address_digest: str = ""
    """A digest of the name by which the command has addressed it. It tells apart the feedback in ``comment``."""
    allows_push: bool = False
    """Whether it lets a runner push to a person's pull request. Only somebody with write rights makes such a one."""
    by: Actor | None = None
    """Who asked. A conflict has nobody, and earlier releases recorded only ``login``."""

    @property
    def asker(self) -> Actor | None:
        if self.by is None and self.login and (self.reviewer or self.comment):
            person = Actor.from_login(self.login)
            return replace(person, id=self.reviewer or person.id)
        return self.by

    @property
    def flaw(self) -> RepairReason:
        """The kind of problem that the request is about."""
        if self.reviewer is not None:
            return RepairReason.CHANGES
        if self.key.startswith(RepairReason.DEPENDENCY_CHANGED):
            return RepairReason.DEPENDENCY_CHANGED
        return RepairReason.CONFLICTS if self.key.startswith(RepairReason.CONFLICTS) else RepairReason.ASKED

    @property
    def is_by_person(self) -> bool:
        """Whether a person has asked for a change, and neither an agent nor ecos."""
        return self.flaw in (RepairReason.CHANGES, RepairReason.ASKED) and not self.by_agent


class WithheldQuestion(Record):
    """An agent's report that the failed checks need no change, which is posted if they fail a second time."""

    item: IssueId
    by: ClaimHolder
    text: TextId
    notified: tuple[str, ...] = ()


class RepairState(Record):
    """The reviews, repair requests and repair attempts of one open pull request."""

    maker: str = ""
    """The agent that opened the pull request, named it in ``done``, or last took it. It is empty if no agent did."""
    stances: tuple[tuple[UserId, int], ...] = field(default=(), name="verdicts")
    """For each reviewer, the rank of their newest stance."""
    requests: tuple[Request, ...] = ()
    handed: tuple[str, ...] = ()
    """The keys of the causes that the last repair began with."""
    answered: tuple[str, ...] = ()
    """The keys of the failures for which an agent has called ``done``."""
    attempts: int = 0
    approvers: tuple[UserId, ...] = ()
    """The people whose newest stance approves the pull request."""
    excusable_after: str | None = None
    """The commit at which the last repair began, if that repair can still be taken out of ``attempts``.

    A new commit that ends the causes of the repair takes it out.
    """
    failed_checks: tuple[int, ...] = ()
    """The workflows that failed when the repairs in ``attempts`` began."""
    resets: int = 0
    """How often ``attempts`` was reset since a person last asked for a repair."""
    withheld_question: WithheldQuestion | None = None
    refused_head: str = ""
    """The commit at which a repair of a person's pull request was last refused. No view offers one for it again."""


EMPTY_REPAIR_STATE = RepairState()
REPAIRS = FeatureTable("repairs", IssueId, RepairState)
"""The repair state of each open pull request that has one."""
MERGED_PULL_MAKERS = FeatureTable("merged_pull_makers", IssueId, str)
"""The agent that made each merged pull request. It is all that is kept of the pull request's repair state."""


def get_repair_state(pull: IssueId, state: State) -> RepairState:
    """Return the repair state of ``pull``, or an empty one if none is stored."""
    return REPAIRS.of(state).get(pull, EMPTY_REPAIR_STATE)


def add_conflict(repair: RepairState, head: str, now: Instant) -> RepairState:
    """Return ``repair`` with the request to resolve a conflict of the commit ``head``, in place of an earlier one."""
    conflict = Request(f"{RepairReason.CONFLICTS}:{head}", now, (head,))
    others = (request for request in repair.requests if request.flaw is not RepairReason.CONFLICTS)
    return replace(repair, requests=(*others, conflict))


def find_profile_that_opened(pull: IssueId, issue: IssueId, state: State) -> str:
    """Return the profile whose run on ``issue`` opened the known ``pull``, or an empty string if no run did."""
    agent_run = AGENT_RUNS.of(state).get(issue)
    if agent_run is None or agent_run.pull != pull:
        return ""
    is_older_than_run = state.items[pull].created_at < agent_run.began - MAX_CLOCK_SKEW_MS
    return "" if is_older_than_run else agent_run.attempts[-1].profile


def name_pull_maker(pull: IssueId, state: State, issue: IssueId | None = None) -> str:
    """Return the agent whose work the known ``pull`` is, or else ``@login`` of its author.

    The author alone would mislead, since a runner opens pull requests with its user's account.

    ``issue`` is an issue that ``pull`` closes. If ecos never saw the pull request open, it has recorded no
    maker, and takes the agent's name from the run of that issue.
    """
    maker = get_repair_state(pull, state).maker or MERGED_PULL_MAKERS.of(state).get(pull)
    if not maker and issue is not None:
        maker = find_profile_that_opened(pull, issue, state)
    return maker or f"@{state.items[pull].author.login}"


def is_open_same_repo_pull(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` is open, and is known to come from a branch of its own repository rather than a fork."""
    snapshot = state.items.get(pull)
    branches = BRANCHES.of(state).get(pull)
    return bool(snapshot and snapshot.is_open_pull and branches and branches.head)


def is_agent_pull(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` is an open pull request of an agent, from a branch of its own repository."""
    return bool(get_repair_state(pull, state).maker) and is_open_same_repo_pull(pull, state)


def is_persons_pull(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` is an open pull request that is no agent's work. A repair does not change that."""
    snapshot = state.items.get(pull)
    if snapshot is None or not snapshot.is_open_pull:
        return False
    return not (get_repair_state(pull, state).maker or list_pull_members(pull, state))


def is_push_allowed(pull: IssueId, state: State) -> bool:
    """Return whether somebody with write rights has asked for a repair of the person's ``pull``, which is still due."""
    requests = get_repair_state(pull, state).requests
    return any(request.allows_push for request in requests) and is_open_same_repo_pull(pull, state)


def is_repair_running(pull: IssueId, state: State) -> bool:
    """Return whether somebody holds a claim for the repair of ``pull``."""
    return any(claim.is_repairing and claim.pull == pull for claim in CLAIMS.of(state).values())


def is_taken_by_person(item: IssueId, state: State) -> bool:
    """Return whether a person is assigned to the issue ``item`` or has claimed it. No agent repairs its work then."""
    if is_persons_pull(item, state):  # Its repair takes nothing from anybody.
        return False
    claim = CLAIMS.of(state).get(item)
    return bool(get_stored_marks(item, state).manual_assignees or (claim and not claim.holder.agent))


def get_right_to_ask(pull: IssueId, state: State) -> Permission:
    """Return the right that a request to repair ``pull`` needs."""
    return Permission.WRITE if is_persons_pull(pull, state) else Permission.TRIAGE


def has_withheld_question(item: IssueId, state: State) -> bool:
    """Return whether a question about the issue ``item`` waits for the second run of failed checks."""
    questions = (get_repair_state(pull, state).withheld_question for pull in find_closing_items(item, state))
    return any(question and question.item == item for question in questions)
