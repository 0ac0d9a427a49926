"""Briefs and steps as strict JSON, for the pipe to a crew's process and for the answers of models.

Input that does not match the types exactly is refused, in one line that tells a model what to correct. This module must
never guess what was meant, and needs the standard library only: the crews' interpreter imports it too.
"""

import json
from collections.abc import Iterator
from dataclasses import asdict, fields, is_dataclass
from enum import StrEnum
from types import NoneType
from typing import Any, NewType, NoReturn, TypeVar, cast, get_args, get_origin, get_type_hints

from bot.crews.brief import Brief
from bot.crews.port import Step

TEXT_LIMIT = 1_000_000
"""Maximum length of a text to read, in code points."""

_SHOWN = 60
"""How much of an invalid value an error message shows, in code points."""
_NAMES = {str: "a string", int: "a whole number", bool: "true or false", NoneType: "null"}
_OPTIONAL = (
    "not_planned",
    "text",
    "lines_read",
    "dependencies",
    "verdict",
    "files",
    "wish",
    "reads_code",
)
"""Stored briefs lack these keys, and older workers refuse them. So they are written only where they have a value."""

Noun = TypeVar("Noun")


class MalformedJson(ValueError):
    """The JSON is not as expected. The message is one line: path, what was expected, what was found."""


def brief_text(brief: Brief) -> str:
    """Not escaped to ASCII, since a text full of emoji would then exceed :data:`TEXT_LIMIT`."""
    data = asdict(brief, dict_factory=lambda row: {k: v for k, v in row if v or k not in _OPTIONAL})
    return json.dumps(data, ensure_ascii=False, separators=(",", ":"))


def brief_of(text: str) -> Brief:
    """The inverse of :func:`brief_text`. Raises :class:`MalformedJson`."""
    return _read(Brief, _parsed(text), "$")


def step_text(step: Step) -> str:
    return json.dumps(asdict(step), ensure_ascii=True, separators=(",", ":"))


def step_of(text: str) -> Step:
    """The inverse of :func:`step_text`. Raises :class:`MalformedJson`."""
    return _read(Step, _parsed(text), "$")


def noun_of(kind: type[Noun], text: str) -> Noun:
    """Read ``text`` as the dataclass ``kind``. Raises :class:`MalformedJson`."""
    return _read(kind, _parsed(text), "$")


def _parsed(text: str) -> object:
    if len(text) > TEXT_LIMIT:
        _refuse("$", f"at most {TEXT_LIMIT} characters", f"{len(text)} of them")
    try:
        return json.loads(text, object_pairs_hook=_once, parse_constant=_no_constant)
    except MalformedJson:
        raise
    except json.JSONDecodeError as error:
        found = f"{error.msg} at line {error.lineno}, column {error.colno}"
        raise MalformedJson(_line("$", "JSON and nothing else", found)) from None
    except (ValueError, RecursionError):
        raise MalformedJson(_line("$", "JSON", "numbers too long or brackets too deep")) from None


def _once(pairs: list[tuple[str, object]]) -> dict[str, object]:
    read = dict(pairs)
    if len(read) < len(pairs):
        twice = next(key for key, _ in pairs if [k for k, _ in pairs].count(key) > 1)
        _refuse("$", "each key of an object once", f"{_shown(twice)} again")
    return read


def _no_constant(name: str) -> NoReturn:
    _refuse("$", "JSON", name)


def _read(kind: type[Noun], value: object, path: str) -> Noun:
    """``value`` as ``kind``: a dataclass, an enum, a plain type, a tuple of these, or one of these or ``None``."""
    return cast("Noun", _any(kind, value, path))


def _any(kind: Any, value: object, path: str) -> object:
    while isinstance(kind, NewType):
        kind = kind.__supertype__
    if get_origin(kind) is tuple:
        return tuple(_items(get_args(kind)[0], value, path))
    if NoneType in get_args(kind):
        return None if value is None else _any(get_args(kind)[0], value, path)
    if is_dataclass(kind):
        return _noun(cast("type[object]", kind), value, path)
    if issubclass(kind, StrEnum):
        if not isinstance(value, str) or value not in list(kind):
            _refuse(path, "one of " + ", ".join(map(_shown, kind)), _shown(value))
        return kind(value)
    if type(value) is not kind:
        _refuse(path, _NAMES[kind], _shown(value))
    if isinstance(value, str) and any("\ud800" <= letter <= "\udfff" for letter in value):
        _refuse(path, "Unicode text", "half a character")
    return value


def _items(kind: Any, value: object, path: str) -> Iterator[object]:
    if not isinstance(value, list):
        _refuse(path, "an array", _shown(value))
    return (_any(kind, item, f"{path}[{nth}]") for nth, item in enumerate(value))


def _noun(kind: type[Noun], value: object, path: str) -> Noun:
    hints = get_type_hints(kind)
    names = [field.name for field in fields(cast("Any", kind))]
    if not isinstance(value, dict):
        _refuse(path, "an object with " + ", ".join(map(_shown, names)), _shown(value))
    for name in names:
        if name not in value and name not in _OPTIONAL:
            _refuse(path, f"the key {_shown(name)}", "none")
    for key in value:
        if key not in names:
            _refuse(path, "no keys but " + ", ".join(map(_shown, names)), _shown(key))
    return kind(**{name: _any(hints[name], value[name], f"{path}.{name}") for name in value})


def _shown(value: object) -> str:
    """A short form of any value, on one line."""
    if isinstance(value, dict | list):
        return "an object" if isinstance(value, dict) else "an array"
    words = json.dumps(value[:_SHOWN] if isinstance(value, str) else value)
    return words if len(words) <= _SHOWN else words[: _SHOWN - 1] + "…"


def _line(path: str, expected: str, found: str) -> str:
    return f"{path}: expected {expected}, found {found}"


def _refuse(path: str, expected: str, found: str) -> NoReturn:
    raise MalformedJson(_line(path, expected, found))
