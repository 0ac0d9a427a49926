"""Reads values from a parsed JSON, YAML or TOML file, in which each value may have any type."""

from collections.abc import Collection, Mapping

import yaml

from bot.basics.toml import load_toml

_MAX_DEPTH = 20

Table = Mapping[str, object]
"""An object or table whose values have not been checked."""


def parse_toml(text: str) -> Table:
    """Return the tables of a TOML file. A malformed file has none."""
    try:
        return load_toml(text.removeprefix("\ufeff"))
    except ValueError, RecursionError:
        return {}


def parse_documents(text: str) -> list[Table]:
    """Return the documents of a YAML file, with texts for all plain values. A malformed file has none.

    A file with aliases or deep nesting counts as malformed, since reading it could take all memory.
    """
    if not text:  # Most repositories lack the file, and PyYAML need not be loaded for them.
        return []
    loader = getattr(yaml, "CBaseLoader", yaml.BaseLoader)
    try:
        depth = 0
        for event in yaml.parse(text, loader):
            depth += isinstance(event, yaml.CollectionStartEvent)
            depth -= isinstance(event, yaml.CollectionEndEvent)
            if depth > _MAX_DEPTH or isinstance(event, yaml.AliasEvent):
                return []
        return [as_table(document) for document in yaml.load_all(text, loader)]
    except yaml.YAMLError, ValueError:
        return []


def parse_yaml(text: str) -> Table:
    """Return the last document of a YAML file. In pnpm's lock file, an earlier one locks pnpm itself."""
    return next(reversed(parse_documents(text)), {})


def as_table(value: object, *keys: str) -> Table:
    """Return ``value``, or what ``keys`` lead to from it, if that is a table, and else an empty one."""
    for key in keys:
        value = as_table(value).get(key)
    return value if isinstance(value, dict) else {}


def as_list(value: object) -> list[object]:
    """Return ``value`` if it is a list, and else an empty one."""
    return value if isinstance(value, list) else []


def get_text(table: Table, key: str) -> str:
    """Return the value of ``key`` if it is a text, and else an empty one."""
    value = table.get(key)
    return value if isinstance(value, str) else ""


def omit_keys(table: Table, keys: Collection[str]) -> Table:
    return {key: value for key, value in table.items() if key not in keys}
