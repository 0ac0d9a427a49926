"""Answers "can I merge?" with the listing and the checks that a merge uses. No model's verdict has a part in it."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import StrEnum

from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.review.changes import MAX_FETCHED_PULLS
from bot.dashboard.review.rows import PullRow
from bot.dashboard.translation import message
from bot.errors import Outage
from bot.features.checks.issue_review import name_item
from bot.features.checks.review_data import NamedItem
from bot.features.merging.caveats import CaveatKind, MergeCaveat, list_stored_caveats
from bot.features.merging.foresight import ForeseenStop, foresee_stops, needs_rerun_by_hand
from bot.features.merging.listing import MergeListing, judge_completion
from bot.features.merging.selection import (
    LeftOut,
    OmissionReason,
    find_open_pulls,
    select_pulls,
)
from bot.features.merging.texts import explain_caveat, explain_omission
from bot.features.merging.tools.service import fetch_listing_at_once
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import MergeStage, find_merge_request
from bot.state.model import State
from bot.system.tasks import wait_for
from bot.text.markdown.strip import strip_markdown
from bot.vocabulary import IssueId, Permission

LISTING_TIMEOUT_SECONDS = 5.0
"""After this time the review answers from what ecos has read, and says so."""
_NO_DIFF_TEXT = message(
    "is shown without its diff, which GitHub did not give. Load this page again, or read it there and run `ecos merge`."
)
_RERUN_TEXT = message(
    "has a check that failed without its dependency, and ecos may not run it again. "
    "Once that is merged, press Re-run on GitHub."
)
_STOP_TEXTS = {
    ForeseenStop.CONFLICT: message("has a conflict with its base."),
    ForeseenStop.FAILED_CHECK: message("has a failed check."),
    ForeseenStop.FAILING_PINS: message("fails its tests with its pins."),
    ForeseenStop.BEHIND: message("must first be brought up to date with its base."),
    ForeseenStop.BRANCH_RULES: message("does not meet the rules of its base branch, such as a required review."),
    ForeseenStop.BROKEN_DEPENDENT: message("is held back, since a pull request that depends on it could not follow."),
}


class MergeAnswer(StrEnum):
    """The answer to "can I merge?"."""

    MERGED = "merged"
    MERGING = "merging"
    INCOMPLETE = "incomplete"
    """A merge would take a pull request or a commit that the review does not show."""
    NO_PULL = "no-pull"
    NO = "no"
    STOPPED = "stopped"
    """The last request stopped at these commits, for a cause that may remain, such as a failed test."""
    IN_PART = "in-part"
    WITH_WARNINGS = "with-warnings"
    AFTER_CHECKS = "after-checks"
    YES = "yes"


@dataclass(frozen=True)
class MergeNotice:
    """What a person should know about ``item`` before a merge."""

    item: NamedItem
    words: str
    """The rest of a sentence that begins with the item's name."""


@dataclass(frozen=True, kw_only=True)
class MergeOutlook:
    """What would come of a request to merge now."""

    answer: MergeAnswer
    taken: list[NamedItem]
    """The pull requests that the request would have, in order."""
    obstacles: list[MergeNotice]
    """Why pull requests would stop, or be left out."""
    warnings: list[MergeNotice]
    missing_issues: int
    """The number of the plan's open issues that are in none of ``taken``."""
    is_on: bool
    asked_github: bool
    """If not, warnings that only GitHub knows of are missing, such as unanswered comments."""


@dataclass(frozen=True, kw_only=True)
class _MergeScope:
    """What a merge would take and leave out."""

    taken: Sequence[IssueId]
    left_out: Sequence[LeftOut]
    caveats: Sequence[MergeCaveat]
    is_merged: bool
    is_blocked: bool = False
    """Whether GitHub is known to block one of ``taken``, be it only until a check has ended."""


async def try_fetch_listing(item: IssueId, viewer: Viewer, parts: BotParts) -> MergeListing | None:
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
        fetch = fetch_listing_at_once(item, audience, parts.calls.ports.github.send)
        return await wait_for(fetch, LISTING_TIMEOUT_SECONDS)
    return None


def judge_outlook(
    item: IssueId,
    rows: Mapping[IssueId, PullRow],
    listing: MergeListing | None,
    audience: Audience,
    *,
    has_unread_pull: bool,
) -> MergeOutlook:
    """Judge a merge of ``item``, whose review has ``rows``. Without a ``listing``, use what ecos has read."""
    scope = _find_scope(item, rows, listing, audience)
    foreseen = foresee_stops(rows, listing, audience, taken=scope.taken, left_out=scope.left_out)
    stops = [
        MergeNotice(rows[pull].item, words)
        for pull, stop in foreseen.items()
        if (words := rows[pull].left_out if stop is ForeseenStop.RED_PREREQUISITE else _STOP_TEXTS[stop])
    ]
    warnings = _list_warnings(scope, rows, audience) if scope.taken else []
    if has_unread_pull or (listing and _has_unshown_head(listing, rows)):
        answer = MergeAnswer.INCOMPLETE
    else:
        answer = _choose_answer(scope, rows, audience.state, has_stops=bool(stops), has_warnings=bool(warnings))
    return MergeOutlook(
        answer=answer,
        taken=[rows[pull].item for pull in scope.taken],
        obstacles=[*stops, *(_describe_omission(row, rows, audience) for row in scope.left_out)],
        warnings=warnings,
        missing_issues=sum(row.why is CaveatKind.MISSING and audience.can_see_item(row.item) for row in scope.caveats),
        is_on=audience.state.policy.merge,
        asked_github=listing is not None,
    )


