"""Builds the brief of a draft, which is a crew's input: what the log knows of an issue's plan and its linked work.

Pure. Everything in it may be read by all readers of the draft (P6), and only confirmed links count as work
(P12).
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import count

from bot.basics.vocabulary import FactId, IssueId, ItemKind, ItemState, Relation
from bot.crews.brief import FACT_ID_PATTERN, MAX_FACT_TEXT_LENGTH, Brief, PlanLineKind, TheoryFact, WorkFact
from bot.features.plans.drafts.plan_reading import PURPOSES_WITH_SENTENCES, read_plan_passages
from bot.features.plans.drafts.stamps import MAX_WORK_ITEMS, list_linked_work
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftPurpose
from bot.record.link import Link
from bot.record.observed import AppIdentitySeen
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.entries import OutlineEntry, OutlineEntryKind, WhereCountsAsWork
from bot.text.item_names import find_item_names
from bot.text.passages import PlanPassage
from bot.text.plain import to_plain_line
from bot.text.section import strip_sections
from bot.work.endings import get_end_reason
from bot.work.reasons import ReasonKind

MAX_PLAN_FACTS = 120
"""The most entries of the plan in a brief that has only the outline."""
MAX_PASSAGES = 360
"""The most passages in a brief that has the whole text. With all the work, they take about a run's default budget."""
WORK_TEXT_CHARS = 36_000
"""The code points that the descriptions of all work share, in a brief that has the whole text."""
MAX_WORK_BODY_CHARS = 1_500

_FACT_KIND_BY_ENTRY_KIND = {
    OutlineEntryKind.HEADING: PlanLineKind.HEADING,
    OutlineEntryKind.TASK: PlanLineKind.TASK,
    OutlineEntryKind.REFERENCE: PlanLineKind.REFERENCE,
}

FactIdsByItem = Mapping[IssueId, FactId]


@dataclass(frozen=True, slots=True)
class Candidates:
    """The work that a draft compares with a plan."""

    items: tuple[IssueId, ...]
    """The linked items and then their parts, as far as they fit into a brief."""
    parents: Mapping[IssueId, IssueId]
    """The linked item that each part belongs to."""
    omitted_count: int


