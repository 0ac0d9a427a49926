"""The page that asks for a confirmation before a merge, and shows the merge's progress."""

import asyncio
import json
from collections.abc import Mapping, Sequence
from copy import replace
from typing import TypedDict

from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import FOREVER, IssueId, Permission
from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.operation import Operation
from bot.dashboard.page import Forbidden, Page, Request, Viewer
from bot.dashboard.plan_stage import build_stage_card
from bot.dashboard.review.feedback.showing import UnsentCount, count_unsent_feedback
from bot.dashboard.review.proofs import list_readable_pin_repos, select_readable_repos
from bot.dashboard.review.warning_controls import WarningControl, list_warning_controls
from bot.dashboard.runs.rows import UsageRow
from bot.dashboard.translation import message
from bot.features.agents.reverts.reverted_work import has_work_to_revert
from bot.features.oversight.awareness.stage.description import StageDescription
from bot.features.oversight.review.conversation import describe_unanswered_comments
from bot.features.oversight.review.data import NamedItem, RevertRow, UnansweredComment
from bot.features.oversight.review.reverts import describe_reverts
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.features.pulls.merging.predicting.listing import MergeListing
from bot.features.pulls.merging.request.arguments import (
    MergeListRow,
    MergeStepState,
    MergeSummary,
    RequestMerge,
    ShownPull,
)
from bot.features.pulls.merging.request.check_waivers import Waivers
from bot.features.pulls.merging.request.selection import find_parts
from bot.features.pulls.merging.texts import find_issue_to_drop
from bot.features.pulls.merging.tools.description import describe_merge
from bot.features.pulls.merging.tools.pacing import choose_sender
from bot.features.pulls.merging.tools.service import ListOutdated, cancel_merge, fetch_judged_listing, request_merge
from bot.findings.kinds import FindingKind
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import is_pull
from bot.record.merge_tests import are_all_agents_wrapped
from bot.record.proof import clean_record
from bot.state.feature_tables.merge_tests import MERGE_TEST_REGISTRATIONS
from bot.state.views import get_issue_ref
from bot.work.pulls import list_issues_worked_on

POLICY_POLL_ATTEMPTS = 50
"""How often a form checks whether the bot has read the changed ``ecosystem.yml``."""
POLICY_POLL_SECONDS = 0.2
"""The pause between two checks of whether the bot has read the changed ``ecosystem.yml``."""
_NO_ACCESS_TEXT = message("To merge, you need write access to the repository of each pull request.")


class MergePage(TypedDict):
    stage: StageDescription | None
    usage: UsageRow | None
    summary: MergeSummary | None
    may_close: bool
    is_live: bool
    item: NamedItem
    is_plan: bool
    pulls: Sequence[MergeListRow]
    unreviewed: Sequence[MergeListRow]
    """The pull requests whose head differs from that on the review page from which the viewer comes."""
    unsent_remarks: list[UnsentCount]
    left_out: Sequence[MergeListRow]
    warnings: Sequence[MergeListRow]
    warning_controls: list[WarningControl]
    drops: dict[str, NamedItem]
    """The dropped issue whose work the viewer can take out, by the name of each pull request that has some."""
    plans: list[NamedItem]
    """The plans that ``item`` is a pull request of."""
    unanswered: list[UnansweredComment]
    is_merged: bool
    is_reverted: bool
    reverts: list[RevertRow]
    has_work_to_revert: bool
    progress: Sequence[MergeListRow]
    shown: str
    """What the form sends back."""
    is_on: bool
    is_running: bool
    may_write: bool
    may_turn_on: bool
    are_agents_wrapped: bool
    without_ci: bool
    """Whether the list is that of a merge without CI."""
    reviewed: str | None
    """The commits that the review page showed, if the viewer comes from there."""


def _find_item(viewer: Viewer, request: Request) -> IssueId:
    return viewer.find_item(request.path["owner"], request.path["repo"], request.path["number"])


def _may_enable_merging(viewer: Viewer, request: Request) -> bool:
    app = request.parts.state.app
    return viewer.operates and bool(app and app.as_user and request.parts.policy_file)


def _list_plans_of_pull(item: IssueId, audience: Audience) -> list[IssueId]:
    if not is_pull(item, audience):
        return []
    parts = (item, *list_issues_worked_on(item, audience.state, with_inferred=False))
    parents = {
        parent for part in filter(audience.can_see_item, parts) for parent in audience.work.find_stated_parents(part)
    }
    return sorted(filter(audience.can_see_item, parents.difference(parts)))


