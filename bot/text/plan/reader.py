"""Turns the lines and tables of a text into the entries of an outline."""

import re
from collections.abc import Sequence
from copy import replace
from itertools import groupby

from bot.text.bot_address import find_line_bounds, is_addressed_to_bot
from bot.text.entries import OutlineEntry, OutlineEntryKind, PlanOutline, WhereCountsAsWork
from bot.text.headings import HeadingTopic
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, MarkdownDocument, VisibleLine
from bot.text.markdown.lists import (
    find_checklist_lines,
    find_heading_level,
    find_list_marker,
    is_list_introduction,
    render_line_as_plain_text,
)
from bot.text.markdown.reader import parse_markdown
from bot.text.markdown.tasklists import blank_out_tasklist_fences
from bot.text.mention_roles import (
    MentionRole,
    MentionWithRole,
    find_either_or_dependencies,
    find_mention_roles,
    starts_with_relation_phrase,
)
from bot.text.mentions import ItemMention
from bot.text.plain import to_plain_line
from bot.text.plan.front_matter import read_front_matter, read_front_matter_tasks
from bot.text.plan.line_hierarchy import build_line_hierarchy, list_lines_except_front_matter_and_html
from bot.text.plan.nesting import (
    clear_mistaken_goal_flags,
    clear_mistaken_step_flags,
    nest_by_task_numbers,
    propagate_dependencies,
)
from bot.text.plan.no_work import find_out_of_scope, find_self_descriptions
from bot.text.plan.numbering import TASK_ID, find_numbers_of_issue_numbered_headings
from bot.text.plan.steps import (
    DONE_STATUS,
    StepsAndCriteria,
    find_steps,
    is_done_cancelled_or_archived_status,
    is_single_task_file,
)
from bot.text.plan.table import has_status_owner_or_dependency_column, read_table_rows
from bot.text.plan.topics import (
    LABEL_LEVEL,
    PLAIN_ENTRY_COUNTS_BY_TOPIC,
    HeadingTopicTracker,
    is_acceptance_criteria_label,
)
from bot.text.relations import GrammarSettings
from bot.text.sentences.list_labels import drop_prose_between_blocker_label_and_list
from bot.text.sentences.tables import group_cells_into_tables
from bot.text.unknown_roles import find_roles_of_unresolved_references

_STRIKETHROUGH_START = compile_lazily(r"[*_\s]*(?:~|<(?:del|s|strike)>)", re.IGNORECASE)
_ISSUE_FORM_CHECKBOX = compile_lazily(r"(?:I|[Jj]e)\s|[IJj]['’]|There is (?:no|an) existing|Searched\b")
"""Matches the words of a checkbox in an issue form, such as "I have read the FAQ"."""
FINISHED_MARK = compile_lazily(
    r"[✅✔✓☑]|:(?:white|heavy)_check_mark:"
    r"|(?:^|[(\[—–:-] ?)(?:done|completed?|fait|termin[ée]e?|none|n/a|aucune?)\W{0,3}$",
    re.IGNORECASE,
)
"""Matches the mark of a plain entry that needs no more work."""
_GOAL_TOPICS = (HeadingTopic.WORK, HeadingTopic.PLAN, HeadingTopic.SCOPE)
_CRITERIA_WORD = compile_lazily(r"crit[eè]r|accept|defini|défini", re.IGNORECASE)
_NUMBERED_PREPARATION = compile_lazily(r"[0-9]+\.? (?:d[ée]pend[ae]nc|pr[ée]requis|pr[ée]alable)", re.IGNORECASE)
_CHECKBOX_COUNTS_BY_TOPIC = {
    HeadingTopic.EXCLUDED: WhereCountsAsWork.NOWHERE,
    HeadingTopic.DIARY: WhereCountsAsWork.NOWHERE,
    HeadingTopic.BLOCKERS: WhereCountsAsWork.IN_MASTERS,
}
"""The topics under which a checkbox does not count as work everywhere, each with where it does count."""


