"""Lays out a message whose first line has the facts, and whose further lines each have a label, such as "Fix:"."""

from bot.text.templates import Markdown


def join_lines(message: Markdown) -> Markdown:
    """Return ``message`` as one paragraph. A labelled line that ends with a command gets its full stop."""
    facts, *advice = message.split("\n")
    return Markdown(" ").join((facts, *(line + "." if line.endswith("`") else line for line in advice)))


def nest_lines(message: Markdown) -> Markdown:
    """Return ``message`` for a row of a list, with each labelled line as a row of an inner list."""
    return Markdown("\n  - ").join(message.split("\n"))


def split_advice(message: Markdown) -> tuple[Markdown, Markdown]:
    """Return the facts of ``message``, and its labelled lines, each after its line break."""
    facts, line_break, advice = message.partition("\n")
    return facts, line_break + advice
