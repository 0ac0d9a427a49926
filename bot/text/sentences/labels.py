"""Which relation a few words mean as a label: a heading, a line above a list, a cell of a table."""

from collections.abc import Sequence

from bot.text.phrases import LABELS, LONGEST, PARTS, PHRASES
from bot.text.relations import Grammar, RelationWord, default_words
from bot.text.sentences import constructions
from bot.text.sentences.subjects import is_this
from bot.text.sentences.tokens import ITEM, NEW_LINE, Token
from bot.text.sentences.word_lists import (
    ASIDE,
    ENDS,
    ITEM_KINDS,
    ITEM_NOUNS,
    NOT,
    POINTERS,
    QUOTES,
    SELF,
    THIS,
    words,
)
from bot.vocabulary import Relation

MOST_WORDS = 40
_SIGNS = POINTERS | QUOTES | {NEW_LINE}
_TRAILING = (
    ASIDE | ITEM_NOUNS | ENDS | words("prs one either least l de des ces suivants suivantes")
) - {"that"}
"""Words at the end that change nothing: ``Depends on one of these issues``."""


def label(line: Sequence[Token], grammar: Grammar) -> RelationWord | None:
    return label_of([one.word for one in line], grammar) if len(line) <= MOST_WORDS else None


def label_of(line: Sequence[str], grammar: Grammar) -> RelationWord | None:
    plain = [word for word in line if word not in _SIGNS]
    if "(" in plain:
        plain = plain[: plain.index("(")]
    if plain[:1] == ["blocked"] and not ITEM_KINDS.isdisjoint(plain[1:2]):
        return None  # "Blocked issues" may wait for this one
    word = constructions.label(plain)
    while word is None and plain:
        word = _ending(plain, grammar)
        last = plain.pop()
        if last not in _TRAILING and not last.isdigit():
            break
    return word


def known(phrase: str, grammar: Grammar) -> RelationWord | None:
    """What a phrase means; the policy's words come first. "Fixed #3" is about the past, except in a pull request."""
    own = grammar.words.get(phrase)
    if own is not None and (own.relation is not Relation.CLOSES or phrase not in default_words()):
        return own
    return PHRASES.get(phrase)


def is_self(line: Sequence[Token]) -> bool:
    """Whether a cell means the item itself: ``this one``, ``celle-ci``."""
    plain = [one.word for one in line if one.word not in POINTERS]
    return 0 < len(plain) <= 3 and plain[0] in SELF and ITEM not in plain


def _ending(words: Sequence[str], grammar: Grammar) -> RelationWord | None:
    """The relation that the last words of ``words`` state of this item."""
    for begin in range(max(0, len(words) - LONGEST), len(words)):
        phrase = " ".join(words[begin:])
        word = known(phrase, grammar) or LABELS.get(phrase)
        if word is not None:
            parts = word == PARTS  # "We split it into these sub-tasks", "The work consists of"
            return word if parts or is_this(words[:begin]) else None
    if len(words) > 1 and words[-1] in THIS and NOT.isdisjoint(words):  # "Duplicates of this"
        for begin in range(max(0, len(words) - 1 - LONGEST), len(words) - 1):
            word = PHRASES.get(" ".join(words[begin:-1]))
            if word is not None:
                return RelationWord(word.relation, not word.inverse)
    return None
