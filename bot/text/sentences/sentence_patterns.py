"""Recognizes sentences that state a relation without a relation phrase right before the items, such as ``Do
not merge before #3``.

The patterns are matched against the words before or after the items, joined by blanks. In a pattern,
``[^,:;()]*`` stays within one clause.
"""

import re
from collections.abc import Sequence
from typing import NamedTuple

from bot.basics.vocabulary import Relation
from bot.text.lazy_pattern import compile_lazily
from bot.text.phrases import (
    MAX_PHRASE_WORDS,
    MEANS_BLOCKS,
    MEANS_DEPENDS_ON,
    MEANS_PART_OF,
    RELATION_LABELS,
    RELATION_PHRASES,
)
from bot.text.relations import DirectedRelation
from bot.text.sentences.subjects import OwnItemSubjectCertainty, extract_last_clause, rate_whether_subject_is_own_item
from bot.text.sentences.tokens import ITEM
from bot.text.sentences.word_lists import (
    CLAUSE_ENDS,
    COMPLETION_NOUNS,
    DESCRIPTION_OPENERS,
    DETAIL_NOUNS,
    HYPOTHETICAL_WORDS,
    INSIGNIFICANT_WORDS,
    NEGATIONS,
    OWN_ITEM_WORDS,
    PAST_TENSE_WORDS,
    PREPOSITIONS,
    make_word_set,
)


class SentencePatternMatch(NamedTuple):
    """The relation that a sentence pattern states, and whether that meaning is certain."""

    word: DirectedRelation
    sure: bool
    """Whether the text's own item is one end of the relation and the named items are the other, with no noun
    between them.
    """
    subject: Sequence[str] = ()
    """The words of the sentence before those that state the relation. It is empty if the items are the subject."""


_CLOSES = DirectedRelation(Relation.CLOSES)

_NEGATION_OR_DELAY = (
    r"\b(?:(?:do|does|can|could|should|must|will|won|don|doesn|shouldn|mustn) )?"
    r"(?:not|no|never|nothing|cannot|impossible|t|cant|dont|wont|hold|holding|stuck|waits?|waiting|park|parked|parking"
    r"|paused?|draft|drafted|blocked|postponed|ne|n|pas|rien|attendre|bloquee?|brouillon)\b"
)
"""The pattern for a negation (``cannot``) or for a word that puts work on hold (``paused``)."""
_UNTIL = r"\b(?:before|until|till|without|avant(?: que| d| de)?|tant que|sans)"
_THIS = r"(?:this|ce|cet|cette|celui|celle)\b"
_MUST = r"(?:has|have|must|needs?|should|doit|doivent) (?!this|it|ce|not)(?:to )?"
_OPTIONAL_ITEM_NOUN = r"(?: (?:the|l|la|le))?(?: (?:pr|mr|issue|ticket|epic|epopee|pull request))?"
"""The pattern for an optional article and an optional noun before the items, as in ``the PR #3``."""
_COMPLETION_NOUN = "|".join(sorted(COMPLETION_NOUNS))
_AWAITED_THING = (
    rf"(?:(?: we (?:have|get|merge|land)| (?:the|la|le) (?:{_COMPLETION_NOUN}) (?:of|de))?{_OPTIONAL_ITEM_NOUN}"
    r"|(?P<noun> (?:the|a|le|la|les|l|these|that|it|they|we|you|someone|somebody)\b[^,;()]{0,60}[(:]?))"
)
"""The pattern for the words that lead to the items, or to what the items bring about: ``until the audit log
exists (#3)``.
"""
_WORK_PIECE_NOUN = r"(?:step|part|phase|stage|slice|half|sub ?task|sub ?issue|task|etape|lot|volet|partie|sous tache)"
_MERGE_VERB = r"(?:merge|land|finish|have|get|fusionner|merger|terminer|finir)"

