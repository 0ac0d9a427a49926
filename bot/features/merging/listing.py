"""Lists what a request to merge would take, in order, and what it would leave out."""

from collections.abc import Collection
from enum import StrEnum

from bot.features.merging.dependencies import list_obstacles, list_visible_needs
from bot.features.merging.reading import MergeablePull, fetch_open_pull, find_remote, is_any_unmet
from bot.frozen import dataclass
from bot.github.objects import actor
from bot.github.pulls import Send
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.plan_order import is_pull, list_below, order_of
from bot.record.snapshots import Actor
from bot.state.feature_tables.merges import PinnedPull
from bot.state.model import State
from bot.vocabulary import FOREVER, Instant, IssueId
from bot.work.graph import reached


class Omission(StrEnum):
    """Why a pull request of a plan is left out."""

    OUTSIDER = "outsider"
    JOINED_LATER = "joined-later"
    WAITS = "waits"


@dataclass(frozen=True, slots=True)
class LeftOut:
    pull: IssueId
    why: Omission


@dataclass(frozen=True, slots=True)
class Listing:
    """``pulls``: what GitHub shows of those to merge, in order."""

    pulls: dict[IssueId, MergeablePull]
    left_out: tuple[LeftOut, ...]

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
    own = _find_pulls(item, audience, FOREVER)
    old_enough = _find_pulls(item, audience, written_at)
    order = order_of(own, audience)
    pulls: dict[IssueId, MergeablePull] = {}
    left_out = []
    for pull in (step.item for step in (*order.free, *order.stopped) if step.item in own):
        shown = await fetch_open_pull(pull, state, send)
        if shown is None:
            continue
        ahead = [other for other in pulls if not pulls[other].is_for_side_branch]
        if pull not in old_enough:
            left_out.append(LeftOut(pull, Omission.JOINED_LATER))
        elif pull != item and not await may_merge(actor(shown.user), [pull], state, send):
            left_out.append(LeftOut(pull, Omission.OUTSIDER))
        elif await _must_wait(pull, ahead, audience, send):
            left_out.append(LeftOut(pull, Omission.WAITS))
        else:
            pulls[pull] = shown
    return Listing(pulls, tuple(left_out))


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


def _find_pulls(item: IssueId, audience: Audience, before: Instant) -> set[IssueId]:
    """Find the open pull requests that belong to ``item`` through links from ``before`` that time."""
    state = audience.state

    def list_older_parts(whole: IssueId) -> list[IssueId]:
        links = audience.shown(whole)
        newer = [link for link in links if state.links[link].since >= before]
        ends = {end for link in newer for end in (link.source, link.target)}
        return [part for part in list_below(whole, audience.work) if part not in ends]

    items = [item] if is_pull(item, audience) else reached(item, list_older_parts)
    return {pull for pull in items if is_pull(pull, audience) and audience.open(pull)}
