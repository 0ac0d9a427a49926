"""Compares the entries of a plan that name no issue with the titles of its parts."""

from collections import defaultdict

from bot.orchestrator.runtime.context import Context
from bot.orchestrator.say.audience import TASK_WORDS
from bot.record.fact import PlanEntry
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.record.payload import Received
from bot.record.text import TextLookup
from bot.state.feature_tables.plans import MATCHED_PARTS, PLAN_ENTRIES, PartMatches
from bot.state.model import State
from bot.text.outline import task_words
from bot.text.same_work import measure_likeness, read_wording
from bot.vocabulary import IssueId, Relation, TextId

MOST_COMPARED = 200
"""The most entries of one plan that are compared."""


@kind("parts-compared")
class PartsCompared(FeatureInbound):
    item: IssueId
    matches: PartMatches


def collect_titles(plan: IssueId, state: State) -> dict[IssueId, TextId]:
    """Collect the titles of the parts that no entry names; none if each entry names an item."""
    known = PLAN_ENTRIES.of(state).get(plan)
    if known is None or not any(map(_names_nothing, known.entries)):
        return {}
    named = {item for entry in known.entries for item in entry.items}
    return {
        link.source: state.items[link.source].title
        for link in state.links_of.get(plan, ())
        if link.relation is Relation.PART_OF and link.target == plan
        if link.source in state.items and link.source not in named
    }


def _names_nothing(entry: PlanEntry) -> bool:
    return not entry.items and not entry.unresolved


def match_parts(plan: IssueId, state: State, words: TextLookup) -> PartMatches:
    """Give each part the entry that is most like its title, unless two are equally so.

    No part affects the match of another, so a hidden one leaves no trace.
    """
    titles = collect_titles(plan, state)
    if not titles:
        return ()
    known = PLAN_ENTRIES.of(state)[plan]
    lines = task_words(words(known.text) or "", TASK_WORDS)
    entries = [
        (position, entry) for position, entry in enumerate(known.entries) if _names_nothing(entry)
    ]
    wordings = {
        position: read_wording(lines.get(entry.start, ""))
        for position, entry in entries[:MOST_COMPARED]
    }
    ranked: list[tuple[float, int, IssueId]] = []
    for part, title in titles.items():
        wording = read_wording(words(title) or "")
        positions = defaultdict[float, list[int]](list)
        for position, line in wordings.items():
            positions[measure_likeness(line, wording)].append(position)
        best = max(positions)
        if best and len(positions[best]) == 1:
            ranked.append((-best, positions[best][0], part))
    return tuple((position, part) for _, position, part in sorted(ranked))


async def log_matches(plan: IssueId, context: Context) -> None:
    """Log the matches of ``plan`` if they changed, and wait until they count."""
    state = context.state
    matches = match_parts(plan, state, context.words)
    if matches != MATCHED_PARTS.of(state).get(plan, ()):
        cause = f"parts:{plan.repo}/{plan.number}@{state.applied}"
        await context.propose(Received(PartsCompared(plan, matches)), cause)
        await context.decided(cause)


async def log_all_matches(context: Context) -> None:
    for plan in sorted(PLAN_ENTRIES.of(context.state)):
        await log_matches(plan, context)
