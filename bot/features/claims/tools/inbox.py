"""The tool ``inbox``: the caller's claims and offers, and the events for it."""

from typing import cast

from bot.api.arguments import ItemRow
from bot.api.caller import Caller
from bot.features.claims.repairs.report import RecentFeedback, for_inbox
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.backlog import offered, offers_to
from bot.messaging.events.feed import Feed
from bot.messaging.events.inbox import unread


async def inbox(
    feed: Feed, recent: RecentFeedback, caller: Caller, asked: tools.Inbox
) -> tools.InboxContents:
    pulls = await for_inbox(
        caller, recent
    )  # first, so that no event is read and then lost in a timeout
    events, more = await unread(feed, caller.access, caller.ports.log, caller.grant, asked.after)
    claims: list[ItemRow] = [
        {**caller.status(item), "token": claim.token} for item, claim in caller.claims().items()
    ]
    offers = [await offered(caller, item) for item in offers_to(caller)]
    contents = {"ok": True, "claims": claims, "offers": offers, "events": events, "more": more}
    return cast("tools.InboxContents", contents | pulls)
