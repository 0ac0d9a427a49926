"""Extracts the links that a text states: which items it mentions, and with which relation.

A *statement* in a sentence, a label, a heading or a table gives a typed link. Every other mention only
*relates* the two items, with a *guess* if its words may mean more. There must never be a typed link that
nobody meant.
"""

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from itertools import groupby

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Relation
from bot.text.entries import PlanOutline
from bot.text.markdown.document import BlockKind, MarkdownDocument, VisibleLine
from bot.text.markdown.reader import parse_markdown
from bot.text.markdown.tasklists import blank_out_tasklist_fences
from bot.text.mentions import ItemMention, MentionInLine, parse_single_item_reference
from bot.text.phrases import MEANS_DEPENDS_ON
from bot.text.relations import DirectedRelation, GrammarSettings
from bot.text.sentences.clauses import StatedRelation
from bot.text.sentences.closing_keywords import (
    has_closing_keyword,
    has_closing_keyword_before_repository_alias,
    normalize_closing_keywords,
)
from bot.text.sentences.groups import ItemReferenceGroup, LineWithItemGroups, tokenize_line_and_group_items
from bot.text.sentences.list_labels import ListLabelMeaning, ListLabelTracker
from bot.text.sentences.lookalikes import ReferenceLikeness
from bot.text.sentences.stacked_pulls import find_dependencies_in_pull_stacks
from bot.text.sentences.statements import ItemGroupRelation, follows_empty_checkbox, parse_relation_for_each_item_group
from bot.text.sentences.tables import TokenizedCell, group_cells_into_tables, parse_relations_of_table_cells
from bot.text.sentences.trailers import (
    DependencyTrailer,
    find_line_trailers,
    find_trailers_in_label_and_value_cells,
    find_trailers_with_value_below_label,
    is_inline_code_saying_no_dependency,
)
from bot.text.sentences.wrapped_lines import join_wrapped_lines

MAX_EVIDENCE_CHARS = 120
"""The maximum length, in code points, of the words that are kept as proof of a statement."""


class LinkStatement(Record):
    """A link that a text states between its own item and a mentioned item.

    ``source[start:end]`` are its words: the label and the item if they are close together, and otherwise the
    item alone.
    """

    relation: Relation
    inverse: bool
    mention: ItemMention
    start: int
    end: int
    keyword: bool = False
    """Whether one of GitHub's closing keywords is right before the item.

    In a pull request's description, the keyword counts whatever the sentence says. Before the short name of a
    repository, it counts only if the sentence states that the item is closed.
    """
    listed: bool = False
    """Whether another item is between this item and the closing keyword, so that the pull request does not
    close this item.
    """
    guess: DirectedRelation | None = None
    """The relation that a plain mention may mean."""
    either: int = 0
    """A number shared by dependencies that are alternatives, as in ``#3 or #4``. It is 0 for all other links."""

    @property
    def is_dependency(self) -> bool:
        """Whether the statement says that the text's own item depends on the mentioned item."""
        return self.relation is Relation.DEPENDS_ON and not self.inverse

    @property
    def closes_mentioned_item(self) -> bool:
        """Whether the statement says that the text's own item, if that is a pull request, closes the mentioned item."""
        return self.keyword or (self.relation is Relation.CLOSES and not self.inverse)

    @property
    def is_recognized_as_closing_by_github(self) -> bool:
        """Whether GitHub itself reads the statement as closing the item. GitHub knows no short names of
        repositories.
        """
        return self.keyword and (self.mention.owner is not None or self.mention.repo is None)


class UnresolvedDependency(Record):
    """A stated dependency, written at ``source[start:end]``, that is not a valid mention of an item."""

    start: int
    end: int
    shaped: bool = True
    """Whether the words look like a reference. If they do not, they are the value of a label."""
    meant: str | None = None
    """The reference that the words may mean."""
    inverse: bool = False
    """Whether the named work waits for the text's own item instead, as in ``Blocks: gaer#1``. Then ``shaped``
    is always true.
    """
    either: int = 0
    """A number shared by dependencies that are alternatives, as in :class:`LinkStatement`."""


class ParsedLinks(Record):
    """The links that one text states, and its dependencies that name no item."""

    claims: tuple[LinkStatement, ...] = ()
    """The stated links, including the plain mentions."""
    unread: tuple[UnresolvedDependency, ...] = ()
    """The stated dependencies that name no item."""


