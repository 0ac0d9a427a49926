"""Finds garbled words: UTF-8 that was read in a code page and saved again, and letters that were lost."""

import re
from collections import Counter
from collections.abc import Iterator
from functools import cache, partial
from itertools import islice
from typing import NamedTuple

_MAX_WORDS = 2_000
_MAX_WORD_CHARS = 200
_CODE_PAGES = ("cp1252", "cp850", "cp437")
_WORD = re.compile(rf"(?<![A-Za-z])[A-Za-z]{{0,40}}[^\x00-\x7f][^\x00-@\[-`{{-\x7f]{{0,{_MAX_WORD_CHARS}}}")
"""Letters, and at least one character beyond ASCII."""
_USUAL_TEXT = re.compile(
    r"[\xa0-\u017f\u01a0\u01a1\u01af\u01b0\u0218-\u021b\u1ea0-\u1ef9\u2000-\u2bff\ufe0f\ufeff\ufffd\U0001f000-\U0001faff]"
    r"|[\u0370-\u06ff\u0900-\u0e7f\u3000-\ud7a3\uff00-\uffef]{2}"
)
"""Latin letters, signs and emoji, or two letters of another script. Correct text yields other ones by chance."""
_END_OF_WORD = re.compile(
    "[^\\W\\d_][\xa0\xad\xbb\xab\u201c\u201d\u2018\u2019\u203a\u2026\u2013\u2014\xae\u2122\xb2\xb3\xb9\xb7]+"
)
"""A letter and what may follow a word, such as a no-break space or a quotation mark."""
_DRAWING = re.compile("[\u2500-\u259f]+|[\u2500\u253c].")
_QUOTES = ("`", "'", '"')
_MAYBE_LOST = re.compile(r"[^\x00->@-\x7f]+")
"""Question marks and characters beyond ASCII."""


class Garbling(NamedTuple):
    """The garbled words that a file has gained and lost."""

    added: dict[str, int]
    """The first line of each word, in the order of the lines."""
    removed: set[str]
    """Another file may have got them."""


def compare_garbling(old: str, new: str) -> Garbling:
    """Return how the garbled words of the text ``new`` differ from those of ``old``."""
    if not (("?" in new and not old.isascii()) or _may_be_garbled(new) or _may_be_garbled(old)):
        return Garbling({}, set())
    old_lines = Counter(old.split("\n"))
    new_lines = new.split("\n")
    gone_lines = [line for line in (old_lines - Counter(new_lines)).elements() if not line.isascii()]
    gone_words = {word for line in gone_lines for word in _WORD.findall(line)}
    gone_lines_by_shape = {_MAYBE_LOST.sub("?", line): line for line in gone_lines}
    removed = Counter(word for line in gone_lines for word, _ in _iter_garbled_words(line, set()))
    added: dict[str, int] = {}
    for number, line in enumerate(new_lines, 1):
        if old_lines[line] > 0:
            old_lines[line] -= 1
            continue
        for word, is_mistake in _iter_garbled_words(line, gone_words):
            if removed[word] > 0:
                removed[word] -= 1
            elif is_mistake:
                added.setdefault(word, number)
        if "?" in line and (word := _find_lost_word(gone_lines_by_shape.get(_MAYBE_LOST.sub("?", line), ""), line)):
            added.setdefault(word, number)
    return Garbling(dict(islice(added.items(), _MAX_WORDS)), set(islice(+removed, _MAX_WORDS)))


def _may_be_garbled(text: str) -> bool:
    if text.isascii():
        return False
    return "\ufffd" in text or any(_compile_start_pattern(code_page).search(text) for code_page in _CODE_PAGES)


