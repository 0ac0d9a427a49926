"""What one line says of each list of items in it: by a label, by its sentences, or by what is above it."""

import re
from collections.abc import Iterator, Sequence

from bot.frozen import dataclass, replace
from bot.text.address import whole_row
from bot.text.phrases import CLOSES, NEEDED, NEEDS, PART, PARTS
from bot.text.relations import Grammar
from bot.text.roles import Role, role_at
from bot.text.sentences.above import Over
from bot.text.sentences.clauses import Stated, stated
from bot.text.sentences.groups import Group, Member, Named
from bot.text.sentences.lookalikes import Likeness
from bot.text.sentences.parents import find_marked_parent
from bot.text.sentences.trailers import Trailer
from bot.text.sentences.word_lists import ITEM_KINDS, NOT, OTHERWISE, words
from bot.vocabulary import Relation

_LONGEST_NAME = 14
"""Words of an entry before its item, at most."""
_EACH = re.compile(
    r"\s*(?:(?:for|pour|[:—–-])\s[^.;#()]{1,60}|\([^()]{1,60}\))[,;&\s]\s*(?:(?:and|et)\s+)?"
    r"|,? (?:and|et) (?:on |by |de )?(?:either|one of|soit) ",
    re.IGNORECASE,
)
"""What may be between two lists that share a statement: ``#3 for the server and #4 for the app``."""
_NOT_NEEDED = re.compile(
    r"\s?(?:[(—–:,-] ?|is )(?:optional|optionnel|facultati|soft\b|nice to have|related(?: only|\))"
    r"|no[nt][ -](?:an? )?(?:hard |strictly )?(?:block|bloqu|requir|needed|dependency))",
    re.IGNORECASE,
)
"""After an entry's item: ``#3 (optional)``."""
_AFTER_ALL = re.compile(
    r"[\w/. ]{1,14}, ?|[^()]{1,40} (?:than|but|except|que|sauf) (?:for |on |pr )?", re.IGNORECASE
)
"""A value that begins like "none" and still names an item: ``N/A, #5``, ``no other PR than #5``."""
_GOES_ON = re.compile(r" (?:is|was|has|are|were|have|already|merged|landed|est|a)\b", re.IGNORECASE)
_PLACEHOLDER = re.compile(r"#[A-Za-z_?]*")
_CHANGED = words("bump bumps bumped updated upgraded downgraded pinned added")
"""Words that begin an entry of a changelog."""
_LINKING = words("by with to for of before par avec a pour de avant")
_OPENED = re.compile(r"\s{0,9}\([^()]{0,200}\Z")
_NOT = re.compile(
    r"\b(?:not|no longer|instead of|was|formerly|previously|pas|plus|au lieu) (?:on |by |de )?\Z",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class GroupStatement:
    """The statement about one group. ``least``: the lowest likeness that counts. ``either``: its set of alternatives.

    ``waiting``: the group is in the value of a label such as ``Blocks:``.
    """

    stated: Stated | None
    least: Likeness = Likeness.ITEM
    either: int = 0
    waiting: bool = False
    parent: Member | None = None
    """The member that is marked as the parent: ``#1 (parent), #2``."""

    def read_member(self, member: Member) -> Stated | None:
        """Return what is said of one item of the group."""
        cited = self.stated is None or self.stated.word.relation is Relation.RELATES
        return Stated(PART, member.begin) if cited and member is self.parent else self.stated

    @property
    def closes(self) -> bool:
        return self.stated is not None and self.stated.sure and self.stated.word == CLOSES


def statements_of(
    named: Named, trailers: Sequence[Trailer], over: Over | None, source: str, grammar: Grammar
) -> Iterator[GroupStatement]:
    """The statement about each group of the line. ``over``: what a heading or label above says of it."""
    text = named.line.text
    form = is_unticked(named, source)
    last: GroupStatement | None = None
    reached = 0
    nth = 0
    for group, statement in zip(named.groups, stated(named.words, grammar), strict=True):
        while nth < len(trailers) and trailers[nth].end <= group.begin:
            nth += 1
        trailer = trailers[nth] if nth < len(trailers) else None
        remark = bool(reached) and _OPENED.match(text, reached, group.begin) is not None
        is_void = form and statement is not None and not _holds_unticked(statement)
        found = GroupStatement(None if is_void else statement)
        if over is not None and not reached:
            found = _in_entry(found, named, over, grammar)
        if not reached and (over is None or over.word is not None):
            found = replace(found, parent=find_marked_parent(named))
        label = trailer if trailer and trailer.begin <= group.begin and not remark else None
        if label is not None and not label.inverse:
            found = _in_value(found, group, label, text)
        elif group.option and found.stated is not None and found.stated.word == NEEDS:
            found = GroupStatement(replace(found.stated, sure=False))
        if found.stated is None and last and _EACH.fullmatch(text, reached, group.begin):
            found = replace(last, either=0)
        if form and _PLACEHOLDER.fullmatch(text, group.begin, group.end):
            yield GroupStatement(None)
        elif label is not None and label.inverse and _is_waiting(found, label, over):
            yield replace(found, waiting=True)
        else:
            yield _weakened(found, over)
        if not remark:
            last = found
            reached = group.end


def _is_waiting(found: GroupStatement, label: Trailer, over: Over | None) -> bool:
    """Whether items in the value of an inverse label wait for this one, which other words may contradict."""
    if label.none or (over is not None and over.word is None):
        return False
    return found.stated is None or not found.stated.sure or found.stated.word == NEEDED


def _holds_unticked(stated: Stated) -> bool:
    """Whether ``stated`` counts after an empty checkbox, which may be an unused row of a form or a task to do."""
    return stated.word == NEEDS or not (stated.begin or stated.word == CLOSES)


def _weakened(found: GroupStatement, over: Over | None) -> GroupStatement:
    if over is None or over.word is not None or found.stated is None:
        return found
    return GroupStatement(None if over.void else replace(found.stated, sure=False))


def _in_entry(found: GroupStatement, named: Named, over: Over, grammar: Grammar) -> GroupStatement:
    """What the label above says of the first items of a line, unless its own words say something else."""
    # A sub-issue stays a sub-issue whatever follows it, as in "#3: implements this".
    stated = None if over.word == PARTS and named.opens else found.stated
    if over.word is None or (stated is not None and stated.word != over.word):
        return found
    if stated is not None and stated.sure:
        return replace(found, either=over.either)
    if over.word == NEEDS and _NOT_NEEDED.match(named.line.text, named.groups[0].end):
        return GroupStatement(None)
    sure = True if stated is not None else _stands_for(named, over, grammar)
    if sure is None:
        return found
    least = _least(vague=over.vague or not named.opens)
    return GroupStatement(Stated(over.word, 0, sure and over.sure), least, over.either)


def _stands_for(named: Named, over: Over, grammar: Grammar) -> bool | None:
    """Whether an entry is about its first items: ``#3 …``, ``A1 (#3) …``, ``Load tests (#3)``. ``None``: surely not."""
    if named.opens:
        return True
    line = named.line
    group = named.groups[0]
    before = [word.word for word in named.words if word.end <= group.begin]
    if ITEM_KINDS.issuperset(before):
        return True
    if not line.depth and (over.vague or over.word != NEEDS):
        return None
    if not OTHERWISE.isdisjoint(before[:3]) or not NOT.isdisjoint(before):
        return None
    if over.vague and over.word == NEEDS and (before[0] in _CHANGED or _is_own_label(before)):
        return False
    role = role_at(line.text, group.begin, group.end, grammar)
    if role is Role.FIRST or (role is Role.REQUIRED and over.word == NEEDS):
        return True
    if over.word != NEEDS or role not in (Role.APART, Role.IN_PROSE):
        return None
    called = before[-1] in ITEM_KINDS or before[-1] in grammar.aliases
    apart = called or not before[-1].isalnum()
    return apart and line.depth > 0 and len(before) <= _LONGEST_NAME


def _is_own_label(before: Sequence[str]) -> bool:
    """Whether an entry begins with a relation that ecos does not know, such as ``Consumed by:``."""
    return len(before) == 3 and before[1] in _LINKING and before[2] == ":"


def _in_value(found: GroupStatement, group: Group, trailer: Trailer, text: str) -> GroupStatement:
    """Every item in the value of a label is waited for, unless its own words say something else."""
    stated = found.stated
    if stated is not None and stated.sure and stated.word != NEEDS:
        return found
    none = trailer.none and not (
        _AFTER_ALL.fullmatch(text, trailer.begin, group.begin)
        and not _GOES_ON.match(text, group.end)
    )
    if none or _NOT.search(text, max(trailer.begin, group.begin - 20), group.begin):
        return GroupStatement(None)
    if trailer.vague and group.begin > trailer.begin:
        return found
    return GroupStatement(Stated(NEEDS, trailer.label), _least(vague=trailer.vague))


def _least(*, vague: bool) -> Likeness:
    return Likeness.BRANCH if vague else Likeness.ADDRESS


def is_unticked(named: Named, source: str) -> bool:
    """Whether the line follows an empty checkbox."""
    start, _ = whole_row(source, named.line.start)
    return source[start : named.line.start].rstrip().endswith("[ ]")