_RULES_BEFORE_ITEMS = (
    (rf"{_NEGATION_OR_DELAY}[^,:;()]*{_UNTIL}{_AWAITED_THING}(?: que)?$", MEANS_DEPENDS_ON),
    (
        (
            r"\b(?:only|(?:ne|n)\b[^,:;()]* que?|que?)\b[^,:;()]*\b"
            rf"(?:after|once|when|apres|fois){_AWAITED_THING}$"
        ),
        MEANS_DEPENDS_ON,
    ),
    (
        (
            r"\b(?:(?:must|should|needs? to|has to|to|doit|a) )?(?:be |etre )?"
            r"(?:merged?|land|go in|fusionner|fusionnee?)(?: this(?: one| pr)?)? "
            rf"(?:after|once|apres){_OPTIONAL_ITEM_NOUN}$"
        ),
        MEANS_DEPENDS_ON,
    ),
    (rf"^(?:please )?(?:do|start) (?:this(?: one)?|it) (?:after|once){_OPTIONAL_ITEM_NOUN}$", MEANS_DEPENDS_ON),
    (r"\b(?:has to|have to|must|needs? to|doit|doivent)\b[^,:;()]*\b(?:before|avant)$", MEANS_BLOCKS),
    (r"\b(?:required|needed|necessary) (?:to simplify|as part of|before)$", MEANS_BLOCKS),
    (
        (
            r"(?:^|(?<=: ))[^,:;()]*\b(?:blocks|blocking|holds|holding|stops|bloque|retient) (?:us|this|me|it|nous)"
            r"(?: up)?(?: is| are| c est)?$"
        ),
        MEANS_DEPENDS_ON,
    ),
    (
        (
            r"\b(?:should|must|needs? to|have to|faut) "
            rf"(?:first|d abord) {_MERGE_VERB}{_OPTIONAL_ITEM_NOUN}$"
        ),
        MEANS_DEPENDS_ON,
    ),
    (
        (
            r"\b(?:moved|moving|put|putting|added|adding|filed|hung)(?: this(?: one| issue| ticket)?)? "
            r"(?:(?:in|into|to|under|below)\b[^,:;]* epic(?: [,(])?|under|below)$"
        ),
        MEANS_PART_OF,
    ),
    (
        (
            rf"\b{_WORK_PIECE_NOUN} \d+(?: ?(?:/|of|sur) ?\d+)?"
            rf"(?: (?:of|from|for|de|du){_OPTIONAL_ITEM_NOUN})?$"
        ),
        MEANS_PART_OF,
    ),
    (rf"\b(?:first|second|third|last|final|next|other) {_WORK_PIECE_NOUN} of{_OPTIONAL_ITEM_NOUN}$", MEANS_PART_OF),
    (
        (
            rf"\b(?:an?|the|une?) (?:\w+ )?{_WORK_PIECE_NOUN} "
            r"(?:for|of|in|de|pour)(?: the| l)? (?:epic|epopee)$"
        ),
        MEANS_PART_OF,
    ),
    (
        (
            r"\b(?:an? (?:\w+ )?)?(?:sub ?task|sub ?issue|sous tache) "
            rf"(?:for|to|under|pour){_OPTIONAL_ITEM_NOUN}$"
        ),
        MEANS_PART_OF,
    ),
    (r"\b(?:merge|land|ship|release) this (?:one |pr )?(?:before|avant)(?: the)?$", MEANS_BLOCKS),
    (
        r"\b(?:one|first|second|third|last|un|une) (?:of|des|de) (?:\w+ ){1,3}(?:of|from|for|in|de|du)$",
        MEANS_PART_OF,
    ),
    (
        (
            r"\bthis (?:pr|mr|pull request|change|patch|branch) (?:close|fix|resolve|solve)(?: the)?"
            r"(?: issue| bug)?$"
        ),
        _CLOSES,
    ),
)  # fmt: skip
"""Patterns for the words before the items, each with the relation that it states. The subject is what
precedes the match.
"""
_RULES_AFTER_ITEMS = (
    (rf"(?:, which |[^,:;()]* and )?{_MUST}(?:\w+ ){{1,4}}?(?:first|d abord)\b", MEANS_DEPENDS_ON),
    (
        (
            rf"(?:, which |[^,:;()]* and )?{_MUST}(?:\w+ ){{1,4}}?(?:before|avant)(?: que)? "
            r"(?:this|we|it|anyone|somebody|ce|cette|on)\b"
        ),
        MEANS_DEPENDS_ON,
    ),
    (r"(?:doit|doivent) (?:\w+ ){1,3}avant$", MEANS_DEPENDS_ON),
    (r"qui (?:nous |me )?bloque", MEANS_DEPENDS_ON),
    (r"(?:, |\( )?(?:which|that) this (?:pr |one )?(?:is )?(?:based|stacked|builds|depends) on\b", MEANS_DEPENDS_ON),
    (r"(?:is|are) (?:still )?(?:a |the )?(?:real |hard )?(?:blocker|prerequisite)s?(?: here)?$", MEANS_DEPENDS_ON),
    (
        (
            rf"(?:can t|cannot|can not|cant|ne|[^,:;()]* on hold|est bloquee?) [^,:;()]*{_UNTIL} "
            rf"(?:(?:\w+ ){{0,4}}?{_THIS}|we [^,:;()]* here\b)"
        ),
        MEANS_BLOCKS,
    ),
    (rf"is (?:the|its|our) (?:parent|epic)\b(?!(?: \w+)? (?:of|for) (?!{_THIS}))", MEANS_PART_OF),
    (r"en (?:a|ont)(?: aussi)? besoin", MEANS_BLOCKS),
    (r"en est un doublon", DirectedRelation(Relation.DUPLICATES, inverse=True)),
)  # fmt: skip
"""Patterns for the words after the items, each with the relation that it states. The items are the subject."""
_RULES_AROUND_ITEMS = (
    (rf"{_NEGATION_OR_DELAY}[^,:;()]*$", rf"{_UNTIL} (?:\w+ ){{0,2}}?{_THIS}", MEANS_BLOCKS, True),
    (
        r"\b(?:must|should|needs? to|like|faut|doit)\b[^,:;()]*$",
        rf"(?:in |merged )?{_UNTIL} (?:\w+ ){{0,3}}?{_THIS}",
        MEANS_DEPENDS_ON,
        True,
    ),
    (
        rf"(?:^|\b(?:must|should|please|needs? to|have to|requirement to|faut) ){_MERGE_VERB}{_OPTIONAL_ITEM_NOUN}$",
        rf"(?:(?:in|merged|finished|done) )?(?:first\b|d abord|en premier|before {_THIS})",
        MEANS_DEPENDS_ON,
        True,
    ),
    (
        r"\b(?:once|after|when|apres|des que|une fois(?: que)?)$",
        r"[^,:;()]*, (?:then )?(?:we|this|i|on|nous) (?:can|peut|pouvons)\b",
        MEANS_DEPENDS_ON,
        False,
    ),
    (r"\btant que$", r"[^,:;()]*\b(?:pas|plus)\b", MEANS_DEPENDS_ON, False),
    (r"\b(?:keeping|keeps|stopping|stops)$", r"from being\b", MEANS_BLOCKS, False),
    (r"\b(?:review|consider|relire)$", r"(?:first|d abord)\b", MEANS_DEPENDS_ON, False),
    (r"\bconsider$", r"(?:as )?an? (?:\w+ )?blocker\b", MEANS_DEPENDS_ON, True),
)
"""Rules for the words on both sides of the items.

Each has the pattern before the items, the pattern after them, the relation, and whether a match can be a sure
statement and not only a guess.
"""
_LIST_INTRO_RULES = (
    (r"^this (?:pr )?(?:must|has to|needs to|should) (?:be merged|land|go in) before$", MEANS_BLOCKS),
    (rf"\b{_MUST}[^,:;()]*\bbefore (?:this|we)\b", MEANS_DEPENDS_ON),
    (
        (
            r"^(?:this|it)\b(?: \w+){0,2} (?:depends on|is blocked by|requires|needs"
            r"|(?:has to|must) wait (?:for|until))"
            r" (?:the following|these)\b"
        ),
        MEANS_DEPENDS_ON,
    ),
    (r"(?:this|ce) \w+ (?:coordinates|coordonne)\b", DirectedRelation(Relation.COORDINATES)),
)
"""Patterns for a line that introduces a list, each with the relation that it states for the entries."""
_RELATION_ENDED = compile_lazily(
    r"\b(?:for most of|(?:until|till) (?:january|last|now|yesterday)|last (?:week|month|year)"
    r"|back then|jusqu en)\b|^(?:no longer|any ?more)\b"
    r"|^[(—–-] (?:removed|dropped|obsolete|no longer(?: needed| true)?|not any ?more|retiree?)(?: \)|$)"
)
"""Matches words after the items that put a relation into the past, such as ``until yesterday`` or ``(removed)``."""
_RELATION_ENDED_WORDS = make_word_set(
    "most until till last back jusqu longer more anymore removed dropped obsolete retire retiree"
)
"""Words for a quick test before the slower search: each match of ``_RELATION_ENDED`` contains one of them."""
_SAMENESS_WORDS = make_word_set("same meme duplicate dupe dup doublon double identical identique")
_CLOSING_WORDS = make_word_set("closing close clos ferme fermer marking")
_SOLVING_VERBS = frozenset(
    ("close", "fix", "resolve", "solve", "solves", "handles", "addresses", "takes care of", "regle")
)
"""Verbs that state the relation "closes" only if "this" follows them, as in ``#3 handles this``."""
_FILLERS_AFTER_ITEMS = INSIGNIFICANT_WORDS | make_word_set(
    "( ) : - – — to it its comme both tous deux trois two three four known"
)
"""Words that may stand between the items and the phrase that describes them."""
_INTENTION_WORDS = make_word_set("rebase rebased rebasing merge land put ll")
"""Words that show that a relation is only planned, as in ``Happy to rebase #3 on top of this``."""
_CLAUSE_ENDS = CLAUSE_ENDS - {":", "("}
_OWN_ITEM_WORDS = OWN_ITEM_WORDS - {"it", "us", "i", "we"}

