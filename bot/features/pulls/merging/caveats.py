"""Finds the warnings that a person should see before a merge, although they do not stop it."""

from collections.abc import Collection, Mapping
from enum import StrEnum

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import CommentId, Instant, IssueId, ItemState, TextId
from bot.features.pulls.merging.comments.report import CommentReport
from bot.features.pulls.merging.dependencies import list_issues_of_pull
from bot.features.pulls.merging.later_words import has_unread_command
from bot.features.pulls.merging.remote_repository import MergeablePull, find_remote_repository
from bot.github.pulls import Send
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_ordering import is_pull
from bot.orchestrator.sync.branch_work import fetch_branch_work
from bot.state.feature_tables.branch_readings import is_head_unread
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.deliveries import (
    has_ignored_failures,
    has_uncovered_work,
    has_unpublished_work,
    map_weakening_commits,
)
from bot.state.feature_tables.joint_runs import has_state
from bot.state.feature_tables.removed_work import list_removed_issues
from bot.state.feature_tables.repairs import RepairReason, list_open_repair_requests, list_repair_causes
from bot.state.feature_tables.replies import list_standing_replies
from bot.state.feature_tables.wishes import WishStage
from bot.state.model import State
from bot.work.manual_steps import is_manual_step
from bot.work.wishes import list_wishes_above


class CaveatKind(StrEnum):
    """What is unfinished about a pull request, an issue or a plan."""

    REPAIR_RUNS = "repair-runs"
    CHANGES_REQUESTED = "changes-requested"
    UNANSWERED = "unanswered"
    UNREAD_COMMENTS = "unread-comments"
    ANSWERED_UNCHANGED = "answered-unchanged"
    UNREAD_COMMAND = "unread-command"
    WISH_WITH_PLANNER = "wish-with-planner"
    WISH_PROPOSED = "wish-proposed"
    WISH_UNANSWERED = "wish-unanswered"
    RETEST_DUE = "retest-due"
    REPAIR_DUE = "repair-due"
    WORK_REMOVED = "work-removed"
    SEEMS_DROPPED = "seems-dropped"
    EARLIER_TESTS_FAIL = "earlier-tests-fail"
    FAILURES_IGNORED = "failures-ignored"
    UNCOVERED_FOLDERS = "uncovered-folders"
    UNPUBLISHED_WORK = "unpublished-work"
    MISSING = "missing"
    MANUAL_STEP = "manual-step"


@dataclass(frozen=True, slots=True)
class CitedComment:
    """The unanswered comment that a warning is about."""

    id: CommentId
    login: str
    send_to: tuple[IssueId, ...]
    text: TextId | None = None
    """Its words, if they are stored for a reply on GitHub."""


@dataclass(frozen=True, slots=True)
class MergeCaveat:
    """A warning that ``item`` is unfinished, which does not stop the merge."""

    item: IssueId
    why: CaveatKind
    comment: CitedComment | None = None


def list_stored_caveats(pulls: Collection[IssueId], state: State) -> list[MergeCaveat]:
    """Return the warnings about ``pulls`` that need no call to GitHub."""
    return [
        *(MergeCaveat(pull, CaveatKind.EARLIER_TESTS_FAIL) for pull in pulls if map_weakening_commits(pull, state)),
        *(MergeCaveat(pull, CaveatKind.FAILURES_IGNORED) for pull in pulls if has_ignored_failures(pull, state)),
        *(MergeCaveat(pull, CaveatKind.UNCOVERED_FOLDERS) for pull in pulls if has_uncovered_work(pull, state)),
        *(MergeCaveat(pull, CaveatKind.UNPUBLISHED_WORK) for pull in pulls if has_unpublished_work(pull, state)),
        *list_unfinished_pulls(pulls, state),
        *_list_open_wishes(pulls, state),
        *(MergeCaveat(item, CaveatKind.ANSWERED_UNCHANGED) for item in _list_answered_items(pulls, state)),
    ]


def _list_open_wishes(pulls: Collection[IssueId], state: State) -> list[MergeCaveat]:
    caveats = []
    for plan, wish in list_wishes_above(pulls, state):
        if wish.is_with_planner:
            caveats.append(MergeCaveat(plan, CaveatKind.WISH_WITH_PLANNER))
        elif wish.stage is WishStage.PROPOSED:
            caveats.append(MergeCaveat(plan, CaveatKind.WISH_PROPOSED))
        elif wish.is_unanswered or wish.pending:
            caveats.append(MergeCaveat(plan, CaveatKind.WISH_UNANSWERED))
    return [*dict.fromkeys(caveats)]


