"""Formats values as YAML in one line, for the files that ecos edits and for the lines that it advises."""

import sys
from collections.abc import Mapping

import yaml


def format_flow_yaml(value: object) -> str:
    """Format a list or a mapping in brackets, such as ``{test: [pytest]}``."""
    return yaml.safe_dump(
        value, default_flow_style=True, sort_keys=False, allow_unicode=True, width=sys.maxsize
    ).strip()


def format_flow_entries(mapping: Mapping[str, object]) -> str:
    """Format the entries of ``mapping`` without the braces around them."""
    return format_flow_yaml(dict(mapping))[1:-1]
