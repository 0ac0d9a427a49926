"""Formats values for the terminal and for ``--json``: times, names, and people's texts without control characters."""

import json
import re
from collections.abc import Iterable, Iterator, Sequence
from datetime import UTC, datetime
from enum import Enum
from pathlib import PurePath
from typing import Any

import click

from bot.basics.persistent_map import Map
from bot.basics.record import get_field_values, has_fields
from bot.basics.vocabulary import DAY, HOUR, Instant, IssueRef, Permission, RepoName
from bot.cli.caller import get_output_stream
from bot.cli.output.times import localize_times
from bot.config.plain_text import strip_quotes
from bot.system.clock import wall_clock
from bot.text.advice import indent_commands
from bot.text.emoji import is_hidden_at
from bot.text.folds import join_folded_rows

MILLISECONDS_PER_UNIT = {"d": DAY, "h": HOUR, "m": 60_000, "s": 1_000}
_SURROUNDING_PUNCTUATION = ".,;:!?()[]<>"
_GITHUB_MARKUP = re.compile(
    r"(?P<code>(?P<fence>`+).+?(?<!`)(?P=fence)(?!`))|\[(?P<label>(?:\\.|[^\]\\])+)\]\([^)\s]+\)"
    r"|<!--.*?-->"
    r"|(?<= )<details><summary>[^<]*</summary> |</?(?:sub|b|summary)>|<details>|\n*</details>"
    r"|\*\*|\\(?P<escaped>[^\w\s]|_)"
)
_CODE_SPAN_OR_QUOTED_LINE = re.compile(
    r"^ *>.*|(?<!`)(?P<fence>`+)(?!`)(?P<words>.+?)(?<!`)(?P=fence)(?!`)", re.MULTILINE
)


def strip_punctuation(reference: str) -> str:
    """Return ``reference`` without the quotes, brackets and punctuation that surround it in a sentence."""
    return strip_quotes(reference).strip(_SURROUNDING_PUNCTUATION)


def parse_time_option(text: str) -> Instant:
    """Parse an ISO 8601 date or time, in UTC unless it has an offset. Raises BadParameter."""
    try:
        stamp = datetime.fromisoformat(text)
    except ValueError:
        raise click.BadParameter(
            f"{text!r} is not a time: write it as 2026-11-05T20:00:00Z", param_hint="--at"
        ) from None
    aware_stamp = stamp if stamp.tzinfo else stamp.replace(tzinfo=UTC)
    return Instant(round(aware_stamp.timestamp() * 1000))


def parse_since_option(text: str, now: Instant | None = None) -> Instant:
    """Parse the value of ``--since``: an ISO 8601 time, or a duration such as ``7d`` before ``now``.

    ``now`` defaults to the current time.
    """
    if ago := re.fullmatch(r"([0-9]{1,6})([dhms])", text):
        return Instant((now or wall_clock()) - int(ago[1]) * MILLISECONDS_PER_UNIT[ago[2]])
    try:
        return parse_time_option(text)
    except click.BadParameter as error:
        raise click.BadParameter(f"{error.message}, 12h or 7d", param_hint="--since") from None


def print_safe_text(text: str, *, err: bool = False) -> None:
    """Print ``text`` without hidden characters, so that no text from GitHub can control the terminal.

    With ``--json``, the text goes to standard error.
    """
    # A live display replaces the stream too, to keep new lines above itself. By itself, click would write past that.
    click.echo(replace_hidden_characters(text), file=get_output_stream(err=err or wants_json()))


def wants_json() -> bool:
    """Return whether the current command has the option ``--json``, and the user gave it."""
    context = click.get_current_context(silent=True)
    return bool(context and context.meta.get("json"))


def warn_if_stale(staleness: str | None) -> None:
    """Print a warning if ``staleness`` says that the answer may be out of date.

    With ``--json`` nothing is printed, since the JSON has a field for that.
    """
    if staleness and not wants_json():
        print_safe_text(f"This may be out of date: {localize_times(staleness)}", err=True)


def show_result(result: object, lines: Iterable[str] = ()) -> None:
    """Print a command's result: as JSON with ``--json``, and else as ``lines``."""
    if wants_json():
        show_json(result)
    else:
        for line in lines:
            print_safe_text(line)


def replace_hidden_characters(text: str) -> str:
    """Return ``text`` without carriage returns, and with a dot in place of each hidden or control character."""
    text = text.replace("\r", "")
    return "".join("·" if is_hidden_at(text, offset) else letter for offset, letter in enumerate(text))


def quote_lines(text: str, margin: str = "") -> str:
    """Prefix each line of somebody's text with ``>``, so that none can be mistaken for output of ecos."""
    return "\n".join(f"{margin}> {line}" for line in text.splitlines())


def collapse_whitespace(text: str) -> str:
    return " ".join(text.split())


def lay_out_message(markdown: str) -> str:
    """Return a fact and its labelled commands as plain text, with each command on an indented line."""
    return indent_commands("\n".join(map(collapse_whitespace, strip_github_markup(markdown).split("\n"))))


def truncate_to_minute(stamp: str) -> str:
    """Shorten an ISO 8601 time in UTC to whole minutes, in local time. An empty string stays empty."""
    return stamp and localize_times(f"{stamp[:16]}Z")


def format_count(count: int, noun: str) -> str:
    """Return ``count`` with ``noun`` in the singular or the plural, such as ``1 item`` or ``1,200 items``."""
    return f"{count:,} {noun}{'' if count == 1 else 's'}"


def align_columns(rows: Sequence[Sequence[str]]) -> Iterator[str]:
    """Return one line for each row, with the cells padded so that the columns line up."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ("  ".join(map(str.ljust, row, widths, strict=False)).rstrip() for row in rows)


def strip_github_markup(markdown: str) -> str:
    """Return a text that ecos writes on GitHub without the markup that only GitHub needs: links, escapes and
    comments.
    """
    return _GITHUB_MARKUP.sub(
        lambda markup: markup["code"] or strip_github_markup(markup["label"] or "") or markup["escaped"] or "",
        join_folded_rows(markdown),
    )


def requote_code_spans(text: str) -> str:
    """Put words that contain backticks into quotation marks, in place of the several backticks that Markdown needs.

    Lines that quote somebody's text stay exact, and so do words whose end a quotation mark would blur.
    """

    def requote(span: re.Match[str]) -> str:
        words = span["words"] or ""
        is_plain = "`" not in words or span["fence"] == "`" or "”" in words
        return span[0] if is_plain else f"“{words.strip()}”"

    return _CODE_SPAN_OR_QUOTED_LINE.sub(requote, text)


def show_json(value: Any) -> None:
    """Print ``value`` as one JSON document, in which times are milliseconds since 1970."""
    click.echo(json.dumps(to_json_value(value), indent=2), file=get_output_stream())


def to_json_value(value: Any) -> Any:
    """Convert ``value`` recursively to the types that JSON has."""
    match value:
        case IssueRef() | RepoName() | PurePath():
            return str(value)
        case Permission():
            return value.name.lower()
        case Enum():
            return value.value
        case dict() | Map():
            return {str(to_json_value(key)): to_json_value(element) for key, element in value.items()}
        case tuple() | list():
            return [to_json_value(element) for element in value]
        case _ if has_fields(value):
            return to_json_value(get_field_values(value))
        case _:
            return value
