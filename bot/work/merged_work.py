"""Says which work of an item is merged, and whether reverts have taken that back. Pure."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId, ItemState
from bot.state.feature_tables.batches import find_accepted_no_change
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.drops import DROPS, is_reverted
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State
from bot.work.endings import is_done, is_open, is_open_by_revert
from bot.work.graph import find_reachable
from bot.work.plan import has_own_work_items, is_pull_request
from bot.work.status import WorkModel


def list_contributing_items(item: IssueId, work: WorkModel) -> Iterator[IssueId]:
    """Yield the items that are the work of ``item``, the pull requests that close it, and those that its
    entries cite.
    """
    yield from (*work.find_child_work_items(item), *work.get_neighbours(item).closed_by)
    cited = (cited_item for entry in work.list_plan_work_entries(item) for cited_item in entry.cites)
    snapshots = (
        work.state.items.get(cited_item) for cited_item in cited if cited_item in work.get_neighbours(item).named
    )
    yield from (snapshot.id for snapshot in snapshots if snapshot and snapshot.is_open_pull)


def find_work(item: IssueId, work: WorkModel) -> set[IssueId]:
    """Find ``item`` and all known items that belong to it, as a merge of it would."""
    if is_pull_request(item, work):
        return {item}
    parts = find_reachable(item, lambda whole: list_contributing_items(whole, work))
    return {part for part in (item, *parts) if part in work.state.items}


def is_merged(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` is merged. With polling, ecos knows of its own merge before it reads the item again."""
    return has_state(pull, ItemState.MERGED, state) or pull in LANDINGS.of(state)


def is_work_reverted(item: IssueId, work: WorkModel) -> bool:
    """Return whether merged reverts have taken all merged work of ``item``, and none of its work is open."""
    state = work.state
    if is_pull_request(item, work) and is_open_by_revert(item, state):
        return True
    if not DROPS.of(state) or (is_open(item, state) and not has_own_work_items(item, work)):
        return False
    parts = find_work(item, work)
    merged = {part for part in parts if is_merged(part, state)}
    if not merged or any(is_open(part, state) for part in parts - merged - {item}):
        return False
    return all(is_reverted(pull, state) for pull in merged)


def is_revert_done(issue: IssueId, state: State) -> bool:
    """Return whether the revert's ``issue`` was merged, or found the work gone. To close it by hand proves nothing."""
    if any(pull.repo == issue.repo and _is_pull_in_effect(pull, state) for pull in find_closing_items(issue, state)):
        return True
    return find_accepted_no_change(issue, state) is not None and is_done(issue, state)


def _is_pull_in_effect(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` is merged into a base or default branch, and no revert has taken it out again."""
    return has_state(pull, ItemState.MERGED, state) and is_done(pull, state)