def read_links(
    document: MarkdownDocument,
    grammar: GrammarSettings,
    outline: PlanOutline | None = None,
    *,
    description: bool = False,
) -> ParsedLinks:
    """Return the links that a text states, in order and one for each relation to each target, and the
    dependencies that name no item.

    A plain mention of an item is left out if the same text has a guess about that item, and a guess is left
    out if the text has a statement. Lines that address the bot state nothing. The caller must check whether a
    target is the text's own item.

    Pass ``outline`` for a text that may be a plan. ``description`` says that the text is not a comment, so
    that its author's notes count.
    """
    source = document.source
    statements = [*_read_links_in_lines(document.lines, source, grammar), *_read_tasklist_dependencies(source, grammar)]
    if description and document.notes:
        statements = sorted(
            (*statements, *_read_links_in_author_notes(document, grammar)), key=lambda statement: statement.start
        )
    links = (statement for statement in statements if isinstance(statement, LinkStatement))
    unresolved = tuple(statement for statement in statements if isinstance(statement, UnresolvedDependency))
    return ParsedLinks(
        _deduplicate_statements(_discount_statements_of_plan_entries(links, outline) if outline else links), unresolved
    )


def _discount_statements_of_plan_entries(
    statements: Iterator[LinkStatement], outline: PlanOutline
) -> Iterator[LinkStatement]:
    """Downgrade or drop what a plan's entries say about their own work, since that is not a statement about
    the plan.
    """
    number_starts = {mention.start for mention in outline.numbers}
    aside_starts = {mention.start for mention in outline.aside}
    for statement in statements:
        if statement.mention.start in aside_starts:
            yield _build_mention_only_link(statement.mention)
        elif statement.mention.start not in number_starts:
            yield statement
    yield from map(_build_mention_only_link, outline.fenced)


def _build_mention_only_link(mention: ItemMention) -> LinkStatement:
    """Return the statement for an item that is only mentioned, which has the relation ``RELATES``."""
    end = min(mention.end, mention.start + MAX_EVIDENCE_CHARS)
    return LinkStatement(Relation.RELATES, False, mention, mention.start, end)


def apply_github_closing_keywords(statements: Sequence[LinkStatement]) -> tuple[LinkStatement, ...]:
    """Reinterpret ``statements`` as GitHub reads a pull request's description: a keyword closes only the item
    right after it.

    A dependency remains a dependency, as in ``Depends on the fix #5``.
    """
    return _deduplicate_statements(
        adjusted for statement in statements for adjusted in _apply_github_closing_keyword(statement)
    )


def _apply_github_closing_keyword(statement: LinkStatement) -> Iterator[LinkStatement]:
    """Yield the statements that ``statement`` becomes in the description of a pull request."""
    if statement.keyword or statement.listed:
        relation = Relation.CLOSES if statement.keyword else Relation.RELATES
        yield replace(statement, relation=relation, inverse=False, guess=None, either=0)
    if statement.is_dependency or not (statement.keyword or statement.listed):
        yield replace(statement, keyword=False, listed=False)


def _deduplicate_statements(statements: Iterator[LinkStatement]) -> tuple[LinkStatement, ...]:
    """Drop repeated statements, and keep only the most certain ones about each target.

    A statement with a closing keyword is kept whatever its certainty.
    """
    first_by_key: dict[object, tuple[LinkStatement, object, int]] = {}
    highest_certainty: dict[object, int] = {}
    for statement in statements:
        target = statement.mention.to_target_key()
        certainty = _rank_certainty(statement)
        key = (statement.relation, statement.inverse, statement.keyword, statement.guess, statement.either, target)
        first_by_key.setdefault(key, (statement, target, certainty))
        if certainty >= highest_certainty.get(target, 0):
            highest_certainty[target] = certainty
    return tuple(
        statement
        for statement, target, certainty in first_by_key.values()
        if statement.keyword or certainty == highest_certainty[target]
    )


def _rank_certainty(statement: LinkStatement) -> int:
    """Return 2 for a typed link, 1 for a guess and 0 for a plain mention."""
    return 2 if statement.relation is not Relation.RELATES else int(statement.guess is not None)


def _read_links_in_author_notes(
    document: MarkdownDocument, grammar: GrammarSettings
) -> Iterator[LinkStatement | UnresolvedDependency]:
    """Yield the statements in the document's notes, except plain mentions and closing statements.

    A note may still be somebody else's words, so it closes nothing.
    """
    for statement in _read_links_in_lines(document.notes, document.source, grammar):
        if isinstance(statement, UnresolvedDependency) or statement.relation not in (Relation.RELATES, Relation.CLOSES):
            yield statement


