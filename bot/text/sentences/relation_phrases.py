"""Finds the relation phrase before the items of a sentence, and decides whether the items are its direct object."""

from collections.abc import Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import Relation
from bot.text.lazy_pattern import compile_lazily
from bot.text.phrases import MAX_PHRASE_WORDS, MEANS_DEPENDS_ON, RELATION_LABELS, RELATION_PHRASES
from bot.text.relations import DirectedRelation, GrammarSettings, get_default_relation_words
from bot.text.sentences.labels import look_up_relation_of_phrase, parse_relation_from_label_words
from bot.text.sentences.misspelled import match_misspelled_phrase
from bot.text.sentences.subjects import extract_last_clause
from bot.text.sentences.tokens import ITEM
from bot.text.sentences.word_lists import (
    ARTICLES,
    CLAUSE_ENDS,
    COMMENT_NOUNS,
    COMMON_WORDS,
    COMPLETION_NOUNS,
    FILLERS,
    ITEM_KINDS,
    LABEL_SEPARATORS,
    NEGATIONS,
    NOUN_PHRASE_BREAKERS,
    PIECE_NOUNS,
    PREPOSITIONS,
    VERBS,
    make_word_set,
)

_MAX_NOUN_PHRASE_WORDS = 9
_ONE_OF_PHRASES = frozenset(("one of", "un de", "une de", "un des", "une des"))
_STRIKETHROUGH_LEFTOVERS = frozenset(("on ,", "on and", "by ,", "by and"))
"""The pairs of words that remain when the first item is struck through, as in ``depends on ~~#3~~, #4``."""
_PHRASE_FIRST_WORDS = frozenset(
    phrase.partition(" ")[0] for phrase in (*RELATION_PHRASES, *RELATION_LABELS, *get_default_relation_words())
)
_PHRASE_LAST_WORDS = frozenset(
    phrase.rpartition(" ")[2] for phrase in (*RELATION_PHRASES, *RELATION_LABELS, *get_default_relation_words())
)
"""The last word of each built-in relation phrase."""
_PHRASE_HINT_WORDS = _PHRASE_LAST_WORDS | FILLERS | CLAUSE_ENDS | {")"}
"""Words for a quick test: unless one of them is near the items, no built-in phrase refers to the items."""
_DIRECT_OBJECT_RELATIONS = (Relation.CLOSES, Relation.DUPLICATES, Relation.RELATES)
"""The relations that count only if no noun stands between their phrase and the items."""
_HARMLESS_WORDS_AFTER_ITEM = (
    COMMON_WORDS | VERBS | CLAUSE_ENDS | make_word_set("branch branche fix work until being landing")
)
"""Words that may follow ``the #3`` without making it mean something else, as ``checkout`` does in ``the #3
checkout``.
"""
_DISCUSSION_NOUNS = COMMENT_NOUNS | make_word_set("review discussion thread")
"""Nouns for the talk about an item. To be part of ``the #3 review`` is not to be part of the item."""
_PARTLY_WORDS = make_word_set("partly partially partiellement part partie")
_LATER = compile_lazily(r"later|in (?:an? |the )?(?:follow|later|next|another|separate|future)")
_ALMOST_WORDS = make_word_set("partly partially mostly almost nearly half presque")


class RelationPhraseMatch(Record):
    """A relation phrase that was found in a sentence: the words at ``[begin:end]`` mean the relation ``word``."""

    begin: int
    end: int
    word: DirectedRelation
    direct: bool = True
    """Whether no other noun stands between the phrase and the items."""
    described: bool = False
    """Whether only a name for the item stands between the phrase and the items, as in ``the parser PR #3``."""


