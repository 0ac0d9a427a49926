"""Closing keywords. GitHub obeys them whatever the sentence says, but not before a short name such as ``gear#1``.

There ecos closes the issue itself, so the sentence must really state that.
"""

import re
from collections.abc import Iterator
from itertools import pairwise

from bot.frozen import replace
from bot.text.mentions import Sighting
from bot.text.sentences.groups import Group, Named
from bot.text.sentences.tokens import ITEM
from bot.text.sentences.word_lists import ARTICLES, ENDS, words

_KEYWORD = re.compile(
    r"(?<![\w-])(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?)\s*:?\s*\Z", re.IGNORECASE
)
"""GitHub's own closing keywords.

https://docs.github.com/issues/tracking-your-work-with-issues/using-issues/linking-a-pull-request-to-an-issue
"""
_OTHER_FORMS = words("close closed fix fixed resolve resolved")
_TO_DO = {("to", verb) for verb in ("do", "close", "fix", "resolve")}
_NOT_YET = words("will ll should can must need later next future")
"""Earlier in the sentence, these words make ``fix`` a future task."""


def has_keyword(text: str, group: Group) -> bool:
    return _KEYWORD.search(text, max(0, group.begin - 20), group.begin) is not None


def must_be_meant(text: str, group: Group) -> bool:
    """Whether a keyword is before a short name."""
    first = group.members[0]
    short = isinstance(first, Sighting) and first.mention.repo and not first.mention.owner
    return bool(short) and has_keyword(text, group)


def as_pull_request(named: Named) -> Named:
    """Replace ``fix`` and ``fixed`` by ``fixes``: in a pull request they mean the same, unless they are deferred."""
    return replace(
        named,
        words=[
            replace(one, word=word) for one, word in zip(named.words, _respelt(named), strict=True)
        ],
    )


def _respelt(named: Named) -> Iterator[str]:
    put_off = False
    spelt = [one.word for one in named.words]
    for nth, (before, word) in enumerate(pairwise(["", *spelt])):
        put_off = word not in ENDS and (put_off or word in _NOT_YET or (before, word) in _TO_DO)
        keyword = word in _OTHER_FORMS and ITEM in spelt[nth + 1 : nth + 3]
        yield "fixes" if keyword and not put_off and before not in ARTICLES else word
