"""The event that a pull request has a new reason for repair. It also goes to the inbox of its issue's holder."""

from collections.abc import Iterator

from bot.features.claims.repairs.facts import RepairNoted
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, Transition
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.repairs import REPAIRS, find_issue_for_repair, list_repair_causes
from bot.state.feature_tables.runs import RunObserved

NEEDED = "repair.needed"


def _changes(step: Transition) -> Iterator[Change]:
    if not REPAIRS.of(step.after) or not isinstance(step.payload, Decided):
        return
    facts = (fact for fact in step.payload.facts if isinstance(fact, RepairNoted | RunObserved))
    for pull in dict.fromkeys(fact.item for fact in facts):
        earlier = {cause.key for cause in list_repair_causes(pull, step.before)}
        new = [
            cause.flaw for cause in list_repair_causes(pull, step.after) if cause.key not in earlier
        ]
        if new and (item := find_issue_for_repair(pull, step.after)):
            claim = CLAIMS.of(step.after).get(item)
            inbox = claim.holder.inbox if claim else None
            for flaw in dict.fromkeys(new):
                yield Change(NEEDED, item, pull, {"reason": flaw.value}, inbox=inbox)


EVENTS = EventSource((NEEDED,), _changes)
