"""Matches labels with skills. Names of labels are people's words, so the log gets only their digests."""

import re
import unicodedata
from collections.abc import Iterable, Sequence
from hashlib import sha256

from bot.record.snapshots import Marks
from bot.text.priority import priority_of

_PREFIX = re.compile(r"\W*(?:(?P<skill>skills?|compétences?)|area) ?[:/]+ ?(?=.)")
NOT_PLANNED = ("not_planned", "duplicate")
"""GitHub's reasons for closing an issue that was not done."""
_OWN = "claimed"
"""ecos sets this label itself, and often."""


def skill_in(label: str) -> str:
    """``machine-learning`` for ``Area/Machine Learning``."""
    name = _folded(label)
    prefix = _PREFIX.match(name)
    return re.sub("[ _]", "-", name[prefix.end() if prefix else 0 :])


def digest(skill: str) -> str:
    return sha256(skill.encode(errors="replace")).hexdigest()[:12]


def label_digest(label: str) -> str:
    """As in ``Marks``."""
    return digest(skill_in(label))


def name_digest(label: str) -> str:
    """The same only for names that GitHub takes for one label."""
    return digest(label.casefold())


def marks_from(logins: Iterable[str], labels: Sequence[str], state_reason: object) -> Marks:
    skills = [one for one in labels if (found := _PREFIX.match(_folded(one))) and found["skill"]]
    others = (one for one in labels if one not in skills and one != _OWN)
    return Marks(
        tuple(sorted(logins)),
        priority_of(labels),
        _digests(others),
        _digests(skills),
        not_planned=state_reason in NOT_PLANNED,
    )


def _digests(labels: Iterable[str]) -> tuple[str, ...]:
    return tuple(sorted({*map(label_digest, labels)}))


def _folded(label: str) -> str:
    return " ".join(unicodedata.normalize("NFKC", label[:100]).casefold().split())
