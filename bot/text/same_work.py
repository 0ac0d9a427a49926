"""Tells whether a line of a plan and the title of an issue name the same work.

A wrong pair would hide open work, so all words of the shorter text must occur in the longer one, in order.
"""

import re

from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily
from bot.text.relations import normalize_words
from bot.text.words import extract_keywords

_TITLE_PREFIX = compile_lazily(
    r"""^(?:
        \[(?:feat(?:ure)?|task|chore|bug|story|refactor|spike|p[0-9]?|us[0-9]+)\]
      | (?:feat|fix|chore|refactor|perf|ci)(?:\([^)]*\))?!?:
      | (?:(?:phase|step|task|[ée]tape)\ |\#)?[0-9.]{1,6}\ ?[·:—–)-]
      | (?P<code>(?-i:[A-Z]{1,4})-?[0-9][0-9.]*)(?=\ ?[·:—–\[-])
      | [^\w\[]
    )+""",
    re.IGNORECASE | re.VERBOSE,
)
"""Matches the tags and numbers before the words of a title: ``[BUG]``, ``feat(api):``, ``3 ·``, ``T1.2 —``."""
_DETAILS_SEPARATOR = compile_lazily(r" [—–(-]")
_CONJUNCTION_OR_NEGATION = compile_lazily(r"\b(?:and|et|not|no|without|sans|pas)\b|[&+,]")
"""Matches the words and signs that add more work to a title, or reverse its meaning."""
_DIFFERENT_TASK_KEYWORDS = frozenset(
    extract_keywords(
        "test tests docs document documentation review design remove revert fix bug deploy benchmark "
        "tester documenter relire concevoir supprimer corriger déployer"
    )
) | {"+"}
"""Keywords such as "test" or "docs", which turn a title into a different task on the same subject."""


class ComparableTitle(Record):
    """A line of a plan or the title of an issue, prepared for comparison."""

    text: str
    code: str | None
    """The task's ID in the plan, such as ``T1.2``."""
    words: tuple[str, ...]
    head: tuple[str, ...]
    """The keywords before the first dash or bracket."""


def prepare_title_for_comparison(line: str) -> ComparableTitle:
    """Prepare a line of a plan or the title of an issue for :func:`measure_similarity`."""
    prefix = _TITLE_PREFIX.match(line)
    text = line[prefix.end() :] if prefix else line
    text = text.partition(" · ")[0]  # Of a table's row, the first cell with words names the work.
    return ComparableTitle(
        text=normalize_words(text).rstrip("."),
        code=prefix["code"] if prefix else None,
        words=_extract_title_keywords(text),
        head=_extract_title_keywords(_DETAILS_SEPARATOR.split(text)[0]),
    )


def _extract_title_keywords(text: str) -> tuple[str, ...]:
    """Return the stems of the main words, and the numbers and single letters that name things, as in "page 2"
    and "plan B".
    """
    words: list[str] = []
    for index, word in enumerate(text.split()):
        is_name = word.isdecimal() or (index and len(word) == 1 and word.isupper())
        words += [word] if is_name else extract_keywords(word)
        if _CONJUNCTION_OR_NEGATION.search(word.lower()):
            words.append("+")
    return tuple(words)


def measure_similarity(line: ComparableTitle, title: ComparableTitle) -> float:
    """Return 0 if ``line`` and ``title`` name different work, and otherwise a score up to 2 that grows with
    their similarity.
    """
    if line.text and line.text == title.text:
        return 2
    shared_words = set(line.words).intersection(title.words)
    if not shared_words:
        return 0
    similarity = len(shared_words) / len({*line.words, *title.words})
    if line.code and title.code:
        return 1 + similarity if line.code == title.code else 0
    return similarity if _is_short_form_of(line, title) or _is_short_form_of(title, line) else 0


def _is_short_form_of(short: ComparableTitle, long: ComparableTitle) -> bool:
    """Return whether ``short`` names the same work as ``long``, in the same or fewer words."""
    remaining_words = iter(long.words)
    if not all(word in remaining_words for word in short.words):
        return False
    # A long explanation behind a dash may mention tests, but "(tests)" makes another task.
    has_explanation = len(long.words) - len(long.head) > 2
    main_words = set(long.head if has_explanation else long.words)
    if main_words.difference(short.words) & _DIFFERENT_TASK_KEYWORDS:
        return False
    if set(short.words) in (set(long.words), set(long.head)) or len(short.words) > 3:
        return True
    return len(short.words) > 1 and 2 * len(main_words.intersection(short.words)) > len(main_words)