class OutlineReader:
    """Builds the outline of one text in a single pass over its lines."""

    def __init__(self, document: MarkdownDocument, grammar: GrammarSettings, limit: int, awaited: bool) -> None:
        self.source, self.tasklist_spans = blank_out_tasklist_fences(document.source)
        self.document = parse_markdown(self.source) if self.tasklist_spans else document
        self.grammar = grammar
        self.max_entry_chars = limit
        self.includes_all_mentions = awaited
        """Whether the items that an entry waits for, or is part of, count among its mentions."""
        self.outline = PlanOutline()
        self.entries = self.outline.entries
        self.open_headings: list[tuple[int, int]] = []
        """The level and the entry index of each heading that is open at the current line, outermost first."""
        self.topics = HeadingTopicTracker(self.source)
        self.open_entries: list[tuple[int, int]] = []
        """The depth and the index of each list entry that further lines may continue, outermost first."""
        self.continuation_dependencies = set[ItemMention]()
        """The dependencies that continuation lines of entries state."""
        self.criterion_number = 0
        """The number of the latest criterion, in a text that numbers its criteria as ``#1``, ``#2``."""
        self.has_task_ids = False
        """Whether an earlier checkbox was work with an ID such as ``T001`` or ``1.2``."""
        self.lines = list_lines_except_front_matter_and_html(self.document)
        self.section_numbers = find_numbers_of_issue_numbered_headings(self.lines)
        self.steps = StepsAndCriteria()

    def run(self) -> PlanOutline:
        """Read all lines and tables, and return the outline."""
        lines = self.lines
        self._find_steps()
        checklist_starts = find_checklist_lines(lines, self.source)
        for is_table, group in groupby(lines, lambda line: line.block is BlockKind.CELL):
            if is_table:
                for table in group_cells_into_tables([*group], self.source):
                    self._add_table_rows(table)
                continue
            for line in drop_prose_between_blocker_label_and_list(group, self.grammar):
                self._add_line_to_outline(line, in_checklist=line.start in checklist_starts)
        self._discount_lines_that_are_no_work()
        nest_by_task_numbers(self.entries)
        propagate_dependencies(self.outline)
        clear_mistaken_step_flags(self.entries)
        clear_mistaken_goal_flags(self.entries)
        entries_with_items = [
            entry for entry in self.entries if entry.stands and entry.counts is not WhereCountsAsWork.NOWHERE
        ]
        # In a list of steps without items, a continuation line's dependency is the issue's own.
        if not entries_with_items:
            self.outline.aside = [
                mention for mention in self.outline.aside if mention not in self.continuation_dependencies
            ]
        elif len(entries_with_items) == len(lines):  # nothing but a list of items
            self.entries[:] = (replace(entry, counts=WhereCountsAsWork.EVERYWHERE) for entry in entries_with_items)
        return self.outline

    def _find_steps(self) -> None:
        """Find the steps of the plan, which are work without a checkbox or an item.

        Tasks in the front matter are the only steps, and so is the title in the file of a single task. They
        are added as entries at once.
        """
        places = build_line_hierarchy(self.lines, self.source)
        passed_over = find_out_of_scope(places, self.source) | find_self_descriptions(places)
        self.steps = find_steps([place for place in places if place not in passed_over])
        self.steps.no_work.update(place.line.start for place in passed_over)
        front_matter = read_front_matter(self.source)
        if tasks := read_front_matter_tasks(self.source):
            self.steps.work.clear()
            self.steps.no_work.update(place.line.start for place in places)
            for task in tasks:
                self._add_front_matter_step(task.words, task.span, task.status)
        elif is_single_task_file(front_matter, places):
            self.steps.work.clear()
            span = range(*front_matter.spans["title"])
            self._add_front_matter_step(front_matter.get("title"), span, front_matter.get("status"))

    def _add_front_matter_step(self, words: str, span: range, status: str) -> None:
        """Add a task of the front matter as an entry, unless it is cancelled."""
        is_done = bool(DONE_STATUS.match(status))
        if is_done or not is_done_cancelled_or_archived_status(status):
            entry = OutlineEntry(
                kind=OutlineEntryKind.TASK,
                words=to_plain_line(words, self.max_entry_chars),
                start=span.start,
                end=span.stop,
                counts=WhereCountsAsWork.EVERYWHERE,
                step=True,
                finished=is_done,
            )
            self.entries.append(entry)

    def _discount_lines_that_are_no_work(self) -> None:
        """Keep rules, schedules and the like from counting as work. One that stands for an item still counts."""
        for index, entry in enumerate(self.entries):
            if entry.start in self.steps.no_work and not (entry.stands or entry.unknown):
                self.entries[index] = replace(entry, counts=WhereCountsAsWork.NOWHERE, goal=False)

    def _mark_entry_if_plan_step(self, index: int | None) -> None:
        """Mark the entry at ``index`` as a step, if its line is one of the plan's steps and is not struck through."""
        if index is None or self.entries[index].start not in self.steps.work:
            return
        entry = self.entries[index]
        if _STRIKETHROUGH_START.match(self.source, entry.start):
            return
        self.entries[index] = replace(
            entry,
            counts=WhereCountsAsWork.IN_MASTERS if entry.counts is WhereCountsAsWork.NOWHERE else entry.counts,
            step=True,
            finished=self.steps.work[entry.start],
        )

    def _read_mention_roles(self, line: VisibleLine) -> list[MentionWithRole]:
        """Return the items that ``line`` mentions with their roles. Numbers of the plan's own sections are
        recorded separately.
        """
        mention_roles: list[MentionWithRole] = []
        for mention, role in find_mention_roles(line, self.source, self.grammar):
            if mention.repo is None and mention.number in self.section_numbers:
                self.outline.numbers.append(mention)
            else:
                mention_roles.append((mention, role))
        return mention_roles

    def _add_line_to_outline(self, line: VisibleLine, *, in_checklist: bool) -> None:
        """Add ``line`` to the outline as a heading, criterion, task or reference, or as the continuation of
        an entry.
        """
        start, end = find_line_bounds(self.source, line.start)
        line_prefix = self.source[start : line.start]
        if is_addressed_to_bot(self.source[start:end], self.grammar.slug):
            return
        marker = find_list_marker(line, self.source)
        while self.open_entries and not _is_inside_list_entry(line, marker is not None, self.open_entries[-1][0]):
            self.open_entries.pop()
        mention_roles = self._read_mention_roles(line)
        if self.open_entries and not line_prefix and mention_roles and self._starts_new_sentence(line):
            self.open_entries.clear()  # Markdown joins it to the last entry, but it is not indented
        if self._is_in_tasklist_block(line):
            self.outline.fenced += (mention for mention, _ in mention_roles)
        if not marker and not self.open_entries:
            self.topics.lead_in = line.text
        if line.block is BlockKind.HEADING:
            self._add_heading(line, mention_roles, find_heading_level(line, self.source))
        elif line.start in self.steps.criteria and not mention_roles:
            self._add_acceptance_criterion(line, mention_roles, "x" if self.steps.criteria[line.start] else " ")
        elif line.start in self.steps.work and not marker and not mention_roles:
            self._mark_entry_if_plan_step(self._add_entry(OutlineEntryKind.TASK, [line], mention_roles))
        elif self.open_entries and self._continues_open_entry(line, mention_roles, marker):
            self._add_continuation_line_to_entry(
                self.open_entries[-1][1], line, mention_roles, nested=marker is not None
            )
            self.topics.close_headings(LABEL_LEVEL + line.depth + (marker is None))
            if is_acceptance_criteria_label(line, self.source):
                self.topics.open_heading(LABEL_LEVEL + line.depth, line)
        elif marker:
            self.topics.close_headings(LABEL_LEVEL + line.depth)
            if marker["box"] and self._is_acceptance_criterion(line, mention_roles):
                self._add_acceptance_criterion(line, mention_roles, marker["box"])
            else:
                self._add_list_entry(line, mention_roles, marker["box"], in_checklist=in_checklist)
        elif self._is_phase_dependency_line(line):
            self._add_continuation_line_to_entry(len(self.entries) - 1, line, mention_roles, nested=False)
        else:
            # The second line of a wrapped entry is still under the label of its list, such as "Out:".
            label_level = LABEL_LEVEL + line.depth + 1 if line.depth and line_prefix else LABEL_LEVEL
            self.topics.close_headings(label_level)
            self._add_entry(OutlineEntryKind.REFERENCE, [line], mention_roles)
            if not mention_roles and is_list_introduction(line, self.source):
                self.topics.open_heading(min(label_level, LABEL_LEVEL + line.depth), line)

    def _starts_new_sentence(self, line: VisibleLine) -> bool:
        return line.text[:1].isupper() or starts_with_relation_phrase(line, self.source, self.grammar)

    def _is_phase_dependency_line(self, line: VisibleLine) -> bool:
        """Return whether ``line`` is like "Blocked by #3" and comes right below a heading such as "Phase 2"."""
        last_entry = self.entries[-1] if self.entries else None
        if (
            last_entry is None
            or last_entry.kind is not OutlineEntryKind.HEADING
            or self.topics.current_topic is not HeadingTopic.WORK
        ):
            return False
        has_number = any(map(str.isdecimal, self.source[last_entry.start : last_entry.end]))
        return has_number and (
            starts_with_relation_phrase(line, self.source, self.grammar)
            or MentionRole.REQUIRED in find_roles_of_unresolved_references(line, self.source, self.grammar)
        )

    def _add_heading(self, line: VisibleLine, mention_roles: list[MentionWithRole], level: int) -> None:
        while self.open_headings and self.open_headings[-1][0] >= level:
            self.open_headings.pop()
        if (index := self._add_entry(OutlineEntryKind.HEADING, [line], mention_roles)) is not None:
            self.open_headings.append((level, index))
            self._mark_entry_if_plan_step(None if mention_roles else index)
        if not self._is_in_tasklist_block(line):
            self.topics.close_headings(level)
            self.topics.open_heading(level, line)

    def _continues_open_entry(
        self, line: VisibleLine, mention_roles: list[MentionWithRole], marker: re.Match[str] | None
    ) -> bool:
        """Return whether a line inside an entry continues that entry, instead of being a new one."""
        if marker is None or starts_with_relation_phrase(line, self.source, self.grammar):
            return True
        if marker["box"] or line.start in self.steps.work:
            return False
        only_cites = bool(mention_roles) and not _select_items_that_line_stands_for(mention_roles, allow_prose=False)
        return only_cites or self.entries[self.open_entries[-1][1]].ticked is not None

    def _is_acceptance_criterion(self, line: VisibleLine, mention_roles: list[MentionWithRole]) -> bool:
        """Return whether a line with a checkbox is an acceptance criterion. One that lists an issue is work,
        even under "Validation".
        """
        if self.topics.current_topic is not HeadingTopic.CRITERIA or self._is_in_tasklist_block(line):
            return False
        if self.has_task_ids and TASK_ID.match(line.text):
            return bool(_CRITERIA_WORD.search(self.topics.lead_in))
        if (
            not mention_roles
            or mention_roles[0][1] is not MentionRole.FIRST
            or self._starts_with_criterion_number(line)
        ):
            return True
        return self.source[mention_roles[0][0].end : line.end].lstrip()[:1].islower()  # "#3 is closed"

    def _starts_with_criterion_number(self, criterion: VisibleLine) -> bool:
        """Return whether ``criterion`` begins with ``#1`` or the next such number. Some tools number their
        criteria that way.
        """
        numbers = ("#1 ", f"#{self.criterion_number + 1} ")
        return self.source.startswith(numbers, criterion.start, criterion.end)

    def _add_acceptance_criterion(self, line: VisibleLine, mention_roles: list[MentionWithRole], box: str) -> None:
        if mention_roles and self._starts_with_criterion_number(line):
            self.criterion_number = mention_roles[0][0].number
            self.outline.numbers.append(mention_roles[0][0])
            mention_roles = mention_roles[1:]
        if not starts_with_relation_phrase(line, self.source, self.grammar):
            self.outline.aside += (mention for mention, _ in mention_roles)
        index = self._add_entry(OutlineEntryKind.TASK, [line], mention_roles)
        if index is not None:
            is_struck = bool(_STRIKETHROUGH_START.match(self.source, line.start))
            entry = self.entries[index]
            self.entries[index] = replace(entry, ticked=box in "xX", criterion=not is_struck)
            if line.depth:
                self.open_entries.append((line.depth, index))

    def _add_list_entry(
        self, line: VisibleLine, mention_roles: list[MentionWithRole], box: str | None, *, in_checklist: bool
    ) -> None:
        """Add an entry of a list as a task or a reference, and decide where it counts as work.

        ``box`` is the character in its checkbox, if it has one. ``in_checklist`` says whether any entry of
        its list has a checkbox.
        """
        states_relation = starts_with_relation_phrase(line, self.source, self.grammar)
        own_items = _select_items_that_line_stands_for(mention_roles, allow_prose=bool(box))
        begins_with_item = any(role is MentionRole.FIRST for _, role in mention_roles)
        is_step = line.start in self.steps.work and not own_items and not states_relation
        if box:
            is_work = self._is_in_tasklist_block(line) or (
                not mention_roles and self._is_numbered_task_under_prerequisites_title(line)
            )
            topic = HeadingTopic.WORK if is_work else self.topics.current_topic
            counts = _CHECKBOX_COUNTS_BY_TOPIC.get(topic, WhereCountsAsWork.EVERYWHERE)
            is_task = True
            self.has_task_ids |= bool(TASK_ID.match(line.text))
        else:
            counts = (
                WhereCountsAsWork.NOWHERE
                if in_checklist
                else self.topics.decide_where_plain_entry_counts_as_work(
                    is_unambiguous=begins_with_item or not mention_roles
                )
            )
            is_task = (counts is not WhereCountsAsWork.NOWHERE or is_step) and not states_relation
        is_struck = _STRIKETHROUGH_START.match(self.source, line.start) and not (
            begins_with_item and "(" not in line.text
        )
        if states_relation or is_struck or _ISSUE_FORM_CHECKBOX.match(line.text):
            counts = WhereCountsAsWork.NOWHERE
        elif counts is not WhereCountsAsWork.NOWHERE and (box or own_items):
            is_in_blocked_column = self.topics.current_topic is HeadingTopic.STUCK
            self.outline.aside += (
                mention for mention, _ in mention_roles if is_in_blocked_column or mention not in own_items
            )
        elif in_checklist and self.topics.current_topic is HeadingTopic.WORK:
            self.outline.aside += own_items
        index = self._add_entry(OutlineEntryKind.TASK if is_task else OutlineEntryKind.REFERENCE, [line], mention_roles)
        if index is not None and is_task:
            ticked = box in "xX" if box else None
            unknown_roles = find_roles_of_unresolved_references(line, self.source, self.grammar)
            begins_with_reference = begins_with_item or MentionRole.FIRST in unknown_roles
            is_history = ticked and self.topics.current_topic is HeadingTopic.REMARKS
            tracks_item = box and begins_with_reference and not is_history
            self.entries[index] = replace(
                self.entries[index],
                ticked=ticked,
                stands=own_items,
                counts=counts,
                goal=not box and not own_items and self._is_open_work_without_checkbox_or_item([line]),
                in_passing=not begins_with_reference,
                citing=not tracks_item
                and self.topics.may_entry_only_cite_items(explicit=begins_with_reference or bool(box)),
                unknown=MentionRole.FIRST in unknown_roles
                or (MentionRole.APART in unknown_roles and not begins_with_item),
            )
            self._mark_entry_if_plan_step(index if is_step else None)
            self.open_entries.append((line.depth, index))
        if not box and not mention_roles and (is_list_introduction(line, self.source) or len(line.text.split()) <= 2):
            self.topics.open_heading(LABEL_LEVEL + line.depth, line)

    def _is_numbered_task_under_prerequisites_title(self, line: VisibleLine) -> bool:
        """Return whether the checkbox ``line`` is a numbered task in a group such as "1. Dependencies"."""
        title = self.topics.lead_in
        return bool(TASK_ID.match(line.text) and _NUMBERED_PREPARATION.match(title))

    def _add_continuation_line_to_entry(
        self, index: int, line: VisibleLine, mention_roles: list[MentionWithRole], *, nested: bool
    ) -> None:
        """Add a continuation line, or a ``nested`` entry without a checkbox, to the entry at ``index``."""
        entry = self.entries[index]
        is_task = entry.kind is OutlineEntryKind.TASK and not entry.criterion
        line_items = _select_items_that_line_stands_for(mention_roles, allow_prose=False) if is_task else ()
        begins_with_item = nested and any(role is MentionRole.FIRST for _, role in mention_roles)
        own_items = (*entry.stands, *(line_items if begins_with_item or not entry.stands else ()))
        is_work = entry.counts is not WhereCountsAsWork.NOWHERE and (entry.ticked is not None or own_items)
        if is_work or entry.criterion:
            self.outline.aside += (mention for mention, _ in mention_roles if mention not in own_items)
        mentions = self._select_entry_mentions(mention_roles)
        requires = _filter_mentions_by_role(MentionRole.REQUIRED, mention_roles)
        self.continuation_dependencies.update(requires)
        self.entries[index] = replace(
            entry,
            blocks=(*entry.blocks, *_filter_mentions_by_role(MentionRole.BLOCKED, mention_roles)),
            mentions=(*entry.mentions, *mentions),
            stands=own_items,
            requires=(*entry.requires, *requires),
            in_passing=entry.in_passing and not begins_with_item,
        )
        self._add_either_or_and_unresolved_dependencies(index, line)

    def _add_either_or_and_unresolved_dependencies(self, index: int, line: VisibleLine) -> None:
        """Add the alternative and the unknown dependencies that ``line`` states to the entry at ``index``."""
        alternatives = [*find_either_or_dependencies(line, self.source, self.grammar)]
        is_unknown = MentionRole.REQUIRED in find_roles_of_unresolved_references(line, self.source, self.grammar)
        if is_unknown and self.entries[index].kind is OutlineEntryKind.HEADING:
            self.outline.phase_lines.append(range(*find_line_bounds(self.source, line.start)))
        if alternatives or is_unknown:
            entry = self.entries[index]
            self.entries[index] = replace(
                entry,
                alternatives=(*entry.alternatives, *alternatives),
                requires_unknown=entry.requires_unknown or is_unknown,
            )

    def _add_table_rows(self, table: Sequence[Sequence[VisibleLine]]) -> None:
        self.open_entries.clear()
        topic = self.topics.current_topic
        default_counts = WhereCountsAsWork.IN_MASTERS if topic is HeadingTopic.OTHER else WhereCountsAsWork.NOWHERE
        counts = PLAIN_ENTRY_COUNTS_BY_TOPIC.get(topic, default_counts)
        rows = read_table_rows(table, self.source, self.grammar)[1:]
        lists_work_items = counts is not WhereCountsAsWork.NOWHERE and any(
            _select_items_that_line_stands_for(table_row.named) for table_row in rows
        )
        is_citing = self.topics.may_entry_only_cite_items(
            explicit=topic in PLAIN_ENTRY_COUNTS_BY_TOPIC or has_status_owner_or_dependency_column(table[0])
        )
        for row in rows:
            self.outline.numbers += row.numbers
            own_items = _select_items_that_line_stands_for(row.named) if lists_work_items else ()
            is_goal = not own_items and self._is_open_work_without_checkbox_or_item(row.cells)
            has_unknown_item = counts is not WhereCountsAsWork.NOWHERE and row.unknown
            if lists_work_items:
                self.outline.aside += (mention for mention, _ in row.named if mention not in own_items)
            is_step = row.cells[0].start in self.steps.work and not _select_items_that_line_stands_for(row.named)
            is_task = (own_items and topic in PLAIN_ENTRY_COUNTS_BY_TOPIC) or is_goal or has_unknown_item or is_step
            kind = OutlineEntryKind.TASK if is_task else OutlineEntryKind.REFERENCE
            index = self._add_entry(kind, row.cells, row.named)
            if index is not None and (own_items or is_task):
                entry = self.entries[index]
                self.entries[index] = replace(
                    entry,
                    stands=own_items,
                    counts=counts,
                    requires=(*entry.requires, *row.requires),
                    alternatives=(*entry.alternatives, *row.alternatives),
                    goal=is_goal,
                    citing=is_citing,
                    unknown=has_unknown_item,
                    requires_unknown=entry.requires_unknown or row.requires_unknown,
                )
                self._mark_entry_if_plan_step(index if is_step else None)

    def _is_open_work_without_checkbox_or_item(self, lines: Sequence[VisibleLine]) -> bool:
        """Return whether a line or row that has neither a checkbox nor an item lists work that is still to do."""
        if self.topics.current_topic not in _GOAL_TOPICS or any(FINISHED_MARK.search(line.text) for line in lines):
            return False
        parent = self.entries[self.open_entries[-1][1]] if self.open_entries else None
        is_detail = parent is not None and parent.is_work
        return not is_detail and not lines[-1].text.rstrip().endswith(":")

    def _is_in_tasklist_block(self, line: VisibleLine) -> bool:
        return any(start <= line.start < end for start, end in self.tasklist_spans)

    def _add_entry(
        self, kind: OutlineEntryKind, lines: Sequence[VisibleLine], mention_roles: Sequence[MentionWithRole]
    ) -> int | None:
        """Add an entry and return its index. Return None instead if it has no words, or is a reference
        without mentions.
        """
        mentions = self._select_entry_mentions(mention_roles)
        if kind is OutlineEntryKind.REFERENCE and not mentions:
            return None
        visible_texts = (render_line_as_plain_text(line, self.source) for line in lines)
        if not (words := to_plain_line(" · ".join(visible_texts), self.max_entry_chars)):
            return None
        ancestors = self.open_entries or self.open_headings
        parent_index = ancestors[-1][1] if ancestors else None
        requires = _filter_mentions_by_role(MentionRole.REQUIRED, mention_roles)
        blocks = _filter_mentions_by_role(MentionRole.BLOCKED, mention_roles)
        self.entries.append(
            OutlineEntry(
                kind=kind,
                words=words,
                start=lines[0].start,
                end=lines[-1].end,
                ticked=None,
                mentions=mentions,
                under=parent_index,
                stands=(),
                requires=requires,
                blocks=blocks,
            )
        )
        index = len(self.entries) - 1
        for line in lines:
            self._add_either_or_and_unresolved_dependencies(index, line)
        return index

    def _select_entry_mentions(self, mention_roles: Sequence[MentionWithRole]) -> tuple[ItemMention, ...]:
        """Return the mentions that belong in ``OutlineEntry.mentions``."""
        excluded_roles = () if self.includes_all_mentions else (MentionRole.REQUIRED, MentionRole.NOT_MEANT)
        return tuple(mention for mention, role in mention_roles if role not in excluded_roles)


def _select_items_that_line_stands_for(
    mention_roles: Sequence[MentionWithRole], *, allow_prose: bool = False
) -> tuple[ItemMention, ...]:
    """Return the items that are a line's own work.

    These are the items with the role ``FIRST``, or else those with ``APART``, or else, if ``allow_prose`` is
    set, those with ``IN_PROSE``.
    """
    preferred_roles = [MentionRole.FIRST, MentionRole.APART]
    if allow_prose:
        preferred_roles.append(MentionRole.IN_PROSE)
    for role in preferred_roles:
        if mentions := _filter_mentions_by_role(role, mention_roles):
            return mentions
    return ()


def _filter_mentions_by_role(
    wanted_role: MentionRole, mention_roles: Sequence[MentionWithRole]
) -> tuple[ItemMention, ...]:
    return tuple(mention for mention, role in mention_roles if role is wanted_role)


def _is_inside_list_entry(line: VisibleLine, has_list_marker: bool, depth: int) -> bool:
    """Return whether ``line`` is inside a list entry of this ``depth``, as a continuation line or as nested content."""
    inside = line.depth > depth or (line.depth == depth and not has_list_marker)
    return inside and line.block is not BlockKind.HEADING
