"""How the item with a text relates to the items that a sentence in it names, if the sentence says so.

A relation counts if its words are right before the items, as a label or said of "this"; or right after them, said of
the items and ending in "this". Questions, conditions, negations and the past state nothing. Pure, and bounded: only the
words near the items are read.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from bot.text import constructions
from bot.text.misspelt import meant
from bot.text.phrases import LABELS, LONGEST, PHRASES
from bot.text.relations import Grammar, RelationWord, default_words
from bot.text.tokens import ITEM, NEW_LINE, Naming, Token
from bot.text.word_lists import (
    ARTICLES,
    ASIDE,
    BEFORE,
    CONDITIONS,
    DENIED,
    ENDS,
    FILLERS,
    ITEM_NOUNS,
    NO_NOUN,
    NOT,
    PAST,
    POINTERS,
    PRONOUNS,
    QUESTIONS,
    QUOTES,
    SELF,
    SOFT_ENDS,
    TAGS,
    TALK,
    THIS,
    UNSURE,
    VERBS,
)
from bot.vocabulary import Relation

REACH = 40
"""Words on either side of the items that may say something of them."""

_NO_ITEM = (Naming.LOOKALIKE, Naming.ADDRESS)
"""Such a word is like any other noun, unless something is said of it."""
_ONE_OF = {
    ("one", "of"),
    ("of", "these"),
    ("un", "de"),
    ("une", "de"),
    ("un", "des"),
    ("une", "des"),
}
_CHOICE = frozenset(("one", "either", "least", "l", "de", "des", "ces", "suivants", "suivantes"))
_PARTS = RelationWord(Relation.PART_OF, inverse=True)
_DATA = (Relation.FEEDS, Relation.USES, Relation.INTEGRATES, Relation.COORDINATES)
"""May be said of whatever an item is about: ``the new table feeds #3``."""


@dataclass(frozen=True, slots=True)
class Stated:
    """``begin``: where the words that say so start in the line. ``sure``: a statement, and no guess."""

    word: RelationWord
    begin: int
    sure: bool = True


@dataclass(frozen=True, slots=True)
class _Phrase:
    """``words[begin:end]`` mean ``word``; the words between them and the items only connect the two."""

    begin: int
    end: int
    word: RelationWord


def stated(words: Sequence[Token], grammar: Grammar) -> Iterator[Stated | None]:
    """What is said of each :data:`ITEM` of a line, in order; ``None`` if it is only named."""
    words = [*words]
    same = _is_same_and_closed(words)
    first, told = 0, False
    for last in range(len(words) + 1):
        if last < len(words) and not _ends(words, last):
            continue
        asked = last < len(words) and words[last].word == "?"
        for at in range(first, last):
            if words[at].word == ITEM:
                before = words[max(first, at - REACH) : at]
                behind = words[at + 1 : min(last, at + REACH)]
                found = _stated(before, behind, grammar, asked=asked, told=told)
                if found is None and same:
                    found = Stated(RelationWord(Relation.DUPLICATES), words[at].begin)
                if found is None and words[at].naming in _NO_ITEM:
                    words[at] = Token("x", words[at].begin, words[at].end)
                else:
                    told = found is not None
                yield found
        first = last + 1


def _stated(
    before: Sequence[Token], behind: Sequence[Token], grammar: Grammar, *, asked: bool, told: bool
) -> Stated | None:
    """What a sentence says of the items between ``before`` and ``behind``.

    ``told``: the items named before them in the line have a relation. ``asked``: the sentence ends in a question mark.
    """
    said, rest = [one.word for one in before], [one.word for one in behind]
    if not CONDITIONS.isdisjoint(said) or (asked and _asks(said, rest)):
        return None
    phrase = _phrase(said, grammar)
    if phrase is not None:
        if _is_stated(said, rest, phrase, told=told):
            return Stated(phrase.word, before[phrase.begin].begin)
        return None
    word = constructions.stated(said, rest)
    at = before[-1].end if before else 0
    return Stated(word, at) if word is not None else None


