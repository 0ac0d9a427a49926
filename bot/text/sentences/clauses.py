"""Finds the relation that a sentence states between the text's own item and the items that it mentions.

The relation is a statement if the own item is the subject, named or implied, and the mentioned items are the
direct object, or the other way round. With another noun in between, or with an unclear subject, it is a
guess. Questions, conditions, negations, quoted or retracted words and the past tense state nothing. The
functions are pure and bounded: they read only nearby words.
"""

from collections.abc import Iterator, Sequence
from itertools import pairwise

from bot.basics.record import Record
from bot.basics.vocabulary import Relation
from bot.text.phrases import (
    AMBIGUOUS_PHRASES,
    CREDIT_PHRASES,
    MEANS_CLOSES,
    MEANS_CONTAINS,
    MEANS_DEPENDS_ON,
    RELATION_LABELS,
)
from bot.text.relations import DirectedRelation, GrammarSettings
from bot.text.sentences import sentence_patterns
from bot.text.sentences.parent_subjects import is_own_item_the_subject
from bot.text.sentences.parents import is_kinship_about_own_item, parse_parent_or_child_relation
from bot.text.sentences.relation_phrases import (
    RelationPhraseMatch,
    find_phrase_before_items,
    is_about_whole_items_not_parts,
)
from bot.text.sentences.subjects import OwnItemSubjectCertainty, extract_last_clause, rate_whether_subject_is_own_item
from bot.text.sentences.tokens import ITEM, ReferenceStyle, Token
from bot.text.sentences.word_lists import (
    ARTICLES,
    CONDITIONS,
    DEMONSTRATIVES,
    DENIAL_WORDS,
    FILLERS,
    HYPOTHETICAL_WORDS,
    LABEL_SEPARATORS,
    NEGATIONS,
    ORDERING_WORDS,
    PAST_TENSE_WORDS,
    QUESTION_OPENERS,
    RETRACTION_WORDS,
    SENTENCE_ENDS,
    TAG_QUESTION_OPENERS,
    UNTIL_WORDS,
    VERBS,
)

MAX_CONTEXT_WORDS = 40
"""The number of words that are read on either side of the items."""

_NON_ITEM_NAMINGS = (ReferenceStyle.LOOKALIKE, ReferenceStyle.ADDRESS)
"""The kinds of reference that are no real item. They count as ordinary nouns, unless a relation phrase refers
to them.
"""
_WHOLE_ITEM_NAMINGS = (ReferenceStyle.PLAIN, ReferenceStyle.WORDED)
_MEANS_DUPLICATES = DirectedRelation(Relation.DUPLICATES)
_DEPENDENCY_COMPLEMENTS = frozenset(("by", "of", "merged", "landed", "shipped", "fusionne", "fusionnee", "a"))
_CLOSING_VERBS = frozenset(("closes", "fixes", "resolves", "corrige", "ferme"))
_REBASE_WORDS = frozenset(("rebased", "rebasing"))
_PROPOSAL_WORDS = frozenset(("can", "should", "to"))
_WORDS_BEFORE_OBJECT = frozenset(
    (
        "to",
        "from",
        "of",
        "as",
        "for",
        "like",
        "after",
        "up",
        "followup",
        "follows",
        "continues",
        "extends",
        "replaces",
        "supersedes",
        "reverts",
        "de",
        "a",
        "comme",
    )
)
_WORDS_AFTER_SUBJECT = (VERBS - {"of", "by", "a"}) | {":", "which", "that", "qui"}
"""After an item, these words show that it is the subject of what follows."""
_UNSURE_PAST_OR_DENIED_WORDS = HYPOTHETICAL_WORDS | PAST_TENSE_WORDS | DENIAL_WORDS
_CLOSING_QUOTE = {'"': '"', "“": "”", "«": "»"}


class StatedRelation(Record):
    """The relation that a sentence or label states, or only suggests, for a list of items."""

    word: DirectedRelation
    begin: int
    """The position in the line at which the words that state the relation begin."""
    sure: bool = True
    """Whether the relation is a statement, and not only a guess."""


class _SentenceAroundItems(Record):
    """The words of a sentence before and after one token that stands for a list of items."""

    before: Sequence[str]
    rest: Sequence[str]
    """The words after the items."""
    naming: ReferenceStyle
    has_subject: bool
    """Whether a relation was found for the items that the line mentions before these."""
    continues: bool
    """Whether the sentence follows a semicolon."""
    previous: Sequence[str]
    """The words of the sentence before this one in the line."""


