"""Implements the tool ``inbox``, which lists the caller's claims and offers, and the events that concern it."""

from typing import cast

from bot.api.arguments import ItemRow
from bot.api.caller import Caller
from bot.basics.vocabulary import IssueId
from bot.features.agents.tools.backlog import describe_item_with_offer, list_open_offers
from bot.features.agents.tools.overlaps import list_overlaps
from bot.features.agents.tools.pull_report import FeedbackCache, build_inbox_pull_fields
from bot.messaging.events.feed import EventFeed
from bot.messaging.events.inbox import read_inbox as read_unread_events
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.claims import Claim


async def read_inbox(
    feed: EventFeed, feedback_cache: FeedbackCache, caller: Caller, params: tools.Inbox
) -> tools.InboxResult:
    """Return the caller's claims, offers and unread events, and the feedback on its pull requests."""
    pull_fields = await build_inbox_pull_fields(caller, feedback_cache)  # first, so that a timeout loses no event
    events, more = await read_unread_events(feed, caller.access, caller.ports.log, caller.grant, params.after)
    claims = [_build_claim_row(caller, item, claim) for item, claim in caller.list_own_claims().items()]
    offers = [await describe_item_with_offer(caller, item) for item in list_open_offers(caller)]
    contents = {"ok": True, "claims": claims, "offers": offers, "events": events, "more": more}
    return cast("tools.InboxResult", contents | pull_fields)


def _build_claim_row(caller: Caller, item: IssueId, claim: Claim) -> ItemRow:
    row: ItemRow = {**caller.describe_status(item), "token": claim.token}
    if path_overlaps := list_overlaps(caller, item):
        row["overlaps"] = path_overlaps
    return row
