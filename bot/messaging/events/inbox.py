"""Reads an inbox: the events about one holder's claims since the holder last looked."""

from contextlib import suppress
from copy import replace
from typing import Any

from bot.basics.errors import Outage, UserMistake
from bot.log.port import Log
from bot.messaging.access import RepositoryAccess
from bot.messaging.events.event import FeedEvent
from bot.messaging.events.feed import EventFeed
from bot.messaging.events.formats import format_timestamp
from bot.messaging.events.reader import CURSOR_BEGINNING, EventReader
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record import codec
from bot.record.clients import ApiTokenGrant, InboxMarkedRead
from bot.state.feature_tables.claims import TERMINAL_HOLDER, ClaimHolder

MAX_EVENTS_PER_READ = 50
_ADVICE_BY_STATUS_OR_TYPE = {
    "ending": "Your claim was about to expire. Any call renews it.",
    "expired": "Your claim expired: `claim` with your token takes it back, if nobody else took it.",
    "claim.answered": "A person ended the hold: claim the issue again, and read `context`.",
    "repair.needed": "The pull request needs repair: `next` or `claim` gives it to you.",
    "claim.edited": "The issue was edited: read `context` again.",
    "claim.overlap": "Somebody else changes some of your paths: `inbox` lists them with your claim.",
    "assigned": "Somebody was assigned on GitHub: stop work on it.",
    "removed": "A person ended your claim, or another agent or installation of ecos took over: stop work on it.",
    "unmerged": "The pull request was closed without a merge, which ended your claim.",
}


def get_inbox_name(grant: ApiTokenGrant) -> str:
    """Return the name of the inbox that belongs to ``grant``. Raises UserMistake if such a token has no inbox."""
    if grant == OPERATOR_GRANT or grant.agent:
        return (ClaimHolder(grant.name, instance=grant.instance) if grant.agent else TERMINAL_HOLDER).inbox
    if grant.user is None:
        raise UserMistake("only the token of an agent or of a user has an inbox")
    return str(ClaimHolder(login=grant.user.login))


async def read_inbox(
    feed: EventFeed, access: RepositoryAccess, log: Log, grant: ApiTokenGrant, after: str | None
) -> tuple[list[dict[str, Any]], bool]:
    """Return the next events in the inbox of ``grant`` and whether there are more, and mark them as read.

    Reading starts after the cursor ``after`` or, without one, where the holder last stopped. Raises
    UserMistake or Outage.
    """
    holder = get_inbox_name(grant)
    events = list[FeedEvent]()
    reader = EventReader(feed, access, grant, holder=holder)
    await reader.seek(after or CURSOR_BEGINNING)
    previous_reader = replace(reader, position=feed.store.get_inbox_position(holder))
    if not after:
        reader.position = previous_reader.position
    while len(events) <= MAX_EVENTS_PER_READ and (page := await reader.read()):
        events += page
    has_more = len(events) > MAX_EVENTS_PER_READ
    if has_more:
        await reader.seek(events[MAX_EVENTS_PER_READ - 1].id)
    if after:
        has_unread_changed = await _peek_next_event(previous_reader) != await _peek_next_event(reader)
    else:
        has_unread_changed = bool(events)
    if has_unread_changed:  # Other members learn the new position from the log.
        with suppress(Outage):  # They may then show these events again.
            await log.append([codec.encode_as_proposal(InboxMarkedRead(holder, *reader.position), f"inbox:{holder}")])
    if reader.position != previous_reader.position:
        feed.store.set_inbox_position(holder, reader.position)
    return [*map(summarize_event, events[:MAX_EVENTS_PER_READ])], has_more


async def _peek_next_event(reader: EventReader) -> list[FeedEvent]:
    """Return a list with the next event of ``reader``, or an empty list, without moving the reader."""
    return (await replace(reader).read())[:1]


def summarize_event(event: FeedEvent) -> dict[str, Any]:
    """Return ``event`` as JSON that is shorter than a CloudEvent, since a model reads it, with advice on what to do."""
    other = {"other": str(event.other), "other_state": event.other.state} if event.other else {}
    data = {name: value for name, value in event.data.items() if name != "holder"}
    if advice := _ADVICE_BY_STATUS_OR_TYPE.get(str(data.get("status", event.type))):
        data["message"] = advice
    header = {"id": event.id, "time": format_timestamp(event.time), "type": event.type}
    return {**header, "item": str(event.item), **other, **data}
