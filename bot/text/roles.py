"""Why an entry of a plan names an item: it is the work, the work waits for it, or it is only cited."""

import re
from collections.abc import Iterator
from enum import Enum
from itertools import pairwise

from bot.text.markdown.document import Line
from bot.text.mentions import Mention, Sighting, sightings
from bot.text.phrases import LABELS, LONGEST, PHRASES
from bot.text.relations import LONGEST_WORD, Grammar, folded
from bot.vocabulary import Relation


class Role(Enum):
    FIRST = "first"
    """The entry begins with it: ``#11 Accept the design``, ``A1 (#11) — Accept the design``."""
    APART = "apart"
    """It stands alone in brackets, or at the end: ``Accept the design (#11)``."""
    IN_PROSE = "in prose"
    """In the first sentence: ``Finish #11 and tell the team``."""
    CITED = "cited"
    """``see #3``, ``solved by #3``, or the address of a comment."""
    REQUIRED = "required"
    """``(requires #3)``."""
    BLOCKED = "blocked"
    """``(blocks #3)``."""
    NOT_MEANT = "not meant"
    """``part of #3``, ``Uses: #3``, ``unlike #3``."""


_KIND = r"(?:(?:the |open )?(?:pr|issue|ticket|epic|pull request|wip)s?\b[\s:-]*)?"
JOINED = re.compile(r"[\s,;&+/]*(?:(?:and|et|or|ou)\s+(?:(?:in|by|dans|par)\s+)?)?", re.IGNORECASE)
_OR = re.compile(r"\b(?:or|ou)\b", re.IGNORECASE)
_AND = re.compile(r"\b(?:and|et)\b|[&+]", re.IGNORECASE)
_FIRST = re.compile(
    rf"\W*(?:(?:[a-z]+[ -]?)?[0-9][0-9a-z.]{{0,5}}\W+|[a-z][.):]\W*)?{_KIND}", re.IGNORECASE
)
_BRACKET = re.compile(rf"[(\[]\s*{_KIND}\Z", re.IGNORECASE)
_AT_THE_END = re.compile(r"\W*\Z")
_KIND_AT_THE_END = re.compile(rf"\b{_KIND}\Z", re.IGNORECASE)
_COMMENT = re.compile(r"/[0-9]+(?:/(?:files|commits|changes)|/?(?:\?[^\s#]*)?#[a-z])")
_SUBJECT = re.compile(
    r"['’]s\b|\s+(?:is|isn['’]t|has|was|did|does|shows|explains|est|a)\b", re.IGNORECASE
)
_SENTENCE = re.compile(r"[.!?]\s+[A-Z]")
_REQUIRES = re.compile(r"\b(?:after|once|apres|une fois)\Z")
_BLOCKS = re.compile(r"\b(?:(?:un)?blocks|(?:de)?bloque)\Z")
_NEGATED = re.compile(r"\b(?:not|never|ne)\b[^,;:.()]*\Z|n['’]t\b[^,;:.()]*\Z", re.IGNORECASE)
_DENIED = re.compile(r"(?:\b(?:not|no longer|never|without|ne|sans)|n['’]t)(?: \S+)?\Z")
_NOT_MEANT = re.compile(r"\b(?:unlike|not|instead of|pas|au lieu de)\Z")
_STANDS = re.compile(r"\b(?:(?:tracked|implemented|handled|covered|suivie?) \w+|moved to)\Z")
_CITES = re.compile(
    r"""\b(?:
        (?:see|cf\.?|voir)(?:\s[^\s;()]+){0,3}
      | per|via|refs?|re|like|from|since|of|by|about|than|with|before|when|if|because|until
      | context|background|details|source|related|was|e\.g\.,?|example
      | comme|selon|depuis|de|du|par|avec|avant
      | (?:\w+(?:ed|ee?s?)|made|done|found|seen|shown|as|discussion|comments?|context|details|idea)\s(?:in|dans)
      | (?:up|related|similar|due|according|compared)\s(?:to|on)|suite\sa
    )\Z""",
    re.VERBOSE,
)
_ONLY_THIS = re.compile(
    r"\W*(?:(?:this|it|ceci|cette)(?: issue| work| pr)?(?: is| est)?\W*)?", re.IGNORECASE
)

_NO_WORK = (Relation.USES, Relation.INTEGRATES, Relation.FEEDS)

Named = tuple[Mention, Role]


def roles(line: Line, source: str, grammar: Grammar) -> Iterator[Named]:
    """Each mention of ``line``. Those in one list, such as ``#3 and #4``, have the same role."""
    for group in _groups(line, source, grammar):
        role = role_at(line.text, group[0].begin, group[-1].end, grammar)
        for line_mention in group:
            mention = line_mention.mention
            of_comment = role is not Role.REQUIRED and _COMMENT.search(
                source, mention.start, mention.end
            )
            yield mention, Role.CITED if of_comment else role


