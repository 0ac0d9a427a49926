"""The events that an issue became ready, that a claimed one was edited, and that the paths of two claims overlap."""

from collections.abc import Iterator

from bot.features.claims.barriers import policy_barrier
from bot.features.claims.paths import PATHS, PathsSet, neighbours, overlapping
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, Scalar, Transition
from bot.state.feature_tables.approvals import find_current_approval
from bot.state.feature_tables.claims import CLAIMS
from bot.vocabulary import IssueId
from bot.work.changes import find_touched_items
from bot.work.events import compute_work_transition

READY = "ready"
EDITED = "claim.edited"
OVERLAP = "claim.overlap"


def _ready(step: Transition) -> Iterator[Change]:
    """What an import brings is not new, and its links may still be unread."""
    admitted = _admitted(step)
    openings = [
        opening
        for opening in compute_work_transition(step).find_newly_ready_items()
        if opening.item not in admitted
    ]
    for item in admitted:
        openings += compute_work_transition(step).announce_ready(item)
    for opening in openings:
        if opening.item.repo not in step.before.imports:
            yield Change(
                READY,
                opening.item,
                opening.other,
                also=opening.repos,
                unless_all=opening.unless_all,
            )


def _admitted(step: Transition) -> list[IssueId]:
    """The issues that agents may take from now on, since they got the required label or an approval."""
    before = step.before
    after = step.after
    rules = step.after.policy.agent_rules
    if not (rules.label or rules.approve_filed or rules.skip_unreadable):
        return []
    return sorted(
        item
        for item in {*find_touched_items(before, step.payload)}
        if item in before.items and item in after.items and not policy_barrier(item, after)
        if policy_barrier(item, before)
        or (
            rules.skip_unreadable
            and find_current_approval(item, after)
            and not find_current_approval(item, before)
        )
    )


def _edited(step: Transition) -> Iterator[Change]:
    claims = CLAIMS.of(step.after)
    if not claims or step.before.items is step.after.items:
        return
    for item in sorted(
        {item for item in find_touched_items(step.before, step.payload) if item in claims}
    ):
        old = step.before.items.get(item)
        new = step.after.items.get(item)
        if old and new and (old.title, old.body) != (new.title, new.body):
            holder = claims[item].holder
            data: dict[str, Scalar] = {
                "title": old.title != new.title,
                "body": old.body != new.body,
            }
            yield Change(EDITED, item, data=data | {"holder": str(holder)}, inbox=holder.inbox)


def _overlaps(step: Transition) -> Iterator[Change]:
    """For the other holder, if more of its paths overlap than before. Who reports hears it in the answer."""
    claims = CLAIMS.of(step.after)
    if not isinstance(step.payload, Decided):
        return
    for fact in step.payload.facts:
        if not isinstance(fact, PathsSet):
            continue
        earlier = PATHS.of(step.before).get(fact.item)
        for item, paths in neighbours(fact.item, step.after):
            shared = overlapping(paths, fact.paths)
            holder = claims[item].holder
            if {*shared}.difference(overlapping(paths, earlier) if earlier else ()):
                data = {"holder": str(holder), "by": str(claims[fact.item].holder)}
                yield Change(OVERLAP, item, fact.item, data, inbox=holder.inbox)


EVENTS = (
    EventSource((EDITED,), _edited),
    EventSource((OVERLAP,), _overlaps),
    EventSource((READY,), _ready),
)
