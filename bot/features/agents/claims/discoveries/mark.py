"""Writes and parses the hidden last line of an issue that an agent discovered.

The line holds what a restored ledger needs to link the issue again. The functions are pure.
"""

import re

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Permission, RepoId
from bot.features.agents.claims.inbounds import DiscoveryRelation
from bot.github.writes.marker import strip_marker

_ITEM_PATTERN = r"[0-9]{1,15}/[0-9]{1,9}"
_MARK_PATTERN = re.compile(
    rf"\n\n<!-- ecos:found ({'|'.join(DiscoveryRelation)}) ({_ITEM_PATTERN}) ({_ITEM_PATTERN}|-) "
    rf"({'|'.join(Permission.__members__)}) ([0-9a-f]{{20}}) -->\Z"
)


class DiscoveryMark(Record):
    """The content of the hidden last line of a discovered issue: where it was found, and how it is linked."""

    kinship: DiscoveryRelation
    item: IssueId
    """The issue at which it was discovered."""
    plan: IssueId | None
    """The plan of which it is a part, if any."""
    right: Permission
    """The permission of whoever stated these links."""
    call: str
    """A digest of what the agent sent, by which a repeated call is recognised."""


def format_discovery_mark(mark: DiscoveryMark) -> str:
    item = _format_item_id(mark.item)
    plan = _format_item_id(mark.plan)
    return f"\n\n<!-- ecos:found {mark.kinship} {item} {plan} {mark.right.name} {mark.call} -->"


def parse_discovery_mark(body: str) -> DiscoveryMark | None:
    """Parse the mark in the body of an issue that ecos wrote, or return ``None`` if it has none.

    Only the end of the body counts, since the text above it comes from an agent.
    """
    match = _MARK_PATTERN.search(strip_marker(body.replace("\r\n", "\n")))
    if match is None:
        return None
    kinship, item, plan, right, call = match.groups()
    parent = None if plan == "-" else _parse_item_id(plan)
    return DiscoveryMark(DiscoveryRelation(kinship), _parse_item_id(item), parent, Permission[right], call)


def _format_item_id(item: IssueId | None) -> str:
    return f"{item.repo}/{item.number}" if item else "-"


def _parse_item_id(text: str) -> IssueId:
    repo, number = text.split("/")
    return IssueId(RepoId(int(repo)), int(number))