def find_alternatives(line: Line, source: str, grammar: Grammar) -> Iterator[tuple[Mention, ...]]:
    """Find the dependencies of which ``line`` needs only one, as in ``(requires #2 or #3)``."""
    if not _OR.search(line.text):
        return
    for group in _groups(line, source, grammar):
        joints = " ".join(line.text[left.end : right.begin] for left, right in pairwise(group))
        role = role_at(line.text, group[0].begin, group[-1].end, grammar)
        if role is Role.REQUIRED and is_choice(joints):
            yield tuple(seen.mention for seen in group)


def is_choice(words: str) -> bool:
    """Whether ``words`` join items with "or" alone."""
    return bool(_OR.search(words)) and not _AND.search(words)


def is_statement(line: Line, source: str, grammar: Grammar) -> bool:
    """Whether ``line`` begins like ``Blocked by #3`` or ``Part of #3``, and so names no work."""
    first = sightings(line, source, grammar)[:1]
    words = _last_words(line.text, first[0].begin) if first else []
    found = _relation(words, grammar)
    if found is None:
        return bool(first) and _is_other_label(line.text, first[0].begin, grammar)
    return bool(_ONLY_THIS.fullmatch(" ".join(words[: -found[1]])))


def _is_other_label(text: str, begin: int, grammar: Grammar) -> bool:
    """Whether all of ``text`` before ``begin`` is a label such as ``Uses:``."""
    label, colon, rest = text[: min(begin, LONGEST_WORD)].partition(":")
    known = grammar.words.get(folded(label)) if colon and not rest.strip() else None
    return known is not None and known.relation in _NO_WORK


def _groups(line: Line, source: str, grammar: Grammar) -> list[list[Sighting]]:
    groups: list[list[Sighting]] = []
    for seen in sightings(line, source, grammar):
        end = groups[-1][-1].end if groups else 0
        if groups and JOINED.fullmatch(line.text, end, max(end, seen.begin)):
            groups[-1].append(seen)
        else:
            groups.append([seen])
    return groups


def role_at(text: str, begin: int, end: int, grammar: Grammar) -> Role:
    before = text[max(0, begin - LONGEST_WORD) : begin]
    after = text[end : end + LONGEST_WORD]
    if (role := _role_of(_last_words(text, begin), grammar)) is not None:
        return role
    if _is_other_label(text, begin, grammar):
        return Role.NOT_MEANT
    if begin <= LONGEST_WORD and _FIRST.fullmatch(before) and "\x01" not in before:
        return Role.FIRST
    if _SUBJECT.match(after) or _NEGATED.search(before):
        return Role.CITED
    in_brackets = _BRACKET.search(before) and after.lstrip().startswith((")", "]", ",", ";"))
    if in_brackets or _AT_THE_END.match(after):
        return Role.APART
    return Role.CITED if _SENTENCE.search(text, 0, begin) else Role.IN_PROSE


def _role_of(words: list[str], grammar: Grammar) -> Role | None:
    """The role that the ``words`` before a mention give it."""
    tail = " ".join(words)
    if (found := _relation(words, grammar)) is not None:
        denied = _DENIED.search(" ".join(words[: -found[1]]))
        return Role.NOT_MEANT if denied else found[0]
    if (blocks := _BLOCKS.search(tail)) and not _DENIED.search(tail[: blocks.start()].rstrip()):
        return Role.BLOCKED
    if _NOT_MEANT.search(tail):
        return Role.NOT_MEANT
    if _STANDS.search(tail):
        return Role.APART
    return Role.CITED if _CITES.search(tail) else None


def _last_words(text: str, begin: int) -> list[str]:
    before = text[max(0, begin - LONGEST_WORD) : begin].rstrip(" :：`[(")
    before = _KIND_AT_THE_END.sub("", before).rstrip(" :(").removesuffix(" either")
    return folded(before.replace("(", " ( ").replace(":", " ")).split()


def _relation(words: list[str], grammar: Grammar) -> tuple[Role, int] | None:
    """If the last ``words`` say "depends on" or "part of": the role, and how many words say it."""
    for length in range(min(LONGEST, len(words)), 0, -1):
        tail = " ".join(words[-length:]).lstrip("[,;")
        known = grammar.words.get(tail) or PHRASES.get(tail) or LABELS.get(tail)
        if _REQUIRES.fullmatch(tail):
            return Role.REQUIRED, length
        if known is not None and not known.inverse:
            if known.relation is Relation.DEPENDS_ON:
                return Role.REQUIRED, length
            if known.relation is Relation.PART_OF:
                return Role.NOT_MEANT, length
    return None
