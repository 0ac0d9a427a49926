"""Parses the skills and capacity of agents and people, in the server's ``ecosystem.yml`` and on the terminal."""

import re
from collections.abc import Iterable, Mapping

from bot.basics.errors import UserMistake
from bot.config.document import Entry
from bot.config.key_table import MAX_LABEL_LENGTH, MAX_SKILLS
from bot.config.values import quote_for_error
from bot.record.policy import MAX_CAPACITY, MAX_SKILL_LEVEL, WorkerSkillProfile
from bot.text.skills import normalize_skill_name

_SKILLS_EXAMPLE = "[python, docs] or {python: 5, docs: 2}"


def parse_profile(name: str, entries: Mapping[str, Entry]) -> WorkerSkillProfile:
    """Build the profile of ``name`` from the keys ``skills`` and ``capacity`` in ``entries``. Raises ConfigMistake."""
    skills = WorkerSkillProfile(name).skills
    capacity = WorkerSkillProfile(name).capacity
    for key, entry in entries.items():
        try:
            if key == "capacity":
                capacity = parse_capacity(str(entry.value or ""))
            elif key == "skills" and isinstance(entry.value, dict):
                skills = parse_skills((skill, level.value) for skill, level in entry.iter_mapping(_SKILLS_EXAMPLE))
            elif key == "skills":
                skills = parse_skills(
                    split_skill_and_level(skill_entry.parse_name()) for skill_entry in entry.iter_list(_SKILLS_EXAMPLE)
                )
        except _InvalidProfileValue as error:
            raise entry.build_mistake(str(error)) from None
    return WorkerSkillProfile(name, skills, capacity)


class _InvalidProfileValue(UserMistake):
    """Raised for an invalid skill, level or capacity. The message does not yet say where the value is written."""


def split_skill_and_level(text: str) -> tuple[str, str | None]:
    """Split a text such as ``docs=2`` into the skill and its level. The level is None if there is no ``=``."""
    name, has_level, level = text.partition("=")
    return name, level.strip() if has_level else None


def parse_skills(skill_levels: Iterable[tuple[str, object]]) -> tuple[tuple[str, int], ...]:
    """Validate pairs of a skill and its level, and return them sorted by name. Raises UserMistake.

    A level of None stands for the top level.
    """
    level_by_skill: dict[str, int] = {}
    for text, level in skill_levels:
        name = normalize_skill_name(text)
        if not 0 < len(name) <= MAX_LABEL_LENGTH or re.search(r":-?[0-9.]+$", name):
            raise _InvalidProfileValue(
                f"{quote_for_error(text)} is no skill: name it like a label, such as docs, or docs=2 with a level"
            )
        if name in level_by_skill:
            raise _InvalidProfileValue(f"the skill {quote_for_error(name)} is given twice: keep one")
        level_by_skill[name] = (
            MAX_SKILL_LEVEL if level is None else _parse_number_in_range("level", str(level), 1, MAX_SKILL_LEVEL)
        )
    if len(level_by_skill) > MAX_SKILLS:
        raise _InvalidProfileValue(f"{len(level_by_skill)} skills are too many: give at most {MAX_SKILLS}")
    return tuple(sorted(level_by_skill.items()))


def parse_capacity(text: str) -> int:
    """Parse the capacity of an agent or a person as a whole number. Raises UserMistake."""
    return _parse_number_in_range("capacity", text, 0, MAX_CAPACITY)


def _parse_number_in_range(field_name: str, text: str, minimum: int, maximum: int) -> int:
    if not re.fullmatch("[0-9]{1,3}", text) or not minimum <= int(text) <= maximum:
        raise _InvalidProfileValue(
            f"{quote_for_error(text)} is no {field_name}: write a whole number from {minimum} to {maximum}"
        )
    return int(text)
