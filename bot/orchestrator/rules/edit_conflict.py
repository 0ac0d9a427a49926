"""Restores a person's edit that a concurrent write of ecos overwrote.

This rule runs before ``track_snapshots``, since the first edit that is stored needs the body that was known
before it.
"""

from bot.orchestrator.inputs import edit_conflict
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import Inbound


def resolve_edit_conflicts(inbound: Inbound, situation: Situation) -> Decision:
    """Store each edit of a body that ecos writes to, and restore the edits that were lost.

    See :mod:`bot.orchestrator.inputs.edit_conflict` for how a lost edit is found.
    """
    edits = edit_conflict.list_body_edits(inbound, situation.known, situation.own_user)
    return Decision(edits, situation.lost) if edits or situation.lost else EMPTY_DECISION
