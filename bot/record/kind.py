"""Registers the name that each class has in the log. A class may be renamed or moved, but that name never changes."""

from abc import abstractmethod
from collections.abc import Callable, Mapping
from typing import Any

from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import Index, Instant
from bot.record.log_text import LogFormatter

_class_by_kind: dict[str, type] = {}
_kind_by_class: dict[type, str] = {}

CLASS_BY_KIND: Mapping[str, type] = _class_by_kind
"""The class for each name in the log."""
KIND_BY_CLASS: Mapping[type, str] = _kind_by_class
"""The name in the log for each class."""
ALL_KINDS = Registry[str]()
"""All names in the log. ``CLASS_BY_KIND`` has only those of the modules that have been imported so far."""


def kind[RecordT: Record](name: str) -> Callable[[type[RecordT]], type[RecordT]]:
    """Return a decorator that registers a record under ``name`` in the log.

    The decorator raises ValueError if the name or the class is already registered.
    """

    def register(record_type: type[RecordT]) -> type[RecordT]:
        if name in _class_by_kind:
            raise ValueError(f"{name!r} is the kind of {_class_by_kind[name].__name__} already")
        if record_type in _kind_by_class:
            raise ValueError(f"{record_type.__name__} is of the kind {_kind_by_class[record_type]!r} already")
        _class_by_kind[name] = record_type
        _kind_by_class[record_type] = name
        return record_type

    return register


class Fact(Record):
    """The base class of what a decision found out."""

    def fold(self, branch: Any, index: Index, now: Instant) -> None:
        """Apply this fact to ``branch``, a ``State``. ``index`` and ``now`` are those of the decision that found it.

        Callers use ``apply_fact``, which also knows the facts that cannot import what they change.
        """
        raise NotImplementedError(f"{type(self).__name__} has no fold")

    @abstractmethod
    def describe(self, log: LogFormatter) -> str:
        """Return the sentence with which ``ecos why`` shows this fact."""
