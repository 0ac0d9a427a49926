"""Shows Markdown and tables: with rich on a terminal, and as plain lines in a pipe, where rich is not imported."""

import sys
from collections.abc import Sequence

from bot.cli.output.formatting import columns, show


def on_terminal() -> bool:
    return sys.stdout.isatty()


def show_markdown(text: str) -> None:
    """A text that ecos would write on GitHub."""
    if on_terminal():
        from bot.cli.output.styled import print_markdown  # noqa: PLC0415

        print_markdown(text)
    else:
        show(text)


def show_table(head: Sequence[str], rows: Sequence[Sequence[str]], plain: str = "") -> None:
    """``plain``: what a pipe gets, if not the same columns."""
    if on_terminal() and rows:
        from bot.cli.output.styled import print_table  # noqa: PLC0415

        print_table(head, rows)
    else:
        show(plain or "\n".join(columns([head, *rows])))
