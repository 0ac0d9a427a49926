"""Decides which pull requests a merge takes, for ``ecos merge``, ``ecos plan`` and the review page. Pure."""

from collections.abc import Collection, Iterable, Mapping
from enum import StrEnum

from bot.features.merging.dependencies import (
    list_merge_obstacles,
    list_visible_dependencies,
    map_dependents,
    select_prerequisites,
)
from bot.features.merging.dropped_work import list_dropped_issues
from bot.frozen import dataclass, replace
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_ordering import (
    MergeOrder,
    compute_merge_order,
    compute_merge_order_around,
    is_pull,
    list_contributing_items,
)
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.landings import LANDINGS, BranchHealth, get_branch_health
from bot.state.model import State
from bot.vocabulary import FOREVER, Instant, IssueId, Permission
from bot.work.graph import find_reachable


class OmissionReason(StrEnum):
    """Why a pull request of a plan is left out."""

    OUTSIDER = "outsider"
    JOINED_LATER = "joined-later"
    WAITS = "waits"
    DROPPED_WORK = "dropped-work"
    BRANCH_RED = "branch-red"


@dataclass(frozen=True, slots=True)
class LeftOut:
    """A pull request of a plan that a request to merge leaves out, with the reason."""

    pull: IssueId
    why: OmissionReason
    waits_for: tuple[IssueId, ...] = ()
    """The pull requests that it needs first, and the issues that it needs and that have no pull request."""
    dropped: tuple[IssueId, ...] = ()
    """The dropped issues whose work it still has."""


@dataclass(frozen=True, slots=True)
class MergeSelection:
    """The pull requests that a merge takes, in order, and those that it leaves out."""

    taken: tuple[IssueId, ...]
    left_out: tuple[LeftOut, ...]
    obstacles: frozenset[IssueId]
    """The items for which pull requests are left out."""


@dataclass(frozen=True, slots=True)
class MergePreview:
    """The merge order around an item, in which only what a merge of that item takes is free."""

    order: MergeOrder
    alone: Mapping[IssueId, str]
    """For each pull request that needs a request of its own, the reason as the macro ``omission`` takes it."""


def select_pulls(
    pulls: Iterable[IssueId],
    audience: Audience,
    *,
    refused: Mapping[IssueId, LeftOut],
    side_pulls: Collection[IssueId],
    just_closed: Collection[IssueId] = (),
) -> MergeSelection:
    """Select those of the ordered ``pulls`` that are not ``refused``, and need only the ones selected before them.

    ``side_pulls`` go into side branches, and so finish nothing.
    """
    taken: list[IssueId] = []
    left_out = []
    all_obstacles = set[IssueId]()
    for pull in pulls:
        if pull in refused:
            left_out.append(refused[pull])
            continue
        ahead = [other for other in taken if other not in side_pulls]
        obstacles = {
            *list_merge_obstacles(pull, ahead, audience),
            *list_visible_dependencies(pull, ahead, audience),
        }.difference(just_closed)
        all_obstacles |= obstacles
        if obstacles:
            awaited = _list_unmet_dependencies(pull, ahead, audience)
            left_out.append(LeftOut(pull, OmissionReason.WAITS, awaited))
        else:
            taken.append(pull)
    return MergeSelection(tuple(taken), tuple(left_out), frozenset(all_obstacles))


def sort_for_merging(pulls: Collection[IssueId], audience: Audience) -> list[IssueId]:
    """Sort ``pulls`` into merge order. Those that cannot merge come last."""
    order = compute_merge_order(pulls, audience)
    return [step.item for step in (*order.free, *order.stopped) if step.item in pulls]


