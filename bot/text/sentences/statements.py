"""Decides which relation a line states for each list of items in it: by a label, by its sentences, or by the
text above it.
"""

import re
from collections.abc import Iterator, Sequence

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Relation
from bot.text.bot_address import find_line_bounds
from bot.text.lazy_pattern import compile_lazily
from bot.text.mention_roles import MentionRole, classify_mention_role
from bot.text.phrases import MEANS_BLOCKS, MEANS_CLOSES, MEANS_CONTAINS, MEANS_DEPENDS_ON, MEANS_PART_OF
from bot.text.relations import GrammarSettings
from bot.text.sentences.clauses import StatedRelation, find_stated_relations
from bot.text.sentences.groups import GroupMember, ItemReferenceGroup, LineWithItemGroups
from bot.text.sentences.list_labels import ListLabelMeaning
from bot.text.sentences.lookalikes import ReferenceLikeness
from bot.text.sentences.parents import find_item_marked_as_parent
from bot.text.sentences.trailers import DependencyTrailer
from bot.text.sentences.word_lists import ITEM_KINDS, NEGATIONS, NON_DEPENDENCY_WORDS, make_word_set

_MAX_WORDS_BEFORE_ITEM = 14
"""The greatest number of words that a list entry may have before its item."""
_SHARED_STATEMENT_SEPARATOR = compile_lazily(
    r"\s*(?:(?:for|pour|[:—–-])\s[^.;#()]{1,60}|\([^()]{1,60}\))[,;&\s]\s*(?:(?:and|et)\s+)?"
    r"|,? (?:and|et) (?:on |by |de )?(?:either|one of|soit) ",
    re.IGNORECASE,
)
"""Matches what may stand between two lists that share a statement, as in ``#3 for the server and #4 for the app``."""
_KIND_OF_WORK = compile_lazily(
    r"(?:the |l )?(?:epic|epique|epopee|story|feature|(?:umbrella|master|tracking) (?:issue|ticket|epic)"
    r"|(?:sub ?|sous )?(?:issue|task|tache|ticket))s?"
)
"""Matches the words before an entry's item if they only say what kind of item it is."""
_EPIC_WORDS = make_word_set("epic epique epopee")
_NEXT_EPIC_SEPARATOR = compile_lazily(
    r"(?: ?\([^()]{1,60}\))?(?:[,;]|,? (?:and|et|&)) (?:epic|[ée]pop[ée]e) ", re.IGNORECASE
)
"""Matches what stands between the items of ``Epic #2 (billing), Epic #3``."""
_OPTIONAL_REMARK = compile_lazily(
    r"\s?(?:[(—–:,-] ?|is )(?:optional|optionnel|facultati|soft\b|nice to have|related(?: only|\))"
    r"|no[nt][ -](?:an? )?(?:hard |strictly )?(?:block|bloqu|requir|needed|dependency))",
    re.IGNORECASE,
)
"""Matches a remark after an entry's item that says that the item is not required, as in ``#3 (optional)``."""
_NONE_WITH_EXCEPTION = compile_lazily(
    r"[\w/. ]{1,14}, ?|[^()]{1,40} (?:than|but|except|que|sauf) (?:for |on |pr )?", re.IGNORECASE
)
"""Matches the start of a value that begins like "none" and still names an item: ``N/A, #5``, ``no other PR
than #5``.
"""
_VERB_AFTER_ITEM = compile_lazily(r" (?:is|was|has|are|were|have|already|merged|landed|est|a)\b", re.IGNORECASE)
_PLACEHOLDER = compile_lazily(r"#[A-Za-z_?]*")
_CHANGELOG_WORDS = make_word_set("bump bumps bumped updated upgraded downgraded pinned added")
"""Words that begin an entry of a changelog."""
_LABEL_PREPOSITIONS = make_word_set("by with to for of before par avec a pour de avant")
_UNCLOSED_BRACKET = compile_lazily(r"\s{0,9}\([^()]{0,200}\Z")
_NEGATION_BEFORE_ITEM = compile_lazily(
    r"\b(?:not|no longer|instead of|was|formerly|previously|pas|plus|au lieu) (?:on |by |de )?\Z", re.IGNORECASE
)