_COMPILED_RULES_BEFORE = [(compile_lazily(pattern), word) for pattern, word in _RULES_BEFORE_ITEMS]
_COMPILED_RULES_AFTER = [(compile_lazily(pattern), word) for pattern, word in _RULES_AFTER_ITEMS]
_COMPILED_LIST_INTRO_RULES = [(compile_lazily(pattern), word) for pattern, word in _LIST_INTRO_RULES]
_COMPILED_RULES_AROUND = [
    (compile_lazily(before), compile_lazily(after), word, sure) for before, after, word, sure in _RULES_AROUND_ITEMS
]


def match_relation_sentence_pattern(before: Sequence[str], after: Sequence[str]) -> SentencePatternMatch | None:
    """Return the relation that the words ``before`` and ``after`` the items of a sentence state together, or None."""
    clause = extract_last_clause(before, _CLAUSE_ENDS)
    if not (HYPOTHETICAL_WORDS.isdisjoint(clause) and PAST_TENSE_WORDS.isdisjoint(clause)):
        return None
    clause_text = " ".join(clause)
    text_after = " ".join(after).removeprefix(") ")
    in_brackets = before[-1:] == ["("] and after[:1] == [")"]  # "the parser (#3) has to land first"
    direct = in_brackets or not before or before[-1] not in PREPOSITIONS
    if clause and ITEM not in clause and "did not" not in clause_text:
        for pattern, word in _COMPILED_RULES_BEFORE:
            if match := pattern.search(clause_text):
                verb_index = len(before) - len(clause) + clause_text.count(" ", 0, match.start())
                has_clear_subject = (
                    rate_whether_subject_is_own_item(before[:verb_index]) is not OwnItemSubjectCertainty.UNCLEAR
                )
                is_sure = has_clear_subject and not match.groupdict().get("noun")
                return SentencePatternMatch(word, is_sure, before[:verb_index])
        for pattern_before, pattern_after, word, sure in _COMPILED_RULES_AROUND:
            if pattern_after.match(text_after) and pattern_before.search(clause_text):
                return SentencePatternMatch(word, sure and direct)
    for pattern, word in _COMPILED_RULES_AFTER:
        if pattern.match(text_after):
            return SentencePatternMatch(word, direct)
    inverse_match = (
        _match_relation_with_items_as_subject(after) if NEGATIONS.isdisjoint(extract_last_clause(before)) else None
    )
    if inverse_match is not None and not _INTENTION_WORDS.isdisjoint(extract_last_clause(before)):
        return SentencePatternMatch(inverse_match.word, False)  # "Happy to rebase #3 on top of this"
    return inverse_match


