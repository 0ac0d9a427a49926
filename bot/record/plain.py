"""Converts between typed values and the types of JSON, for what is sent to other programs."""

from typing import Any

import msgspec


def convert_text(value: object) -> str:
    """Convert a subclass of ``str``, such as a template's Markdown, to ``str``. Raises TypeError for other types.

    The type checker takes such a text for a ``str``, but msgspec does not.
    """
    if not isinstance(value, str):
        raise TypeError(f"JSON cannot hold a {type(value).__name__}")
    return str(value)


def to_plain(value: Any) -> Any:
    """Convert a typed value to the built-in types of JSON: dicts, lists, strings and numbers."""
    return msgspec.to_builtins(value, enc_hook=convert_text)


def to_plain_json(value: object) -> bytes:
    """Encode ``value`` as the JSON of :func:`to_plain`, without building the values in between."""
    return msgspec.json.encode(value, enc_hook=convert_text)


def from_plain[ValueT](shape: type[ValueT], value: Any) -> ValueT:
    """Convert JSON's built-in types to a value of type ``shape``. Raises ValueError, which says what does not fit."""
    try:
        return msgspec.convert(value, shape, str_keys=True)
    except msgspec.MsgspecError as error:
        raise ValueError(str(error)) from None
