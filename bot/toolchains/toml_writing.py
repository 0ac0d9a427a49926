"""Writes TOML. Only a runner does that, so the bot, which only reads manifests, rarely loads tomlkit."""

from collections.abc import Mapping

import tomlkit
from tomlkit import TOMLDocument
from tomlkit.items import String


def format_toml(document: Mapping[str, object]) -> str:
    return tomlkit.dumps(document)


def parse_toml_with_layout(text: str) -> TOMLDocument:
    """Parse ``text`` so that :func:`format_toml` keeps its comments and spaces. Raises TOMLKitError."""
    return tomlkit.parse(text)


def make_toml_string(value: str, *, literal: bool) -> String:
    """Return ``value`` in single quotes if ``literal``, and else in double ones. Raises TOMLKitError."""
    return tomlkit.string(value, literal=literal)
