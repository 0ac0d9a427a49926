"""Turns the open units of a plan into proposed issues, without a model. Pure."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from copy import replace
from functools import cache

from bot.basics.record import Record
from bot.basics.vocabulary import FactId, IssueId, RepoId
from bot.crews.brief import Brief
from bot.crews.split_draft import Passage, ProposedIssue
from bot.features.agents.split.left_out import render_as_code
from bot.features.agents.split.open_lines import map_open_lines_to_starts
from bot.features.agents.split.verify import MAX_NEEDS_PER_ISSUE
from bot.features.agents.split.without_model.line_sequence import LineGroup, LineSequence
from bot.features.agents.split.without_model.plan_lines import join_rows_that_fit, render_first_names
from bot.features.agents.split.without_model.share_sequence import arrange_shares, renumber_sequence
from bot.features.agents.split.without_model.shares import FilesByRepo, Share, ShareFinder
from bot.features.agents.split.without_model.summary import render_attached_parts, render_summary
from bot.features.agents.split.without_model.titles import append_number, render_title
from bot.features.agents.split_drafts.passages.ranges import join_ranges
from bot.features.agents.split_drafts.passages.whole_plan import WholePlan, read_whole_plan
from bot.features.agents.split_drafts.texts import TEXTS
from bot.orchestrator.say.audience import Audience
from bot.state.visibility import may_show_code
from bot.text.plan.details import SourceExcerpt
from bot.text.templates import Markdown
from bot.text.units.finder import find_units
from bot.text.units.layout import Block
from bot.text.units.unit import Unit, UnitKind
from bot.text.units.wording import is_placeholder
from bot.work.graph import find_reachable


class UnitIssues(Record):
    """The issues that are proposed for a plan's open units, with remarks for the approver."""

    issues: tuple[ProposedIssue, ...]
    remarks: tuple[Markdown, ...]
    held: frozenset[str]
    """The keys of the issues to propose unticked. The remarks say why."""
    possible_duplicates: Mapping[str, IssueId]
    """The existing work that an issue may repeat, by the issue's key."""


def count_issues(plan: IssueId, whole: WholePlan, audience: Audience) -> int:
    """Count the issues that ``UnitSplitter`` proposes for ``plan``, if none of its files or its work exists yet."""
    finder = ShareFinder(plan, whole, find_units(whole.text), audience)
    shares = finder.list_shares({}, ())
    _join_and_arrange_shares(shares, finder, whole, audience)
    return len(shares)


def _join_and_arrange_shares(
    shares: list[Share], finder: ShareFinder, whole: WholePlan, audience: Audience
) -> LineSequence:
    open_items = {line: [*filter(audience.work.is_open, items)] for line, items in finder.items_by_line.items()}
    line_sequence = renumber_sequence(finder.plan_lines.sequence, cache(whole.find_line_at))
    return arrange_shares(shares, line_sequence, {line: items for line, items in open_items.items() if items})


