"""The events that a viewer may see, the newest first."""

import asyncio
from collections.abc import Collection
from sys import maxsize
from urllib.parse import urlencode

from bot.dashboard.page import Data, Page, Request, Viewer, iso
from bot.dashboard.translation import message
from bot.errors import UserMistake
from bot.messaging.events.event import Event, all_types, types_named
from bot.messaging.events.record import Position
from bot.messaging.events.store import Store
from bot.orchestrator.say.wording import TEXTS
from bot.state.feature_tables.sessions import SESSIONS
from bot.vocabulary import Index, IssueId, RepoId

LISTED = 50


async def _activity(viewer: Viewer, request: Request) -> Data:
    homes = viewer.audience.state.repositories
    names = {repo: str(one.snapshot.name) for repo, one in homes.items()}
    chosen = {key: request.query.get(key, "").strip() for key in ("repository", "type")}
    wanted = chosen["repository"].casefold()
    repos = [
        repo
        for repo, name in names.items()
        if wanted in ("", name.casefold(), name.casefold().partition("/")[2])
    ]
    if wanted and not repos:
        raise UserMistake(
            message("`repository` is no repository that you can see: leave it out to get all")
        )
    types = types_named(filter(None, chosen["type"].split(","))) or all_types()
    store = request.parts.feed.store
    before = request.query.get("before", "")
    events = await _older(viewer, store, _start(viewer, store, before), repos, types)
    kept = {key: value for key, value in chosen.items() if value}
    older = kept | {"before": events[LISTED - 1].id} if events[LISTED:] else None
    return {
        "chosen": chosen,
        "repositories": sorted(names.values(), key=str.casefold),
        "types": sorted(all_types()),
        "events": [_row(viewer, one) for one in events[:LISTED]],
        "newest": f"/activity?{urlencode(kept)}" if before else None,
        "older": f"/activity?{urlencode(older)}" if older else None,
    }


def _start(viewer: Viewer, store: Store, before: str) -> Position:
    """Raises UserMistake, the same for a hidden event as for one that does not exist."""
    if not before:
        return Index(maxsize), 0
    found = store.find(before) if before.isascii() else None
    if (
        not found
        or not store.after((found[0], found[1] - 1))[0].change.required_repos <= viewer.sees
    ):
        raise UserMistake(
            message("`before` is no event that you can see: leave it out to get the newest")
        )
    return found


async def _older(
    viewer: Viewer, store: Store, before: Position, repos: list[RepoId], types: Collection[str]
) -> list[Event]:
    """More than a page, if there are so many. To stop earlier would show that events were skipped."""
    events: list[Event] = []
    while len(events) <= LISTED and (records := store.selected(before, repos, types, 2 * LISTED)):
        events += filter(None, (one.event(viewer.sees, viewer.audience.state) for one in records))
        before = records[-1].position
        await asyncio.sleep(0)
    return events


def _row(viewer: Viewer, event: Event) -> Data:
    item, other = (
        one and viewer.item(IssueId(one.repository_id, one.number))
        for one in (event.item, event.other)
    )
    session = event.data.get("session")
    relation = event.data.get("relation")
    say = TEXTS[viewer.audience.state.policy.language]
    return {
        "id": event.id,
        "type": event.type,
        "at": iso(event.time),
        "item": item,
        "verb": str(say.verb(relation=relation)) if relation else None,
        "other": other,
        "data": dict(event.data),
        "session": session if session in SESSIONS.of(viewer.audience.state) else None,
    }


PAGES = (Page("/activity", message("Activity"), "activity.html", _activity, menu=30),)