def find_phrase_before_items(before: Sequence[str], grammar: GrammarSettings) -> RelationPhraseMatch | None:
    """Return the relation phrase among the words ``before`` the items that refers to those items, or None."""
    end = len(before)
    lacks_nearby_hint = end > _MAX_NOUN_PHRASE_WORDS and _PHRASE_HINT_WORDS.isdisjoint(
        before[-_MAX_NOUN_PHRASE_WORDS - 1 :]
    )
    if lacks_nearby_hint and grammar.words is get_default_relation_words():
        return None
    if before[-1:] == [")"] and "(" in before[-5:] and ITEM not in before[-5:]:  # "on top of (the new) #3"
        end -= before[::-1].index("(") + 1
    while (phrase := _find_phrase_ending_at(before, end, grammar)) is None:
        if " ".join(before[max(0, end - 2) : end]) in _ONE_OF_PHRASES:
            end -= 2
        elif end and (
            before[end - 1] in FILLERS or " ".join(before[max(0, end - 2) : end]) in _STRIKETHROUGH_LEFTOVERS
        ):
            end -= 1
        else:
            return (
                _find_label_before_colon(before, grammar)
                or _find_misspelled_label(before)
                or _find_phrase_separated_from_items_by_noun(before)
            )
    if before[phrase.begin : phrase.end] == ["blocked"] and not ITEM_KINDS.isdisjoint(before[end : end + 1]):
        return RelationPhraseMatch(
            phrase.begin, end, DirectedRelation(MEANS_DEPENDS_ON.relation, inverse=True), direct=False
        )
    return phrase


def is_about_whole_items_not_parts(before: Sequence[str], rest: Sequence[str], phrase: RelationPhraseMatch) -> bool:
    """Return whether ``phrase`` is about the items as a whole, unlike in ``#3 task 2``, ``the #3 checkout``
    or ``#3 only partly``.
    """
    if len(rest) > 1 and rest[0] in PIECE_NOUNS and rest[1].isdigit():
        return False
    if phrase.word.relation is Relation.CLOSES and _is_partial_or_deferred_fix(before[: phrase.begin], rest):
        return False
    if phrase.word.relation is Relation.PART_OF and not _DISCUSSION_NOUNS.isdisjoint(rest[:1]):
        return False
    has_noun_after = bool(rest) and rest[0].isalpha() and rest[0] not in _HARMLESS_WORDS_AFTER_ITEM
    return not (has_noun_after and before[-1] in ARTICLES)


def _is_partial_or_deferred_fix(before: Sequence[str], rest: Sequence[str]) -> bool:
    """Return whether the words around a closing phrase say that the fix is incomplete or comes later.

    Examples are ``almost fixes #3``, ``fixes #3 in part``, ``fixes #3 in a follow-up`` and ``TODO: fixes
    #3``.
    """
    partly = not (
        _PARTLY_WORDS.isdisjoint(extract_last_clause(rest[3::-1]))
        and _ALMOST_WORDS.isdisjoint(extract_last_clause(before))
    )
    remark = rest[1:5] if rest and rest[0] == "(" else ()
    partly |= not (_PARTLY_WORDS | {"half"}).isdisjoint(remark)
    return partly or "todo" in before or _LATER.match(" ".join(rest[:4])) is not None


def _find_phrase_ending_at(before: Sequence[str], end: int, grammar: GrammarSettings) -> RelationPhraseMatch | None:
    """Return the longest relation phrase in ``before`` that ends at the index ``end``, or None.

    A label counts only if a sign such as a colon follows it, or if it begins the sentence.
    """
    uses_default_words = grammar.words is get_default_relation_words()
    if not end or (uses_default_words and before[end - 1] not in _PHRASE_LAST_WORDS):
        return None
    has_label_separator = not LABEL_SEPARATORS.isdisjoint(before[end:])
    for begin in range(max(0, end - MAX_PHRASE_WORDS), end):
        if uses_default_words and before[begin] not in _PHRASE_FIRST_WORDS:
            continue
        phrase = " ".join(before[begin:end])
        word = look_up_relation_of_phrase(phrase, grammar)
        if word is None and (has_label_separator or begin == 0):
            word = RELATION_LABELS.get(phrase)
        if word is None and has_label_separator and begin == 0:
            word = grammar.words.get(phrase)
        if word is not None:
            return RelationPhraseMatch(begin, end, word)
    return None


