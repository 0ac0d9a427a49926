"""Builds the brief of a draft, which is a crew's input: what the log knows of an issue's plan and its linked work.

Pure. Everything in it may be read by all readers of the draft (P6), and only confirmed links count as work
(P12).
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.crews.brief import MAX_FACT_TEXT_LENGTH, MAX_FACTS_PER_BRIEF, Brief, PlanLineKind, TheoryFact, WorkFact
from bot.features.drafts.stamps import MAX_WORK_ITEMS, list_linked_work
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftPurpose
from bot.record.link import Link
from bot.record.observed import AppIdentitySeen
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.entries import OutlineEntry, OutlineEntryKind, WhereCountsAsWork
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.plain import to_plain_line
from bot.text.section import strip_sections
from bot.vocabulary import FactId, IssueId, ItemKind, ItemState, Relation
from bot.work.endings import get_end_reason
from bot.work.reasons import ReasonKind

MAX_PLAN_FACTS = MAX_FACTS_PER_BRIEF // 2
"""The most entries of the plan in a brief, so that the brief has space left for the work."""

_FACT_KIND_BY_ENTRY_KIND = {
    OutlineEntryKind.HEADING: PlanLineKind.HEADING,
    OutlineEntryKind.TASK: PlanLineKind.TASK,
    OutlineEntryKind.REFERENCE: PlanLineKind.REFERENCE,
}

FactIdsByItem = Mapping[IssueId, FactId]


def build_brief(
    item: IssueId,
    purpose: DraftPurpose,
    audience: Audience,
    app: AppIdentitySeen,
    subjects: Sequence[IssueId] | None = None,
) -> Brief | None:
    """Build the brief for a draft about ``item``: the entries of its plan, and the work that is linked to it.

    Return ``None`` if the item is unknown, or if its text contains no plan. ``subjects``, if given, replace
    the linked work, and then no plan is needed.
    """
    snapshot = audience.state.items.get(item)
    repository = audience.where
    words = audience.words(snapshot.body) if snapshot is not None and snapshot.body is not None else None
    if snapshot is None or repository is None:
        return None
    grammar = name_lookup.get_thread_grammar(audience.state, app, repository)
    entries = read_outline_entries(
        parse_markdown(strip_sections(words or "")),
        grammar,
        MAX_FACT_TEXT_LENGTH,
        awaited=purpose is DraftPurpose.UPDATES,
    )
    if not entries and subjects is None:
        return None
    linked = list_linked_work(item, audience.state) if subjects is None else subjects
    included = linked[: min(MAX_WORK_ITEMS, MAX_FACTS_PER_BRIEF - min(len(entries), MAX_PLAN_FACTS))]
    fact_ids = {work_item: FactId(f"W{number}") for number, work_item in enumerate(included, start=1)}
    planned = entries[:MAX_PLAN_FACTS]
    if purpose is not DraftPurpose.UPDATES:  # it quotes each statement with its box
        planned = tuple(map(_demote_uncounted_task, planned))
    items_by_line = _map_lines_to_items(item, strip_sections(words or ""), audience)
    plan_facts = (
        _build_plan_fact(
            number, entry, fact_ids, (*_resolve_mentioned_items(entry, audience), *items_by_line.get(entry.start, ()))
        )
        for number, entry in enumerate(planned, start=1)
    )
    return Brief(
        purpose=purpose,
        target=item,
        ref=audience.render_short_name(item),
        title=to_plain_line(audience.get_title_text(item) or "", MAX_FACT_TEXT_LENGTH),
        visibility=repository.visibility,
        language=audience.language,
        theory=tuple(plan_facts),
        work=tuple(_build_work_fact(fact_id, work_item, item, audience) for work_item, fact_id in fact_ids.items()),
        omitted=len(entries) - len(planned) + len(linked) - len(included),
    )


def _demote_uncounted_task(entry: OutlineEntry) -> OutlineEntry:
    """Turn a task that does not count as work, such as one under "Out of scope", into a plain line without a
    checkbox.
    """
    is_uncounted = entry.kind is OutlineEntryKind.TASK and entry.counts is WhereCountsAsWork.NOWHERE
    return replace(entry, kind=OutlineEntryKind.REFERENCE, ticked=None) if is_uncounted else entry


def _map_lines_to_items(item: IssueId, text: str, audience: Audience) -> dict[int, tuple[IssueId, ...]]:
    """Return the items of each plan entry, by the entry's offset in ``text``, including those that a split created."""
    plan_entries = PLAN_ENTRIES.of(audience.state).get(item)
    if plan_entries is None or audience.words(plan_entries.text) != text:
        return {}
    listing = audience.work.get_plan_entry_listing(item)
    # A draft marks work that was found by its words, so that must not look as if the line named it.
    return {entry.start: entry.items for entry in listing.entries if listing.matched.isdisjoint(entry.items)}


def _build_plan_fact(number: int, entry: OutlineEntry, fact_ids: FactIdsByItem, items: Sequence[IssueId]) -> TheoryFact:
    parent_id = None if entry.under is None else FactId(f"T{entry.under + 1}")
    return TheoryFact(
        id=FactId(f"T{number}"),
        kind=_FACT_KIND_BY_ENTRY_KIND[entry.kind],
        words=entry.words,
        ticked=entry.ticked,
        refers=tuple(dict.fromkeys(fact_ids[item] for item in items if item in fact_ids)),
        under=parent_id,
    )


def _resolve_mentioned_items(entry: OutlineEntry, audience: Audience) -> list[IssueId]:
    state = audience.state
    repository = audience.where
    results = (name_lookup.look_up_mention(mention, repository, state) for mention in entry.mentions)
    return [result[1] for result in results if result is not None]


def _build_work_fact(fact_id: FactId, work_item: IssueId, plan_item: IssueId, audience: Audience) -> WorkFact:
    snapshot = audience.state.items.get(work_item)
    link = _find_link_between(work_item, plan_item, audience)
    body = audience.words(snapshot.body) if snapshot is not None and snapshot.body is not None else None
    return WorkFact(
        id=fact_id,
        item=work_item,
        ref=audience.render_short_name(work_item),
        title=to_plain_line(audience.get_title_text(work_item) or "", MAX_FACT_TEXT_LENGTH),
        state=snapshot.state if snapshot is not None else ItemState.OPEN,
        relation=link.relation,
        inverse=link.source == plan_item,
        visibility=audience.state.repositories[work_item.repo].snapshot.visibility,
        pull_request=snapshot is not None and snapshot.kind is ItemKind.PULL_REQUEST,
        body=to_plain_line(body or "", MAX_FACT_TEXT_LENGTH),
        not_planned=get_end_reason(work_item, audience.state) is ReasonKind.NOT_PLANNED,
    )


def _find_link_between(work_item: IssueId, plan_item: IssueId, audience: Audience) -> Link:
    """Return the first confirmed link between the two items.

    If there is none, as for the work of another master issue, return a link that only relates them.
    """
    links = audience.state.list_links_in_effect(work_item)
    confirmed_links = (
        link for link in links if plan_item in (link.source, link.target) and audience.state.links[link].is_confirmed
    )
    return next(confirmed_links, Link(source=work_item, target=plan_item, relation=Relation.RELATES))
