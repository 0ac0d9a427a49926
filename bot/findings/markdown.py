"""Renders the reasons of a verdict for GitHub, with names as code and a model's words as a quotation."""

from collections.abc import Iterable, Sequence
from textwrap import indent

from bot.basics.vocabulary import Language
from bot.findings.marks import CUT_LINE
from bot.findings.remark import Remark
from bot.findings.wording import MAX_NAMES_PER_REMARK, WordedFinding, word_unshown_names
from bot.record.proof import MAX_PROOF_TEXT_CHARS
from bot.text.disarm import disarm_text, quote_disarmed
from bot.text.escape import quote_as_code

MAX_VERDICT_CHARS = 8_000


def render_reasons(reasons: Sequence[WordedFinding], language: Language, length: int = MAX_VERDICT_CHARS) -> str:
    """Return the ``reasons`` of a verdict as a list of about ``length`` characters at most."""
    rows = []
    for reason in reasons:
        details = render_remarks(reason.details, language, length // len(reasons))
        rows.append(f"- {reason.words}\n{indent(details, '  ')}".rstrip())
    return cut_between_lines("\n".join(rows), length)


def render_remarks(remarks: Iterable[Remark], language: Language, length: int) -> str:
    """Return ``remarks`` as a list, with names as code and a model's words as a quotation."""
    lines = []
    for remark in remarks:
        names = [*map(_render_name, remark.names[:MAX_NAMES_PER_REMARK])]
        if more := word_unshown_names(remark, len(names), language):
            names.append(more)
        elif len(remark.names) > MAX_NAMES_PER_REMARK:
            names.append("…")
        lines.append(f"- {remark.words} {', '.join(names)}".rstrip())
        if remark.quote:
            lines.append(indent(quote_disarmed(remark.quote), "  "))
    return cut_between_lines("\n".join(lines), length)


def _render_name(name: str) -> str:
    # Markers are found even in code.
    return quote_as_code(disarm_text(name).replace("<!--", "＜!--"), MAX_PROOF_TEXT_CHARS)


def cut_between_lines(text: str, length: int) -> str:
    """Cut a list to about ``length``. A cut inside a line would leave its words outside of code."""
    if len(text) <= length:
        return text
    return (text[:length].rpartition("\n")[0] + f"\n{CUT_LINE}").lstrip()
