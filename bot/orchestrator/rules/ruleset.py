"""Decides on an inbound and a situation; the same on the leader, in a dry run, in a replay and in a test.

Runs all rules, those of features after the core's. Each rule sees what those before it found. The last rules see all of
it, and return what to do on GitHub about it.
"""

from collections.abc import Callable

from bot.frozen import replace
from bot.orchestrator.inputs.changes import LastRule, changes
from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.incoming_text import has_left, is_late
from bot.orchestrator.inputs.page_parts import is_overtaken, parts
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.rules.activity import activity
from bot.orchestrator.rules.command import command
from bot.orchestrator.rules.edit_conflict import crossed
from bot.orchestrator.rules.link import link
from bot.orchestrator.rules.link_limit import partly
from bot.orchestrator.rules.refresh import refresh
from bot.orchestrator.rules.track import track
from bot.orchestrator.rules.transfer import confirm_arrived_description
from bot.record.action import Action
from bot.record.fact import ItemObserved
from bot.record.inbound import CommentWritten, Inbound, TextDue
from bot.record.listed import PageListed
from bot.registry import Registry
from bot.state.model import State
from bot.vocabulary import ItemState

RULES_VERSION = 9
"""Raised when the same situation would be decided differently. A replay compares only decisions of its own version."""

Rule = Callable[[Inbound, Situation], Decision]

RULES = Registry[Rule](crossed, activity, confirm_arrived_description, track, partly, link, command)

LAST_RULES = Registry[LastRule](refresh)


def decide(inbound: Inbound, situation: Situation) -> Decision:
    """The facts to record and the actions to take for ``inbound``."""
    if has_left(inbound, situation.known):
        return NOTHING
    run_rules = _of_page if type(inbound) is PageListed else _of_rules
    decision, now = run_rules(inbound, situation)
    if situation.observed.app.is_scanning:
        return Decision(decision.facts)
    if _is_plain_comment(inbound, decision, situation.known):
        return decision
    changed = changes(inbound, situation.known, now.known)
    actions = list[Action]()
    for last in LAST_RULES.rows:
        actions += last(inbound, situation, changed)
    return decision + Decision((), tuple(dict.fromkeys(actions)))


def _of_rules(inbound: Inbound, now: Situation) -> tuple[Decision, Situation]:
    """What the rules find, and the situation after it."""
    decision = NOTHING
    for rule in RULES.rows:
        found = rule(inbound, now)
        if found is not NOTHING:
            decision += found
            if found.facts:
                now = now.after(found.facts)
    return decision, now


def _of_page(page: Inbound, situation: Situation) -> tuple[Decision, Situation]:
    """Like :func:`_of_rules`, for a listed page: first the page itself, then each part with its own text."""
    assert isinstance(page, PageListed)
    if is_late(page, situation.known):
        return NOTHING, situation
    heard = {one.incoming.origin: (one,) for one in situation.heard}
    decision, now = _of_rules(page, replace(situation, heard=()))
    for part in parts(page):
        if not is_overtaken(part, page, situation.known):
            own = heard.get(part.origin, ()) if isinstance(part, TextDue) else ()
            found, now = _of_rules(part, replace(now, heard=own))
            decision += found
    return decision, now


def _is_plain_comment(inbound: Inbound, decision: Decision, before: State) -> bool:
    """Whether it is a new comment that changes at most the time of its item. Then the last rules would find nothing.

    The item must be open, since observing a closed one drops its newest commit.
    """
    if not isinstance(inbound, CommentWritten) or inbound.edited:
        return False
    if not decision.facts:
        return True
    match decision.facts:
        case (ItemObserved(item, None),) if item.state is ItemState.OPEN:
            known = before.items.get(item.id)
            return known is not None and item == replace(known, updated_at=item.updated_at)
        case _:
            return False
