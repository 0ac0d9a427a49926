"""Decides whether a command prints a summary or all that it has, and fits a summary's lines to the terminal."""

import re
from collections.abc import Iterable, Iterator

import click

from bot.cli.caller import get_screen_size
from bot.cli.output.formatting import replace_hidden_characters, requote_code_spans, wants_json
from bot.cli.output.markdown import is_stdout_terminal
from bot.cli.output.styled import print_highlighted
from bot.system.terminal import get_program_name, shell_join

MAX_LINE_CHARS = 120
_MARGIN = re.compile(r" *(?:> )?")
_CODE_SPAN = re.compile(r"`[^`]+`")
_WORD = re.compile(r"(?:`/?ecos [^`]{1,70}`|\S)+")
"""Matches a word. A command counts as one, so that it can be copied from one line."""


def build_all_option(help_text: str) -> click.Option:
    """Build the option ``--all``. Like ``--json``, it is kept in click's context."""
    return click.Option(
        ["--all"],
        is_flag=True,
        expose_value=False,
        callback=lambda context, _, is_set: context.meta.update(all=is_set),
        help=help_text,
    )


def is_read_by_person() -> bool:
    return is_stdout_terminal() and not wants_json()


def wants_all() -> bool:
    context = click.get_current_context(silent=True)
    return bool(context and context.meta.get("all"))


def quote_command(*words: str) -> str:
    """Return a command of ecos in backticks, quoted for the user's shell."""
    return f"`{shell_join((get_program_name(), *words))}`"


def print_wrapped(texts: Iterable[str], *, bold: bool = False) -> None:
    """Print ``texts`` without hidden characters, wrapped between words, and with their code in colour."""
    width = min(get_screen_size().columns, MAX_LINE_CHARS)
    for text in texts:
        for line in replace_hidden_characters(requote_code_spans(text)).split("\n"):
            print_highlighted("\n".join(wrap_line(line, width)), _CODE_SPAN, bold=bold)


def wrap_line(line: str, width: int) -> Iterator[str]:
    """Yield the parts of ``line``. Each keeps the margin, and the mark ``>`` if somebody's words have begun."""
    if len(line) <= width:
        yield line
        return
    margin = _MARGIN.findall(line)[0]
    first, *words = _WORD.findall(line.removeprefix(margin)) or [""]
    part = margin + first
    for word in words:
        if len(f"{part} {word}") > width:
            yield part
            part = margin + word
        else:
            part += f" {word}"
        if word == ">" and ">" not in margin:
            margin += "> "
    yield part
