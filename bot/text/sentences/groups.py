"""Finds the lists of items in a line, such as ``#3, #4 and #5``, and decides whether one item of a list is enough."""

import re
from collections.abc import Sequence
from itertools import pairwise, takewhile

from bot.basics.record import Record
from bot.text.bot_address import find_line_bounds, is_addressed_to_bot
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, VisibleLine
from bot.text.mentions import MentionInLine, find_line_mentions
from bot.text.relations import GrammarSettings
from bot.text.sentences.lookalikes import ReferenceLikeness, ReferenceLookalike, merge_mentions_with_lookalikes
from bot.text.sentences.tokens import ITEM, ReferenceStyle, Token, tokenize

GroupMember = MentionInLine | ReferenceLookalike
"""One element of a list of items: a real mention, or text that only looks like one."""

_REMARK = r"(?: ?[\u2300-\u2bff\U0001f300-\U0001faff]\ufe0f?)?(?:\s{0,9}\([^()]{0,200}\))?"
"""The pattern for an optional emoji and optional words in brackets after an item."""
_LIST_SEPARATOR = compile_lazily(
    rf"{_REMARK}(?P<joint>–|[\s,;&+/\x00-]*(?:(?:and/or|et/ou|as well as|ainsi que|and|et|or|ou bien|ou|soit)\s+)?)"
    r"(?:(?:also|on|by|for|de|par|pr|issue|the)\s+){0,2}",
    re.IGNORECASE,
)
"""Matches what may stand between two items of one list, as in ``#3 (the first), #4 and #5``."""
_OR = compile_lazily(r"\b(?:or|ou|soit)\b", re.IGNORECASE)
ONE_OF = r"\b(?:one of|either of|l['’]une? (?:des?|d['’]entre)|au choix|au moins une? des?)\b"
_ONE_OF_BEFORE_ITEMS = compile_lazily(
    rf"{ONE_OF}(?: (?:the|these|those|following|two|ces|deux|prs|issues|tickets)){{0,3}}[\s:]{{0,4}}\Z", re.IGNORECASE
)
_NON_ITEM_ALTERNATIVE = compile_lazily(
    rf"{_REMARK},? \(?(?:or|ou) (?:(?:on|by|for|de|par) )?(?:d['’])?"
    r"(?:an?|some|something|another|any|similar|equivalent|its|une?|son|[ée]quivalent|autre|\w{2,20}ing)\b"
    r"(?![^.,;]{0,60}\b(?:will|won|fails|breaks)\b)",
    re.IGNORECASE,
)
"""Matches an alternative that is not an item, as in ``#3 or a rewrite``, but not in ``needs #3, or the build
breaks``.
"""
_SINGULAR_VERB = compile_lazily(
    r"\s+(?:is|isn['’]t|has|hasn['’]t|was|explains|describes|covers|shows|needs|does|adds|tracks|contains|lists"
    r"|est|n['’]est|a|explique|décrit|couvre|contient)\b",
    re.IGNORECASE,
)
"""Matches a verb in the singular after an item, which shows that this item alone is its subject."""
_WILL_FAIL = compile_lazily(r"\s(?:will|would|won['’]t|breaks|fails)\b", re.IGNORECASE)
"""Matches the predicted consequence after the second item of a sentence like ``needs #3, or #4 will break``."""
_URL_INTO_ITEM = compile_lazily(r"/[0-9]+(?:/(?:files|commits|changes)|/?(?:\?[^\s#]{0,200})?#[a-z])")
"""Matches the URL of a comment or a file within an item."""
_VISIBLE_ITEM_NUMBER = compile_lazily(r"#[0-9]|GH-[0-9]|/[0-9]", re.IGNORECASE)
"""Matches an item's number in visible text, as in ``#3``, ``GH-3`` or ``issues/3``."""


class ItemReferenceGroup(Record):
    """A list of one or more items in a line, such as ``#3, #4 and #5``. Its text is ``line.text[begin:end]``."""

    members: Sequence[GroupMember]
    begin: int
    end: int
    choice: bool
    """Whether one member is enough, as in ``#3 or #4``."""
    option: bool
    """Whether an alternative that is not an item is enough too, as in ``#3 or a rewrite``."""
    names: bool
    """Whether the group has a real mention, not only lookalikes."""


class LineWithItemGroups(Record):
    """A line together with its lists of items and its tokens."""

    line: VisibleLine
    groups: Sequence[ItemReferenceGroup]
    words: Sequence[Token]
    """The tokens of the line. Each of ``groups`` is a single token among them."""

    @property
    def has_real_item_mention(self) -> bool:
        """Whether the line has a real mention, not only lookalikes."""
        return any(group.names for group in self.groups)

    @property
    def starts_with_item(self) -> bool:
        """Whether the line has items, and only tokens of one character, such as punctuation, come before the
        first of them.
        """
        before = takewhile(lambda token: token.word != ITEM, self.words)
        return bool(self.groups) and all(len(token.word) == 1 for token in before)


