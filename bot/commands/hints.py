"""Chooses the command that is suggested for an unknown word."""

import re
from collections.abc import Iterable
from difflib import SequenceMatcher

from bot.commands.arguments import suggest_similar_word
from bot.commands.catalogue import find_command_spec, list_command_specs, map_spellings_to_names
from bot.text.relations import strip_accents

_MIN_SIMILARITY_TO_FRENCH_NAME = 0.75
"""It is higher than for English names, so that an English word, such as "cancel", does not lead to "lance"."""
_MIN_LONG_NAME_LENGTH = 7
"""Shorter names are one letter away from other words: "wave", "mere", "marge"."""
_REPEATED_LETTER_PATTERN = re.compile(r"(.)\1+")


def suggest_command(word: str, other_words: Iterable[str] = ()) -> str | None:
    """Return the name of a command, or one of ``other_words``, that was perhaps meant by ``word``.

    A command that opens a gate is suggested only for an obvious typo, since people copy a hint unread.
    """
    bare_word = strip_accents(word.lower())
    french_names = {strip_accents(name): name for spec in list_command_specs() for name in spec.french_names}
    english_names = (name for spec in list_command_specs() for name in (spec.name, *spec.aliases))
    english = suggest_similar_word(bare_word, (*english_names, *other_words))
    french = suggest_similar_word(bare_word, french_names, min_similarity=_MIN_SIMILARITY_TO_FRENCH_NAME)
    nearest = max(filter(None, (english, french)), key=lambda name: _measure_similarity(name, bare_word), default=None)
    if nearest is None:
        return None
    spec = find_command_spec(map_spellings_to_names().get(nearest, ""))
    if spec is not None and spec.opens_gate and not _is_obvious_typo(word.lower(), nearest):
        return None
    return french_names.get(nearest, nearest)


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
