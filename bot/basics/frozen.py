"""Provides a fast ``dataclass`` for types of which each webhook creates many objects.

mypy sees the standard ``dataclass``. When ecos runs, the types are structs of msgspec, which are created,
compared and hashed in C; the functions of ``dataclasses`` accept them. A type that inherits from such a type
must use this ``dataclass`` too. A type with ``field(compare=False)`` or its own ``__init__`` needs the
standard one. With ``OMITS_DEFAULTS = True``, a field is left out of the type's JSON while it has its default.
``STORED_NAMES`` maps each renamed field to the name that it keeps in the JSON.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

ACYCLIC_MODULE_PREFIXES = ("bot.basics.vocabulary", "bot.record.", "bot.state.")
"""The frozen types of these modules are never part of a reference cycle, so the garbage collector skips them."""

if TYPE_CHECKING:
    from dataclasses import dataclass as dataclass  # noqa: PLC0414 modules import these from here
    from dataclasses import field as field  # noqa: PLC0414
    from dataclasses import replace as replace  # noqa: PLC0414
else:
    from dataclasses import make_dataclass

    from msgspec import Struct, StructMeta, field  # noqa: F401 modules import it from here
    from msgspec.structs import replace  # noqa: F401 a tenth of the time of the standard one

    def dataclass(*, slots: bool, **options: bool) -> Callable[[type], type]:
        return lambda cls: _add_dataclass_metadata(_convert_to_struct(cls, options))

    def _convert_to_struct(cls: type, options: dict[str, bool]) -> type:
        if isinstance(cls, StructMeta):
            return cls  # it inherits from a struct, with its options
        bases = (base for base in cls.__bases__ if base is not object)
        body = {name: value for name, value in vars(cls).items() if name not in ("__dict__", "__weakref__")}
        if options.get("frozen") and cls.__module__.startswith(ACYCLIC_MODULE_PREFIXES):
            options = options | {"gc": False}
        if body.get("OMITS_DEFAULTS"):
            options = options | {"omit_defaults": True}
        if stored_names := body.get("STORED_NAMES"):
            options = options | {"rename": stored_names}
        return StructMeta(cls.__name__, (Struct, *bases), body, **options)

    def _add_dataclass_metadata(struct: Any) -> type:
        """Add the attributes that the functions of ``dataclasses`` read to ``struct``, and return it."""
        struct.__dataclass_fields__ = _FIELDS_ON_DEMAND
        struct.__dataclass_params__ = _INHERITANCE_GUARD
        return struct

    class _FieldsOnDemand:
        """Describes the fields of a struct when they are first asked for, which for most types is never."""

        def __get__(self, instance: object, struct: Any) -> dict[str, Any]:
            fields = [(name, Any) for name in struct.__struct_fields__]
            body = {"__doc__": "-"}  # Else one is made from the signature, which is slow.
            plain = make_dataclass(struct.__name__, fields, namespace=body, init=False, repr=False, eq=False)
            struct.__dataclass_fields__ = plain.__dataclass_fields__
            return plain.__dataclass_fields__

    class _InheritanceGuard:
        """Raises TypeError when the standard ``dataclass`` is applied to a type that inherits from a struct.

        It stands in for ``__dataclass_params__``, which the standard ``dataclass`` reads from each base
        class.
        """

        @property
        def frozen(self) -> bool:
            raise TypeError("import dataclass from bot.basics.frozen: this type inherits from one made there")

    _FIELDS_ON_DEMAND = _FieldsOnDemand()
    _INHERITANCE_GUARD = _InheritanceGuard()