def _read_tasklist_dependencies(
    source: str, grammar: GrammarSettings
) -> Iterator[LinkStatement | UnresolvedDependency]:
    """Yield the dependencies that ``[tasklist]`` blocks state. Their other entries are left to the reader of plans."""
    unfenced_source, blocks = blank_out_tasklist_fences(source)
    lines = parse_markdown(unfenced_source).lines if blocks else ()
    starts = [line.start for line in lines]
    for start, end in blocks:
        block_lines = lines[bisect_left(starts, start) : bisect_left(starts, end)]
        for statement in _read_links_in_lines(block_lines, unfenced_source, grammar):
            if isinstance(statement, UnresolvedDependency) or statement.relation is Relation.DEPENDS_ON:
                yield statement


def _read_links_in_lines(
    lines: Sequence[VisibleLine], source: str, grammar: GrammarSettings
) -> Iterator[LinkStatement | UnresolvedDependency]:
    """Yield the links and the unresolved dependencies that ``lines`` state."""
    label_tracker = ListLabelTracker(grammar, source)
    for is_table, adjacent_lines in groupby(lines, lambda line: line.block is BlockKind.CELL):
        parsed_lines = [tokenize_line_and_group_items(line, source, grammar) for line in adjacent_lines]
        if is_table:
            yield from _read_links_in_tables(parsed_lines, source, grammar, label_tracker.find_table_label())
            continue
        parsed_lines = join_wrapped_lines(parsed_lines, source, grammar)
        stack_statements = find_dependencies_in_pull_stacks(parsed_lines, source)
        entry_labels = dict(find_trailers_with_value_below_label(parsed_lines, source, grammar))
        for parsed_line in parsed_lines:
            labels = find_line_trailers(parsed_line.line, parsed_line.groups, source, grammar)
            if not labels and parsed_line.line.start in entry_labels:
                labels = [entry_labels[parsed_line.line.start]]
            if not parsed_line.groups and not labels:
                label_tracker.skip_line(parsed_line)
                continue
            list_label = label_tracker.advance_to_line(parsed_line)
            if parsed_line.line.start in stack_statements:
                for index, group in enumerate(parsed_line.groups):
                    stack_relation = None if index else stack_statements[parsed_line.line.start]
                    yield from _build_links_for_item_group(parsed_line.line, group, ItemGroupRelation(stack_relation))
            else:
                yield from _read_links_in_one_line(parsed_line, labels, list_label, source, grammar)


def _read_links_in_tables(
    parsed_cells: Sequence[LineWithItemGroups],
    source: str,
    grammar: GrammarSettings,
    list_label: ListLabelMeaning | None,
) -> Iterator[LinkStatement | UnresolvedDependency]:
    """Yield the links and the unresolved dependencies that the cells of adjacent tables state."""
    cell_by_start = {parsed_cell.line.start: parsed_cell for parsed_cell in parsed_cells}
    labels_by_start = {
        row[1].start: [
            *find_trailers_in_label_and_value_cells(row[0], row[1], cell_by_start[row[1].start].groups, grammar)
        ]
        for table in group_cells_into_tables([parsed_cell.line for parsed_cell in parsed_cells], source)
        for row in table
        if len(row) == 2 and (row is not table[0] or cell_by_start[row[1].start].groups)
        if row is table[0] or len(table[0]) <= 2
    }
    cells = [TokenizedCell(parsed_cell.line, parsed_cell.words) for parsed_cell in parsed_cells]
    label_relation = list_label.word if list_label else None
    notes = {
        cell_note.cell.line.start: cell_note
        for cell_note in parse_relations_of_table_cells(cells, source, grammar, label_relation)
    }
    for start, parsed_cell in cell_by_start.items():
        note = notes.get(start)
        labels = labels_by_start.get(start, [])
        if note is None or not note.others:
            context = ListLabelMeaning(note.word, vague=True) if note and note.word else None
            context = ListLabelMeaning(None) if note and note.unclear else context
            yield from _read_links_in_one_line(parsed_cell, labels, context, source, grammar)
        else:
            for group in parsed_cell.groups:
                yield from _build_links_for_item_group(parsed_cell.line, group, ItemGroupRelation(None))


