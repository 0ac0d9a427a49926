"""Makes issues of a plan's open lines, without a model. Pure."""

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import product

from bot.crews.brief import WORDS_LIMIT
from bot.crews.proposal import BODY_LIMIT, MOST_ISSUES, ProposedIssue
from bot.features.drafts.split.left_out import show_words
from bot.features.drafts.split.texts import TEXTS
from bot.features.drafts.split.verify import MOST_NEEDS, destinations, item_named, repository_named
from bot.features.drafts.split.without_model.line_order import Group, LineOrder
from bot.features.drafts.split.without_model.titles import title_of, write_inert
from bot.frozen import dataclass
from bot.github.own.seal import seal_in
from bot.orchestrator.say.audience import Audience
from bot.state.visibility import may_readers_know
from bot.text.entries import Entry, EntryKind
from bot.text.markdown.reader import read
from bot.text.order.convention import find_phase, order_tasks
from bot.text.outline import outline, read_outline
from bot.text.plan.columns import choose_title_cells
from bot.text.plan.details import Details, Words
from bot.text.plan.numbering import STEP_NAME, TAG, TASK_ID, find_section_numbers
from bot.text.plan.places import Place, list_body_lines, place_lines
from bot.text.plan.steps import is_dropped_work, is_for_person, is_postponed
from bot.text.relations import grammar
from bot.text.templates import Markdown
from bot.vocabulary import FactId, IssueId, RepoId
from bot.work.listing import read_listing

_ABOUT_TESTS = re.compile(r"\btests?\b", re.IGNORECASE)
_TASK_NAME = re.compile(r"(?:task|t[âa]che) [0-9]", re.IGNORECASE)
_MOST_NAMED = 10
"""A remark names so many lines or dependencies."""


@dataclass(frozen=True, slots=True)
class LineIssues:
    issues: tuple[ProposedIssue, ...]
    remarks: tuple[Markdown, ...]
    """What the person who approves should know about the plan."""
    held: frozenset[str]
    """The keys of the issues to propose unticked. The remarks say why."""


