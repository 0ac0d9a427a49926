"""Says which lines of a plan have their issue, and which still have no work."""

from collections import defaultdict

from bot.basics.vocabulary import FactId, IssueId
from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.plans import FILED_LINES, PLAN_ENTRIES
from bot.state.own_texts import mask_description
from bot.text.entries import OutlineEntry
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.relations import build_grammar_settings
from bot.work.listing import build_plan_entry_listing


def find_filed_lines(plan: IssueId, audience: Audience) -> dict[int, IssueId | None]:
    """Map the start of each line of ``plan`` to the issue that a split filed for it, or to None while it is
    being filed.

    An issue counts before ecos has read it, which may take until the next poll.
    """
    state = audience.state
    served = FILED_LINES.of(state).get(plan)
    stored_entries = PLAN_ENTRIES.of(state).get(plan)
    if served is None or stored_entries is None or served.text != stored_entries.text:
        return {}
    parts = audience.work.get_neighbours(plan).parts
    counted_lines = (line for line in served.lines if line.item is None or line.item in parts)
    return {line.start: line.item for line in counted_lines}


def list_lines_without_work(item: IssueId, audience: Audience) -> list[OutlineEntry]:
    """List the unticked entries of the plan ``item`` that have no work yet.

    An entry whose item was not found may have work, so it is left out. A line such as ``- [ ] #3`` asks for
    no new issue either, even if that item is no part of the plan, as after an unlink.
    """
    stored_entries = PLAN_ENTRIES.of(audience.state).get(item)
    if stored_entries is None:
        return []
    listing = build_plan_entry_listing(item, audience.work, as_master=True)  # A split tracks its plan.
    starts = {
        entry.start
        for entry in listing.entries
        if entry.ticked is False and not entry.unresolved
        if not any(named_item in audience.work.state.items for named_item in entry.items)
    }
    starts -= find_filed_lines(item, audience).keys()
    starts -= {entry.start for entry in stored_entries.entries if entry.items and not entry.in_passing}
    source = audience.words(stored_entries.text) if starts else None
    if not source:
        return []
    document = parse_markdown(mask_description(source, item, audience.state, audience.words))
    entries = read_outline_entries(document, build_grammar_settings(), MAX_FACT_TEXT_LENGTH)
    return [entry for entry in entries if entry.start in starts]


def map_open_lines_to_starts(brief: Brief, audience: Audience) -> dict[FactId, int]:
    """Map the id of each line of ``brief`` that is still without work to its offset in the plan's description."""
    starts = defaultdict[str, list[int]](list)
    for line in list_lines_without_work(brief.target, audience):
        starts[line.words].append(line.start)
    return {line.id: starts[line.words].pop(0) for line in brief.theory if starts[line.words]}
