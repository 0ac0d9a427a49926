"""Makes the text of a comparison from its brief and its pairs. Pure."""

from collections.abc import Collection, Sequence

from bot.basics.vocabulary import FactId, IssueId, Relation
from bot.crews.brief import Brief, PlanLineKind
from bot.crews.item_results import Found, compute_item_results
from bot.crews.matching import add_guesses
from bot.crews.port import Finished
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT
from bot.features.plans.drafts.table import Draft
from bot.features.plans.drafts.writers.plan_comparison import (
    MAX_SECTION_CHARS,
    list_proposed_links,
    render_comparison_section,
)
from bot.github.writes.issue_body import MAX_BODY_CODE_POINTS
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_day, render_link_command
from bot.record.draft import DraftAuthorKind
from bot.text.section import find_section
from bot.work.linking import choose_work_link

RESERVED_BODY_CHARS = 2_000
"""The code points of a description that are kept free for a section's headings, footer and markers."""


def list_item_results(brief: Brief, finished: Finished) -> tuple[Found, ...]:
    """Return the results that a section shows for the result of a crew, or of matching by words."""
    is_guessed = finished.engine is DraftAuthorKind.TEMPLATE
    if is_guessed and is_all_prose(brief):
        return ()
    item_results = compute_item_results(
        brief, finished.pairs, finished.explanations, guessed=is_guessed, names_gaps=finished.names_gaps
    )
    return add_guesses(item_results, brief) if is_guessed else item_results


def is_all_prose(brief: Brief) -> bool:
    """Return whether the plan has no heading and no task, so that only a model can compare it with work."""
    return all(line.kind is PlanLineKind.PASSAGE for line in brief.theory)


def render_item_results(
    draft: Draft,
    brief: Brief,
    item_results: Sequence[Found],
    finished: Finished,
    audience: Audience,
    *,
    unjudged: Collection[FactId] = (),
    lists_links: bool = True,
) -> str:
    """Render ``item_results`` as a section that fits into the description of the plan.

    A section that will not update itself has the day of its ``draft``. An approved one no longer ``lists_links``.
    """
    body = audience.state.items[brief.target].body
    description = (audience.words(body) if body else None) or ""
    replaced_section = find_section(description, LINK_THEORY_ASPECT)
    body_chars = len(description) - len(replaced_section.content if replaced_section else "")
    links = [
        choose_work_link(work.item, brief.target, audience.work)
        for work in list_proposed_links(brief, item_results, finished)
    ]
    has_bot = not (audience.state.app and audience.state.app.is_accountless_scan)

    def render_command(item: IssueId) -> str:
        return render_link_command(choose_work_link(item, brief.target, audience.work), audience) if has_bot else ""

    return render_comparison_section(
        brief,
        item_results,
        finished,
        audience.render_item_link,
        render_command,
        max_chars=min(MAX_SECTION_CHARS, MAX_BODY_CODE_POINTS - RESERVED_BODY_CHARS - body_chars),
        unjudged=unjudged,
        lists_links=lists_links,
        sub_issues={link.source for link in links if link.relation is Relation.PART_OF},
        day="" if draft.auto or draft.anew else format_day(draft.at),
        can_be_approved=has_bot,
    )
