"""Converts between typed values and the types of JSON, for what is sent to other programs."""

from collections.abc import Callable
from typing import Any, TypeVar

import msgspec

ValueT = TypeVar("ValueT")


def to_plain(value: Any, *, convert_other: Callable[[object], object] | None = None) -> Any:
    """Convert a typed value to the built-in types of JSON: dicts, lists, strings and numbers.

    ``convert_other`` gets each part of a type that has no such form.
    """
    return msgspec.to_builtins(value, enc_hook=convert_other)


def to_plain_json(value: object) -> bytes:
    """Encode ``value`` as the JSON of :func:`to_plain`, without building the values in between."""
    return msgspec.json.encode(value)


def from_plain(shape: type[ValueT], value: Any) -> ValueT:
    """Convert JSON's built-in types to a value of type ``shape``. Raises ValueError, which says what does not fit."""
    try:
        return msgspec.convert(value, shape, str_keys=True)
    except msgspec.MsgspecError as error:
        raise ValueError(str(error)) from None
