"""Colour, tables and links on a terminal. What people wrote is never read as rich's markup."""

import re
from collections.abc import Sequence

from rich.console import Console
from rich.table import Table
from rich.text import Text
from rich.theme import Theme

from bot.cli.output.formatting import one_line, visible
from bot.system.terminal import get_program_name, shell_join

_STATUSES = {
    "done": "magenta",
    "dropped": "dim",
    "on hold": "dim",
    "blocked": "red",
    "in review": "blue",
    "in progress": "yellow",
    "ready": "green",
}
_ITEM = re.compile(r"(?:[\w.-]+/)?[\w.-]+#[0-9]+")
_FOLDED = re.compile(r"^<details>\s*<summary>(.*?)</summary>|^</details>", re.MULTILINE)
_INLINE_HTML = re.compile(
    r"(?P<kept>(?P<fence>`+).+?(?<!`)(?P=fence)(?!`)|\\.)|<!--.*?-->|</?(?:sub|span)>", re.DOTALL
)
"""Outside of code. rich would print an empty line for each tag."""
_THEME = Theme({"markdown.code": "cyan"} | {f"markdown.h{level}": "bold" for level in "1234"})
_CUT = "title"
"""Such a column is cut at the end of the line; other long ones wrap."""
_SHORT = 24
"""A column of at most so many characters never wraps."""
_NARROWEST = 10
_GAP = 2
"""Characters that a longer column keeps, and between two columns."""
_UNDO_HINT = re.compile(r"(?<=To take it back, write )`/ecos ([^`]*)`")
"""It is shown as it is typed into a shell."""


def console(*, err: bool = False) -> Console:
    return Console(stderr=err, theme=_THEME, highlight=False, markup=False, emoji=False)


def print_markdown(text: str) -> None:
    from rich.markdown import Markdown  # noqa: PLC0415 tables do not need its parser and highlighter

    unfolded = _FOLDED.sub(lambda found: f"{found[1] or ''}\n", visible(text))
    bare = _INLINE_HTML.sub(lambda found: found["kept"] or "", unfolded)
    typed = _UNDO_HINT.sub(
        lambda found: f"`{shell_join((get_program_name(), *found[1].split()))}`", bare
    )
    console().print(Markdown(typed, code_theme="ansi_dark"))


def cell(words: str | None, url: str | None = None) -> Text:
    """One line. A status and an item have their colours."""
    safe = visible(one_line(words or ""))
    text = Text(safe, _STATUSES.get(safe, "cyan" if _ITEM.fullmatch(safe) else ""))
    if url:
        text.stylize(f"link {url}")
    return text


def print_table(
    head: Sequence[str], rows: Sequence[Sequence[str | Text]], *, wrap: bool = True
) -> None:
    """Without ``wrap``, each row is one line. Empty columns are left out."""
    cells = ([one if isinstance(one, Text) else cell(one) for one in row] for row in rows)
    columns = {
        name: column
        for name, column in zip(head, zip(*cells, strict=True), strict=True)
        if any(one.plain for one in column)
    }
    table = Table(box=None, pad_edge=False, header_style="dim")
    least = -_GAP
    for name, column in columns.items():
        widest = max(len(name), *(one.cell_len for one in column))
        fixed = name == "item" or widest <= _SHORT
        least += _GAP + (widest if fixed else _NARROWEST)
        table.add_column(name.upper(), no_wrap=fixed, overflow="fold")
        if name == _CUT or not wrap:
            for one in column:
                one.no_wrap = True
                one.overflow = "ellipsis"
    for row in zip(*columns.values(), strict=True):
        table.add_row(*row)
    out = console()
    out.width = max(out.width, least)  # the terminal wraps it; an id or a number is never cut
    out.print(table)
