"""Writes the table of settings into a page.

``python -m tests.cli.admin.environment_page docs/reference/configuration.md``
"""

import sys
from pathlib import Path

from bot.config.variables import VARIABLES

START, END = "<!-- environment -->", "<!-- /environment -->"


def environment_markdown() -> str:
    """One row for each variable, in the order in which they are read."""
    rows = [f"| `{row.name}` | {_default(row.default)} | {row.meaning} |" for row in VARIABLES]
    return "\n".join(("| variable | default | what it is |", "|---|---|---|", *rows, ""))


def with_table(page: str) -> str:
    """``page`` with a new table between its markers. Raises ValueError if it has none."""
    before, start, rest = page.partition(START)
    _, end, after = rest.partition(END)
    if not start or not end:
        raise ValueError(f"the page lacks the marks {START} and {END}")
    return f"{before}{START}\n{environment_markdown()}{END}{after}"


def _default(default: str) -> str:
    return f"`{default}`" if default else ""


if __name__ == "__main__":
    for name in sys.argv[1:]:
        path = Path(name)
        path.write_text(with_table(path.read_text("utf-8")), "utf-8")
