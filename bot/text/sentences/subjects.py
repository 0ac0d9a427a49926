"""Finds the subject of a clause: the text's own item, another item, or something unclear."""

from collections.abc import Sequence
from enum import Enum

from bot.text.sentences.tokens import ITEM
from bot.text.sentences.word_lists import (
    ASIDE,
    DETAILS,
    ITEM_NOUNS,
    OPENERS,
    PREPOSITIONS,
    PRONOUNS,
    QUOTES,
    SELF,
    SOFT_ENDS,
    THIS,
)

_NOT_A_SUBJECT = PREPOSITIONS | {"than", "to", "que"}
"""Before "this", these words show that it is not the subject."""
_RELATIVE = frozenset(("which", "who", "qui"))


class Subject(Enum):
    NAMED = "named"
    """``this``, ``this pull request``, ``we``; or omitted at the start of a sentence or after one about this item."""
    LIKELY = "likely"
    """Omitted, or ``it``, after words about something else. That is enough only for phrases that always mean a link."""
    UNCLEAR = "unclear"


def clause_of(words: Sequence[str], ends: frozenset[str] = SOFT_ENDS) -> Sequence[str]:
    """The words after the last comma, bracket or conjunction."""
    if ends.isdisjoint(words):
        return words
    begin = len(words)
    while words[begin - 1] not in ends:
        begin -= 1
    return words[begin:]


def subject_of(preceding: Sequence[str], *, has_subject: bool = False) -> Subject:
    """``preceding``: the sentence up to its verb. ``has_subject``: it has already stated a relation of this item."""
    if not preceding:
        return Subject.NAMED
    clause = clause_of(preceding)
    earlier = preceding[: len(preceding) - len(clause)]
    if not is_this(clause) or (clause and earlier and _follows_a_quote(earlier, clause)):
        return Subject.UNCLEAR
    words = _bare(clause)
    borrowed = not words or words in (["it"], ["il"], ["elle"])
    if not words and not _RELATIVE.isdisjoint(clause):
        return Subject.LIKELY
    if not borrowed or (has_subject and ITEM in earlier) or _is_about_this(earlier):
        return Subject.NAMED
    return Subject.LIKELY


def is_this(clause: Sequence[str]) -> bool:
    """Whether the subject is ``this``, ``this pull request is``, ``we are still``, or words that name nothing."""
    if "that one" in " ".join(clause):
        return False
    subject = _bare(clause)
    if "that" in subject and subject[0] in ("i", "we"):  # "We agreed that this ticket"
        subject = _bare(subject[subject.index("that") :])
    if not subject or ITEM in subject:
        return not subject
    if subject[-1] in PRONOUNS or ITEM_NOUNS.issuperset(subject):
        return True
    short = len(subject) <= 4 and (subject[0] in THIS or "this" in subject)
    return short and DETAILS.isdisjoint(subject)


def _bare(clause: Sequence[str]) -> list[str]:
    kept = [nth for nth, word in enumerate(clause) if word not in ASIDE and (nth or word != "to")]
    return list(clause[kept[0] : kept[-1] + 1]) if kept else []


def _follows_a_quote(earlier: Sequence[str], clause: Sequence[str]) -> bool:
    """Whether quoted words are the subject: ``"no changes" is not true until #3``."""
    return earlier[-1] in QUOTES and clause[0] in ("is", "are", "est", "sont")


def _is_about_this(earlier: Sequence[str]) -> bool:
    """Whether the clauses before say nothing, or speak of this item."""
    words = [word for word in earlier if word not in SOFT_ENDS and len(word) > 1]
    if all(word in ASIDE or word in OPENERS for word in words):
        return ";" not in earlier
    return earlier[-1] == ":" or any(
        word in SELF
        and DETAILS.isdisjoint(words[nth + 1 : nth + 2])
        and _NOT_A_SUBJECT.isdisjoint(words[nth - 1 : nth])
        for nth, word in enumerate(words)
    )