def match_relation_in_list_introduction(words: Sequence[str]) -> DirectedRelation | None:
    """Return the relation that a line states for the list below it, as in ``These must be merged before we
    can tag``, or None.
    """
    text = " ".join(words)
    return next((word for pattern, word in _COMPILED_LIST_INTRO_RULES if pattern.search(text)), None)


def says_relation_ended(after: Sequence[str]) -> bool:
    """Return whether the words after the items say that the relation no longer holds, as ``until yesterday`` does."""
    return (
        not _RELATION_ENDED_WORDS.isdisjoint(after)
        and _RELATION_ENDED.search(" ".join(after).partition(",")[0]) is not None
    )


def claims_to_be_duplicate(sentence: Sequence[str]) -> bool:
    """Return whether ``sentence`` calls the text's own item the same as another one.

    ``the same crash as #3`` counts, but ``#3 is a duplicate of this`` does not.
    """
    return not _SAMENESS_WORDS.isdisjoint(sentence) and not re.search(rf"\b(?:of|de) {_THIS}", " ".join(sentence))


def has_word_that_announces_closing(line: Sequence[str]) -> bool:
    """Return whether ``line`` has a word with which people announce that they close an item, such as ``closing``."""
    return not _CLOSING_WORDS.isdisjoint(line)


