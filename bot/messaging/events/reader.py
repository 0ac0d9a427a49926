"""One reader's place in the feed, and the events after it that this reader wants and may see."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from sys import maxsize

from bot.config.values import quote_for_error
from bot.errors import UserMistake
from bot.log.history import START
from bot.messaging.access import Access
from bot.messaging.events.event import Event
from bot.messaging.events.feed import Feed
from bot.messaging.events.record import ID_LENGTH, Position, Record
from bot.record.clients import Grant
from bot.state.events import Change
from bot.vocabulary import Index, RepoId

BEGINNING = "0"
NOW = "now"


class UnknownCursor(UserMistake):
    """The log has no such event or entry."""

    def __init__(self, cursor: str) -> None:
        super().__init__(
            f"this log does not contain {quote_for_error(cursor)}; if ecos was restored from a backup, "
            f"read again after {BEGINNING} and skip the ids that you know"
        )


@dataclass(slots=True)
class Reader:
    """Empty ``types`` or ``repositories`` mean all. ``holder``: only its inbox.

    Its methods raise Outage, and can then be called again.
    """

    feed: Feed
    access: Access
    grant: Grant
    types: frozenset[str] = frozenset()
    repositories: frozenset[RepoId] = frozenset()
    holder: str | None = None
    position: Position = (START, 0)

    async def seek(self, cursor: str) -> str:
        """Go on after ``cursor``. Returns one that leads here later, too. Raises UserMistake."""
        await self.feed.current()
        if cursor == NOW:
            self.position = (self.feed.state().applied, maxsize)
            return await self._previous()
        self.position = self._position(cursor)
        return cursor

    async def read(self) -> list[Event]:
        """The next events; none if there are no more at present."""
        while records := self._records():
            events = [event for one in records if (event := await self._event(one))]
            self.position = records[-1].position
            if events:
                return events
            await asyncio.sleep(0)
        return []

    def _records(self) -> Sequence[Record]:
        if self.holder is None:
            return self.feed.store.after(self.position)
        return self.feed.store.of_inboxes(self.position, self.holder, self.grant.name)

    def _is_in_inbox(self, change: Change) -> bool:
        """An offer names a worker, and is for each of its instances."""
        shared = self.grant.instance and "worker" in change.data
        return change.inbox in (self.holder, self.grant.name if shared else self.holder)

    def _position(self, cursor: str) -> Position:
        if len(cursor) == ID_LENGTH and cursor.isascii():
            found = self.feed.store.find(cursor)
            if found is None:
                raise UnknownCursor(cursor)
            return found
        index, _, nth = cursor.partition("-")
        digits = index + nth
        numbered = index and digits.isascii() and digits.isdigit() and len(digits) <= 18
        if not (cursor == BEGINNING or (numbered and self.grant.everything)):
            more = ", an index of the log" if self.grant.everything else ""
            raise UserMistake(
                f"{quote_for_error(cursor)} is no cursor: give the id of an event{more}, {BEGINNING} or {NOW}"
            )
        if int(index) > self.feed.state().applied:
            raise UnknownCursor(cursor)
        return Index(int(index)), int(nth or maxsize)

    async def _previous(self) -> str:
        position = self.position
        while records := self.feed.store.before(position):
            for one in records:
                if await self._event(one):
                    return one.id
            position = records[-1].position
            await asyncio.sleep(0)
        return BEGINNING

    async def _event(self, record: Record) -> Event | None:
        change = record.change
        ends = (change.item.repo, (change.other or change.item).repo)
        if self.holder is not None and not self._is_in_inbox(change):
            return None
        if self.types and change.type not in self.types:
            return None
        if self.repositories and self.repositories.isdisjoint(ends):
            return None
        if any(map(self.feed.state().is_out_of_reach, change.required_repos)):
            return None
        if self.grant.everything:
            return record.event(None, self.feed.state())
        visible = await self.access.visible(self.grant, record.repositories())
        return record.event(visible, self.feed.state())
