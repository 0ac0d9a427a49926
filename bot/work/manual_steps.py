"""Recognizes manual steps: issues that a person does, and that no agent takes.

The mark is a label, so it shows on GitHub, outlasts the ledger, and can be set and removed by hand.
"""

from bot.basics.vocabulary import IssueId, ItemKind
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.model import State
from bot.text.skills import hash_label_as_skill

MANUAL_STEP_LABEL = "manual-step"
_LABEL_DIGEST = hash_label_as_skill(MANUAL_STEP_LABEL)


def is_manual_step(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is an issue with the label of a manual step."""
    if _LABEL_DIGEST not in get_stored_marks(item, state).marks.labels:
        return False
    snapshot = state.items.get(item)
    return snapshot is not None and snapshot.kind is ItemKind.ISSUE
