"""Reads values in parsed JSON, TOML or YAML whose shape is not known."""

from typing import Any


def get_nested_value(value: Any, *keys: str) -> Any:
    """Follow ``keys`` through nested dictionaries, and return the value there, or ``None`` if a step is missing."""
    for key in keys:
        value = value.get(key) if isinstance(value, dict) else None
    return value
