"""Adapts the folds in ecos's Markdown to views that fold nothing, such as a terminal. Pure."""

import re

_FOLD_OF_LAST_ROWS = re.compile(r"^( *- .*\n)\n<details><summary>[0-9]+ (?:more|de plus)</summary>\n\n", re.MULTILINE)


def join_folded_rows(markdown: str) -> str:
    """Return ``markdown`` with the folded end of each list joined to its beginning, without the line "3 more"."""
    return _FOLD_OF_LAST_ROWS.sub(r"\1", markdown)
