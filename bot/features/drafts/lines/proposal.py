"""Finds the edits that make a plan true, and writes their proposal. Pure. ``bot/work/`` says what is done."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from bot.crews.brief import WORDS_LIMIT, Brief, Pair
from bot.features.drafts.lines import diff
from bot.features.drafts.lines.diff import LineEdit
from bot.features.drafts.lines.facts import Box, boxes_of, lines_at
from bot.features.drafts.lines.texts import TEXTS
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.entries import Counts, Entry, EntryKind
from bot.text.escape import fenced
from bot.text.markdown.reader import read
from bot.text.outline import outline
from bot.text.plain import plain
from bot.vocabulary import IssueId
from bot.work.endings import is_dropped
from bot.work.plan import combine_final_statuses
from bot.work.reasons import Status

LIMIT = 30_000
"""The most code points of a diff."""
TITLE_LIMIT = 80
"""The most code points of a title beside an edit."""
_SOLVED = re.compile(
    r"[(\[;,.:–—-][ \t]*(?:(?:re)?solved|fixed|done|implemented|addressed|(?:fait|résolu|corrigé)e?s?)"
    r" (?:by|in|par|dans) \Z",
    re.IGNORECASE,
)
"""It begins a clause, so "partly solved by" is not meant."""


class Plan:
    """The description of ``item``. ``text`` is empty if it is erased, or if its entries are those of another text."""

    def __init__(self, item: IssueId, audience: Audience) -> None:
        self.item = item
        self._audience = audience
        state = audience.state
        body = state.items[item].body
        known = PLAN_ENTRIES.of(state).get(item)
        text = audience.words(body) if body else None
        current = known is None or audience.words(known.text) == text
        self.text = text if text and current else ""
        self._named = {one.start: one.items for one in known.entries} if known else {}
        self._work = {one.start: one.items for one in audience.work.list_entries(item)}
        self.entries = self._entries(self.text)

    def _entries(self, text: str) -> tuple[Entry, ...]:
        state = self._audience.state
        where = self._audience.where
        if state.app is None:
            return ()
        return outline(
            read(text), name_lookup.get_thread_grammar(state, state.app, where), WORDS_LIMIT
        )

    def is_done(self, items: Iterable[IssueId]) -> bool:
        work = self._audience.work
        return (
            combine_final_statuses(tuple(map(work.resolve_duplicate, items)), work) is Status.DONE
        )

    def named_done(self, entry: Entry) -> bool:
        """Whether the entry stands for items, all of them are known here, and they are done."""
        state = self._audience.state
        where = self._audience.where
        named = self._named.get(entry.start, ())
        resolved = all(name_lookup.look_up_mention(one, where, state) for one in entry.stands)
        work = self._work.get(entry.start, ())  # also what a split filed for it
        return resolved and {*named} <= {*work} and self.is_done(named) and self.is_done(work)

    def solved_by(self, entry: Entry) -> list[IssueId]:
        """The items after "solved by" and the like, if all are known here. They are cited, so a person decides."""
        state = self._audience.state
        where = self._audience.where
        starts = (
            one.start
            for one in entry.mentions
            if _SOLVED.search(self.text, max(entry.start, one.start - 40), one.start)
        )
        first = min(starts, default=len(self.text))
        found = [
            name_lookup.look_up_mention(one, where, state)
            for one in entry.mentions
            if one.start >= first
        ]
        items = [one[1] for one in found if one and self._audience.can_see_item(one[1])]
        return items if len(items) == len(found) else []

    def edit(self, entry: Entry, *, tick: bool, add: Sequence[IssueId] = ()) -> LineEdit:
        repositories = self._audience.state.repositories
        names = []
        for item in add:
            repo_name = "" if item.repo == self.item.repo else repositories[item.repo].snapshot.name
            names.append(f"{repo_name}#{item.number}")
        return LineEdit(diff.line_number(self.text, entry.start), tick, ", ".join(names))

    def edits(self, pairs: dict[int, list[IssueId]]) -> Iterator[tuple[LineEdit, list[IssueId]]]:
        """Each edit with its work. ``pairs``: what was matched with the entry of each index."""
        work = self._audience.work
        state = self._audience.state
        taken = {one for items in self._work.values() for one in items}
        groups = {one.under for one in self.entries if one.kind is EntryKind.TASK}
        for place, entry in enumerate(self.entries):
            if entry.kind is not EntryKind.TASK or entry.counts is Counts.NOWHERE:
                continue
            if entry.stands:
                if entry.ticked is False and self.named_done(entry):
                    yield self.edit(entry, tick=True), [*self._named[entry.start]]
                continue
            if entry.ticked is False and self.is_done(solved := self.solved_by(entry)):
                yield self.edit(entry, tick=True), solved
                continue
            matched = (
                one
                for one in pairs.get(place, ())
                if one in work.find_work_items(self.item)
                and one not in taken
                and place not in groups
            )
            found = self._work.get(entry.start) or matched
            items = sorted(one for one in found if not is_dropped(one, state))
            # with the name of open work, a ticked line would no longer count as done
            if items and ((done := self.is_done(items)) or not entry.ticked):
                yield self.edit(entry, tick=done and entry.ticked is False, add=items), items

    def sound(self, edits: Sequence[LineEdit]) -> list[LineEdit]:
        """The edits that take effect. A name after an open comment, or after "see", is no work of its entry."""
        after = diff.applied(self.text, edits)
        now = {diff.line_number(after, one.start): one for one in self._entries(after)}
        return [
            edit
            for edit in edits
            if (entry := now.get(edit.line)) is not None
            and (entry.ticked or not edit.tick)
            and (not edit.names or len(entry.stands) == edit.names.count("#"))
        ]


def ticks(item: IssueId, audience: Audience) -> tuple[str, tuple[Box, ...]] | None:
    """The description with the ticks that ``--tick`` makes now, and their boxes; ``None`` if there are none."""
    state = audience.state
    work = audience.work
    entries = known.entries if (known := PLAN_ENTRIES.of(state).get(item)) else ()
    boxes = boxes_of(entries)
    once = {*lines_at(item, state).ticked}
    # A new line moves the boxes below it, so none is ticked for an item that has lost a tick.
    now = Counter(one for entry in entries if entry.ticked for one in entry.items)
    unticked = Counter(box.item for box in once) - now
    due = {
        one.start
        for one in entries
        if one.ticked is False
        and once.isdisjoint(boxes[one.start])
        and unticked.keys().isdisjoint(one.items)
        and combine_final_statuses(tuple(map(work.resolve_duplicate, one.items)), work)
        is Status.DONE
    }
    if not due:  # the usual case needs no text
        return None
    plan = Plan(item, audience)
    done = [one for one in plan.entries if one.start in due and plan.named_done(one)]
    text = diff.applied(plan.text, (plan.edit(one, tick=True) for one in done))
    ticked = tuple(box for one in done for box in boxes[one.start])
    return None if text == plan.text else (text, ticked)


def proposal(
    brief: Brief, pairs: Iterable[Pair], signature: str, audience: Audience
) -> tuple[str, tuple[IssueId, ...]] | None:
    """The text and the items that it cites; ``None`` if no line needs an edit. ``signature``: what found ``pairs``."""
    plan = Plan(brief.target, audience)
    say = TEXTS[audience.language]
    found = dict(plan.edits(_matched(brief, pairs, plan.entries)))
    edits = plan.sound([*found])
    old = diff.lines_of(plan.text)
    room = LIMIT
    hunks = {}
    for edit in edits:
        remark = "; ".join(_described(one, audience) for one in found[edit])
        hunk = diff.hunk(edit, old[edit.line - 1], remark)
        if len(hunk) < room:
            hunks[edit] = hunk
            room -= len(hunk) + 1
    if not hunks:
        return None
    parts = [say.title(), fenced("\n".join(hunks.values()), "diff")]
    if len(hunks) < len(edits):
        parts.append(say.more(count=len(edits) - len(hunks)))
    parts.append(f"<sub>{say.how_to_edit()} {signature if brief.work else ''}".rstrip() + "</sub>")
    cited_items = dict.fromkeys(one for edit in hunks for one in found[edit])
    return "\n\n".join(parts), (brief.target, *cited_items)


def _matched(
    brief: Brief, pairs: Iterable[Pair], entries: Sequence[Entry]
) -> dict[int, list[IssueId]]:
    """The work for the index of each entry, without what the entry already cites or waits for."""
    paired = {*pairs}
    return {
        place: [
            work.item
            for work in brief.work
            if Pair(fact.id, work.id) in paired
            and work.id not in fact.refers
            and all(one.number != work.item.number for one in entry.requires)
        ]
        for place, (fact, entry) in enumerate(zip(brief.theory, entries, strict=False))
        if fact.words == entry.words
    }


def _described(item: IssueId, audience: Audience) -> str:
    """Without what looks like an HTML comment, for which an edited proposal is refused."""
    title = plain(audience.get_title_text(item) or "", TITLE_LIMIT).replace("<", "‹")
    return f"{audience.render_short_name(item)} {title}"
