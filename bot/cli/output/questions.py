"""Asks the user a question on the terminal."""

import re
from collections.abc import Callable, Iterator, Sequence

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.output.formatting import align_columns, print_safe_text, wants_json


def prompt_until_valid[ParsedAnswer](question: str, default: str, parse: Callable[[str], ParsedAnswer]) -> ParsedAnswer:
    """Ask ``question`` until ``parse`` accepts the answer, and return the parsed answer."""
    while True:
        try:
            return parse(click.prompt(question, default, prompt_suffix=" ", err=wants_json()))
        except (UserMistake, Misconfigured) as mistake:
            print_safe_text(str(mistake).removesuffix(".") + ".")


def number_rows(rows: Sequence[Sequence[str]]) -> Iterator[str]:
    """Return the lines of a table whose rows have the numbers by which ``choose_rows`` takes them."""
    return align_columns([(f"  {number}", *row) for number, row in enumerate(rows, 1)])


def choose_rows[Row](question: str, rows: Sequence[Row]) -> list[Row]:
    """Ask whether to take ``rows``, and return all, none, or those whose numbers the user gives. Enter takes all."""
    if len(rows) > 1:
        example = "1 3-4" if len(rows) >= 4 else "1"
        print_safe_text(f"To take only some, answer with their numbers, such as {example}.")
    while True:
        answer = click.prompt(f"{question} [Y/n]", "y", show_default=False, err=wants_json()).strip() or "y"
        if (numbers := parse_row_numbers(answer, len(rows))) is not None:
            return [rows[number - 1] for number in sorted(numbers)]
        print_safe_text(f"Answer y, n, or numbers from 1 to {len(rows)}.")


def parse_row_numbers(answer: str, count: int) -> set[int] | None:
    """Return the numbers of the rows that ``answer`` takes, or None if it is not understood."""
    words = answer.casefold().replace(",", " ").split()
    if words in (["y"], ["yes"], ["all"]):
        return set(range(1, count + 1))
    if words in (["n"], ["no"], ["none"]):
        return set()
    numbers: set[int] = set()
    for word in words:
        span = re.fullmatch(r"([0-9]{1,6})(?:-([0-9]{1,6}))?", word)
        if span is None:
            return None
        first, last = int(span[1]), int(span[2] or span[1])
        if not 1 <= first <= last <= count:
            return None
        numbers.update(range(first, last + 1))
    return numbers or None
