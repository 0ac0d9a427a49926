"""Finds the items whose status or rank a state change may affect, without recomputing them all."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from bot.basics.vocabulary import DAY, IssueId, RepoId
from bot.record.action import BLOCKED_LABEL
from bot.record.payload import Decided, Done, Payload
from bot.state import keys
from bot.state.feature_tables.activity import get_last_activity_time
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import CLAIMS, EXPIRED_CLAIM_COUNTS, MARKS, get_stored_marks
from bot.state.feature_tables.drops import DROPPED_BASES, DROPS
from bot.state.feature_tables.holds import (
    HOLD_TABLES,
    find_open_question,
    find_unconfirmed_no_change,
    list_excess_release_times,
)
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS, find_unapproved_workflows
from bot.state.feature_tables.plans import (
    DIGEST_DUE_TIMES,
    FILED_LINES,
    MATCHED_PARTS,
    OVERRULED_PREDECESSORS,
    PASSAGE_WORK,
    PLAN_ENTRIES,
    TRACKED_MASTERS,
)
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.reverts import RESTORED_ISSUES
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, SHARED_RUNS, list_pull_members
from bot.state.feature_tables.stated_reverts import STATED_REVERTS, list_revert_targets
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS
from bot.state.feature_tables.waivers import WAIVERS
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.work.endings import get_end_reason
from bot.work.plan import find_items_that_pull_solves_or_mentions
from bot.work.reverts import is_merged_revert, list_reverts_in_effect
from bot.work.status import WorkModel
from bot.work.status_inputs import find_items_tied_by_reverts
from bot.work.status_reasons import OUTSIDER_PULL_IDLE_DAYS
from bot.work.stops import find_stopped_plan, has_own_stop

_TABLES_AFFECTING_OTHER_ITEMS = (
    MARKS,
    PLAN_ENTRIES,
    FILED_LINES,
    MATCHED_PARTS,
    PASSAGE_WORK,
    OVERRULED_PREDECESSORS,
    DIGEST_DUE_TIMES,
    WAIVERS,
    DROPPED_BASES,
    DROPS,
    BRANCHES,
    SHARED_RUN_MEMBERS,
    REMOVED_WORK,
    RESTORED_ISSUES,
    STATED_REVERTS,
)
"""The tables in which a change to one item's row can affect other items."""
_TABLES_AFFECTING_ONLY_OWN_ITEM: tuple[FeatureTable[IssueId, Any], ...] = (
    CLAIMS,
    EXPIRED_CLAIM_COUNTS,
    AGENT_RUNS,
    KEPT_WORKFLOWS,
    PLAN_SUGGESTIONS,
    *HOLD_TABLES,
)
"""The tables in which a change to one item's row affects only that item."""
WORK_MODEL_TABLES: tuple[FeatureTable[IssueId, Any], ...] = (
    *_TABLES_AFFECTING_OTHER_ITEMS,
    *_TABLES_AFFECTING_ONLY_OWN_ITEM,
)
"""The feature tables, keyed by item, that are watched for changes to the model of work."""


def get_state_parts_affecting_all_items(state: State) -> tuple[object, ...]:
    """Return the parts of the state that may affect every item. Compare them by identity."""
    return state.repositories, state.policy, state.config_files, TRACKED_MASTERS.of(state)


def find_items_touched_by_log_entry(before: State, payload: Payload | None) -> Iterable[IssueId]:
    """Return the items that the log entry with ``payload`` may change, not counting the other ends of their links."""
    if isinstance(payload, Decided) and payload.facts:
        return filter(None, (keys.parse_item_key(read.key) for read in payload.based_on))
    pending = before.outbox.get(payload.action) if isinstance(payload, Done) else None
    return () if pending is None else (pending.action.item,)


