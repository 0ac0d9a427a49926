"""Lays out for the review page what a merge would come to, with its obstacles and warnings."""

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from copy import replace
from dataclasses import dataclass

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId, Permission
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.review.changes import MAX_FETCHED_PULLS
from bot.dashboard.review.rows import PullRow
from bot.dashboard.translation import message
from bot.features.oversight.awareness.next_step.step import MergeProspect
from bot.features.oversight.review.data import NamedItem, Review, ReviewWarning
from bot.features.oversight.review.issue_review import name_item
from bot.features.pulls.merging.predicting.listing import MergeListing
from bot.features.pulls.merging.request.prediction_data import HaltedPull, LeftOut, MergePrediction
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.features.pulls.merging.texts import (
    explain_omission,
    find_issue_to_drop,
    lay_out_halt,
    lay_out_omission,
    list_cycle_of_omission,
)
from bot.features.pulls.merging.tools.service import JudgedListing, fetch_judged_listing
from bot.findings.kinds import FindingKind
from bot.findings.wording import WordedFinding
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import MergeCause, MergeStage
from bot.system.tasks import wait_for
from bot.text.advice import get_fact
from bot.text.markdown.strip import strip_markdown
from bot.work.revert_states import RevertState

LISTING_TIMEOUT_SECONDS = 5.0
"""After this time the review answers from what ecos has read, and says so."""
_NO_DIFF_TEXT = message(
    "is shown without its diff, which GitHub did not give. Load this page again, or read it there and run `ecos merge`."
)


@dataclass(frozen=True)
class MergeNotice:
    """What a person should know about ``item`` before a merge."""

    item: NamedItem
    words: str
    """The rest of a sentence that begins with the item's name."""
    is_in_verdict: bool = False
    """Whether the review gives it as the reason for a verdict, or for the result of the plan's review."""
    has_own_topic: bool = False
    """Whether the review lists the same among its unanswered comments, or among the issues without a pull request."""
    failure: WordedFinding | None = None
    """The finding that names the failing tests, if these stop the merge. The page shows it in place of ``words``."""
    fact: str = ""
    """The ``words`` without their commands, if the page has a control for what they advise."""
    repaired: NamedItem | None = None
    """The item at which the viewer can cancel the repair that the merge waits for."""
    can_merge_alone: bool = False
    """Whether only a pull request that depends on it holds it back, and the viewer may merge it without that one."""
    dropped: NamedItem | None = None
    """The dropped issue whose work the viewer can take out of it."""
    can_waive: bool = False
    """Whether it is in a cycle, and the viewer may let it merge before its dependencies."""


@dataclass(frozen=True, kw_only=True)
class MergeOutlook:
    """What would come of a request to merge now."""

    answer: str
    """The answer to "can I merge?" in one word, which programs read. See ``_name_answer``."""
    is_incomplete: bool
    """Whether a merge would take a pull request or a commit that the review does not show."""
    is_merged: bool
    is_reverted: bool
    is_under_way: bool
    has_stopped: bool
    """Whether the last request stopped at these commits, for a cause that may remain."""
    awaits_checks: bool
    taken: list[NamedItem]
    """The pull requests that would be merged, in order."""
    can_be_requested: bool
    """Whether a request would have any pull request, be it one that merges only despite its checks."""
    obstacles: list[MergeNotice]
    """Why pull requests would stop, or be left out."""
    warnings: list[MergeNotice]
    missing_diffs: list[MergeNotice]
    """Those of ``warnings`` that only the page has, and so no section."""
    missing_issues: int
    """The number of the plan's open issues that are in none of ``taken``."""
    is_on: bool
    asked_github: bool
    """If not, warnings that only GitHub knows of are missing, such as unanswered comments."""


