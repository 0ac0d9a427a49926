"""Finds the relation that a sentence states between the text's own item and the items that it names.

It is a statement if the own item is the subject, named or implied, and the items are the direct object; or the other
way round. With another noun between, or with an unclear subject, it is a guess. Questions, conditions, negations,
quoted and retracted words and the past state nothing. Pure, and bounded: only nearby words are read.
"""

from collections.abc import Iterator, Sequence
from itertools import pairwise

from bot.frozen import dataclass
from bot.text.phrases import CLOSES, CREDITING, EVERYDAY, LABELS, NEEDS, PARTS
from bot.text.relations import Grammar, RelationWord
from bot.text.sentences import constructions
from bot.text.sentences.objects import Phrase, is_whole, phrase_before
from bot.text.sentences.parents import read_kinship
from bot.text.sentences.subjects import Subject, clause_of, subject_of
from bot.text.sentences.tokens import ITEM, Naming, Token
from bot.text.sentences.word_lists import (
    ARTICLES,
    BEFORE,
    CONDITIONS,
    DENIED,
    ENDS,
    FILLERS,
    NOT,
    ORDER,
    PAST,
    POINTERS,
    QUESTIONS,
    RETRACTED,
    SELF,
    TAGS,
    UNSURE,
    VERBS,
)
from bot.vocabulary import Relation

REACH = 40
"""How many words on either side of the items are read."""

