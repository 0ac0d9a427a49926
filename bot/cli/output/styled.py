"""Prints colours, tables and links on a terminal with rich. What people wrote is never read as rich's markup."""

import re
from collections.abc import Sequence
from functools import partial

from rich.console import Console
from rich.markdown import Markdown
from rich.table import Table
from rich.text import Text
from rich.theme import Theme

from bot.cli.caller import CALLER, get_output_stream
from bot.cli.output.formatting import collapse_whitespace, replace_hidden_characters, requote_code_spans
from bot.system.terminal import get_program_name, shell_join
from bot.text.folds import join_folded_rows

_STATUS_STYLES = {
    "done": "magenta",
    "dropped": "dim",
    "on hold": "dim",
    "blocked": "red",
    "in review": "blue",
    "in progress": "yellow",
    "ready": "green",
    "no problems found": "green",
    "not checked": "yellow",
    "worth a look": "red",
    "needs you": "red",
}
_ITEM_REFERENCE = re.compile(r"(?:[\w.-]+/)?[\w.-]+#[0-9]+")
_DETAILS_TAGS = re.compile(r"^<details>\s*<summary>(.*?)</summary>|^</details>", re.MULTILINE)
_INLINE_HTML = re.compile(r"(?P<kept>(?P<fence>`+).+?(?<!`)(?P=fence)(?!`)|\\.)|<!--.*?-->|</?(?:sub|span)>", re.DOTALL)
"""Matches HTML comments and inline tags outside of code. They are removed, since rich prints an empty line for each."""
_THEME = Theme({"markdown.code": "cyan"} | {f"markdown.h{level}": "bold" for level in "1234"})
_TRUNCATED_COLUMN = "title"
"""The name of the column whose cells are cut at the end of the line. Other long columns wrap."""
_MAX_UNWRAPPED_WIDTH = 24
"""A column that is at most this many characters wide never wraps."""
_MIN_WRAPPED_WIDTH = 10
"""The number of characters that a wider column keeps when space is short."""
_COLUMN_GAP = 2
"""The number of characters between two columns."""
_COMMAND_HINT = re.compile(r"(?:(?<=Undo: )|(?=`/ecos drafts`))`/ecos ([^`]*)`")
"""Matches the ``/ecos`` command in a hint on how to undo something or list drafts, to show it as a shell command."""


def create_console(*, err: bool = False) -> Console:
    create = partial(Console, theme=_THEME, highlight=False, markup=False, emoji=False)
    caller = CALLER.get()
    if caller is None:
        return create(stderr=err)
    stream = get_output_stream(err=err)
    return create(
        file=stream,
        force_terminal=stream.isatty(),
        color_system="standard" if stream.isatty() else None,
        no_color=caller.no_color,
        width=caller.size.columns,
        height=caller.size.lines,
        legacy_windows=False,
    )


def print_markdown(text: str) -> None:
    unfolded = _DETAILS_TAGS.sub(
        lambda matched: f"{matched[1] or ''}\n", replace_hidden_characters(join_folded_rows(text))
    )
    without_html = _INLINE_HTML.sub(lambda matched: matched["kept"] or "", unfolded)
    with_shell_hints = _COMMAND_HINT.sub(
        lambda matched: f"`{shell_join((get_program_name(), *matched[1].split()))}`", without_html
    )
    create_console().print(Markdown(with_shell_hints, code_theme="ansi_dark"))


def print_highlighted(words: str, code_pattern: re.Pattern[str], *, bold: bool) -> None:
    """Print ``words`` with their own line breaks, and each match of ``code_pattern`` in the colour of code."""
    text = Text(words, "bold" if bold else "")
    text.highlight_regex(code_pattern.pattern, "markdown.code")
    create_console().print(text, soft_wrap=True)


def build_cell(words: str | None, url: str | None = None) -> Text:
    """Return ``words`` as a one-line table cell that links to ``url``. A status or an item gets its colour."""
    safe = replace_hidden_characters(collapse_whitespace(requote_code_spans(words or "")))
    text = Text(safe, _STATUS_STYLES.get(safe, "cyan" if _ITEM_REFERENCE.fullmatch(safe) else ""))
    if url:
        text.stylize(f"link {url}")
    return text


def print_table(header: Sequence[str], rows: Sequence[Sequence[str | Text]], *, wrap: bool = True) -> None:
    """Print a table with rich, leaving out empty columns. Without ``wrap``, each row takes one line."""
    cells = ([value if isinstance(value, Text) else build_cell(value) for value in row] for row in rows)
    columns = {
        name: column
        for name, column in zip(header, zip(*cells, strict=True), strict=True)
        if any(text.plain for text in column)
    }
    table = Table(box=None, pad_edge=False, header_style="dim")
    min_width = -_COLUMN_GAP
    for name, column in columns.items():
        widest = max(len(name), *(text.cell_len for text in column))
        is_fixed = name == "item" or widest <= _MAX_UNWRAPPED_WIDTH
        min_width += _COLUMN_GAP + (widest if is_fixed else _MIN_WRAPPED_WIDTH)
        table.add_column(name.upper(), no_wrap=is_fixed, overflow="fold")
        if name == _TRUNCATED_COLUMN or not wrap:
            for text in column:
                text.no_wrap = True
                text.overflow = "ellipsis"
    for row in zip(*columns.values(), strict=True):
        table.add_row(*row)
    output = create_console()
    output.width = max(output.width, min_width)  # the terminal wraps it; an id or a number is never cut
    output.print(table)
