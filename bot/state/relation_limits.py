"""Applies GitHub's limits on the relations of one issue, and finds the links that wait for a free slot.

GitHub counts relations to hidden issues too, and shows their number to everybody. So they also count here.
"""

from collections.abc import Iterator
from itertools import islice

from bot.basics.vocabulary import IssueId, Relation
from bot.record.link import Link, MirrorEnd
from bot.state.model import State

MAX_RELATIONS_PER_ISSUE = {Relation.PART_OF: 100, Relation.DEPENDS_ON: 50}
"""The limits: sub-issues of a parent, closed ones included; dependencies of an issue, in each direction.

https://docs.github.com/issues/tracking-your-work-with-issues/using-issues/adding-sub-issues
https://github.blog/changelog/2025-08-21-dependencies-on-issues
"""


def list_limited_ends(link: Link) -> tuple[IssueId, ...]:
    """Return the ends of ``link`` at which GitHub limits the number of relations of this kind."""
    match link.relation:
        case Relation.PART_OF:
            return (link.target,)
        case Relation.DEPENDS_ON:
            return link.source, link.target
        case _:
            return ()


def count_free_slots(link: Link, end: IssueId, state: State) -> int:
    """Return how many more relations like ``link`` GitHub allows at the item ``end``.

    The count is based on the relations that ecos knows, without ``link`` itself.
    """
    limit = MAX_RELATIONS_PER_ISSUE[link.relation]
    native_relations = (state.links[other_link].native for other_link in _find_links_sharing_limit(link, end, state))
    # An item may have thousands of links, so stop reading them at the limit.
    return limit - sum(
        1
        for _ in islice(
            (native for native in native_relations if native.is_made_by_ecos or native.is_made_by_others), limit
        )
    )


def find_links_waiting_for_slot(link: Link, end: IssueId, state: State) -> Iterator[Link]:
    """Yield the other links that wait for a free slot under the same limit as ``link`` at the item ``end``."""
    return (
        other_link
        for other_link in _find_links_sharing_limit(link, end, state)
        if _is_waiting_for_slot(other_link, state)
    )


def _is_waiting_for_slot(link: Link, state: State) -> bool:
    record = state.links[link]
    return record.native.end is MirrorEnd.FULL and record.is_confirmed_by_text_or_command


def _find_links_sharing_limit(link: Link, end: IssueId, state: State) -> Iterator[Link]:
    """Yield the other links at the item ``end`` that have the same relation and direction as ``link``."""
    is_outward = end == link.source
    same_relation_links = (
        other_link for other_link in state.links_of.get(end, ()) if other_link.relation is link.relation
    )
    return (
        other_link
        for other_link in same_relation_links
        if other_link != link and (other_link.source == end) is is_outward
    )
