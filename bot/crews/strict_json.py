"""Converts briefs and steps to and from strict JSON, for the store, for workers and for the answers of models.

Input that does not match the types exactly is refused, in one line that tells a model what to correct. This
module must never guess what was meant.
"""

import json
import re
from collections.abc import Callable, Iterator
from dataclasses import MISSING, Field, asdict, fields, is_dataclass
from enum import StrEnum
from functools import cache
from types import NoneType
from typing import Any, NewType, NoReturn, cast, get_args, get_origin, get_type_hints

from bot.crews.brief import Brief
from bot.crews.port import Step
from bot.crews.proposal import WISH_FIELDS

MAX_JSON_LENGTH = 1_000_000
"""The maximum length of a JSON text that is parsed, in code points."""

_MAX_SHOWN_LENGTH = 60
"""How much of an invalid value an error message shows, in code points."""
_TYPE_DESCRIPTIONS = {str: "a string", int: "a whole number", bool: "true or false", NoneType: "null"}
_SURROGATE = re.compile(r"[\ud800-\udfff]")
_OPTIONAL_KEYS = (
    "not_planned",
    "text",
    "lines_read",
    "chosen_repositories",
    "dependencies",
    "verdict",
    "files",
    "wish",
    "reads_code",
    "is_typed_by_maintainer",
    "is_manual",
    "passages",
    "issues_at_work",
    "open_findings",
    "earlier_wishes",
    "names_other_work",
    "heading",
    "part_of",
    "status",
    "how",
    "missing",
    "conflict",
    "summary",
    "cites",
    "is_unlinked",
    "is_reverted",
    "search",
    "refused_count",
    "follows_plan_language",
    "judges_suggestions",
    "plan_language",
    "search_language",
    "lacks_search_words",
    "suggested",
    "mentioned",
    "is_wrapped",
    "guessed_lines",
    "agent",
    "confirmed",
    "title",
    *WISH_FIELDS,
)
"""The keys that may be missing, and that :func:`serialize_dataclass` writes only where they have a value.

Stored briefs and answers lack these keys.
"""


_get_field_types: Callable[[type], dict[str, Any]] = cache(get_type_hints)


class MalformedJson(ValueError):
    """Raised if JSON is not as expected. The message is one line with the path, what was expected and what
    was found.
    """


def serialize_brief(brief: Brief) -> str:
    return serialize_dataclass(brief)


def serialize_dataclass(record: Any) -> str:
    """Return the dataclass ``record`` as JSON.

    It is not escaped to ASCII, since a text full of emoji would then exceed :data:`MAX_JSON_LENGTH`.
    """
    return json.dumps(_convert_to_json(record), ensure_ascii=False, separators=(",", ":"))


def _convert_to_json(value: Any) -> object:
    if isinstance(value, tuple):
        return [_convert_to_json(item) for item in value]
    if not is_dataclass(value):
        return value
    written_fields = (field for field in fields(value) if getattr(value, field.name) or not _is_optional(field))
    return {field.name: _convert_to_json(getattr(value, field.name)) for field in written_fields}


def _is_optional(field: Field[Any]) -> bool:
    # Another type may need a field of the same name.
    return field.name in _OPTIONAL_KEYS and field.default is not MISSING


def parse_brief(text: str) -> Brief:
    """Parse a brief from the JSON that :func:`serialize_brief` wrote. Raises :class:`MalformedJson`."""
    return _convert_to(Brief, _load_json(text), "$")


def serialize_step(step: Step) -> str:
    return json.dumps(asdict(step), ensure_ascii=True, separators=(",", ":"))


def parse_step(text: str) -> Step:
    """Parse a step from the JSON that :func:`serialize_step` wrote. Raises :class:`MalformedJson`."""
    return _convert_to(Step, _load_json(text), "$")


def parse_dataclass[Noun](kind: type[Noun], text: str) -> Noun:
    """Parse the JSON ``text`` strictly as an instance of the dataclass ``kind``. Raises :class:`MalformedJson`."""
    return _convert_to(kind, _load_json(text), "$")


