"""Finds the relation that a few words state as a label: in a heading, a line above a list, or a cell of a table."""

from collections.abc import Sequence

from bot.basics.vocabulary import Relation
from bot.text.phrases import MAX_PHRASE_WORDS, MEANS_CONTAINS, MEANS_PART_OF, RELATION_LABELS, RELATION_PHRASES
from bot.text.relations import DirectedRelation, GrammarSettings, get_default_relation_words
from bot.text.sentences import sentence_patterns
from bot.text.sentences.parent_subjects import is_own_item_the_subject
from bot.text.sentences.subjects import has_own_item_as_subject
from bot.text.sentences.tokens import ITEM, NEW_LINE, Token
from bot.text.sentences.word_lists import (
    DEMONSTRATIVES,
    INSIGNIFICANT_WORDS,
    ITEM_KINDS,
    ITEM_NOUNS,
    LABEL_SEPARATORS,
    NEGATIONS,
    OWN_ITEM_WORDS,
    QUOTES,
    SENTENCE_ENDS,
    make_word_set,
)

MAX_LABEL_WORDS = 40
_IGNORED_PUNCTUATION = LABEL_SEPARATORS | QUOTES | {NEW_LINE}
_IGNORED_TRAILING_WORDS = (
    INSIGNIFICANT_WORDS
    | ITEM_NOUNS
    | SENTENCE_ENDS
    | make_word_set("prs one either least l de des ces suivants suivantes")
) - {"that"}
"""Words at the end of a label that do not change its meaning, as in ``Depends on one of these issues``."""


def parse_relation_from_label_tokens(line: Sequence[Token], grammar: GrammarSettings) -> DirectedRelation | None:
    """Return the relation that the tokens of ``line`` state as a label, or None if they state none or are too many."""
    return (
        parse_relation_from_label_words([token.word for token in line], grammar)
        if len(line) <= MAX_LABEL_WORDS
        else None
    )


def parse_relation_from_label_words(line: Sequence[str], grammar: GrammarSettings) -> DirectedRelation | None:
    """Return the relation that the words of ``line`` state as a label, or None."""
    plain = [word for word in line if word not in _IGNORED_PUNCTUATION]
    if "(" in plain:
        plain = plain[: plain.index("(")]
    if plain[:1] == ["blocked"] and not ITEM_KINDS.isdisjoint(plain[1:2]):
        return None  # "Blocked issues" may wait for this one
    word = sentence_patterns.match_relation_in_list_introduction(plain)
    while word is None and plain:
        word = _match_relation_phrase_at_end(plain, grammar)
        last = plain.pop()
        if last not in _IGNORED_TRAILING_WORDS and not last.isdigit():
            break
    return word


def look_up_relation_of_phrase(phrase: str, grammar: GrammarSettings) -> DirectedRelation | None:
    """Return the relation that ``phrase`` means, or None. The policy's words take precedence over the built-in phrases.

    The default words for closing do not take precedence, since "Fixed #3" is about the past, except in a pull
    request.
    """
    policy_word = grammar.words.get(phrase)
    if policy_word is not None and (
        policy_word.relation is not Relation.CLOSES or phrase not in get_default_relation_words()
    ):
        return policy_word
    return RELATION_PHRASES.get(phrase)


def refers_to_own_item(line: Sequence[Token]) -> bool:
    """Return whether the tokens of a cell mean the text's own item, as ``this one`` and ``celle-ci`` do."""
    plain = [token.word for token in line if token.word not in LABEL_SEPARATORS]
    return 0 < len(plain) <= 3 and plain[0] in DEMONSTRATIVES and ITEM not in plain


def _match_relation_phrase_at_end(words: Sequence[str], grammar: GrammarSettings) -> DirectedRelation | None:
    """Return the relation that the last words of ``words`` state for the text's own item, or None."""
    for begin in range(max(0, len(words) - MAX_PHRASE_WORDS), len(words)):
        phrase = " ".join(words[begin:])
        word = look_up_relation_of_phrase(phrase, grammar) or RELATION_LABELS.get(phrase)
        if word is not None:
            if word == MEANS_PART_OF and phrase in RELATION_PHRASES and not is_own_item_the_subject(words[:begin]):
                return None
            parts = word == MEANS_CONTAINS  # "We split it into these sub-tasks", "The work consists of"
            return word if parts or has_own_item_as_subject(words[:begin]) else None
    if len(words) > 1 and words[-1] in OWN_ITEM_WORDS and NEGATIONS.isdisjoint(words):  # "Duplicates of this"
        for begin in range(max(0, len(words) - 1 - MAX_PHRASE_WORDS), len(words) - 1):
            word = RELATION_PHRASES.get(" ".join(words[begin:-1]))
            if word is not None:
                return DirectedRelation(word.relation, not word.inverse)
    return None
