"""Decides which pull requests a request to merge takes, and in which order. Pure."""

from collections.abc import Collection, Iterable, Mapping

from bot.basics.record import Record
from bot.basics.vocabulary import FOREVER, Instant, IssueId, Permission
from bot.features.pulls.merging.request.dependencies import list_merge_obstacles, list_visible_dependencies
from bot.features.pulls.merging.request.prediction_data import LeftOut, OmissionReason
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import MergeSequence, compute_merge_sequence, is_pull
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.model import State
from bot.work.graph import find_reachable
from bot.work.merged_work import list_contributing_items

MAX_UNPACED_PULLS = 30
"""The list of so many pull requests fits into a minute beside polling, so nobody needs to wait for it."""


class MergeSelection(Record):
    """The pull requests that a merge takes, in order, and those that it leaves out."""

    taken: tuple[IssueId, ...]
    left_out: tuple[LeftOut, ...]
    obstacles: frozenset[IssueId]
    """The items for which pull requests are left out."""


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
    ahead: list[IssueId] = []
    left_out = []
    all_obstacles = set[IssueId]()
    for pull in pulls:
        if pull in refused:
            left_out.append(refused[pull])
            continue
        obstacles = {
            *list_merge_obstacles(pull, ahead, audience),
            *list_visible_dependencies(pull, ahead, audience),
        }.difference(just_closed)
        all_obstacles |= obstacles
        if obstacles:
            awaited = list_unmet_dependencies(pull, ahead, audience)
            left_out.append(LeftOut(pull, OmissionReason.WAITS, awaited))
        else:
            taken.append(pull)
            if pull not in side_pulls:
                ahead.append(pull)
    return MergeSelection(tuple(taken), tuple(left_out), frozenset(all_obstacles))


def sort_for_merging(pulls: Collection[IssueId], audience: Audience) -> list[IssueId]:
    """Sort ``pulls`` into merge order. Those that cannot merge come last."""
    sequence = compute_merge_sequence(pulls, audience)
    return [step.item for step in (*sequence.free, *sequence.stopped) if step.item in pulls]


def is_by_outsider(pull: IssueId, state: State) -> bool:
    """Return whether the author of ``pull`` is a bot, or lacked write access when they last stated a link in it."""
    author = state.items[pull].author
    proofs = (
        proof
        for link in state.links_of.get(pull, ())
        for proof in state.links[link].active_proofs
        if proof.origin.item == pull and proof.provenance.by == author.id
    )
    newest = max(proofs, key=lambda proof: proof.at, default=None)
    return author.bot or bool(newest and not newest.provenance.right.is_at_least(Permission.WRITE))


def list_pulls_in_cycle(pull: IssueId, sequence: MergeSequence, audience: Audience) -> list[IssueId]:
    """List the other pull requests with which ``pull`` is in a cycle of dependencies."""
    members = {item for cycle in sequence.circles if pull in cycle for item in cycle}
    return sorted(item for item in members - {pull} if is_pull(item, audience))


def list_unmet_dependencies(pull: IssueId, ahead: list[IssueId], audience: Audience) -> tuple[IssueId, ...]:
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


def leave_out_inferred_pulls(item: IssueId, audience: Audience) -> tuple[LeftOut, ...]:
    """List, in merge order, the open pull requests that only their title or branch ties to an open issue of ``item``.

    An inference is too weak to have a pull request merged with the plan.
    """
    state = audience.state
    parts = find_parts(item, audience, FOREVER)
    issue_by_pull = {
        pull: issue
        for issue in sorted(filter(audience.is_open, parts))
        for pull in list_open_implementations(issue, audience)
        if pull not in parts and pull not in LANDINGS.of(state)
    }
    pulls = sort_for_merging(issue_by_pull, audience)
    return tuple(LeftOut(pull, OmissionReason.WAITS, inferred_issue=issue_by_pull[pull]) for pull in pulls)


def list_open_implementations(issue: IssueId, audience: Audience) -> list[IssueId]:
    """List the open pull requests that implement ``issue``, whether that is stated or inferred."""
    pulls = filter(audience.is_open, audience.work.get_neighbours(issue).implemented_by)
    return sorted(pull for pull in pulls if not is_work_removed(issue, pull, audience.state))


def find_parts(item: IssueId, audience: Audience, before: Instant) -> set[IssueId]:
    """Find ``item``, and all items that belong to it through links that were made before the time ``before``."""
    state = audience.state

    def list_older_parts(whole: IssueId) -> list[IssueId]:
        links = audience.list_visible_links(whole)
        newer = [link for link in links if state.links[link].began_at >= before]
        ends = {end for link in newer for end in (link.source, link.target)}
        return [part for part in list_contributing_items(whole, audience.work) if part not in ends]

    return {item} if is_pull(item, audience) else {item, *find_reachable(item, list_older_parts)}
