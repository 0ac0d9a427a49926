"""Reads the lists of items in a command, such as ``#2, #3 and web#4``. A list stands for one command for each item.

Any word that is shaped like an item belongs to a list, so that a wrong one gets its own answer and the others count.
"""

from collections.abc import Iterator, Sequence
from copy import replace
from itertools import chain, product
from math import prod

from bot.commands.arguments import SLOTS_BY_KEYWORD, match_relation
from bot.commands.command import CommandText
from bot.commands.words import CommandWord
from bot.text.lazy_pattern import compile_lazily
from bot.text.relations import GrammarSettings, normalize_words

MAX_ITEMS_PER_LINE = 50
"""The maximum number of commands that the lists of one line may stand for."""

Words = Sequence[CommandWord]

_ITEM_SHAPE = compile_lazily(r"#|://|^gh-[0-9]")
_PIECE_OF_WORD = compile_lazily(r"[,;&+/]|[^,;#]*#[0-9]+(?=[&+/])|[^,;]+")
"""Matches an item or a sign in a word such as ``#2,#3`` or ``#2/#3``."""
_SEPARATOR = compile_lazily(r"(?:[,;] )?(?:[&+/] |(?:and|et|as well as|ainsi que) (?:(?:on|by|of|to|de|par|a) )?)?")
"""Matches the words between two items, each with a blank after it.

"Or" is none of them: a command cannot state that one of two items is enough.
"""
_MAX_SEPARATOR_WORDS = 5
_INTRODUCTION = compile_lazily(
    r"(?:(?:both|also|aussi) )?(?:(?:the |les? |la |l[ '’])?(?:issue|ticket|pr|pull request)s? )?"
)
"""Matches the words that may introduce an item and change nothing, each with a blank after it."""
_MAX_INTRODUCTION_WORDS = 4


def expand_item_lists(words: Words, line: CommandText, grammar: GrammarSettings) -> list[Words] | None:
    """Return the arguments ``words`` once for each listed item, with that item in the place of its list.

    Return None if that would be more than ``MAX_ITEMS_PER_LINE`` times.
    """
    pieces = [piece for word in words for piece in _split_at_signs(word, line)]
    needed_pieces = [*_drop_descriptions(pieces, grammar)]
    choices = [*_group_listed_items(needed_pieces, grammar)]
    count = prod(map(len, choices))
    if count == 1 and needed_pieces == pieces:
        return [words]
    return [[*chain(*chosen)] for chosen in product(*choices)] if count <= MAX_ITEMS_PER_LINE else None


def is_bare_pair(words: Words, line: CommandText, grammar: GrammarSettings) -> bool:
    """Return whether the arguments ``words`` begin with their only two items, and just a space separates these.

    ``link #2 #3`` may link them to each other, or both to the thread's item.
    """
    pieces = [piece for word in words for piece in _split_at_signs(word, line)]
    first = _match_item(pieces, 0, grammar)
    second = _match_item(pieces, first.stop, grammar) if first else None
    if second is None or pieces[second.start - 1].stop:
        return False
    return not any(_ITEM_SHAPE.search(piece.text.casefold()) for piece in pieces[second.stop :])


def _drop_descriptions(words: Words, grammar: GrammarSettings) -> Iterator[CommandWord]:
    """Yield ``words`` without those that only describe an item, as in ``both issues #2 (api) and #3``."""
    at = 0
    while at < len(words):
        if item := _match_introduced_item(words, at, grammar):
            yield from words[item]
            at = item.stop + _count_words_of_remark(words[item.stop :], grammar)
            continue
        relation = match_relation(words[at:], grammar)  # Its name may end like an introduction: "see also".
        count = relation[1] if relation else 1
        yield from words[at : at + count]
        at += count


def _match_introduced_item(words: Words, start: int, grammar: GrammarSettings) -> slice | None:
    """Return the place of the item at the index ``start``, or after an introduction that begins there, or None."""
    for at in range(start, min(len(words), start + _MAX_INTRODUCTION_WORDS + 1)):
        if (item := _match_item(words, at, grammar)) and _INTRODUCTION.fullmatch(_join_words(words[start:at])):
            return item
    return None


def _count_words_of_remark(words: Words, grammar: GrammarSettings) -> int:
    """Count the words of the brackets that ``words`` begin with. Those with an item or an argument are no remark."""
    if not words or not words[0].text.startswith("("):
        return 0
    count = next((index + 1 for index, word in enumerate(words) if word.text.endswith(")")), 0)
    remark = [replace(word, text=word.text.strip("()-").casefold()) for word in words[:count]]
    if not remark or remark[0].text in ("as", "from") or match_relation(remark, grammar):
        return 0
    return 0 if any(_ITEM_SHAPE.search(word.text) for word in remark) else count


def _split_at_signs(word: CommandWord, line: CommandText) -> Iterator[CommandWord]:
    """Yield the items and the signs in ``word`` as words of their own."""
    # The text of an option, a quotation or a Markdown link differs from what was typed.
    is_as_typed = line.words.startswith(word.text, word.start - line.start)
    if not is_as_typed or not word.text:
        yield word
        return
    for piece in _PIECE_OF_WORD.finditer(word.text):
        stop = word.stop if piece.end() == len(word.text) else ""
        yield replace(word, text=piece[0], start=word.start + piece.start(), end=word.start + piece.end(), stop=stop)


def _group_listed_items(words: Words, grammar: GrammarSettings) -> Iterator[list[Words]]:
    """Yield the words of each item of a list together, and each other word alone. Commas are left out."""
    at = 0
    while at < len(words):
        items: list[Words] = []
        found = _match_item(words, at, grammar)
        word_before_list = _join_words(words[:at][-1:])
        while found:
            items.append(words[found])
            at = found.stop
            found = _match_next_item(words, at, word_before_list, grammar)
        if items:
            yield items
            continue
        if words[at].text not in (",", ";"):
            yield [words[at : at + 1]]
        at += 1


def _match_item(words: Words, at: int, grammar: GrammarSettings) -> slice | None:
    """Return the place of the item that begins at the index ``at``, or None. ``web #4`` has two words."""
    name = words[at].text.casefold() if at < len(words) else ""
    if _ITEM_SHAPE.search(name):
        return slice(at, at + 1)
    has_number = at + 1 < len(words) and words[at + 1].text.startswith("#")
    if not has_number or name not in grammar.aliases:
        return None
    is_part_of_syntax = name in SLOTS_BY_KEYWORD or match_relation(words[at:], grammar)
    return None if is_part_of_syntax else slice(at, at + 2)


def _match_next_item(words: Words, end: int, word_before_list: str, grammar: GrammarSettings) -> slice | None:
    """Return the place of the item that continues a list which ends before the index ``end``, or None."""
    for at in range(end, min(len(words), end + _MAX_SEPARATOR_WORDS + 1)):
        separator = _join_words(words[end:at])
        repeats_word = separator == f", {word_before_list}"  # "dépend de #2, de #3"
        if not (repeats_word or _SEPARATOR.fullmatch(separator)):
            continue
        if found := _match_item(words, at, grammar):
            return found
        if separator and words[at].text.isdigit():  # Its `#` was forgotten.
            return slice(at, at + 1)
    return None


def _join_words(words: Words) -> str:
    return "".join(f"{normalize_words(word.text)} " for word in words)
