"""Reads skills and priorities from labels. The names of labels are people's words, so the log gets only their
hashes.
"""

import unicodedata
from collections.abc import Iterable, Sequence
from hashlib import sha256

from bot.record.snapshots import DEFAULT_PRIORITY, Marks
from bot.text.lazy_pattern import compile_lazily
from bot.text.sentences.titles import is_dashboard_title, is_discussion_title

_PRIORITY_LABEL = compile_lazily(r"\W*(?:(?:priority|priorité|prio|p)[\W_]*)?(\w+?)(?:[\W_]+priority)?\W*")
_PRIORITY_WORDS = (
    ("p0", "critical", "urgent", "critique", "urgente"),
    ("p1", "high", "haute"),
    ("p2", "medium", "moyenne"),
    ("p3", "p4", "low", "basse"),
)
_PRIORITY_BY_WORD = {word: level for level, words in enumerate(_PRIORITY_WORDS) for word in words}


def read_priority_from_labels(labels: Iterable[str]) -> int:
    """Return the most urgent priority that ``labels`` give, from 0 (most urgent) to 3, or
    ``DEFAULT_PRIORITY`` if they give none.

    It understands labels such as ``P1``, ``priority: high`` and ``low-priority``.
    """
    matches = (_PRIORITY_LABEL.fullmatch(label[:50].casefold()) for label in labels if not label.isdigit())
    words = (f"p{match[1]}" if match[1].isdigit() else match[1] for match in matches if match)
    return min((_PRIORITY_BY_WORD[word] for word in words if word in _PRIORITY_BY_WORD), default=DEFAULT_PRIORITY)


_SKILL_OR_AREA_PREFIX = compile_lazily(r"\W*(?:(?P<skill>skills?|compétences?)|area) ?[:/]+ ?(?=.)")
NOT_PLANNED_REASONS = ("not_planned", "duplicate")
"""GitHub's reasons for closing an issue that was not done."""
_CLAIMED_LABEL = "claimed"
"""The label that ecos sets itself. It changes often, so it is left out of an item's marks."""


def normalize_skill_name(label: str) -> str:
    """Return the skill that ``label`` names, such as ``machine-learning`` for ``Area/Machine Learning``."""
    name = _normalize_label(label)
    prefix = _SKILL_OR_AREA_PREFIX.match(name)
    return name[prefix.end() if prefix else 0 :].replace(" ", "-").replace("_", "-")


def hash_skill(skill: str) -> str:
    return sha256(skill.encode(errors="replace")).hexdigest()[:12]


def hash_label_as_skill(label: str) -> str:
    """Return the hash under which ``Marks`` stores ``label``, which is the hash of its normalized skill name."""
    return hash_skill(normalize_skill_name(label))


def hash_exact_label_name(label: str) -> str:
    """Return a hash that is equal only for names that GitHub treats as the same label."""
    return hash_skill(label.casefold())


def build_assignee_and_label_marks(
    logins: Iterable[str], labels: Sequence[str], state_reason: object, title: str = ""
) -> Marks:
    """Build an item's ``Marks`` from its assignees' logins, its labels, the reason why it was closed, and its title."""
    skills: set[str] = set()
    other_labels: set[str] = set()
    for label in labels:
        if (prefix := _SKILL_OR_AREA_PREFIX.match(_normalize_label(label))) and prefix["skill"]:
            skills.add(hash_label_as_skill(label))
        elif label != _CLAIMED_LABEL:
            other_labels.add(hash_label_as_skill(label))
    return Marks(
        tuple(sorted(logins)),
        read_priority_from_labels(labels),
        tuple(sorted(other_labels)),
        tuple(sorted(skills)),
        not_planned=state_reason in NOT_PLANNED_REASONS,
        discussion_title=is_discussion_title(title),
        list_title=is_dashboard_title(title),
    )


def _normalize_label(label: str) -> str:
    return " ".join(unicodedata.normalize("NFKC", label[:100]).casefold().split())
