"""Sentences that state a relation without a phrase right before the items: ``Do not merge before #3``.

Patterns are matched against the words before or after the items, joined by blanks. ``[^,:;()]*`` stays within a clause.
"""

import re
from collections.abc import Sequence
from typing import NamedTuple

from bot.text.lazy_pattern import compile_lazily
from bot.text.phrases import LABELS, LONGEST, NEEDED, NEEDS, PART, PHRASES
from bot.text.relations import RelationWord
from bot.text.sentences.subjects import Subject, clause_of, subject_of
from bot.text.sentences.tokens import ITEM
from bot.text.sentences.word_lists import (
    ADDED,
    ASIDE,
    DETAILS,
    ENDINGS,
    NOT,
    PAST,
    PREPOSITIONS,
    SOFT_ENDS,
    THIS,
    UNSURE,
    words,
)
from bot.vocabulary import Relation


class Meaning(NamedTuple):
    """``sure``: this item is one end and the items are the other, with no noun between."""

    word: RelationWord
    sure: bool


_CLOSES = RelationWord(Relation.CLOSES)

_NO = (
    r"\b(?:(?:do|does|can|could|should|must|will|won|don|doesn|shouldn|mustn) )?"
    r"(?:not|no|never|nothing|cannot|impossible|t|cant|dont|wont|hold|holding|stuck|waits?|waiting|park|parked|parking"
    r"|paused?|draft|drafted|blocked|postponed|ne|n|pas|rien|attendre|bloquee?|brouillon)\b"
)
_UNTIL = r"\b(?:before|until|till|without|avant(?: que| d| de)?|tant que|sans)"
_THIS = r"(?:this|ce|cet|cette|celui|celle)\b"
_MUST = r"(?:has|have|must|needs?|should|doit|doivent) (?!this|it|ce|not)(?:to )?"
_KIND = r"(?: (?:the|l|la|le))?(?: (?:pr|mr|issue|ticket|epic|epopee|pull request))?"
_ENDING = "|".join(sorted(ENDINGS))
_SOMETHING = (
    rf"(?:(?: we (?:have|get|merge|land)| (?:the|la|le) (?:{_ENDING}) (?:of|de))?{_KIND}"
    r"|(?P<noun> (?:the|a|le|la|les|l|these|that|it|they|we|you|someone|somebody)\b[^,;()]{0,60}[(:]?))"
)
"""The items, or what they bring about: ``until the audit log exists (#3)``."""
_PIECE = r"(?:step|part|phase|stage|slice|half|sub ?task|sub ?issue|task|etape|lot|volet|partie|sous tache)"
_MERGE = r"(?:merge|land|finish|have|get|fusionner|merger|terminer|finir)"

