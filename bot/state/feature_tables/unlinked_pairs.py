"""The table of the items that a person has unlinked from each other, so that ecos does not suggest them again."""

from bot.basics.vocabulary import Index, IssueId, Relation
from bot.record.link import Link
from bot.state.feature_tables.plans import replace_transferred_item
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row

UNLINKED_PAIRS = FeatureTable(
    "unlinked-pairs", IssueId, tuple[IssueId, ...], moved=replace_transferred_item, carried=prefer_new_item_row
)
"""For each item, the targets of its links that a command has removed. The record of such a link may be gone."""


def record_unlinking(branch: State, link: Link, index: Index | None) -> None:
    """Record that a command has removed ``link``, unless it is a dependency: a former blocker may still be work."""
    targets = UNLINKED_PAIRS.of(branch).get(link.source, ())
    if link.relation is not Relation.DEPENDS_ON and link.target not in targets:
        UNLINKED_PAIRS.put(branch, link.source, (*targets, link.target), index)


def was_unlinked(item: IssueId, other: IssueId, state: State) -> bool:
    """Return whether a person has removed a link between the two items, by a command or on GitHub itself."""
    targets = UNLINKED_PAIRS.of(state)
    if other in targets.get(item, ()) or item in targets.get(other, ()):
        return True
    links = (link for link in state.links_of.get(item, ()) if other in (link.source, link.target))
    return any(state.links[link].native.declined is not None for link in links if link.relation is Relation.PART_OF)
