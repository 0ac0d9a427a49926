"""The rule for a transfer that is reported after the issue has arrived at its new place."""

from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.moved_description import pass_on_confirmations
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import Inbound, ItemTransferred
from bot.record.link import Origin


def confirm_arrived_description(inbound: Inbound, situation: Situation) -> Decision:
    """Confirm the description that was read at the new place, before the old issue is removed."""
    if not isinstance(inbound, ItemTransferred) or inbound.to is None:
        return NOTHING
    arrived = situation.known.statements.get(Origin(inbound.to.id))
    if arrived is None:
        return NOTHING
    return Decision(
        tuple(pass_on_confirmations(inbound.item, inbound.to.id, arrived, situation.known))
    )
