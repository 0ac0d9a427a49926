"""Decides whether a sentence about a parent or about parts speaks of the text's own item.

Such a link moves an issue on GitHub, so only the subjects that are listed here count, and any other makes a guess.
Patterns are matched against folded words, each with a blank after it.
"""

import re
from collections.abc import Iterator, Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.sentences.subjects import extract_last_clause
from bot.text.sentences.word_lists import (
    DETAIL_NOUNS,
    INSIGNIFICANT_WORDS,
    ITEM_NOUNS,
    NOUN_PHRASE_BREAKERS,
    PREPOSITIONS,
    SENTENCE_OPENERS,
    make_word_set,
)


def _match_any(words: frozenset[str]) -> str:
    return rf"(?:(?:{'|'.join(map(re.escape, sorted(words)))}) )"


_FILLERS = (INSIGNIFICANT_WORDS | SENTENCE_OPENERS | make_word_set("imo imho probably likely tout")) - make_word_set(
    "that which who qui these of for makes closing reste"
)
_FILLER = rf"(?:{_match_any(_FILLERS)}|[^\w\s] )"
_OPINION = r"(?:.* (?:that|que|qu|think|guess|believe|say|suppose) |(?:it )?(?:looks|seems|sounds|feels) (?:like )?)"
_LEAD_IN = rf"(?:@ \w+ )*(?:{_OPINION}|(?:yesterday|today) s \w+ )?(?:{_FILLER}|all of |for now |note that )*"
"""The pattern for what may precede a subject. After other words, "this" is an object: ``testing this``, ``the
rest of this``.
"""
_NON_NAME_WORDS = (
    DETAIL_NOUNS | PREPOSITIONS | NOUN_PHRASE_BREAKERS | make_word_set("other autre qui qu means shows says")
)
_THIS_ITEM = (
    rf"(?:(?:this|ce|cet|cette|ceci|celui|celle) (?:(?!{_match_any(_NON_NAME_WORDS)})\w+ ){{0,3}}"
    rf"|(?:the|le|la) (?:(?!\w+s ){_match_any(ITEM_NOUNS)})+)"
)
_WRITER = r"(?:i|we|je|j|on|nous) (?:have |ve |m |am |ai |avons |viens de )?"
_PRONOUN = r"(?:it|il|elle|cela|ca|c) "

_REST_OF_CLAUSE = rf"{_FILLER}*(?:(?:is|est) (?:the|an?|l[ea]|une?) \w+ )?"
_FILING_THIS_ITEM = rf"(?:{_WRITER})?\w+ this (?:one |{_match_any(ITEM_NOUNS)})?(?:as |(?:as )?an? )"
"""The pattern for ``made this a`` and ``adding this as``, where the writer is the subject."""

_NAMED_SUBJECT = compile_lazily(
    rf"{_LEAD_IN}(?:{_THIS_ITEM}{_REST_OF_CLAUSE}|{_WRITER}(?:{_FILLER}*|\w+ )|{_FILING_THIS_ITEM})"
)
_PRONOUN_SUBJECT = compile_lazily(rf"{_LEAD_IN}{_PRONOUN}{_REST_OF_CLAUSE}")
_WRITER_AS_SUBJECT = compile_lazily(_WRITER)
_NO_SUBJECT = compile_lazily(rf"{_FILLER}*")
_CLAUSE_ABOUT_OWN_ITEM = compile_lazily(rf"{_LEAD_IN}(?:{_THIS_ITEM}|{_WRITER}\w+ (?:this|it) )")
_OTHER_WORK = compile_lazily(
    r"\b(?:the rest|remainder|remaining|else|the follow ?ups?|follow ?ups? (?:work|:)|future work|later|out of scope"
    r"|(?:leaves?|leaving|left) out|le reste|la suite|hors (?:sujet|perimetre)|plus tard) "
    r"|^the (?:next|last|first|second|third|following) (?:one|is|are) "
)
_FINITE_VERBS = make_word_set(
    "is are will would can could should has have needs comes remains est sont sera seront fera viendra"
)
_CONJUNCTIONS = make_word_set("and but so because since mais et donc car")


def is_own_item_the_subject(
    preceding: Sequence[str], previous_sentence: Sequence[str] = (), rest: Sequence[str] = ()
) -> bool:
    """Return whether the text's own item is the subject of the verb that follows the words ``preceding``.

    "It", or a subject that is left out, means the same as the subject before it. ``rest`` follows the items.
    """
    clause = extract_last_clause(preceding)
    earlier = preceding[: len(preceding) - len(clause)]
    if _OTHER_WORK.search(_join_words(clause)):
        return False
    if _NAMED_SUBJECT.fullmatch(_join_words(clause)):
        return True
    if _PRONOUN_SUBJECT.fullmatch(_join_words(clause)):
        return _does_pronoun_mean_own_item(earlier, previous_sentence)
    if not _NO_SUBJECT.fullmatch(_join_words(clause)):
        return False
    # In "caching takes long and falls under #1" and in "caching (part of #1) is late", a subject came earlier.
    has_earlier_subject = not (_CONJUNCTIONS.isdisjoint(earlier[-1:]) and _FINITE_VERBS.isdisjoint(rest[1:2]))
    return _is_about_own_item(earlier) if has_earlier_subject else may_describe_own_item(earlier)


def may_describe_own_item(words: Sequence[str]) -> bool:
    """Return whether ``words`` speak of the text's own item, or have no subject, like a title or an order."""
    return _is_about_own_item(words) or (_FINITE_VERBS.isdisjoint(words) and not _OTHER_WORK.search(_join_words(words)))


def _does_pronoun_mean_own_item(earlier: Sequence[str], previous_sentence: Sequence[str]) -> bool:
    """Return whether an "it" after the ``earlier`` clauses of its sentence means the text's own item."""
    if not _NO_SUBJECT.fullmatch(_join_words([word for word in earlier if word not in _CONJUNCTIONS])):
        return _is_about_own_item(earlier)
    if _WRITER_AS_SUBJECT.match(_join_words(previous_sentence)):  # "I looked at the cache. It falls under #1"
        return _is_about_own_item(previous_sentence)
    return may_describe_own_item(previous_sentence)


def _is_about_own_item(words: Sequence[str]) -> bool:
    """Return whether ``words`` name no other work, and the last subject among them, if any, is the text's own item."""
    if _OTHER_WORK.search(_join_words(words)):
        return False
    is_empty = True
    for clause in _list_clauses_backwards(words):
        text = _join_words(clause)
        if _CLAUSE_ABOUT_OWN_ITEM.match(text):
            return True
        if not _FINITE_VERBS.isdisjoint(clause[1:]) and not _PRONOUN_SUBJECT.match(text):
            return False
        is_empty = is_empty and bool(_NO_SUBJECT.fullmatch(text) or _PRONOUN_SUBJECT.match(text))
    return is_empty


def _list_clauses_backwards(words: Sequence[str]) -> Iterator[Sequence[str]]:
    while words:
        clause = extract_last_clause(words)
        yield clause
        words = words[: max(0, len(words) - len(clause) - 1)]


def _join_words(words: Sequence[str]) -> str:
    return "".join(f"{word} " for word in words)
