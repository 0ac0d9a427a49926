"""Publishes an event when a pull request has a new reason for a repair.

The event also goes to the inbox of the holder of the pull request's issue.
"""

from collections.abc import Iterator

from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, StateTransition
from bot.state.feature_tables.ci_runs import RunObserved
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.repair_causes import find_issue_for_repair, list_repair_causes
from bot.state.feature_tables.repairs import REPAIRS

REPAIR_NEEDED_EVENT = "repair.needed"


def _list_repair_events(transition: StateTransition) -> Iterator[Change]:
    if not REPAIRS.of(transition.after) or not isinstance(transition.payload, Decided):
        return
    facts = (fact for fact in transition.payload.facts if isinstance(fact, RepairNoted | RunObserved))
    for pull in dict.fromkeys(fact.item for fact in facts):
        earlier_causes = {cause.key for cause in list_repair_causes(pull, transition.before)}
        new_flaws = [
            cause.flaw for cause in list_repair_causes(pull, transition.after) if cause.key not in earlier_causes
        ]
        if new_flaws and (item := find_issue_for_repair(pull, transition.after)):
            claim = CLAIMS.of(transition.after).get(item)
            inbox = claim.holder.inbox if claim else None
            for flaw in dict.fromkeys(new_flaws):
                yield Change(REPAIR_NEEDED_EVENT, item, pull, {"reason": flaw.value}, inbox=inbox)


EVENTS = EventSource((REPAIR_NEEDED_EVENT,), _list_repair_events)
