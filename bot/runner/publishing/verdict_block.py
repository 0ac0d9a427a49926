"""Renders an issue's verdict for its pull request, and replaces the one that a description has."""

from collections.abc import Iterable
from textwrap import indent

from bot.features.runs.verdicts.marks import CUT_LINE, enclose_verdict, find_unedited_verdict
from bot.features.runs.verdicts.rule import Verdict
from bot.features.runs.verdicts.wording import MAX_NAMES_PER_REMARK, Remark, WordedVerdict, word_unshown_names
from bot.record.proof import MAX_PROOF_TEXT_CHARS
from bot.runner.publishing.disarm import disarm_text, quote_disarmed
from bot.text.escape import quote_as_code
from bot.text.markdown.reader import MAX_SOURCE_CHARS
from bot.text.templates import MessageTemplates
from bot.vocabulary import Language

MAX_VERDICT_CHARS = 8_000
_TEXTS = MessageTemplates(__file__)


def render_verdict_block(
    issue: int, verdict: WordedVerdict, language: Language, length: int = MAX_VERDICT_CHARS
) -> str:
    """Return the verdict with its reasons, in about ``length`` characters."""
    texts = _TEXTS[language]
    rows = []
    for reason in verdict.reasons:
        details = render_remarks(reason.details, language, length // len(verdict.reasons))
        rows.append(f"- {reason.words}\n{indent(details, '  ')}".rstrip())
    blocks = [str(texts.verdict_heading(words=verdict.words)), _cut_between_lines("\n".join(rows), length)]
    if verdict.result is Verdict.NOTHING_FOUND:
        blocks.append(str(texts.verdict_scope(issue=issue)))
    return enclose_verdict(issue, "\n\n".join(blocks))


def replace_verdict_block(description: str, issue: int, verdict: WordedVerdict, language: Language) -> str:
    """Return ``description`` with the new verdict on ``issue``, unless a person has edited or removed the old one."""
    old = find_unedited_verdict(description, issue)
    if old is None:
        return description
    room = MAX_SOURCE_CHARS - len(description) + len(old[0])
    # The sections of later issues need room too.
    block = render_verdict_block(issue, verdict, language, min(room // 10, MAX_VERDICT_CHARS))
    if len(block) > room:
        return description
    return description[: old.start()] + block + description[old.end() :]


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
    return _cut_between_lines("\n".join(lines), length)


def _render_name(name: str) -> str:
    # Markers are found even in code.
    return quote_as_code(disarm_text(name).replace("<!--", "＜!--"), MAX_PROOF_TEXT_CHARS)


def _cut_between_lines(text: str, length: int) -> str:
    """Cut a list to about ``length``. A cut inside a line would leave its words outside of code."""
    if len(text) <= length:
        return text
    return (text[:length].rpartition("\n")[0] + f"\n{CUT_LINE}").lstrip()