class LineSplitter:
    """``lines``: the open lines of ``plan`` by their starts in its description, ``source``."""

    def __init__(
        self, plan: IssueId, source: str, lines: Mapping[int, FactId], audience: Audience
    ) -> None:
        self._plan = plan
        self._source = source
        self._lines = lines
        self._audience = audience
        self._say = TEXTS[audience.language]
        document = read(source)
        self._entries = outline(document, grammar(), WORDS_LIMIT)
        self._entry_at = {entry.start: entry for entry in self._entries}
        seal = seal_in(source)
        signature = seal.note_span if seal else range(0)
        body_lines = [line for line in list_body_lines(document) if line.start not in signature]
        self._section_numbers = find_section_numbers(body_lines)
        places = place_lines(body_lines, source)
        self._place_at = {place.line.start: place for place in places}
        self._details = Details(self._entries, places, source)
        self._order = order_tasks(document, grammar(), read_outline(document, grammar()), places)
        for entry in self._entries:  # A line waits for those that are nested in it.
            if entry.under is not None and entry.is_work:
                self._order.stated[self._entries[entry.under].start].add(entry.start)
        self._destinations = set(destinations(plan, audience))
        self._titles = Counter(self._read_home(self._entry_at[start]) for start in lines)

    def split(self, doubtful: Collection[FactId]) -> LineIssues:
        """Make the first issues that can be done. The ``doubtful`` lines come last; those held back are chosen last."""
        groups = self._group_lines()
        held = {group for group in groups if self._is_held(group)}
        groups.sort(key=lambda group: self._lines[group[0]] in doubtful or group in held)
        order = LineOrder(groups, self._order, self._find_open_items())
        chosen = order.choose_first(MOST_ISSUES)
        chosen.sort(key=lambda group: (self._lines[group[0]] in doubtful, group))
        keys = {group: f"N{nth}" for nth, group in enumerate(chosen, start=1)}
        issues = []
        for group in chosen:
            needs = [keys[other] for other in order.list_groups_before(group) if other in keys]
            items = [*order.list_items_before(group), *self._find_named_items(group).values()]
            needs += (
                str(self._audience.render_short_name(item)) for item in dict.fromkeys(items) if item
            )
            issues.append(self._make_issue(keys[group], group, needs))
        waiting = [keys[group] for group in order.list_waiting(held) if group in keys]
        unticked = {*waiting, *(keys[group] for group in held if group in keys)}
        remarks = tuple(self._list_remarks(keys, waiting))
        return LineIssues(tuple(issues), remarks, frozenset(unticked))

    def _find_named_items(self, group: Sequence[int]) -> dict[str, IssueId | None]:
        """Look up the items in the cells of dependencies. ``None``: the issue cannot wait for it."""
        repo, _ = self._read_home(self._entry_at[group[0]])
        found: dict[str, IssueId | None] = {}
        for name in (name for start in group for name in self._order.items.get(start, ())):
            item = item_named(name, self._audience)
            is_visible = item is not None and may_readers_know(
                self._audience.state, item.repo, repo
            )
            found[name] = item if is_visible and item != self._plan else None
        return found

    def _list_unclear(self, group: Sequence[int]) -> list[str]:
        """List what the lines wait for that is neither work of the plan nor a known item."""
        unclear = [words for start in group for words in self._order.unclear[start]]
        return unclear + [name for name, item in self._find_named_items(group).items() if not item]

    def _list_places(self, group: Sequence[int]) -> list[Place]:
        return [self._place_at[start] for start in group if start in self._place_at]

    def _is_held(self, group: Sequence[int]) -> bool:
        places = self._list_places(group)
        is_marked = any(is_postponed(place) or is_for_person(place) for place in places)
        return is_marked or bool(self._list_unclear(group))

    def list_groups_after(self, start: int, groups: Sequence[Group]) -> list[Group]:
        """List those of ``groups`` that the plan's order puts after the line at ``start``."""
        return LineOrder([(start,), *groups], self._order, {}).list_waiting([(start,)])

    def list_awaited_items(self) -> Iterator[tuple[IssueId, IssueId, str]]:
        """List each open issue of an unfinished line with each item that the line names as awaited, and its words."""
        items = self._find_open_items()
        for line in read_listing(self._plan, self._audience.work, as_master=True).entries:
            rows = self._order.in_cells.get(line.start, [])
            blockers = [
                *line.requires,
                *(item for row in rows[::-1] for item in items.get(row, ())),
            ]
            if not line.ticked and (entry := self._entry_at.get(line.start)):
                for item, blocker in product(items[line.start], blockers):
                    yield item, blocker, entry.words

    def list_waiting_items(self, groups: Sequence[Group]) -> list[tuple[IssueId, Group]]:
        """List the open issues whose unfinished lines state that they wait for one of ``groups``, each with that."""
        items = self._find_open_items()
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

    def _group_lines(self) -> list[tuple[int, ...]]:
        """Each line is an issue. But a story or task with a line for its tests is one: alone, those could not pass."""
        stories = defaultdict[object, list[int]](list)
        for start in self._lines:
            entry = self._entry_at[start]
            story = next((tag["story"] for tag in TAG.finditer(entry.words) if tag["story"]), None)
            whole = story or self._find_task_of_step(entry)
            place = self._place_at.get(start)
            key = (whole, place and find_phase(place), self._read_home(entry)[0])
            stories[key if whole else start].append(start)
        groups: list[tuple[int, ...]] = []
        for starts in stories.values():
            if any(_ABOUT_TESTS.search(self._entry_at[start].words) for start in starts):
                groups.append(tuple(starts))
            else:
                groups += ((start,) for start in starts)
        return sorted(groups)

    def _find_task_of_step(self, entry: Entry) -> Entry | None:
        """Find the heading such as "Task 2" above a line such as "Step 1"."""
        above = self._find_above(entry) if STEP_NAME.match(entry.words) else None
        return above if above and _TASK_NAME.match(above.words) else None

    def _find_open_items(self) -> dict[int, list[IssueId]]:
        work = self._audience.work
        entries = read_listing(self._plan, work, as_master=True).entries
        return {entry.start: [*filter(work.is_open, entry.items)] for entry in entries}

    def _read_home(self, entry: Entry) -> tuple[RepoId, str]:
        """Read the repository of a line, and the words of its title."""
        for home in self._details.list_homes(entry):
            repo = repository_named(home.name, self._audience)
            if repo is not None and repo in self._destinations:
                return repo, home.title.words
        return self._plan.repo, self._details.read_title(entry).words

    def _make_issue(self, key: str, group: Sequence[int], needs: Sequence[str]) -> ProposedIssue:
        entries = [self._entry_at[start] for start in group]
        repo, _ = self._read_home(entries[0])
        return ProposedIssue(
            key=key,
            repository=str(self._audience.render_repo_name(repo)),
            title=self._write_title(entries),
            body=self._write_body(entries),
            skills=(),
            needs=tuple(needs[:MOST_NEEDS]),
            quote="",
            lines=tuple(self._lines[start] for start in group),
        )

    def _write_title(self, entries: Sequence[Entry]) -> str:
        """It begins with the line that it is nested in; with its heading, if another line has the same words."""
        first = entries[0]
        home = self._read_home(first)
        place = self._place_at.get(first.start)
        phase = find_phase(place) if place else None
        if len(entries) > 1 and (task := self._find_task_of_step(first)):
            return title_of(self._details.read_title(task), None, self._source)
        if len(entries) > 1 and phase and phase.line.start in self._entry_at:
            heading = self._entry_at[phase.line.start]
            story = re.sub(r"^[^:]*: | \(Priorit[^)]*\).*", "", heading.words)
            return title_of(Words(story, heading.start, heading.end), None, self._source)
        may_cite = home[0] == self._plan.repo and not self._section_numbers
        above = self._find_above(first)
        has_id = TASK_ID.match(self._details.read_title(first).words)
        is_told_apart = above and above.kind is EntryKind.TASK and not has_id
        prefix = (
            self._details.read_title(above)
            if above and (is_told_apart or self._titles[home] > 1)
            else None
        )
        return title_of(
            Words(home[1], first.start, first.end), prefix, self._source, may_cite=may_cite
        )

    def _find_above(self, entry: Entry) -> Entry | None:
        return None if entry.under is None else self._entries[entry.under]

    def _find_above_all(self, entries: Sequence[Entry]) -> Entry | None:
        """Find the nearest line or heading that all ``entries`` stand under."""
        shared = self._list_above(entries[0])
        for entry in entries[1:]:
            shared = [outer for outer in self._list_above(entry) if outer in shared]
        return shared[0] if shared else None

    def _list_above(self, entry: Entry) -> list[Entry]:
        above = self._find_above(entry)
        return [above, *self._list_above(above)] if above else []

    def _write_body(self, entries: Sequence[Entry]) -> str:
        """Write the lines with their details, then their criteria, then what they share with other lines."""
        first = entries[0]
        above = self._find_above_all(entries)
        under = show_words(above.words) if above else ""
        rows: list[str] = []
        if len(entries) == 1:
            rows.append(
                self._say.line_body(
                    words=show_words(self._details.read_title(first).words), above=under
                )
            )
            rows += self._write_list("", self._details.list_details(first))
        else:
            rows += self._say.lines_body(above=under), ""
            for entry in entries:
                rows.append(f"- {write_inert(self._details.read_title(entry), self._source)}")
                rows += (
                    f"  - {write_inert(line, self._source)}"
                    for line in self._details.list_details(entry)
                )
        own = [line for entry in entries for line in self._details.list_criteria(entry)[0]]
        rows += self._write_list(self._say.own_criteria(), own)
        rows += self._write_list(self._say.shared_context(), self._details.list_context(first))
        rows += self._write_list(self._say.shared_criteria(), self._details.list_criteria(first)[1])
        return _fit(rows, self._say.rest_in_plan())

    def _write_list(self, label: str, lines: Sequence[Words]) -> list[str]:
        if not lines:
            return []
        rows = [f"- {write_inert(line, self._source)}" for line in lines]
        return [f"\n{label}\n\n{rows[0]}" if label else f"\n{rows[0]}", *rows[1:]]

    def _list_remarks(
        self, keys: Mapping[tuple[int, ...], str], waiting: Sequence[str]
    ) -> Iterator[Markdown]:
        for group, key in keys.items():
            if phase := self._order.missing.get(group[0]):
                yield self._say.missing_phase(key=key, phase=show_words(phase))
            if unclear := self._list_unclear(group):
                yield self._say.unclear_dependency(key=key, names=_show_first(unclear))
            if any(map(is_postponed, self._list_places(group))):
                yield self._say.postponed_line(key=key)
            if any(map(is_for_person, self._list_places(group))):
                yield self._say.line_for_person(key=key)
        if waiting:
            yield self._say.waits_for_unticked(names=", ".join(waiting))
        dropped = [
            " ".join(cell.words for cell in choose_title_cells(place.cells))
            for place in filter(is_dropped_work, self._place_at.values())
        ]
        if dropped:
            yield self._say.dropped_lines(names=_show_first(dropped))
        criteria = [entry for entry in self._entries if entry.criterion]
        if criteria and all(entry.ticked for entry in criteria):
            yield self._say.criteria_all_ticked()


def _show_first(names: Sequence[str]) -> Markdown:
    shown = [show_words(name) for name in names[:_MOST_NAMED]]
    if len(names) > _MOST_NAMED:
        shown.append(Markdown("…"))
    return Markdown(", ").join(shown)


def _fit(rows: Sequence[str], ending: str) -> str:
    """Join as many ``rows`` as fit into a body. If any is left out, ``ending`` says so."""
    body = "\n".join(rows)
    if len(body) <= BODY_LIMIT:
        return body
    kept = list(rows)
    while len(body := "\n".join((*kept, "", ending))) > BODY_LIMIT:
        kept.pop()
    return body
