"""Finds the reasons why an open item is blocked, in progress or in review, and why reverted work is open."""

from collections.abc import Callable, Iterator

from bot.basics.vocabulary import IssueId, ItemKind, ItemState, Relation
from bot.state.feature_tables.claims import ClaimStage
from bot.state.feature_tables.plans import DIGEST_DUE_TIMES
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.views import get_issue_ref
from bot.work import no_work
from bot.work.dependencies import Dependency, DependencyGraph
from bot.work.endings import is_dropped
from bot.work.neighbours import NO_LINKED_ITEMS
from bot.work.reasons import ReasonKind, StatusReason
from bot.work.reverts import find_redo_target, list_reverted_solutions, list_reverts_in_effect

OUTSIDER_PULL_IDLE_DAYS = 14
"""An outsider's pull request counts as work on an issue until it has been idle for this many days."""


def find_blocked_reasons(item: IssueId, work: DependencyGraph) -> Iterator[StatusReason]:
    """Yield the reasons why ``item`` is blocked, one for each group of blockers of the same kind and source."""
    groups: dict[tuple[ReasonKind, IssueId, IssueId | None], list[Dependency]] = {}
    for blocker in work.find_blockers(item):
        reason_kind = ReasonKind.WAITS_FOR_DROPPED if is_dropped(blocker.item, work.state) else ReasonKind.WAITS
        key = (ReasonKind.ORDER if blocker.sequence else reason_kind, blocker.of, blocker.stating_plan)
        groups.setdefault(key, []).append(blocker)
    for (reason_kind, dependent, plan), blockers in groups.items():
        yield StatusReason(
            reason_kind,
            items=tuple(blocker.item for blocker in blockers),
            through=None if dependent == item else dependent,
            plan=plan,
            quotes=tuple(blocker.sequence for blocker in blockers if blocker.sequence),
            unlinks=tuple(
                f"/ecos unlink {get_issue_ref(work.state, dependent)} depends-on {get_issue_ref(work.state, row.item)}"
                for row in blockers
                if row.sequence
            ),
        )


def explain_revert(item: IssueId, work: DependencyGraph) -> StatusReason:
    """Return the reason for ``item``, which is a reverted pull request, or an issue that only such ones had solved."""
    state = work.state
    snapshot = state.items[item]
    if snapshot.kind is ItemKind.PULL_REQUEST:
        reverts = tuple(list_reverts_in_effect(item, state))
        unlink = f"/ecos unlink {get_issue_ref(state, item)}"
        redo_target = find_redo_target(item, state)
        return StatusReason(ReasonKind.PULL_REVERTED, reverts, unlinks=(unlink,), redo_target=redo_target)
    pulls = tuple(pull for pull in list_reverted_solutions(item, state) if work.sees(pull.repo))
    if snapshot.state is ItemState.OPEN:
        return StatusReason(ReasonKind.IMPLEMENTATION_REVERTED, pulls, unlinks=_format_unlinks(item, pulls, work))
    return StatusReason(ReasonKind.SOLUTION_REVERTED, pulls)


def _format_unlinks(issue: IssueId, pulls: tuple[IssueId, ...], work: DependencyGraph) -> tuple[str, ...]:
    """Format the comments that untie ``issue`` from ``pulls``."""
    # Without `from`, the same words in a plan's thread would take the issue out of the plan.
    name = get_issue_ref(work.state, issue)
    return tuple(f"/ecos unlink {name} from {get_issue_ref(work.state, pull)}" for pull in pulls)


