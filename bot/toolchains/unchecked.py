"""Reads values from a parsed JSON, YAML or TOML file, in which each value may have any type."""

from collections.abc import Collection, Mapping

Table = Mapping[str, object]
"""An object or table whose values have not been checked."""


def as_table(value: object) -> Table:
    """Return ``value`` if it is a table, and else an empty one."""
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