async def try_fetch_listing(item: IssueId, viewer: Viewer, parts: BotParts) -> JudgedListing | None:
    """Fetch the listing of ``ecos merge``, if the viewer may merge and GitHub gives it soon."""
    audience = viewer.audience
    app = audience.state.app
    pulls = find_open_pulls(item, audience)
    if (app and app.is_accountless_scan) or len(pulls) > MAX_FETCHED_PULLS:
        return None
    for repo in sorted({pull.repo for pull in pulls}):
        if not await viewer.has_permission(Permission.WRITE, repo):
            return None
    with suppress(Outage, TimeoutError):
        fetch = fetch_judged_listing(item, audience, parts.calls.ports.github.send, requester=viewer.user)
        return await wait_for(fetch, LISTING_TIMEOUT_SECONDS)
    return None


def describe_outlook(
    prospect: MergeProspect,
    prediction: MergePrediction,
    rows: Mapping[IssueId, PullRow],
    audience: Audience,
    *,
    review: Review,
    is_incomplete: bool,
    keeps_backticks: bool,
    stoppable: Collection[IssueId],
) -> MergeOutlook:
    """Describe ``prospect`` for a review that has ``rows``. ``stoppable`` is from ``list_stoppable_repairs``."""
    listed = {pull: rows[pull] for pull in prediction.listed if pull in rows}
    stops = [
        _describe_stop(pull, row, prediction, audience, stoppable)
        for pull, row in listed.items()
        if prediction.will_stop(pull)
    ]
    warnings = review.warnings if listed else []
    notices = [MergeNotice(row.item, row.words, row.is_in_verdict, review.has_own_section(row)) for row in warnings]
    no_diffs = [MergeNotice(row.item, _NO_DIFF_TEXT) for row in listed.values() if row.may_read_code and not row.diff]
    is_waiting = any(halted.pull in listed for halted in prediction.halted)
    outlook = MergeOutlook(
        answer="",
        is_incomplete=is_incomplete,
        is_merged=prospect.is_merged,
        is_reverted=prospect.is_reverted,
        is_under_way=prospect.requested is not None,
        has_stopped=prospect.has_stopped,
        awaits_checks=is_waiting or any(map(_awaits_checks, listed.values())),
        taken=[row.item for pull, row in listed.items() if pull in prospect.mergeable],
        can_be_requested=bool(listed),
        obstacles=[
            *stops,
            *(
                _add_remedy(_describe_omission(row, audience, keeps_backticks=keeps_backticks), row, rows, audience)
                for row in prediction.left_out
            ),
        ],
        warnings=notices + no_diffs,
        missing_diffs=no_diffs,
        missing_issues=_count_missing_issues(review.warnings, listed),
        is_on=audience.state.policy.merge,
        asked_github=prediction.asked_github,
    )
    return replace(outlook, answer=_name_answer(outlook, {row.state for row in review.reverts}))


def _describe_stop(
    pull: IssueId, row: PullRow, prediction: MergePrediction, audience: Audience, stoppable: Collection[IssueId]
) -> MergeNotice:
    halts = [halted for halted in prediction.halted if halted.pull == pull]
    causes = (halted.note.cause for halted in halts if halted.note)
    failures = (
        reason
        for verdict in row.list_verdicts()
        for reason in verdict.reasons
        if reason.cause is FindingKind.NEW_FAILURES and reason.commit == row.head
    )
    failure = next(failures, None) if MergeCause.TEST_FAILED in causes else None
    notice = MergeNotice(row.item, row.left_out or "", failure=failure)
    if len(halts) != 1:
        return notice
    (halted,) = halts
    if (repaired := _find_repaired_item(halted)) and repaired in stoppable:
        notice = replace(notice, repaired=name_item(repaired, audience))
    elif row.may_merge and _is_held_by_dependent(halted):
        notice = replace(notice, can_merge_alone=True)
    elif not (row.may_ask and _is_conflict_or_failed_check(halted)):
        return notice
    lines = lay_out_halt(halted, pull, audience, audience.state.policy.language)
    return replace(notice, fact=strip_markdown(get_fact(lines), keeps_backticks=True))


