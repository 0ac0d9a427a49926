"""Tells whether a line of a plan and the title of an issue name the same work.

A wrong pair would hide open work, so all words of the shorter text must occur in the longer one.
"""

import re
from dataclasses import dataclass

from bot.text.relations import folded
from bot.text.words import keys

_PREFIX = re.compile(
    r"""^(?:
        \[[^\]]{1,20}\]
      | (?:feat|fix|chore|refactor|perf|ci)(?:\([^)]*\))?!?:
      | (?:(?:phase|step|task|[ée]tape)\ |\#)?[0-9.]{1,6}\ ?[·:—–)-]
      | (?P<code>(?-i:[A-Z]{1,4})-?[0-9][0-9.]*)(?=\ ?[·:—–\[-])
      | [^\w\[]
    )+""",
    re.IGNORECASE | re.VERBOSE,
)
"""Tags and numbers before the words: ``[BUG]``, ``feat(api):``, ``3 ·``, ``T1.2 —``."""
_DETAILS = re.compile(r" [—–·(-]")
_OTHER_WORK = frozenset(
    keys(
        "test tests docs document documentation review design remove revert fix bug deploy benchmark "
        "tester documenter relire concevoir supprimer corriger déployer"
    )
)
"""Words that make another task of the same subject."""


@dataclass(frozen=True, slots=True)
class Wording:
    """A line or title, prepared for comparing."""

    text: str
    code: str | None
    """Its name in the plan, such as ``T1.2``."""
    words: frozenset[str]
    head: frozenset[str]
    """The words before a dash or bracket."""


def read_wording(line: str) -> Wording:
    prefix = _PREFIX.match(line)
    text = line[prefix.end() :] if prefix else line
    return Wording(
        text=folded(text).rstrip("."),
        code=prefix["code"] if prefix else None,
        words=_read_words(text),
        head=_read_words(_DETAILS.split(text)[0]),
    )


def _read_words(text: str) -> frozenset[str]:
    return frozenset((*keys(text), *re.findall(r"(?<![\w#])(?:[0-9]+|(?<= )[A-Z])\b", text)))


def measure_likeness(line: Wording, title: Wording) -> float:
    """Return 0 for different work, and more the closer the two are."""
    if line.text and line.text == title.text:
        return 2
    shared = line.words & title.words
    if not shared:
        return 0
    likeness = len(shared) / len(line.words | title.words)
    if line.code and title.code:
        return 1 + likeness if line.code == title.code else 0
    return likeness if _is_short_for(line, title) or _is_short_for(title, line) else 0


def _is_short_for(short: Wording, long: Wording) -> bool:
    if short.words in (long.words, long.head):
        return True
    # A short head may only name an area: "Web shop — cart".
    words = short.head if len(short.head) > 2 else short.words
    if not words <= long.words or (long.head - short.words) & _OTHER_WORK:
        return False
    return len(words) > 3 or (len(words) > 1 and 2 * len(words & long.head) > len(long.head))
