"""Finds the edits that bring a plan's lines up to date, and renders their draft. Pure.

``bot/work/`` says which work is done.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from bot.basics.vocabulary import IssueId
from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief, PlanWorkPair
from bot.features.plans.plan_lines import diff
from bot.features.plans.plan_lines.diff import LineEdit
from bot.features.plans.plan_lines.facts import PlanCheckbox, get_line_edit_state, map_boxes_by_entry_start
from bot.features.plans.plan_lines.texts import TEXTS
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.entries import OutlineEntry, OutlineEntryKind, WhereCountsAsWork
from bot.text.escape import format_code_block
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.plain import to_plain_line
from bot.work.endings import is_dropped
from bot.work.plan import combine_final_statuses
from bot.work.reasons import WorkStatus

MAX_DIFF_CHARS = 30_000
"""The maximum length of a draft's diff, in code points."""
MAX_NOTE_TITLE_CHARS = 80
"""The maximum length of an item's title beside an edit, in code points."""
_SOLVED_BY_PHRASE = re.compile(
    r"[(\[;,.:–—-][ \t]*(?:(?:re)?solved|fixed|done|implemented|addressed|(?:fait|résolu|corrigé)e?s?)"
    r" (?:by|in|par|dans) \Z",
    re.IGNORECASE,
)
"""Matches "solved by" and the like at the start of a clause, so "partly solved by" does not match."""


class PlanDescription:
    """The parsed description of a plan, which finds the edits that its lines need."""

    def __init__(self, item: IssueId, audience: Audience) -> None:
        self.item = item
        self._audience = audience
        state = audience.state
        body = state.items[item].body
        stored_entries = PLAN_ENTRIES.of(state).get(item)
        text = audience.words(body) if body else None
        is_current = stored_entries is None or audience.words(stored_entries.text) == text
        self.text = text if text and is_current else ""
        """The description. It is empty if it is erased, or if the entries in the state belong to another text."""
        self._named_items_by_start = (
            {entry.start: entry.items for entry in stored_entries.entries} if stored_entries else {}
        )
        self._work_by_start = {entry.start: entry.items for entry in audience.work.list_plan_work_entries(item)}
        self.entries = self._parse_entries(self.text)

    def _parse_entries(self, text: str) -> tuple[OutlineEntry, ...]:
        state = self._audience.state
        repository = self._audience.where
        if state.app is None:
            return ()
        return read_outline_entries(
            parse_markdown(text), name_lookup.get_thread_grammar(state, state.app, repository), MAX_FACT_TEXT_LENGTH
        )

    def is_work_done(self, items: Iterable[IssueId]) -> bool:
        """Return whether all ``items`` have ended, and at least one of them is done rather than dropped."""
        work = self._audience.work
        return combine_final_statuses(tuple(map(work.resolve_duplicate, items)), work) is WorkStatus.DONE

    def are_named_items_done(self, entry: OutlineEntry) -> bool:
        """Return whether ``entry`` stands for items, all of them are known here, and they are done."""
        state = self._audience.state
        repository = self._audience.where
        named_items = self._named_items_by_start.get(entry.start, ())
        are_all_resolved = all(name_lookup.look_up_mention(mention, repository, state) for mention in entry.stands)
        work = self._work_by_start.get(entry.start, ())  # also what a split filed for it
        return (
            are_all_resolved
            and {*named_items} <= {*work}
            and self.is_work_done(named_items)
            and self.is_work_done(work)
        )

    def list_solving_items(self, entry: OutlineEntry) -> list[IssueId]:
        """List the items that ``entry`` names after "solved by" and the like, or nothing unless all are known here.

        The entry only cites these items, so a person decides whether it is ticked.
        """
        state = self._audience.state
        repository = self._audience.where
        starts = (
            mention.start
            for mention in entry.mentions
            if _SOLVED_BY_PHRASE.search(self.text, max(entry.start, mention.start - 40), mention.start)
        )
        first_start = min(starts, default=len(self.text))
        targets = [
            name_lookup.look_up_mention(mention, repository, state)
            for mention in entry.mentions
            if mention.start >= first_start
        ]
        items = [target[1] for target in targets if target and self._audience.can_see_item(target[1])]
        return items if len(items) == len(targets) else []

    def build_edit(self, entry: OutlineEntry, *, tick: bool, add: Sequence[IssueId] = ()) -> LineEdit:
        """Build the edit of the line of ``entry``, which may tick its box and appends the names of the items
        in ``add``.
        """
        repositories = self._audience.state.repositories
        names = []
        for item in add:
            repo_name = "" if item.repo == self.item.repo else repositories[item.repo].snapshot.name
            names.append(f"{repo_name}#{item.number}")
        return LineEdit(diff.find_line_number(self.text, entry.start), tick, ", ".join(names))

    def find_edits(self, matches: dict[int, list[IssueId]]) -> Iterator[tuple[LineEdit, list[IssueId]]]:
        """Yield each edit that the plan needs, with the items of work that are its reason.

        ``matches`` has the items that were matched with the entry of each index.
        """
        work = self._audience.work
        state = self._audience.state
        assigned_items = {item for items in self._work_by_start.values() for item in items}
        parent_positions = {task.under for task in self.entries if task.kind is OutlineEntryKind.TASK}
        for position, entry in enumerate(self.entries):
            if entry.kind is not OutlineEntryKind.TASK or entry.counts is WhereCountsAsWork.NOWHERE:
                continue
            if entry.stands:
                if entry.ticked is False and self.are_named_items_done(entry):
                    yield (self.build_edit(entry, tick=True), [*self._named_items_by_start[entry.start]])
                continue
            if entry.ticked is False and self.is_work_done(solved := self.list_solving_items(entry)):
                yield self.build_edit(entry, tick=True), solved
                continue
            matched = (
                item
                for item in matches.get(position, ())
                if item in work.find_child_work_items(self.item)
                and item not in assigned_items
                and position not in parent_positions
            )
            candidates = self._work_by_start.get(entry.start) or matched
            items = sorted(item for item in candidates if not is_dropped(item, state))
            # with the name of open work, a ticked line would no longer count as done
            if items and ((is_done := self.is_work_done(items)) or not entry.ticked):
                yield (self.build_edit(entry, tick=is_done and entry.ticked is False, add=items), items)

    def filter_effective_edits(self, edits: Sequence[LineEdit]) -> list[LineEdit]:
        """Return those ``edits`` that would have their intended effect when the edited plan is parsed.

        For example, a name after an unclosed comment, or after "see", does not count as work of its entry.
        """
        edited_text = diff.apply_line_edits(self.text, edits)
        entries_by_line = {
            diff.find_line_number(edited_text, new_entry.start): new_entry
            for new_entry in self._parse_entries(edited_text)
        }
        return [
            edit
            for edit in edits
            if (entry := entries_by_line.get(edit.line)) is not None
            and (entry.ticked or not edit.tick)
            and (not edit.names or len(entry.stands) == edit.names.count("#"))
        ]