def _read_links_in_one_line(
    parsed_line: LineWithItemGroups,
    labels: Sequence[DependencyTrailer],
    list_label: ListLabelMeaning | None,
    source: str,
    grammar: GrammarSettings,
) -> Iterator[LinkStatement | UnresolvedDependency]:
    """Yield the links that one line states, and an unresolved dependency for each label whose value names no item."""
    if parsed_line.groups:
        statements = pull_statements = [
            *parse_relation_for_each_item_group(parsed_line, labels, list_label, source, grammar)
        ]
        is_task = list_label is not None and parsed_line.line.depth > 0  # "TODO:" above "- fix gear#5"
        has_keyword_before_alias = not is_task and any(
            has_closing_keyword_before_repository_alias(parsed_line.line.text, group) for group in parsed_line.groups
        )
        if has_keyword_before_alias and (normalized_line := normalize_closing_keywords(parsed_line)) != parsed_line:
            pull_statements = [
                *parse_relation_for_each_item_group(normalized_line, labels, list_label, source, grammar)
            ]
        for group, statement, pull_statement in zip(parsed_line.groups, statements, pull_statements, strict=True):
            yield from _build_links_for_item_group(
                parsed_line.line, group, statement, closes=pull_statement.certainly_closes_items
            )
    if not labels or (list_label is not None and list_label.word is None):
        return
    begins = [group.begin for group in parsed_line.groups]
    for label in labels:
        has_no_items = bisect_left(begins, label.begin) == bisect_left(begins, label.end)
        if has_no_items and not label.none and not label.inverse:
            number = f"#{parsed_line.line.text[label.begin : label.end]}"
            likely_reference = number if parse_single_item_reference(number, 0, grammar) else None
            start, end = parsed_line.line.to_source_span(label.begin, label.end)
            if likely_reference or not (
                label.vague
                or follows_empty_checkbox(parsed_line, source)
                or is_inline_code_saying_no_dependency(source[start:end])
            ):
                yield UnresolvedDependency(start, end, shaped=False, meant=likely_reference)


def _build_links_for_item_group(
    line: VisibleLine, group: ItemReferenceGroup, statement: ItemGroupRelation, *, closes: bool = False
) -> Iterator[LinkStatement | UnresolvedDependency]:
    """Yield a link or an unresolved dependency for the members of one list of items, such as ``#3, #4 and #5``.

    ``closes`` says that, if the text belongs to a pull request, its words state that the pull request closes
    these items.
    """
    stated_relation = statement.stated
    is_dependency = stated_relation is not None and stated_relation.sure and stated_relation.word == MEANS_DEPENDS_ON
    alternatives_id = 0
    if is_dependency and group.choice:
        alternatives_id = statement.either or line.to_source_span(group.begin, group.begin + 1)[0] + 1
    elif is_dependency and len(group.members) == 1:
        alternatives_id = statement.either
    closing = (
        group.names
        and has_closing_keyword(line.text, group)
        and (closes or not has_closing_keyword_before_repository_alias(line.text, group))
    )
    for index, member in enumerate(group.members):
        if isinstance(member, MentionInLine):
            link = _build_link_statement(line, member, statement.get_relation_for_member(member), alternatives_id)
            yield replace(link, keyword=not index, listed=index > 0) if closing else link
        elif is_dependency and member.likeness >= statement.least:
            yield UnresolvedDependency(*member.span, meant=member.meant, either=alternatives_id)
        elif statement.waiting and member.likeness is ReferenceLikeness.ITEM:
            yield UnresolvedDependency(*member.span, meant=member.meant, inverse=True)
        elif member.mention is not None:
            yield _build_mention_only_link(member.mention)


def _build_link_statement(
    line: VisibleLine, line_mention: MentionInLine, stated_relation: StatedRelation | None, alternatives_id: int
) -> LinkStatement:
    """Build the link for one mention from the relation that is stated about it. An uncertain relation becomes
    a guess.
    """
    mention = line_mention.mention
    if stated_relation is None:
        return _build_mention_only_link(mention)
    start = mention.start
    word = stated_relation.word
    if stated_relation.begin < line_mention.begin:
        begins_line = not line.text[: stated_relation.begin].strip(" \x02")
        offset = line.start if begins_line else line.to_source_span(stated_relation.begin, stated_relation.begin + 1)[0]
        start = offset if mention.end - offset <= MAX_EVIDENCE_CHARS else start
    end = min(mention.end, start + MAX_EVIDENCE_CHARS)
    if stated_relation.sure or word.relation is Relation.RELATES:
        return LinkStatement(word.relation, word.inverse, mention, start, end, either=alternatives_id)
    return LinkStatement(Relation.RELATES, False, mention, start, end, guess=word)
