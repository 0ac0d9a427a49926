"""Matches the entries of a plan that name no issue with the plan's parts (sub-issues), by their titles."""

from collections import defaultdict

from bot.basics.vocabulary import IssueId, Relation, TextId
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import MAX_TASK_CHARS
from bot.record.fact import PlanEntry
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.record.payload import Received
from bot.record.text import TextLookup
from bot.state.feature_tables.plans import MATCHED_PARTS, PLAN_ENTRIES, PartMatches, list_gaps
from bot.state.model import State
from bot.text.passage_places import read_task_texts
from bot.text.same_work import measure_similarity, prepare_title_for_comparison

MAX_COMPARED_ENTRIES = 200
"""The maximum number of entries of one plan that are compared with titles."""


@kind("parts-compared")
class PartsCompared(FeatureInbound):
    """The inbound that reports which entries of the plan ``item`` match which of its parts."""

    item: IssueId
    matches: PartMatches

    def describe(self, log: LogFormatter) -> str:
        return f"ecos compared the entries of {log.format_item(self.item)} with its parts"


def collect_unnamed_part_titles(plan: IssueId, state: State) -> dict[IssueId, TextId]:
    """Return the titles of the parts of ``plan`` that no entry names. The result is empty if each entry names
    an item.
    """
    plan_entries = PLAN_ENTRIES.of(state).get(plan)
    if plan_entries is None or not any(map(_is_entry_without_reference, plan_entries.entries)):
        return {}
    named_items = {item for entry in plan_entries.entries for item in entry.items}
    return {
        link.source: state.items[link.source].title
        for link in state.links_of.get(plan, ())
        if link.relation is Relation.PART_OF and link.target == plan
        if link.source in state.items and link.source not in named_items
    }


def _is_entry_without_reference(entry: PlanEntry) -> bool:
    return not entry.items and not entry.unresolved


def match_parts_to_entries(plan: IssueId, state: State, words: TextLookup) -> PartMatches:
    """Match each part of ``plan`` with the entry that is most like its title, unless two entries are equally like it.

    No part affects the match of another, so a part that is hidden from a viewer leaves no trace.
    """
    titles = collect_unnamed_part_titles(plan, state)
    if not titles:
        return ()
    plan_entries = PLAN_ENTRIES.of(state)[plan]
    gap_starts = {gap.start for gap in list_gaps(plan, state)}
    lines = read_task_texts(words(plan_entries.text) or "", MAX_TASK_CHARS, gap_starts)
    entries = [
        (position, entry) for position, entry in enumerate(plan_entries.entries) if _is_entry_without_reference(entry)
    ]
    wordings = {
        position: prepare_title_for_comparison(lines.get(entry.start, ""))
        for position, entry in entries[:MAX_COMPARED_ENTRIES]
    }
    ranked: list[tuple[float, int, IssueId]] = []
    for part, title in titles.items():
        wording = prepare_title_for_comparison(words(title) or "")
        positions = defaultdict[float, list[int]](list)
        for position, line in wordings.items():
            positions[measure_similarity(line, wording)].append(position)
        best_likeness = max(positions)
        if best_likeness and len(positions[best_likeness]) == 1:
            ranked.append((-best_likeness, positions[best_likeness][0], part))
    return tuple((position, part) for _, position, part in sorted(ranked))


async def log_part_matches(plan: IssueId, context: WorkerContext) -> None:
    """Log the matches between the entries and parts of ``plan`` if they changed, and wait until that is decided."""
    state = context.state
    matches = match_parts_to_entries(plan, state, context.words)
    if matches != MATCHED_PARTS.of(state).get(plan, ()):
        cause = f"parts:{plan.repo}/{plan.number}@{state.applied_index}"
        await context.propose(Received(PartsCompared(plan, matches)), cause)
        await context.wait_for_decision(cause)


async def log_part_matches_of_all_plans(context: WorkerContext) -> None:
    for plan in sorted(PLAN_ENTRIES.of(context.state)):
        await log_part_matches(plan, context)
