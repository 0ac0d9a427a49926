"""Reads the priority of an issue from the names of its labels."""

import re
from collections.abc import Iterable

from bot.record.snapshots import USUAL_PRIORITY

_LABEL = re.compile(r"\W*(?:(?:priority|priorité|prio|p)[\W_]*)?(\w+?)(?:[\W_]+priority)?\W*")
_WORDS = (
    ("p0", "critical", "urgent", "critique", "urgente"),
    ("p1", "high", "haute"),
    ("p2", "medium", "moyenne"),
    ("p3", "p4", "low", "basse"),
)
_LEVELS = {word: level for level, words in enumerate(_WORDS) for word in words}


def priority_of(labels: Iterable[str]) -> int:
    """From 0, the most urgent, to 3: for labels such as ``P1``, ``priority: high`` and ``low-priority``."""
    found = (_LABEL.fullmatch(label[:50].casefold()) for label in labels if not label.isdigit())
    words = (f"p{one[1]}" if one[1].isdigit() else one[1] for one in found if one)
    return min((_LEVELS[word] for word in words if word in _LEVELS), default=USUAL_PRIORITY)