def _iter_garbled_words(line: str, earlier_words: set[str]) -> Iterator[tuple[str, bool]]:
    """Yield each garbled word of ``line``, and whether it is a mistake rather than an example of garbling."""
    if not _may_be_garbled(line):
        return
    words = set(_WORD.findall(line))
    for match in _WORD.finditer(line):
        word = match[0]
        is_quoted = (
            line[match.start() - 1 : match.start()] in _QUOTES and line[match.end() : match.end() + 1] in _QUOTES
        )
        is_example = is_quoted and not any(map(str.isascii, word))
        if "\ufffd" in word:
            yield word, not is_example
            continue
        for code_page in _CODE_PAGES:
            pattern = _compile_run_pattern(code_page)
            repaired = pattern.sub(partial(_repair, code_page=code_page), word)
            was_correct = repaired != word and repaired in earlier_words and word not in earlier_words
            if was_correct or any(_is_garbled(run, code_page) for run in pattern.finditer(word)):
                yield word, was_correct or not (is_example or (is_quoted and repaired in words))
                break


def _is_garbled(run: re.Match[str], code_page: str) -> bool:
    """Return whether ``run``, whose bytes in ``code_page`` have the form of UTF-8, cannot be correct text."""
    repaired = _repair(run, code_page)
    if repaired == run[0] or not _USUAL_TEXT.search(repaired):
        return False
    before = run.string[: run.start()][-1:]
    after = run.string[run.end() :][:1]
    if _DRAWING.fullmatch(run[0]):
        return before.isalpha() and after.islower() and run[0][0] == "├"
    if _END_OF_WORD.fullmatch(run[0]):
        # Correct text has no capital inside of a word in small letters, and neither of these two is a word.
        is_inside_word = before.islower() or (after.islower() and run[0][-1] in "\xad«»®²³¹™")
        return run[0][0].isupper() and (is_inside_word or (not before and run[0][0] in "ÂÃ"))
    return True


def _repair(run: re.Match[str], code_page: str) -> str:
    """Return the text that has become ``run`` by being read in ``code_page``, or ``run`` if there is none."""
    try:
        return bytes(map(_map_characters_to_bytes(code_page).__getitem__, run[0])).decode()
    except UnicodeDecodeError:
        return run[0]


@cache
def _map_characters_to_bytes(code_page: str) -> dict[str, int]:
    high_bytes = range(0x80, 0x100)
    # Latin-1 differs from Windows-1252 only by control characters, which Windows uses for its five gaps too.
    controls = {chr(byte): byte for byte in range(0x80, 0xA0)} if code_page == "cp1252" else {}
    return controls | {text: byte for byte in high_bytes if (text := bytes([byte]).decode(code_page, "ignore"))}


@cache
def _compile_run_pattern(code_page: str) -> re.Pattern[str]:
    """Compile the pattern of what characters beyond ASCII become if their UTF-8 is read in ``code_page``."""
    ranges = ((0x80, 0xBF), (0xC2, 0xDF), (0xE0, 0xEF), (0xF0, 0xF4))
    tail, two, three, four = (_format_set(code_page, first, last) for first, last in ranges)
    return re.compile(f"(?:{two}{tail}|{three}{tail}{{2}}|{four}{tail}{{3}})+")


@cache
def _compile_start_pattern(code_page: str) -> re.Pattern[str]:
    """Compile the pattern of how such a run starts, which is far quicker to search for."""
    return re.compile(_format_set(code_page, 0xC2, 0xF4) + _format_set(code_page, 0x80, 0xBF))


def _format_set(code_page: str, first_byte: int, last_byte: int) -> str:
    table = _map_characters_to_bytes(code_page)
    return "[{}]".format("".join(character for character, byte in table.items() if first_byte <= byte <= last_byte))


def _find_lost_word(old_line: str, new_line: str) -> str:
    """Return the first word in which question marks stand for letters of the otherwise equal ``old_line``, or ""."""
    for old_word, new_word in zip(old_line.split(" "), new_line.split(" "), strict=False):
        letter_count = sum(not character.isascii() and character.isalpha() for character in old_word)
        if new_word.isascii() and 0 < letter_count <= new_word.count("?") - old_word.count("?"):
            return new_word[:_MAX_WORD_CHARS]
    return ""
