"""Tracks one reader's position in the event feed, and returns the later events that it wants and may see."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from sys import maxsize

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Index, RepoId
from bot.config.values import quote_for_error
from bot.log.history import START_INDEX
from bot.messaging.access import RepositoryAccess
from bot.messaging.events.event import FeedEvent
from bot.messaging.events.feed import EventFeed
from bot.messaging.events.record import EVENT_ID_LENGTH, EventPosition, EventRecord
from bot.record.clients import ApiTokenGrant
from bot.state.events import Change

CURSOR_BEGINNING = "0"
CURSOR_NOW = "now"


class UnknownCursor(UserMistake):
    """Raised when a cursor names an event or an entry that the log does not have."""

    def __init__(self, cursor: str) -> None:
        super().__init__(
            f"this log does not contain {quote_for_error(cursor)}; if ecos was restored from a backup, "
            f"read again after {CURSOR_BEGINNING} and skip the ids that you know"
        )


@dataclass(slots=True)
class EventReader:
    """Reads events from a position in the feed, filtered by what its token may see and by what it asked for.

    Its methods raise Outage, and can then be called again.
    """

    feed: EventFeed
    access: RepositoryAccess
    grant: ApiTokenGrant
    types: frozenset[str] = frozenset()
    """The event types to read. An empty set means all."""
    repositories: frozenset[RepoId] = frozenset()
    """The repositories whose events to read. An empty set means all."""
    holder: str | None = None
    """If set, only the events in this holder's inbox are read."""
    position: EventPosition = (START_INDEX, 0)

    async def seek(self, cursor: str) -> str:
        """Move the reader so that it continues after ``cursor``. Raises UserMistake.

        Returns a cursor that leads to the same place later, too, which ``now`` would not.
        """
        await self.feed.wait_until_current()
        if cursor == CURSOR_NOW:
            self.position = (self.feed.state().applied_index, maxsize)
            return await self._find_previous_event_id()
        self.position = self._parse_cursor(cursor)
        return cursor

    async def read(self) -> list[FeedEvent]:
        """Return the next events and move past them. The list is empty if there are no more at present."""
        while records := self._load_next_records():
            events = [event for record in records if (event := await self._build_visible_event(record))]
            self.position = records[-1].position
            if events:
                return events
            await asyncio.sleep(0)
        return []

    def _load_next_records(self) -> Sequence[EventRecord]:
        if self.holder is None:
            return self.feed.store.read_after(self.position)
        return self.feed.store.read_inbox_records(self.position, self.holder, self.grant.name)

    def _is_in_inbox(self, change: Change) -> bool:
        """Return whether ``change`` belongs in this reader's inbox.

        An offer of work names a worker, and belongs in the inbox of each of that worker's instances.
        """
        is_for_all_instances = self.grant.instance and "worker" in change.data
        return change.inbox in (self.holder, self.grant.name if is_for_all_instances else self.holder)

    def _parse_cursor(self, cursor: str) -> EventPosition:
        """Return the position that ``cursor`` names. Raises UserMistake.

        A cursor is the id of an event, ``0`` or, for a reader who sees everything, an index of the log.
        """
        if len(cursor) == EVENT_ID_LENGTH and cursor.isascii():
            position = self.feed.store.find_position(cursor)
            if position is None:
                raise UnknownCursor(cursor)
            return position
        index, _, event_number = cursor.partition("-")
        digits = index + event_number
        is_numeric = index and digits.isascii() and digits.isdigit() and len(digits) <= 18
        if not (cursor == CURSOR_BEGINNING or (is_numeric and self.grant.everything)):
            index_hint = ", an index of the log" if self.grant.everything else ""
            raise UserMistake(
                f"{quote_for_error(cursor)} is no cursor: "
                f"give the id of an event{index_hint}, {CURSOR_BEGINNING} or {CURSOR_NOW}"
            )
        if int(index) > self.feed.state().applied_index:
            raise UnknownCursor(cursor)
        return Index(int(index)), int(event_number or maxsize)

    async def _find_previous_event_id(self) -> str:
        """Return the id of the last event before the position that this reader would get, or ``0`` if there is none."""
        position = self.position
        while records := self.feed.store.read_before(position):
            for record in records:
                if await self._build_visible_event(record):
                    return record.id
            position = records[-1].position
            await asyncio.sleep(0)
        return CURSOR_BEGINNING

    async def _build_visible_event(self, record: EventRecord) -> FeedEvent | None:
        """Return the event for ``record``, or None if this reader does not want it or may not see it."""
        change = record.change
        involved_repos = (change.item.repo, (change.other or change.item).repo)
        if self.holder is not None and not self._is_in_inbox(change):
            return None
        if self.types and change.type not in self.types:
            return None
        if self.repositories and self.repositories.isdisjoint(involved_repos):
            return None
        if any(map(self.feed.state().is_out_of_reach, change.required_repos)):
            return None
        if self.grant.everything:
            return record.build_event(None, self.feed.state())
        visible = await self.access.filter_visible(self.grant, record.collect_relevant_repositories())
        return record.build_event(visible, self.feed.state())