def label(words: Sequence[Token], grammar: Grammar) -> RelationWord | None:
    """The relation that a heading, a line above a list or a cell of a table means, if it is a label."""
    if len(words) > REACH:
        return None
    said = [one.word for one in words if one.word not in POINTERS | QUOTES | {NEW_LINE}]
    if "(" in said:
        said = said[: said.index("(")]
    word = constructions.label(said)
    while word is None and said:
        word = _label(said, grammar)
        last = said.pop()
        if last not in ASIDE | ITEM_NOUNS | ENDS | _CHOICE and not last.isdigit():
            break
    return word


def is_self(words: Sequence[Token]) -> bool:
    """Whether a cell means the item itself: ``this one``, ``celle-ci``."""
    said = [one.word for one in words if one.word not in POINTERS]
    return 0 < len(said) <= 3 and said[0] in SELF and ITEM not in said


def _is_same_and_closed(words: Sequence[Token]) -> bool:
    """Whether a line closes its item for another: ``It is the same crash as #3, closing here``."""
    said = [one.word for one in words]
    if not constructions.closes(said) or said.count(ITEM) != 1 or "?" in said:
        return False
    first = last = said.index(ITEM)
    while first and not _ends(words, first - 1):
        first -= 1
    while last < len(words) and not _ends(words, last):
        last += 1
    return constructions.is_same(said[first:last]) and not _is_denied(said[first:last])


def _ends(words: Sequence[Token], at: int) -> bool:
    """Whether a token ends a sentence. A period inside a word or before a colon does not."""
    if words[at].word not in ENDS or at + 1 == len(words):
        return words[at].word in ENDS
    following = words[at + 1]
    return following.word != ":" and (words[at].word != "." or words[at].end < following.begin)


def _asks(said: Sequence[str], rest: Sequence[str]) -> bool:
    """Whether the relation is in question. Not so in ``Part of #3, can somebody set the parent?``."""
    if (said and said[0] in QUESTIONS) or "," not in rest:
        return True
    asked = rest[rest.index(",") + 1 :]
    return len(asked) < 5 or asked[0] in TAGS


def _phrase(said: Sequence[str], grammar: Grammar) -> _Phrase | None:
    """The phrase that connects ``said`` with the items after it."""
    end = len(said)
    while True:
        found = _ending(said, end, grammar)
        if found is not None:
            return found
        if tuple(said[max(0, end - 2) : end]) in _ONE_OF:
            end -= 1
        elif not end or said[end - 1] not in FILLERS:
            return _over_noun(said) or _over_colon(said, grammar) or _misspelt(said)
        end -= 1


def _ending(said: Sequence[str], end: int, grammar: Grammar) -> _Phrase | None:
    """The longest phrase that ends at ``end``. A label must be followed by a sign, or begin the sentence."""
    pointed = not POINTERS.isdisjoint(said[end:])
    for begin in range(max(0, end - LONGEST), end):
        phrase = " ".join(said[begin:end])
        word = _known(phrase, grammar)
        if word is None and (pointed or begin == 0):
            word = LABELS.get(phrase)
        if word is None and pointed and begin == 0:
            word = grammar.words.get(phrase)
        if word is not None:
            return _Phrase(begin, end, word)
    return None


def _known(phrase: str, grammar: Grammar) -> RelationWord | None:
    """What a phrase means; the policy's words come first. "Fixed #3" is about the past, except in a pull request."""
    own = grammar.words.get(phrase)
    if own is not None and (own.relation is not Relation.CLOSES or phrase not in default_words()):
        return own
    return PHRASES.get(phrase)


def _over_noun(said: Sequence[str]) -> _Phrase | None:
    """The phrase before the thing that the items are about: ``needs the new buckets from #3``."""
    if not said or said[-1] in NO_NOUN or not TALK.isdisjoint(said[-3:]):
        return None
    for end in range(len(said) - 2, max(0, len(said) - 10), -1):
        if said[end] in NOT:
            return None
        if said[end] not in ARTICLES and said[end - 1] not in ("du", "des", "d", "au", "aux"):
            continue
        for begin in range(max(0, end - LONGEST), end):
            word = PHRASES.get(" ".join(said[begin:end]))
            if word and word.relation not in (Relation.CLOSES, Relation.DUPLICATES):
                return _Phrase(begin, end, word)
    return None