def _load_json(text: str) -> object:
    if len(text) > MAX_JSON_LENGTH:
        _raise_mismatch("$", f"at most {MAX_JSON_LENGTH} characters", f"{len(text)} of them")
    try:
        return json.loads(text, object_pairs_hook=_build_object_with_unique_keys, parse_constant=_reject_constant)
    except MalformedJson:
        raise
    except json.JSONDecodeError as error:
        problem = f"a mistake at line {error.lineno}, column {error.colno}: {error.msg}"
        raise MalformedJson(_format_mismatch("$", "JSON and nothing else", problem)) from None
    except ValueError, RecursionError:
        raise MalformedJson(_format_mismatch("$", "JSON", "numbers too long or brackets too deep")) from None


def _build_object_with_unique_keys(pairs: list[tuple[str, object]]) -> dict[str, object]:
    json_object = dict(pairs)
    if len(json_object) < len(pairs):
        duplicate_key = next(key for key, _ in pairs if [other_key for other_key, _ in pairs].count(key) > 1)
        _raise_mismatch("$", "each key of an object once", f"{_describe_value(duplicate_key)} again")
    return json_object


def _reject_constant(name: str) -> NoReturn:
    """Raise :class:`MalformedJson` for ``NaN`` or ``Infinity``, which Python accepts but JSON does not have."""
    _raise_mismatch("$", "JSON", name)


def _convert_to[Noun](kind: type[Noun], value: object, path: str) -> Noun:
    """Convert the JSON ``value`` to the type ``kind``.

    The type may be a dataclass, an enum, a plain type, a tuple of these, or one of these or ``None``.
    """
    return cast("Noun", _convert_value(kind, value, path))


def _convert_value(kind: Any, value: object, path: str) -> object:
    while isinstance(kind, NewType):
        kind = kind.__supertype__
    if get_origin(kind) is tuple:
        return tuple(_convert_array(get_args(kind)[0], value, path))
    if NoneType in get_args(kind):
        return None if value is None else _convert_value(get_args(kind)[0], value, path)
    if is_dataclass(kind):
        return _convert_dataclass(cast("type[object]", kind), value, path)
    if issubclass(kind, StrEnum):
        if not isinstance(value, str) or value not in list(kind):
            _raise_mismatch(path, "one of " + ", ".join(map(_describe_value, kind)), _describe_value(value))
        return kind(value)
    if type(value) is not kind:
        _raise_mismatch(path, _TYPE_DESCRIPTIONS[kind], _describe_value(value))
    if isinstance(value, str) and _SURROGATE.search(value):
        _raise_mismatch(path, "Unicode text", "half a character")
    return value


def _convert_array(kind: Any, value: object, path: str) -> Iterator[object]:
    if not isinstance(value, list):
        _raise_mismatch(path, "an array", _describe_value(value))
    return (_convert_value(kind, item, f"{path}[{position}]") for position, item in enumerate(value))


def _convert_dataclass[Noun](kind: type[Noun], value: object, path: str) -> Noun:
    hints = _get_field_types(kind)
    names = [field.name for field in fields(cast("Any", kind))]
    if not isinstance(value, dict):
        _raise_mismatch(path, "an object with " + ", ".join(map(_describe_value, names)), _describe_value(value))
    for field in fields(cast("Any", kind)):
        if field.name not in value and not _is_optional(field):
            _raise_mismatch(path, f"the key {_describe_value(field.name)}", "none")
    for key in value:
        if key not in names:
            _raise_mismatch(path, "no keys but " + ", ".join(map(_describe_value, names)), _describe_value(key))
    return kind(**{name: _convert_value(hints[name], value[name], f"{path}.{name}") for name in value})


def _describe_value(value: object) -> str:
    """Return a short description of any JSON value, on one line, for an error message."""
    if isinstance(value, dict | list):
        return "an object" if isinstance(value, dict) else "an array"
    text = json.dumps(value[:_MAX_SHOWN_LENGTH] if isinstance(value, str) else value)
    return text if len(text) <= _MAX_SHOWN_LENGTH else text[: _MAX_SHOWN_LENGTH - 1] + "…"


def _format_mismatch(path: str, expected: str, actual: str) -> str:
    return f"{path}: expected {expected}, found {actual}"


def _raise_mismatch(path: str, expected: str, actual: str) -> NoReturn:
    raise MalformedJson(_format_mismatch(path, expected, actual))
