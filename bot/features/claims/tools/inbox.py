"""The tool ``inbox``: the caller's claims and offers, and the events for it."""

from bot.api.arguments import ItemRow
from bot.api.caller import Caller
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.backlog import offered, offers_to
from bot.messaging.events.feed import Feed
from bot.messaging.events.inbox import unread


async def inbox(feed: Feed, caller: Caller, asked: tools.Inbox) -> tools.InboxContents:
    events, more = await unread(feed, caller.access, caller.ports.log, caller.grant, asked.after)
    claims: list[ItemRow] = [
        {**caller.status(item), "token": claim.token} for item, claim in caller.claims().items()
    ]
    offers = [await offered(caller, item) for item in offers_to(caller)]
    return {"ok": True, "claims": claims, "offers": offers, "events": events, "more": more}