class ItemGroupRelation(Record):
    """What a line states about one group of items."""

    stated: StatedRelation | None
    least: ReferenceLikeness = ReferenceLikeness.ITEM
    """The lowest likeness at which a lookalike in the group counts."""
    either: int = 0
    """The id of the set of alternatives that the group belongs to, or 0 if it belongs to none."""
    waiting: bool = False
    """Whether the group is in the value of a label such as ``Blocks:``."""
    parent: GroupMember | None = None
    """The member that is marked as the parent: ``#1 (parent), #2``."""

    def get_relation_for_member(self, member: GroupMember) -> StatedRelation | None:
        """Return the relation that is stated for one item of the group, or None."""
        cited = self.stated is None or self.stated.word.relation is Relation.RELATES
        return StatedRelation(MEANS_PART_OF, member.begin) if cited and member is self.parent else self.stated

    @property
    def certainly_closes_items(self) -> bool:
        """Whether the line states for certain that the text's own item closes the items of the group."""
        return self.stated is not None and self.stated.sure and self.stated.word == MEANS_CLOSES


def parse_relation_for_each_item_group(
    named: LineWithItemGroups,
    trailers: Sequence[DependencyTrailer],
    list_label: ListLabelMeaning | None,
    source: str,
    grammar: GrammarSettings,
) -> Iterator[ItemGroupRelation]:
    """Yield the statement about each group of items in the line, in order.

    ``list_label`` is what a heading or label above the line says about it.
    """
    text = named.line.text
    is_unticked_row = follows_empty_checkbox(named, source)
    previous: ItemGroupRelation | None = None
    reached = 0
    trailer_index = 0
    starts_with_epic = not _EPIC_WORDS.isdisjoint(_list_words_before_first_item(named)[-1:])
    for group, statement in zip(named.groups, find_stated_relations(named.words, grammar), strict=True):
        while trailer_index < len(trailers) and trailers[trailer_index].end <= group.begin:
            trailer_index += 1
        trailer = trailers[trailer_index] if trailer_index < len(trailers) else None
        in_brackets = bool(reached) and _UNCLOSED_BRACKET.match(text, reached, group.begin) is not None
        is_void = (
            is_unticked_row and statement is not None and not _does_relation_count_after_unticked_checkbox(statement)
        )
        group_statement = ItemGroupRelation(None if is_void else statement)
        if list_label is not None and not reached:
            group_statement = _apply_relation_of_list_label(group_statement, named, list_label, grammar)
        if not reached and (list_label is None or list_label.word is not None):
            group_statement = replace(group_statement, parent=find_item_marked_as_parent(named))
        label = trailer if trailer and trailer.begin <= group.begin and not in_brackets else None
        if label is not None and not label.inverse:
            group_statement = _apply_depends_on_trailer(group_statement, group, label, text)
        elif group.option and group_statement.stated is not None and group_statement.stated.word == MEANS_DEPENDS_ON:
            group_statement = ItemGroupRelation(replace(group_statement.stated, sure=False))
        if (
            group_statement.stated is None
            and previous
            and _SHARED_STATEMENT_SEPARATOR.fullmatch(text, reached, group.begin)
        ):
            group_statement = replace(previous, either=0)
        if previous and _continues_list_of_epics(previous, text, reached, group) and starts_with_epic:
            group_statement = previous
        if is_unticked_row and _PLACEHOLDER.fullmatch(text, group.begin, group.end):
            yield ItemGroupRelation(None)
        elif label is not None and label.inverse and _are_items_blocked_by_own_item(group_statement, label, list_label):
            yield replace(group_statement, waiting=True)
        else:
            yield _weaken_or_drop_relation_under_label(group_statement, list_label)
        if not in_brackets:
            previous = group_statement
            reached = group.end


