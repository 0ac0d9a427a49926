"""Lays out the suggestions in a roll-up, and records which of them it shows. Pure."""

from collections.abc import Iterator, Mapping, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.features.plans.rollup.texts import TEXTS
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.suggestions import render_suggestion_match
from bot.orchestrator.say.wording import TEXTS as CORE_TEXTS
from bot.orchestrator.say.wording import take_rows_that_fit
from bot.record.detail import WriteOutcomeDetail
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.suggestions import ModelVerdict, Suggestion
from bot.text.plain import truncate_line
from bot.work.suggestions import list_newest_suggestions

MAX_VISIBLE_SUGGESTIONS = 5
"""The most suggestions that are shown at once. The others are in a collapsed section."""
MAX_LISTED_SUGGESTIONS = 30
MAX_LIST_LENGTH = 8_000
"""The most code points in all rows together."""
MAX_TITLE_LENGTH = 80


class ShownSuggestion(Record):
    """A suggestion that a roll-up shows."""

    item: IssueId
    solved_issue: IssueId | None
    since: Instant


@kind("suggestions-shown")
class SuggestionsShown(WriteOutcomeDetail):
    """The detail of a receipt that says which suggestions the roll-up on GitHub lists."""

    rows: tuple[ShownSuggestion, ...] = ()

    def find_start(self, suggestion: Suggestion) -> Instant | None:
        """Return since when the roll-up lists ``suggestion``, or None if it does not."""
        pair = (suggestion.item, suggestion.solved_issue)
        return next((row.since for row in self.rows if (row.item, row.solved_issue) == pair), None)

    def advance(self, listed: Sequence[Suggestion], now: Instant) -> SuggestionsShown:
        """Return the record after a write at ``now`` that lists ``listed``."""
        rows = (ShownSuggestion(row.item, row.solved_issue, self.find_start(row) or now) for row in listed)
        return SuggestionsShown(tuple(rows))

    def describe(self, log: LogFormatter) -> str:
        return f"suggestions listed: {len(self.rows)}"


def render_suggestions(plan: IssueId, audience: Audience) -> str:
    """Render the list of the suggestions and the model's links of ``plan``, or nothing if it has none."""
    rows_by_suggestion = _render_rows(plan, audience)
    if not rows_by_suggestion:
        return ""
    texts = TEXTS[audience.language]
    rows = list(rows_by_suggestion.values())
    collapsed_rows = rows[MAX_VISIBLE_SUGGESTIONS:]
    left_out = len(list_newest_suggestions(plan, audience.work)) - len(rows)
    parts = [texts.suggestions(), "\n".join(rows[:MAX_VISIBLE_SUGGESTIONS])]
    if collapsed_rows:
        summary = texts.more(count=len(collapsed_rows))
        parts.append(f"<details><summary>{summary}</summary>\n\n{'\n'.join(collapsed_rows)}\n\n</details>")
    if left_out:
        parts.append(texts.unlisted_suggestions(count=left_out))
    has_model_links = any(row.verdict is ModelVerdict.CONFIRMED for row in rows_by_suggestion)
    first = next(iter(rows_by_suggestion))
    parts.append(
        texts.suggestion_commands(first=str(audience.render_short_name(first.item)), has_model_links=has_model_links)
    )
    return "\n\n".join(parts)


def list_suggestions_in_text(text: str, plan: IssueId, audience: Audience) -> Iterator[Suggestion]:
    """Yield the suggestions that the roll-up ``text`` lists. One that is too long has no lists at all."""
    return (suggestion for suggestion, row in _render_rows(plan, audience).items() if row in text)


def _render_rows(plan: IssueId, audience: Audience) -> Mapping[Suggestion, str]:
    suggestions = list_newest_suggestions(plan, audience.work)[:MAX_LISTED_SUGGESTIONS]
    rows = take_rows_that_fit((_render_row(row, plan, audience) for row in suggestions), MAX_LIST_LENGTH)
    return dict(zip(suggestions, rows, strict=False))


def _render_row(suggestion: Suggestion, plan: IssueId, audience: Audience) -> str:
    item = suggestion.item
    title = truncate_line((audience.get_title_text(item) or "").strip(), MAX_TITLE_LENGTH)
    name = TEXTS[audience.language].item(name=audience.render_item_without_backlink(item), title=title)
    item_state = CORE_TEXTS[audience.language].state(value=audience.state.items[item].state.value)
    return f"- {name} · {item_state} · {render_suggestion_match(suggestion, plan, audience)}"
