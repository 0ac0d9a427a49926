"""Recognizes closing keywords such as ``fixes`` before the items that a line names.

GitHub obeys these keywords whatever the sentence says, but not before a short name such as ``gear#1``. In
that case ecos closes the issue itself, so the sentence must really state that the issue is to be closed.
"""

import re
from collections.abc import Iterator
from itertools import pairwise

from bot.basics.record import replace
from bot.text.lazy_pattern import compile_lazily
from bot.text.mentions import MentionInLine
from bot.text.sentences.groups import ItemReferenceGroup, LineWithItemGroups
from bot.text.sentences.tokens import ITEM
from bot.text.sentences.word_lists import ARTICLES, SENTENCE_ENDS, make_word_set

_CLOSING_KEYWORD = compile_lazily(r"(?<![\w-])(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?)\s*:?\s*\Z", re.IGNORECASE)
"""Matches one of GitHub's own closing keywords at the end of the searched text.

https://docs.github.com/issues/tracking-your-work-with-issues/using-issues/linking-a-pull-request-to-an-issue
"""
_OTHER_KEYWORD_FORMS = make_word_set("close closed fix fixed resolve resolved")
"""The closing keywords that are not in the third person, as ``fixes`` is."""
_INFINITIVE_PAIRS = {("to", verb) for verb in ("do", "close", "fix", "resolve")}
"""Pairs of words, such as ``to fix``, that turn the rest of a sentence into a future task."""
_FUTURE_WORDS = make_word_set("will ll should can must need later next future")
"""Words that turn a ``fix`` later in the same sentence into a future task."""


def has_closing_keyword(text: str, group: ItemReferenceGroup) -> bool:
    """Return whether one of GitHub's closing keywords stands right before ``group`` in ``text``."""
    return _CLOSING_KEYWORD.search(text, max(0, group.begin - 20), group.begin) is not None


def has_closing_keyword_before_repository_alias(text: str, group: ItemReferenceGroup) -> bool:
    """Return whether ``group`` follows a closing keyword and begins with a short name such as ``gear#1``."""
    first = group.members[0]
    is_short_name = isinstance(first, MentionInLine) and first.mention.repo and not first.mention.owner
    return bool(is_short_name) and has_closing_keyword(text, group)


def normalize_closing_keywords(named: LineWithItemGroups) -> LineWithItemGroups:
    """Return a copy of the line in which closing keywords such as ``fix`` and ``fixed`` are replaced by ``fixes``.

    In a pull request all these forms mean the same, unless the sentence defers the fix to the future.
    """
    return replace(
        named,
        words=[
            replace(token, word=word)
            for token, word in zip(named.words, _iter_words_with_closing_keywords_normalized(named), strict=True)
        ],
    )


def _iter_words_with_closing_keywords_normalized(named: LineWithItemGroups) -> Iterator[str]:
    """Yield each word of the line, with ``fixes`` in place of a closing keyword that comes shortly before an item.

    A keyword stays as it is if the sentence defers it to the future, or if it follows an article (``the
    fix``).
    """
    deferred = False
    line_words = [token.word for token in named.words]
    for index, (previous, word) in enumerate(pairwise(["", *line_words])):
        deferred = word not in SENTENCE_ENDS and (
            deferred or word in _FUTURE_WORDS or (previous, word) in _INFINITIVE_PAIRS
        )
        is_keyword = word in _OTHER_KEYWORD_FORMS and ITEM in line_words[index + 1 : index + 3]
        yield "fixes" if is_keyword and not deferred and previous not in ARTICLES else word
