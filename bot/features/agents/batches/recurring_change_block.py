"""Renders the block in which a draft asks for its script or copy to be repeated, and reads it back. Pure."""

from bot.basics.record import Record
from bot.basics.vocabulary import Language
from bot.features.agents.split_drafts.comment import split_lines_and_code_blocks
from bot.text.escape import format_code_block

_FIELD_NAMES = {
    Language.ENGLISH: ("every", "script", "copy", "repository"),
    Language.FRENCH: ("chaque", "script", "copie", "dépôt"),
}
_FRENCH_PERIODS = {"day": "jour", "week": "semaine"}


class WrittenRecurringChange(Record):
    """An order as the text of a draft shows it. People may have edited each value."""

    period: str
    script: str
    copy: str
    repository: str


def render_recurring_change_block(recurring_change: WrittenRecurringChange, language: Language) -> str:
    period = _FRENCH_PERIODS[recurring_change.period] if language is Language.FRENCH else recurring_change.period
    values = (period, recurring_change.script, recurring_change.copy, recurring_change.repository)
    lines = (f"{name}: {value}" for name, value in zip(_FIELD_NAMES[language], values, strict=True) if value)
    return format_code_block("\n".join(lines))


def parse_recurring_change_block(draft: str) -> WrittenRecurringChange | None:
    """Return the order of ``draft``, or None if it has none. Its block is the first that begins with a period."""
    blocks = (piece for piece in split_lines_and_code_blocks(draft) if isinstance(piece, list))
    for block in blocks:
        pairs = (line.partition(":") for line in block)
        fields = {name.strip().casefold(): value.strip() for name, _, value in pairs}
        for names in _FIELD_NAMES.values():
            if next(iter(fields), "") == names[0]:
                return WrittenRecurringChange(*(fields.get(name, "") for name in names))
    return None
