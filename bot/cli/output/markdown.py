"""Shows Markdown and tables: with rich on a terminal, and as plain lines in a pipe, where rich is not imported."""

from collections.abc import Iterable, Sequence

from bot.cli.caller import get_output_stream
from bot.cli.output.formatting import align_columns, print_safe_text, requote_code_spans
from bot.cli.output.styled import print_markdown, print_table


def is_stdout_terminal() -> bool:
    return get_output_stream().isatty()


def show_markdown(text: str) -> None:
    """Print Markdown that ecos would write on GitHub: rendered on a terminal, and as its source in a pipe."""
    if is_stdout_terminal():
        print_markdown(text)
    else:
        print_safe_text(text)


def show_sentences(lines: Iterable[str]) -> None:
    """Print plain sentences of ecos, which have people's words in backticks. A pipe gets them unchanged."""
    for line in lines:
        print_safe_text(requote_code_spans(line) if is_stdout_terminal() else line)


def show_table(header: Sequence[str], rows: Sequence[Sequence[str]], piped_text: str = "") -> None:
    """Print a table: styled on a terminal, and as aligned columns in a pipe.

    If ``piped_text`` is given, a pipe gets it in place of the columns.
    """
    if is_stdout_terminal() and rows:
        print_table(header, rows)
    else:
        print_safe_text(piped_text or "\n".join(align_columns([header, *rows])))
