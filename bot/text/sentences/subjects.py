"""Finds the subject of a clause: the text's own item, another item, or something unclear."""

from collections.abc import Sequence
from enum import Enum

from bot.text.sentences.tokens import ITEM
from bot.text.sentences.word_lists import (
    CLAUSE_ENDS,
    DEMONSTRATIVES,
    DETAIL_NOUNS,
    INSIGNIFICANT_WORDS,
    ITEM_NOUNS,
    OWN_ITEM_WORDS,
    PREPOSITIONS,
    PRONOUNS,
    QUOTES,
    SENTENCE_OPENERS,
)

_OBJECT_MARKERS = PREPOSITIONS | {"than", "to", "que"}
"""Words that show that a "this" right after them is not the subject."""
_RELATIVE_PRONOUNS = frozenset(("which", "who", "qui"))


class OwnItemSubjectCertainty(Enum):
    """How certain it is that the subject of a clause is the text's own item."""

    NAMED = "named"
    """The subject is the text's own item.

    It is ``this``, ``this pull request`` or ``we``, or it is omitted at the start of a sentence or after a
    clause about this item.
    """
    LIKELY = "likely"
    """The subject is omitted, or is ``it``, after words about something else. That is enough only for phrases
    that always mean a link.
    """
    UNCLEAR = "unclear"


def extract_last_clause(words: Sequence[str], ends: frozenset[str] = CLAUSE_ENDS) -> Sequence[str]:
    """Return the words after the last comma, bracket, conjunction or other word of ``ends``."""
    if ends.isdisjoint(words):
        return words
    begin = len(words)
    while words[begin - 1] not in ends:
        begin -= 1
    return words[begin:]


def rate_whether_subject_is_own_item(preceding: Sequence[str], *, has_subject: bool = False) -> OwnItemSubjectCertainty:
    """Return how certain it is that the text's own item is the subject of a sentence.

    ``preceding`` is the sentence up to its verb. ``has_subject`` says that the sentence has already stated a
    relation of this item.
    """
    if not preceding:
        return OwnItemSubjectCertainty.NAMED
    clause = extract_last_clause(preceding)
    earlier = preceding[: len(preceding) - len(clause)]
    if not has_own_item_as_subject(clause) or (clause and earlier and _has_quoted_subject(earlier, clause)):
        return OwnItemSubjectCertainty.UNCLEAR
    words = _strip_filler_words(clause)
    is_implied = not words or words in (["it"], ["il"], ["elle"])
    if not words and not _RELATIVE_PRONOUNS.isdisjoint(clause):
        return OwnItemSubjectCertainty.LIKELY
    if not is_implied or (has_subject and ITEM in earlier) or _is_about_own_item(earlier):
        return OwnItemSubjectCertainty.NAMED
    return OwnItemSubjectCertainty.LIKELY


def has_own_item_as_subject(clause: Sequence[str]) -> bool:
    """Return whether the subject of ``clause`` is the text's own item.

    That holds for ``this``, ``this pull request is`` and ``we are still``, and for words that name nothing.
    """
    if "that one" in " ".join(clause):
        return False
    subject = _strip_filler_words(clause)
    if "that" in subject and subject[0] in ("i", "we"):  # "We agreed that this ticket"
        subject = _strip_filler_words(subject[subject.index("that") :])
    if not subject or ITEM in subject:
        return not subject
    if subject[-1] in PRONOUNS or ITEM_NOUNS.issuperset(subject):
        return True
    short = len(subject) <= 4 and (subject[0] in OWN_ITEM_WORDS or "this" in subject)
    return short and DETAIL_NOUNS.isdisjoint(subject)


def _strip_filler_words(clause: Sequence[str]) -> list[str]:
    """Return ``clause`` without the words at its start and end that do not change its meaning."""
    significant_indexes = [
        index for index, word in enumerate(clause) if word not in INSIGNIFICANT_WORDS and (index or word != "to")
    ]
    return list(clause[significant_indexes[0] : significant_indexes[-1] + 1]) if significant_indexes else []


def _has_quoted_subject(earlier: Sequence[str], clause: Sequence[str]) -> bool:
    """Return whether quoted words are the subject of ``clause``, as in ``"no changes" is not true until #3``."""
    return earlier[-1] in QUOTES and clause[0] in ("is", "are", "est", "sont")


def _is_about_own_item(earlier: Sequence[str]) -> bool:
    """Return whether the ``earlier`` clauses of a sentence say nothing, or speak of the text's own item."""
    words = [word for word in earlier if word not in CLAUSE_ENDS and len(word) > 1]
    if all(word in INSIGNIFICANT_WORDS or word in SENTENCE_OPENERS for word in words):
        return ";" not in earlier
    return earlier[-1] == ":" or any(
        word in DEMONSTRATIVES
        and DETAIL_NOUNS.isdisjoint(words[index + 1 : index + 2])
        and _OBJECT_MARKERS.isdisjoint(words[index - 1 : index])
        for index, word in enumerate(words)
    )