_BEFORE = (
    (rf"{_NO}[^,:;()]*{_UNTIL}{_SOMETHING}(?: que)?$", NEEDS),
    (rf"\b(?:only|(?:ne|n)\b[^,:;()]* que?|que?)\b[^,:;()]*\b(?:after|once|when|apres|fois){_SOMETHING}$", NEEDS),
    (
        (
            r"\b(?:(?:must|should|needs? to|has to|to|doit|a) )?(?:be |etre )?"
            rf"(?:merged?|land|go in|fusionner|fusionnee?)(?: this(?: one| pr)?)? (?:after|once|apres){_KIND}$"
        ),
        NEEDS,
    ),
    (rf"^(?:please )?(?:do|start) (?:this(?: one)?|it) (?:after|once){_KIND}$", NEEDS),
    (r"\b(?:has to|have to|must|needs? to|doit|doivent)\b[^,:;()]*\b(?:before|avant)$", NEEDED),
    (r"\b(?:required|needed|necessary) (?:to simplify|as part of|before)$", NEEDED),
    (
        (
            r"(?:^|(?<=: ))[^,:;()]*\b(?:blocks|blocking|holds|holding|stops|bloque|retient) (?:us|this|me|it|nous)"
            r"(?: up)?(?: is| are| c est)?$"
        ),
        NEEDS,
    ),
    (rf"\b(?:should|must|needs? to|have to|faut) (?:first|d abord) {_MERGE}{_KIND}$", NEEDS),
    (
        (
            r"\b(?:moved|moving|put|putting|added|adding|filed|hung)(?: this(?: one| issue| ticket)?)? "
            r"(?:(?:in|into|to|under|below)\b[^,:;]* epic(?: [,(])?|under|below)$"
        ),
        PART,
    ),
    (rf"\b{_PIECE} \d+(?: ?(?:/|of|sur) ?\d+)?(?: (?:of|from|for|de|du){_KIND})?$", PART),
    (rf"\b(?:first|second|third|last|final|next|other) {_PIECE} of{_KIND}$", PART),
    (rf"\b(?:an?|the|une?) (?:\w+ )?{_PIECE} (?:for|of|in|de|pour)(?: the| l)? (?:epic|epopee)$", PART),
    (rf"\b(?:an? (?:\w+ )?)?(?:sub ?task|sub ?issue|sous tache) (?:for|to|under|pour){_KIND}$", PART),
    (r"\b(?:merge|land|ship|release) this (?:one |pr )?(?:before|avant)(?: the)?$", NEEDED),
    (
        r"\b(?:one|first|second|third|last|un|une) (?:of|des|de) (?:\w+ ){1,3}(?:of|from|for|in|de|du)$",
        PART,
    ),
    (
        (
            r"\bthis (?:pr|mr|pull request|change|patch|branch) (?:close|fix|resolve|solve)(?: the)?"
            r"(?: issue| bug)?$"
        ),
        _CLOSES,
    ),
)  # fmt: skip
"""The subject is what precedes the match."""
_BEHIND = (
    (rf"(?:, which |[^,:;()]* and )?{_MUST}(?:\w+ ){{1,4}}?(?:first|d abord)\b", NEEDS),
    (
        (
            rf"(?:, which |[^,:;()]* and )?{_MUST}(?:\w+ ){{1,4}}?(?:before|avant)(?: que)? "
            r"(?:this|we|it|anyone|somebody|ce|cette|on)\b"
        ),
        NEEDS,
    ),
    (r"(?:doit|doivent) (?:\w+ ){1,3}avant$", NEEDS),
    (r"qui (?:nous |me )?bloque", NEEDS),
    (r"(?:, |\( )?(?:which|that) this (?:pr |one )?(?:is )?(?:based|stacked|builds|depends) on\b", NEEDS),
    (r"(?:is|are) (?:still )?(?:a |the )?(?:real |hard )?(?:blocker|prerequisite)s?(?: here)?$", NEEDS),
    (
        (
            rf"(?:can t|cannot|can not|cant|ne|[^,:;()]* on hold|est bloquee?) [^,:;()]*{_UNTIL} "
            rf"(?:(?:\w+ ){{0,4}}?{_THIS}|we [^,:;()]* here\b)"
        ),
        NEEDED,
    ),
    (r"is (?:the|its|our) (?:parent|epic)\b", PART),
    (r"en (?:a|ont)(?: aussi)? besoin", NEEDED),
    (r"en est un doublon", RelationWord(Relation.DUPLICATES, inverse=True)),
)  # fmt: skip
"""The items are the subject."""
_AROUND = (
    (rf"{_NO}[^,:;()]*$", rf"{_UNTIL} (?:\w+ ){{0,2}}?{_THIS}", NEEDED, True),
    (
        r"\b(?:must|should|needs? to|like|faut|doit)\b[^,:;()]*$",
        rf"(?:in |merged )?{_UNTIL} (?:\w+ ){{0,3}}?{_THIS}",
        NEEDS,
        True,
    ),
    (
        rf"(?:^|\b(?:must|should|please|needs? to|have to|requirement to|faut) ){_MERGE}{_KIND}$",
        rf"(?:(?:in|merged|finished|done) )?(?:first\b|d abord|en premier|before {_THIS})",
        NEEDS,
        True,
    ),
    (
        r"\b(?:once|after|when|apres|des que|une fois(?: que)?)$",
        r"[^,:;()]*, (?:then )?(?:we|this|i|on|nous) (?:can|peut|pouvons)\b",
        NEEDS,
        False,
    ),
    (r"\btant que$", r"[^,:;()]*\b(?:pas|plus)\b", NEEDS, False),
    (r"\b(?:keeping|keeps|stopping|stops)$", r"from being\b", NEEDED, False),
    (r"\b(?:review|consider|relire)$", r"(?:first|d abord)\b", NEEDS, False),
    (r"\bconsider$", r"(?:as )?an? (?:\w+ )?blocker\b", NEEDS, True),
)
"""(before, behind, relation, whether that can be a statement)."""
_OVER_A_LIST = (
    (r"^this (?:pr )?(?:must|has to|needs to|should) (?:be merged|land|go in) before$", NEEDED),
    (rf"\b{_MUST}[^,:;()]*\bbefore (?:this|we)\b", NEEDS),
    (
        (
            r"^(?:this|it)\b(?: \w+){0,2} (?:depends on|is blocked by|requires|needs"
            r"|(?:has to|must) wait (?:for|until))"
            r" (?:the following|these)\b"
        ),
        NEEDS,
    ),
    (r"(?:this|ce) \w+ (?:coordinates|coordonne)\b", RelationWord(Relation.COORDINATES)),
)
_OVER = compile_lazily(
    r"\b(?:for most of|(?:until|till) (?:january|last|now|yesterday)|last (?:week|month|year)"
    r"|back then|jusqu en)\b|^(?:no longer|any ?more)\b"
    r"|^[(—–-] (?:removed|dropped|obsolete|no longer(?: needed| true)?|not any ?more|retiree?)(?: \)|$)"
)
_PAST_WORDS = words(
    "most until till last back jusqu longer more anymore removed dropped obsolete retire retiree"
)
"""A quick test: each match of ``_OVER`` contains one of these words."""
_SAME = words("same meme duplicate dupe dup doublon double identical identique")
_CLOSING = words("closing close clos ferme fermer marking")
_SOLVES = frozenset(
    ("close", "fix", "resolve", "solve", "solves", "handles", "addresses", "takes care of", "regle")
)
"""These state the relation only if "this" follows: ``#3 handles this``."""
_BETWEEN = ASIDE | words("( ) : - – — to it its comme both tous deux trois two three four known")
"""Words that may be between the items and what is said of them."""
_INTENDED = words("rebase rebased rebasing merge land put ll")
_ENDS = SOFT_ENDS - {":", "("}
_SELF = THIS - {"it", "us", "i", "we"}

