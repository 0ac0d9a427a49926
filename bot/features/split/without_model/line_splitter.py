"""Turns the open lines of a plan into proposed issues, without a model. Pure."""

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import product

from bot.crews.brief import MAX_FACT_TEXT_LENGTH
from bot.crews.proposal import MAX_PROPOSED_BODY_LENGTH, MAX_PROPOSED_ISSUES, ProposedIssue
from bot.features.split.left_out import render_as_code
from bot.features.split.names import (
    list_destination_repos,
    resolve_item_name,
    resolve_repository_name,
)
from bot.features.split.texts import TEXTS
from bot.features.split.verify import MAX_NEEDS_PER_ISSUE
from bot.features.split.without_model.line_order import LineGroup, LineOrder
from bot.features.split.without_model.titles import render_inert_line, render_title
from bot.frozen import dataclass
from bot.github.own.seal import find_seal
from bot.orchestrator.say.audience import Audience
from bot.state.visibility import may_readers_know
from bot.text.entries import OutlineEntry, OutlineEntryKind
from bot.text.markdown.reader import parse_markdown
from bot.text.order.implied_order import find_enclosing_phase, infer_task_order
from bot.text.outline import read_outline, read_outline_entries
from bot.text.plan.columns import choose_title_cells
from bot.text.plan.details import SourceExcerpt, TaskDetailsReader
from bot.text.plan.line_hierarchy import (
    LineWithAncestors,
    build_line_hierarchy,
    list_lines_except_front_matter_and_html,
)
from bot.text.plan.numbering import (
    STEP_NAME,
    TASK_ID,
    TASK_TAG,
    find_numbers_of_issue_numbered_headings,
)
from bot.text.plan.steps import (
    is_cancelled_work_row,
    is_manual_task,
    is_open_question,
    is_postponed,
    names_human_owner,
)
from bot.text.relations import build_grammar_settings
from bot.text.templates import Markdown
from bot.vocabulary import FactId, IssueId, RepoId
from bot.work.listing import build_plan_entry_listing

_TEST_WORD = re.compile(r"\btests?\b", re.IGNORECASE)
_TASK_HEADING = re.compile(r"(?:task|t[âa]che) [0-9]", re.IGNORECASE)
_MAX_NAMES_PER_REMARK = 10
"""The most lines or dependencies that one remark names."""


@dataclass(frozen=True, slots=True)
class LineIssues:
    """The issues that are proposed for a plan's open lines, with remarks for the approver."""

    issues: tuple[ProposedIssue, ...]
    remarks: tuple[Markdown, ...]
    """What the person who approves should know about the plan."""
    held: frozenset[str]
    """The keys of the issues to propose unticked. The remarks say why."""


