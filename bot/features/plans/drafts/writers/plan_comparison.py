"""Lays out the section of an issue that compares its plan with the work. Pure.

What needs a person comes first. What is done is folded, and so is what would make the section long.
"""

from collections.abc import Collection, Mapping, Sequence

from bot.basics.vocabulary import FactId, IssueId, Relation
from bot.crews.brief import Brief, PlanLineKind, TheoryFact, WorkFact
from bot.crews.item_results import Found, PlanItemStatus
from bot.crews.matching import list_offers
from bot.crews.port import Finished
from bot.features.plans.drafts.texts import TEXTS
from bot.features.plans.drafts.writers.folded_lists import RowsByStatus, count_words, render_lists
from bot.features.plans.drafts.writers.result_rows import ItemRenderer, ResultRenderer, ResultRow, list_sentences
from bot.orchestrator.say.wording import take_rows_that_fit
from bot.record.draft import DraftAuthorKind
from bot.text.templates import Markdown, TemplateMacros

STATUS_SEQUENCE = (
    PlanItemStatus.CONTRADICTION,
    PlanItemStatus.DOUBT,
    PlanItemStatus.MISSING,
    PlanItemStatus.PERHAPS,
    PlanItemStatus.PARTLY,
    PlanItemStatus.UNDERWAY,
    PlanItemStatus.SKIPPED,
    PlanItemStatus.OUTSIDE,
    PlanItemStatus.UNPLANNED,
    PlanItemStatus.DONE,
)
"""The order in which the kinds of results are shown. What needs a person's attention comes first."""
MAX_SECTION_CHARS = 50_000
"""The most code points of all rows, which leaves space for people's text within GitHub's 65,536."""
MAX_UNFOLDED_WORDS = 245
"""The most words outside of folds and of the list of new links. The draft adds about 50 on how to approve it."""


def render_comparison_section(
    brief: Brief,
    item_results: Sequence[Found],
    finished: Finished,
    render_name: ItemRenderer,
    render_link_command: ItemRenderer,
    *,
    max_chars: int = MAX_SECTION_CHARS,
    unjudged: Collection[FactId] = (),
    lists_links: bool = True,
    sub_issues: Collection[IssueId] = (),
    day: str = "",
    can_be_approved: bool = True,
) -> str:
    """Render ``item_results`` as a section. Those beyond ``max_chars`` are only counted.

    ``render_name`` returns an item's name as a link, and ``render_link_command`` the command that makes it work of
    the plan. ``unjudged`` has the facts that are newer than the pairs. Of the new links, ``sub_issues`` become
    parts of the plan, and the others implement it. The title has the ``day``, if one is given. Unless the section
    ``can_be_approved``, it lists the same items as likely work.
    """
    say = choose_texts(brief, finished.engine)
    suggested = brief.search.suggested if brief.search else ()
    writer = ResultRenderer(say, finished.engine, render_name, render_link_command, suggested)
    links = list_proposed_links(brief, item_results, finished) if lists_links else {}
    if not can_be_approved:
        # A guess has its own row, and here there is no box to tick for it.
        guesses = {found.guess for found in item_results}
        links = {work: line for work, line in links.items() if work not in guesses}
    # The list of new links is rendered first, since the other rows then need no titles.
    all_link_rows = [
        writer.render_new_link(work, Relation.PART_OF if work.item in sub_issues else Relation.IMPLEMENTS, line)
        if can_be_approved
        else writer.render_likely_work(work, line)
        for work, line in links.items()
    ]
    news = [found for found in item_results if not found.is_known_to_readers]
    all_rows: dict[PlanItemStatus, list[ResultRow]] = {}
    for found in sorted(news, key=lambda found: STATUS_SEQUENCE.index(found.finding)):
        all_rows.setdefault(found.finding, []).append(writer.render_row(found))
    rows_by_status, link_rows = _keep_what_fits(all_rows, all_link_rows, max_chars)
    omitted_count = len(news) + len(all_link_rows) - sum(map(len, (*rows_by_status.values(), link_rows)))

    title = f"## {say.dated_title(day=day) if day else say.theory_title()}"
    search_note = ""
    if PlanItemStatus.MISSING in rows_by_status:
        # Without a bot, the terminal says below the draft how many items it has read.
        search_note = _describe_search(brief, say) if can_be_approved else say.searched_without_count()
    if not can_be_approved:
        link_heading = say.likely_work_heading()
    elif finished.engine is DraftAuthorKind.TEMPLATE:
        link_heading = say.offered_links()
    else:
        link_heading = say.new_links()
    link_list = [f"{link_heading}\n", *link_rows] if link_rows else []
    last_paragraphs: list[str] = [say.more(count=omitted_count)] if omitted_count else []
    known = [found.finding for found in item_results if found.is_known_to_readers]
    agreement = say.agreeing_lines(count=len(known), done=known.count(PlanItemStatus.DONE)) if known else ""
    outsiders_note = _describe_outsiders(brief, say, has_bot=can_be_approved) if lists_links else ""
    last_paragraphs += _describe_what_was_not_compared(brief, finished, unjudged)
    last_paragraphs.append(_render_small_print(brief, item_results, finished))

    other_words = count_words(title, agreement, search_note, outsiders_note, *link_list[:1], *last_paragraphs)
    lists = render_lists(rows_by_status, MAX_UNFOLDED_WORDS - other_words, say)
    paragraphs = [title, agreement]
    for status in STATUS_SEQUENCE:
        if status is PlanItemStatus.UNPLANNED:
            paragraphs += ("\n".join(link_list), outsiders_note)
        paragraphs.append(lists.get(status, ""))
        if status is PlanItemStatus.MISSING:
            paragraphs.append(search_note)
    return "\n\n".join(filter(None, (*paragraphs, *last_paragraphs)))