class UnitSplitter:
    """Proposes the issues for the plan of one brief."""

    def __init__(self, brief: Brief, audience: Audience) -> None:
        self._plan = brief.target
        self._audience = audience
        self._say = TEXTS[audience.language]
        self._whole = read_whole_plan(self._plan, audience)
        self._units = find_units(self._whole.text)
        self._layout = self._units.layout
        self._finder = ShareFinder(self._plan, self._whole, self._units, audience)
        self._plan_lines = self._finder.plan_lines
        self._line_by_id = {
            line: self._whole.find_line_at(start) for line, start in map_open_lines_to_starts(brief, audience).items()
        }

    def list_repos_with_new_files(self) -> list[RepoId]:
        """List the repositories in which the open work creates files."""
        shares = self._finder.list_shares({}, ())
        return sorted({share.destination.repo for share in shares if self._finder.list_created_paths(share.lines)})

    def split(self, similar_work: Mapping[FactId, IssueId], files: FilesByRepo) -> UnitIssues:
        """Propose an issue for each share. The lines that resemble ``similar_work`` are listed last."""
        similar = {number: similar_work[line] for line, number in self._line_by_id.items() if line in similar_work}
        shares = self._finder.list_shares(files, similar)
        sequence = _join_and_arrange_shares(shares, self._finder, self._whole, self._audience)
        cycles = sequence.break_cycles()
        shares.sort(key=lambda share: share.destination.apart in similar)
        keys = {share.group: f"N{number}" for number, share in enumerate(shares, start=1)}
        titles = Counter(map(self._plan_lines.read_repo_and_title, self._finder.start_by_task.values()))
        issues = _number_equal_titles(
            replace(self._make_issue(keys[share.group], share, titles), needs=self._list_needs(share, sequence, keys))
            for share in shares
        )
        held = [share.group for share in shares if self._is_held_back(share)]
        held += (group for group, _ in cycles)
        waiting = sequence.list_groups_waiting_for(held)
        needless = [
            share.group for share in shares if share.destination.exists or self._finder.is_leftover_check(share)
        ]
        notes = [note for share in shares for note in self._explain(keys[share.group], share, files)]
        notes += (self._say.mutual_wait(key=keys[group], other=keys[other]) for group, other in cycles)
        if waiting:
            notes.append(self._say.waits_for_unticked(names=", ".join(keys[group] for group in waiting)))
        return UnitIssues(
            issues=issues,
            remarks=(*notes, *self._plan_lines.list_notes_on_plan()),
            held=frozenset(keys[group] for group in (*held, *waiting, *needless)),
            possible_duplicates={
                keys[share.group]: similar[share.destination.apart]
                for share in shares
                if share.destination.apart in similar
            },
        )

    def _list_starts(self, share: Share) -> list[int]:
        return [self._finder.start_by_task[task] for task in share.tasks]

    def _is_held_back(self, share: Share) -> bool:
        starts = self._list_starts(share)
        return share.destination.is_postponed or any(map(self._plan_lines.is_held_back, starts))

    def _list_needs(self, share: Share, sequence: LineSequence, keys: Mapping[LineGroup, str]) -> tuple[str, ...]:
        needs = [keys[group] for group in sequence.list_groups_before(share.group) if group in keys]
        items = sequence.list_items_before(share.group)
        if share.unit.after:  # Of a chain of filed units, the last one is enough.
            list_awaited = self._audience.work.list_awaited_items
            implied = {other for item in items for other in find_reachable(item, list_awaited)}
            items = [item for item in items if item not in implied]
        for start in self._list_starts(share):
            items += filter(None, self._plan_lines.resolve_dependency_names(start).values())
        needs += (str(self._audience.render_short_name(item)) for item in dict.fromkeys(items))
        return tuple(needs[:MAX_NEEDS_PER_ISSUE])

    def _explain(self, key: str, share: Share, files: FilesByRepo) -> Iterator[Markdown]:
        """Yield the remarks on one issue, such as why it is not ticked."""
        yield from self._plan_lines.list_notes_on_lines(key, self._list_starts(share))
        if share.destination.is_postponed:
            yield self._say.postponed_line(key=key)
        if self._finder.is_leftover_check(share):
            yield self._say.leftover_check(key=key)
        paths = self._finder.list_created_paths(share.lines)
        if existing := [path for path in paths if path in files.get(share.destination.repo, ())]:
            yield self._say.existing_files(
                key=key, names=render_first_names(existing), is_ticked=not share.destination.exists
            )

    def _make_issue(self, key: str, share: Share, titles: Counter[tuple[RepoId, str]]) -> ProposedIssue:
        """Make the issue of ``share``, without its needs. ``titles`` counts the open lines by their words."""
        if (start := self._find_only_line(share)) is not None:
            is_ambiguous = titles[self._plan_lines.read_repo_and_title(start)] > 1
            title = self._plan_lines.build_title(start, is_ambiguous=is_ambiguous)
            rows = self._plan_lines.list_body_rows(start)
        else:
            title, rows = self._describe_unit(share)
        attached = render_attached_parts(share, self._layout)
        ending = ["", self._say.attached_lines(), "", *attached] if attached else []
        lines = self._whole.lines
        context = self._units.context.union(*(unit.introduction for unit in (share.unit, *share.joined)))
        numbers = (number for number in share.lines | context if lines[number - 1].strip())
        return ProposedIssue(
            key=key,
            repository=str(self._audience.render_repo_name(share.destination.repo)),
            title=title,
            body=join_rows_that_fit(rows, self._say.rest_in_plan(), ending),
            skills=(),
            needs=(),
            quote="",
            lines=tuple(line for line, number in self._line_by_id.items() if number in share.lines),
            is_manual=share.destination.is_manual,
            passages=join_ranges((Passage(number, number) for number in numbers), lines),
        )

    def _find_only_line(self, share: Share) -> int | None:
        """Return the offset of the share's only task, if that says more about the work than the unit's title."""
        unit = share.unit
        tasks = [task for task in share.tasks if task not in unit.attached]
        block = self._layout.block_at.get(tasks[0]) if len(tasks) == 1 else None
        if block is None or block.place.is_heading:
            return None
        if share.is_whole_unit and self._has_more_than_line(unit, block):
            return None
        return self._finder.start_by_task[block.first]

    def _has_more_than_line(self, unit: Unit, line: Block) -> bool:
        """Return whether ``unit`` asks for more than its only open ``line`` does."""
        head = self._layout.block_at.get(unit.first)
        if unit.head is None or head is None or head is line:
            return unit.head is None
        if not head.place.is_heading:
            details = (block for block in head.below if block.above[-1] is head and not block.is_task)
            return not unit.head.ticked and any(not block.words.startswith("[") for block in details)
        own_lines = unit.lines - unit.attached - {unit.first}
        tasks = [block for block in self._layout.list_blocks_at(own_lines) if block.is_task]
        has_own_text = bool(self._layout.list_blocks_at(own_lines.difference(*(task.lines for task in tasks))))
        is_begun = len(tasks) > 1
        return unit.kind is UnitKind.TASK or is_placeholder(line.words) or (has_own_text and not is_begun)

    def _describe_unit(self, share: Share) -> tuple[str, list[str]]:
        """Return the title of a share that is named after its unit, and the rows of its body."""
        unit = share.unit
        source = self._layout.source
        if unit.head is None:
            source = self._audience.get_title_text(self._plan) or self._whole.lines[unit.first - 1]
            title = SourceExcerpt(source.replace("`", ""), 0, len(source))
        else:
            _, hint = self._plan_lines.choose_repository(self._layout.details.list_repository_hints(unit.head))
            title = hint.title if hint else self._layout.details.read_title(unit.head)
        others = (other.head.words for other in share.joined if other.head)
        title = replace(title, words=" + ".join((title.words, *others)))
        if unit.head is None and share.is_whole_unit:
            opening = self._say.whole_body()
        else:
            opening = self._say.unit_body(words=render_as_code(title.words), is_whole=share.is_whole_unit)
        may_quote = may_show_code(self._audience.state, self._plan.repo, share.destination.repo)
        rows = render_summary(share, self._layout, may_quote_prose=may_quote)
        tasks = self._layout.list_blocks_at({*share.tasks} - {unit.first})
        is_split_off = share.destination.exists or share.destination.after_step
        rows = [opening, "", *rows] if rows else [opening]
        if tasks and is_split_off and not share.is_whole_unit:
            # Another issue has the unit's title.
            return render_title(SourceExcerpt(f"{tasks[0].words}…", 0, 0), title, source), rows
        return render_title(title, None, source), rows


def _number_equal_titles(issues: Iterable[ProposedIssue]) -> tuple[ProposedIssue, ...]:
    """Add a number such as "(2)" to each title that an earlier issue of its repository has."""
    counts = Counter[tuple[str, str]]()
    numbered = []
    for issue in issues:
        name = issue.repository, issue.title.casefold()
        counts[name] += 1
        title = append_number(issue.title, counts[name]) if counts[name] > 1 else issue.title
        numbered.append(replace(issue, title=title))
    return tuple(numbered)
