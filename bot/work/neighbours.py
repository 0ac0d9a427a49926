"""Defines the record of one item's neighbours in the graph of work."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from bot.basics.vocabulary import IssueId
from bot.record.link import Link

LinkedItems = Mapping[IssueId, Link]
"""A mapping from items to the link that leads to each of them."""
NO_LINKED_ITEMS: LinkedItems = {}


class Neighbours(NamedTuple):
    """The items at the other ends of one item's confirmed links, grouped by relation."""

    parents: LinkedItems = NO_LINKED_ITEMS
    parts: LinkedItems = NO_LINKED_ITEMS
    serves: LinkedItems = NO_LINKED_ITEMS
    """The items whose work includes this item, other than its parents."""
    served_by: LinkedItems = NO_LINKED_ITEMS
    """The work of this item other than its parts: the items that implement it, and those that it coordinates."""
    needs: LinkedItems = NO_LINKED_ITEMS
    """The items that this item depends on."""
    needed_by: LinkedItems = NO_LINKED_ITEMS
    originals: LinkedItems = NO_LINKED_ITEMS
    """The items of which this item is a duplicate."""
    duplicates: LinkedItems = NO_LINKED_ITEMS
    closes: LinkedItems = NO_LINKED_ITEMS
    closed_by: LinkedItems = NO_LINKED_ITEMS
    implements: LinkedItems = NO_LINKED_ITEMS
    """For a pull request, the issues that it implements, whether that is stated or inferred."""
    implemented_by: LinkedItems = NO_LINKED_ITEMS
    named: LinkedItems = NO_LINKED_ITEMS
    """The items that this item's description names. It is filled only if that description has plan entries."""
    named_by: LinkedItems = NO_LINKED_ITEMS
    """The items whose description has plan entries and names this item."""
    unconfirmed: Sequence[Link] = ()
    """The links that only their source item states, in a text written by somebody without triage access."""

    @property
    def closing_or_implementing_items(self) -> LinkedItems:
        """The items that close this one, and the pull requests that implement it."""
        return {**self.implemented_by, **self.closed_by} if self.implemented_by else self.closed_by
