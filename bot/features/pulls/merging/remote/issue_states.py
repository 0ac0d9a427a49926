"""Reads from GitHub how issues have ended, since polling lags. Its coroutines raise Outage."""

from collections.abc import Collection

from bot.basics.vocabulary import IssueId, IssueRef, ItemState, RepoId
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.github import listing, reader
from bot.github.objects import FetchedItem
from bot.github.pulls import Send
from bot.state.feature_tables.reverts import is_restored
from bot.state.model import State
from bot.work.endings import get_end_reason
from bot.work.reasons import ReasonKind

_RECENT_ITEMS = 100


def is_not_planned(issue: IssueId, state: State) -> bool:
    return get_end_reason(issue, state) is ReasonKind.NOT_PLANNED


async def fetch_not_planned(issues: Collection[IssueId], state: State, send: Send) -> set[IssueId]:
    """Fetch which of ``issues`` are closed as not planned or as duplicates, mostly with one read per repository."""
    repos = sorted({issue.repo for issue in issues})
    closed_by_repo = {repo: await _fetch_recently_closed(repo, state, send) for repo in repos}
    not_planned = set()
    for issue in sorted(issues):
        closed = closed_by_repo[issue.repo]
        has_ended_so = is_not_planned(issue, state)
        shown = closed.get(issue.number) if closed else None
        # The list says nothing of an issue that was reopened, or closed long ago.
        if shown is None and (closed is None or has_ended_so or issue not in state.items):
            shown = await fetch_issue(issue, state, send)
        if shown:
            has_ended_so = shown.state is ItemState.CLOSED and shown.marks.not_planned and not is_restored(issue, state)
        if has_ended_so:
            not_planned.add(issue)
    return not_planned


async def _fetch_recently_closed(repo: RepoId, state: State, send: Send) -> dict[int, FetchedItem] | None:
    """Fetch the closed items that changed last, by number, or ``None`` if they may not be all that ecos has missed."""
    remote = find_remote_repository(repo, state, send)
    if remote is None:
        return None
    call = listing.build_recently_closed_call(remote.installation, remote.name, _RECENT_ITEMS)
    try:
        items = listing.read_items(await send(call))
    except reader.NotOffered:
        return None
    if len(items) == _RECENT_ITEMS:
        oldest = state.items.get(IssueId(repo, items[-1].number))
        if oldest is None or oldest.state is ItemState.OPEN:
            return None
    return {item.number: item for item in items}


async def fetch_issue(issue: IssueId, state: State, send: Send) -> FetchedItem | None:
    remote = find_remote_repository(issue.repo, state, send)
    if remote is None:
        return None
    call = reader.build_item_call(remote.installation, IssueRef(remote.name, issue.number))
    return reader.read_item(await send(call))