def tokenize_line_and_group_items(line: VisibleLine, source: str, grammar: GrammarSettings) -> LineWithItemGroups:
    """Find the mentions and lookalikes in ``line``, combine them into lists, and split the line into tokens.

    A line that addresses the bot has no items. A line without items gets tokens only if it is a cell of a
    table.
    """
    members = merge_mentions_with_lookalikes(line, source, grammar, find_line_mentions(line, source, grammar))
    if members and line.is_top_level_text_line() and _is_addressed_to_bot(line, source, grammar):
        members = []
    lists: list[list[GroupMember]] = []
    reached = 0
    for member in members:
        if lists and _LIST_SEPARATOR.fullmatch(line.text, reached, max(reached, member.begin)):
            lists[-1].append(member)
        else:
            lists.append([member])
        reached = max(reached, member.end)
    parts = (part for member_list in lists for part in _split_off_item_that_starts_next_clause(member_list, line.text))
    groups = [_build_item_reference_group(part, line.text) for part in parts]
    items = [Token(ITEM, group.begin, group.end, _classify_reference_style(group, line, source)) for group in groups]
    if not groups and line.block is not BlockKind.CELL:
        return LineWithItemGroups(line, groups, ())
    return LineWithItemGroups(line, groups, tokenize(line.text, items, line.find_line_break_tags(source)))


def _is_addressed_to_bot(line: VisibleLine, source: str, grammar: GrammarSettings) -> bool:
    start, end = find_line_bounds(source, line.start)
    return is_addressed_to_bot(source[start:end], grammar.slug)


def _split_off_item_that_starts_next_clause(members: list[GroupMember], text: str) -> list[list[GroupMember]]:
    """Return ``members`` as one list, or as two lists if the last item is the subject of the words that follow.

    An example of two lists is ``blocked by #3, and #4 has the details``.
    """
    last = members[-1]
    follows_or = len(members) > 1 and _OR.search(text, members[-2].end, last.begin)
    if (len(members) > 1 and _SINGULAR_VERB.match(text, last.end)) or (follows_or and _WILL_FAIL.match(text, last.end)):
        return [members[:-1], members[-1:]]
    return [members]


def _build_item_reference_group(members: Sequence[GroupMember], text: str) -> ItemReferenceGroup:
    begin = members[0].begin
    end = 0
    has_mention = False
    for member in members:
        end = max(end, member.end)
        has_mention = has_mention or isinstance(member, MentionInLine) or member.mention is not None
    choice = len(members) > 1 and _is_either_or_list(members, text)
    return ItemReferenceGroup(
        members=members,
        begin=begin,
        end=end,
        choice=choice,
        option=bool(_NON_ITEM_ALTERNATIVE.match(text, end)),
        names=has_mention,
    )


def _is_either_or_list(members: Sequence[GroupMember], text: str) -> bool:
    """Return whether one item of the list is enough, as in ``#3, #4 or #5``.

    A mix such as ``#3 and #4 or #5`` is ambiguous, so all of its items are needed.
    """
    one_of = _ONE_OF_BEFORE_ITEMS.search(text, max(0, members[0].begin - 60), members[0].begin)
    if not one_of and not _OR.search(text, members[0].end, members[-1].begin):
        return False
    separators = (
        _LIST_SEPARATOR.fullmatch(text, member.end, next_member.begin) for member, next_member in pairwise(members)
    )
    joints = [match["joint"] if match else "" for match in separators]
    or_flags = [bool(_OR.search(shared)) for shared in joints]
    if one_of:
        return all(shared.strip() in (",", "/", "") or _OR.search(shared) for shared in joints[:-1])
    listed = (shared.strip() == "," or has_or for shared, has_or in zip(joints, or_flags, strict=True))
    return or_flags[-1] and all(listed)


def _classify_reference_style(group: ItemReferenceGroup, line: VisibleLine, source: str) -> ReferenceStyle:
    """Return how the items of ``group`` are written: plainly, as a link with other words, as a lookalike and so on."""
    first = group.members[0]
    if not group.names:
        likenesses = [member.likeness for member in group.members if isinstance(member, ReferenceLookalike)]
        return ReferenceStyle.LOOKALIKE if max(likenesses) is ReferenceLikeness.ITEM else ReferenceStyle.ADDRESS
    if isinstance(first, ReferenceLookalike):
        return ReferenceStyle.PLAIN
    if _URL_INTO_ITEM.search(source, first.mention.start, first.mention.end):
        return ReferenceStyle.INSIDE
    return (
        ReferenceStyle.PLAIN
        if _VISIBLE_ITEM_NUMBER.search(line.text, first.begin, first.end)
        else ReferenceStyle.WORDED
    )
