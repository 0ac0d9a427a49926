"""Lists the fields of a type, or the keys of a JSON document, one per line. A class name appears only if it
is a tag.
"""

import dataclasses
import json
import re
from collections.abc import Iterator, Mapping
from enum import Enum
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, TypeAliasType, Union, get_args, get_origin, get_type_hints, is_typeddict

import msgspec

CONSTRAINT_NAMES = ("ge", "gt", "le", "lt", "min_length", "max_length", "pattern")
SCALARS = (bool, int, float, str, bytes)
FIELD_NAME_PATTERN = re.compile(r"[A-Za-z_][\w-]*")


def list_key_paths(document: object, path: str = "") -> Iterator[str]:
    """Yield the path of every key in a JSON document, such as ``.links[].source``.

    A key that is data, such as an item or a number, appears as ``*``.
    """
    if isinstance(document, dict):
        for key, value in document.items():
            inner = f"{path}.{key if FIELD_NAME_PATTERN.fullmatch(key) else '*'}"
            yield inner
            yield from list_key_paths(value, inner)
    elif isinstance(document, list):
        for value in document:
            yield from list_key_paths(value, f"{path}[]")


def describe_type(name: str, hint: Any, *, defaults: bool = False) -> list[str]:
    """Return lines that describe each field of the type ``hint``, such as ``raft <Forward>[0:source] int``.

    Fields that are sent as an array have their position. With ``defaults``, the lines also give each field's
    default, or say that it is required.
    """
    return [
        f"{name} {path or '.'} {fact}"
        for path, fact in _walk_type(hint, "", ())
        if defaults or not fact.startswith(("default ", "required"))
    ]


def _walk_type(hint: Any, path: str, enclosing_types: tuple[type, ...]) -> Iterator[tuple[str, str]]:
    """Yield a path and a description for everything that the type ``hint`` contains, recursively."""
    origin, arguments = get_origin(hint), get_args(hint)
    if hasattr(hint, "__supertype__"):
        yield from _walk_type(hint.__supertype__, path, enclosing_types)
    elif isinstance(origin, TypeAliasType):
        yield from _walk_type(origin.__value__[arguments], path, enclosing_types)
    elif origin is Annotated:
        yield from _walk_type(arguments[0], path, enclosing_types)
        for limit in CONSTRAINT_NAMES:
            if (value := getattr(arguments[1], limit, None)) is not None:
                yield path, f"{limit} {value}"
    elif origin in (Union, UnionType):
        for member in arguments:
            if member is not msgspec.UnsetType:  # The field is then left out.
                yield from _walk_type(member, path, enclosing_types)
    elif origin is Literal:
        yield path, _format_choices(arguments)
    elif origin is tuple and ... not in arguments:
        for position, member in enumerate(arguments):
            yield from _walk_type(member, f"{path}[{position}]", enclosing_types)
    elif origin is not None and issubclass(origin, Mapping):
        yield from _walk_type(arguments[1], f"{path}.*", enclosing_types)
    elif origin is not None:
        yield from _walk_type(arguments[0], f"{path}[]", enclosing_types)
    elif is_typeddict(hint):
        yield f"{path}.*", "any"  # it may have more keys
        for key, member in get_type_hints(hint).items():
            yield from _walk_type(member, f"{path}.{key}", enclosing_types)
    elif hint in enclosing_types:
        yield path, "recursive"
    elif fields := _list_fields(hint):
        yield from _walk_fields(hint, fields, path, (*enclosing_types, hint))
    else:
        yield path + _format_tag(hint), _describe_leaf_type(hint)


def _walk_fields(
    kind: Any, fields: list[tuple[str, str, object]], path: str, enclosing_types: tuple[type, ...]
) -> Iterator[tuple[str, str]]:
    """Yield the paths and descriptions of the fields of a record class, each followed by its default or
    ``required``.
    """
    hints = get_type_hints(kind, include_extras=True)
    is_array = issubclass(kind, tuple) or (_is_struct(kind) and kind.__struct_config__.array_like)
    for position, (attribute, name, default) in enumerate(fields):
        inner = path + _format_tag(kind) + (f"[{position}:{name}]" if is_array else f".{name}")
        yield from _walk_type(hints[attribute], inner, enclosing_types)
        if default in (msgspec.NODEFAULT, dataclasses.MISSING):
            yield inner, "required"
        else:
            yield inner, f"default {msgspec.json.encode(default, enc_hook=lambda _: '?').decode()}"


def _list_fields(kind: Any) -> list[tuple[str, str, object]]:
    """Return the attribute name, the serialized name and the default of each field of a struct, dataclass or
    named tuple.
    """
    if _is_struct(kind):
        return [(f.name, f.encode_name, _get_default(f)) for f in msgspec.structs.fields(kind)]
    if dataclasses.is_dataclass(kind):
        return [(f.name, f.name, _get_default(f)) for f in dataclasses.fields(kind)]
    return [(name, name, kind._field_defaults.get(name, dataclasses.MISSING)) for name in getattr(kind, "_fields", ())]


def _get_default(field: Any) -> object:
    return field.default_factory() if callable(field.default_factory) else field.default


def _is_struct(kind: Any) -> bool:
    return isinstance(kind, type) and issubclass(kind, msgspec.Struct)


def _format_tag(kind: Any) -> str:
    """Return the msgspec tag of ``kind`` in angle brackets, or an empty string if it has none."""
    tag = kind.__struct_config__.tag if _is_struct(kind) else None
    return f"<{tag}>" if tag else ""


def _describe_leaf_type(hint: Any) -> str:
    """Return the description of a type without fields, such as ``int``, ``null`` or the values of an enum."""
    if hint in (None, NoneType):
        return "null"
    if not isinstance(hint, type):
        return "any"
    if issubclass(hint, Enum):
        return _format_choices(tuple(member.value for member in hint))
    if _is_struct(hint) or dataclasses.is_dataclass(hint):
        return "object"
    return next((scalar.__name__ for scalar in SCALARS if issubclass(hint, scalar)), "any")


def _format_choices(values: tuple[object, ...]) -> str:
    return f"one of {' '.join(sorted(json.dumps(value, default=str) for value in values))}"
