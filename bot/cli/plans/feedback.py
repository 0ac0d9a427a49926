"""Formats evidence for the terminal. Foreign text never begins a line."""

from collections.abc import Iterable, Iterator

from bot.findings.detail import FindingDetail
from bot.record.proof import MAX_PROOF_TEXT_CHARS
from bot.text.escape import quote_as_code


def format_feedback(
    feedback_items: Iterable[FindingDetail], *, indent: int, max_names: int | None = None
) -> Iterator[str]:
    margin = " " * indent
    for feedback in feedback_items:
        shown = feedback.names[:max_names]
        names = ", ".join(quote_as_code(name, MAX_PROOF_TEXT_CHARS) for name in shown)
        unshown_count = max(feedback.name_count, len(feedback.names)) - len(shown)
        more = f"and {unshown_count} more" if unshown_count > 0 else ""
        yield f"{margin}{feedback.words} {names} {more}".rstrip()
        for line in feedback.quote.splitlines():
            yield f"{margin}> {line}"
