"""Formats values for the terminal and for ``--json``: times, names, and people's texts without control characters."""

import json
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import fields, is_dataclass
from datetime import UTC, datetime
from enum import Enum
from pathlib import PurePath
from typing import Any

import click
from immutables import Map

from bot.config.plain_text import strip_quotes
from bot.system.clock import wall_clock
from bot.text.address import is_hidden_character
from bot.vocabulary import DAY, HOUR, Instant, IssueRef, Permission, RepoName

UNITS = {"d": DAY, "h": HOUR, "m": 60_000, "s": 1_000}
_AROUND = ".,;:!?()[]<>"
_MARKUP = re.compile(
    r"(?P<code>(?P<fence>`+).+?(?<!`)(?P=fence)(?!`))|\[(?P<label>(?:\\.|[^\]\\])+)\]\([^)\s]+\)"
    r"|<!--.*?-->|</?sub>|\*\*|\\(?P<escaped>[^\w\s])"
)


def bare(reference: str) -> str:
    """``reference`` without what a sentence has around it."""
    return strip_quotes(reference).strip(_AROUND)


def read_time(text: str) -> Instant:
    """Parse an ISO 8601 date or time, in UTC unless it has an offset. Raises BadParameter."""
    try:
        stamp = datetime.fromisoformat(text)
    except ValueError:
        raise click.BadParameter(
            f"{text!r} is not a time: write it as 2026-11-05T20:00:00Z", param_hint="--at"
        ) from None
    whole = stamp if stamp.tzinfo else stamp.replace(tzinfo=UTC)
    return Instant(round(whole.timestamp() * 1000))


def read_since(words: str, now: Instant | None = None) -> Instant:
    """A time, or a duration before ``now``; by default before the clock's time."""
    if ago := re.fullmatch(r"([0-9]{1,6})([dhms])", words):
        return Instant((now or wall_clock()) - int(ago[1]) * UNITS[ago[2]])
    try:
        return read_time(words)
    except click.BadParameter as error:
        raise click.BadParameter(f"{error.message}, 12h or 7d", param_hint="--since") from None


def show(text: str, *, err: bool = False) -> None:
    """Print ``text`` without hidden characters, so that no text from GitHub can control the terminal.

    With ``--json`` it goes to standard error.
    """
    click.echo(visible(text), err=err or wants_json())


def wants_json() -> bool:
    """Whether the command has ``json_option``, and it was given."""
    context = click.get_current_context(silent=True)
    return bool(context and context.meta.get("json"))


def warn_if_stale(staleness: str | None) -> None:
    """Tell a reader that the answer may be out of date. JSON has a field for that."""
    if staleness and not wants_json():
        show(f"This may be out of date: {staleness}", err=True)


def show_result(result: object, lines: Iterable[str] = ()) -> None:
    """Print a command's result: as JSON with ``--json``, and else as ``lines``."""
    if wants_json():
        show_json(result)
    else:
        for line in lines:
            show(line)


def visible(text: str) -> str:
    return "".join(
        "·" if is_hidden_character(letter) else letter for letter in text.replace("\r", "")
    )


def marked(text: str, margin: str = "") -> str:
    """Somebody's text with a mark on each line, so that none can pass for a line of ecos."""
    return "\n".join(f"{margin}> {line}" for line in text.splitlines())


def one_line(text: str) -> str:
    return " ".join(text.split())


def minute(stamp: str) -> str:
    return stamp and f"{stamp[:16]}Z"


def counted(count: int, noun: str) -> str:
    return f"{count:,} {noun}{'' if count == 1 else 's'}"


def columns(rows: Sequence[Sequence[str]]) -> Iterator[str]:
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)


def unmarked(markdown: str) -> str:
    """A text that ecos writes on GitHub, without the signs that only GitHub needs: links, escapes and comments."""
    return _MARKUP.sub(
        lambda found: found["code"] or unmarked(found["label"] or "") or found["escaped"] or "",
        markdown,
    )


def show_json(value: Any) -> None:
    """Print one JSON document; times are milliseconds since 1970."""
    click.echo(json.dumps(plain(value), indent=2))


def plain(value: Any) -> Any:
    """Convert ``value`` to the types of JSON."""
    match value:
        case IssueRef() | RepoName() | PurePath():
            return str(value)
        case Permission():
            return value.name.lower()
        case Enum():
            return value.value
        case dict() | Map():
            return {str(plain(key)): plain(each) for key, each in value.items()}
        case tuple() | list():
            return [plain(each) for each in value]
        case _ if is_dataclass(value):
            return {field.name: plain(getattr(value, field.name)) for field in fields(value)}
        case _:
            return value
