"""Determines why an entry of a plan mentions an item: the item is its work, its work waits for the item, or
it only cites it.
"""

import re
from collections.abc import Iterator
from enum import Enum
from itertools import pairwise

from bot.basics.vocabulary import Relation
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import VisibleLine
from bot.text.mentions import ItemMention, MentionInLine, find_line_mentions
from bot.text.phrases import MAX_PHRASE_WORDS, RELATION_LABELS, RELATION_PHRASES
from bot.text.relations import MAX_RELATION_WORD_CHARS, GrammarSettings, normalize_words


class MentionRole(Enum):
    """The role that a mentioned item has in an entry of a plan."""

    FIRST = "first"
    """The entry begins with the item: ``#11 Accept the design``, ``A1 (#11) — Accept the design``."""
    APART = "apart"
    """The item stands alone in brackets, or at the end of the entry: ``Accept the design (#11)``."""
    IN_PROSE = "in prose"
    """The item is inside the entry's first sentence: ``Finish #11 and tell the team``."""
    CITED = "cited"
    """The entry only cites the item: ``see #3``, ``solved by #3``, or the URL of a comment."""
    REQUIRED = "required"
    """The entry waits for the item: ``(requires #3)``."""
    BLOCKED = "blocked"
    """The item waits for the entry: ``(blocks #3)``."""
    NOT_MEANT = "not meant"
    """The wording rules out that the item is the entry's work: ``part of #3``, ``Uses: #3``, ``unlike #3``."""


