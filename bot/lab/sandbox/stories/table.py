"""Reads one mapping of a story, and expands rows with `{number}`. Misconfigured names the file, line and key."""

import re
from collections.abc import Collection, Iterator, Mapping
from copy import replace
from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Any

import yaml
from yaml.constructor import SafeConstructor

from bot.basics.vocabulary import Instant
from bot.config.document import Entry


@dataclass(frozen=True, slots=True)
class Table:
    entry: Entry
    rows: Mapping[str, Entry]

    def __contains__(self, name: str) -> bool:
        return name in self.rows

    def __getitem__(self, name: str) -> Entry:
        """The value of a key; an empty one if the key is not there."""
        keys = f"{self.entry.keys}: {name}" if self.entry.keys else name
        return self.rows.get(name) or replace(self.entry, value=None, keys=keys)

    def allow(self, needed: Collection[str], optional: Collection[str]) -> None:
        for name in needed:
            if name not in self:
                raise self.entry.build_mistake(f"{name} is missing")
        for name, value in self.rows.items():
            if name not in needed and name not in optional:
                raise value.build_mistake(f"is not known here; known: {', '.join((*needed, *optional))}")

    def text(self, name: str) -> str:
        """As written: texts of people may be empty, or have quotes around them."""
        value = self[name].value
        if not isinstance(value, str):
            raise self[name].build_mistake("is empty: give a text" if value is None else "must be a text")
        return value

    def maybe(self, name: str) -> str | None:
        return self.text(name) if name in self else None

    def whole(self, name: str) -> int:
        try:
            return int(self.text(name))
        except ValueError:
            raise self[name].build_mistake("must be a whole number") from None

    def flag(self, name: str, *, default: bool) -> bool:
        return self[name].parse_boolean() if name in self else default

    def date(self, name: str) -> Instant:
        """A date with or without zone; without one it is UTC."""
        try:
            found = _date(self.text(name))
        except ValueError:
            raise self[name].build_mistake("must be a date such as 2026-03-02T09:00:00Z") from None
        aware = found if found.tzinfo else found.replace(tzinfo=UTC)
        return Instant(int(aware.timestamp() * 1000))

    def table(self, name: str) -> Table:
        return table_of(self[name])

    def tables(self, name: str) -> Iterator[Table]:
        """The rows of a list; none if the key is not there."""
        for row in self[name].iter_list("[{key: value}]"):
            if row.value is None:
                raise row.build_mistake("there is an empty row: remove it")
            yield table_of(row)

    def named(self, name: str) -> Iterator[tuple[str, Table]]:
        """The rows of a mapping; a row may be empty."""
        for key, value in self[name].iter_mapping("name: {key: value}"):
            yield key, table_of(value)


def table_of(entry: Entry) -> Table:
    return Table(entry, dict(entry.iter_mapping("key: value")))


def _date(text: str) -> datetime:
    """In a format of ISO 8601 or of YAML, where 9:00:00 is a time too. Raises ValueError."""
    try:
        return datetime.fromisoformat(text)
    except ValueError:
        reader, node = SafeConstructor(), yaml.ScalarNode("", text.strip())
        if not reader.timestamp_regexp.match(node.value):
            raise
        found: date = reader.construct_yaml_timestamp(node)
        return datetime.fromisoformat(found.isoformat())


MOST = 1_000
"""The most rows that one may stand for."""

_RANGE = re.compile(r"([0-9]{1,9})-([0-9]{1,9})")
_PLACE = "{number}"


def each(one: Table, name: str) -> Iterator[tuple[int, Table]]:
    """The rows for the range under ``name``, with their numbers. Raises UserMistake if it is no range."""
    written = one.text(name)
    found = _RANGE.fullmatch(written)
    if found is None:
        raise one[name].build_mistake("must be a range such as 100-180")
    first, last = int(found[1]), int(found[2])
    if not 0 < first <= last < first + MOST:
        raise one[name].build_mistake(f"must go up, by less than {MOST}: {written} does not")
    rest = {key: row for key, row in one.rows.items() if key != name}
    for number in range(first, last + 1):
        rows = {key: replace(row, value=_filled(row.value, number)) for key, row in rest.items()}
        yield number, replace(one, rows=rows)


def _filled(value: Any, number: int) -> Any:
    match value:
        case str():
            return value.replace(_PLACE, str(number))
        case list():
            return [_filled(item, number) for item in value]
        case _:
            return value
