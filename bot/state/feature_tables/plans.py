"""The tables of the entries of plans, and of the issues that people gave a role by command.

Features register these tables.
"""

from collections.abc import Iterable
from functools import partial

from msgspec import field

from bot.basics.record import Record, replace
from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, TextId
from bot.record.fact import PlanEntriesParsed, PlanEntry, PlanOrdering
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.text import Span
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row


class PlanEntries(Record):
    """The entries of work that an item's description lists, in their order."""

    text: TextId
    """The id of the description from which the entries were read."""
    entries: tuple[PlanEntry, ...]
    """The entries that were read from the description, and then the gaps that people have approved."""
    criteria: tuple[PlanEntry, ...] = ()
    """The checkboxes that say when the work is finished."""
    sequence: tuple[PlanOrdering, ...] = field(default=(), name="order")
    by_bot: bool = False
    """Whether the issue was opened by a bot that is neither ecos nor a registered agent."""


def replace_transferred_item(items: tuple[IssueId, ...], old: IssueId, new: IssueId) -> tuple[IssueId, ...]:
    """Return ``items`` with ``old`` replaced by ``new``, or the same tuple if it does not contain ``old``."""
    return tuple(new if item == old else item for item in items) if old in items else items


def _update_entries_after_transfer(stored: PlanEntries, old: IssueId, new: IssueId) -> PlanEntries:
    """Return the entries with each reference to ``old`` replaced by ``new``, or the same object if there is none."""
    move = partial(replace_transferred_item, old=old, new=new)
    entries = tuple(
        replace(
            entry,
            items=move(entry.items),
            requires=move(entry.requires),
            cites=move(entry.cites),
            alternatives=tuple(map(move, entry.alternatives)),
        )
        for entry in stored.entries
    )
    sequence = tuple(
        replace(
            ordering,
            earlier=replace(ordering.earlier, items=move(ordering.earlier.items)),
            later=replace(ordering.later, items=move(ordering.later.items)),
        )
        for ordering in stored.sequence
    )
    moved = replace(stored, entries=entries, sequence=sequence)
    return stored if moved == stored else moved


PLAN_ENTRIES = FeatureTable("entries", IssueId, PlanEntries, moved=_update_entries_after_transfer)
OVERRULED_PREDECESSORS = FeatureTable(
    "overruled-order", IssueId, tuple[IssueId, ...], moved=replace_transferred_item, carried=prefer_new_item_row
)
"""For each item, the items that it need not wait for, whatever the order of a plan says."""

PartMatches = tuple[tuple[int, IssueId], ...]


def _update_matches_after_transfer(matches: PartMatches, old: IssueId, new: IssueId) -> PartMatches:
    moved = tuple((position, new if part == old else part) for position, part in matches)
    return matches if moved == matches else moved


MATCHED_PARTS = FeatureTable("matched-parts", IssueId, PartMatches, moved=_update_matches_after_transfer)
"""For each plan, the parts whose title matches the words of an entry, each with the entry's position.

The best matches come first. Unlike an offset, a position stays right between a tick or a rewording and the
next comparison.
"""


class FiledLine(Record):
    """A line of a plan for which a split has filed an issue, or is filing one."""

    start: int
    """The offset of the entry in the plan's description."""
    key: str = ""
    """The key of the issue within the split. It alone identifies the issue while that is being filed."""
    item: IssueId | None = None
    """The issue that was filed for the entry, or None while it is being filed."""


class FiledLines(Record):
    """The entries of the plan description ``text`` for which a split has filed issues."""

    text: TextId
    lines: tuple[FiledLine, ...]


def _update_filed_lines_after_transfer(filed: FiledLines, item: IssueId, new_item: IssueId) -> FiledLines:
    lines = tuple(replace(line, item=new_item) if line.item == item else line for line in filed.lines)
    return filed if lines == filed.lines else FiledLines(filed.text, lines)


FILED_LINES = FeatureTable("served", IssueId, FiledLines, moved=_update_filed_lines_after_transfer)


class PassageWork(Record):
    """A person's statement that ``item`` is work for a passage of a plan. It holds while ``item`` is linked as work."""

    passage: Span
    item: IssueId
    draft: DraftId | None = None
    """The draft whose approval made the statement, or None if the person confirmed a suggestion."""
    is_partial: bool = False
    """Whether the passage asks for more, or for something else, so that it stays open."""


def _update_passage_work_after_transfer(
    rows: tuple[PassageWork, ...], old: IssueId, new: IssueId
) -> tuple[PassageWork, ...]:
    moved = tuple(replace(row, item=new) if row.item == old else row for row in rows)
    return rows if moved == rows else moved


PASSAGE_WORK = FeatureTable("passage-work", IssueId, tuple[PassageWork, ...], moved=_update_passage_work_after_transfer)
"""For each plan, the work that people have linked for its tasks, goals, gaps and other passages."""
TRACKED_MASTERS = FeatureTable("tracked", IssueId, bool, whole=True, carried=prefer_new_item_row)
"""The master issues that were made by ``/ecos track`` or by a split, rather than named in a configuration file."""
TRACKING_TIMES = FeatureTable("tracked-at", IssueId, Instant, carried=prefer_new_item_row)
"""When somebody last tracked each issue by command. No rule reads this table, so it supersedes no decision."""
DIGEST_DUE_TIMES = FeatureTable("digests", IssueId, Instant, carried=prefer_new_item_row)
"""For each thread that gets a periodic digest, when the next digest is due."""