def find_changed_items(items: Iterable[IssueId], before: State, after: State) -> dict[IssueId, bool]:
    """Return those of ``items`` whose inputs to the model of work have changed, and both ends of their changed links.

    Each item maps to whether its change can affect other items. A changed claim, for example, cannot.
    """
    changed_items = dict[IssueId, bool]()
    have_links_changed = before.links is not after.links
    for item in items:
        key = keys.make_item_key(item)
        if before.get_version(key) == after.get_version(key):
            continue
        if _collect_inputs_affecting_others(item, before) != _collect_inputs_affecting_others(item, after):
            # An edit may have taken away the words that tied a revert to these.
            changed_items |= dict.fromkeys((item, *list_revert_targets(item, before)), True)
        elif any(table.of(before).get(item) != table.of(after).get(item) for table in _TABLES_AFFECTING_ONLY_OWN_ITEM):
            changed_items.setdefault(item, False)
        if not have_links_changed:
            continue
        for state in (before, after):
            for link in state.links_of.get(item, ()):
                if before.links.get(link) is not after.links.get(link):
                    changed_items[link.source] = changed_items[link.target] = True
    return changed_items


def _collect_inputs_affecting_others(item: IssueId, state: State) -> object:
    """Return a comparable value of the stored data of ``item`` whose change can affect other items."""
    tables = state.tables
    rows = [tables[table.name].get(item) for table in _TABLES_AFFECTING_OTHER_ITEMS]
    statements = (state.statements[origin] for origin in state.origins_of.get(item, ()))
    blocking_statements = [statement for statement in statements if statement.blockers]
    return (
        _collect_item_state_title_and_times(item, state),
        rows,
        (item, BLOCKED_LABEL) in state.written_aspects,
        blocking_statements,
        find_unconfirmed_no_change(item, state),
        has_own_stop(item, state),
        bool(find_open_question(item, state) or list_excess_release_times(item, state)),
        find_unapproved_workflows(item, state) is None,
    )


def _collect_item_state_title_and_times(item: IssueId, state: State) -> object:
    """Return the item's state, title, day of last activity and time of last state change, or None if it is unknown."""
    snapshot = state.items.get(item)
    return snapshot and (
        snapshot.state,
        snapshot.title,
        get_last_activity_time(snapshot, state) // DAY,
        state.in_state_since.get(item),
    )


def compute_display_fingerprint(item: IssueId, work: WorkModel) -> object:
    """Return a comparable value of what a list of work shows about ``item``.

    It leaves out what :func:`compute_graph_fingerprint` covers.
    """
    return _collect_item_state_title_and_times(item, work.state), work.explain_status(item)


def compute_graph_fingerprint(item: IssueId, work: WorkModel) -> object:
    """Return a comparable value of everything about ``item`` that the status or rank of another item can depend on."""
    state = work.state
    neighbours = work.get_neighbours(item)
    snapshot = state.items.get(item)
    return (
        snapshot and (snapshot.kind, get_end_reason(item, state), get_stored_marks(item, state).marks.priority),
        snapshot and snapshot.is_open_pull and work.count_idle_days(item) < OUTSIDER_PULL_IDLE_DAYS,
        (work.resolve_duplicate(item), get_end_reason(work.resolve_duplicate(item), state), [*neighbours.originals]),
        (work.find_ancestors(item), [*work.find_containing_items(item)], work.find_dropped_ancestors(item)),
        (
            work.find_predecessors_in_plan_sequence(item),
            [*work.find_stated_parents(item)],
            find_items_that_pull_solves_or_mentions(item, work),
        ),
        (work.find_stated_dependencies(item), work.find_direct_dependencies(item), work.find_unmet_dependencies(item)),
        ([*work.find_possibly_unresolved_blocker_references(item)], work.list_unresolved_blocker_references(item)),
        (PLAN_ENTRIES.of(state).get(item), work.list_plan_work_entries(item), BRANCHES.of(state).get(item)),
        (work.find_blockers(item), _list_plans_whose_shared_run_contains_item(item, work)),
        (has_own_stop(item, state), find_stopped_plan(item, work)),
        (is_merged_revert(item, state), list_reverts_in_effect(item, state)),
        (work.find_hold_for_parts(item) if work.find_child_work_items(item) else None, work.find_plan_hold(item)),
    )