def find_stated_relations(words: Sequence[Token], grammar: GrammarSettings) -> Iterator[StatedRelation | None]:
    """Yield the relation that a line states for each of its lists of items, in order, or None for a list that
    is only mentioned.
    """
    spellings = [token.word for token in words]
    is_duplicate_closure = _closes_as_duplicate(words, spellings)
    quoted_indices = _find_indices_of_quoted_words(spellings)
    sentence_start = 0
    previous: Sequence[str] = ()
    has_subject = False
    sentence_ends = [
        index for index, word in enumerate(spellings) if word in SENTENCE_ENDS and _is_sentence_end(words, index)
    ]
    for sentence_end in [*sentence_ends, len(words)]:
        is_question = spellings[sentence_end : sentence_end + 1] == ["?"]
        continues = spellings[sentence_start - 1 : sentence_start] == [";"]
        item_indices = [index for index in range(sentence_start, sentence_end) if spellings[index] == ITEM]
        for item_index in item_indices:
            begin = max(sentence_start, item_index - MAX_CONTEXT_WORDS)
            before = spellings[begin:item_index]
            rest = spellings[item_index + 1 : min(sentence_end, item_index + MAX_CONTEXT_WORDS)]
            relation = None
            if not (is_question and _is_question_about_relation(before, rest)) and not (
                item_index in quoted_indices and item_index - 1 in quoted_indices
            ):
                sentence = _SentenceAroundItems(
                    before, rest, words[item_index].naming, has_subject, continues, previous
                )
                relation = _find_sentence_relation(sentence, words[begin : item_index + 1], grammar)
            if is_duplicate_closure and (relation is None or relation.word == _MEANS_DUPLICATES):
                relation = StatedRelation(_MEANS_DUPLICATES, relation.begin if relation else words[item_index].begin)
            if relation is None and words[item_index].naming in _NON_ITEM_NAMINGS:
                spellings[item_index] = "x"
            else:
                has_subject = relation is not None
            yield relation
        previous = spellings[max(sentence_start, sentence_end - MAX_CONTEXT_WORDS) : sentence_end]
        sentence_start = sentence_end + 1


def _find_sentence_relation(
    sentence: _SentenceAroundItems, words: Sequence[Token], grammar: GrammarSettings
) -> StatedRelation | None:
    """Return the relation that ``sentence`` states for its items, or None.

    ``words`` are the tokens before the items, followed by the token of the items.
    """
    before = sentence.before
    rest = sentence.rest
    if _is_conditional(before) or _is_statement_retracted(before):
        return None
    kinship = parse_parent_or_child_relation(before, rest) if sentence.naming in _WHOLE_ITEM_NAMINGS else None
    if kinship is not None and not sentence_patterns.says_relation_ended(rest):
        return StatedRelation(kinship, words[0].begin, is_kinship_about_own_item(before, sentence.previous))
    phrase = find_phrase_before_items(before, grammar)
    may_be_construction = sentence.naming not in _NON_ITEM_NAMINGS or not (
        ORDERING_WORDS.isdisjoint(before) and ORDERING_WORDS.isdisjoint(rest)
    )
    if may_be_construction and (phrase is None or not phrase.direct):
        meaning = sentence_patterns.match_relation_sentence_pattern(before, rest)
        if meaning is not None and (meaning.sure or phrase is None):
            is_certain = meaning.sure and sentence.naming is not ReferenceStyle.ADDRESS
            is_certain = is_certain and _has_subject_that_relation_needs(meaning.word, meaning.subject, sentence)
            return StatedRelation(meaning.word, words[-1].begin, is_certain)
    if phrase is None or not _is_phrase_current_and_about_own_item(sentence, phrase):
        return None
    subject = rate_whether_subject_is_own_item(before[: phrase.begin], has_subject=sentence.has_subject)
    if (
        subject is OwnItemSubjectCertainty.UNCLEAR
        and not phrase.direct
        and not _may_subject_refer_to_topic_of_own_item(before[: phrase.begin])
    ):
        return None
    return StatedRelation(phrase.word, words[phrase.begin].begin, _is_relation_certain(sentence, phrase, subject))


