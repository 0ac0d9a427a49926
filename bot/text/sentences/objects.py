"""The phrase before the items of a sentence, and whether they are its direct object."""

import re
from collections.abc import Sequence

from bot.frozen import dataclass
from bot.text.phrases import LABELS, LONGEST, NEEDS, PHRASES
from bot.text.relations import Grammar, RelationWord, default_words
from bot.text.sentences.labels import known, label_of
from bot.text.sentences.misspelled import meant
from bot.text.sentences.subjects import clause_of
from bot.text.sentences.tokens import ITEM
from bot.text.sentences.word_lists import (
    ARTICLES,
    COMMON,
    ENDINGS,
    FILLERS,
    ITEM_KINDS,
    NO_NOUN,
    NOT,
    PIECES,
    POINTERS,
    PREPOSITIONS,
    SOFT_ENDS,
    TALK,
    VERBS,
    words,
)
from bot.vocabulary import Relation

_LONGEST_NOUN = 9
_ONE_OF = frozenset(("one of", "un de", "une de", "un des", "une des"))
_STRUCK = frozenset(("on ,", "on and", "by ,", "by and"))
"""What is left of ``depends on ~~#3~~, #4``."""
_FIRST = frozenset(phrase.partition(" ")[0] for phrase in (*PHRASES, *LABELS, *default_words()))
_LAST = frozenset(phrase.rpartition(" ")[2] for phrase in (*PHRASES, *LABELS, *default_words()))
"""The last words of phrases."""
_LEADS = _LAST | FILLERS | SOFT_ENDS | {")"}
"""Without one of these near the items, no phrase is about them."""
_NEEDS_NO_NOUN = (Relation.CLOSES, Relation.DUPLICATES, Relation.RELATES)
_NO_NOUN_BEHIND = COMMON | VERBS | SOFT_ENDS | words("branch branche fix work until being landing")
_ABOUT_AN_ITEM = TALK | words("review discussion thread")
"""To be part of ``the #3 review`` is not to be part of the item."""
_PARTLY = words("partly partially partiellement part partie")
_LATER = re.compile(r"later|in (?:an? |the )?(?:follow|later|next|another|separate|future)")
_ALMOST = words("partly partially mostly almost nearly half presque")


@dataclass(frozen=True, slots=True)
class Phrase:
    """``words[begin:end]`` mean ``word``.

    ``direct``: no other noun is between them and the items. ``described``: only a name is, as in ``the parser PR #3``.
    """

    begin: int
    end: int
    word: RelationWord
    direct: bool = True
    described: bool = False


def phrase_before(before: Sequence[str], grammar: Grammar) -> Phrase | None:
    """The phrase that connects ``before`` with the items after it."""
    end = len(before)
    far = end > _LONGEST_NOUN and _LEADS.isdisjoint(before[-_LONGEST_NOUN - 1 :])
    if far and grammar.words is default_words():
        return None
    if (
        before[-1:] == [")"] and "(" in before[-5:] and ITEM not in before[-5:]
    ):  # "on top of (the new) #3"
        end -= before[::-1].index("(") + 1
    while (found := _ending(before, end, grammar)) is None:
        if " ".join(before[max(0, end - 2) : end]) in _ONE_OF:
            end -= 2
        elif end and (
            before[end - 1] in FILLERS or " ".join(before[max(0, end - 2) : end]) in _STRUCK
        ):
            end -= 1
        else:
            return _over_colon(before, grammar) or _misspelt(before) or _over_noun(before)
    if before[found.begin : found.end] == ["blocked"] and not ITEM_KINDS.isdisjoint(
        before[end : end + 1]
    ):
        return Phrase(found.begin, end, RelationWord(NEEDS.relation, inverse=True), direct=False)
    return found


def is_whole(before: Sequence[str], rest: Sequence[str], phrase: Phrase) -> bool:
    """Whether the whole items are meant, unlike in ``#3 task 2``, ``the #3 checkout`` or ``#3 only partly``."""
    if len(rest) > 1 and rest[0] in PIECES and rest[1].isdigit():
        return False
    if phrase.word.relation is Relation.CLOSES and _is_unfinished(before[: phrase.begin], rest):
        return False
    if phrase.word.relation is Relation.PART_OF and not _ABOUT_AN_ITEM.isdisjoint(rest[:1]):
        return False
    qualifies = bool(rest) and rest[0].isalpha() and rest[0] not in _NO_NOUN_BEHIND
    return not (qualifies and before[-1] in ARTICLES)


