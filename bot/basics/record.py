"""Provides ``Record``, the base class of immutable data.

A record is a struct of msgspec, which is created, compared and hashed in C. Options of msgspec apply:
``class Span(Record, order=True)`` can be sorted, and ``field(name="old")`` keeps the stored name of a renamed field.
"""

import dataclasses
from typing import Any, Protocol, cast, dataclass_transform

import msgspec

_ACYCLIC_MODULE_PREFIXES = ("bot.basics.vocabulary", "bot.record.", "bot.state.")


class _RecordMeta(msgspec.StructMeta):
    """Hides the records of the log and the state from the garbage collector, since they never form a cycle."""

    def __new__(cls, name: str, bases: tuple[type, ...], namespace: dict[str, Any], **options: Any) -> _RecordMeta:
        if namespace["__module__"].startswith(_ACYCLIC_MODULE_PREFIXES):
            options["gc"] = False
        return super().__new__(cls, name, bases, namespace, **options)


@dataclass_transform(frozen_default=True, field_specifiers=(msgspec.field,))
class Record(msgspec.Struct, frozen=True, metaclass=_RecordMeta):
    """An immutable value with named fields. Two records are equal if their classes and their fields are."""


class _Replaceable[**Fields, RecordT: msgspec.Struct](Protocol):
    def __replace__(self, /, *_: Fields.args, **changes: Fields.kwargs) -> RecordT: ...


class _ReplaceFunction(Protocol):
    """The signature of ``copy.replace``, with which mypy checks the names and types of the changed fields."""

    def __call__[**Fields, RecordT: msgspec.Struct](
        self, record: _Replaceable[Fields, RecordT], /, *_: Fields.args, **changes: Fields.kwargs
    ) -> RecordT: ...


replace = cast("_ReplaceFunction", msgspec.structs.replace)
"""Copies a record with changed fields, in a third of the time of ``copy.replace``, which also takes dataclasses."""


def has_fields(value: object) -> bool:
    """Return whether ``value`` is an instance of a struct or of a dataclass."""
    return isinstance(value, msgspec.Struct) or (dataclasses.is_dataclass(value) and not isinstance(value, type))


def get_field_values(value: Any) -> dict[str, Any]:
    """Return the fields of a struct or a dataclass by name, in their order. Other values have none."""
    if isinstance(value, msgspec.Struct):
        return msgspec.structs.asdict(value)
    if has_fields(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    return {}
