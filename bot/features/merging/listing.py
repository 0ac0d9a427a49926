"""Lists what a request to merge would take, in order, and what it would leave out."""

from collections.abc import Collection
from enum import StrEnum

from bot.features.merging.caveats import MergeCaveat, list_missing_issues, list_unfinished_pulls
from bot.features.merging.dependencies import list_merge_obstacles, list_visible_dependencies
from bot.features.merging.remote_repository import (
    MergeablePull,
    fetch_pull,
    find_remote_repository,
    is_any_obstacle_unmet,
)
from bot.frozen import dataclass
from bot.github.objects import to_actor
from bot.github.pulls import Send
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_ordering import (
    compute_merge_order,
    is_pull,
    list_contributing_items,
)
from bot.record.snapshots import Actor
from bot.state.feature_tables.merges import ALREADY_READY, PinnedPull
from bot.state.feature_tables.pull_tests import list_stand_ins
from bot.state.model import State
from bot.vocabulary import FOREVER, Instant, IssueId, ItemState
from bot.work.graph import find_reachable


class OmissionReason(StrEnum):
    """Why a pull request of a plan is left out."""

    OUTSIDER = "outsider"
    JOINED_LATER = "joined-later"
    WAITS = "waits"


@dataclass(frozen=True, slots=True)
class LeftOut:
    """A pull request of a plan that a request to merge leaves out, with the reason."""

    pull: IssueId
    why: OmissionReason
    waits_for: tuple[IssueId, ...] = ()
    """The pull requests that it needs first, and the issues that it needs and that have no pull request."""


@dataclass(frozen=True, slots=True)
class MergeListing:
    """The pull requests that a request to merge would take and leave out."""

    pulls: dict[IssueId, MergeablePull]
    """What GitHub shows of the pull requests to merge, in order."""
    left_out: tuple[LeftOut, ...]
    caveats: tuple[MergeCaveat, ...] = ()
    is_merged: bool = False
    """Whether all the work is merged already."""

    def pin_pulls(self, state: State) -> tuple[PinnedPull, ...]:
        """Return the pull requests to merge, each fixed to its current head commit and base branch."""
        return tuple(
            PinnedPull(
                pull,
                remote_pull.head_commit,
                remote_pull.base_name,
                ready_at=Instant(0) if remote_pull.draft else ALREADY_READY,
                is_for_side_branch=remote_pull.is_for_side_branch,
                pins=tuple(
                    stand_in.pin
                    for stand_in in list_stand_ins(pull, remote_pull.head_commit, state)
                ),
            )
            for pull, remote_pull in self.pulls.items()
        )


async def fetch_merge_listing(
    item: IssueId, audience: Audience, send: Send, written_at: Instant = FOREVER
) -> MergeListing:
    """Fetch what a merge of the pull request or plan ``item`` would take and leave out. Raises Outage.

    Pull requests that joined the plan at or after ``written_at`` are left out.
    """
    state = audience.state
    open_pulls = find_open_pulls(item, audience)
    old_enough = find_open_pulls(item, audience, written_at)
    order = compute_merge_order(open_pulls, audience)
    pulls: dict[IssueId, MergeablePull] = {}
    left_out = []
    just_merged = []
    for pull in (step.item for step in (*order.free, *order.stopped) if step.item in open_pulls):
        remote_pull = await fetch_pull(pull, state, send)
        if remote_pull is not None and remote_pull.merged_at:
            just_merged.append(pull)
        if remote_pull is None or remote_pull.state != "open":
            continue
        ahead = [other for other in pulls if not pulls[other].is_for_side_branch]
        if pull not in old_enough:
            left_out.append(LeftOut(pull, OmissionReason.JOINED_LATER))
        elif pull != item and not await may_merge(to_actor(remote_pull.user), [pull], state, send):
            left_out.append(LeftOut(pull, OmissionReason.OUTSIDER))
        elif await _must_wait(pull, ahead, audience, send):
            left_out.append(
                LeftOut(pull, OmissionReason.WAITS, _list_unmet_dependencies(pull, ahead, audience))
            )
        else:
            pulls[pull] = remote_pull
    parts = _find_parts(item, audience, FOREVER)
    missing = list_missing_issues(parts - {item}, [*pulls, *just_merged], audience)
    has_merges = any(audience.get_item_state(part) is ItemState.MERGED for part in parts)
    is_merged = bool(has_merges or just_merged) and not (pulls or left_out or missing)
    caveats = (*list_unfinished_pulls(pulls, state), *missing)
    return MergeListing(pulls, tuple(left_out), caveats, is_merged)


async def may_merge(person: Actor, pulls: Collection[IssueId], state: State, send: Send) -> bool:
    """Ask GitHub whether ``person`` may write in the repository of each of ``pulls``. Raises Outage."""
    for repo in sorted({pull.repo for pull in pulls}):
        remote = find_remote_repository(repo, state, send)
        if remote is None or not await remote.may_write(person):
            return False
    return True


async def _must_wait(pull: IssueId, ahead: list[IssueId], audience: Audience, send: Send) -> bool:
    """Return whether ``pull`` has a dependency that merging the pull requests ``ahead`` does not meet. Raises
    Outage.
    """
    obstacles = {
        *list_merge_obstacles(pull, ahead, audience),
        *list_visible_dependencies(pull, ahead, audience),
    }
    return await is_any_obstacle_unmet(sorted(obstacles), audience.state, send)


def _list_unmet_dependencies(
    pull: IssueId, ahead: list[IssueId], audience: Audience
) -> tuple[IssueId, ...]:
    """List what ``pull`` still needs once ``ahead`` are merged. An issue is replaced by its open pull
    requests, if any.
    """
    awaited = set[IssueId]()
    for need in list_visible_dependencies(pull, ahead, audience):
        closers = set(filter(audience.is_open, audience.work.get_neighbours(need).closed_by)) - {
            pull,
            *ahead,
        }
        awaited.update(closers or [need])
    return tuple(sorted(awaited))


def find_open_pulls(item: IssueId, audience: Audience, before: Instant = FOREVER) -> set[IssueId]:
    """Find the open pull requests that belong to ``item`` through links that were made before the time ``before``."""
    parts = _find_parts(item, audience, before)
    return {pull for pull in parts if is_pull(pull, audience) and audience.is_open(pull)}


def _find_parts(item: IssueId, audience: Audience, before: Instant) -> set[IssueId]:
    """Find ``item``, and all items that belong to it through links that were made before the time ``before``."""
    state = audience.state

    def list_older_parts(whole: IssueId) -> list[IssueId]:
        links = audience.list_visible_links(whole)
        newer = [link for link in links if state.links[link].began_at >= before]
        ends = {end for link in newer for end in (link.source, link.target)}
        return [part for part in list_contributing_items(whole, audience.work) if part not in ends]

    return {item} if is_pull(item, audience) else {item, *find_reachable(item, list_older_parts)}