def _is_unfinished(before: Sequence[str], rest: Sequence[str]) -> bool:
    """``almost fixes #3``, ``fixes #3 in part``, ``fixes #3 in a follow-up``, ``TODO: fixes #3``."""
    partly = not (
        _PARTLY.isdisjoint(clause_of(rest[3::-1])) and _ALMOST.isdisjoint(clause_of(before))
    )
    remark = rest[1:5] if rest and rest[0] == "(" else ()
    partly |= not (_PARTLY | {"half"}).isdisjoint(remark)
    return partly or "todo" in before or _LATER.match(" ".join(rest[:4])) is not None


def _ending(before: Sequence[str], end: int, grammar: Grammar) -> Phrase | None:
    """The longest phrase that ends at ``end``. A label must be followed by a sign, or begin the sentence."""
    usual = grammar.words is default_words()
    if not end or (usual and before[end - 1] not in _LAST):
        return None
    pointed = not POINTERS.isdisjoint(before[end:])
    for begin in range(max(0, end - LONGEST), end):
        if usual and before[begin] not in _FIRST:
            continue
        phrase = " ".join(before[begin:end])
        word = known(phrase, grammar)
        if word is None and (pointed or begin == 0):
            word = LABELS.get(phrase)
        if word is None and pointed and begin == 0:
            word = grammar.words.get(phrase)
        if word is not None:
            return Phrase(begin, end, word)
    return None


def _over_noun(before: Sequence[str]) -> Phrase | None:
    """The phrase before the thing that the items are about: ``needs the new buckets from #3``."""
    if _LAST.isdisjoint(before[-_LONGEST_NOUN - 1 : -1]):
        return None
    if before[-1] in NO_NOUN or not TALK.isdisjoint(before[-3:]):
        return None
    for end in range(len(before) - 1, max(0, len(before) - _LONGEST_NOUN - 1), -1):
        if before[end] in NOT or before[end] in (ITEM, "to", "merged", "see", "voir", "cf"):
            return None
        if before[end - 1] not in _LAST:
            continue
        for begin in range(max(0, end - LONGEST), end):
            phrase = " ".join(before[begin:end])
            word = PHRASES.get(phrase)
            if word and word.relation not in _NEEDS_NO_NOUN:
                if word == NEEDS and _is_its_end(before[end:]):
                    return Phrase(begin, end, word)
                if _is_name(before[end:]):
                    return Phrase(begin, end, word, described=True)
                articled = before[end] in ARTICLES or before[end - 1] in (
                    "du",
                    "des",
                    "d",
                    "au",
                    "aux",
                )
                if articled or phrase in default_words() or (word == NEEDS and not begin):
                    return Phrase(begin, end, word, direct=False)
    return None


def _is_its_end(noun: Sequence[str]) -> bool:
    """``the merge of #3``, ``la livraison de #3``, ``the fix #3``."""
    if len(noun) == 2:
        return noun[0] in ARTICLES and noun[1] == "fix"
    return len(noun) == 3 and noun[0] in ARTICLES and noun[1] in ENDINGS and noun[2] in ("of", "de")


def _is_name(noun: Sequence[str]) -> bool:
    """Whether the words only call the item by a name: ``the parser PR #3``, ``the tooling epic (#1)``."""
    name = noun[:-1] if noun[-1] in ("(", ":", ",") else noun
    plain = all(
        word.isalnum() and word not in PREPOSITIONS and word not in NO_NOUN for word in name
    )
    return 0 < len(name) <= 4 and plain and name[-1] in ITEM_KINDS


def _over_colon(before: Sequence[str], grammar: Grammar) -> Phrase | None:
    """A label of several words: ``Known duplicates of this issue: #3``."""
    if not before or before[-1] not in POINTERS:
        return None
    begin = len(before) - 1 - len(clause_of(before[:-1]))
    word = label_of(before[begin:-1], grammar)
    return Phrase(begin, len(before) - 1, word) if word is not None else None


def _misspelt(before: Sequence[str]) -> Phrase | None:
    """A label with one wrong, missing, added or swapped letter: ``bloked by #3``."""
    end = len(before)
    while end and before[end - 1] in POINTERS:
        end -= 1
    begin = end - len(clause_of(before[:end]))
    if not 2 <= end - begin <= 4 or ITEM in before[begin:]:
        return None
    word = meant(" ".join(before[begin:end]))
    return Phrase(begin, end, word) if word is not None else None
