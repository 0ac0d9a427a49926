"""Splits a long summary, so that the review can fold its end and the diff stays near."""

from math import ceil

MAX_LEAD_ROWS = 6
MIN_FOLDED_ROWS = 3
"""A shorter end would save no room."""
CHARS_PER_ROW = 110


def split_long_text(text: str) -> tuple[str, str]:
    """Return the first lines of ``text``, and the rest if that is worth a fold. A block of code stays whole."""
    lines = text.split("\n")
    rows = [ceil(len(line) / CHARS_PER_ROW) or 1 for line in lines]
    lead_rows = 0
    is_in_block = False
    for position, line in enumerate(lines):
        if position and not is_in_block and lead_rows + rows[position] > MAX_LEAD_ROWS:
            if sum(rows[position:]) < MIN_FOLDED_ROWS:
                break
            return "\n".join(lines[:position]).rstrip(), "\n".join(lines[position:]).lstrip("\n")
        lead_rows += rows[position]
        is_in_block ^= line.lstrip().startswith("```")
    return text, ""