def convert_to_plan_entries(fact: PlanEntriesParsed) -> PlanEntries | None:
    """Convert ``fact`` to its row of ``PLAN_ENTRIES``, or return None if the description lists nothing."""
    if fact.text is None or not (fact.entries or fact.criteria or fact.order):
        return None
    return PlanEntries(fact.text, fact.entries, fact.criteria, fact.order, fact.by_bot)


def get_parsed_entries(plan: IssueId, state: State) -> PlanEntries | None:
    """Return what the description of ``plan`` lists by its form, which leaves out the approved gaps."""
    stored = PLAN_ENTRIES.of(state).get(plan)
    if stored is None or not list_gaps(plan, state):
        return stored
    entries = tuple(entry for entry in stored.entries if not entry.gap_of)
    return replace(stored, entries=entries) if entries or stored.criteria or stored.sequence else None


def list_gaps(plan: IssueId, state: State) -> tuple[PlanEntry, ...]:
    """List the approved gaps of ``plan``, open or settled. A gap that is a task or a goal anyway is not among them."""
    stored = PLAN_ENTRIES.of(state).get(plan)
    return tuple(entry for entry in stored.entries if entry.gap_of) if stored else ()


def store_plan_entries(branch: State, fact: PlanEntriesParsed, index: Index) -> None:
    """Store the entries that were read from an item's description, or remove its row if it lists nothing.

    The gaps stay as they are, since a ``GapsChanged`` in the same decision says what an edit has made of them.
    """
    entries = convert_to_plan_entries(fact)
    if fact.text and (gaps := list_gaps(fact.item, branch)):
        parsed = entries or PlanEntries(fact.text, ())
        entries = replace(parsed, entries=(*parsed.entries, *gaps))
    if entries is not None:
        PLAN_ENTRIES.put(branch, fact.item, entries, index)
    else:
        PLAN_ENTRIES.drop(branch, fact.item, index)


def store_gaps(branch: State, plan: IssueId, text: TextId | None, gaps: Iterable[PlanEntry], index: Index) -> None:
    """Replace the gaps of ``plan`` with ``gaps``, which are passages of its description ``text``."""
    parsed = get_parsed_entries(plan, branch)
    entries = [*parsed.entries] if parsed else []
    for gap in gaps:
        if find_entry_position(entries, gap.start, gap.end) is None:
            entries.append(gap)
    if parsed:
        PLAN_ENTRIES.put(branch, plan, replace(parsed, entries=tuple(entries)), index)
    elif text and entries:
        PLAN_ENTRIES.put(branch, plan, PlanEntries(text, tuple(entries)), index)
    else:
        PLAN_ENTRIES.drop(branch, plan, index)


def find_entry_position(entries: Iterable[PlanEntry], start: int, end: int) -> int | None:
    """Return the position of the first of ``entries`` that has any of the characters from ``start`` to ``end``."""
    overlapping = (
        position
        for position, entry in enumerate(entries)
        if entry.start < end and start <= max(entry.start, entry.end - 1)
    )
    return next(overlapping, None)


def withdraw_passages_of_draft(branch: State, plan: IssueId, draft: DraftId, index: Index) -> None:
    """Remove the gaps, and the work of passages, that the approval of ``draft`` has given ``plan``."""
    gaps = list_gaps(plan, branch)
    if any(gap.gap_of == draft for gap in gaps):
        other_gaps = (gap for gap in gaps if gap.gap_of != draft)
        store_gaps(branch, plan, PLAN_ENTRIES.of(branch)[plan].text, other_gaps, index)
    rows = PASSAGE_WORK.of(branch).get(plan, ())
    if other_rows := tuple(row for row in rows if row.draft != draft):
        PASSAGE_WORK.put(branch, plan, other_rows, index)
    elif rows:
        PASSAGE_WORK.drop(branch, plan, index)


@kind("gaps-changed")
class GapsChanged(Fact):
    """The fact that lists all gaps of the plan ``item`` in its description ``text``, after an approval or an edit."""

    item: IssueId
    text: TextId | None
    gaps: tuple[PlanEntry, ...]

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        store_gaps(branch, self.item, self.text, self.gaps, index)

    def describe(self, log: LogFormatter) -> str:
        return f"approved gaps of {log.format_item(self.item)}: {len(self.gaps)}"


@kind("passages-answered")
class PassagesAnswered(Fact):
    """The fact that a person has linked work to the plan ``item`` for certain passages of its description."""

    item: IssueId
    answers: tuple[PassageWork, ...]

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        rows = {(row.passage, row.item): row for row in PASSAGE_WORK.of(branch).get(self.item, ())}
        for answer in self.answers:
            # Undoing a later approval leaves the link, so it must leave the answer too.
            earlier = rows.get((answer.passage, answer.item))
            rows[answer.passage, answer.item] = (
                replace(answer, draft=earlier.draft) if earlier and answer.draft else answer
            )
        PASSAGE_WORK.put(branch, self.item, tuple(rows.values()), index)

    def describe(self, log: LogFormatter) -> str:
        return f"work for the text of {log.format_item(self.item)}: " + ", ".join(
            dict.fromkeys(log.format_item(answer.item) for answer in self.answers)
        )


@kind("tracking-changed")
class TrackingChanged(Fact):
    """The fact that somebody made ``item`` a tracked master issue, or stopped tracking it."""

    item: IssueId
    tracked: bool
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.tracked:
            TRACKED_MASTERS.put(branch, self.item, True, index)
            TRACKING_TIMES.put(branch, self.item, now, None)
        else:
            TRACKED_MASTERS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        role = "a master issue" if self.tracked else "an ordinary issue again"
        return f"{format_provenance(self.provenance)} made {log.format_item(self.item)} {role}"
