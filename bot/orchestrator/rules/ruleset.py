"""Runs all rules on an inbound, in the same way on the leader, in a dry run, in a replay and in a test.

The rules of features run after those of the core. Each rule sees the facts that the rules before it found.
The last rules see all of these facts, and return what to do about them on GitHub.
"""

from collections.abc import Callable

from bot.basics.record import replace
from bot.basics.registry import Registry
from bot.basics.vocabulary import ItemState
from bot.orchestrator.inputs.changes import LastRule, compute_changes
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.incoming_text import is_from_removed_source, is_stale_import
from bot.orchestrator.inputs.page_parts import is_overtaken, split_page
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.rules.activity import track_idle_updates
from bot.orchestrator.rules.command import handle_commands
from bot.orchestrator.rules.edit_conflict import resolve_edit_conflicts
from bot.orchestrator.rules.link import record_links
from bot.orchestrator.rules.link_limit import warn_of_too_many_items
from bot.orchestrator.rules.reply_cleanup import clean_up_replies
from bot.orchestrator.rules.track import track_snapshots
from bot.orchestrator.rules.transfer import confirm_arrived_description
from bot.record.action import Action
from bot.record.fact import ItemObserved
from bot.record.import_pages import PageListed
from bot.record.inbound import CommentWritten, Inbound, TextRereadDue
from bot.state.model import State

RULES_VERSION = 14
"""The version of the rules. Raise it whenever the same situation would be decided differently.

A replay compares only decisions of its own version.
"""

Rule = Callable[[Inbound, Situation], Decision]

RULES = Registry[Rule](
    resolve_edit_conflicts,
    track_idle_updates,
    confirm_arrived_description,
    track_snapshots,
    warn_of_too_many_items,
    record_links,
    handle_commands,
)

LAST_RULES = Registry[LastRule](clean_up_replies)


def decide(inbound: Inbound, situation: Situation) -> Decision:
    """Run all rules, and return the facts to record and the actions to take for ``inbound``."""
    if is_from_removed_source(inbound, situation.known):
        return EMPTY_DECISION
    run_rules = _apply_rules_to_page if type(inbound) is PageListed else _apply_rules
    decision, situation_after = run_rules(inbound, situation)
    if situation.observed.app.is_accountless_scan:
        return Decision(decision.facts)
    if _is_plain_comment(inbound, decision, situation.known):
        return decision
    decision_changes = compute_changes(inbound, situation.known, situation_after.known)
    actions = list[Action]()
    for last_rule in LAST_RULES.rows:
        actions += last_rule(inbound, situation, decision_changes)
    return decision + Decision((), tuple(dict.fromkeys(actions)))


def _apply_rules(inbound: Inbound, situation: Situation) -> tuple[Decision, Situation]:
    """Run ``RULES`` in order, and return their combined decision and the situation with its facts applied."""
    decision = EMPTY_DECISION
    for rule in RULES.rows:
        rule_decision = rule(inbound, situation)
        if rule_decision is not EMPTY_DECISION:
            decision += rule_decision
            if rule_decision.facts:
                situation = situation.with_facts_applied(rule_decision.facts)
    return decision, situation


def _apply_rules_to_page(page: Inbound, situation: Situation) -> tuple[Decision, Situation]:
    """Run the rules on a listed page: first on the page itself, then on each part with its own text.

    The result is the same pair as that of :func:`_apply_rules`.
    """
    assert isinstance(page, PageListed)
    if is_stale_import(page, situation.known):
        return EMPTY_DECISION, situation
    updates_by_origin = {update.incoming.origin: (update,) for update in situation.heard}
    decision, current = _apply_rules(page, replace(situation, heard=()))
    for part in split_page(page):
        if not is_overtaken(part, page, situation.known):
            part_updates = updates_by_origin.get(part.origin, ()) if isinstance(part, TextRereadDue) else ()
            part_decision, current = _apply_rules(part, replace(current, heard=part_updates))
            decision += part_decision
    return decision, current


def _is_plain_comment(inbound: Inbound, decision: Decision, before: State) -> bool:
    """Return whether ``inbound`` is a new comment that changes at most the time of its item.

    Then the last rules would find nothing. The item must be open, since observing a closed one drops its
    newest commit.
    """
    if not isinstance(inbound, CommentWritten) or inbound.edited:
        return False
    if not decision.facts:
        return True
    match decision.facts:
        case (ItemObserved(item, None),) if item.state is ItemState.OPEN:
            known_item = before.items.get(item.id)
            return known_item is not None and item == replace(known_item, updated_at=item.updated_at)
        case _:
            return False