def _list_plans_whose_shared_run_contains_item(item: IssueId, work: WorkModel) -> list[IssueId]:
    """List the plans whose shared run contains all open work of ``item``."""
    if not (SHARED_RUNS.of(work.state) or SHARED_RUN_MEMBERS.of(work.state)):
        return []
    # Most large plans have such a part, which saves a walk through all the others.
    if any(_is_open_leaf_outside_shared_runs(part, work) for part in work.find_parts(item)):
        return []
    plans = set(filter(None, map(work.find_joined_plan, work.list_leaf_items(item))))
    return sorted(plan for plan in plans if work.is_work_on_shared_run_branches(item, plan))


def _is_open_leaf_outside_shared_runs(part: IssueId, work: WorkModel) -> bool:
    if not work.is_open(part) or work.find_joined_plan(part):
        return False
    return not (work.find_child_work_items(part) or list_pull_members(part, work.state))


def find_affected_items(
    changed_items: Mapping[IssueId, bool], get_old_fingerprint: Callable[[IssueId], object], work: WorkModel
) -> dict[IssueId, bool]:
    """Return the items whose status may be different now that ``changed_items`` have changed.

    ``changed_items`` comes from :func:`find_changed_items`. Each item of the result maps to whether its
    :func:`compute_graph_fingerprint` differs. ``get_old_fingerprint`` returns the fingerprint that an item
    had before the change.
    """
    affected_items: dict[IssueId, bool] = {}
    to_visit = [item for item, affects_others in changed_items.items() if affects_others]
    to_visit += [tied for item in to_visit for tied in find_items_tied_by_reverts(item, work.state)]
    while to_visit:
        if (item := to_visit.pop()) not in affected_items and work.sees(item.repo):
            affected_items[item] = get_old_fingerprint(item) != compute_graph_fingerprint(item, work)
            if affected_items[item]:
                to_visit += _find_directly_affected_items(item, work)
    return {item: False for item in changed_items if work.sees(item.repo)} | affected_items


def _find_directly_affected_items(item: IssueId, work: WorkModel) -> Iterator[IssueId]:
    """Yield the items whose status may change directly when the graph fingerprint of ``item`` changes."""
    neighbours = work.get_neighbours(item)
    for ends in (
        neighbours.parents,
        neighbours.parts,
        neighbours.serves,
        neighbours.served_by,
        neighbours.named,
        neighbours.named_by,
    ):
        yield from ends
    for ends in (neighbours.originals, neighbours.duplicates, neighbours.closes, neighbours.closed_by):
        yield from ends
    if neighbours.duplicates:
        yield from work.list_parts_inheriting_blockers(item)
    yield from (*neighbours.implements, *neighbours.implemented_by)
    member = SHARED_RUN_MEMBERS.of(work.state).get(item)
    yield from list_pull_members(member.pull if member and member.pull else item, work.state)
    for alias in work.list_item_and_duplicates(item):
        for dependent in work.find_possible_dependents(alias):
            # Whether the parts of a dependent are blocked also depends on what ``item`` belongs to.
            yield from (dependent, *work.list_parts_inheriting_blockers(dependent))
    yield from (end for link in neighbours.unconfirmed for end in (link.source, link.target))


def list_repositories_affecting_item_status(item: IssueId, work: WorkModel) -> list[RepoId]:
    """List the repositories of ``item``, of its plans and pull requests, and of the dependencies of it and its plans.

    A dependency that is done counts too, since it may have been reopened.
    """
    if item not in work.state.items or not work.is_linked(item):
        return [item.repo]
    neighbours = work.get_neighbours(item)
    related = [
        item,
        *work.find_ancestors(item),
        *work.find_containing_items(item),
        *neighbours.named_by,
        *neighbours.closed_by,
    ]
    for dependency in work.find_own_and_inherited_dependencies(item):
        related += [dependency.item, dependency.named]
    return [*dict.fromkeys(other.repo for other in related)]
