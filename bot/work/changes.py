"""Finds the items whose status or rank a state change may affect, without recomputing them all."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from bot.record.action import BLOCKED_LABEL
from bot.record.payload import Decided, Done, Payload
from bot.state import keys
from bot.state.feature_tables.activity import moved_at
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import CLAIMS, LAPSES, MARKS, marked
from bot.state.feature_tables.holds import HOLDS
from bot.state.feature_tables.joint_runs import MEMBERS, list_members
from bot.state.feature_tables.plans import DIGESTS, ENTRIES, MATCHED, OVERRULED, SERVED, TRACKED
from bot.state.feature_tables.waivers import WAIVED
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import DAY, IssueId, RepoId
from bot.work.endings import ending
from bot.work.plan import find_tied_items
from bot.work.status import OUTSIDER_DAYS, Work

_SPREADING = (MARKS, ENTRIES, SERVED, MATCHED, OVERRULED, DIGESTS, WAIVED, BRANCHES, MEMBERS)
_OWN: tuple[FeatureTable[IssueId, Any], ...] = (CLAIMS, LAPSES, AGENT_RUNS, *HOLDS)
TABLES: tuple[FeatureTable[IssueId, Any], ...] = (*_SPREADING, *_OWN)


def setting(state: State) -> tuple[object, ...]:
    """The parts of the state that may affect every item. Compare them by identity."""
    return state.repositories, state.policy, state.files, TRACKED.of(state)


def touched(before: State, payload: Payload | None) -> Iterable[IssueId]:
    """The items that an entry may change, besides the other ends of their links."""
    if isinstance(payload, Decided) and payload.facts:
        return filter(None, (keys.parse_item_key(one.key) for one in payload.based_on))
    pending = before.outbox.get(payload.action) if isinstance(payload, Done) else None
    return () if pending is None else (pending.action.item,)


def changed(items: Iterable[IssueId], before: State, after: State) -> dict[IssueId, bool]:
    """The ``items`` whose inputs to the model differ, and both ends of their changed links.

    Each maps to whether the change can affect other items. A claim cannot.
    """
    found = dict[IssueId, bool]()
    links = before.links is not after.links
    for item in items:
        key = keys.item_key(item)
        if before.version(key) == after.version(key):
            continue
        if _facts(item, before) != _facts(item, after):
            found[item] = True
        elif any(one.of(before).get(item) != one.of(after).get(item) for one in _OWN):
            found.setdefault(item, False)
        if not links:
            continue
        for state in (before, after):
            for link in state.links_of.get(item, ()):
                if before.links.get(link) is not after.links.get(link):
                    found[link.source] = found[link.target] = True
    return found


def _facts(item: IssueId, state: State) -> object:
    tables = [table.of(state).get(item) for table in _SPREADING]
    statements = (state.statements[origin] for origin in state.origins_of.get(item, ()))
    blocking = [statement for statement in statements if statement.blockers]
    return _face(item, state), tables, (item, BLOCKED_LABEL) in state.own, blocking


def _face(item: IssueId, state: State) -> object:
    known = state.items.get(item)
    return known and (
        known.state,
        known.title,
        moved_at(known, state) // DAY,
        state.since.get(item),
    )


def shown(item: IssueId, work: Work) -> object:
    """What a list of work says about ``item``, besides its :func:`shape`."""
    return _face(item, work.state), work.standing(item)


def shape(item: IssueId, work: Work) -> object:
    """Everything about ``item`` that the status or rank of another item can depend on."""
    state = work.state
    near = work.near(item)
    known = state.items.get(item)
    return (
        known and (known.kind, ending(item, state), marked(item, state).marks.priority),
        known and known.is_open_pull and work.idle_days(item) < OUTSIDER_DAYS,
        (work.original(item), ending(work.original(item), state), [*near.originals]),
        (work.ancestors(item), [*work.wholes(item)], work.dropped_parents(item)),
        (work.predecessors(item), [*work.stated_parents(item)], find_tied_items(item, work)),
        (work.needs(item), work.dependencies(item), work.unmet(item)),
        ([*work.references(item)], work.unresolved(item)),
        (ENTRIES.of(state).get(item), work.entries(item), BRANCHES.of(state).get(item)),
        (work.blockers(item), _list_joined_runs(item, work)),
    )


def _list_joined_runs(item: IssueId, work: Work) -> list[IssueId]:
    """List the plans whose joint run has all open work of ``item``."""
    if not (members := MEMBERS.of(work.state)):
        return []
    plans = {members[piece].plan for piece in work.list_pieces(item) if piece in members}
    return sorted(plan for plan in plans if work.has_joined(item, plan))


def affected(
    seeds: Mapping[IssueId, bool], before: Callable[[IssueId], object], work: Work
) -> dict[IssueId, bool]:
    """The items whose status may differ after ``seeds`` have :func:`changed`, each with whether its shape differs.

    ``before`` returns the earlier :func:`shape` of an item.
    """
    found: dict[IssueId, bool] = {}
    ahead = [item for item, spreads in seeds.items() if spreads]
    while ahead:
        if (item := ahead.pop()) not in found and work.sees(item.repo):
            found[item] = before(item) != shape(item, work)
            if found[item]:
                ahead += _neighbours(item, work)
    return {item: False for item in seeds if work.sees(item.repo)} | found


def _neighbours(item: IssueId, work: Work) -> Iterator[IssueId]:
    near = work.near(item)
    for ends in (near.parents, near.parts, near.serves, near.served_by, near.named, near.named_by):
        yield from ends
    for ends in (near.originals, near.duplicates, near.closes, near.closed_by):
        yield from ends
    if near.duplicates:
        yield from work.heirs(item)
    yield from (*near.implements, *near.implemented_by)
    member = MEMBERS.of(work.state).get(item)
    yield from list_members(member.pull if member and member.pull else item, work.state)
    for one in work.stood_for(item):
        for waiting in work.followers(one):
            # Whether the parts of a dependent are blocked also depends on what ``item`` belongs to.
            yield from (waiting, *work.heirs(waiting))
    yield from (end for link in near.unconfirmed for end in (link.source, link.target))


def list_sources(item: IssueId, work: Work) -> list[RepoId]:
    """List the repositories of ``item``, of its plans and pull requests, and of what it or a plan depends on.

    A dependency that is done counts too, since it may have been reopened.
    """
    if item not in work.state.items or not work.is_linked(item):
        return [item.repo]
    near = work.near(item)
    related = [item, *work.ancestors(item), *work.wholes(item), *near.named_by, *near.closed_by]
    for dependency in work.paths_to_dependencies(item):
        related += [dependency.item, dependency.named]
    return [*dict.fromkeys(other.repo for other in related)]
