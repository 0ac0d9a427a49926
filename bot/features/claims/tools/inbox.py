"""The tool ``inbox``: the caller's claims and offers, and the events for it."""

from typing import cast

from bot.api.arguments import ItemRow
from bot.api.caller import Caller
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.backlog import offered, offers_to
from bot.features.claims.tools.overlaps import overlaps
from bot.features.claims.tools.pull_report import RecentFeedback, for_inbox
from bot.messaging.events.feed import Feed
from bot.messaging.events.inbox import unread
from bot.state.feature_tables.claims import Claim
from bot.vocabulary import IssueId


async def inbox(
    feed: Feed, recent: RecentFeedback, caller: Caller, asked: tools.Inbox
) -> tools.InboxContents:
    pulls = await for_inbox(caller, recent)  # first, so that a timeout loses no event
    events, more = await unread(feed, caller.access, caller.ports.log, caller.grant, asked.after)
    claims = [_row(caller, item, claim) for item, claim in caller.claims().items()]
    offers = [await offered(caller, item) for item in offers_to(caller)]
    contents = {"ok": True, "claims": claims, "offers": offers, "events": events, "more": more}
    return cast("tools.InboxContents", contents | pulls)


def _row(caller: Caller, item: IssueId, claim: Claim) -> ItemRow:
    row: ItemRow = {**caller.status(item), "token": claim.token}
    if overlapped := overlaps(caller, item):
        row["overlaps"] = overlapped
    return row
