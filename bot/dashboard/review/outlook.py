"""Sums up the prediction of a merge as the answer to "can I merge?"."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import StrEnum

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId, Permission
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.review.changes import MAX_FETCHED_PULLS
from bot.dashboard.review.rows import PullRow
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem, ReviewWarning
from bot.features.oversight.review.issue_review import name_item
from bot.features.pulls.merging.predicting.listing import MergeListing, judge_completion
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.request.prediction_data import LeftOut, MergePrediction
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.features.pulls.merging.texts import explain_omission
from bot.features.pulls.merging.tools.service import JudgedListing, fetch_judged_listing
from bot.findings.kinds import FindingKind
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import MergeStage, find_merge_request
from bot.state.model import State
from bot.system.tasks import wait_for
from bot.text.markdown.strip import strip_markdown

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
    is_in_verdict: bool = False
    """Whether the review gives it as the reason for a verdict, or for the result of the plan's review."""


@dataclass(frozen=True, kw_only=True)
class MergeOutlook:
    """What would come of a request to merge now."""

    answer: MergeAnswer
    taken: list[NamedItem]
    """The pull requests that would be merged, in order."""
    can_be_requested: bool
    """Whether a request would have any pull request, be it one that merges only despite its checks."""
    obstacles: list[MergeNotice]
    """Why pull requests would stop, or be left out."""
    warnings: list[MergeNotice]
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
    item: IssueId,
    rows: Mapping[IssueId, PullRow],
    judged: JudgedListing | None,
    audience: Audience,
    *,
    warnings: Sequence[ReviewWarning],
    has_unread_pull: bool,
) -> MergeOutlook:
    """Sum up a merge of ``item``, whose review has ``rows``. Without GitHub's answer, use what ecos has read."""
    if judged:
        listing, prediction = judged
        is_merged = listing.is_merged
    else:
        prediction = predict_from_state(item, audience)
        _, is_merged = judge_completion(item, prediction.listed, prediction.left_out, audience)
    listed = {pull: rows[pull] for pull in prediction.listed if pull in rows}
    stops = [MergeNotice(row.item, row.left_out or "") for pull, row in listed.items() if prediction.will_stop(pull)]
    notices = [MergeNotice(row.item, row.words, row.is_in_verdict) for row in warnings] if listed else []
    notices += (MergeNotice(row.item, _NO_DIFF_TEXT) for row in listed.values() if row.may_read_code and not row.diff)
    if has_unread_pull or (judged and _has_unshown_head(listing, rows)):
        answer = MergeAnswer.INCOMPLETE
    elif is_merged:
        answer = MergeAnswer.MERGED
    else:
        answer = _choose_answer(prediction, listed, audience.state, has_warnings=bool(notices))
    return MergeOutlook(
        answer=answer,
        taken=[row.item for pull, row in listed.items() if not prediction.will_stop(pull)],
        can_be_requested=bool(listed),
        obstacles=[*stops, *(_describe_omission(row, audience) for row in prediction.left_out)],
        warnings=notices,
        missing_issues=_count_missing_issues(warnings, listed),
        is_on=audience.state.policy.merge,
        asked_github=prediction.asked_github,
    )


def _count_missing_issues(warnings: Sequence[ReviewWarning], listed: Mapping[IssueId, PullRow]) -> int:
    """Count the issues that a merge leaves undone. If one has a question, that is its only warning."""
    taken = [pull.item for pull in listed.values()]
    taken += (issue.item for pull in listed.values() for issue in pull.issues)
    kinds = (FindingKind.MISSING, FindingKind.NO_CHANGE, FindingKind.QUESTION)
    return sum(warning.kind in kinds and warning.item not in taken for warning in warnings)


def _choose_answer(
    prediction: MergePrediction, listed: Mapping[IssueId, PullRow], state: State, *, has_warnings: bool
) -> MergeAnswer:
    taken = [pull for pull in listed if not prediction.will_stop(pull)]
    if listed and all(row.is_being_merged for row in listed.values()):
        return MergeAnswer.MERGING
    if not taken:
        return MergeAnswer.NO if listed or prediction.left_out else MergeAnswer.NO_PULL
    if _has_stopped_at_same_heads(taken, listed, state):
        return MergeAnswer.STOPPED
    if prediction.left_out or len(taken) < len(listed):
        return MergeAnswer.IN_PART
    if has_warnings:
        return MergeAnswer.WITH_WARNINGS
    is_waiting = any(halted.pull in listed for halted in prediction.halted) or any(map(_awaits_checks, listed.values()))
    return MergeAnswer.AFTER_CHECKS if is_waiting else MergeAnswer.YES


def _has_unshown_head(listing: MergeListing, rows: Mapping[IssueId, PullRow]) -> bool:
    return any(pull not in rows or rows[pull].head != remote.head_commit for pull, remote in listing.pulls.items())


def _has_stopped_at_same_heads(taken: Sequence[IssueId], rows: Mapping[IssueId, PullRow], state: State) -> bool:
    requests = (find_merge_request(pull, state) for pull in taken)
    stopped = [pinned for _, pinned in filter(None, requests) if pinned.has_stopped and not pinned.is_mended]
    return bool(stopped) and all(
        pinned.head == rows[pinned.pull].head and pinned.stage is not MergeStage.CANCELLED for pinned in stopped
    )


def _awaits_checks(row: PullRow) -> bool:
    """Return whether the checks are unknown, or lack a usual one, for which the page's prediction does not ask."""
    return row.checks.judged_head is None or bool(row.checks.skipped or row.checks.missing)


def _describe_omission(omission: LeftOut, audience: Audience) -> MergeNotice:
    item = name_item(omission.pull, audience)
    language = audience.state.policy.language
    words = explain_omission(omission, audience, language, f'ecos plan "{item.name}"')
    return MergeNotice(item, strip_markdown(words))
