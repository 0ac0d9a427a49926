"""Finds what only GitHub can tell about a merge, such as unanswered comments, in the form that the log keeps.

All other findings follow from the state, so a reply lists them when it is written.
"""

from collections.abc import Collection, Mapping

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Instant, IssueId, ItemState, TextId
from bot.features.pulls.merging.comments.report import CommentReport
from bot.features.pulls.merging.observed.later_words import has_unread_command
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, find_remote_repository
from bot.features.pulls.merging.request.dependencies import list_issues_of_pull
from bot.findings.kinds import FindingKind
from bot.github.pulls import Send
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import is_pull
from bot.orchestrator.sync.branch_work import fetch_branch_work
from bot.state.feature_tables.branch_inspections import is_head_unread
from bot.state.feature_tables.removed_work import is_work_removed, list_removed_issues
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State
from bot.work.endings import is_open_by_revert
from bot.work.manual_steps import is_manual_step
from bot.work.plan import find_pulls_that_solve_issues

OBSERVED_KINDS = (
    FindingKind.UNANSWERED,
    FindingKind.UNREAD_COMMENTS,
    FindingKind.UNREAD_COMMAND,
    FindingKind.SEEMS_DROPPED,
    FindingKind.COPY_OUTDATED,
    FindingKind.WORK_REMOVED,
    FindingKind.MISSING,
    FindingKind.MANUAL_STEP,
)
"""The kinds that are stored. Entries of earlier releases have others too, which the state now gives."""


class CitedComment(Record):
    """The unanswered comment that a finding is about."""

    id: CommentId
    login: str
    send_to: tuple[IssueId, ...]
    text: TextId | None = None
    """Its words, if they are stored for a reply on GitHub."""


class ObservedFinding(Record):
    """A finding about ``item`` as the log keeps it, in fields that are named ``caveats``."""

    item: IssueId
    why: FindingKind
    """A kind that no release has stored needs a new version of the entries that hold it."""
    comment: CitedComment | None = None


def list_comment_findings(report: CommentReport) -> list[ObservedFinding]:
    """Return a finding for each unanswered comment. For one that is sent, that of its repair is enough."""
    unanswered = (
        ObservedFinding(
            comment.thread, FindingKind.UNANSWERED, CitedComment(comment.id, comment.login, comment.send_to)
        )
        for comment in report.unanswered
        if not comment.is_sent
    )
    return [*unanswered, *(ObservedFinding(item, FindingKind.UNREAD_COMMENTS) for item in report.unread)]


async def list_pulls_with_unread_commands(
    pulls: Collection[IssueId], state: State, send: Send, before: Instant
) -> list[ObservedFinding]:
    """Return a finding for each of ``pulls`` with a command that a request would overrule unseen. Raises Outage."""
    return [
        ObservedFinding(pull, FindingKind.UNREAD_COMMAND)
        for pull in pulls
        if (remote := find_remote_repository(pull.repo, state, send))
        if await has_unread_command(pull, remote, state, before)
    ]


async def add_removal_findings(
    observed: tuple[ObservedFinding, ...], pulls: Mapping[IssueId, MergeablePull], state: State, send: Send
) -> tuple[ObservedFinding, ...]:
    """Return ``observed`` with a finding for each open issue whose work has left one of ``pulls``. Raises Outage."""
    removed = set[IssueId]()
    returned = set[IssueId]()
    for pull, remote_pull in pulls.items():
        issues = set(list_removed_issues(pull, state))
        if is_head_unread(pull, remote_pull.head_commit, state):
            work = await fetch_branch_work(pull, state, send)
            returned |= issues.intersection(work.kept)
            issues.update(lost.issue for lost in work.lost)
        removed |= issues
    without_returned = tuple(finding for finding in observed if finding.item not in returned)
    return put_removals_first(without_returned, removed - returned, state)


def put_removals_first(
    observed: tuple[ObservedFinding, ...], removed: Collection[IssueId], state: State
) -> tuple[ObservedFinding, ...]:
    """Return a finding for each open issue whose work was ``removed``, and then what is ``observed`` about others."""
    of_removed = (
        ObservedFinding(issue, FindingKind.WORK_REMOVED)
        for issue in sorted(removed)
        if has_state(issue, ItemState.OPEN, state)
    )
    return (*of_removed, *(finding for finding in observed if finding.item not in removed))


def list_missing_issues(
    parts: Collection[IssueId], pulls: Collection[IssueId], audience: Audience
) -> list[ObservedFinding]:
    """Return a finding for each open issue among ``parts`` that none of ``pulls`` closes or implements.

    A sub-plan with open work gets no finding itself, since its parts stand for it.
    """
    state = audience.state
    included = {issue for pull in pulls for issue in list_issues_of_pull(pull, state)}
    included.update(
        issue
        for pull in pulls
        for issue in audience.work.get_neighbours(pull).implements
        if not is_work_removed(issue, pull, state)
    )
    reverted = {part for part in parts if is_open_by_revert(part, state)}
    reverted -= find_pulls_that_solve_issues(reverted, reverted | included, audience.work)
    return [
        ObservedFinding(part, FindingKind.MANUAL_STEP if is_manual_step(part, state) else FindingKind.MISSING)
        for part in sorted(set(parts) - included)
        if part in reverted or (audience.is_open(part) and not is_pull(part, audience))
        if not audience.work.find_open_child_work_items(part)
    ]