_ANY_BEFORE = [(re.compile(pattern), word) for pattern, word in _BEFORE]
_ANY_BEHIND = [(re.compile(pattern), word) for pattern, word in _BEHIND]
_ANY_AROUND = [
    (re.compile(before), re.compile(after), word, sure) for before, after, word, sure in _AROUND
]


def stated(before: Sequence[str], behind: Sequence[str]) -> Meaning | None:
    """What the words ``before`` and ``behind`` the items of a sentence say together."""
    clause = clause_of(before, _ENDS)
    if not (UNSURE.isdisjoint(clause) and PAST.isdisjoint(clause)):
        return None
    joined = " ".join(clause)
    rest = " ".join(behind).removeprefix(") ")
    apposed = before[-1:] == ["("] and behind[:1] == [")"]  # "the parser (#3) has to land first"
    direct = apposed or not before or before[-1] not in PREPOSITIONS
    if clause and ITEM not in clause and "did not" not in joined:
        for pattern, word in _ANY_BEFORE:
            if match := pattern.search(joined):
                verb = len(before) - len(clause) + joined.count(" ", 0, match.start())
                clear = subject_of(before[:verb]) is not Subject.UNCLEAR
                return Meaning(word, clear and not match.groupdict().get("noun"))
        for first, then, word, sure in _ANY_AROUND:
            if then.match(rest) and first.search(joined):
                return Meaning(word, sure and direct)
    for pattern, word in _ANY_BEHIND:
        if pattern.match(rest):
            return Meaning(word, direct)
    found = _reversed(behind) if NOT.isdisjoint(clause_of(before)) else None
    if found is not None and not _INTENDED.isdisjoint(clause_of(before)):
        return Meaning(found.word, False)  # "Happy to rebase #3 on top of this"
    return found


def label(words: Sequence[str]) -> RelationWord | None:
    """What a line says of the list below it: ``These must be merged before we can tag``."""
    text = " ".join(words)
    return next((word for pattern, word in _OVER_A_LIST if re.search(pattern, text)), None)


def is_over(behind: Sequence[str]) -> bool:
    """Whether the words after the items say that something is over."""
    return (
        not _PAST_WORDS.isdisjoint(behind)
        and _OVER.search(" ".join(behind).partition(",")[0]) is not None
    )


def is_same(sentence: Sequence[str]) -> bool:
    """Whether it says ``the same crash as #3``, but not ``#3 is a duplicate of this``."""
    return not _SAME.isdisjoint(sentence) and not re.search(
        rf"\b(?:of|de) {_THIS}", " ".join(sentence)
    )


def closes(line: Sequence[str]) -> bool:
    return not _CLOSING.isdisjoint(line)


def _reversed(behind: Sequence[str]) -> Meaning | None:
    """``#3 depends on this``, ``#3 is ready and closes this``, ``#3 and #4 as its sub-tasks``."""
    if not behind or (_SELF.isdisjoint(behind) and behind[0] not in ("as", "comme")):
        return None
    starts = [0, *(nth + 1 for nth, word in enumerate(behind) if word in ("and", "et", ","))]
    for start in starts:
        begin = start
        while begin < len(behind) and behind[begin] in _BETWEEN:
            begin += 1
        if any(word in NOT or word in UNSURE or word in PAST for word in behind[start:begin]):
            return None
        for end in range(min(len(behind), begin + LONGEST), begin, -1):
            phrase = " ".join(behind[begin:end])
            if start == 0 and behind[0] in ("as", "comme") and phrase in LABELS:
                return Meaning(LABELS[phrase], True)
            word = _CLOSES if phrase in _SOLVES else PHRASES.get(phrase)
            if word and end < len(behind) and behind[end] in _SELF:
                whole = DETAILS.isdisjoint(behind[end + 1 : end + 2])
                return Meaning(RelationWord(word.relation, not word.inverse), whole)
    return None


def is_of_another(before: Sequence[str], clause: Sequence[str]) -> bool:
    """Whether ``clause`` describes an item right before it: ``#3, which needs #4``, ``#3 (blocked by #4)``."""
    if before[-2:-1] != [ITEM]:
        return False
    return before[-1] == "(" or (before[-1] == "," and not ADDED.isdisjoint(clause[:1]))
