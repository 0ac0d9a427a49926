"""Writes the table of environment variables into a page of the documentation.

``python -m tests.cli.admin.environment_page docs/reference/configuration.md``
"""

import sys
from pathlib import Path

from bot.config.variables import VARIABLES

START, END = "<!-- environment -->", "<!-- /environment -->"


def render_environment_table() -> str:
    """Return a Markdown table with one row for each environment variable, in the order in which ecos reads them."""
    rows = [f"| `{row.name}` | {_format_default(row.default)} | {row.meaning} |" for row in VARIABLES]
    return "\n".join(("| variable | default | what it is |", "|---|---|---|", *rows, ""))


def replace_environment_table(page: str) -> str:
    """Return ``page`` with a newly rendered table between its markers. Raise ValueError if a marker is missing."""
    before, start, rest = page.partition(START)
    _, end, after = rest.partition(END)
    if not start or not end:
        raise ValueError(f"the page lacks the marks {START} and {END}")
    return f"{before}{START}\n{render_environment_table()}{END}{after}"


def _format_default(default: str) -> str:
    return f"`{default}`" if default else ""


if __name__ == "__main__":
    for name in sys.argv[1:]:
        path = Path(name)
        path.write_text(replace_environment_table(path.read_text("utf-8")), "utf-8")
