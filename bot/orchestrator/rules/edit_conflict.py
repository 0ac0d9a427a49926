"""Restores a person's edit that a concurrent write of ecos overwrote.

Runs before ``track``: the first edit that is stored needs the body that was known before it.
"""

from bot.orchestrator.inputs import edit_conflict
from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import Inbound


def crossed(inbound: Inbound, situation: Situation) -> Decision:
    """Store each edit of a body that ecos writes to; see :mod:`bot.orchestrator.inputs.edit_conflict`."""
    seen = edit_conflict.seen(inbound, situation.known, situation.me)
    return Decision(seen, situation.lost) if seen or situation.lost else NOTHING
