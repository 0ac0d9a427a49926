"""Tells whether a line of a plan and the title of an issue name the same work.

A wrong pair would hide open work, so all words of the shorter text must occur in the longer one, in order.
"""

import re

from bot.frozen import dataclass
from bot.text.relations import folded
from bot.text.words import keys

_PREFIX = re.compile(
    r"""^(?:
        \[(?:feat(?:ure)?|task|chore|bug|story|refactor|spike|p[0-9]?|us[0-9]+)\]
      | (?:feat|fix|chore|refactor|perf|ci)(?:\([^)]*\))?!?:
      | (?:(?:phase|step|task|[ée]tape)\ |\#)?[0-9.]{1,6}\ ?[·:—–)-]
      | (?P<code>(?-i:[A-Z]{1,4})-?[0-9][0-9.]*)(?=\ ?[·:—–\[-])
      | [^\w\[]
    )+""",
    re.IGNORECASE | re.VERBOSE,
)
"""Tags and numbers before the words: ``[BUG]``, ``feat(api):``, ``3 ·``, ``T1.2 —``."""
_DETAILS = re.compile(r" [—–(-]")
_LOGIC = re.compile(r"\b(?:and|et|not|no|without|sans|pas)\b|[&+,]")
"""Words and signs that add work, or reverse it."""
_OTHER_WORK = frozenset(
    keys(
        "test tests docs document documentation review design remove revert fix bug deploy benchmark "
        "tester documenter relire concevoir supprimer corriger déployer"
    )
) | {"+"}
"""Words that make another task of the same subject."""


@dataclass(frozen=True, slots=True)
class Wording:
    """A line or title, prepared for comparing."""

    text: str
    code: str | None
    """Its name in the plan, such as ``T1.2``."""
    words: tuple[str, ...]
    head: tuple[str, ...]
    """The words before a dash or bracket."""


def read_wording(line: str) -> Wording:
    prefix = _PREFIX.match(line)
    text = line[prefix.end() :] if prefix else line
    text = text.partition(" · ")[0]  # Of a table's row, the first cell with words names the work.
    return Wording(
        text=folded(text).rstrip("."),
        code=prefix["code"] if prefix else None,
        words=_read_words(text),
        head=_read_words(_DETAILS.split(text)[0]),
    )


def _read_words(text: str) -> tuple[str, ...]:
    """Read the stems of the main words, and numbers and single letters as in "page 2" and "plan B"."""
    words: list[str] = []
    for place, word in enumerate(text.split()):
        is_name = word.isdecimal() or (place and len(word) == 1 and word.isupper())
        words += [word] if is_name else keys(word)
        if _LOGIC.search(word.lower()):
            words.append("+")
    return tuple(words)


def measure_likeness(line: Wording, title: Wording) -> float:
    """Return 0 for different work, and more the closer the two are."""
    if line.text and line.text == title.text:
        return 2
    shared = set(line.words).intersection(title.words)
    if not shared:
        return 0
    likeness = len(shared) / len({*line.words, *title.words})
    if line.code and title.code:
        return 1 + likeness if line.code == title.code else 0
    return likeness if _is_short_for(line, title) or _is_short_for(title, line) else 0


def _is_short_for(short: Wording, long: Wording) -> bool:
    rest = iter(long.words)
    if not all(word in rest for word in short.words):
        return False
    # A long explanation behind a dash may mention tests, but "(tests)" makes another task.
    explains = len(long.words) - len(long.head) > 2
    main = set(long.head if explains else long.words)
    if main.difference(short.words) & _OTHER_WORK:
        return False
    if set(short.words) in (set(long.words), set(long.head)) or len(short.words) > 3:
        return True
    return len(short.words) > 1 and 2 * len(main.intersection(short.words)) > len(main)
