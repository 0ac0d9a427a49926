"""Lists what a request to merge would take, in order, and what it would leave out."""

from collections.abc import Collection
from enum import StrEnum

from bot.features.merging.caveats import Caveat, list_missing_issues, list_unfinished_pulls
from bot.features.merging.dependencies import list_obstacles, list_visible_needs
from bot.features.merging.reading import MergeablePull, fetch_pull, find_remote, is_any_unmet
from bot.frozen import dataclass
from bot.github.objects import actor
from bot.github.pulls import Send
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.plan_order import compute_merge_order, is_pull, list_contributing_items
from bot.record.snapshots import Actor
from bot.state.feature_tables.merges import PinnedPull
from bot.state.model import State
from bot.vocabulary import FOREVER, Instant, IssueId, ItemState
from bot.work.graph import find_reachable


class Omission(StrEnum):
    """Why a pull request of a plan is left out."""

    OUTSIDER = "outsider"
    JOINED_LATER = "joined-later"
    WAITS = "waits"


@dataclass(frozen=True, slots=True)
class LeftOut:
    """``waits_for``: the pull requests that it needs first, and the issues that have none."""

    pull: IssueId
    why: Omission
    waits_for: tuple[IssueId, ...] = ()


@dataclass(frozen=True, slots=True)
class Listing:
    """``pulls``: what GitHub shows of those to merge, in order. ``is_merged``: all the work is merged already."""

    pulls: dict[IssueId, MergeablePull]
    left_out: tuple[LeftOut, ...]
    caveats: tuple[Caveat, ...] = ()
    is_merged: bool = False

    def pin(self) -> tuple[PinnedPull, ...]:
        return tuple(
            PinnedPull(
                pull, shown.commit, shown.base_name, is_for_side_branch=shown.is_for_side_branch
            )
            for pull, shown in self.pulls.items()
        )


async def fetch_listing(
    item: IssueId, audience: Audience, send: Send, written_at: Instant = FOREVER
) -> Listing:
    """List the pull request ``item``, or those of the plan ``item``. Raises Outage."""
    state = audience.state
    own = find_pulls(item, audience)
    old_enough = find_pulls(item, audience, written_at)
    order = compute_merge_order(own, audience)
    pulls: dict[IssueId, MergeablePull] = {}
    left_out = []
    just_merged = []
    for pull in (step.item for step in (*order.free, *order.stopped) if step.item in own):
        shown = await fetch_pull(pull, state, send)
        if shown is not None and shown.merged_at:
            just_merged.append(pull)
        if shown is None or shown.state != "open":
            continue
        ahead = [other for other in pulls if not pulls[other].is_for_side_branch]
        if pull not in old_enough:
            left_out.append(LeftOut(pull, Omission.JOINED_LATER))
        elif pull != item and not await may_merge(actor(shown.user), [pull], state, send):
            left_out.append(LeftOut(pull, Omission.OUTSIDER))
        elif await _must_wait(pull, ahead, audience, send):
            left_out.append(LeftOut(pull, Omission.WAITS, _list_awaited(pull, ahead, audience)))
        else:
            pulls[pull] = shown
    parts = _find_parts(item, audience, FOREVER)
    missing = list_missing_issues(parts - {item}, [*pulls, *just_merged], audience)
    has_merges = any(audience.get_item_state(part) is ItemState.MERGED for part in parts)
    is_merged = bool(has_merges or just_merged) and not (pulls or left_out or missing)
    caveats = (*list_unfinished_pulls(pulls, state), *missing)
    return Listing(pulls, tuple(left_out), caveats, is_merged)


async def may_merge(person: Actor, pulls: Collection[IssueId], state: State, send: Send) -> bool:
    """Ask GitHub whether ``person`` may write in the repository of each of ``pulls``. Raises Outage."""
    for repo in sorted({pull.repo for pull in pulls}):
        remote = find_remote(repo, state, send)
        if remote is None or not await remote.may_write(person):
            return False
    return True


async def _must_wait(pull: IssueId, ahead: list[IssueId], audience: Audience, send: Send) -> bool:
    """Tell whether ``pull`` needs more than the merges of ``ahead``. Raises Outage."""
    obstacles = {*list_obstacles(pull, ahead, audience), *list_visible_needs(pull, ahead, audience)}
    return await is_any_unmet(sorted(obstacles), audience.state, send)


def _list_awaited(pull: IssueId, ahead: list[IssueId], audience: Audience) -> tuple[IssueId, ...]:
    """List what ``pull`` needs after ``ahead``. The open pull requests of an issue stand for it."""
    awaited = set[IssueId]()
    for need in list_visible_needs(pull, ahead, audience):
        closers = set(filter(audience.is_open, audience.work.get_neighbours(need).closed_by)) - {
            pull,
            *ahead,
        }
        awaited.update(closers or [need])
    return tuple(sorted(awaited))


def find_pulls(item: IssueId, audience: Audience, before: Instant = FOREVER) -> set[IssueId]:
    """Find the open pull requests that belong to ``item`` through links from ``before`` that time."""
    parts = _find_parts(item, audience, before)
    return {pull for pull in parts if is_pull(pull, audience) and audience.is_open(pull)}


def _find_parts(item: IssueId, audience: Audience, before: Instant) -> set[IssueId]:
    """Find ``item``, and all that belongs to it through links from ``before`` that time."""
    state = audience.state

    def list_older_parts(whole: IssueId) -> list[IssueId]:
        links = audience.list_visible_links(whole)
        newer = [link for link in links if state.links[link].began_at >= before]
        ends = {end for link in newer for end in (link.source, link.target)}
        return [part for part in list_contributing_items(whole, audience.work) if part not in ends]

    return {item} if is_pull(item, audience) else {item, *find_reachable(item, list_older_parts)}