def _find_scope(
    item: IssueId, rows: Mapping[IssueId, PullRow], listing: MergeListing | None, audience: Audience
) -> _MergeScope:
    if listing:
        return _MergeScope(
            taken=[pull for pull in listing.pulls if pull in rows],
            left_out=listing.left_out,
            caveats=listing.caveats,
            is_merged=listing.is_merged,
            is_blocked=any(remote.mergeable_state == "blocked" for remote in listing.pulls.values()),
        )
    own_pulls = find_open_pulls(item, audience)  # A review also has the pull requests around its item.
    selection = select_pulls(
        [pull for pull in rows if pull in own_pulls],
        audience,
        refused={pull: LeftOut(pull, OmissionReason.WAITS) for pull in rows if rows[pull].left_out},
        side_pulls=[pull for pull in rows if rows[pull].side_branch],
    )
    missing, is_merged = judge_completion(item, selection, audience)
    caveats = (*list_stored_caveats(selection.taken, audience.state), *missing)
    return _MergeScope(taken=selection.taken, left_out=selection.left_out, caveats=caveats, is_merged=is_merged)


def _list_warnings(scope: _MergeScope, rows: Mapping[IssueId, PullRow], audience: Audience) -> list[MergeNotice]:
    without_diff = (pull for pull in scope.taken if rows[pull].may_read_code and rows[pull].diff is None)
    to_rerun = (pull for pull in scope.taken if needs_rerun_by_hand(pull, rows[pull], audience.state))
    return [
        *(MergeNotice(rows[pull].item, _NO_DIFF_TEXT) for pull in without_diff),
        *(_describe_caveat(caveat, audience) for caveat in scope.caveats if audience.can_see_item(caveat.item)),
        *(MergeNotice(rows[pull].item, _RERUN_TEXT) for pull in to_rerun),
    ]


def _choose_answer(
    scope: _MergeScope, rows: Mapping[IssueId, PullRow], state: State, *, has_stops: bool, has_warnings: bool
) -> MergeAnswer:
    if scope.is_merged:
        return MergeAnswer.MERGED
    if not scope.taken:
        return MergeAnswer.NO if scope.left_out else MergeAnswer.NO_PULL
    taken_rows = [rows[pull] for pull in scope.taken]
    if all(row.merge and row.merge.stage in (MergeStage.WAITING, MergeStage.MERGED) for row in taken_rows):
        return MergeAnswer.MERGING
    if has_stops:
        return MergeAnswer.NO
    if _has_stopped_at_same_heads(scope.taken, rows, state):
        return MergeAnswer.STOPPED
    if scope.left_out:
        return MergeAnswer.IN_PART
    if has_warnings:
        return MergeAnswer.WITH_WARNINGS
    return MergeAnswer.AFTER_CHECKS if scope.is_blocked or any(map(_awaits_checks, taken_rows)) else MergeAnswer.YES


def _has_unshown_head(listing: MergeListing, rows: Mapping[IssueId, PullRow]) -> bool:
    return any(pull not in rows or rows[pull].head != remote.head_commit for pull, remote in listing.pulls.items())


def _has_stopped_at_same_heads(taken: Sequence[IssueId], rows: Mapping[IssueId, PullRow], state: State) -> bool:
    requests = (find_merge_request(pull, state) for pull in taken)
    stopped = [pinned for _, pinned in filter(None, requests) if pinned.has_stopped]
    return bool(stopped) and all(
        pinned.head == rows[pinned.pull].head and pinned.stage is not MergeStage.CANCELLED for pinned in stopped
    )


def _awaits_checks(row: PullRow) -> bool:
    checks = row.checks
    is_unknown = checks.judged_head is None or checks.is_unstable
    return is_unknown or any((checks.failed, checks.running, checks.skipped, checks.missing))


def _describe_caveat(caveat: MergeCaveat, audience: Audience) -> MergeNotice:
    words = explain_caveat(caveat, audience, audience.state.policy.language, in_review=True)
    return MergeNotice(name_item(caveat.item, audience), words)


def _describe_omission(omission: LeftOut, rows: Mapping[IssueId, PullRow], audience: Audience) -> MergeNotice:
    item = name_item(omission.pull, audience)
    if (row := rows.get(omission.pull)) and row.left_out:
        return MergeNotice(item, row.left_out)
    language = audience.state.policy.language
    words = explain_omission(omission, audience, language, f'ecos plan "{item.name}"')
    return MergeNotice(item, strip_markdown(words))
