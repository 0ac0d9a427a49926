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
from bot.features.merging.caveats import MergeCaveat, list_missing_issues, list_stored_caveats
from bot.features.merging.dependencies import map_dependents
from bot.features.merging.dropped_work import list_dropped_issues
from bot.features.merging.listing import MergeListing
from bot.features.merging.selection import (
    LeftOut,
    OmissionReason,
    find_open_pulls,
    find_parts,
    is_by_outsider,
    list_red_prerequisites,
    select_pulls,
)
from bot.features.merging.texts import explain_caveat, explain_omission
from bot.features.merging.tools.service import fetch_listing_at_once
from bot.features.merging.whole_plan import do_checks_count_in_advance
from bot.orchestrator.inputs.reruns import needs_person_to_rerun
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.ci_runs import CheckFailureCause, blame_failure, list_failed_head_runs
from bot.state.feature_tables.merges import MergeStage, find_merge_request
from bot.state.feature_tables.pull_tests import find_pin_stage
from bot.state.model import State
from bot.system.tasks import wait_for
from bot.text.markdown.strip import strip_markdown
from bot.vocabulary import FOREVER, IssueId, ItemState, Permission, PinStage

LISTING_TIMEOUT_SECONDS = 5.0
"""After this time the review answers from what ecos has read, and says so."""
_NO_DIFF_TEXT = message(
    "is shown without its diff, which GitHub did not give. Load this page again, or read it there and run `ecos merge`."
)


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
    is_on: bool
    asked_github: bool
    """If not, warnings that only GitHub knows of are missing, such as unanswered comments."""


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
    state = audience.state
    if listing:
        taken = [pull for pull in listing.pulls if pull in rows]
        left_out = listing.left_out
        caveats = listing.caveats
        is_merged = listing.is_merged
    else:
        taken, left_out = _select_stored_pulls(item, rows, audience)
        parts = find_parts(item, audience, FOREVER)
        missing = list_missing_issues(parts - {item}, taken, audience)
        caveats = (*list_stored_caveats(taken, state), *missing)
        has_merges = any(audience.get_item_state(part) is ItemState.MERGED for part in parts)
        is_merged = has_merges and not (taken or left_out or missing)
    stops = [
        MergeNotice(rows[pull].item, words)
        for pull in taken
        if (words := _explain_stop(pull, rows[pull], listing, audience))
    ]
    stops = stops or _list_held_back(taken, left_out, rows, audience)
    requests = [merge for pull in taken if (merge := rows[pull].merge)]
    running_count = sum(merge.stage in (MergeStage.WAITING, MergeStage.MERGED) for merge in requests)
    warnings = [_describe_caveat(caveat, audience) for caveat in caveats if audience.can_see_item(caveat.item)]
    warnings += _list_reruns_by_hand(taken, rows, state)
    warnings[:0] = [
        MergeNotice(rows[pull].item, _NO_DIFF_TEXT)
        for pull in taken
        if rows[pull].may_read_code and rows[pull].diff is None
    ]
    remote_pulls = listing.pulls if listing else {}
    is_blocked = any(remote.mergeable_state == "blocked" for remote in remote_pulls.values())
    has_unshown_head = any(
        pull not in rows or rows[pull].head != remote.head_commit for pull, remote in remote_pulls.items()
    )
    if has_unread_pull or has_unshown_head:
        answer = MergeAnswer.INCOMPLETE
    elif is_merged:
        answer = MergeAnswer.MERGED
    elif not taken:
        answer = MergeAnswer.NO if left_out else MergeAnswer.NO_PULL
    elif running_count == len(taken):
        answer = MergeAnswer.MERGING
    elif stops:
        answer = MergeAnswer.NO
    elif _has_stopped_at_same_heads(taken, rows, state):
        answer = MergeAnswer.STOPPED
    elif left_out:
        answer = MergeAnswer.IN_PART
    elif warnings:
        answer = MergeAnswer.WITH_WARNINGS
    elif is_blocked or any(_awaits_checks(rows[pull]) for pull in taken):
        answer = MergeAnswer.AFTER_CHECKS
    else:
        answer = MergeAnswer.YES
    return MergeOutlook(
        answer=answer,
        taken=[rows[pull].item for pull in taken],
        obstacles=[*stops, *(_describe_omission(row, rows, audience) for row in left_out)],
        warnings=warnings if taken else [],
        is_on=state.policy.merge,
        asked_github=listing is not None,
    )


