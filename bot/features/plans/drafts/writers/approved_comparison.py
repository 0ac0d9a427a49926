"""Reads what a person approves with a comparison: its section, its gaps, and the work of its passages. Pure."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import DraftId, IssueId
from bot.crews import serialization
from bot.crews.brief import Brief, PlanLineKind, PlanWorkPair
from bot.crews.item_results import Found, PlanItemStatus
from bot.features.plans.drafts.inbounds import BRIEF_STEP
from bot.features.plans.drafts.new_links import read_listed_items, remove_link_list
from bot.features.plans.drafts.table import Draft
from bot.features.plans.drafts.writers.briefing import read_passages_of_item
from bot.features.plans.drafts.writers.comparison import drop_work, load_comparison
from bot.features.plans.drafts.writers.comparison_text import list_item_results, render_item_results
from bot.features.plans.drafts.writers.plan_comparison import choose_texts, list_proposed_links
from bot.features.plans.drafts.writers.result_rows import quote_passage
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftAuthorKind
from bot.record.fact import PlanEntry
from bot.record.text import Span
from bot.state.feature_tables.plans import PassageWork, list_gaps
from bot.text.earlier_wording import update_wording
from bot.text.passage_places import find_place, list_passage_places, pair_texts
from bot.text.plan.reader import FINISHED_MARK


@dataclass(frozen=True, slots=True)
class ApprovedComparison:
    """What the approval of a comparison takes from the text that its draft shows."""

    section: str
    """The text for the description, which has no list of new links."""
    engine: DraftAuthorKind | None
    """Who wrote ``section``. A person who has only deleted new links has approved the rest as it was written."""
    gaps: tuple[PlanEntry, ...] | None = None
    """All gaps of the plan after the approval, or None if the draft is too old to know its passages."""
    answers: tuple[PassageWork, ...] = ()


@dataclass(frozen=True, slots=True)
class _PlacedResult:
    """The result for a passage, with the place of that passage in the plan's description."""

    found: Found
    passage: Span
    is_approved: bool
    """Whether the approved section has its row."""


def read_approved_comparison(
    name: DraftId, draft: Draft, shown_text: str, audience: Audience
) -> ApprovedComparison | None:
    """Read the comparison ``draft``, which a person may have edited into ``shown_text``.

    Return None if its brief is erased, since it is then unknown which of its lines are gaps.
    """
    state = audience.state
    comparison = load_comparison(draft.steps, audience.words)
    if comparison is None:
        return ApprovedComparison(shown_text, draft.engine)
    brief_text = audience.words(dict(draft.steps)[BRIEF_STEP])
    if brief_text is None:
        return None
    brief = serialization.parse_brief(brief_text)
    say = choose_texts(brief, comparison.engine)
    headings = say.new_links(), say.offered_links()
    finished = comparison.to_crew_result()
    results = list_item_results(brief, finished)
    section = remove_link_list(shown_text, headings)
    engine = draft.engine
    new_items = set(read_listed_items(shown_text, draft, state))
    proposed_section = section
    proposed_links = list_proposed_links(brief, results, finished)
    shown_items = {work.item for work in comparison.work} | {work.item for work in proposed_links}
    if all(item in state.items and audience.can_see_item(item) for item in shown_items):
        proposed_text = render_item_results(draft, brief, results, finished, audience)
        proposed_section = remove_link_list(proposed_text, headings)
        proposed_items = set(read_listed_items(proposed_text, draft, state, with_unticked=True))
        if new_items <= proposed_items and _list_lines(proposed_section) == _list_lines(section):
            # Otherwise an item whose line was deleted would stay the work of its passage, and hide a gap.
            finished = drop_work(comparison, proposed_items - new_items).to_crew_result()
            if finished.engine is DraftAuthorKind.TEMPLATE:
                picked = (
                    PlanWorkPair(line.id, work.id)
                    for work, line in proposed_links.items()
                    if line and work.item in new_items
                )
                finished = replace(finished, pairs=(*finished.pairs, *picked))
                listed_items = read_listed_items(shown_text, draft, state, with_unticked=True)
                if len(listed_items) < len(proposed_items):
                    # A person who deletes the line of a passage's candidate has judged it, which leaves a gap.
                    brief = _keep_candidates(brief, listed_items)
            results = list_item_results(brief, finished)
            section = render_item_results(draft, brief, results, finished, audience, lists_links=False)
            proposed_section = section
            engine = comparison.engine
    rows = _list_kept_rows(proposed_section, section)
    placed_results = [*_place_results(results, rows, draft, brief, audience)]
    is_judged = comparison.engine is DraftAuthorKind.CREW
    return ApprovedComparison(
        section=section,
        engine=engine,
        gaps=_merge_gaps(list_gaps(draft.item, state), placed_results, name),
        answers=tuple(_list_answers(placed_results, new_items, name, is_judged=is_judged)),
    )


