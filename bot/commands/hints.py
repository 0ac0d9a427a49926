"""Chooses the command that is suggested for an unknown word."""

import re
from collections.abc import Iterable
from difflib import SequenceMatcher

from bot.basics.vocabulary import Relation
from bot.commands.arguments import suggest_similar_word
from bot.commands.catalogue import find_command_spec, list_command_specs, map_spellings_to_names
from bot.commands.reading_words import COMMANDS_BY_READING_WORD
from bot.text.relations import get_default_relation_words, normalize_words, strip_accents

_MIN_SIMILARITY_TO_RARER_WORD = 0.75
"""It holds for French names and for words that ask to read, so that "cancel" does not lead to "lance"."""
_CLOSING_RELATIONS = (Relation.CLOSES, Relation.DUPLICATES)
_MIN_LONG_NAME_LENGTH = 7
"""Shorter names are one letter away from other words: "wave", "mere", "marge"."""
_REPEATED_LETTER_PATTERN = re.compile(r"(.)\1+")


def suggest_command(word: str, other_words: Iterable[str] = ()) -> str | None:
    """Return the name of a command, or one of ``other_words``, that was perhaps meant by ``word``.

    For a word that asks to read, return the whole line to write, such as ``/ecos docs --summary``.
    """
    bare_word = strip_accents(word.lower())
    french_names = {strip_accents(name): name for spec in list_command_specs() for name in spec.french_names}
    english_names = (name for spec in list_command_specs() for name in (spec.name, *spec.aliases))
    english = suggest_similar_word(bare_word, (*english_names, *other_words))
    french = suggest_similar_word(bare_word, french_names, min_similarity=_MIN_SIMILARITY_TO_RARER_WORD)
    nearest = max(filter(None, (english, french)), key=lambda name: _measure_similarity(name, bare_word), default=None)
    if nearest is not None and not is_safe_hint(word, nearest):
        nearest = None
    if reading_command := suggest_reading_command(word, nearest):
        return f"/ecos {reading_command}"
    return french_names.get(nearest, nearest) if nearest else None


def suggest_reading_command(word: str, nearest_name: str | None = None) -> str | None:
    """Return the command that shows what ``word`` asks to read, or None if ``word`` is more like ``nearest_name``."""
    bare_word = strip_accents(word.lower())
    similar = suggest_similar_word(bare_word, COMMANDS_BY_READING_WORD, min_similarity=_MIN_SIMILARITY_TO_RARER_WORD)
    if similar is None:
        return None
    if nearest_name and _measure_similarity(nearest_name, bare_word) >= _measure_similarity(similar, bare_word):
        return None
    return COMMANDS_BY_READING_WORD[similar]


def is_safe_hint(word: str, name: str) -> bool:
    """Return whether the command or relation ``name`` may be suggested for ``word``.

    What closes an item or opens a gate is suggested only for an obvious typo, since people copy a hint unread.
    """
    if spec := find_command_spec(map_spellings_to_names().get(name, "")):
        closes_or_opens_gate = spec.opens_gate or spec.closes_items
    else:
        meaning = get_default_relation_words().get(normalize_words(name))
        closes_or_opens_gate = meaning is not None and meaning.relation in _CLOSING_RELATIONS
    return not closes_or_opens_gate or _is_obvious_typo(word.lower(), name)


def _measure_similarity(name: str, word: str) -> float:
    return SequenceMatcher(a=name, b=word).ratio()


def _is_obvious_typo(word: str, name: str) -> bool:
    """Return whether ``word`` is ``name`` with one slip of the kind that makes no other word.

    Such a slip doubles a letter or fails to, swaps two neighbours, or loses the last letter. In a long name, it
    may also lose, add or replace a letter between the first and the last.
    """
    if _REPEATED_LETTER_PATTERN.sub(r"\1", word) == _REPEATED_LETTER_PATTERN.sub(r"\1", name) or word == name[:-1]:
        return True
    if any(word == name[:at] + name[at + 1] + name[at] + name[at + 2 :] for at in range(len(name) - 1)):
        return True
    # An accent is typed on purpose: "fusionnée" is a word.
    if len(name) < _MIN_LONG_NAME_LENGTH or not word.isascii() or word[-1] != name[-1]:
        return False
    return any(
        word[:at] == name[:at] and {word[at:], word[at + 1 :]} & {name[at:], name[at + 1 :]}
        for at in range(1, len(name))
    )