def _list_words_before_first_item(named: LineWithItemGroups) -> list[str]:
    return [word.word for word in named.words if word.end <= named.groups[0].begin]


def _continues_list_of_epics(
    previous: ItemGroupRelation, text: str, previous_end: int, group: ItemReferenceGroup
) -> bool:
    """Return whether ``group`` is one more epic in a list of dependencies."""
    return (
        previous.stated is not None
        and previous.stated.word.relation is Relation.DEPENDS_ON
        and _NEXT_EPIC_SEPARATOR.fullmatch(text, previous_end, group.begin) is not None
    )


def _starts_with_kind_of_work(named: LineWithItemGroups, list_label: ListLabelMeaning) -> bool:
    """Return whether an entry of a list of dependencies or parts begins like ``Epic #2``.

    Elsewhere these words name a parent or a part. Here the list's label says how the item is related.
    """
    applies = list_label.word in (MEANS_DEPENDS_ON, MEANS_BLOCKS) or (
        list_label.word == MEANS_CONTAINS and named.line.depth > 0
    )
    return applies and bool(_KIND_OF_WORK.fullmatch(" ".join(_list_words_before_first_item(named))))


def _are_items_blocked_by_own_item(
    statement: ItemGroupRelation, label: DependencyTrailer, list_label: ListLabelMeaning | None
) -> bool:
    """Return whether the items in the value of an inverse label, such as ``Blocks:``, wait for the text's own item.

    Other words of the line, or a label above it, may contradict the inverse label.
    """
    if label.none or (list_label is not None and list_label.word is None):
        return False
    return statement.stated is None or not statement.stated.sure or statement.stated.word == MEANS_BLOCKS


def _does_relation_count_after_unticked_checkbox(statement: StatedRelation) -> bool:
    """Return whether ``statement`` counts after an empty checkbox, which may be an unused row of a form or a
    task to do.
    """
    return statement.word == MEANS_DEPENDS_ON or not (statement.begin or statement.word == MEANS_CLOSES)


def _weaken_or_drop_relation_under_label(
    statement: ItemGroupRelation, list_label: ListLabelMeaning | None
) -> ItemGroupRelation:
    """Turn ``statement`` into a guess under a label like ``Options:``, and drop it under one like ``Removed:``.

    Under any other label, or none, it is returned unchanged.
    """
    if list_label is None or list_label.word is not None or statement.stated is None:
        return statement
    return ItemGroupRelation(None if list_label.void else replace(statement.stated, sure=False))


def _apply_relation_of_list_label(
    statement: ItemGroupRelation, named: LineWithItemGroups, list_label: ListLabelMeaning, grammar: GrammarSettings
) -> ItemGroupRelation:
    """Return the statement about a line's first items that the label above makes, unless the line's own words
    say something else.
    """
    # A sub-issue stays a sub-issue whatever follows it, as in "#3: implements this".
    own_statement = None if list_label.word == MEANS_CONTAINS and named.starts_with_item else statement.stated
    if (
        own_statement is not None
        and own_statement.word.relation is Relation.PART_OF
        and _starts_with_kind_of_work(named, list_label)
    ):
        if find_item_marked_as_parent(named):
            return statement
        own_statement = None
    if list_label.word is None or (own_statement is not None and own_statement.word != list_label.word):
        return statement
    if own_statement is not None and own_statement.sure:
        return replace(statement, either=list_label.either)
    if list_label.word == MEANS_DEPENDS_ON and _OPTIONAL_REMARK.match(named.line.text, named.groups[0].end):
        return ItemGroupRelation(None)
    sure = True if own_statement is not None else _is_entry_about_first_items(named, list_label, grammar)
    if sure is None:
        return statement
    least = _choose_min_likeness_for_lookalikes(vague=list_label.vague or not named.starts_with_item)
    return ItemGroupRelation(StatedRelation(list_label.word, 0, sure and list_label.sure), least, list_label.either)


