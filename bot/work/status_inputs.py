"""Finds the items that a decision must read in order to know the status of one item."""

from collections.abc import Iterable, Iterator
from itertools import chain, islice

from bot.basics.vocabulary import IssueId, Relation
from bot.state.feature_tables.plans import PASSAGE_WORK
from bot.state.feature_tables.stated_reverts import STATED_REVERTS, list_revert_targets, list_stated_reverts
from bot.state.model import State
from bot.work.endings import is_dropped
from bot.work.graph import find_reachable
from bot.work.pulls import has_pull_as_parent
from bot.work.reverts import list_parents_of_pull, list_solving_links
from bot.work.status import WorkModel, build_work_for_readers
from bot.work.stops import find_stopped_plan

MAX_DEPENDENCIES_READ = 200
"""The maximum number of dependencies of one item that a decision reads. It treats the rest as not done."""


def find_items_to_read_for_status(item: IssueId, state: State) -> Iterator[IssueId]:
    """Yield the items that a decision must read to know the status of ``item``.

    If the item has very many open parts, only the first ones are included.
    """
    for related in _find_related_items(item, state):
        yield related
        yield from islice(find_items_tied_by_reverts(related, state), MAX_DEPENDENCIES_READ)


def _find_related_items(item: IssueId, state: State) -> Iterator[IssueId]:
    """Yield ``item``, its plans, its pull requests, its parts, and what it and its plans depend on."""
    work = build_work_for_readers(state, None)
    for related in (item, *work.find_ancestors(item)):
        yield related
        links = state.links_of.get(related, ())
        yield from (link.target for link in links if has_pull_as_parent(link, state))
        yield from work.get_neighbours(related).named_by
        for named in islice(
            chain(work.find_stated_dependencies(related), _find_predecessors_past_dropped(related, work)),
            MAX_DEPENDENCIES_READ,
        ):
            for target in (named, *find_reachable(named, lambda duplicate: work.get_neighbours(duplicate).originals)):
                yield from (target, *work.find_ancestors(target), *work.get_neighbours(target).named_by)
        yield from find_reachable(related, lambda duplicate: work.get_neighbours(duplicate).originals)
    yield from filter(None, (find_stopped_plan(item, work),))
    if plan_hold := work.find_plan_hold(item):
        yield from plan_hold.items
    neighbours = work.get_neighbours(item)
    yield from (*neighbours.closed_by, *(link.source for link in neighbours.unconfirmed[:MAX_DEPENDENCIES_READ]))
    open_pulls = [*filter(work.is_open, neighbours.implemented_by)]
    yield from islice(open_pulls or neighbours.implemented_by, MAX_DEPENDENCIES_READ)
    open_parts = (part for part in work.find_child_work_items(item) if work.is_open(work.resolve_duplicate(part)))
    # Without open work, the parts that are done tell whether it is a finished epic.
    deciding_parts: Iterable[IssueId] = (
        open_parts if work.find_open_child_work_items(item) else work.find_child_work_items(item)
    )
    for related in islice(deciding_parts, MAX_DEPENDENCIES_READ):
        yield from (related, *find_reachable(related, lambda duplicate: work.get_neighbours(duplicate).originals))


def find_items_tied_by_reverts(item: IssueId, state: State) -> Iterator[IssueId]:
    """Yield the other items that decide whether ``item`` is reverted work, or for which ``item`` decides that."""

    def list_pulls_if_one_is_reverted(issue: IssueId) -> list[IssueId]:
        pulls = [link.source for link in list_solving_links(issue, state) if link.target == issue]
        return pulls if any(list_stated_reverts(pull, state) for pull in pulls) else []

    def list_work_of_passages_if_any_is_reverted(plan: IssueId) -> list[IssueId]:
        work = [row.item for row in PASSAGE_WORK.of(state).get(plan, ())]
        sources = (link.source for link in state.links_of.get(plan, ()) if link.target == plan) if work else ()
        reverted = [source for source in sources if list_stated_reverts(source, state)]
        return [*work, *reverted] if reverted else []

    def list_next_items(current: IssueId) -> Iterator[IssueId]:
        yield from list_stated_reverts(current, state)
        yield from list_revert_targets(current, state)
        if list_stated_reverts(current, state):
            yield from list_parents_of_pull(current, state)
        yield from list_pulls_if_one_is_reverted(current)
        issues = (link.target for link in list_solving_links(current, state) if link.source == current)
        yield from filter(list_pulls_if_one_is_reverted, issues)
        yield from list_work_of_passages_if_any_is_reverted(current)
        plans = (link.target for link in state.links_of.get(current, ()) if link.source == current)
        yield from (plan for plan in plans if current in list_work_of_passages_if_any_is_reverted(plan))

    if STATED_REVERTS.of(state):
        yield from find_reachable(item, list_next_items)


def _find_predecessors_past_dropped(item: IssueId, work: WorkModel) -> Iterator[IssueId]:
    """Yield the items that the order of a plan puts right before ``item``, and also those before any dropped ones."""

    def find_earlier_items(later: IssueId) -> Iterable[IssueId]:
        return work.find_predecessors_in_plan_sequence(later) if later == item or is_dropped(later, work.state) else ()

    return find_reachable(item, find_earlier_items)


def find_items_to_read_for_merge_dependencies(pull: IssueId, state: State) -> Iterator[IssueId]:
    """Yield the items that a decision must read to compute ``find_merge_dependencies`` for ``pull``."""
    closing_links = (link for link in state.links_of.get(pull, ()) if link.relation is Relation.CLOSES)
    dependency_targets = (link.target for link in state.links_of.get(pull, ()) if link.relation is Relation.DEPENDS_ON)
    yield from islice(dependency_targets, MAX_DEPENDENCIES_READ)
    for item in (pull, *islice((link.target for link in closing_links if link.source == pull), MAX_DEPENDENCIES_READ)):
        yield from find_items_to_read_for_status(item, state)
