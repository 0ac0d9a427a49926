"""Skills and capacity of agents and people, in the server's ``ecosystem.yml`` and on the terminal."""

import re
from collections.abc import Iterable, Mapping

from bot.config.document import Entry
from bot.config.file_keys import LONGEST_LABEL
from bot.config.values import quoted
from bot.errors import UserMistake
from bot.record.policy import MAX_CAPACITY, MAX_SKILL_LEVEL, Profile
from bot.text.skills import normalize_skill_name

FIELDS = ("skills", "capacity")
MOST_SKILLS = 50
_SUCH_AS = "[python, docs] or {python: 5, docs: 2}"


def profile_in(name: str, row: Mapping[str, Entry]) -> Profile:
    """Raises Mistake."""
    skills = Profile(name).skills
    capacity = Profile(name).capacity
    for key, entry in row.items():
        try:
            if key == "capacity":
                capacity = capacity_of(str(entry.value or ""))
            elif key == "skills" and isinstance(entry.value, dict):
                skills = skills_of((one, level.value) for one, level in entry.named(_SUCH_AS))
            elif key == "skills":
                skills = skills_of(with_level(one.text()) for one in entry.rows(_SUCH_AS))
        except _Wrong as wrong:
            raise entry.mistake(str(wrong)) from None
    return Profile(name, skills, capacity)


class _Wrong(UserMistake):
    """Does not say yet where it is written."""


def with_level(words: str) -> tuple[str, str | None]:
    """Splits ``docs=2``."""
    name, has_level, level = words.partition("=")
    return name, level.strip() if has_level else None


def skills_of(given: Iterable[tuple[str, object]]) -> tuple[tuple[str, int], ...]:
    """From names, each with a level or ``None``. Raises UserMistake."""
    found: dict[str, int] = {}
    for words, level in given:
        name = normalize_skill_name(words)
        if not 0 < len(name) <= LONGEST_LABEL or re.search(r":-?[0-9.]+$", name):
            raise _Wrong(
                f"{quoted(words)} is no skill: name it like a label, such as docs, or docs=2 with a level"
            )
        if name in found:
            raise _Wrong(f"the skill {quoted(name)} is given twice: keep one")
        found[name] = (
            MAX_SKILL_LEVEL if level is None else _number("level", str(level), 1, MAX_SKILL_LEVEL)
        )
    if len(found) > MOST_SKILLS:
        raise _Wrong(f"{len(found)} skills are too many: give at most {MOST_SKILLS}")
    return tuple(sorted(found.items()))


def capacity_of(words: str) -> int:
    """Raises UserMistake."""
    return _number("capacity", words, 0, MAX_CAPACITY)


def _number(what: str, words: str, least: int, most: int) -> int:
    if not re.fullmatch("[0-9]{1,3}", words) or not least <= int(words) <= most:
        raise _Wrong(f"{quoted(words)} is no {what}: write a whole number from {least} to {most}")
    return int(words)