def _is_phrase_current_and_about_own_item(sentence: _SentenceAroundItems, phrase: RelationPhraseMatch) -> bool:
    """Return whether ``phrase`` is true at present, and may be about the text's own item."""
    before = sentence.before
    rest = sentence.rest
    clause = extract_last_clause(before[: phrase.begin])
    is_about_another_item = sentence_patterns.describes_previous_item(before[: phrase.begin - len(clause)], clause)
    if (
        is_about_another_item
        and phrase.word == MEANS_DEPENDS_ON
        and before[0] in _CLOSING_VERBS
        and before.count(ITEM) == 1
    ):
        is_about_another_item = False  # "Fixes #3 (blocked by #4)": this waits for what the issue waits for
    follows_object = (
        phrase.word in (MEANS_DEPENDS_ON, MEANS_CLOSES)
        and not clause
        and _is_last_item_a_grammatical_object(before[: phrase.begin])
    )
    if (
        (is_about_another_item and not follows_object)
        or _is_negated_past_or_unsure(clause)
        or sentence_patterns.says_relation_ended(rest)
    ):
        return False
    if before[phrase.begin : phrase.end] == ["use"] and {"please"}.issuperset(clause):
        return False  # "Use #3 for questions"
    if _introduces_sub_issues(before, phrase):
        return True
    if ITEM in before and not (sentence.has_subject or follows_object) and (not clause or clause[0] == "it"):
        return False  # "#3 is late, blocked by #4", "For whoever takes #3: it needs #4"
    if clause:
        return ITEM not in clause and "you" not in clause and "that one" not in " ".join(clause)
    if not LABEL_SEPARATORS.isdisjoint(before[phrase.end :]) or before[phrase.end - 1] in UNTIL_WORDS:
        return True
    if not rest or (phrase.word == MEANS_DEPENDS_ON and rest[0] in _DEPENDENCY_COMPLEMENTS):
        return True  # "Needs #7 merged"
    if phrase.word == MEANS_CLOSES and rest[0] == "by":
        return True  # "Fixes #7 by retrying"
    return rest[0] not in VERBS  # "Part of #7 was merged": the label is the subject


def _is_relation_certain(
    sentence: _SentenceAroundItems, phrase: RelationPhraseMatch, subject: OwnItemSubjectCertainty
) -> bool:
    """Return whether ``phrase`` clearly states its relation, so that it gives a statement and not a guess."""
    before = sentence.before
    rest = sentence.rest
    if (
        not phrase.direct
        or not is_about_whole_items_not_parts(before, rest, phrase)
        or _are_items_not_object_of_phrase(sentence, phrase)
    ):
        return False
    if _introduces_sub_issues(before, phrase):
        return True
    if not _has_subject_that_relation_needs(phrase.word, before[: phrase.begin], sentence):
        return False
    if list(before[: phrase.begin][-2:]) == [ITEM, "("] and before[0] not in _CLOSING_VERBS:
        return False  # "Follow-up of #3 (depends on #5)" may be said of either
    if not _REBASE_WORDS.isdisjoint(extract_last_clause(before)):
        return False  # it tells what was done, as often after the other was merged as before
    if before[: phrase.end] == ["as", "part", "of"] and DEMONSTRATIVES.isdisjoint(rest):
        return False  # "As part of #3, it turned out that"
    wording = " ".join(before[phrase.begin : phrase.end]).removesuffix(" this")
    if wording not in AMBIGUOUS_PHRASES:
        return subject is not OwnItemSubjectCertainty.UNCLEAR
    is_proposal = not _PROPOSAL_WORDS.isdisjoint(extract_last_clause(before[: phrase.begin]))
    if rest[:1] == ["by"] or (is_proposal and before[phrase.begin] not in ("wait", "done", "do")):
        return False  # "Based on #3 by Ada", "I'd like to see this based on #3"
    if sentence.continues and not phrase.begin and not sentence.has_subject:
        return False  # "Tighter warnings; solved by #3"
    namings = (ReferenceStyle.PLAIN,) if wording in CREDIT_PHRASES else _WHOLE_ITEM_NAMINGS
    return subject is OwnItemSubjectCertainty.NAMED and sentence.naming in namings and not phrase.described


def _has_subject_that_relation_needs(
    word: DirectedRelation, preceding: Sequence[str], sentence: _SentenceAroundItems
) -> bool:
    """Return whether ``word`` makes no parent, or is said of the text's own item by the words ``preceding`` it."""
    if word.relation is not Relation.PART_OF:
        return True
    if word.inverse:  # Only a plan has parts, so "it" can hardly be anything else.
        return is_own_item_the_subject(extract_last_clause(preceding))
    if sentence.has_subject and ITEM in preceding:  # In "Fixes #3 and is part of #1", the subject stays the same.
        return is_own_item_the_subject(preceding[len(preceding) - preceding[::-1].index(ITEM) :])
    phrase = sentence.before[len(preceding) :]
    return is_own_item_the_subject(preceding, sentence.previous, sentence.rest, phrase)


def _are_items_not_object_of_phrase(sentence: _SentenceAroundItems, phrase: RelationPhraseMatch) -> bool:
    """Return whether the items are not the object of ``phrase``, as in ``it is blocking (#3)`` or
    ``Sub-issues #3, #4: all closed``.
    """
    wording = sentence.before[phrase.begin : phrase.end]
    between = sentence.before[phrase.end :]
    if phrase.word == MEANS_CONTAINS and " ".join(wording) in RELATION_LABELS and wording[-1].endswith("s"):
        return bool(sentence.rest) and LABEL_SEPARATORS.isdisjoint(between)
    return wording[-1] in ("blocking", "bloquant", "gates") and between == ["("]


