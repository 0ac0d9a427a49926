"""The lists of items in a line, such as ``#3, #4 and #5``, and whether one of their items is enough."""

import re
from collections.abc import Sequence
from itertools import pairwise, takewhile

from bot.frozen import dataclass
from bot.text.address import is_addressed, whole_row
from bot.text.markdown.document import Block, Line
from bot.text.mentions import Sighting, sightings
from bot.text.relations import Grammar
from bot.text.sentences.lookalikes import Likeness, Lookalike, lookalikes
from bot.text.sentences.tokens import ITEM, Naming, Token, tokens

Member = Sighting | Lookalike

_REMARK = r"(?: ?[\u2300-\u2bff\U0001f300-\U0001faff]\ufe0f?)?(?:\s{0,9}\([^()]{0,200}\))?"
"""An emoji or words in brackets, after an item."""
_AND = re.compile(
    rf"{_REMARK}(?P<joint>–|[\s,;&+/\x00-]*(?:(?:and/or|et/ou|as well as|ainsi que|and|et|or|ou bien|ou|soit)\s+)?)"
    r"(?:(?:also|on|by|for|de|par|pr|issue|the)\s+){0,2}",
    re.IGNORECASE,
)
"""What may be between two items of one list: ``#3 (the first), #4 and #5``."""
_OR = re.compile(r"\b(?:or|ou|soit)\b", re.IGNORECASE)
ONE_OF = r"\b(?:one of|either of|l['’]une? (?:des?|d['’]entre)|au choix|au moins une? des?)\b"
_ONE_OF = re.compile(
    rf"{ONE_OF}(?: (?:the|these|those|following|two|ces|deux|prs|issues|tickets)){{0,3}}[\s:]{{0,4}}\Z",
    re.IGNORECASE,
)
_OR_ELSE = re.compile(
    rf"{_REMARK},? \(?(?:or|ou) (?:(?:on|by|for|de|par) )?(?:d['’])?"
    r"(?:an?|some|something|another|any|similar|equivalent|its|une?|son|[ée]quivalent|autre|\w{2,20}ing)\b"
    r"(?![^.,;]{0,60}\b(?:will|won|fails|breaks)\b)",
    re.IGNORECASE,
)
"""An alternative that is not an item: ``#3 or a rewrite``, but not ``needs #3, or the build breaks``."""
_SUBJECT = re.compile(
    r"\s+(?:is|isn['’]t|has|hasn['’]t|was|explains|describes|covers|shows|needs|does|adds|tracks|contains|lists"
    r"|est|n['’]est|a|explique|décrit|couvre|contient)\b",
    re.IGNORECASE,
)
"""A verb after an item, in the singular."""
_WILL_FAIL = re.compile(r"\s(?:will|would|won['’]t|breaks|fails)\b", re.IGNORECASE)
"""After the second item of ``needs #3, or #4 will break``."""
_INSIDE = re.compile(r"/[0-9]+(?:/(?:files|commits|changes)|/?(?:\?[^\s#]{0,200})?#[a-z])")
"""The address of a comment or a file in an item."""
_BY_NAME = re.compile(r"#[0-9]|GH-[0-9]|/[0-9]", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Group:
    """``line.text[begin:end]``. ``choice``: one member is enough. ``option``: a non-item alternative is enough too."""

    members: Sequence[Member]
    begin: int
    end: int
    choice: bool
    option: bool
    names: bool
    """Whether the group has a real mention, not only lookalikes."""


@dataclass(frozen=True, slots=True)
class Named:
    """A line with its lists of items. Each of ``groups`` is one word of ``words``."""

    line: Line
    groups: Sequence[Group]
    words: Sequence[Token]

    @property
    def names(self) -> bool:
        """Whether the line has a real mention, not only lookalikes."""
        return any(group.names for group in self.groups)

    @property
    def opens(self) -> bool:
        """Whether there are only signs before the first items."""
        before = takewhile(lambda one: one.word != ITEM, self.words)
        return bool(self.groups) and all(len(one.word) == 1 for one in before)


def named(line: Line, source: str, grammar: Grammar) -> Named:
    seen = lookalikes(line, source, grammar, sightings(line, source, grammar))
    if seen and line.opens_paragraph_line() and _is_spoken(line, source, grammar):
        seen = []
    lists: list[list[Member]] = []
    reached = 0
    for one in seen:
        if lists and _AND.fullmatch(line.text, reached, max(reached, one.begin)):
            lists[-1].append(one)
        else:
            lists.append([one])
        reached = max(reached, one.end)
    parts = (part for member_list in lists for part in _parted(member_list, line.text))
    groups = [_group(part, line.text) for part in parts]
    items = [Token(ITEM, one.begin, one.end, _naming(one, line, source)) for one in groups]
    if not groups and line.block is not Block.CELL:
        return Named(line, groups, ())
    return Named(line, groups, tokens(line.text, items, line.breaks(source)))


def _is_spoken(line: Line, source: str, grammar: Grammar) -> bool:
    start, end = whole_row(source, line.start)
    return is_addressed(source[start:end], grammar.slug)


def _parted(members: list[Member], text: str) -> list[list[Member]]:
    """Two lists if the last item is the subject of what follows: ``blocked by #3, and #4 has the details``."""
    last = members[-1]
    otherwise = len(members) > 1 and _OR.search(text, members[-2].end, last.begin)
    if (len(members) > 1 and _SUBJECT.match(text, last.end)) or (
        otherwise and _WILL_FAIL.match(text, last.end)
    ):
        return [members[:-1], members[-1:]]
    return [members]


def _group(members: Sequence[Member], text: str) -> Group:
    begin = members[0].begin
    end = 0
    names = False
    for one in members:
        end = max(end, one.end)
        names = names or isinstance(one, Sighting) or one.mention is not None
    choice = len(members) > 1 and _is_choice(members, text)
    return Group(
        members=members,
        begin=begin,
        end=end,
        choice=choice,
        option=bool(_OR_ELSE.match(text, end)),
        names=names,
    )


def _is_choice(members: Sequence[Member], text: str) -> bool:
    """Whether the list is like ``#3, #4 or #5``. A mix such as ``#3 and #4 or #5`` is ambiguous, so all are needed."""
    one_of = _ONE_OF.search(text, max(0, members[0].begin - 60), members[0].begin)
    if not one_of and not _OR.search(text, members[0].end, members[-1].begin):
        return False
    between = (_AND.fullmatch(text, one.end, other.begin) for one, other in pairwise(members))
    joints = [match["joint"] if match else "" for match in between]
    offered = [bool(_OR.search(one)) for one in joints]
    if one_of:
        return all(one.strip() in (",", "/", "") or _OR.search(one) for one in joints[:-1])
    listed = (
        one.strip() == "," or is_offered for one, is_offered in zip(joints, offered, strict=True)
    )
    return offered[-1] and all(listed)


def _naming(group: Group, line: Line, source: str) -> Naming:
    first = group.members[0]
    if not group.names:
        likes = [one.likeness for one in group.members if isinstance(one, Lookalike)]
        return Naming.LOOKALIKE if max(likes) is Likeness.ITEM else Naming.ADDRESS
    if isinstance(first, Lookalike):
        return Naming.PLAIN
    if _INSIDE.search(source, first.mention.start, first.mention.end):
        return Naming.INSIDE
    return Naming.PLAIN if _BY_NAME.search(line.text, first.begin, first.end) else Naming.WORDED