def list_unfinished_pulls(pulls: Collection[IssueId], state: State) -> list[MergeCaveat]:
    """Return a warning for each of ``pulls`` that is still to be changed or tested."""
    return [MergeCaveat(pull, concern) for pull in pulls if (concern := _find_concern(pull, state))]


def _list_answered_items(pulls: Collection[IssueId], state: State) -> list[IssueId]:
    """List what a person must name to insist on a remark that an agent has answered without a change."""
    items = (
        reply.issue if reply.issue.repo == pull.repo else pull
        for pull in pulls
        for reply in list_standing_replies(pull, state)
    )
    return [*dict.fromkeys(items)]


def list_comment_caveats(report: CommentReport) -> list[MergeCaveat]:
    """Return a warning for each unanswered comment. For one that is sent, the warning of its repair is enough."""
    unanswered = (
        MergeCaveat(comment.thread, CaveatKind.UNANSWERED, CitedComment(comment.id, comment.login, comment.send_to))
        for comment in report.unanswered
        if not comment.is_sent
    )
    return [*unanswered, *(MergeCaveat(item, CaveatKind.UNREAD_COMMENTS) for item in report.unread)]


async def list_pulls_with_unread_commands(
    pulls: Collection[IssueId], state: State, send: Send, before: Instant
) -> list[MergeCaveat]:
    """Return a warning for each of ``pulls`` with a command that a request would overrule unseen. Raises Outage."""
    return [
        MergeCaveat(pull, CaveatKind.UNREAD_COMMAND)
        for pull in pulls
        if (remote := find_remote_repository(pull.repo, state, send))
        if await has_unread_command(pull, remote, state, before)
    ]


async def add_removal_caveats(
    caveats: tuple[MergeCaveat, ...], pulls: Mapping[IssueId, MergeablePull], state: State, send: Send
) -> tuple[MergeCaveat, ...]:
    """Return ``caveats`` with a warning for each open issue whose work has left one of ``pulls``. Raises Outage."""
    removed = set[IssueId]()
    returned = set[IssueId]()
    for pull, remote_pull in pulls.items():
        issues = set(list_removed_issues(pull, state))
        if is_head_unread(pull, remote_pull.head_commit, state):
            work = await fetch_branch_work(pull, state, send)
            returned |= issues.intersection(work.kept)
            issues.update(lost.issue for lost in work.lost)
        removed |= issues
    warnings = (
        MergeCaveat(issue, CaveatKind.WORK_REMOVED)
        for issue in sorted(removed - returned)
        if has_state(issue, ItemState.OPEN, state)
    )
    return (*warnings, *(caveat for caveat in caveats if caveat.item not in removed))


def list_missing_issues(
    parts: Collection[IssueId], pulls: Collection[IssueId], audience: Audience
) -> list[MergeCaveat]:
    """Return a warning for each open issue among ``parts`` that none of ``pulls`` closes.

    A sub-plan with open work gets no warning itself, since its parts stand for it.
    """
    state = audience.state
    included = {issue for pull in pulls for issue in list_issues_of_pull(pull, state)}
    return [
        MergeCaveat(part, CaveatKind.MANUAL_STEP if is_manual_step(part, state) else CaveatKind.MISSING)
        for part in sorted(set(parts) - included)
        if audience.is_open(part) and not is_pull(part, audience)
        if not audience.work.find_open_child_work_items(part)
    ]


def _find_concern(pull: IssueId, state: State) -> CaveatKind | None:
    """Return why ``pull`` is unfinished, such as a running repair or requested changes, or ``None``."""
    if any(claim.is_repairing and claim.pull == pull for claim in CLAIMS.of(state).values()):
        return CaveatKind.REPAIR_RUNS
    requested = {request.flaw for request in list_open_repair_requests(pull, state)}
    if requested & {RepairReason.CHANGES, RepairReason.ASKED}:
        return CaveatKind.CHANGES_REQUESTED
    if RepairReason.DEPENDENCY_CHANGED in requested:
        return CaveatKind.RETEST_DUE
    return CaveatKind.REPAIR_DUE if list_repair_causes(pull, state) else None