def _is_last_item_a_grammatical_object(preceding: Sequence[str]) -> bool:
    """Return whether the last item in ``preceding`` is a grammatical object, as in ``Split from #3,`` but not
    in ``The fix for #3 is late,``.
    """
    if ITEM not in preceding:
        return False
    item_index = len(preceding) - 1 - preceding[::-1].index(ITEM)
    before = [word for word in extract_last_clause(preceding[:item_index]) if word not in FILLERS]
    return not _WORDS_BEFORE_OBJECT.isdisjoint(before[-1:]) and _WORDS_AFTER_SUBJECT.isdisjoint(preceding[item_index:])


def _may_subject_refer_to_topic_of_own_item(before: Sequence[str]) -> bool:
    """Return whether the subject may be the thing that the text's own item is about, as in ``the export needs
    the parser from #3``.
    """
    clause = extract_last_clause(before)
    return 0 < len(clause) <= 3 and (clause[0] in ARTICLES or clause[0] in ("ces", "these"))


def _introduces_sub_issues(before: Sequence[str], phrase: RelationPhraseMatch) -> bool:
    """Return whether ``phrase`` introduces a list of parts with a colon, as in ``Every chapter has its own
    sub-issue: #3, #4``.
    """
    return phrase.word == MEANS_CONTAINS and before[phrase.end : phrase.end + 1] == [":"]


def _is_negated_past_or_unsure(clause: Sequence[str]) -> bool:
    """Return whether ``clause`` is negated, is about the past or expresses doubt."""
    if not _UNSURE_PAST_OR_DENIED_WORDS.isdisjoint(clause) or "peut etre" in " ".join(clause):
        return True
    return not NEGATIONS.isdisjoint(clause) and "que" not in clause  # "ne … que" is "only"


def _is_conditional(before: Sequence[str]) -> bool:
    """Return whether the sentence is conditional. What follows ``If you review this, note that`` is not."""
    if CONDITIONS.isdisjoint(before):
        return False
    return not CONDITIONS.isdisjoint(" ".join(before).rpartition(" note that ")[2].split())


def _is_statement_retracted(before: Sequence[str]) -> bool:
    """Return whether the words withdraw the statement, as in ``Removed: depends on #3`` or ``(was: blocked by #3)``."""
    return not RETRACTION_WORDS.isdisjoint(before) and any(
        word in RETRACTION_WORDS
        and sign in (":", "]", ")")
        and len(extract_last_clause(before[:index])) <= (1 if sign == ":" else 0)
        for index, (word, sign) in enumerate(pairwise(before))
    )


def _find_indices_of_quoted_words(spellings: Sequence[str]) -> set[int]:
    """Return the indices of the words that are between quotation marks."""
    indices = set[int]()
    if _CLOSING_QUOTE.keys().isdisjoint(spellings):
        return indices
    opening_index = 0
    closing_quote = ""
    for index, word in enumerate(spellings):
        if word == closing_quote:
            indices.update(range(opening_index + 1, index))
            closing_quote = ""
        elif not closing_quote and word in _CLOSING_QUOTE:
            opening_index = index
            closing_quote = _CLOSING_QUOTE[word]
    return indices


def _closes_as_duplicate(words: Sequence[Token], spellings: Sequence[str]) -> bool:
    """Return whether a line closes its own item as a duplicate, as in ``It is the same crash as #3, closing here``."""
    if (
        not sentence_patterns.has_word_that_announces_closing(spellings)
        or spellings.count(ITEM) != 1
        or "?" in spellings
    ):
        return False
    first = last = spellings.index(ITEM)
    while first and not _is_sentence_end(words, first - 1):
        first -= 1
    while last < len(words) and not _is_sentence_end(words, last):
        last += 1
    return sentence_patterns.claims_to_be_duplicate(spellings[first:last]) and not _is_negated_past_or_unsure(
        spellings[first:last]
    )


def _is_sentence_end(words: Sequence[Token], index: int) -> bool:
    """Return whether the token at ``index`` ends a sentence. A period inside a word or before a colon does not."""
    if words[index].word not in SENTENCE_ENDS or index + 1 == len(words):
        return words[index].word in SENTENCE_ENDS
    following = words[index + 1]
    return following.word != ":" and (words[index].word != "." or words[index].end < following.begin)


def _is_question_about_relation(before: Sequence[str], rest: Sequence[str]) -> bool:
    """Return whether a question asks about the relation itself. ``Part of #3, can somebody set the parent?``
    does not.
    """
    pause = next((index for index, word in enumerate(rest) if word in (",", ":", "-", "–", "—")), None)
    if (before and before[0] in QUESTION_OPENERS) or pause is None:
        return True
    question = rest[pause + 1 :]
    return len(question) < 5 or question[0] in TAG_QUESTION_OPENERS
