"""Keeps links confirmed when a transfer is reported only after the issue has arrived in its new repository."""

from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.moved_description import transfer_link_confirmations
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import Inbound, ItemTransferred
from bot.record.link import Origin


def confirm_arrived_description(inbound: Inbound, situation: Situation) -> Decision:
    """Confirm the links in a transferred issue's description, which was read in the new repository already.

    This must happen before the old issue is removed.
    """
    if not isinstance(inbound, ItemTransferred) or inbound.to is None:
        return EMPTY_DECISION
    new_statement = situation.known.statements.get(Origin(inbound.to.id))
    if new_statement is None:
        return EMPTY_DECISION
    return Decision(tuple(transfer_link_confirmations(inbound.item, inbound.to.id, new_statement, situation.known)))
