"""Reads skills and priorities from labels. Names of labels are people's words, so the log gets only their digests."""

import re
import unicodedata
from collections.abc import Iterable, Sequence
from hashlib import sha256

from bot.record.snapshots import DEFAULT_PRIORITY, Marks
from bot.text.sentences.titles import announces_discussion, names_standing_list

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
    return min((_LEVELS[word] for word in words if word in _LEVELS), default=DEFAULT_PRIORITY)


_PREFIX = re.compile(r"\W*(?:(?P<skill>skills?|compétences?)|area) ?[:/]+ ?(?=.)")
NOT_PLANNED = ("not_planned", "duplicate")
"""GitHub's reasons for closing an issue that was not done."""
_OWN = "claimed"
"""ecos sets this label itself, and often."""


def skill_in(label: str) -> str:
    """``machine-learning`` for ``Area/Machine Learning``."""
    name = _folded(label)
    prefix = _PREFIX.match(name)
    return name[prefix.end() if prefix else 0 :].replace(" ", "-").replace("_", "-")


def digest(skill: str) -> str:
    return sha256(skill.encode(errors="replace")).hexdigest()[:12]


def label_digest(label: str) -> str:
    """As in ``Marks``."""
    return digest(skill_in(label))


def name_digest(label: str) -> str:
    """A digest that is equal only for names that GitHub treats as the same label."""
    return digest(label.casefold())


def marks_from(
    logins: Iterable[str], labels: Sequence[str], state_reason: object, title: str = ""
) -> Marks:
    skills: set[str] = set()
    others: set[str] = set()
    for label in labels:
        if (prefix := _PREFIX.match(_folded(label))) and prefix["skill"]:
            skills.add(label_digest(label))
        elif label != _OWN:
            others.add(label_digest(label))
    return Marks(
        tuple(sorted(logins)),
        priority_of(labels),
        tuple(sorted(others)),
        tuple(sorted(skills)),
        not_planned=state_reason in NOT_PLANNED,
        discussion_title=announces_discussion(title),
        list_title=names_standing_list(title),
    )


def _folded(label: str) -> str:
    return " ".join(unicodedata.normalize("NFKC", label[:100]).casefold().split())
