"""The activity page, which lists the events that a viewer may see, the newest first."""

import asyncio
from collections.abc import Collection
from functools import cache
from sys import maxsize
from typing import TypedDict
from urllib.parse import urlencode

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Index, IssueId, RepoId
from bot.dashboard.filters import ItemFilters
from bot.dashboard.page import Page, Request, Viewer, format_iso_time
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem
from bot.messaging.events.event import FeedEvent, list_event_types, parse_event_types
from bot.messaging.events.record import EventPosition
from bot.messaging.events.store import EventStore
from bot.orchestrator.say.wording import TEXTS
from bot.state.feature_tables.sessions import SESSIONS

EVENTS_PER_PAGE = 50


class EventRow(TypedDict):
    id: str
    type: str
    at: str | None
    item: NamedItem | None
    verb: str | None
    """The relation between ``item`` and ``other``, in words."""
    other: NamedItem | None
    data: dict[str, object]
    """The further fields, which differ by the type of the event."""
    session: str | None


class ActivityPage(TypedDict):
    chosen: dict[str, str]
    """The filters, by their names in the query."""
    repositories: list[str]
    types: list[str]
    events: list[EventRow]
    newest: str | None
    older: str | None


async def _show_activity(viewer: Viewer, request: Request) -> ActivityPage:
    repositories = viewer.audience.state.repositories
    names = {repo: str(repository.snapshot.name) for repo, repository in repositories.items()}
    chosen = {key: request.query.get(key, "").strip() for key in ("q", "repository", "type")}
    wanted_name = chosen["repository"].casefold()
    repos = [
        repo for repo, name in names.items() if wanted_name in ("", name.casefold(), name.casefold().partition("/")[2])
    ]
    if wanted_name and not repos:
        raise UserMistake(message("`repository` is no repository that you can see: leave it out to get all"))
    types = parse_event_types(filter(None, chosen["type"].split(","))) or list_event_types()
    store = request.parts.feed.store
    before = request.query.get("before", "")
    start = _find_start_position(viewer, store, before)
    events = await _read_older_events(viewer, store, start, repos, types, search=chosen["q"])
    link_query = {key: value for key, value in chosen.items() if value}
    older_query = link_query | {"before": events[EVENTS_PER_PAGE - 1].id} if events[EVENTS_PER_PAGE:] else None
    return {
        "chosen": chosen,
        "repositories": sorted(names.values(), key=str.casefold),
        "types": sorted(list_event_types()),
        "events": [_build_event_row(viewer, event) for event in events[:EVENTS_PER_PAGE]],
        "newest": f"/activity?{urlencode(link_query)}" if before else None,
        "older": f"/activity?{urlencode(older_query)}" if older_query else None,
    }


def _find_start_position(viewer: Viewer, store: EventStore, before: str) -> EventPosition:
    """Return the position of the event with the id ``before``, or the end of the feed if ``before`` is empty.

    Raises UserMistake, the same for a hidden event as for one that does not exist.
    """
    if not before:
        return Index(maxsize), 0
    position = store.find_position(before) if before.isascii() else None
    if not position or not store.read_after((position[0], position[1] - 1))[0].change.required_repos <= viewer.sees:
        raise UserMistake(message("`before` is no event that you can see: leave it out to get the newest"))
    return position


async def _read_older_events(
    viewer: Viewer,
    store: EventStore,
    before: EventPosition,
    repos: list[RepoId],
    types: Collection[str],
    *,
    search: str,
) -> list[FeedEvent]:
    """Read the visible events before the position ``before``, until there is more than a page of them or none is left.

    Stopping earlier would reveal that hidden events were skipped.
    """
    passes = cache(ItemFilters.from_query({"q": search}).build_predicate(viewer.audience))

    def matches(event: FeedEvent) -> bool:
        return any(passes(IssueId(end.repository_id, end.number)) for end in (event.item, event.other) if end)

    events: list[FeedEvent] = []
    while len(events) <= EVENTS_PER_PAGE and (
        records := store.read_matching_before(before, repos, types, 2 * EVENTS_PER_PAGE)
    ):
        visible = filter(None, (record.build_event(viewer.sees, viewer.audience.state) for record in records))
        events += filter(matches, visible)
        before = records[-1].position
        await asyncio.sleep(0)
    return events


def _build_event_row(viewer: Viewer, event: FeedEvent) -> EventRow:
    item, other = (
        viewer.describe_item(IssueId(reference.repository_id, reference.number)) if reference else None
        for reference in (event.item, event.other)
    )
    session = event.data.get("session")
    relation = event.data.get("relation")
    texts = TEXTS[viewer.audience.state.policy.language]
    return {
        "id": event.id,
        "type": event.type,
        "at": format_iso_time(event.time),
        "item": item,
        "verb": str(texts.verb(relation=relation)) if relation else None,
        "other": other,
        "data": dict(event.data),
        "session": str(session) if session in SESSIONS.of(viewer.audience.state) else None,
    }


PAGES = (Page("/activity", message("Activity"), "activity.html", _show_activity, menu=30),)