def _add_remedy(
    notice: MergeNotice, omission: LeftOut, rows: Mapping[IssueId, PullRow], audience: Audience
) -> MergeNotice:
    """Give ``notice`` a control in place of its command, if the viewer has write access at the pull request."""
    if omission.pull not in rows or not rows[omission.pull].may_merge or omission.unreadable:
        return notice
    if issue := find_issue_to_drop(omission, audience):
        notice = replace(notice, dropped=name_item(issue, audience))
    elif list_cycle_of_omission(omission, audience):
        notice = replace(notice, can_waive=True)
    else:
        return notice
    lines = lay_out_omission(omission, audience, audience.state.policy.language, command="")
    return replace(notice, fact=strip_markdown(get_fact(lines), keeps_backticks=True))


async def list_stoppable_repairs(prediction: MergePrediction, viewer: Viewer) -> list[IssueId]:
    """List the items at which the viewer may cancel a repair that stops the merge."""
    items = filter(viewer.audience.can_see_item, filter(None, map(_find_repaired_item, prediction.halted)))
    return [item for item in items if await viewer.has_permission(Permission.TRIAGE, item.repo)]


def _find_repaired_item(halted: HaltedPull) -> IssueId | None:
    note = halted.note
    return note.items[0] if note and note.cause is MergeCause.REPAIR_PENDING and note.items else None


def _is_held_by_dependent(halted: HaltedPull) -> bool:
    """A dependent whose checks never start has other advice."""
    causes = (MergeCause.DEPENDENT_STOPPED, MergeCause.DEPENDENT_DROPPED, MergeCause.DEPENDENT_BROKEN)
    return halted.note is not None and halted.note.cause in causes and not halted.note.unstarted


def _is_conflict_or_failed_check(halted: HaltedPull) -> bool:
    has_failed_check = halted.note is not None and halted.note.cause is MergeCause.CHECKS_FAILED
    return has_failed_check or halted.stage is MergeStage.CONFLICT


def _name_answer(outlook: MergeOutlook, revert_states: set[RevertState]) -> str:
    """Return the word that sums up ``outlook``: the first of these that applies."""
    answers = {
        "incomplete": outlook.is_incomplete,
        "reverted": outlook.is_reverted,
        "being-reverted": outlook.is_merged and RevertState.BEING_REVERTED in revert_states,
        "partly-reverted": outlook.is_merged and RevertState.PARTLY_REVERTED in revert_states,
        "merged": outlook.is_merged,
        "merging": outlook.is_under_way,
        "stopped": outlook.has_stopped,
        "no": not outlook.taken and bool(outlook.obstacles),
        "no-pull": not outlook.taken,
        "in-part": bool(outlook.obstacles),
        "with-warnings": bool(outlook.warnings),
        "after-checks": outlook.awaits_checks,
        "yes": True,
    }
    return next(answer for answer, applies in answers.items() if applies)


def _count_missing_issues(warnings: Sequence[ReviewWarning], listed: Mapping[IssueId, PullRow]) -> int:
    """Count the issues that a merge leaves undone. If one has a question, that is its only warning."""
    taken = [pull.item for pull in listed.values()]
    taken += (issue.item for pull in listed.values() for issue in pull.issues)
    kinds = (FindingKind.MISSING, FindingKind.NO_CHANGE, FindingKind.QUESTION)
    return sum(warning.kind in kinds and warning.item not in taken for warning in warnings)


def has_unshown_head(listing: MergeListing, rows: Mapping[IssueId, PullRow]) -> bool:
    return any(pull not in rows or rows[pull].head != remote.head_commit for pull, remote in listing.pulls.items())


def _awaits_checks(row: PullRow) -> bool:
    """Return whether the checks are unknown, or lack a usual one, for which the page's prediction does not ask."""
    return row.checks.judged_head is None or bool(row.checks.skipped or row.checks.missing)


def _describe_omission(omission: LeftOut, audience: Audience, *, keeps_backticks: bool) -> MergeNotice:
    item = name_item(omission.pull, audience)
    language = audience.state.policy.language
    words = explain_omission(omission, audience, language, command="")
    return MergeNotice(item, strip_markdown(words, keeps_backticks=keeps_backticks))
