"""Formats evidence for the terminal. Foreign text never begins a line."""

from collections.abc import Iterable, Iterator

from bot.findings.remark import Remark
from bot.record.proof import MAX_PROOF_TEXT_CHARS
from bot.text.escape import quote_as_code


def format_remarks(remarks: Iterable[Remark], *, indent: int, max_names: int | None = None) -> Iterator[str]:
    margin = " " * indent
    for remark in remarks:
        shown = remark.names[:max_names]
        names = ", ".join(quote_as_code(name, MAX_PROOF_TEXT_CHARS) for name in shown)
        unshown_count = max(remark.name_count, len(remark.names)) - len(shown)
        more = f"and {unshown_count} more" if unshown_count > 0 else ""
        yield f"{margin}{remark.words} {names} {more}".rstrip()
        for line in remark.quote.splitlines():
            yield f"{margin}> {line}"
