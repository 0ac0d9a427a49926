"""The brief of a draft: what the log knows of one issue's plan and of the work that is linked to it.

Pure. Everything in it may be read by all readers of the draft (P6), and only confirmed links count as work (P12).
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.crews.brief import FACT_LIMIT, WORDS_LIMIT, Brief, Theory, TheoryFact, WorkFact
from bot.features.drafts.stamps import WORK_LIMIT, work_of
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftPurpose
from bot.record.link import Link
from bot.record.observed import AppSeen
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.entries import Counts, Entry, EntryKind
from bot.text.markdown.reader import read
from bot.text.outline import outline
from bot.text.plain import plain
from bot.text.section import without_sections
from bot.vocabulary import FactId, IssueId, ItemKind, ItemState, Relation
from bot.work.endings import get_end_reason
from bot.work.reasons import ReasonKind

THEORY_LIMIT = FACT_LIMIT // 2
"""The most facts of the plan, so that the brief has space left for the work."""

_KINDS = {
    EntryKind.HEADING: Theory.HEADING,
    EntryKind.TASK: Theory.TASK,
    EntryKind.REFERENCE: Theory.REFERENCE,
}

Known = Mapping[IssueId, FactId]


def brief(
    item: IssueId,
    purpose: DraftPurpose,
    audience: Audience,
    app: AppSeen,
    subjects: Sequence[IssueId] | None = None,
) -> Brief | None:
    """``None`` if the item is unknown, or its text contains no plan.

    ``subjects`` replace the linked work; a brief of them needs no plan.
    """
    known = audience.state.items.get(item)
    where = audience.where
    words = audience.words(known.body) if known is not None and known.body is not None else None
    if known is None or where is None:
        return None
    grammar = name_lookup.get_thread_grammar(audience.state, app, where)
    entries = outline(
        read(without_sections(words or "")),
        grammar,
        WORDS_LIMIT,
        awaited=purpose is DraftPurpose.UPDATES,
    )
    if not entries and subjects is None:
        return None
    linked = work_of(item, audience.state) if subjects is None else subjects
    kept = linked[: min(WORK_LIMIT, FACT_LIMIT - min(len(entries), THEORY_LIMIT))]
    ids = {one: FactId(f"W{place}") for place, one in enumerate(kept, start=1)}
    planned = entries[:THEORY_LIMIT]
    if purpose is not DraftPurpose.UPDATES:  # it quotes each statement with its box
        planned = tuple(map(_as_counted, planned))
    work = _work_of_lines(item, without_sections(words or ""), audience)
    theory = (
        _theory(place, entry, ids, (*_named(entry, audience), *work.get(entry.start, ())))
        for place, entry in enumerate(planned, start=1)
    )
    return Brief(
        purpose=purpose,
        target=item,
        ref=audience.render_short_name(item),
        title=plain(audience.get_title_text(item) or "", WORDS_LIMIT),
        visibility=where.visibility,
        language=audience.language,
        theory=tuple(theory),
        work=tuple(_work(id_, one, item, audience) for one, id_ in ids.items()),
        omitted=len(entries) - len(planned) + len(linked) - len(kept),
    )


def _as_counted(entry: Entry) -> Entry:
    """An entry that is no work, such as one under "Out of scope", is only a line."""
    idle = entry.kind is EntryKind.TASK and entry.counts is Counts.NOWHERE
    return replace(entry, kind=EntryKind.REFERENCE, ticked=None) if idle else entry


def _work_of_lines(item: IssueId, text: str, audience: Audience) -> dict[int, tuple[IssueId, ...]]:
    """By the starts of the entries in ``text``. It includes what a split filed for them."""
    known = PLAN_ENTRIES.of(audience.state).get(item)
    if known is None or audience.words(known.text) != text:
        return {}
    listing = audience.work.get_listing(item)
    # A draft marks work that was found by its words, so that must not look as if the line named it.
    return {
        entry.start: entry.items
        for entry in listing.entries
        if listing.matched.isdisjoint(entry.items)
    }


def _theory(place: int, entry: Entry, ids: Known, items: Sequence[IssueId]) -> TheoryFact:
    under = None if entry.under is None else FactId(f"T{entry.under + 1}")
    return TheoryFact(
        id=FactId(f"T{place}"),
        kind=_KINDS[entry.kind],
        words=entry.words,
        ticked=entry.ticked,
        refers=tuple(dict.fromkeys(ids[one] for one in items if one in ids)),
        under=under,
    )


def _named(entry: Entry, audience: Audience) -> list[IssueId]:
    state = audience.state
    where = audience.where
    found = (name_lookup.look_up_mention(mention, where, state) for mention in entry.mentions)
    return [one[1] for one in found if one is not None]


def _work(id_: FactId, one: IssueId, item: IssueId, audience: Audience) -> WorkFact:
    known = audience.state.items.get(one)
    link = _tie(one, item, audience)
    body = audience.words(known.body) if known is not None and known.body is not None else None
    return WorkFact(
        id=id_,
        item=one,
        ref=audience.render_short_name(one),
        title=plain(audience.get_title_text(one) or "", WORDS_LIMIT),
        state=known.state if known is not None else ItemState.OPEN,
        relation=link.relation,
        inverse=link.source == item,
        visibility=audience.state.repositories[one.repo].snapshot.visibility,
        pull_request=known is not None and known.kind is ItemKind.PULL_REQUEST,
        body=plain(body or "", WORDS_LIMIT),
        not_planned=get_end_reason(one, audience.state) is ReasonKind.NOT_PLANNED,
    )


def _tie(one: IssueId, item: IssueId, audience: Audience) -> Link:
    """The first of the links between the two. Work of another master issue only relates to this one."""
    links = audience.state.list_links_in_effect(one)
    ties = (
        link
        for link in links
        if item in (link.source, link.target) and audience.state.links[link].is_confirmed
    )
    return next(ties, Link(source=one, target=item, relation=Relation.RELATES))
