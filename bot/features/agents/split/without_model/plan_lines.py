"""Reads what a plan says about each of its lines: the repository, title and body of its issue, and its order. Pure."""

from collections.abc import Iterator, Sequence
from itertools import product

from bot.basics.vocabulary import FactId, IssueId, RepoId
from bot.crews.brief import MAX_FACT_TEXT_LENGTH
from bot.crews.split_draft import MAX_PROPOSED_BODY_LENGTH, ProposedIssue
from bot.features.agents.split.left_out import render_as_code
from bot.features.agents.split.without_model.line_sequence import LineGroup, LineSequence
from bot.features.agents.split.without_model.titles import render_inert_line, render_title
from bot.features.agents.split_drafts.names import list_destination_repos, resolve_item_name, resolve_repository_name
from bot.features.agents.split_drafts.repositories import list_given_repositories
from bot.features.agents.split_drafts.texts import TEXTS
from bot.github.own.seal import find_seal
from bot.orchestrator.say.audience import Audience
from bot.state.visibility import may_readers_know
from bot.text.entries import OutlineEntry, OutlineEntryKind
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline, read_outline_entries
from bot.text.plan.columns import choose_title_cells
from bot.text.plan.details import RepositoryHint, SourceExcerpt, TaskDetailsReader
from bot.text.plan.line_hierarchy import build_line_hierarchy, list_lines_except_front_matter_and_html
from bot.text.plan.numbering import TASK_ID, find_numbers_of_issue_numbered_headings
from bot.text.plan.steps import is_cancelled_work_row, is_manual_task, is_open_question, is_postponed, names_human_owner
from bot.text.relations import build_grammar_settings
from bot.text.sequence.implied_sequence import infer_task_sequence
from bot.text.templates import Markdown
from bot.work.listing import build_plan_entry_listing

_MAX_NAMES_PER_NOTE = 10
"""The most lines or dependencies that one remark names."""