_NO_ITEM = (Naming.LOOKALIKE, Naming.ADDRESS)
"""These count as ordinary nouns, unless a phrase refers to them."""
_WHOLE_ITEM = (Naming.PLAIN, Naming.WORDED)
_DUPLICATES = RelationWord(Relation.DUPLICATES)
_COMPLEMENTS = frozenset(("by", "of", "merged", "landed", "shipped", "fusionne", "fusionnee", "a"))
_CLOSING = frozenset(("closes", "fixes", "resolves", "corrige", "ferme"))
_REBASED = frozenset(("rebased", "rebasing"))
_PROPOSED = frozenset(("can", "should", "to"))
_BEFORE_OBJECT = frozenset(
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
_OF_A_SUBJECT = (VERBS - {"of", "by", "a"}) | {":", "which", "that", "qui"}
"""After an item, these words show that it is the subject of what follows."""
_NOT_NOW = UNSURE | PAST | DENIED
_CLOSING_QUOTE = {'"': '"', "“": "”", "«": "»"}


@dataclass(frozen=True, slots=True)
class Stated:
    """``begin``: where the stating words start in the line. ``sure``: a statement, not a guess."""

    word: RelationWord
    begin: int
    sure: bool = True


@dataclass(frozen=True, slots=True)
class _Sentence:
    """The words before and behind one :data:`ITEM`.

    ``has_subject``: the items named before it in the line have a relation.
    ``continues``: the sentence follows a semicolon.
    """

    before: Sequence[str]
    rest: Sequence[str]
    naming: Naming
    has_subject: bool
    continues: bool


def stated(words: Sequence[Token], grammar: Grammar) -> Iterator[Stated | None]:
    """What is said of each :data:`ITEM` of a line, in order; ``None`` if it is only named."""
    spelt = [one.word for one in words]
    same = _is_same_and_closed(words, spelt)
    quoted = _quoted(spelt)
    first = 0
    has_subject = False
    ends = [nth for nth, word in enumerate(spelt) if word in ENDS and _ends(words, nth)]
    for last in [*ends, len(words)]:
        asked = spelt[last : last + 1] == ["?"]
        continues = spelt[first - 1 : first] == [";"]
        item_indices = [nth for nth in range(first, last) if spelt[nth] == ITEM]
        for at in item_indices:
            begin = max(first, at - REACH)
            before = spelt[begin:at]
            rest = spelt[at + 1 : min(last, at + REACH)]
            found = None
            if not (asked and _asks(before, rest)) and not (at in quoted and at - 1 in quoted):
                sentence = _Sentence(before, rest, words[at].naming, has_subject, continues)
                found = _stated(sentence, words[begin : at + 1], grammar)
            if same and (found is None or found.word == _DUPLICATES):
                found = Stated(_DUPLICATES, found.begin if found else words[at].begin)
            if found is None and words[at].naming in _NO_ITEM:
                spelt[at] = "x"
            else:
                has_subject = found is not None
            yield found
        first = last + 1


def _stated(sentence: _Sentence, words: Sequence[Token], grammar: Grammar) -> Stated | None:
    """``words``: those before the items, and the items."""
    before = sentence.before
    rest = sentence.rest
    if _is_conditional(before) or _is_retracted(before):
        return None
    kinship = read_kinship(before, rest) if sentence.naming in _WHOLE_ITEM else None
    if kinship is not None and not constructions.is_over(rest):
        return Stated(kinship, words[0].begin)
    phrase = phrase_before(before, grammar)
    ordered = sentence.naming not in _NO_ITEM or not (
        ORDER.isdisjoint(before) and ORDER.isdisjoint(rest)
    )
    if ordered and (phrase is None or not phrase.direct):
        meaning = constructions.stated(before, rest)
        if meaning is not None and (meaning.sure or phrase is None):
            sure = meaning.sure and sentence.naming is not Naming.ADDRESS
            return Stated(meaning.word, words[-1].begin, sure)
    if phrase is None or not _holds(sentence, phrase):
        return None
    subject = subject_of(before[: phrase.begin], has_subject=sentence.has_subject)
    if subject is Subject.UNCLEAR and not phrase.direct and not _is_a_thing(before[: phrase.begin]):
        return None
    return Stated(phrase.word, words[phrase.begin].begin, _is_sure(sentence, phrase, subject))


def _holds(sentence: _Sentence, phrase: Phrase) -> bool:
    """Whether ``phrase`` is true now, and may be said of this item."""
    before = sentence.before
    rest = sentence.rest
    clause = clause_of(before[: phrase.begin])
    other = constructions.is_of_another(before[: phrase.begin - len(clause)], clause)
    if other and phrase.word == NEEDS and before[0] in _CLOSING and before.count(ITEM) == 1:
        other = False  # "Fixes #3 (blocked by #4)": this waits for what the issue waits for
    passed = (
        phrase.word in (NEEDS, CLOSES) and not clause and _follows_an_object(before[: phrase.begin])
    )
    if (other and not passed) or _is_denied(clause) or constructions.is_over(rest):
        return False
    if before[phrase.begin : phrase.end] == ["use"] and {"please"}.issuperset(clause):
        return False  # "Use #3 for questions"
    if _lists_parts(before, phrase):
        return True
    if (
        ITEM in before
        and not (sentence.has_subject or passed)
        and (not clause or clause[0] == "it")
    ):
        return False  # "#3 is late, blocked by #4", "For whoever takes #3: it needs #4"
    if clause:
        return ITEM not in clause and "you" not in clause and "that one" not in " ".join(clause)
    if not POINTERS.isdisjoint(before[phrase.end :]) or before[phrase.end - 1] in BEFORE:
        return True
    if not rest or (phrase.word == NEEDS and rest[0] in _COMPLEMENTS):
        return True  # "Needs #7 merged"
    if phrase.word == CLOSES and rest[0] == "by":
        return True  # "Fixes #7 by retrying"
    return rest[0] not in VERBS  # "Part of #7 was merged": the label is the subject


def _is_sure(sentence: _Sentence, phrase: Phrase, subject: Subject) -> bool:
    before = sentence.before
    rest = sentence.rest
    if not phrase.direct or not is_whole(before, rest, phrase) or _is_cited(sentence, phrase):
        return False
    if _lists_parts(before, phrase):
        return True
    if list(before[: phrase.begin][-2:]) == [ITEM, "("] and before[0] not in _CLOSING:
        return False  # "Follow-up of #3 (depends on #5)" may be said of either
    if not _REBASED.isdisjoint(clause_of(before)):
        return False  # it tells what was done, as often after the other was merged as before
    if before[: phrase.end] == ["as", "part", "of"] and SELF.isdisjoint(rest):
        return False  # "As part of #3, it turned out that"
    wording = " ".join(before[phrase.begin : phrase.end]).removesuffix(" this")
    if wording not in EVERYDAY:
        return subject is not Subject.UNCLEAR
    proposed = not _PROPOSED.isdisjoint(clause_of(before[: phrase.begin]))
    if rest[:1] == ["by"] or (proposed and before[phrase.begin] not in ("wait", "done", "do")):
        return False  # "Based on #3 by Ada", "I'd like to see this based on #3"
    if sentence.continues and not phrase.begin and not sentence.has_subject:
        return False  # "Tighter warnings; solved by #3"
    namings = (Naming.PLAIN,) if wording in CREDITING else _WHOLE_ITEM
    return subject is Subject.NAMED and sentence.naming in namings and not phrase.described


def _is_cited(sentence: _Sentence, phrase: Phrase) -> bool:
    """Whether the phrase has no object, as in ``it is blocking (#3)`` or ``Sub-issues #3, #4: all closed``."""
    wording = sentence.before[phrase.begin : phrase.end]
    between = sentence.before[phrase.end :]
    if phrase.word == PARTS and " ".join(wording) in LABELS and wording[-1].endswith("s"):
        return bool(sentence.rest) and POINTERS.isdisjoint(between)
    return wording[-1] in ("blocking", "bloquant", "gates") and between == ["("]


def _follows_an_object(preceding: Sequence[str]) -> bool:
    """Whether the last item named is an object, as in ``Split from #3,`` but not ``The fix for #3 is late,``."""
    if ITEM not in preceding:
        return False
    at = len(preceding) - 1 - preceding[::-1].index(ITEM)
    before = [word for word in clause_of(preceding[:at]) if word not in FILLERS]
    return not _BEFORE_OBJECT.isdisjoint(before[-1:]) and _OF_A_SUBJECT.isdisjoint(preceding[at:])


def _is_a_thing(before: Sequence[str]) -> bool:
    """Whether the subject may be what this item is about: ``the export needs the parser from #3``."""
    clause = clause_of(before)
    return 0 < len(clause) <= 3 and (clause[0] in ARTICLES or clause[0] in ("ces", "these"))


def _lists_parts(before: Sequence[str], phrase: Phrase) -> bool:
    """``Every chapter has its own sub-issue: #3, #4``."""
    return phrase.word == PARTS and before[phrase.end : phrase.end + 1] == [":"]


def _is_denied(clause: Sequence[str]) -> bool:
    if not _NOT_NOW.isdisjoint(clause) or "peut etre" in " ".join(clause):
        return True
    return not NOT.isdisjoint(clause) and "que" not in clause  # "ne … que" is "only"


def _is_conditional(before: Sequence[str]) -> bool:
    """Whether the sentence is conditional. What follows ``If you review this, note that`` is not."""
    if CONDITIONS.isdisjoint(before):
        return False
    return not CONDITIONS.isdisjoint(" ".join(before).rpartition(" note that ")[2].split())


def _is_retracted(before: Sequence[str]) -> bool:
    """``Removed: depends on #3``, ``(was: blocked by #3)``."""
    return not RETRACTED.isdisjoint(before) and any(
        word in RETRACTED
        and sign in (":", "]", ")")
        and len(clause_of(before[:nth])) <= (1 if sign == ":" else 0)
        for nth, (word, sign) in enumerate(pairwise(before))
    )


def _quoted(spelt: Sequence[str]) -> set[int]:
    """Which words are between quotation marks."""
    found = set[int]()
    if _CLOSING_QUOTE.keys().isdisjoint(spelt):
        return found
    opened = 0
    closing = ""
    for nth, word in enumerate(spelt):
        if word == closing:
            found.update(range(opened + 1, nth))
            closing = ""
        elif not closing and word in _CLOSING_QUOTE:
            opened = nth
            closing = _CLOSING_QUOTE[word]
    return found


def _is_same_and_closed(words: Sequence[Token], before: Sequence[str]) -> bool:
    """Whether a line closes its item for another: ``It is the same crash as #3, closing here``."""
    if not constructions.closes(before) or before.count(ITEM) != 1 or "?" in before:
        return False
    first = last = before.index(ITEM)
    while first and not _ends(words, first - 1):
        first -= 1
    while last < len(words) and not _ends(words, last):
        last += 1
    return constructions.is_same(before[first:last]) and not _is_denied(before[first:last])


def _ends(words: Sequence[Token], at: int) -> bool:
    """Whether a token ends a sentence. A period inside a word or before a colon does not."""
    if words[at].word not in ENDS or at + 1 == len(words):
        return words[at].word in ENDS
    following = words[at + 1]
    return following.word != ":" and (words[at].word != "." or words[at].end < following.begin)


def _asks(before: Sequence[str], rest: Sequence[str]) -> bool:
    """Whether the question is about the relation. In ``Part of #3, can somebody set the parent?`` it is not."""
    pause = next((nth for nth, word in enumerate(rest) if word in (",", ":", "-", "–", "—")), None)
    if (before and before[0] in QUESTIONS) or pause is None:
        return True
    asked = rest[pause + 1 :]
    return len(asked) < 5 or asked[0] in TAGS
