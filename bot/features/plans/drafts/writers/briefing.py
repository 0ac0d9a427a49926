"""Builds the brief of a draft, which is a crew's input: what the log knows of an issue's plan and its linked work.

Pure. Everything in it may be read by all readers of the draft (P6), and only confirmed links count as work
(P12). What a search has found is marked as unlinked.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from copy import replace
from dataclasses import dataclass
from itertools import count

from bot.basics.vocabulary import DAY, FactId, IssueId, ItemKind, ItemState, Language, Relation
from bot.crews.brief import FACT_ID_PATTERN, MAX_FACT_TEXT_LENGTH, Brief, PlanLineKind, TheoryFact, WorkFact, WorkSearch
from bot.features.plans.drafts.plan_reading import PURPOSES_WITH_SENTENCES, read_plan_passages
from bot.features.plans.drafts.stamps import MAX_WORK_ITEMS, list_linked_work
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS
from bot.features.plans.drafts.writers.plan_language import detect_plan_language
from bot.features.plans.drafts.writers.unlinked_work import UnlinkedWork, find_tied_items
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.item_terms import read_opening_words
from bot.record.draft import DraftAuthorKind, DraftPurpose
from bot.record.link import Link
from bot.record.observed import AppIdentitySeen
from bot.state.feature_tables.plans import PASSAGE_WORK, PLAN_ENTRIES, PassageWork
from bot.state.own_texts import is_users_description, mask_description
from bot.state.repo_settings import is_language_set
from bot.text.entries import OutlineEntry, OutlineEntryKind, WhereCountsAsWork
from bot.text.hidden_markup.removal import strip_hidden_markup
from bot.text.item_names import find_item_names
from bot.text.markdown.lists import find_wrapped_lines
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import ItemMention
from bot.text.passage_places import PassagePlace, find_place, list_passage_places
from bot.text.passages import PlanPassage, iter_blocks
from bot.text.plain import to_plain_line
from bot.text.section import strip_sections
from bot.work.endings import get_end_reason, is_open_by_revert
from bot.work.reasons import ReasonKind
from bot.work.suggestions import is_work_of

MAX_PLAN_FACTS = 120
"""The most entries of the plan in a brief that has only the outline."""
MAX_PASSAGES = 360
"""The most passages in a brief that has the whole text. With all the work, they take about a run's default budget."""
WORK_TEXT_CHARS = 36_000
"""The code points that the descriptions of all linked work share, in a brief that has the whole text."""
MAX_WORK_BODY_CHARS = 1_500

_FACT_KIND_BY_ENTRY_KIND = {
    OutlineEntryKind.HEADING: PlanLineKind.HEADING,
    OutlineEntryKind.TASK: PlanLineKind.TASK,
    OutlineEntryKind.REFERENCE: PlanLineKind.REFERENCE,
}

FactIdsByItem = Mapping[IssueId, FactId]


@dataclass(frozen=True, slots=True)
class ComparedItems:
    """The linked work that a draft compares with a plan."""

    items: tuple[IssueId, ...]
    """The linked items and then their parts, as far as they fit into a brief."""
    parents: Mapping[IssueId, IssueId]
    """The linked item that each part belongs to."""
    omitted_count: int


def read_passages_of_item(
    item: IssueId, purpose: DraftPurpose, audience: Audience, app: AppIdentitySeen
) -> Sequence[PlanPassage]:
    """Return the passages of the description of ``item`` that a draft for ``purpose`` is about."""
    grammar = name_lookup.get_thread_grammar(audience.state, app, audience.where)
    description = mask_description(_read_description(item, audience), item, audience.state, audience.words)
    return read_plan_passages(description, purpose, grammar)


def _read_description(item: IssueId, audience: Audience) -> str:
    """Return what people wrote in the description of ``item``, without ecos's sections."""
    body = audience.state.items[item].body
    return strip_sections(audience.words(body) if body is not None else None)