def preview_merge(item: IssueId, audience: Audience) -> MergePreview:
    """Return what a merge of the plan ``item`` would take, as far as that is known without asking GitHub.

    For a pull request, return the order in which it and those around it can be merged one by one.
    """
    order = compute_merge_order_around(item, audience)
    if is_pull(item, audience):
        return _hold_back_for_red_branches(order, audience)
    state = audience.state
    own_pulls = find_open_pulls(item, audience)
    steps = {step.item: step for step in (*order.free, *order.stopped)}
    branches = BRANCHES.of(state)
    refused = {pull: LeftOut(pull, OmissionReason.OUTSIDER) for pull in own_pulls if is_by_outsider(pull, state)}
    for pull in own_pulls:
        if list_red_prerequisites(pull, audience):
            refused.setdefault(pull, LeftOut(pull, OmissionReason.BRANCH_RED))
        if list_dropped_issues(pull, state):
            refused[pull] = LeftOut(pull, OmissionReason.DROPPED_WORK)
    taken = select_pulls(
        [pull for pull in steps if pull in own_pulls],
        audience,
        refused=refused,
        side_pulls={pull for pull in own_pulls if pull in branches and branches[pull].base},
    ).taken
    free = tuple(steps[pull] for pull in taken)
    stopped = tuple(step for pull, step in steps.items() if pull not in taken)
    alone = dict.fromkeys(steps.keys() - own_pulls, "elsewhere")
    alone |= {pull: row.why.value for pull, row in refused.items()}
    return MergePreview(replace(order, free=free, stopped=stopped), alone)


def _hold_back_for_red_branches(order: MergeOrder, audience: Audience) -> MergePreview:
    """Return ``order`` with those steps stopped that build on a merge after which a default branch is red."""
    pulls = [step.item for step in order.free]
    red = [pull for pull in pulls if list_red_prerequisites(pull, audience)]
    dependents = map_dependents(pulls, audience) if red else {}
    held = {other for pull in red for other in (pull, *dependents[pull])}
    free = tuple(step for step in order.free if step.item not in held)
    stopped = (*(step for step in order.free if step.item in held), *order.stopped)
    alone = dict.fromkeys(red, OmissionReason.BRANCH_RED.value)
    return MergePreview(replace(order, free=free, stopped=stopped), alone)


def list_red_prerequisites(pull: IssueId, audience: Audience) -> list[IssueId]:
    """List the visible pull requests that ``pull`` needs, and whose merge has left a default branch red."""
    state = audience.state
    red = sorted(
        merged
        for merged in LANDINGS.of(state)
        if get_branch_health(merged, state) is BranchHealth.RED and audience.can_see_item(merged)
    )
    return list(select_prerequisites(pull, red, audience)) if red else []


def is_by_outsider(pull: IssueId, state: State) -> bool:
    """Return whether the author of ``pull`` is a bot, or lacked write rights when they last stated a link in it."""
    author = state.items[pull].author
    proofs = (
        proof
        for link in state.links_of.get(pull, ())
        for proof in state.links[link].active_proofs
        if proof.origin.item == pull and proof.provenance.by == author.id
    )
    newest = max(proofs, key=lambda proof: proof.at, default=None)
    return author.bot or bool(newest and not newest.provenance.right.is_at_least(Permission.WRITE))


def list_pulls_in_cycle(pull: IssueId, order: MergeOrder, audience: Audience) -> list[IssueId]:
    """List the other pull requests with which ``pull`` is in a cycle of dependencies."""
    members = {item for cycle in order.circles if pull in cycle for item in cycle}
    return sorted(item for item in members - {pull} if is_pull(item, audience))


def _list_unmet_dependencies(pull: IssueId, ahead: list[IssueId], audience: Audience) -> tuple[IssueId, ...]:
    """List what ``pull`` still needs once ``ahead`` are merged. An issue is replaced by its open pull
    requests, if any.
    """
    awaited = set[IssueId]()
    for need in list_visible_dependencies(pull, ahead, audience):
        closers = set(filter(audience.is_open, audience.work.get_neighbours(need).closed_by)) - {pull, *ahead}
        awaited.update(closers or [need])
    return tuple(sorted(awaited))


def find_open_pulls(item: IssueId, audience: Audience, before: Instant = FOREVER) -> set[IssueId]:
    """Find the open pull requests that belong to ``item`` through links that were made before the time ``before``."""
    parts = find_parts(item, audience, before)
    return {pull for pull in parts if is_pull(pull, audience) and audience.is_open(pull)}


def find_parts(item: IssueId, audience: Audience, before: Instant) -> set[IssueId]:
    """Find ``item``, and all items that belong to it through links that were made before the time ``before``."""
    state = audience.state

    def list_older_parts(whole: IssueId) -> list[IssueId]:
        links = audience.list_visible_links(whole)
        newer = [link for link in links if state.links[link].began_at >= before]
        ends = {end for link in newer for end in (link.source, link.target)}
        return [part for part in list_contributing_items(whole, audience.work) if part not in ends]

    return {item} if is_pull(item, audience) else {item, *find_reachable(item, list_older_parts)}