def _is_entry_about_first_items(
    named: LineWithItemGroups, list_label: ListLabelMeaning, grammar: GrammarSettings
) -> bool | None:
    """Return whether a list entry is about its first items, as in ``#3 …``, ``A1 (#3) …`` or ``Load tests (#3)``.

    True means that it surely is, False that this is only a guess, and None that it surely is not.
    """
    if named.starts_with_item:
        return True
    line = named.line
    group = named.groups[0]
    before = _list_words_before_first_item(named)
    if ITEM_KINDS.issuperset(before) or _starts_with_kind_of_work(named, list_label):
        return True
    if not line.depth and (list_label.vague or list_label.word != MEANS_DEPENDS_ON):
        return None
    if not NON_DEPENDENCY_WORDS.isdisjoint(before[:3]) or not NEGATIONS.isdisjoint(before):
        return None
    if (
        list_label.vague
        and list_label.word == MEANS_DEPENDS_ON
        and (before[0] in _CHANGELOG_WORDS or _starts_with_unknown_relation_label(before))
    ):
        return False
    role = classify_mention_role(line.text, group.begin, group.end, grammar)
    if role is MentionRole.FIRST or (role is MentionRole.REQUIRED and list_label.word == MEANS_DEPENDS_ON):
        return True
    is_dependency = list_label.word == MEANS_DEPENDS_ON or (
        list_label.word == MEANS_BLOCKS and not _EPIC_WORDS.isdisjoint(before)
    )
    if not is_dependency or role not in (MentionRole.APART, MentionRole.IN_PROSE):
        return None
    follows_item_noun = before[-1] in ITEM_KINDS or before[-1] in grammar.aliases
    is_set_apart = follows_item_noun or not before[-1].isalnum()
    return is_set_apart and line.depth > 0 and len(before) <= _MAX_WORDS_BEFORE_ITEM


def _starts_with_unknown_relation_label(before: Sequence[str]) -> bool:
    """Return whether an entry begins with the label of a relation that ecos does not know, such as ``Consumed by:``."""
    return len(before) == 3 and before[1] in _LABEL_PREPOSITIONS and before[2] == ":"


def _apply_depends_on_trailer(
    statement: ItemGroupRelation, group: ItemReferenceGroup, trailer: DependencyTrailer, text: str
) -> ItemGroupRelation:
    """Return the statement about a group in the value of a label such as ``Depends on:``.

    Every item in such a value is a dependency, unless its own words say something else.
    """
    own_statement = statement.stated
    if own_statement is not None and own_statement.sure and own_statement.word != MEANS_DEPENDS_ON:
        return statement
    means_none = trailer.none and not (
        _NONE_WITH_EXCEPTION.fullmatch(text, trailer.begin, group.begin) and not _VERB_AFTER_ITEM.match(text, group.end)
    )
    if means_none or _NEGATION_BEFORE_ITEM.search(text, max(trailer.begin, group.begin - 20), group.begin):
        return ItemGroupRelation(None)
    if trailer.vague and group.begin > trailer.begin:
        return statement
    return ItemGroupRelation(
        StatedRelation(MEANS_DEPENDS_ON, trailer.label), _choose_min_likeness_for_lookalikes(vague=trailer.vague)
    )


def _choose_min_likeness_for_lookalikes(*, vague: bool) -> ReferenceLikeness:
    """Return the lowest likeness at which a lookalike counts under a label. Under a vague label, an arbitrary
    URL does not count.
    """
    return ReferenceLikeness.BRANCH if vague else ReferenceLikeness.ADDRESS


def follows_empty_checkbox(named: LineWithItemGroups, source: str) -> bool:
    """Return whether the line's text follows an empty checkbox."""
    start, _ = find_line_bounds(source, named.line.start)
    return source[start : named.line.start].rstrip().endswith("[ ]")