def compute_due_ticks(item: IssueId, audience: Audience) -> tuple[str, tuple[PlanCheckbox, ...]] | None:
    """Return the description with the ticks that ``--tick`` makes now, and their boxes, or None if there are none."""
    state = audience.state
    work = audience.work
    entries = stored_entries.entries if (stored_entries := PLAN_ENTRIES.of(state).get(item)) else ()
    boxes = map_boxes_by_entry_start(entries)
    ticked_before = {*get_line_edit_state(item, state).ticked}
    # A new line moves the boxes below it, so none is ticked for an item that has lost a tick.
    ticks_per_item = Counter(named_item for entry in entries if entry.ticked for named_item in entry.items)
    unticked = Counter(box.item for box in ticked_before) - ticks_per_item
    due_starts = {
        entry.start
        for entry in entries
        if entry.ticked is False
        and ticked_before.isdisjoint(boxes[entry.start])
        and unticked.keys().isdisjoint(entry.items)
        and combine_final_statuses(tuple(map(work.resolve_duplicate, entry.items)), work) is WorkStatus.DONE
    }
    if not due_starts:  # the usual case needs no text
        return None
    plan = PlanDescription(item, audience)
    done_entries = [entry for entry in plan.entries if entry.start in due_starts and plan.are_named_items_done(entry)]
    text = diff.apply_line_edits(plan.text, (plan.build_edit(entry, tick=True) for entry in done_entries))
    ticked = tuple(box for entry in done_entries for box in boxes[entry.start])
    return None if text == plan.text else (text, ticked)


def render_lines_draft(
    brief: Brief, pairs: Iterable[PlanWorkPair], signature: str, audience: Audience
) -> tuple[str, tuple[IssueId, ...]] | None:
    """Return the text that proposes edits of a plan's lines, and the items that it cites, or None if no line
    needs an edit.

    ``signature`` is a sentence that says what found the ``pairs`` of lines and work.
    """
    plan = PlanDescription(brief.target, audience)
    texts = TEXTS[audience.language]
    work_by_edit = dict(plan.find_edits(_group_matches_by_entry(brief, pairs, plan.entries)))
    edits = plan.filter_effective_edits([*work_by_edit])
    old = diff.split_lines(plan.text)
    room = MAX_DIFF_CHARS
    hunks = {}
    for edit in edits:
        note = "; ".join(_describe_item(item, audience) for item in work_by_edit[edit])
        hunk = diff.render_hunk(edit, old[edit.line - 1], note)
        if len(hunk) < room:
            hunks[edit] = hunk
            room -= len(hunk) + 1
    if not hunks:
        return None
    parts = [texts.title(), format_code_block("\n".join(hunks.values()), "diff")]
    if len(hunks) < len(edits):
        parts.append(texts.more(count=len(edits) - len(hunks)))
    parts.append(f"<sub>{texts.how_to_edit()} {signature if brief.work else ''}".rstrip() + "</sub>")
    cited_items = dict.fromkeys(item for edit in hunks for item in work_by_edit[edit])
    return "\n\n".join(parts), (brief.target, *cited_items)


def _group_matches_by_entry(
    brief: Brief, pairs: Iterable[PlanWorkPair], entries: Sequence[OutlineEntry]
) -> dict[int, list[IssueId]]:
    """Return the matched work for the index of each entry, without the items that the entry already cites or
    waits for.
    """
    paired = {*pairs}
    return {
        position: [
            work.item
            for work in brief.work
            if PlanWorkPair(fact.id, work.id) in paired
            and work.id not in fact.refers
            and all(required.number != work.item.number for required in entry.requires)
        ]
        for position, (fact, entry) in enumerate(zip(brief.theory, entries, strict=False))
        if fact.words == entry.words
    }


def _describe_item(item: IssueId, audience: Audience) -> str:
    """Return the short name and the title of ``item`` for the header of a hunk.

    The title has nothing that looks like an HTML comment, since an edited draft with one would be refused.
    """
    title = to_plain_line(audience.get_title_text(item) or "", MAX_NOTE_TITLE_CHARS).replace("<", "‹")
    return f"{audience.render_short_name(item)} {title}"
