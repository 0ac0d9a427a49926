"""Says what a suggested item matches, in the same words for every view. Pure."""

from bot.basics.vocabulary import IssueId, Language
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import TEXTS
from bot.record.text import Span
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, ModelVerdict, Suggestion
from bot.text.lazy_pattern import compile_lazily
from bot.text.plain import truncate_line
from bot.text.templates import Markdown
from bot.work.suggestions import find_issue_of_same_passage, list_suggestions, list_waiting_suggestions

MAX_PASSAGE_LENGTH = 80
_LINE_MARKER = compile_lazily(r"^\s*(?:#+ |(?:[-*+]|[0-9]+[.)]) +)?(?:\[[ xX]\] )?")
"""Matches the signs that make a line a heading, an entry of a list, or a task."""


def read_matched_passage(suggestion: Suggestion, plan: IssueId, audience: Audience) -> str | None:
    """Return the words of ``plan`` that ``suggestion`` matches, or None if they are erased or edited away."""
    return read_passage(suggestion.passage, plan, audience) if suggestion.passage else None


def read_passage(span: Span, plan: IssueId, audience: Audience) -> str | None:
    """Return the words at ``span`` as one short line, or None if the description of ``plan`` no longer has them."""
    body = audience.state.items[plan].body
    if body is None:
        return None
    words = _LINE_MARKER.sub("", (audience.words(span.text) or "")[span.start : span.end]).strip()
    if not words or words not in (audience.words(body) or ""):
        return None
    return truncate_line(" ".join(words.split()), MAX_PASSAGE_LENGTH)


def render_suggestion_match(suggestion: Suggestion, plan: IssueId, audience: Audience) -> Markdown:
    """Render what the suggested item matches, and what a model has said about it."""
    issue = find_issue_of_same_passage(suggestion, plan, audience.work)
    return TEXTS[audience.language].suggestion_match(
        issue_of_passage=audience.render_item_without_backlink(issue) if issue else "",
        part=audience.render_item_link(suggestion.part) if suggestion.part else "",
        implements=suggestion.implements_part,
        passage=read_matched_passage(suggestion, plan, audience) or "",
        has_passage=suggestion.passage is not None,
        is_linked=suggestion.verdict is ModelVerdict.CONFIRMED,
        is_doubted=suggestion.verdict is ModelVerdict.REJECTED,
    )


def render_suggested_plans(item: IssueId, audience: Audience) -> str:
    """Render a sentence for each plan that ``audience`` sees, and for which ``item`` is suggested."""
    stored = PLAN_SUGGESTIONS.of(audience.state)
    plans = sorted(plan for plan, rows in stored.items() if any(row.item == item for row in rows))
    return "\n\n".join(
        TEXTS[audience.language].suggested_for(
            plan=audience.render_item_without_backlink(plan), match=render_suggestion_match(row, plan, audience)
        )
        for plan in filter(audience.can_see_item, plans)
        for row in list_suggestions(plan, audience.work)
        if row.item == item
    )


def render_waiting_count(plan: IssueId, audience: Audience, language: Language) -> Markdown:
    """Render how many suggestions of ``plan`` wait, or nothing if none does."""
    count = len(list_waiting_suggestions(plan, audience.work))
    return TEXTS[language].suggestions_to_check(count=count) if count else Markdown("")