def find_in_progress_reasons(
    item: IssueId, work: DependencyGraph, count_idle_days: Callable[[IssueId], int]
) -> Iterator[StatusReason]:
    """Yield the reasons why the open ``item`` is in progress or in review, or on hold since its work is reverted."""
    state = work.state
    is_linked = work.is_linked(item)
    if state.items[item].kind is ItemKind.PULL_REQUEST:
        yield StatusReason(ReasonKind.OPEN_PULL)
    taken_by = find_taken_reason(item, state)
    is_work_reverted = is_linked and item not in work.masters and bool(list_reverted_solutions(item, state))
    if is_work_reverted and taken_by and taken_by.stage is ClaimStage.MERGED:
        taken_by = None
    is_under_way = taken_by or any(map(work.is_open, work.get_neighbours(item).implemented_by))
    if is_work_reverted and not is_under_way:
        yield explain_revert(item, work)
    if taken_by is not None:
        is_in_review = taken_by.stage in (ClaimStage.IN_REVIEW, ClaimStage.MERGED)
        pull = (taken_by.pull,) if taken_by.pull and work.sees(taken_by.pull.repo) else ()
        yield StatusReason(ReasonKind.HAS_PULL if is_in_review else ReasonKind.TAKEN, pull, taken=taken_by)
    if (
        is_linked
        and not (taken_by and taken_by.pull)
        and (pulls := tuple(_find_unclaimed_closing_pulls(item, work, count_idle_days)))
    ):
        yield StatusReason(ReasonKind.HAS_PULL, pulls)
    if is_linked and (pulls := _find_implementing_pulls(item, taken_by.pull if taken_by else None, work)):
        yield StatusReason(ReasonKind.IMPLEMENTED, pulls)
    if is_linked and (parts := work.find_open_child_work_items(item)):
        yield StatusReason(ReasonKind.OPEN_PARTS, parts, are_pulls=work.are_pulls_for(parts, item))
    elif item not in work.masters and state.items[item].kind is ItemKind.ISSUE:
        yield from _find_reason_issue_is_not_work(item, work)
    if item in work.masters:
        yield StatusReason(ReasonKind.MASTER)
    if item in DIGEST_DUE_TIMES.of(state):
        yield StatusReason(ReasonKind.DIGEST)
    if state.repositories[item.repo].installation is None:
        yield StatusReason(ReasonKind.UPSTREAM)


def _find_reason_issue_is_not_work(issue: IssueId, work: DependencyGraph) -> Iterator[StatusReason]:
    """Yield the reason, if any, why ``issue`` is not work that anybody could start.

    The issue must not be a master issue, and must have no open part.
    """
    if no_work.is_discussion(issue, work.state):
        yield StatusReason(ReasonKind.DISCUSSION)
    elif no_work.is_bot_maintained_list(issue, work):
        yield StatusReason(ReasonKind.STANDING_LIST)
    elif no_work.is_list_of_unconfirmed_or_missing_items(issue, work):
        yield StatusReason(ReasonKind.BARE_LIST)
    elif work.is_linked(issue) and no_work.is_finished_epic(issue, work, work.is_item_or_its_original_done):
        yield StatusReason(ReasonKind.PARTS_DONE)
    elif pulls := _find_merged_implementations(issue, work):
        yield StatusReason(ReasonKind.IMPLEMENTATION_MERGED, pulls, unlinks=_format_unlinks(issue, pulls, work))


def _find_unclaimed_closing_pulls(
    item: IssueId, work: DependencyGraph, count_idle_days: Callable[[IssueId], int]
) -> Iterator[IssueId]:
    """Yield the open pull requests that close ``item`` but hold no claim on it: those of outsiders, and
    private ones.
    """
    neighbours = work.get_neighbours(item)
    unconfirmed_links = (link for link in neighbours.unconfirmed if link.relation is Relation.CLOSES)
    for pull in sorted({*neighbours.closed_by, *(link.source for link in unconfirmed_links if link.target == item)}):
        if is_work_removed(item, pull, work.state):
            continue
        snapshot = work.state.items.get(pull)
        still_counts = pull in neighbours.closed_by or count_idle_days(pull) < OUTSIDER_PULL_IDLE_DAYS
        if snapshot is not None and snapshot.is_open_pull and still_counts:
            yield pull


def _find_implementing_pulls(item: IssueId, claimed_pull: IssueId | None, work: DependencyGraph) -> tuple[IssueId, ...]:
    """Return the open pull requests that implement ``item``, except those that another status reason
    already names.
    """
    neighbours = work.get_neighbours(item)
    pulls = neighbours.implemented_by.keys() - neighbours.closed_by.keys()
    pulls = {pull for pull in pulls if not is_work_removed(item, pull, work.state)}
    return tuple(sorted(pull for pull in pulls if pull != claimed_pull and work.is_open(pull)))


def _find_merged_implementations(issue: IssueId, work: DependencyGraph) -> tuple[IssueId, ...]:
    """Find the pull requests that implement ``issue`` and were merged since it was last opened.

    They do not count while somebody has taken the issue, another pull request is open for it, or all are reverted.
    """
    state = work.state
    pulls = work.get_neighbours(issue).implemented_by if work.is_linked(issue) else NO_LINKED_ITEMS
    if (
        not pulls
        or find_taken_reason(issue, state)
        or any(map(work.is_open, pulls))
        or list_reverted_solutions(issue, state)
    ):
        return ()
    opened_at = state.in_state_since.get(issue, 0)
    snapshots = filter(None, map(state.items.get, pulls))
    merged = (
        pull.id for pull in snapshots if pull.state is ItemState.MERGED and not is_work_removed(issue, pull.id, state)
    )
    return tuple(sorted(pull for pull in merged if state.in_state_since.get(pull, 0) >= opened_at))