def build_brief(
    item: IssueId,
    purpose: DraftPurpose,
    audience: Audience,
    app: AppIdentitySeen,
    subjects: Sequence[IssueId] | None = None,
    *,
    found: UnlinkedWork | None = None,
) -> Brief | None:
    """Build the brief for a draft about ``item``: the passages of its plan, and the work that may realise them.

    Return ``None`` if the item is unknown, or if it has neither an outline nor prose with work or a search.
    ``subjects``, if given, replace the linked work, and then no plan is needed. ``found`` adds unlinked work.
    """
    state = audience.state
    repository = audience.where
    if item not in state.items or repository is None:
        return None
    passages = read_passages_of_item(item, purpose, audience, app)
    is_comparison = purpose is DraftPurpose.LINK_THEORY
    linked = list_linked_work(item, state) if subjects is None else subjects
    compared = list_compared_work(item, linked, audience, with_parts=is_comparison)
    # An item may have been deleted or hidden during the search.
    candidates = (
        [work for work in found.candidates if work in state.items and audience.can_see_item(work)] if found else []
    )
    added = [work for work in candidates if work not in compared.items][: MAX_WORK_ITEMS - len(compared.items)]
    if subjects is None and not any(passage.entry or linked or found for passage in passages):
        return None
    has_whole_text = purpose in PURPOSES_WITH_SENTENCES
    plan_passages = passages[: MAX_PASSAGES if has_whole_text else MAX_PLAN_FACTS]
    share_chars = min(MAX_WORK_BODY_CHARS, WORK_TEXT_CHARS // max(1, len(compared.items)))
    body_chars = share_chars if has_whole_text else MAX_FACT_TEXT_LENGTH
    bodies = {work: to_plain_line(_get_body(work, audience), body_chars) for work in compared.items}
    bodies |= {work: read_opening_words(_get_body(work, audience)) for work in added}
    peoples_texts = (
        *(audience.get_title_text(titled) or "" for titled in (item, *bodies)),
        *(passage.text or passage.words for passage in plan_passages),
        *bodies.values(),
    )
    fact_ids = dict(zip(bodies, _generate_work_ids(peoples_texts), strict=False))
    reader = _PlanFactReader(item, purpose, fact_ids, audience)
    theory = tuple(reader.build_fact(number, passage) for number, passage in enumerate(plan_passages, start=1))
    unlinked_ids = _find_unlinked_ids(item, theory, fact_ids, audience) if is_comparison else set()
    work_facts = (
        replace(
            _build_work_fact(fact_id, work, item, audience),
            body=bodies[work],
            part_of=fact_ids[compared.parents[work]] if work in compared.parents else None,
            is_unlinked=fact_id in unlinked_ids,
            status=_describe_opening_day(work, item, audience) if work in candidates else "",
            solves=tuple(fact_ids[issue] for issue in _list_solved_issues(work, item, audience) if issue in fact_ids),
        )
        for work, fact_id in fact_ids.items()
    )
    unlinked = {work: fact_id for work, fact_id in fact_ids.items() if fact_id in unlinked_ids}
    search = None if found is None else _summarize_search(found, candidates, added, unlinked)
    title = to_plain_line(audience.get_title_text(item) or "", MAX_FACT_TEXT_LENGTH)
    follows_plan_language = has_whole_text and not is_language_set(state, repository)
    other_languages = {language.name.title(): language for language in Language if language != audience.language}
    plan_language = detect_plan_language(title, plan_passages) if follows_plan_language else None
    return Brief(
        purpose=purpose,
        target=item,
        ref=audience.render_short_name(item),
        title=title,
        visibility=repository.visibility,
        language=audience.language,
        theory=theory,
        work=tuple(work_facts),
        omitted=len(passages) - len(plan_passages) + compared.omitted_count,
        search=search,
        follows_plan_language=follows_plan_language,
        plan_language=other_languages.get(plan_language or ""),
    )


def _summarize_search(
    found: UnlinkedWork, candidates: Sequence[IssueId], added: Sequence[IssueId], unlinked_ids: Mapping[IssueId, FactId]
) -> WorkSearch:
    """Summarize the search for a brief. Of its visible ``candidates``, the ``added`` ones were not compared before."""
    candidate_ids = {work: unlinked_ids[work] for work in candidates if work in unlinked_ids}
    return WorkSearch(
        item_count=found.item_count,
        repository_count=found.repository_count,
        refused_count=found.refused_count,
        lacks_search_words=found.lacks_search_words,
        candidates=tuple(candidate_ids.values()),
        suggested=tuple(fact_id for work, fact_id in candidate_ids.items() if work in found.suggested),
        mentioned=tuple(fact_id for work, fact_id in candidate_ids.items() if work in found.mentioned),
        other_work=tuple(fact_id for work, fact_id in candidate_ids.items() if work in found.other_work),
        outsiders=found.outsiders,
        added=tuple(unlinked_ids[work] for work in added if work in unlinked_ids),
    )


def build_search_brief(plan: IssueId, language: str, audience: Audience, app: AppIdentitySeen) -> Brief | None:
    """Build the brief from which a model writes search words in ``language``. It has the plan, and no other item."""
    brief = build_brief(plan, DraftPurpose.LINK_THEORY, audience, app, subjects=())
    return brief and replace(brief, search_language=language)


def _describe_opening_day(work: IssueId, plan: IssueId, audience: Audience) -> str:
    """Tell a model on which day ``work`` was opened, counted from the opening of ``plan``."""
    items = audience.state.items
    return f"opened on day {(items[work].created_at - items[plan].created_at) // DAY}"


def _list_solved_issues(pull: IssueId, plan: IssueId, audience: Audience) -> list[IssueId]:
    """List the issues of ``plan`` that ``pull`` closes or implements."""
    snapshot = audience.state.items.get(pull)
    if snapshot is None or snapshot.kind is not ItemKind.PULL_REQUEST:
        return []
    neighbours = audience.work.get_neighbours(pull)
    issues = sorted({*neighbours.closes, *neighbours.implements})
    return [issue for issue in issues if issue != plan and is_work_of(issue, plan, audience.work)]


def _find_unlinked_ids(
    plan: IssueId, theory: Iterable[TheoryFact], fact_ids: FactIdsByItem, audience: Audience
) -> set[FactId]:
    """Return the ids of the work that neither a link nor a line ties to ``plan``."""
    tied_items = find_tied_items(plan, audience)
    named_ids = {work_id for line in theory for work_id in line.refers}
    return {fact_id for work, fact_id in fact_ids.items() if work not in tied_items} - named_ids


def list_compared_work(
    item: IssueId, linked: Sequence[IssueId], audience: Audience, *, with_parts: bool
) -> ComparedItems:
    """Return the work for a draft about ``item``: the ``linked`` items and, if ``with_parts`` is set, their parts."""
    parents = _find_parts_of_linked(item, linked, audience) if with_parts else {}
    items = (*linked, *parents)
    return ComparedItems(items[:MAX_WORK_ITEMS], parents, omitted_count=len(items[MAX_WORK_ITEMS:]))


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


def _get_body(item: IssueId, audience: Audience) -> str:
    snapshot = audience.state.items.get(item)
    body = audience.words(snapshot.body) if snapshot is not None and snapshot.body is not None else None
    if not body or is_users_description(item, audience.state, audience.words):
        return body or ""
    return strip_hidden_markup(body)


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


def _list_confirmed_work(plan: IssueId, text: str, audience: Audience) -> list[tuple[PassagePlace, PassageWork]]:
    """List the work that people have linked for passages of ``text``, each with the place of its passage.

    The pairs of a model's approved section stay marked as a model's, so they are left out.
    """
    section = LINK_THEORY_SECTIONS.of(audience.state).get(plan)
    is_by_model = section is not None and section.engine is DraftAuthorKind.CREW
    rows = [
        row
        for row in PASSAGE_WORK.of(audience.state).get(plan, ())
        if not (row.is_partial or (row.draft and is_by_model)) and audience.words(row.passage.text) == text
    ]
    if not rows:
        return []
    places = list_passage_places(text)
    work = audience.work.find_child_work_items(plan)
    placed = ((find_place(places, row.passage.start, row.passage.end), row) for row in rows if row.item in work)
    return [(place, row) for place, row in placed if place]


class _PlanFactReader:
    """Turns the passages of one plan into facts, with the ids of the work that each of them names."""

    def __init__(self, plan: IssueId, purpose: DraftPurpose, fact_ids: FactIdsByItem, audience: Audience) -> None:
        self._plan = plan
        self._purpose = purpose
        self._fact_ids = fact_ids
        self._audience = audience
        description = _read_description(plan, audience)
        self._description = description
        self._items_by_line = _map_lines_to_items(plan, description, audience)
        self._wrapped_starts = find_wrapped_lines(parse_markdown(description).lines, description)
        tells_own_work = purpose in (DraftPurpose.LINK_THEORY, DraftPurpose.SUMMARY, DraftPurpose.CHANGELOG)
        self._confirmed_work = _list_confirmed_work(plan, description, audience) if tells_own_work else []

    def build_fact(self, number: int, passage: PlanPassage) -> TheoryFact:
        """Return the fact for the passage that has this ``number`` in the plan, counted from 1."""
        parent_id = None if passage.under is None else FactId(f"T{passage.under + 1}")
        fact = TheoryFact(FactId(f"T{number}"), PlanLineKind.PASSAGE, passage.words, under=parent_id, text=passage.text)
        confirmed = [(place, row) for place, row in self._confirmed_work if place.start <= passage.start < place.end]
        fact = replace(fact, confirmed=self._list_fact_ids(row.item for _, row in confirmed))
        if passage.entry is None:
            return replace(fact, confirmed_words=self._read_confirmed_sentences(confirmed))
        # An update quotes each statement with its box.
        entry = passage.entry if self._purpose is DraftPurpose.UPDATES else _demote_uncounted_task(passage.entry)
        # A comparison judges a line by its own work, as the roll-up does. The reports quote all lines about an item.
        own_mentions = entry.stands if self._purpose is DraftPurpose.LINK_THEORY else entry.mentions
        named_items = [*self._look_up_items(own_mentions), *self._items_by_line.get(entry.start, ())]
        refers = self._list_fact_ids(named_items)
        cited_ids = self._list_fact_ids(self._look_up_items(entry.mentions))
        return replace(
            fact,
            kind=_FACT_KIND_BY_ENTRY_KIND[entry.kind],
            ticked=entry.ticked,
            is_wrapped=entry.start in self._wrapped_starts,
            refers=refers,
            cites=tuple(work_id for work_id in cited_ids if work_id not in refers),
            names_other_work=(
                entry.kind is OutlineEntryKind.TASK and not refers and (bool(named_items) or _names_unknown_item(entry))
            ),
        )

    def _read_confirmed_sentences(self, confirmed: Sequence[tuple[PassagePlace, PassageWork]]) -> str:
        """Return the sentences of a paragraph for which work was ``confirmed``, or "" if some is for all of it."""
        if any((row.passage.start, row.passage.end) == (place.start, place.end) for place, row in confirmed):
            return ""
        bounds = sorted({(row.passage.start, row.passage.end) for _, row in confirmed})
        sentences = " … ".join(self._description[start:end] for start, end in bounds)
        return to_plain_line(
            " ".join(block.words for block in iter_blocks(parse_markdown(sentences))), MAX_FACT_TEXT_LENGTH
        )

    def _look_up_items(self, mentions: Iterable[ItemMention]) -> list[IssueId | None]:
        """List the items other than the plan that ``mentions`` name. One that is not known here is None."""
        audience = self._audience
        results = (name_lookup.look_up_mention(mention, audience.where, audience.state) for mention in mentions)
        items = (None if result is None else result[1] for result in results)
        return [item for item in items if item != self._plan]

    def _list_fact_ids(self, items: Iterable[IssueId | None]) -> tuple[FactId, ...]:
        known_items = (item for item in items if item is not None and item in self._fact_ids)
        return tuple(dict.fromkeys(self._fact_ids[item] for item in known_items))


def _names_unknown_item(task: OutlineEntry) -> bool:
    """Return whether ``task`` names an item of a repository that its readers do not know, other than as a blocker."""
    has_other_names = task.mentions or task.requires or task.blocks or task.requires_unknown
    has_full_name = any(name.repository and not name.is_standard for name in find_item_names(task.words))
    return task.unknown or (has_full_name and not has_other_names)


def _build_work_fact(fact_id: FactId, work_item: IssueId, plan_item: IssueId, audience: Audience) -> WorkFact:
    snapshot = audience.state.items.get(work_item)
    link = _find_link_between(work_item, plan_item, audience)
    return WorkFact(
        id=fact_id,
        item=work_item,
        ref=audience.render_short_name(work_item),
        title=to_plain_line(audience.get_title_text(work_item) or "", MAX_FACT_TEXT_LENGTH),
        state=ItemState.OPEN if snapshot is None or is_open_by_revert(work_item, audience.state) else snapshot.state,
        relation=link.relation,
        inverse=link.source == plan_item,
        visibility=audience.state.repositories[work_item.repo].snapshot.visibility,
        pull_request=snapshot is not None and snapshot.kind is ItemKind.PULL_REQUEST,
        not_planned=get_end_reason(work_item, audience.state) is ReasonKind.NOT_PLANNED,
        is_reverted=get_end_reason(work_item, audience.state) is ReasonKind.REVERTED,
    )


def _find_link_between(work_item: IssueId, plan_item: IssueId, audience: Audience) -> Link:
    """Return the first confirmed link between the two items. A mention comes last.

    If there is none, as for the work of another master issue, return a link that only relates them.
    """
    links = audience.state.list_links_in_effect(work_item)
    confirmed_links = (
        link for link in links if plan_item in (link.source, link.target) and audience.state.links[link].is_confirmed
    )
    mention = Link(source=work_item, target=plan_item, relation=Relation.RELATES)
    return min(confirmed_links, key=lambda link: link.relation is Relation.RELATES, default=mention)