def _match_relation_with_items_as_subject(after: Sequence[str]) -> SentencePatternMatch | None:
    """Return the relation that the words after the items state with the items as their subject, or None.

    Examples are ``#3 depends on this``, ``#3 is ready and closes this`` and ``#3 and #4 as its sub-tasks``.
    """
    if not after or (_OWN_ITEM_WORDS.isdisjoint(after) and after[0] not in ("as", "comme")):
        return None
    starts = [0, *(index + 1 for index, word in enumerate(after) if word in ("and", "et", ","))]
    for start in starts:
        begin = start
        while begin < len(after) and after[begin] in _FILLERS_AFTER_ITEMS:
            begin += 1
        if any(
            word in NEGATIONS or word in HYPOTHETICAL_WORDS or word in PAST_TENSE_WORDS for word in after[start:begin]
        ):
            return None
        for end in range(min(len(after), begin + MAX_PHRASE_WORDS), begin, -1):
            phrase = " ".join(after[begin:end])
            if start == 0 and after[0] in ("as", "comme") and phrase in RELATION_LABELS:
                return SentencePatternMatch(RELATION_LABELS[phrase], True)
            word = _CLOSES if phrase in _SOLVING_VERBS else RELATION_PHRASES.get(phrase)
            if word and end < len(after) and after[end] in _OWN_ITEM_WORDS:
                is_whole_item = DETAIL_NOUNS.isdisjoint(after[end + 1 : end + 2])
                return SentencePatternMatch(DirectedRelation(word.relation, not word.inverse), is_whole_item)
    return None


def describes_previous_item(before: Sequence[str], clause: Sequence[str]) -> bool:
    """Return whether ``clause`` describes an item right before it, as in ``#3, which needs #4`` or ``#3
    (blocked by #4)``.
    """
    if before[-2:-1] != [ITEM]:
        return False
    return before[-1] == "(" or (before[-1] == "," and not DESCRIPTION_OPENERS.isdisjoint(clause[:1]))
