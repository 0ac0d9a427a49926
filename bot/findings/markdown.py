"""Renders the reasons of a verdict for GitHub, with names as code and a model's words as a quotation."""

from collections.abc import Iterable, Sequence
from textwrap import indent

from bot.basics.vocabulary import Language
from bot.findings.detail import FindingDetail
from bot.findings.marks import CUT_LINE
from bot.findings.wording import MAX_NAMES_PER_DETAIL, WordedFinding, word_unshown_names
from bot.record.proof import MAX_PROOF_TEXT_CHARS
from bot.text.disarm import disarm_text, quote_disarmed
from bot.text.escape import quote_as_code

MAX_VERDICT_CHARS = 8_000


def render_reasons(reasons: Sequence[WordedFinding], language: Language, length: int = MAX_VERDICT_CHARS) -> str:
    """Return the ``reasons`` of a verdict as a list of about ``length`` characters at most."""
    rows = []
    for reason in reasons:
        details = render_details(reason.details, language, length // len(reasons))
        rows.append(f"- {reason.words}\n{indent(details, '  ')}".rstrip())
    return cut_between_lines("\n".join(rows), length)


def render_details(details: Iterable[FindingDetail], language: Language, length: int) -> str:
    """Return ``details`` as a list, with names as code and a model's words as a quotation."""
    lines = []
    for detail in details:
        names = [*map(_render_name, detail.names[:MAX_NAMES_PER_DETAIL])]
        if more := word_unshown_names(detail, len(names), language):
            names.append(more)
        elif len(detail.names) > MAX_NAMES_PER_DETAIL:
            names.append("…")
        lines.append(f"- {detail.words} {', '.join(names)}".rstrip())
        if detail.quote:
            lines.append(indent(quote_disarmed(detail.quote), "  "))
    return cut_between_lines("\n".join(lines), length)


def _render_name(name: str) -> str:
    # Markers are found even in code.
    return quote_as_code(disarm_text(name).replace("<!--", "＜!--"), MAX_PROOF_TEXT_CHARS)


def cut_between_lines(text: str, length: int) -> str:
    """Cut a list to about ``length``. A cut inside a line would leave its words outside of code."""
    if len(text) <= length:
        return text
    return (text[:length].rpartition("\n")[0] + f"\n{CUT_LINE}").lstrip()