def choose_texts(brief: Brief, engine: DraftAuthorKind) -> TemplateMacros:
    """Return ecos's texts in the language of a model's sentences, or without a model in that of the repository."""
    return TEXTS[brief.sentence_language if engine is DraftAuthorKind.CREW else brief.language]


def _keep_what_fits(
    rows_by_status: RowsByStatus, link_rows: Sequence[str], max_chars: int
) -> tuple[RowsByStatus, list[str]]:
    """Return the rows and the new links that fit into ``max_chars``. What asks for nothing is cut first."""
    kept_rows: dict[PlanItemStatus, list[ResultRow]] = {}
    kept_links: list[str] = []
    room = max_chars
    for status in STATUS_SEQUENCE:
        if status is PlanItemStatus.UNPLANNED:
            kept_links = take_rows_that_fit(link_rows, room)
            room -= sum(len(row) + 1 for row in kept_links)
        for row in rows_by_status.get(status, ()):
            room -= max(len(row.whole), len(row.short)) + 1
            if room >= 0:
                kept_rows.setdefault(status, []).append(row)
    return kept_rows, kept_links


def list_proposed_links(
    brief: Brief, item_results: Sequence[Found], finished: Finished
) -> Mapping[WorkFact, TheoryFact | None]:
    """Return the new links with their passages: a model's pairs, or without one, what a person may pick."""
    if finished.engine is DraftAuthorKind.TEMPLATE:
        return list_offers(item_results, brief)
    return find_new_links(brief, item_results)


def find_new_links(brief: Brief, item_results: Sequence[Found]) -> dict[WorkFact, TheoryFact]:
    """Return the candidates that have a pair, each with its first passage. A heading counts only without another."""
    candidate_ids = set(brief.search.candidates if brief.search else ())
    pairs = [
        (work, found.item) for found in item_results if found.item for work in found.works if work.id in candidate_ids
    ]
    lines: dict[WorkFact, TheoryFact] = {}
    for work, line in pairs:
        if work not in lines or lines[work].kind is PlanLineKind.HEADING:
            lines[work] = line
    return lines


def _describe_search(brief: Brief, say: TemplateMacros) -> Markdown:
    """Say among which items no work was found."""
    if brief.search is None:
        return say.not_searched()
    search = brief.search
    return say.searched(
        items=f"{search.item_count:,}", repositories=search.repository_count, refused=search.refused_count
    )


def _describe_outsiders(brief: Brief, say: TemplateMacros, *, has_bot: bool) -> str:
    """Say which items of outsiders were left out, by their numbers alone. Those of other repositories are counted."""
    outsiders = brief.search.outsiders if brief.search else ()
    numbers = [f"#{item.number}" for item in outsiders if item.repo == brief.target.repo]
    return say.outsiders_left_out(count=len(outsiders), numbers=numbers, has_bot=has_bot) if outsiders else ""


def _render_small_print(brief: Brief, item_results: Sequence[Found], finished: Finished) -> str:
    say = choose_texts(brief, finished.engine)
    has_sentences = any(map(list_sentences, item_results))
    sentences = [render_signature(say, finished)]
    prose_count = sum(line.kind is PlanLineKind.PASSAGE and not line.confirmed for line in brief.theory)
    if finished.engine is DraftAuthorKind.TEMPLATE and prose_count:
        # After a fault, the user has named a model already.
        describe_prose = say.prose_not_compared if finished.fault else say.prose_needs_model
        sentences.append(describe_prose(count=prose_count))
    if has_sentences:
        sentences.append(say.model_mark())
    if brief.omitted:
        sentences.append(say.omitted(count=brief.omitted))
    return f"<sub>{' '.join(sentences)}</sub>"


def _describe_what_was_not_compared(brief: Brief, finished: Finished, unjudged: Collection[FactId]) -> list[str]:
    engine = finished.engine
    say = choose_texts(brief, engine)
    paragraphs: list[str] = []
    # Without a model, the signature says that work in other words is missed.
    if engine is DraftAuthorKind.CREW and brief.search and brief.search.lacks_search_words:
        paragraphs.append(say.other_language_not_searched())
    # Words compare no prose, parts or mentions, and work that a line names has its place.
    placed_ids = {work_id for line in brief.theory for work_id in line.refers}
    if engine is DraftAuthorKind.TEMPLATE:
        placed_ids.update(line.id for line in brief.theory if line.kind is PlanLineKind.PASSAGE)
        placed_ids.update(work.id for work in brief.work if work.part_of or work.is_unlinked)
    if not placed_ids.issuperset(unjudged):
        paragraphs.append(say.news_not_compared())
    return paragraphs


def render_signature(say: TemplateMacros, finished: Finished) -> Markdown:
    """Render the sentence that says which engine and model matched the plan with the work."""
    return say.written_by(engine=finished.engine.value, model=finished.model, agent=finished.agent)


def list_cited_items(brief: Brief, item_results: Sequence[Found]) -> tuple[IssueId, ...]:
    """Return the items that the results depend on: their work, and the issue itself if they quote its plan.

    A model's sentence may tell of any work in the brief.
    """
    has_sentences = any(map(list_sentences, item_results))
    items = {work.item for item_result in item_results for work in (brief.work if has_sentences else item_result.works)}
    items |= {item_result.guess.item for item_result in item_results if item_result.guess}
    items |= {brief.target for item_result in item_results if item_result.item is not None}
    return tuple(sorted(items))