def _find_phrase_separated_from_items_by_noun(before: Sequence[str]) -> RelationPhraseMatch | None:
    """Return the relation phrase that a noun separates from the items, as in ``needs the new buckets from
    #3``, or None.
    """
    if _PHRASE_LAST_WORDS.isdisjoint(before[-_MAX_NOUN_PHRASE_WORDS - 1 : -1]):
        return None
    if before[-1] in NOUN_PHRASE_BREAKERS or not COMMENT_NOUNS.isdisjoint(before[-3:]):
        return None
    for end in range(len(before) - 1, max(0, len(before) - _MAX_NOUN_PHRASE_WORDS - 1), -1):
        if before[end] in NEGATIONS or before[end] in (ITEM, "to", "merged", "see", "voir", "cf"):
            return None
        if before[end - 1] not in _PHRASE_LAST_WORDS:
            continue
        for begin in range(max(0, end - MAX_PHRASE_WORDS), end):
            phrase = " ".join(before[begin:end])
            word = RELATION_PHRASES.get(phrase)
            if word and word.relation not in _DIRECT_OBJECT_RELATIONS:
                if word == MEANS_DEPENDS_ON and _is_noun_for_item_completion(before[end:]):
                    return RelationPhraseMatch(begin, end, word)
                if _is_noun_phrase_that_names_item(before[end:]):
                    return RelationPhraseMatch(begin, end, word, described=True)
                has_article = before[end] in ARTICLES or before[end - 1] in ("du", "des", "d", "au", "aux")
                if has_article or phrase in get_default_relation_words() or (word == MEANS_DEPENDS_ON and not begin):
                    return RelationPhraseMatch(begin, end, word, direct=False)
    return None


def _is_noun_for_item_completion(noun: Sequence[str]) -> bool:
    """Return whether the words of ``noun`` name the completion of the item, as in ``the merge of #3``, ``la
    livraison de #3`` or ``the fix #3``.
    """
    if len(noun) == 2:
        return noun[0] in ARTICLES and noun[1] == "fix"
    return len(noun) == 3 and noun[0] in ARTICLES and noun[1] in COMPLETION_NOUNS and noun[2] in ("of", "de")


def _is_noun_phrase_that_names_item(noun: Sequence[str]) -> bool:
    """Return whether the words of ``noun`` only give the item a name, as in ``the parser PR #3`` or ``the
    tooling epic (#1)``.
    """
    name = noun[:-1] if noun[-1] in ("(", ":", ",") else noun
    plain = all(word.isalnum() and word not in PREPOSITIONS and word not in NOUN_PHRASE_BREAKERS for word in name)
    return 0 < len(name) <= 4 and plain and name[-1] in ITEM_KINDS


def _find_label_before_colon(before: Sequence[str], grammar: GrammarSettings) -> RelationPhraseMatch | None:
    """Return the label of several words before a colon or similar sign, as in ``Known duplicates of this
    issue: #3``, or None.
    """
    if not before or before[-1] not in LABEL_SEPARATORS:
        return None
    begin = len(before) - 1 - len(extract_last_clause(before[:-1]))
    word = parse_relation_from_label_words(before[begin:-1], grammar)
    return RelationPhraseMatch(begin, len(before) - 1, word) if word is not None else None


def _find_misspelled_label(before: Sequence[str]) -> RelationPhraseMatch | None:
    """Return the label before the items that has one wrong, missing, added or swapped letter, as in ``bloked
    by #3``, or None.
    """
    end = len(before)
    while end and before[end - 1] in LABEL_SEPARATORS:
        end -= 1
    begin = end - len(extract_last_clause(before[:end]))
    if not 2 <= end - begin <= 4 or ITEM in before[begin:]:
        return None
    word = match_misspelled_phrase(" ".join(before[begin:end]))
    return RelationPhraseMatch(begin, end, word) if word is not None else None