def _over_colon(said: Sequence[str], grammar: Grammar) -> _Phrase | None:
    """A label of several words: ``Known duplicates of this issue: #3``."""
    if not said or said[-1] not in POINTERS:
        return None
    begin = len(said) - 1 - len(_clause(said[:-1]))
    word = label([Token(one, 0, 0) for one in said[begin:-1]], grammar)
    return _Phrase(begin, len(said) - 1, word) if word is not None else None


def _misspelt(said: Sequence[str]) -> _Phrase | None:
    """A label with one wrong, missing, added or swapped letter: ``bloked by #3``."""
    end = len(said)
    while end and said[end - 1] in POINTERS:
        end -= 1
    begin = end - len(_clause(said[:end]))
    written = " ".join(said[begin:end])
    word = meant(written) if 2 <= end - begin <= 4 else None
    return _Phrase(begin, end, word) if word is not None else None


def _is_stated(said: Sequence[str], rest: Sequence[str], phrase: _Phrase, *, told: bool) -> bool:
    """Whether ``phrase`` is said of the item itself, and is true now."""
    clause = _clause(said[: phrase.begin])
    other = constructions.is_of_another(said[: phrase.begin - len(clause)], clause)
    if other or _is_denied(clause) or constructions.is_over(rest):
        return False
    if said[phrase.begin : phrase.end] == ["use"] and {"please"}.issuperset(clause):
        return False  # "Use #3 for questions"
    if phrase.word == _PARTS and said[phrase.end : phrase.end + 1] == [":"]:
        return True  # "Every chapter has its own sub-issue: #3, #4"
    if clause[:1] == ["it"] and ITEM in said and not told:
        return False  # "For whoever takes #3: it needs #4"
    if clause:
        return _is_this(clause) or (
            phrase.word.relation in _DATA and ITEM not in clause and "you" not in clause
        )
    if ITEM in said and not told:
        return False  # "#3 is late, blocked by #4": it is said of #3
    pointed = not POINTERS.isdisjoint(said[phrase.end :])
    if pointed or said[phrase.end - 1] in BEFORE:
        return True
    return not rest or rest[0] not in VERBS  # "Part of #7 was merged": the label is the subject


def _clause(said: Sequence[str]) -> Sequence[str]:
    """The words after the last comma, bracket or conjunction."""
    begin = len(said)
    while begin and said[begin - 1] not in SOFT_ENDS:
        begin -= 1
    return said[begin:]


def _is_this(clause: Sequence[str]) -> bool:
    """Whether the subject is ``this``, ``this pull request is``, ``we are still``, or words that name nothing."""
    if "that one" in " ".join(clause):
        return False
    subject = list(clause)
    while subject and subject[-1] in ASIDE:
        subject.pop()
    while subject and subject[0] in ASIDE:
        subject.pop(0)
    if not subject or ITEM in subject:
        return not subject
    short = len(subject) <= 4 and (subject[0] in THIS or "this" in subject)
    return short or subject[-1] in PRONOUNS or ITEM_NOUNS.issuperset(subject)


def _is_denied(clause: Sequence[str]) -> bool:
    if not (UNSURE | PAST | DENIED).isdisjoint(clause) or "peut etre" in " ".join(clause):
        return True
    return not NOT.isdisjoint(clause) and "que" not in clause  # "ne … que" is "only"


def _label(said: Sequence[str], grammar: Grammar) -> RelationWord | None:
    """The relation that the last words of ``said`` state of this item."""
    for begin in range(max(0, len(said) - LONGEST), len(said)):
        phrase = " ".join(said[begin:])
        known = LABELS.get(phrase)
        word = _known(phrase, grammar) or known
        if word is not None:
            parts = word == _PARTS  # "We split it into these sub-tasks", "The work consists of"
            return word if parts or _is_this(said[:begin]) else None
    if len(said) > 1 and said[-1] in THIS:  # "Duplicates of this"
        for begin in range(max(0, len(said) - 1 - LONGEST), len(said) - 1):
            word = PHRASES.get(" ".join(said[begin:-1]))
            if word is not None:
                return RelationWord(word.relation, not word.inverse)
    return None