async def _show_merge(viewer: Viewer, request: Request) -> MergePage:
    """Return the data of the merge page. GitHub is asked only for a viewer who may merge."""
    item = _find_item(viewer, request)
    audience = viewer.audience
    language = audience.state.policy.language
    send = choose_sender(item, audience, request.parts.calls.ports)
    may_write = await viewer.has_permission(Permission.WRITE, item.repo)
    listing = MergeListing({}, ())
    parts = find_parts(item, audience, FOREVER)
    readable = await list_readable_pin_repos(parts, viewer)
    readable |= await select_readable_repos({part.repo for part in parts}, viewer)
    described = describe_merge(item, listing, audience, language, command="", readable=readable)
    without_ci = "without_ci" in request.query
    drops: dict[str, NamedItem] = {}
    if may_write and not described.is_running:
        waivers = Waivers(without_ci=without_ci)
        listing, prediction = await fetch_judged_listing(item, audience, send, waivers, requester=viewer.user)
        described = describe_merge(
            item, listing, audience, language, prediction=prediction, command="", readable=readable
        )
        drops = {
            str(get_issue_ref(audience.state, row.pull)): viewer.describe_item(issue)
            for row in prediction.left_out
            if (issue := find_issue_to_drop(row, audience))
            and await viewer.has_permission(Operation.DROP.permission, issue.repo)
        }
        may_write = all([await viewer.has_permission(Permission.WRITE, pull.repo) for pull in listing.pulls])
    reviewed = request.query.get("reviewed")
    unreviewed = [row for row in described.pulls if reviewed is not None and row.head not in reviewed.split(",")]
    unsent = count_unsent_feedback(viewer, request.parts, (item, *listing.pulls))
    summary = described.summary
    can_close = summary is not None and summary.can_close
    has_running_step = any(step.state is MergeStepState.RUNNING for row in described.request for step in row.steps)
    kinds = {kind.value: kind for kind in FindingKind}
    warnings = [(row.item.replace("#", "/"), kinds[row.kind]) for row in described.warnings]
    card = await build_stage_card(viewer, request.parts, item)
    return {
        "stage": card.stage,
        "usage": card.usage,
        "summary": summary,
        "may_close": can_close and await viewer.has_permission(Permission.TRIAGE, item.repo),
        "is_live": described.is_running or (has_running_step and not described.pulls),
        "item": viewer.describe_item(item),
        "is_plan": item in audience.work.masters,
        "pulls": described.pulls,
        "unreviewed": unreviewed,
        "unsent_remarks": unsent,
        "left_out": described.left_out,
        "warnings": [
            replace(row, details=clean_record(row.details, reveal_hidden_characters)) for row in described.warnings
        ],
        "warning_controls": await list_warning_controls(warnings, item, viewer),
        "drops": drops,
        "plans": [*map(viewer.describe_item, _list_plans_of_pull(item, audience))],
        "unanswered": describe_unanswered_comments(listing.comments, audience),
        "is_merged": described.is_merged,
        "is_reverted": described.is_reverted,
        "reverts": describe_reverts(item, audience, language),
        "has_work_to_revert": has_work_to_revert(item, audience.work),
        "progress": described.request,
        "shown": json.dumps(
            [[row.item, row.head, row.base, row.tester, row.gap, row.trial] for row in described.pulls]
        ),
        "is_on": described.is_on,
        "is_running": described.is_running,
        "may_write": may_write,
        "may_turn_on": _may_enable_merging(viewer, request),
        "are_agents_wrapped": are_all_agents_wrapped(MERGE_TEST_REGISTRATIONS.of(audience.state).values()),
        "without_ci": without_ci,
        "reviewed": reviewed,
    }


async def _handle_merge_form(viewer: Viewer, request: Request) -> None:
    """Cancel a merge, turn merging on, or request a merge, as the form says."""
    assert viewer.user is not None
    item = _find_item(viewer, request)
    form = request.form
    calls = request.parts.calls
    if not (await viewer.role(item.repo)).is_at_least(Permission.WRITE):
        raise Forbidden(_NO_ACCESS_TEXT)
    if form.get("do") == "cancel":
        await cancel_merge(calls, item, viewer.audience)
    elif form.get("do") == "turn-on":
        await _enable_merging(viewer, request)
    else:
        merge_request = _parse_merge_form(viewer.describe_item(item).name, form)
        try:
            await request_merge(calls, viewer.user, item, viewer.audience, merge_request)
        except ListOutdated as outdated:
            raise UserMistake(outdated.explain(viewer.audience.state.policy.language)) from None


def _parse_merge_form(item: str, form: Mapping[str, str]) -> RequestMerge:
    """Parse which pull requests, heads and bases the viewer saw, and when. Raises UserMistake."""
    try:
        shown = tuple(ShownPull(*map(str, row)) for row in json.loads(form.get("shown", "")))
        listed_at = int(form.get("listed_at", 0))
        return RequestMerge(
            item,
            shown,
            "despite_checks" in form,
            listed_at=listed_at,
            wait_for_pins=form.get("pins") == "wait",
            without_ci="without_ci" in form,
        )
    except ValueError, TypeError, RecursionError:
        outdated = message("This form is out of date. Go back, reload the page, and try again.")
        raise UserMistake(outdated) from None


async def _enable_merging(viewer: Viewer, request: Request) -> None:
    """Turn merging on in ``ecosystem.yml``, and wait briefly until the bot has read the change."""
    parts = request.parts
    if parts.policy_file is None or not _may_enable_merging(viewer, request):
        raise Forbidden(message("Only the person who runs ecos may turn merging on."))
    try:
        turn_on_merging(parts.policy_file)
    except Misconfigured as error:
        raise UserMistake(str(error)) from None
    for _ in range(POLICY_POLL_ATTEMPTS):
        if parts.state.policy.merge:
            return
        await asyncio.sleep(POLICY_POLL_SECONDS)


# It is live only during a merge and the checks after it: the commits must not change while somebody reads them.
PAGES = (
    Page(
        "/merge/{owner}/{repo}/{number:int}",
        message("Merge"),
        "plan/merge.html",
        _show_merge,
        action=_handle_merge_form,
        live_while=lambda data: data["is_live"],
    ),
)
