"""Decides whether a sentence about a parent or about parts speaks of the text's own item.

Such a link moves an issue on GitHub, so only the subjects that are listed here count, and any other makes a guess.
Patterns are matched against folded words, each with a blank after it.
"""

import re
from collections.abc import Iterator, Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.sentences.subjects import extract_last_clause
from bot.text.sentences.word_lists import (
    CLAUSE_ENDS,
    DETAIL_NOUNS,
    INSIGNIFICANT_WORDS,
    ITEM_NOUNS,
    NEGATIONS,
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
_ASIDE = r"(?:all of|for now|note that|as (?:discussed|agreed|planned|said)|comme (?:convenu|discute|prevu)) "
_LEAD_IN = rf"(?:@ \w+ )*(?:{_OPINION}|(?:yesterday|today) s \w+ )?(?:{_FILLER}|{_ASIDE})*"
"""The pattern for what may precede a subject. After other words, "this" is an object: ``testing this``, ``the
rest of this``.
"""
_NON_NAME_WORDS = (
    DETAIL_NOUNS | PREPOSITIONS | NOUN_PHRASE_BREAKERS | make_word_set("other autre qui qu means shows says")
)
_THIS_ITEM = (
    rf"(?:(?:this|ce|cet|cette|ceci|celui|celle) (?:(?!{_match_any(_NON_NAME_WORDS)})\w+ ){{0,3}}"
    r"|(?:these|ces) (?:changes|changements|modifications) "
    rf"|(?:the|le|la) (?:presente? )?(?:(?!\w+s ){_match_any(ITEM_NOUNS)})+)"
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
_FINITE_VERBS = make_word_set(
    "is are isn aren was were will would can could should has have needs comes remains landed shipped went came "
    "est sont sera seront fera viendra"
)
FINITE_VERBS_OF_PARENT_PHRASES = make_word_set("is are falls belongs est sont fait font appartient")
"""The verbs in phrases such as ``falls under``. Unlike a bare ``part of``, they need a subject."""
_OTHER_WORK = compile_lazily(
    r"\b(?:remainder|remaining work|else|the follow ?ups?|follow ?ups? (?:work|:)|future work|out of scope"
    r'|later(?! ["”»])|(?:leaves?|leaving|left) out|le reste|la suite|hors (?:sujet|perimetre)|plus tard) '
    # Within a clause, these words often only describe a thing: "add the REST endpoint", "show remaining credit".
    rf"|(?:^|{_match_any(CLAUSE_ENDS)})(?:the rest|(?:the )?remaining) "
    rf"|\bthe rest (?:(?!\w)|{_match_any(PREPOSITIONS | NOUN_PHRASE_BREAKERS | _FINITE_VERBS)})"
    r"|^the (?:next|last|first|second|third|following) (?:one|is|are) "
    r"|^(?:no|pas de) (?:\w+ )+(?:yet|here|ici) "
)
_AWAITED_WORK = compile_lazily(
    r"\b(?:depends on|blocked by|waits for|needs|requires|depend d[eu]|bloquee? par|necessite) \w"
)
"""Matches the start of work that this item waits for. A remark after it may be about that work."""
_SUBORDINATE_CLAUSE = compile_lazily(
    rf"(?<=\w )(?:(?:when|where|while|quand|lorsque?) (?:\w+ )*?|(?:that|which|qui) ){_match_any(_FINITE_VERBS)}"
)
"""Matches a subordinate clause up to its verb, as in ``fix crash when the list is``."""
_CONJUNCTIONS = make_word_set("and but so because since mais et donc car")
_SIGNS_FOR_IS = make_word_set(": → =")
"""The signs that stand for "is" after a subject, as in ``Caching: part of #1``."""
_LABELS_OF_REMARKS = make_word_set(
    "note notes context background why motivation summary description scope ps edit update fyi ref refs reference "
    "references related link links issue issues epic parent plan tracking remarque contexte lien liens"
)
"""The labels that introduce a remark about the text's own item, and so are no subject."""


def is_own_item_the_subject(
    preceding: Sequence[str],
    previous_sentence: Sequence[str] = (),
    rest: Sequence[str] = (),
    phrase: Sequence[str] = (),
) -> bool:
    """Return whether the text's own item is the subject of the verb that follows the words ``preceding``.

    "It", or a subject that is left out, means the same as the subject before it. ``phrase`` begins with that
    verb, and ``rest`` follows the items.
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
    if not _SIGNS_FOR_IS.isdisjoint(earlier[-1:]):
        label = extract_last_clause(earlier[:-1])
        return (bool(label) and _LABELS_OF_REMARKS.issuperset(label)) or _is_about_own_item(earlier)
    # In "caching takes long and falls under #1" and in "caching (part of #1) is late", a subject came earlier.
    has_earlier_subject = not (_CONJUNCTIONS.isdisjoint(earlier[-1:]) and _FINITE_VERBS.isdisjoint(rest[1:2]))
    has_finite_verb = not FINITE_VERBS_OF_PARENT_PHRASES.isdisjoint((*clause, *phrase[:1]))
    if has_earlier_subject or (has_finite_verb and _ends_with_insertion(earlier)):
        return _is_about_own_item(earlier)
    return may_describe_own_item(earlier)


def _ends_with_insertion(words: Sequence[str]) -> bool:
    """Return whether ``words`` may end with a remark between a subject and its verb, as in ``caching, I think,``."""
    if not words or words[-1] in ("(", "["):
        return False
    return words[-1] not in (",", "-", "–", "—") or not CLAUSE_ENDS.isdisjoint(words[:-1])


def may_describe_own_item(words: Sequence[str]) -> bool:
    """Return whether ``words`` speak of the text's own item, or have no subject, like a title or an order."""
    text = _join_words(words)
    if _OTHER_WORK.search(text) or _AWAITED_WORK.search(text):
        return False
    return _is_about_own_item(words) or not _has_main_verb(words)


def _has_main_verb(words: Sequence[str]) -> bool:
    """Return whether ``words`` have a finite verb outside of subordinate clauses."""
    return not _FINITE_VERBS.isdisjoint(_SUBORDINATE_CLAUSE.sub("", _join_words(words)).split())


def _does_pronoun_mean_own_item(earlier: Sequence[str], previous_sentence: Sequence[str]) -> bool:
    """Return whether an "it" after the ``earlier`` clauses of its sentence means the text's own item."""
    begins_sentence = _NO_SUBJECT.fullmatch(_join_words([word for word in earlier if word not in _CONJUNCTIONS]))
    if not NEGATIONS.isdisjoint(previous_sentence if begins_sentence else earlier):
        return False  # "Let's not add caching here. It is part of #1"
    if not begins_sentence:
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
