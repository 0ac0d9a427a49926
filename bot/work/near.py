"""The neighbours of one item in the graph of work."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from bot.record.link import Link
from bot.vocabulary import IssueId

Ends = Mapping[IssueId, Link]
"""Items, each with the link that leads to it."""
NONE: Ends = {}


class Near(NamedTuple):
    """The other ends of one item's confirmed links. ``served_by``: its work besides parts.

    ``named``: the items that its description names, and ``named_by`` the reverse; only for descriptions with entries.
    ``unconfirmed``: links that only their source states, written by somebody without triage rights.
    """

    parents: Ends = NONE
    parts: Ends = NONE
    serves: Ends = NONE
    served_by: Ends = NONE
    needs: Ends = NONE
    needed_by: Ends = NONE
    originals: Ends = NONE
    duplicates: Ends = NONE
    closes: Ends = NONE
    closed_by: Ends = NONE
    implements: Ends = NONE
    """At a pull request: the issues that it implements, whether that is stated or inferred."""
    implemented_by: Ends = NONE
    named: Ends = NONE
    named_by: Ends = NONE
    unconfirmed: Sequence[Link] = ()

    @property
    def solved_by(self) -> Ends:
        """The items that close this one, and the pull requests that implement it."""
        return {**self.implemented_by, **self.closed_by} if self.implemented_by else self.closed_by
