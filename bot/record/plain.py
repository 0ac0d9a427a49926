"""Converts between typed values and the types of JSON, for what is sent to other programs."""

from typing import Any, TypeVar

import msgspec

Shape = TypeVar("Shape")


def to_plain(value: Any) -> Any:
    return msgspec.to_builtins(value)


def from_plain(shape: type[Shape], value: Any) -> Shape:
    """Raises ValueError, which says what does not fit."""
    try:
        return msgspec.convert(value, shape)
    except msgspec.MsgspecError as error:
        raise ValueError(str(error)) from None