_OPTIONAL_ITEM_KIND = r"(?:(?:the |open )?(?:pr|issue|ticket|epic|pull request|wip)s?\b[\s:-]*)?"
MENTION_SEPARATOR = compile_lazily(r"[\s,;&+/]*(?:(?:and|et|or|ou)\s+(?:(?:in|by|dans|par)\s+)?)?", re.IGNORECASE)
"""Matches what may stand between two mentions of one list, such as a comma or "and"."""
_OR = compile_lazily(r"\b(?:or|ou)\b", re.IGNORECASE)
_AND = compile_lazily(r"\b(?:and|et)\b|[&+]", re.IGNORECASE)
_ENTRY_PREFIX = compile_lazily(
    rf"\W*(?:(?:[a-z]+[ -]?)?[0-9][0-9a-z.]{{0,5}}\W+|[a-z][.):]\W*)?{_OPTIONAL_ITEM_KIND}", re.IGNORECASE
)
"""Matches what may precede an item that still counts as the beginning of its entry, such as ``A1 (``."""
_OPENING_BRACKET = compile_lazily(rf"[(\[]\s*{_OPTIONAL_ITEM_KIND}\Z", re.IGNORECASE)
_ONLY_PUNCTUATION_LEFT = compile_lazily(r"\W*\Z")
_TRAILING_ITEM_KIND = compile_lazily(rf"\b{_OPTIONAL_ITEM_KIND}\Z", re.IGNORECASE)
_COMMENT_OR_DIFF_URL = compile_lazily(r"/[0-9]+(?:/(?:files|commits|changes)|/?(?:\?[^\s#]*)?#[a-z])")
_WORDS_AFTER_SUBJECT = compile_lazily(
    r"['’]s\b|\s+(?:is|isn['’]t|has|was|did|does|shows|explains|est|a)\b", re.IGNORECASE
)
"""Matches words such as "is" or "shows", which make the item before them the subject of a sentence."""
_SENTENCE_BREAK = compile_lazily(r"[.!?]\s+[A-Z]")
_AFTER_WORD = compile_lazily(r"\b(?:after|once|apres|une fois)\Z")
_BLOCKS_WORD = compile_lazily(r"\b(?:(?:un)?blocks|(?:de)?bloque)\Z")
_NEGATED_CLAUSE = compile_lazily(r"\b(?:not|never|ne)\b[^,;:.()]*\Z|n['’]t\b[^,;:.()]*\Z", re.IGNORECASE)
_TRAILING_NEGATION = compile_lazily(r"(?:\b(?:not|no longer|never|without|ne|sans)|n['’]t)(?: \S+)?\Z")
_CONTRAST_PHRASE = compile_lazily(r"\b(?:unlike|not|instead of|pas|au lieu de)\Z")
_TRACKED_IN_PHRASE = compile_lazily(r"\b(?:(?:tracked|implemented|handled|covered|suivie?) \w+|moved to)\Z")
_CITATION_PHRASE = compile_lazily(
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
_OPTIONAL_SELF_REFERENCE = compile_lazily(
    r"\W*(?:(?:this|it|ceci|cette)(?: issue| work| pr)?(?: is| est)?\W*)?", re.IGNORECASE
)

_NON_WORK_RELATIONS = (Relation.USES, Relation.INTEGRATES, Relation.FEEDS)

MentionWithRole = tuple[ItemMention, MentionRole]


def find_mention_roles(line: VisibleLine, source: str, grammar: GrammarSettings) -> Iterator[MentionWithRole]:
    """Yield each mention of ``line`` with its role. The mentions of one list, such as ``#3 and #4``, have the
    same role.
    """
    for group in _group_adjacent_mentions(line, source, grammar):
        role = classify_mention_role(line.text, group[0].begin, group[-1].end, grammar)
        for line_mention in group:
            mention = line_mention.mention
            is_comment_url = role is not MentionRole.REQUIRED and _COMMENT_OR_DIFF_URL.search(
                source, mention.start, mention.end
            )
            yield mention, MentionRole.CITED if is_comment_url else role


def find_either_or_dependencies(
    line: VisibleLine, source: str, grammar: GrammarSettings
) -> Iterator[tuple[ItemMention, ...]]:
    """Yield each group of dependencies of which ``line`` needs only one, as in ``(requires #2 or #3)``."""
    if not _OR.search(line.text):
        return
    for group in _group_adjacent_mentions(line, source, grammar):
        separators = " ".join(line.text[left.end : right.begin] for left, right in pairwise(group))
        role = classify_mention_role(line.text, group[0].begin, group[-1].end, grammar)
        if role is MentionRole.REQUIRED and is_joined_by_or(separators):
            yield tuple(line_mention.mention for line_mention in group)


def is_joined_by_or(words: str) -> bool:
    """Return whether ``words`` join items with "or", and never with "and"."""
    return bool(_OR.search(words)) and not _AND.search(words)


def starts_with_relation_phrase(line: VisibleLine, source: str, grammar: GrammarSettings) -> bool:
    """Return whether ``line`` begins like ``Blocked by #3`` or ``Part of #3``, and so names no work of its own."""
    first_mentions = find_line_mentions(line, source, grammar)[:1]
    words = _list_preceding_words(line.text, first_mentions[0].begin) if first_mentions else []
    relation_match = _match_final_dependency_or_parent_phrase(words, grammar)
    if relation_match is None:
        return bool(first_mentions) and _follows_uses_integrates_or_feeds_label(
            line.text, first_mentions[0].begin, grammar
        )
    return bool(_OPTIONAL_SELF_REFERENCE.fullmatch(" ".join(words[: -relation_match[1]])))


def _follows_uses_integrates_or_feeds_label(text: str, begin: int, grammar: GrammarSettings) -> bool:
    """Return whether all of ``text`` before ``begin`` is a label such as ``Uses:``, which introduces no work."""
    label, colon, rest = text[: min(begin, MAX_RELATION_WORD_CHARS)].partition(":")
    meaning = grammar.words.get(normalize_words(label)) if colon and not rest.strip() else None
    return meaning is not None and meaning.relation in _NON_WORK_RELATIONS


def _group_adjacent_mentions(line: VisibleLine, source: str, grammar: GrammarSettings) -> list[list[MentionInLine]]:
    """Split the mentions of ``line`` into lists, such as ``#3, #4 and #5``."""
    groups: list[list[MentionInLine]] = []
    for line_mention in find_line_mentions(line, source, grammar):
        end = groups[-1][-1].end if groups else 0
        if groups and MENTION_SEPARATOR.fullmatch(line.text, end, max(end, line_mention.begin)):
            groups[-1].append(line_mention)
        else:
            groups.append([line_mention])
    return groups


def classify_mention_role(text: str, begin: int, end: int, grammar: GrammarSettings) -> MentionRole:
    """Return the role of the mention, or list of mentions, at ``text[begin:end]``, judging by the words around it."""
    before = text[max(0, begin - MAX_RELATION_WORD_CHARS) : begin]
    after = text[end : end + MAX_RELATION_WORD_CHARS]
    if (role := _infer_role_from_preceding_words(_list_preceding_words(text, begin), grammar)) is not None:
        return role
    if _follows_uses_integrates_or_feeds_label(text, begin, grammar):
        return MentionRole.NOT_MEANT
    if begin <= MAX_RELATION_WORD_CHARS and _ENTRY_PREFIX.fullmatch(before) and "\x01" not in before:
        return MentionRole.FIRST
    if _WORDS_AFTER_SUBJECT.match(after) or _NEGATED_CLAUSE.search(before):
        return MentionRole.CITED
    in_brackets = _OPENING_BRACKET.search(before) and after.lstrip().startswith((")", "]", ",", ";"))
    if in_brackets or _ONLY_PUNCTUATION_LEFT.match(after):
        return MentionRole.APART
    return MentionRole.CITED if _SENTENCE_BREAK.search(text, 0, begin) else MentionRole.IN_PROSE


def _infer_role_from_preceding_words(words: list[str], grammar: GrammarSettings) -> MentionRole | None:
    """Return the role that the ``words`` before a mention give it, or None if they do not decide it."""
    phrase = " ".join(words)
    if (relation_match := _match_final_dependency_or_parent_phrase(words, grammar)) is not None:
        negation = _TRAILING_NEGATION.search(" ".join(words[: -relation_match[1]]))
        return MentionRole.NOT_MEANT if negation else relation_match[0]
    if (blocks_word := _BLOCKS_WORD.search(phrase)) and not _TRAILING_NEGATION.search(
        phrase[: blocks_word.start()].rstrip()
    ):
        return MentionRole.BLOCKED
    if _CONTRAST_PHRASE.search(phrase):
        return MentionRole.NOT_MEANT
    if _TRACKED_IN_PHRASE.search(phrase):
        return MentionRole.APART
    return MentionRole.CITED if _CITATION_PHRASE.search(phrase) else None


def _list_preceding_words(text: str, begin: int) -> list[str]:
    """Return the normalized words shortly before ``begin``, without a final kind of item such as "issue"."""
    before = text[max(0, begin - MAX_RELATION_WORD_CHARS) : begin].rstrip(" :：`[(")
    before = _TRAILING_ITEM_KIND.sub("", before).rstrip(" :(").removesuffix(" either")
    return normalize_words(before.replace("(", " ( ").replace(":", " ")).split()


def _match_final_dependency_or_parent_phrase(
    words: list[str], grammar: GrammarSettings
) -> tuple[MentionRole, int] | None:
    """If ``words`` end in a phrase that means "depends on" or "part of", return the role it gives and its
    number of words.
    """
    for length in range(min(MAX_PHRASE_WORDS, len(words)), 0, -1):
        tail = " ".join(words[-length:]).lstrip("[,;")
        meaning = grammar.words.get(tail) or RELATION_PHRASES.get(tail) or RELATION_LABELS.get(tail)
        if _AFTER_WORD.fullmatch(tail):
            return MentionRole.REQUIRED, length
        if meaning is not None and not meaning.inverse:
            if meaning.relation is Relation.DEPENDS_ON:
                return MentionRole.REQUIRED, length
            if meaning.relation is Relation.PART_OF:
                return MentionRole.NOT_MEANT, length
    return None
