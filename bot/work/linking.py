"""Chooses the link with which a person makes found work a plan's, by approving a draft or confirming a suggestion."""

from collections.abc import Iterable, Iterator

from bot.basics.vocabulary import IssueId, ItemKind, Relation
from bot.record.link import Link
from bot.state.model import State
from bot.work.graph import find_reachable
from bot.work.status import WorkModel, build_work_for_readers


def drop_plans_above(items: Iterable[IssueId], plan: IssueId, state: State) -> tuple[IssueId, ...]:
    """Return ``items`` without those of which ``plan`` is work by now. A link to one would close a cycle."""
    plans_above = set(find_reachable(plan, build_work_for_readers(state, plan.repo).find_containing_items))
    return tuple(item for item in items if item not in plans_above)


def list_items_to_read(listed_items: Iterable[IssueId], state: State) -> Iterator[IssueId]:
    """Yield the items that :func:`choose_work_link` reads: ``listed_items``, and all that is linked with them."""
    for item in listed_items:
        yield item
        yield from (end for link in state.links_of.get(item, ()) for end in (link.source, link.target))


def choose_work_link(item: IssueId, plan: IssueId, work: WorkModel) -> Link:
    """Return the link that makes ``item`` work of ``plan``: an issue that stands alone becomes a part.

    Any other item implements the plan. As a part, it would get a second parent, or change what waits for what.
    """
    has_place = (
        work.find_parents(item)
        or work.find_parts(item)
        or work.find_stated_dependencies(item)
        or work.find_stated_dependents(item)
    )
    stands_alone = work.state.items[item].kind is ItemKind.ISSUE and not has_place
    return Link(item, Relation.PART_OF if stands_alone else Relation.IMPLEMENTS, plan)
