"""Lists the fields of a type, or the keys of a JSON document, one a line. A class is named only where it is a tag."""

import dataclasses
import json
import re
from collections.abc import Iterator, Mapping
from enum import Enum
from types import NoneType, UnionType
from typing import (
    Annotated,
    Any,
    Literal,
    Union,
    get_args,
    get_origin,
    get_type_hints,
    is_typeddict,
)

import msgspec

LIMITS = ("ge", "gt", "le", "lt", "min_length", "max_length", "pattern")
SCALARS = (bool, int, float, str, bytes)
NAME = re.compile(r"[A-Za-z_][\w-]*")


def keys(document: object, path: str = "") -> Iterator[str]:
    """``.links[].source``. A key that is data, such as an item or a number, is ``*``."""
    if isinstance(document, dict):
        for key, value in document.items():
            inner = f"{path}.{key if NAME.fullmatch(key) else '*'}"
            yield inner
            yield from keys(value, inner)
    elif isinstance(document, list):
        for value in document:
            yield from keys(value, f"{path}[]")


def shape(name: str, hint: Any, *, defaults: bool = False) -> list[str]:
    """``raft <Forward>[0:source] int``. Fields that are sent as an array have their position."""
    return [
        f"{name} {path or '.'} {fact}"
        for path, fact in _facts(hint, "", ())
        if defaults or not fact.startswith(("default ", "required"))
    ]


def _facts(hint: Any, path: str, outer: tuple[type, ...]) -> Iterator[tuple[str, str]]:
    origin, arguments = get_origin(hint), get_args(hint)
    if hasattr(hint, "__supertype__"):
        yield from _facts(hint.__supertype__, path, outer)
    elif origin is Annotated:
        yield from _facts(arguments[0], path, outer)
        for limit in LIMITS:
            if (value := getattr(arguments[1], limit, None)) is not None:
                yield path, f"{limit} {value}"
    elif origin in (Union, UnionType):
        for member in arguments:
            yield from _facts(member, path, outer)
    elif origin is Literal:
        yield path, _choices(arguments)
    elif origin is tuple and ... not in arguments:
        for position, member in enumerate(arguments):
            yield from _facts(member, f"{path}[{position}]", outer)
    elif origin is not None and issubclass(origin, Mapping):
        yield from _facts(arguments[1], f"{path}.*", outer)
    elif origin is not None:
        yield from _facts(arguments[0], f"{path}[]", outer)
    elif is_typeddict(hint):
        yield f"{path}.*", "any"  # it may have more keys
        for key, member in get_type_hints(hint).items():
            yield from _facts(member, f"{path}.{key}", outer)
    elif hint in outer:
        yield path, "recursive"
    elif fields := _fields(hint):
        yield from _members(hint, fields, path, (*outer, hint))
    else:
        yield path + _tag(hint), _leaf(hint)


def _members(
    kind: Any, fields: list[tuple[str, str, object]], path: str, outer: tuple[type, ...]
) -> Iterator[tuple[str, str]]:
    hints = get_type_hints(kind, include_extras=True)
    is_array = issubclass(kind, tuple) or (_is_struct(kind) and kind.__struct_config__.array_like)
    for position, (attribute, name, default) in enumerate(fields):
        inner = path + _tag(kind) + (f"[{position}:{name}]" if is_array else f".{name}")
        yield from _facts(hints[attribute], inner, outer)
        if default in (msgspec.NODEFAULT, dataclasses.MISSING):
            yield inner, "required"
        else:
            yield inner, f"default {msgspec.json.encode(default, enc_hook=lambda _: '?').decode()}"


def _fields(kind: Any) -> list[tuple[str, str, object]]:
    """For each field: its attribute, the name that is written, and its default."""
    if _is_struct(kind):
        return [(f.name, f.encode_name, _default(f)) for f in msgspec.structs.fields(kind)]
    if dataclasses.is_dataclass(kind):
        return [(f.name, f.name, _default(f)) for f in dataclasses.fields(kind)]
    return [
        (name, name, kind._field_defaults.get(name, dataclasses.MISSING))
        for name in getattr(kind, "_fields", ())
    ]


def _default(field: Any) -> object:
    return field.default_factory() if callable(field.default_factory) else field.default


def _is_struct(kind: Any) -> bool:
    return isinstance(kind, type) and issubclass(kind, msgspec.Struct)


def _tag(kind: Any) -> str:
    tag = kind.__struct_config__.tag if _is_struct(kind) else None
    return f"<{tag}>" if tag else ""


def _leaf(hint: Any) -> str:
    if hint in (None, NoneType):
        return "null"
    if not isinstance(hint, type):
        return "any"
    if issubclass(hint, Enum):
        return _choices(tuple(member.value for member in hint))
    if _is_struct(hint) or dataclasses.is_dataclass(hint):
        return "object"
    return next((scalar.__name__ for scalar in SCALARS if issubclass(hint, scalar)), "any")


def _choices(values: tuple[object, ...]) -> str:
    return f"one of {' '.join(sorted(json.dumps(value, default=str) for value in values))}"
