"""Publishes the events that an issue became ready, that a claimed one was edited, and that two claims' paths
overlap.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.features.agents.claims.barriers import find_policy_barrier
from bot.features.agents.claims.paths import (
    CLAIMED_PATHS,
    PathsSet,
    find_overlapping_positions,
    list_paths_of_other_holders,
)
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, Scalar, StateTransition
from bot.state.feature_tables.approvals import find_current_approval
from bot.state.feature_tables.claims import CLAIMS
from bot.work.changes import find_items_touched_by_log_entry
from bot.work.events import compute_work_transition

READY_EVENT = "ready"
CLAIM_EDITED_EVENT = "claim.edited"
CLAIM_OVERLAP_EVENT = "claim.overlap"


def _list_ready_events(transition: StateTransition) -> Iterator[Change]:
    """Yield an event for each issue that has become ready.

    Repositories that are being imported get none: their issues are not new, and their links may still be
    unread.
    """
    admitted = _list_newly_admitted_issues(transition)
    openings = [
        opening
        for opening in compute_work_transition(transition).find_newly_ready_items()
        if opening.item not in admitted
    ]
    for item in admitted:
        openings += compute_work_transition(transition).announce_ready(item)
    for opening in openings:
        if opening.item.repo not in transition.before.imports:
            yield Change(READY_EVENT, opening.item, opening.other, also=opening.repos, unless_all=opening.unless_all)


def _list_newly_admitted_issues(transition: StateTransition) -> list[IssueId]:
    """Return the issues that agents may take from now on, since they got the required label or an approval."""
    before = transition.before
    after = transition.after
    rules = transition.after.policy.agent_rules
    if not (rules.label or rules.approve_filed or rules.skip_unreadable):
        return []
    return sorted(
        item
        for item in {*find_items_touched_by_log_entry(before, transition.payload)}
        if item in before.items and item in after.items and not find_policy_barrier(item, after)
        if find_policy_barrier(item, before)
        or (rules.skip_unreadable and find_current_approval(item, after) and not find_current_approval(item, before))
    )


def _list_edit_events(transition: StateTransition) -> Iterator[Change]:
    """Yield an event for each claimed issue whose title or description has changed."""
    claims = CLAIMS.of(transition.after)
    if not claims or transition.before.items is transition.after.items:
        return
    for item in sorted(
        {item for item in find_items_touched_by_log_entry(transition.before, transition.payload) if item in claims}
    ):
        old = transition.before.items.get(item)
        new = transition.after.items.get(item)
        if old and new and (old.title, old.body) != (new.title, new.body):
            holder = claims[item].holder
            data: dict[str, Scalar] = {"title": old.title != new.title, "body": old.body != new.body}
            yield Change(CLAIM_EDITED_EVENT, item, data=data | {"holder": str(holder)}, inbox=holder.inbox)


def _list_overlap_events(transition: StateTransition) -> Iterator[Change]:
    """Yield an event for each other holder who has paths that newly overlap with those that were just reported.

    The holder who reported the paths gets no event, but learns of the overlap in the answer to the call.
    """
    claims = CLAIMS.of(transition.after)
    if not isinstance(transition.payload, Decided):
        return
    for fact in transition.payload.facts:
        if not isinstance(fact, PathsSet):
            continue
        earlier_paths = CLAIMED_PATHS.of(transition.before).get(fact.item)
        for item, paths in list_paths_of_other_holders(fact.item, transition.after):
            shared = find_overlapping_positions(paths, fact.paths)
            holder = claims[item].holder
            if {*shared}.difference(find_overlapping_positions(paths, earlier_paths) if earlier_paths else ()):
                data = {"holder": str(holder), "by": str(claims[fact.item].holder)}
                yield Change(CLAIM_OVERLAP_EVENT, item, fact.item, data, inbox=holder.inbox)


EVENTS = (
    EventSource((CLAIM_EDITED_EVENT,), _list_edit_events),
    EventSource((CLAIM_OVERLAP_EVENT,), _list_overlap_events),
    EventSource((READY_EVENT,), _list_ready_events),
)
