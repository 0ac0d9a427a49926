"""Renders the block in which a proposal asks for its script or copy to be repeated, and reads it back. Pure."""

from bot.basics.record import Record
from bot.basics.vocabulary import Language
from bot.features.agents.proposals.comment import split_lines_and_code_blocks
from bot.text.escape import format_code_block

_FIELD_NAMES = {
    Language.ENGLISH: ("every", "script", "copy", "repository"),
    Language.FRENCH: ("chaque", "script", "copie", "dépôt"),
}
_FRENCH_PERIODS = {"day": "jour", "week": "semaine"}


class WrittenOrder(Record):
    """An order as the text of a proposal shows it. People may have edited each value."""

    period: str
    script: str
    copy: str
    repository: str


def render_order_block(order: WrittenOrder, language: Language) -> str:
    period = _FRENCH_PERIODS[order.period] if language is Language.FRENCH else order.period
    values = (period, order.script, order.copy, order.repository)
    lines = (f"{name}: {value}" for name, value in zip(_FIELD_NAMES[language], values, strict=True) if value)
    return format_code_block("\n".join(lines))


def parse_order_block(proposal: str) -> WrittenOrder | None:
    """Return the order of ``proposal``, or None if it has none. Its block is the first that begins with a period."""
    blocks = (piece for piece in split_lines_and_code_blocks(proposal) if isinstance(piece, list))
    for block in blocks:
        pairs = (line.partition(":") for line in block)
        fields = {name.strip().casefold(): value.strip() for name, _, value in pairs}
        for names in _FIELD_NAMES.values():
            if next(iter(fields), "") == names[0]:
                return WrittenOrder(*(fields.get(name, "") for name in names))
    return None