class LineSplitter:
    """Turns the open lines of ``plan`` into proposed issues, and answers questions about the order of its lines.

    ``source`` is the plan's description. ``lines`` has the ids of the open lines, by their offsets in
    ``source``.
    """

    def __init__(
        self, plan: IssueId, source: str, lines: Mapping[int, FactId], audience: Audience
    ) -> None:
        self._plan = plan
        self._source = source
        self._lines = lines
        self._audience = audience
        self._say = TEXTS[audience.language]
        document = parse_markdown(source)
        self._entries = read_outline_entries(
            document, build_grammar_settings(), MAX_FACT_TEXT_LENGTH
        )
        self._entry_at = {entry.start: entry for entry in self._entries}
        seal = find_seal(source)
        signature = seal.note_span if seal else range(0)
        body_lines = [
            line
            for line in list_lines_except_front_matter_and_html(document)
            if line.start not in signature
        ]
        self._section_numbers = find_numbers_of_issue_numbered_headings(body_lines)
        places = build_line_hierarchy(body_lines, source)
        self._place_at = {place.line.start: place for place in places}
        self._details = TaskDetailsReader(self._entries, places, source)
        self._order = infer_task_order(
            document,
            build_grammar_settings(),
            read_outline(document, build_grammar_settings()),
            places,
        )
        for entry in self._entries:  # A line waits for those that are nested in it.
            if entry.under is not None and entry.is_work:
                self._order.stated[self._entries[entry.under].start].add(entry.start)
        self._destinations = set(list_destination_repos(plan, audience))
        self._title_counts = Counter(
            self._read_repo_and_title(self._entry_at[start]) for start in lines
        )
        """How many open lines have each pair of repository and title."""

    def split(self, possible_duplicates: Collection[FactId]) -> LineIssues:
        """Propose issues for the first lines that can be done, up to the limit of one split.

        The lines in ``possible_duplicates`` are chosen and listed last. Lines that are held back are chosen
        last too.
        """
        groups = self._group_lines_into_issues()
        held_groups = {group for group in groups if self.is_held_back(group)}
        groups.sort(
            key=lambda group: self._lines[group[0]] in possible_duplicates or group in held_groups
        )
        order = self.build_order(groups)
        chosen = order.choose_first_groups(MAX_PROPOSED_ISSUES)
        chosen.sort(key=lambda group: (self._lines[group[0]] in possible_duplicates, group))
        keys = {group: f"N{number}" for number, group in enumerate(chosen, start=1)}
        issues = []
        for group in chosen:
            needs = [keys[other] for other in order.list_groups_before(group) if other in keys]
            items = [
                *order.list_items_before(group),
                *self._resolve_dependency_names(group).values(),
            ]
            needs += (
                str(self._audience.render_short_name(item)) for item in dict.fromkeys(items) if item
            )
            issues.append(self.make_issue(keys[group], group, needs))
        waiting = [
            keys[group] for group in order.list_groups_waiting_for(held_groups) if group in keys
        ]
        unticked = {*waiting, *(keys[group] for group in held_groups if group in keys)}
        remarks = tuple(self._list_remarks(keys, waiting))
        return LineIssues(tuple(issues), remarks, frozenset(unticked))

    def _resolve_dependency_names(self, group: Sequence[int]) -> dict[str, IssueId | None]:
        """Resolve the item names in the dependency cells of the lines in ``group``.

        A name maps to ``None`` if the new issue cannot wait for that item.
        """
        repo, _ = self._read_repo_and_title(self._entry_at[group[0]])
        items: dict[str, IssueId | None] = {}
        for name in (name for start in group for name in self._order.items.get(start, ())):
            item = resolve_item_name(name, self._audience)
            is_visible = item is not None and may_readers_know(
                self._audience.state, item.repo, repo
            )
            items[name] = item if is_visible and item != self._plan else None
        return items

    def _list_unclear_dependencies(self, group: Sequence[int]) -> list[str]:
        """List the dependencies of the lines in ``group`` that name neither work of the plan nor a known item."""
        unclear = [words for start in group for words in self._order.unclear[start]]
        return unclear + [
            name for name, item in self._resolve_dependency_names(group).items() if not item
        ]

    def _list_line_places(self, group: Sequence[int]) -> list[LineWithAncestors]:
        return [self._place_at[start] for start in group if start in self._place_at]

    def is_held_back(self, group: Sequence[int]) -> bool:
        """Return whether a line of ``group`` is postponed, is an open question, or has an unclear dependency."""
        places = self._list_line_places(group)
        is_marked = any(is_postponed(place) or is_open_question(place) for place in places)
        return is_marked or bool(self._list_unclear_dependencies(group))

    def is_manual(self, group: Sequence[int]) -> bool:
        """Return whether the plan says, at a line of ``group`` or in its details, that a person does it."""
        details = (
            detail.words
            for start in group
            for detail in self._details.list_detail_lines(self._entry_at[start])
        )
        is_marked = any(map(is_manual_task, self._list_line_places(group)))
        return is_marked or any(map(names_human_owner, details))

    def build_order(self, groups: Sequence[LineGroup]) -> LineOrder:
        """Build the order among ``groups`` and the lines that have open issues already."""
        return LineOrder(groups, self._order, self._map_lines_to_open_items())

    def list_stated_dependencies(self) -> Iterator[tuple[IssueId, IssueId, str]]:
        """Yield ``(issue, blocker, line text)`` for each open issue of an unticked line and each item the
        line waits for.
        """
        items = self._map_lines_to_open_items()
        for line in build_plan_entry_listing(
            self._plan, self._audience.work, as_master=True
        ).entries:
            rows = self._order.in_cells.get(line.start, [])
            blockers = [
                *line.requires,
                *(item for row in rows[::-1] for item in items.get(row, ())),
            ]
            if not line.ticked and (entry := self._entry_at.get(line.start)):
                for item, blocker in product(items[line.start], blockers):
                    yield item, blocker, entry.words

    def list_issues_waiting_for(
        self, groups: Sequence[LineGroup]
    ) -> list[tuple[IssueId, LineGroup]]:
        """List the pairs of an open issue and one of ``groups`` that the issue's unfinished line says it waits for."""
        items = self._map_lines_to_open_items()
        order = LineOrder(groups, self._order, items)
        new_lines = {start for group in groups for start in group}
        unfinished = (entry for entry in self._entries if not (entry.ticked or entry.finished))
        waiting = (
            (item, group)
            for entry in unfinished
            if entry.start not in new_lines
            for item in items.get(entry.start, ())
            for group in order.list_groups_before((entry.start,))
            if group in groups
        )
        return [*dict.fromkeys(waiting)]

    def _group_lines_into_issues(self) -> list[tuple[int, ...]]:
        """Group the open lines by the issue that they become. Usually each line becomes an issue of its own.

        But the lines of a story or task stay together if one of them is about tests, since the tests could
        not pass alone. A manual step stands alone, and parts the lines before it from those after it.
        """
        stories = defaultdict[object, list[int]](list)
        manual_step_counts = Counter[object]()
        for start in self._lines:
            entry = self._entry_at[start]
            story = next(
                (tag["story"] for tag in TASK_TAG.finditer(entry.words) if tag["story"]), None
            )
            story_or_task = story or self._find_task_of_step(entry)
            place = self._place_at.get(start)
            key = (
                story_or_task,
                place and find_enclosing_phase(place),
                self._read_repo_and_title(entry)[0],
            )
            if self.is_manual((start,)):
                manual_step_counts[key] += 1
                stories[start].append(start)
            else:
                stories[(key, manual_step_counts[key]) if story_or_task else start].append(start)
        groups: list[tuple[int, ...]] = []
        for starts in stories.values():
            if any(_TEST_WORD.search(self._entry_at[start].words) for start in starts):
                groups.append(tuple(starts))
            else:
                groups += ((start,) for start in starts)
        return sorted(groups)

    def _find_task_of_step(self, entry: OutlineEntry) -> OutlineEntry | None:
        """Find the heading such as "Task 2" above a line such as "Step 1"."""
        parent = self._find_parent(entry) if STEP_NAME.match(entry.words) else None
        return parent if parent and _TASK_HEADING.match(parent.words) else None

    def _map_lines_to_open_items(self) -> dict[int, list[IssueId]]:
        """Return the open items that each line of the plan has already, by the line's offset."""
        work = self._audience.work
        entries = build_plan_entry_listing(self._plan, work, as_master=True).entries
        return {entry.start: [*filter(work.is_open, entry.items)] for entry in entries}

    def _read_repo_and_title(self, entry: OutlineEntry) -> tuple[RepoId, str]:
        """Return the repository that a line's issue belongs in, and the text of its title."""
        for candidate in self._details.list_repository_hints(entry):
            repo = resolve_repository_name(candidate.name, self._audience)
            if repo is not None and repo in self._destinations:
                return repo, candidate.title.words
        return self._plan.repo, self._details.read_title(entry).words

    def make_issue(self, key: str, group: Sequence[int], needs: Sequence[str]) -> ProposedIssue:
        """Make the proposed issue for the open lines of ``group``."""
        entries = [self._entry_at[start] for start in group]
        repo, _ = self._read_repo_and_title(entries[0])
        return ProposedIssue(
            key=key,
            repository=str(self._audience.render_repo_name(repo)),
            title=self._build_issue_title(entries),
            body=self._build_issue_body(entries),
            skills=(),
            needs=tuple(needs[:MAX_NEEDS_PER_ISSUE]),
            quote="",
            lines=tuple(self._lines[start] for start in group),
            is_manual=self.is_manual(group),
        )

    def _build_issue_title(self, entries: Sequence[OutlineEntry]) -> str:
        """Build the title of the issue for the lines ``entries``.

        The title of a single line begins with the line that it is nested in, or with its heading if another
        line has the same words.
        """
        first = entries[0]
        repo_and_title = self._read_repo_and_title(first)
        place = self._place_at.get(first.start)
        phase = find_enclosing_phase(place) if place else None
        if len(entries) > 1 and (task := self._find_task_of_step(first)):
            return render_title(self._details.read_title(task), None, self._source)
        if len(entries) > 1 and phase and phase.line.start in self._entry_at:
            heading = self._entry_at[phase.line.start]
            story = re.sub(r"^[^:]*: | \(Priorit[^)]*\).*", "", heading.words)
            return render_title(
                SourceExcerpt(story, heading.start, heading.end), None, self._source
            )
        may_cite = repo_and_title[0] == self._plan.repo and not self._section_numbers
        parent = self._find_parent(first)
        has_id = TASK_ID.match(self._details.read_title(first).words)
        needs_parent_prefix = parent and parent.kind is OutlineEntryKind.TASK and not has_id
        prefix = (
            self._details.read_title(parent)
            if parent and (needs_parent_prefix or self._title_counts[repo_and_title] > 1)
            else None
        )
        return render_title(
            SourceExcerpt(repo_and_title[1], first.start, first.end),
            prefix,
            self._source,
            may_cite=may_cite,
        )

    def _find_parent(self, entry: OutlineEntry) -> OutlineEntry | None:
        """Return the line or heading that ``entry`` stands directly under, if any."""
        return None if entry.under is None else self._entries[entry.under]

    def _find_common_ancestor(self, entries: Sequence[OutlineEntry]) -> OutlineEntry | None:
        """Find the nearest line or heading that all ``entries`` stand under."""
        shared = self._list_ancestors(entries[0])
        for entry in entries[1:]:
            shared = [ancestor for ancestor in self._list_ancestors(entry) if ancestor in shared]
        return shared[0] if shared else None

    def _list_ancestors(self, entry: OutlineEntry) -> list[OutlineEntry]:
        """List the lines and headings that ``entry`` stands under, the nearest first."""
        parent = self._find_parent(entry)
        return [parent, *self._list_ancestors(parent)] if parent else []

    def _build_issue_body(self, entries: Sequence[OutlineEntry]) -> str:
        """Build an issue's body: its lines with their details, then their criteria, then what they share with
        other lines.
        """
        first = entries[0]
        ancestor = self._find_common_ancestor(entries)
        ancestor_text = render_as_code(ancestor.words) if ancestor else ""
        rows: list[str] = []
        if len(entries) == 1:
            rows.append(
                self._say.line_body(
                    words=render_as_code(self._details.read_title(first).words), above=ancestor_text
                )
            )
            rows += self._render_bullet_list("", self._details.list_detail_lines(first))
        else:
            rows += self._say.lines_body(above=ancestor_text), ""
            for entry in entries:
                rows.append(f"- {render_inert_line(self._details.read_title(entry), self._source)}")
                rows += (
                    f"  - {render_inert_line(line, self._source)}"
                    for line in self._details.list_detail_lines(entry)
                )
        own_criteria = [
            line
            for entry in entries
            for line in self._details.list_own_and_shared_criteria(entry)[0]
        ]
        rows += self._render_bullet_list(self._say.own_criteria(), own_criteria)
        rows += self._render_bullet_list(
            self._say.shared_context(), self._details.list_group_and_phase_notes(first)
        )
        rows += self._render_bullet_list(
            self._say.shared_criteria(), self._details.list_own_and_shared_criteria(first)[1]
        )
        return _join_rows_that_fit(rows, self._say.rest_in_plan())

    def _render_bullet_list(self, label: str, lines: Sequence[SourceExcerpt]) -> list[str]:
        if not lines:
            return []
        rows = [f"- {render_inert_line(line, self._source)}" for line in lines]
        return [f"\n{label}\n\n{rows[0]}" if label else f"\n{rows[0]}", *rows[1:]]

    def _list_remarks(
        self, keys: Mapping[tuple[int, ...], str], waiting: Sequence[str]
    ) -> Iterator[Markdown]:
        """Yield the remarks for the approver, such as why an issue is unticked or which lines were dropped."""
        for group, key in keys.items():
            if phase := self._order.missing.get(group[0]):
                yield self._say.missing_phase(key=key, phase=render_as_code(phase))
            if unclear := self._list_unclear_dependencies(group):
                yield self._say.unclear_dependency(key=key, names=_render_first_names(unclear))
            if any(map(is_postponed, self._list_line_places(group))):
                yield self._say.postponed_line(key=key)
            if any(map(is_open_question, self._list_line_places(group))):
                yield self._say.open_question(key=key)
        if waiting:
            yield self._say.waits_for_unticked(names=", ".join(waiting))
        dropped = [
            " ".join(cell.words for cell in choose_title_cells(place.cells))
            for place in filter(is_cancelled_work_row, self._place_at.values())
        ]
        if dropped:
            yield self._say.dropped_lines(names=_render_first_names(dropped))
        criteria = [entry for entry in self._entries if entry.criterion]
        if criteria and all(entry.ticked for entry in criteria):
            yield self._say.criteria_all_ticked()


def _render_first_names(names: Sequence[str]) -> Markdown:
    """Join the first few ``names`` with commas, and end with "…" if there are more."""
    shown = [render_as_code(name) for name in names[:_MAX_NAMES_PER_REMARK]]
    if len(names) > _MAX_NAMES_PER_REMARK:
        shown.append(Markdown("…"))
    return Markdown(", ").join(shown)


def _join_rows_that_fit(rows: Sequence[str], truncation_note: str) -> str:
    """Join as many ``rows`` as fit into an issue's body, and append ``truncation_note`` if any are left out."""
    body = "\n".join(rows)
    if len(body) <= MAX_PROPOSED_BODY_LENGTH:
        return body
    remaining_rows = list(rows)
    while len(body := "\n".join((*remaining_rows, "", truncation_note))) > MAX_PROPOSED_BODY_LENGTH:
        remaining_rows.pop()
    return body