def build_brief(
    item: IssueId,
    purpose: DraftPurpose,
    audience: Audience,
    app: AppIdentitySeen,
    subjects: Sequence[IssueId] | None = None,
) -> Brief | None:
    """Build the brief for a draft about ``item``: the passages of its plan, and the work that may realise them.

    Return ``None`` if the item is unknown, or if it has neither an outline nor prose with linked work.
    ``subjects``, if given, replace that work, and then no plan is needed.
    """
    snapshot = audience.state.items.get(item)
    repository = audience.where
    if snapshot is None or repository is None:
        return None
    text = strip_sections(audience.words(snapshot.body) if snapshot.body is not None else None)
    passages = read_plan_passages(text, purpose, name_lookup.get_thread_grammar(audience.state, app, repository))
    linked = list_linked_work(item, audience.state) if subjects is None else subjects
    if subjects is None and not any(passage.entry or linked for passage in passages):
        return None
    candidates = find_candidates(item, linked, audience, with_parts=purpose is DraftPurpose.LINK_THEORY)
    has_whole_text = purpose in PURPOSES_WITH_SENTENCES
    planned = passages[: MAX_PASSAGES if has_whole_text else MAX_PLAN_FACTS]
    peoples_texts = (
        audience.get_title_text(item) or "",
        *(passage.text or passage.words for passage in planned),
        *(words for work in candidates.items for words in _get_title_and_body(work, audience)),
    )
    fact_ids = dict(zip(candidates.items, _generate_work_ids(peoples_texts), strict=False))
    items_by_line = _map_lines_to_items(item, text, audience)
    plan_facts = (
        _build_plan_fact(number, passage, purpose, fact_ids, _list_named_items(passage, item, items_by_line, audience))
        for number, passage in enumerate(planned, start=1)
    )
    share_chars = min(MAX_WORK_BODY_CHARS, WORK_TEXT_CHARS // max(1, len(fact_ids)))
    body_chars = share_chars if has_whole_text else MAX_FACT_TEXT_LENGTH
    work_facts = (
        replace(
            _build_work_fact(fact_id, work, item, audience, body_chars),
            part_of=fact_ids[candidates.parents[work]] if work in candidates.parents else None,
        )
        for work, fact_id in fact_ids.items()
    )
    return Brief(
        purpose=purpose,
        target=item,
        ref=audience.render_short_name(item),
        title=to_plain_line(audience.get_title_text(item) or "", MAX_FACT_TEXT_LENGTH),
        visibility=repository.visibility,
        language=audience.language,
        theory=tuple(plan_facts),
        work=tuple(work_facts),
        omitted=len(passages) - len(planned) + candidates.omitted_count,
    )


def find_candidates(item: IssueId, linked: Sequence[IssueId], audience: Audience, *, with_parts: bool) -> Candidates:
    """Return the work for a draft about ``item``: the ``linked`` items and, if ``with_parts`` is set, their parts."""
    parents = _find_parts_of_linked(item, linked, audience) if with_parts else {}
    items = (*linked, *parents)
    return Candidates(items[:MAX_WORK_ITEMS], parents, omitted_count=len(items[MAX_WORK_ITEMS:]))


def _find_parts_of_linked(item: IssueId, linked: Sequence[IssueId], audience: Audience) -> dict[IssueId, IssueId]:
    """Return the visible parts of the ``linked`` items that are not linked themselves, each with its parent."""
    known_items = {item, *linked}
    parents: dict[IssueId, IssueId] = {}
    for parent in linked:
        for part in sorted(audience.work.find_parts(parent)):
            if part not in known_items and part in audience.state.items and audience.can_see_item(part):
                parents.setdefault(part, parent)
    return parents


def _generate_work_ids(peoples_texts: Iterable[str]) -> Iterator[FactId]:
    """Yield ids for work, except those that people wrote, as "W1" for a week. In a sentence, they could mean both."""
    peoples_words = {word for text in peoples_texts for word in FACT_ID_PATTERN.findall(text)}
    return (FactId(f"W{number}") for number in count(1) if f"W{number}" not in peoples_words)


def _get_title_and_body(item: IssueId, audience: Audience) -> tuple[str, str]:
    snapshot = audience.state.items.get(item)
    body = audience.words(snapshot.body) if snapshot is not None and snapshot.body is not None else None
    return audience.get_title_text(item) or "", body or ""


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


def _build_plan_fact(
    number: int,
    passage: PlanPassage,
    purpose: DraftPurpose,
    fact_ids: FactIdsByItem,
    named_items: Sequence[IssueId | None],
) -> TheoryFact:
    parent_id = None if passage.under is None else FactId(f"T{passage.under + 1}")
    fact = TheoryFact(FactId(f"T{number}"), PlanLineKind.PASSAGE, passage.words, under=parent_id, text=passage.text)
    if passage.entry is None:
        return fact
    # An update quotes each statement with its box.
    entry = passage.entry if purpose is DraftPurpose.UPDATES else _demote_uncounted_task(passage.entry)
    refers = tuple(dict.fromkeys(fact_ids[item] for item in named_items if item is not None and item in fact_ids))
    return replace(
        fact,
        kind=_FACT_KIND_BY_ENTRY_KIND[entry.kind],
        ticked=entry.ticked,
        refers=refers,
        names_other_work=(
            entry.kind is OutlineEntryKind.TASK and not refers and (bool(named_items) or _names_unknown_item(entry))
        ),
    )


def _names_unknown_item(task: OutlineEntry) -> bool:
    """Return whether ``task`` names an item of a repository that its readers do not know, other than as a blocker."""
    has_other_names = task.mentions or task.requires or task.blocks or task.requires_unknown
    has_full_name = any(name.repository and not name.is_standard for name in find_item_names(task.words))
    return task.unknown or (has_full_name and not has_other_names)


def _list_named_items(
    passage: PlanPassage, plan: IssueId, items_by_line: Mapping[int, Sequence[IssueId]], audience: Audience
) -> list[IssueId | None]:
    """List the items other than ``plan`` that an entry names. One that is not known here is None."""
    if passage.entry is None:
        return []
    state = audience.state
    results = (name_lookup.look_up_mention(mention, audience.where, state) for mention in passage.entry.mentions)
    items = (
        *(None if result is None else result[1] for result in results),
        *items_by_line.get(passage.entry.start, ()),
    )
    return [item for item in items if item != plan]


def _build_work_fact(
    fact_id: FactId, work_item: IssueId, plan_item: IssueId, audience: Audience, body_chars: int
) -> WorkFact:
    snapshot = audience.state.items.get(work_item)
    link = _find_link_between(work_item, plan_item, audience)
    title, body = _get_title_and_body(work_item, audience)
    return WorkFact(
        id=fact_id,
        item=work_item,
        ref=audience.render_short_name(work_item),
        title=to_plain_line(title, MAX_FACT_TEXT_LENGTH),
        state=snapshot.state if snapshot is not None else ItemState.OPEN,
        relation=link.relation,
        inverse=link.source == plan_item,
        visibility=audience.state.repositories[work_item.repo].snapshot.visibility,
        pull_request=snapshot is not None and snapshot.kind is ItemKind.PULL_REQUEST,
        body=to_plain_line(body, body_chars),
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
