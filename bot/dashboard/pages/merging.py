"""The confirmation before a merge, and its progress."""

import asyncio
import json
from dataclasses import asdict

from bot.dashboard.page import Data, Forbidden, Page, Request, Viewer
from bot.dashboard.translation import message
from bot.errors import Misconfigured, UserMistake
from bot.features.merging.arguments import RequestMerge, Shown
from bot.features.merging.listing import MergeListing, fetch_merge_listing
from bot.features.merging.policy_key import turn_on_merging
from bot.features.merging.tools.service import (
    ListOutdated,
    cancel_merge,
    describe_merge,
    request_merge,
)
from bot.vocabulary import IssueId, Permission

POLICY_LOOKS = 50
POLICY_PAUSE = 0.2
"""How often, and after how many seconds, a form looks whether the bot has read the changed policy."""
_NO_RIGHT = message("To merge, you need write rights in the repository of each pull request.")


def _find_item(viewer: Viewer, request: Request) -> IssueId:
    return viewer.find(request.path["owner"], request.path["repo"], request.path["number"])


def _may_turn_on(viewer: Viewer, request: Request) -> bool:
    app = request.parts.state.app
    return viewer.operates and bool(app and app.as_user and request.parts.policy_file)


async def _show_merge(viewer: Viewer, request: Request) -> Data:
    """GitHub is asked only for those who may merge. ``shown``: what the form sends back.

    ``unreviewed``: the pull requests with another head than on the review from which the viewer comes.
    """
    item = _find_item(viewer, request)
    audience = viewer.audience
    language = audience.state.policy.language
    send = request.parts.calls.ports.github.send
    may_write = await viewer.may(Permission.WRITE, item.repo)
    described = describe_merge(item, MergeListing({}, ()), audience, language)
    if may_write and not described.is_running:
        listing = await fetch_merge_listing(item, audience, send)
        described = describe_merge(item, listing, audience, language)
        may_write = all([await viewer.may(Permission.WRITE, pull.repo) for pull in listing.pulls])
    reviewed = request.query.get("reviewed")
    unreviewed = [
        row
        for row in described.pulls
        if reviewed is not None and row.head not in reviewed.split(",")
    ]
    return {
        "item": viewer.item(item),
        "pulls": [asdict(row) for row in described.pulls],
        "unreviewed": [asdict(row) for row in unreviewed],
        "left_out": [asdict(row) for row in described.left_out],
        "warnings": [asdict(row) for row in described.warnings],
        "is_merged": described.is_merged,
        "progress": [asdict(row) for row in described.request],
        "shown": json.dumps([[row.item, row.head, row.base] for row in described.pulls]),
        "is_on": described.is_on,
        "is_running": described.is_running,
        "may_write": may_write,
        "may_turn_on": _may_turn_on(viewer, request),
    }


async def _act(viewer: Viewer, request: Request) -> None:
    assert viewer.user is not None
    item = _find_item(viewer, request)
    form = request.form
    calls = request.parts.calls
    if not (await viewer.role(item.repo)).is_at_least(Permission.WRITE):
        raise Forbidden(_NO_RIGHT)
    if form.get("do") == "cancel":
        await cancel_merge(calls, item, viewer.audience)
    elif form.get("do") == "turn-on":
        await _turn_on(viewer, request)
    else:
        shown = _read_shown(form.get("shown", ""))
        asked = RequestMerge(viewer.item(item)["name"], shown, "despite_checks" in form)
        try:
            await request_merge(calls, viewer.user, item, viewer.audience, asked)
        except ListOutdated as outdated:
            raise UserMistake(outdated.explain(viewer.audience.state.policy.language)) from None


def _read_shown(field: str) -> tuple[Shown, ...]:
    try:
        return tuple(Shown(*map(str, row)) for row in json.loads(field))
    except (ValueError, TypeError, RecursionError):
        outdated = message("This form is out of date. Go back, reload the page, and try again.")
        raise UserMistake(outdated) from None


async def _turn_on(viewer: Viewer, request: Request) -> None:
    parts = request.parts
    if parts.policy_file is None or not _may_turn_on(viewer, request):
        raise Forbidden(message("Only the operator may turn merging on."))
    try:
        turn_on_merging(parts.policy_file)
    except Misconfigured as error:
        raise UserMistake(str(error)) from None
    for _ in range(POLICY_LOOKS):
        if parts.state.policy.merge:
            return
        await asyncio.sleep(POLICY_PAUSE)


# It is not live: the commits must not change while somebody reads them.
PAGES = (
    Page(
        "/merge/{owner}/{repo}/{number:int}",
        message("Merge"),
        "plan/merge.html",
        _show_merge,
        action=_act,
        live=False,
    ),
)
