"""Finds garbled words: UTF-8 that was read in a code page and saved again, and letters that were lost."""

import re
from collections import Counter
from collections.abc import Iterator
from functools import cache
from typing import NamedTuple

MAX_GARBLED_WORDS = 100_000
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
_QUOTES = "`'\""
_MAYBE_LOST = re.compile(r"[^\x00->@-\x7f]+")
"""Question marks and characters beyond ASCII."""


class GarbledWord(NamedTuple):
    """A garbled word at its place in a file."""

    line: int
    word: str


class Garbling(NamedTuple):
    """The garbled words that a file has gained and lost."""

    added: list[GarbledWord]
    removed: Counter[str]
    """Another file may have got them."""


def compare_garbling(old: str, new: str) -> Garbling:
    """Return how the garbled words of the text ``new`` differ from those of ``old``."""
    old_lines = Counter(old.split("\n"))
    new_lines = new.split("\n")
    gone_lines = old_lines - Counter(new_lines)
    gone_text = "\n".join(gone_lines.elements())
    gone_words = set(_WORD.findall(gone_text))
    removed = Counter(word for word, _ in _iter_garbled_words(gone_text, set()))
    lossy_lines = {_MAYBE_LOST.sub("?", line): line for line in gone_lines if not line.isascii()} if "?" in new else {}
    added: list[GarbledWord] = []
    for number, line in enumerate(new_lines, 1):
        if old_lines[line] > 0:
            old_lines[line] -= 1
        elif not line.isascii():
            for word, is_certain in _iter_garbled_words(line, gone_words):
                if removed[word] > 0:
                    removed[word] -= 1
                elif is_certain:
                    added.append(GarbledWord(number, word))
        elif "?" in line and (word := _find_lost_word(lossy_lines.get(_MAYBE_LOST.sub("?", line), ""), line)):
            added.append(GarbledWord(number, word))
    return Garbling(added[:MAX_GARBLED_WORDS], +removed)


def _iter_garbled_words(text: str, earlier_words: set[str]) -> Iterator[tuple[str, bool]]:
    """Yield each garbled word of ``text``, and whether it is a mistake rather than a quoted example of garbling."""
    for match in _WORD.finditer(text):
        word = match[0]
        is_quoted = (
            text[match.start() - 1 : match.start()] in _QUOTES and text[match.end() : match.end() + 1] in _QUOTES
        )
        is_quoted = is_quoted and match.start() > 0 and match.end() < len(text)
        is_example = is_quoted and not any(map(str.isascii, word))
        if "\ufffd" in word:
            yield word, not is_example
            continue
        for code_page in _CODE_PAGES:
            if runs := list(_compile_run_pattern(code_page).finditer(word)):
                repaired = _compile_run_pattern(code_page).sub(lambda run, page=code_page: _repair(run[0], page), word)
                was_correct = repaired != word and repaired in earlier_words and word not in earlier_words
                if was_correct or any(_is_garbled(run, code_page) for run in runs):
                    yield word, was_correct or not is_example
                    break


def _is_garbled(run: re.Match[str], code_page: str) -> bool:
    """Return whether ``run``, whose bytes in ``code_page`` have the form of UTF-8, cannot be correct text."""
    repaired = _repair(run[0], code_page)
    if repaired == run[0] or not _USUAL_TEXT.search(repaired):
        return False
    before = run.string[: run.start()][-1:]
    after = run.string[run.end() :][:1]
    if _DRAWING.fullmatch(run[0]):
        return before.isalpha() and after.islower() and run[0][0] == "\u251c"
    if _END_OF_WORD.fullmatch(run[0]):
        # Correct text has no capital after a small letter, and no word that is one of these two capitals.
        return run[0][0].isupper() and (before.islower() or (not before and run[0][0] in "\xc2\xc3"))
    return True


def _repair(run: str, code_page: str) -> str:
    """Return the text that has become ``run`` by being read in ``code_page``, or ``run`` if there is none."""
    try:
        return bytes(map(_map_characters_to_bytes(code_page).__getitem__, run)).decode()
    except UnicodeDecodeError:
        return run


@cache
def _map_characters_to_bytes(code_page: str) -> dict[str, int]:
    high_bytes = range(0x80, 0x100)
    # Latin-1 differs from Windows-1252 only by control characters, which Windows uses for its five gaps too.
    controls = {chr(byte): byte for byte in range(0x80, 0xA0)} if code_page == "cp1252" else {}
    return controls | {text: byte for byte in high_bytes if (text := bytes([byte]).decode(code_page, "ignore"))}


@cache
def _compile_run_pattern(code_page: str) -> re.Pattern[str]:
    """Compile the pattern of what characters beyond ASCII become if their UTF-8 is read in ``code_page``."""
    table = _map_characters_to_bytes(code_page)
    tail, two, three, four = (
        "[{}]".format("".join(character for character, byte in table.items() if first <= byte <= last))
        for first, last in ((0x80, 0xBF), (0xC2, 0xDF), (0xE0, 0xEF), (0xF0, 0xF4))
    )
    return re.compile(f"(?:{two}{tail}|{three}{tail}{{2}}|{four}{tail}{{3}})+")


def _find_lost_word(old_line: str, new_line: str) -> str:
    """Return the first word in which question marks stand for letters of the otherwise equal ``old_line``, or ""."""
    for old_word, new_word in zip(old_line.split(" "), new_line.split(" "), strict=False):
        lost_count = sum(not character.isascii() and character.isalpha() for character in old_word)
        if 0 < lost_count <= new_word.count("?") - old_word.count("?"):
            return new_word[:_MAX_WORD_CHARS]
    return ""
