"""Converts briefs, steps and answers to and from JSON, for the store, for workers and for models."""

import json
from dataclasses import MISSING, Field, fields, is_dataclass
from typing import Any

import msgspec

from bot.crews.brief import Brief
from bot.crews.port import Step
from bot.record.plain import to_plain
from bot.text.plain import truncate_line

MAX_JSON_LENGTH = 1_000_000
"""The maximum length of a JSON text that is parsed, in code points."""

_MAX_ERROR_LENGTH = 200
"""The maximum length of an error, which may quote a value."""
_PADDING = " " * 6
"""msgspec looks six characters ahead for an emoji's second half. If the text ends there, it reports a truncation."""
_KEYS_WRITTEN_WHEN_EMPTY = frozenset(
    {
        *("omitted", "ticked", "refers", "under", "pull_request", "body"),  # of briefs
        *("model", "names_gaps", "fault", "unjudged"),  # of comparisons
        *("right", "wrong", "why"),  # of reviews
    }
)
"""The fields with a default that stored texts have even where they are empty. Other such fields are left out."""


class MalformedJson(ValueError):
    """Raised if JSON is not as expected. The message is one line that tells a model what to correct."""


def serialize_brief(brief: Brief) -> str:
    return serialize_dataclass(brief)


def serialize_dataclass(record: Any) -> str:
    """Return the dataclass ``record`` as JSON.

    It is not escaped to ASCII, since a text full of emoji would then exceed :data:`MAX_JSON_LENGTH`.
    """
    return json.dumps(record, default=_select_written_fields, ensure_ascii=False, separators=(",", ":"))


def _select_written_fields(record: Any) -> object:
    if not is_dataclass(record):
        return to_plain(record)
    values = {field: getattr(record, field.name) for field in fields(record)}
    return {field.name: value for field, value in values.items() if value or _is_written_when_empty(field)}


def _is_written_when_empty(field: Field[Any]) -> bool:
    return field.default is MISSING or field.name in _KEYS_WRITTEN_WHEN_EMPTY


def parse_brief(text: str) -> Brief:
    """Parse a brief from the JSON that :func:`serialize_brief` wrote. Raises :class:`MalformedJson`."""
    return parse_dataclass(Brief, text)


def serialize_step(step: Step) -> str:
    return json.dumps(to_plain(step), ensure_ascii=True, separators=(",", ":"))


def parse_step(text: str) -> Step:
    """Parse a step from the JSON that :func:`serialize_step` wrote. Raises :class:`MalformedJson`."""
    return parse_dataclass(Step, text)


def parse_dataclass[Noun](kind: type[Noun], text: str) -> Noun:
    """Parse the JSON ``text`` as an instance of ``kind``, and ignore unknown keys. Raises :class:`MalformedJson`."""
    if len(text) > MAX_JSON_LENGTH:
        raise MalformedJson(f"$: expected at most {MAX_JSON_LENGTH} characters, found {len(text)}")
    try:
        return msgspec.json.decode(text + _PADDING, type=kind)
    except msgspec.ValidationError as error:
        raise MalformedJson(truncate_line(str(error), _MAX_ERROR_LENGTH)) from None
    except (msgspec.DecodeError, UnicodeError, RecursionError) as error:
        raise MalformedJson(f"$: expected JSON and nothing else ({error})") from None