def _keep_candidates(brief: Brief, items: Collection[IssueId]) -> Brief:
    assert brief.search is not None, "only a search offers items"
    kept_ids = {work.id for work in brief.work if work.item in items}
    candidates = tuple(work_id for work_id in brief.search.candidates if work_id in kept_ids)
    return replace(brief, search=replace(brief.search, candidates=candidates))


def _list_lines(text: str) -> list[str]:
    return [line for line in map(str.strip, update_wording(text).splitlines()) if line]


def _list_kept_rows(proposed_text: str, approved_text: str) -> list[str]:
    """List the entries of the lists in ``proposed_text`` that a person has left or reworded, and not settled."""
    proposed, approved = (
        [line[2:].strip() for line in text.splitlines() if line.startswith(("- ", "* ", "+ "))]
        for text in (proposed_text, approved_text)
    )
    pairs = ((proposed[old], approved[new]) for old, new in pair_texts(proposed, approved).items())
    return [old for old, new in pairs if old == new or not (new.startswith("~") or FINISHED_MARK.search(new))]


def _place_results(
    results: Sequence[Found], rows: Sequence[str], draft: Draft, brief: Brief, audience: Audience
) -> Iterator[_PlacedResult]:
    """Yield the results for the passages that do not name their own work. ``rows`` are those that were approved."""
    state = audience.state
    body = state.items[draft.item].body
    if body is None or state.app is None:
        return
    places = list_passage_places(audience.words(body) or "")
    passages = read_passages_of_item(draft.item, draft.purpose, audience, state.app)
    starts = {
        line.id: passage.start for line, passage in zip(brief.theory, passages, strict=False) if not line.names_its_work
    }
    for found in results:
        start = starts.get(found.item.id) if found.item else None
        if start is not None and (place := find_place(places, start, start + 1)):
            quotation = quote_passage(found)
            is_approved = any(row.startswith(quotation) for row in rows)
            yield _PlacedResult(found, Span(body, place.start, place.end), is_approved)


def _merge_gaps(
    earlier_gaps: Iterable[PlanEntry], results: Iterable[_PlacedResult], draft: DraftId
) -> tuple[PlanEntry, ...]:
    """Return ``earlier_gaps`` with the gaps among ``results``, except those whose rows a person has deleted.

    An earlier gap stays if the draft is silent on it, as one without a model is on all prose.
    """
    gaps = {gap.start: gap for gap in earlier_gaps}
    for result in sorted(results, key=lambda result: result.is_approved):
        passage = result.passage
        if not _is_gap(result.found):
            continue
        if result.is_approved:
            new_gap = PlanEntry(start=passage.start, end=passage.end, ticked=False)
            gaps[passage.start] = replace(gaps.get(passage.start, new_gap), gap_of=draft)
        else:
            gaps.pop(passage.start, None)
    return tuple(gaps[start] for start in sorted(gaps))


def _is_gap(found: Found) -> bool:
    """Return whether the section says that work is missing for a passage which nobody has ticked."""
    is_ticked = found.item is not None and found.item.ticked
    return found.finding in (PlanItemStatus.MISSING, PlanItemStatus.PARTLY) and not is_ticked


def _list_answers(
    results: Iterable[_PlacedResult], new_items: Collection[IssueId], draft: DraftId, *, is_judged: bool
) -> Iterator[PassageWork]:
    """Yield the work that the approval links for each passage, and the linked work that its approved row shows.

    Unless the draft ``is_judged`` by a model, only a task gets linked work: a heading shares its words by chance.
    """
    for result in results:
        line = result.found.item
        is_paired = result.is_approved and (is_judged or (line is not None and line.kind is PlanLineKind.TASK))
        explanation = result.found.explanation
        is_partial = explanation is not None and bool(explanation.missing or explanation.conflict)
        for work in result.found.works:
            if work.item in new_items or (is_paired and not work.is_unlinked):
                yield PassageWork(result.passage, work.item, draft, is_partial)
        # The results still have a ticked item as a guess if the person has also edited the text.
        if (guess := result.found.guess) and guess.item in new_items:
            yield PassageWork(result.passage, guess.item, draft)