def _select_stored_pulls(
    item: IssueId, rows: Mapping[IssueId, PullRow], audience: Audience
) -> tuple[list[IssueId], tuple[LeftOut, ...]]:
    """Return what a merge takes and leaves out. A review also has the pull requests around ``item``."""
    own_pulls = find_open_pulls(item, audience)
    selection = select_pulls(
        [pull for pull in rows if pull in own_pulls],
        audience,
        refused={pull: LeftOut(pull, OmissionReason.WAITS) for pull in rows if rows[pull].left_out},
        side_pulls=[pull for pull in rows if rows[pull].side_branch],
    )
    return list(selection.taken), selection.left_out


def _explain_stop(pull: IssueId, row: PullRow, listing: MergeListing | None, audience: Audience) -> str | None:
    """Say why the merge would stop at ``pull``, as far as that is known before it begins."""
    remote_pull = listing.pulls[pull] if listing else None
    mergeable = remote_pull.mergeable if remote_pull else None
    if mergeable is False or (mergeable is None and row.has_conflict):
        return message("has a conflict with its base.")
    if row.checks.failed and not _will_checks_run_again(pull, row, audience.state):
        return message("has a failed check.")
    if row.pins and row.pins.stage is PinStage.FAILS:
        return message("fails its tests with its pins.")
    if list_red_prerequisites(pull, audience):
        return row.left_out
    merge_state = remote_pull.mergeable_state if remote_pull else None
    if listing and merge_state == "behind" and pull not in listing.updatable:
        return message("must first be brought up to date with its base.")
    if row.checks.is_blocked and merge_state in ("blocked", None):  # The listing is newer.
        return message("does not meet the rules of its base branch, such as a required review.")
    return None


def _list_held_back(
    taken: Sequence[IssueId], left_out: Sequence[LeftOut], rows: Mapping[IssueId, PullRow], audience: Audience
) -> list[MergeNotice]:
    """List those of ``taken`` that would stop since a dependent, which is left out, could not follow them."""
    state = audience.state
    broken = {
        omission.pull
        for omission in left_out
        if (row := rows.get(omission.pull)) and not is_by_outsider(omission.pull, state)
        if omission.dropped
        or list_dropped_issues(omission.pull, state)
        or row.has_conflict
        or (row.checks.failed and do_checks_count_in_advance(omission.pull, state))
    }
    if not broken:
        return []
    dependents = map_dependents([*rows], audience)
    words = message("is held back, since a pull request that depends on it could not follow.")
    return [MergeNotice(rows[pull].item, words) for pull in taken if dependents[pull] & broken]


def _has_stopped_at_same_heads(taken: Sequence[IssueId], rows: Mapping[IssueId, PullRow], state: State) -> bool:
    requests = (find_merge_request(pull, state) for pull in taken)
    stopped = [pinned for _, pinned in filter(None, requests) if pinned.has_stopped]
    return bool(stopped) and all(
        pinned.head == rows[pinned.pull].head and pinned.stage is not MergeStage.CANCELLED for pinned in stopped
    )


def _will_checks_run_again(pull: IssueId, row: PullRow, state: State) -> bool:
    """Tell whether the failed checks ran without a dependency, so that a merge waits for their next run."""
    if row.waits_for:
        return not do_checks_count_in_advance(pull, state)
    causes = {blame_failure(run) for run in list_failed_head_runs(pull, state)}
    return causes == {CheckFailureCause.DEPENDENCY_MERGED}


def _list_reruns_by_hand(taken: Sequence[IssueId], rows: Mapping[IssueId, PullRow], state: State) -> list[MergeNotice]:
    """List those of ``taken`` whose merge would wait for a run of CI that only a person can start."""
    words = message(
        "has a check that failed without its dependency, and ecos may not run it again. "
        "Once that is merged, press Re-run on GitHub."
    )
    return [
        MergeNotice(rows[pull].item, words)
        for pull in taken
        if rows[pull].checks.failed and _will_checks_run_again(pull, rows[pull], state)
        # The commit that moves a pin starts CI by itself.
        if find_pin_stage(pull, rows[pull].head or "", state) is None
        if any(needs_person_to_rerun(pull, run, state) for run in list_failed_head_runs(pull, state))
    ]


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
