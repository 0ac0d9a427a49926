"""Shows the suggestions of a plan in ``ecos status``."""

from collections.abc import Iterator
from typing import TypedDict

from bot.basics.vocabulary import IssueId, ItemState
from bot.cli.output.formatting import collapse_whitespace
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.suggestions import read_matched_passage, render_suggestion_match
from bot.state.feature_tables.suggestions import ModelVerdict
from bot.state.views import get_issue_ref
from bot.system.terminal import format_command_line, shell_quote
from bot.text.markdown.strip import strip_markdown
from bot.work.suggestions import list_newest_suggestions

MAX_SHOWN_SUGGESTIONS = 5
"""The most suggestions that a terminal shows without ``--all``."""


class SuggestedItem(TypedDict):
    """A suggestion or a model's link, as ``--json`` has it."""

    item: str
    title: str | None
    state: ItemState
    passage: str | None
    part: str | None
    implements_part: bool
    model_verdict: ModelVerdict | None


def list_suggested_items(plan: IssueId, audience: Audience) -> list[SuggestedItem]:
    state = audience.state
    return [
        SuggestedItem(
            item=str(get_issue_ref(state, row.item)),
            title=audience.get_title_text(row.item),
            state=state.items[row.item].state,
            passage=read_matched_passage(row, plan, audience),
            part=str(get_issue_ref(state, row.part)) if row.part else None,
            implements_part=row.implements_part,
            model_verdict=row.verdict,
        )
        for row in list_newest_suggestions(plan, audience.work)
    ]


def describe_suggestions(plan: IssueId, audience: Audience, *, whole: bool) -> Iterator[str]:
    """Yield the lines that list the suggestions of ``plan``, and the commands that answer them."""
    suggestions = list_newest_suggestions(plan, audience.work)
    if not suggestions:
        return
    shown = suggestions if whole else suggestions[:MAX_SHOWN_SUGGESTIONS]
    yield f"\nSuggested  {len(suggestions)}"
    for row in shown:
        title = collapse_whitespace(audience.get_title_text(row.item) or "")
        yield f"  {audience.render_short_name(row.item)}  {title}"
        match = strip_markdown(render_suggestion_match(row, plan, audience))
        yield f"    {audience.state.items[row.item].state.value} · {match}"
    plan_name = shell_quote(str(get_issue_ref(audience.state, plan)))
    first_name = shell_quote(str(get_issue_ref(audience.state, shown[0].item)))
    if more := len(suggestions) - len(shown):
        yield f"  {more} more: {format_command_line(f'status {plan_name} --all')}"
    yield f"  Confirm: {format_command_line(f'confirm {first_name} from {plan_name}')}"
    if len(suggestions) > 1:
        yield f"  Confirm all {len(suggestions)}: {format_command_line(f'confirm all from {plan_name}')}"
    yield f"  Reject: {format_command_line(f'unlink {first_name} from {plan_name}')}"
