"""The events about the claims of one holder, since it last looked."""

from contextlib import suppress
from dataclasses import replace
from typing import Any

from bot.errors import Outage, UserMistake
from bot.log.port import Log
from bot.messaging.access import Access
from bot.messaging.events.event import Event
from bot.messaging.events.feed import Feed
from bot.messaging.events.formats import timestamp
from bot.messaging.events.reader import BEGINNING, Reader
from bot.messaging.tokens import OPERATOR
from bot.record import codec
from bot.record.clients import Grant, InboxRead
from bot.state.feature_tables.claims import TERMINAL_HOLDER, Holder

MOST = 50
_ADVICE = {
    "ending": "Your claim was about to expire. Any call renews it.",
    "expired": "Your claim expired: `claim` with your token takes it back, if nobody else took it.",
    "claim.answered": "A person ended the hold: claim the issue again, and read `context`.",
    "repair.needed": "The pull request needs repair: `next` or `claim` gives it to you.",
    "claim.edited": "The issue was edited: read `context` again.",
    "claim.overlap": "Somebody else changes some of your paths: `inbox` lists them with your claim.",
    "assigned": "Somebody was assigned on GitHub: stop work on it.",
    "removed": "A person ended your claim, or another agent took over its repair: stop work on it.",
    "unmerged": "The pull request was closed without a merge, which ended your claim.",
}


def holder_of(grant: Grant) -> str:
    """Raises UserMistake."""
    if grant == OPERATOR or grant.agent:
        return (
            Holder(grant.name, instance=grant.instance) if grant.agent else TERMINAL_HOLDER
        ).inbox
    if grant.user is None:
        raise UserMistake("only the token of an agent or of a user has an inbox")
    return str(Holder(login=grant.user.login))


async def unread(
    feed: Feed, access: Access, log: Log, grant: Grant, after: str | None
) -> tuple[list[dict[str, Any]], bool]:
    """The events, and whether there are more. Raises UserMistake or Outage."""
    holder = holder_of(grant)
    events = list[Event]()
    reader = Reader(feed, access, grant, holder=holder)
    await reader.seek(after or BEGINNING)
    before = replace(reader, position=feed.store.seen(holder))
    if not after:
        reader.position = before.position
    while len(events) <= MOST and (page := await reader.read()):
        events += page
    more = len(events) > MOST
    if more:
        await reader.seek(events[MOST - 1].id)
    if after:
        has_unread_changed = await _first(before) != await _first(reader)
    else:
        has_unread_changed = bool(events)
    if has_unread_changed:  # Other members learn the new position from the log.
        with suppress(Outage):  # They may then show these events again.
            await log.append([codec.encode(InboxRead(holder, *reader.position), f"inbox:{holder}")])
    if reader.position != before.position:
        feed.store.see(holder, reader.position)
    return [*map(brief, events[:MOST])], more


async def _first(reader: Reader) -> list[Event]:
    return (await replace(reader).read())[:1]


def brief(event: Event) -> dict[str, Any]:
    """Shorter than a CloudEvent, since a model reads it."""
    other = {"other": str(event.other), "other_state": event.other.state} if event.other else {}
    data = {name: value for name, value in event.data.items() if name != "holder"}
    if advice := _ADVICE.get(str(data.get("status", event.type))):
        data["message"] = advice
    head = {"id": event.id, "time": timestamp(event.time), "type": event.type}
    return {**head, "item": str(event.item), **other, **data}