class PlanLines:
    """Answers questions about the lines of ``plan``. A line is named by its offset in the description ``source``."""

    def __init__(self, plan: IssueId, source: str, audience: Audience) -> None:
        self._plan = plan
        self._source = source
        self._audience = audience
        self._say = TEXTS[audience.language]
        document = parse_markdown(source)
        self._entries = read_outline_entries(document, build_grammar_settings(), MAX_FACT_TEXT_LENGTH)
        self._entry_at = {entry.start: entry for entry in self._entries}
        seal = find_seal(source)
        signature = seal.note_span if seal else range(0)
        body_lines = [line for line in list_lines_except_front_matter_and_html(document) if line.start not in signature]
        self._section_numbers = find_numbers_of_issue_numbered_headings(body_lines)
        places = build_line_hierarchy(body_lines, source)
        self._place_at = {place.line.start: place for place in places}
        self._details = TaskDetailsReader(self._entries, places, source)
        self.sequence = infer_task_sequence(
            document, build_grammar_settings(), read_outline(document, build_grammar_settings()), places
        )
        for entry in self._entries:  # A line waits for those that are nested in it.
            if entry.under is not None and entry.is_work:
                self.sequence.stated[self._entries[entry.under].start].add(entry.start)
        given = list_given_repositories(plan, audience) if plan in audience.state.items else ()
        self._destinations = set(list_destination_repos(plan, audience, given))

    def resolve_dependency_names(self, start: int) -> dict[str, IssueId | None]:
        """Resolve the item names in a row's cells of dependencies. None means that its issue cannot wait for one."""
        repo, _ = self.read_repo_and_title(start)
        items: dict[str, IssueId | None] = {}
        for name in self.sequence.items.get(start, ()):
            item = resolve_item_name(name, self._audience)
            is_visible = item is not None and may_readers_know(self._audience.state, item.repo, repo)
            items[name] = item if is_visible and item != self._plan else None
        return items

    def _list_unclear_dependencies(self, start: int) -> list[str]:
        """List the dependencies of a line that name neither work of the plan nor a known item."""
        unknown = [name for name, item in self.resolve_dependency_names(start).items() if not item]
        return self.sequence.unclear[start] + unknown

    def is_postponed(self, start: int) -> bool:
        return start in self._place_at and is_postponed(self._place_at[start])

    def _is_open_question(self, start: int) -> bool:
        return start in self._place_at and is_open_question(self._place_at[start])

    def is_held_back(self, start: int) -> bool:
        """Return whether a line is postponed, is an open question, or has an unclear dependency."""
        is_marked = self.is_postponed(start) or self._is_open_question(start)
        return is_marked or bool(self._list_unclear_dependencies(start))

    def is_manual(self, start: int) -> bool:
        """Return whether the plan says, at a line or in its details, that a person does it."""
        details = self._details.list_detail_lines(self._entry_at[start])
        is_marked = start in self._place_at and is_manual_task(self._place_at[start])
        return is_marked or any(names_human_owner(detail.words) for detail in details)

    def build_sequence(self, groups: Sequence[LineGroup]) -> LineSequence:
        """Build the order among ``groups`` and the lines that have open issues already."""
        return LineSequence(groups, self.sequence, self._map_lines_to_open_items())

    def list_stated_dependencies(self) -> Iterator[tuple[IssueId, IssueId, str]]:
        """Yield ``(issue, blocker, line text)`` for each open issue of an unticked line and each item the
        line waits for.
        """
        items = self._map_lines_to_open_items()
        for line in build_plan_entry_listing(self._plan, self._audience.work, as_master=True).entries:
            rows = self.sequence.in_cells.get(line.start, [])
            blockers = [*line.requires, *(item for row in rows[::-1] for item in items.get(row, ()))]
            if not line.ticked and (entry := self._entry_at.get(line.start)):
                for item, blocker in product(items[line.start], blockers):
                    yield item, blocker, entry.words

    def list_issues_waiting_for(self, groups: Sequence[LineGroup]) -> list[tuple[IssueId, LineGroup]]:
        """List the pairs of an open issue and one of ``groups`` that the issue's unfinished line says it waits for."""
        items = self._map_lines_to_open_items()
        sequence = LineSequence(groups, self.sequence, items)
        new_lines = {start for group in groups for start in group}
        unfinished = (entry for entry in self._entries if not (entry.ticked or entry.finished))
        waiting = (
            (item, group)
            for entry in unfinished
            if entry.start not in new_lines
            for item in items.get(entry.start, ())
            for group in sequence.list_groups_before((entry.start,))
            if group in groups
        )
        return [*dict.fromkeys(waiting)]

    def _map_lines_to_open_items(self) -> dict[int, list[IssueId]]:
        """Return the open items that each line of the plan has already, by the line's offset."""
        work = self._audience.work
        entries = build_plan_entry_listing(self._plan, work, as_master=True).entries
        return {entry.start: [*filter(work.is_open, entry.items)] for entry in entries}

    def choose_repository(self, hints: Sequence[RepositoryHint]) -> tuple[RepoId, RepositoryHint | None]:
        """Return the first repository of ``hints`` that can take an issue, with its hint, or else the plan's."""
        for hint in hints:
            repo = resolve_repository_name(hint.name, self._audience)
            if repo is not None and repo in self._destinations:
                return repo, hint
        return self._plan.repo, None

    def read_repo_and_title(self, start: int) -> tuple[RepoId, str]:
        """Return the repository that a line's issue belongs in, and the text of its title."""
        entry = self._entry_at[start]
        repo, hint = self.choose_repository(self._details.list_repository_hints(entry))
        return repo, (hint.title if hint else self._details.read_title(entry)).words

    def make_manual_step(self, key: str, line: FactId, start: int) -> ProposedIssue:
        """Make the issue by which a person does the open ``line`` at ``start``."""
        repo, _ = self.read_repo_and_title(start)
        words = self._entry_at[start].words
        is_ambiguous = sum(entry.is_work and entry.words == words for entry in self._entries) > 1
        return ProposedIssue(
            key=key,
            repository=str(self._audience.render_repo_name(repo)),
            title=self.build_title(start, is_ambiguous=is_ambiguous),
            body=join_rows_that_fit(self.list_body_rows(start), self._say.rest_in_plan()),
            skills=(),
            needs=(),
            quote="",
            lines=(line,),
            is_manual=True,
        )

    def build_title(self, start: int, *, is_ambiguous: bool) -> str:
        """Build the title of a line's issue.

        It begins with the line that it is nested in, or with its heading if it ``is_ambiguous``.
        """
        entry = self._entry_at[start]
        repo, words = self.read_repo_and_title(start)
        parent = self._find_parent(entry)
        has_id = TASK_ID.match(self._details.read_title(entry).words)
        is_nested = parent and parent.kind is OutlineEntryKind.TASK and not has_id
        return render_title(
            SourceExcerpt(words, entry.start, entry.end),
            self._details.read_title(parent) if parent and (is_nested or is_ambiguous) else None,
            self._source,
            may_cite=repo == self._plan.repo and not self._section_numbers,
        )

    def _find_parent(self, entry: OutlineEntry) -> OutlineEntry | None:
        """Return the line or heading that ``entry`` stands directly under, if any."""
        return None if entry.under is None else self._entries[entry.under]

    def list_body_rows(self, start: int) -> list[str]:
        """List the rows of the body of a line's issue: its details, its criteria, and what it shares with others."""
        entry = self._entry_at[start]
        parent = self._find_parent(entry)
        own_criteria, shared_criteria = self._details.list_own_and_shared_criteria(entry)
        notes = self._details.list_group_and_phase_notes(entry)
        return [
            self._say.line_body(
                words=render_as_code(self._details.read_title(entry).words),
                above=render_as_code(parent.words) if parent else "",
            ),
            *self._render_bullet_list("", self._details.list_detail_lines(entry)),
            *self._render_bullet_list(self._say.own_criteria(), own_criteria),
            *self._render_bullet_list(self._say.shared_context(), notes),
            *self._render_bullet_list(self._say.shared_criteria(), shared_criteria),
        ]

    def _render_bullet_list(self, label: str, lines: Sequence[SourceExcerpt]) -> list[str]:
        if not lines:
            return []
        rows = [f"- {render_inert_line(line, self._source)}" for line in lines]
        return [f"\n{label}\n\n{rows[0]}" if label else f"\n{rows[0]}", *rows[1:]]

    def list_notes_on_lines(self, key: str, starts: Sequence[int]) -> Iterator[Markdown]:
        """Yield what the approver should know about the lines of the issue ``key``."""
        if phase := next(filter(None, map(self.sequence.missing.get, starts)), None):
            yield self._say.missing_phase(key=key, phase=render_as_code(phase))
        if unclear := [name for start in starts for name in self._list_unclear_dependencies(start)]:
            yield self._say.unclear_dependency(key=key, names=render_first_names(unclear))
        if any(map(self._is_open_question, starts)):
            yield self._say.open_question(key=key)

    def list_notes_on_plan(self) -> Iterator[Markdown]:
        """Yield the remarks on cancelled rows, and on criteria that are all met."""
        dropped = [
            " ".join(cell.words for cell in choose_title_cells(place.cells))
            for place in filter(is_cancelled_work_row, self._place_at.values())
        ]
        if dropped:
            yield self._say.dropped_lines(names=render_first_names(dropped))
        criteria = [entry for entry in self._entries if entry.criterion]
        if criteria and all(entry.ticked for entry in criteria):
            yield self._say.criteria_all_ticked()


def render_first_names(names: Sequence[str]) -> Markdown:
    """Join the first few ``names`` with commas, and end with "…" if there are more."""
    shown = [render_as_code(name) for name in names[:_MAX_NAMES_PER_NOTE]]
    if len(names) > _MAX_NAMES_PER_NOTE:
        shown.append(Markdown("…"))
    return Markdown(", ").join(shown)


def join_rows_that_fit(rows: Sequence[str], truncation_note: str, ending: Sequence[str] = ()) -> str:
    """Join as much of ``rows`` and ``ending`` as fits into an issue's body, with ``truncation_note`` if not all.

    The longer of the two is shortened first.
    """
    rows, ending = [*rows], [*ending]
    body = "\n".join((*rows, *ending))
    while len(body) > MAX_PROPOSED_BODY_LENGTH:
        max(rows, ending, key=lambda part: sum(map(len, part))).pop()
        body = "\n".join((*rows, *ending, "", truncation_note))
    return body
