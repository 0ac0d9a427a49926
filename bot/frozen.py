"""``dataclass`` for types of which each webhook makes many objects.

mypy sees the standard ``dataclass``. When ecos runs, the types are structs of msgspec, which are made, compared and
hashed in C; the functions of ``dataclasses`` accept them. A type that inherits from one must use this ``dataclass``
too. One with ``field(compare=False)`` or its own ``__init__`` needs the standard one. With ``OMITS_DEFAULTS = True``,
a field is left out of the type's JSON while it has its default.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

VALUES = ("bot.vocabulary", "bot.record.", "bot.state.")
"""The frozen types of these modules are never part of a reference cycle, so the garbage collector skips them."""

if TYPE_CHECKING:
    from dataclasses import dataclass as dataclass  # noqa: PLC0414 modules import these from here
    from dataclasses import field as field  # noqa: PLC0414
    from dataclasses import replace as replace  # noqa: PLC0414
else:
    from dataclasses import make_dataclass

    try:
        from msgspec import Struct, StructMeta, field
        from msgspec.structs import replace  # a tenth of the time of the standard one
    except ImportError:  # a crew's process may have the standard library only
        from dataclasses import dataclass, field, replace  # noqa: F401 see above
    else:

        def dataclass(*, slots: bool, **options: bool) -> Callable[[type], type]:
            return lambda cls: _described(_struct(cls, options))

        def _struct(cls: type, options: dict[str, bool]) -> type:
            if isinstance(cls, StructMeta):
                return cls  # it inherits from a struct, with its options
            bases = (base for base in cls.__bases__ if base is not object)
            body = {k: v for k, v in vars(cls).items() if k not in ("__dict__", "__weakref__")}
            if options.get("frozen") and cls.__module__.startswith(VALUES):
                options = options | {"gc": False}
            if body.get("OMITS_DEFAULTS"):
                options = options | {"omit_defaults": True}
            return StructMeta(cls.__name__, (Struct, *bases), body, **options)

        def _described(struct: Any) -> type:
            """Add what the functions of ``dataclasses`` read."""
            struct.__dataclass_fields__ = _FieldsOnDemand()
            struct.__dataclass_params__ = _Inherited()
            return struct

        class _FieldsOnDemand:
            """Describes the fields of a struct when they are first asked for, which for most types is never."""

            def __get__(self, instance: object, struct: Any) -> dict[str, Any]:
                fields = [(name, Any) for name in struct.__struct_fields__]
                body = {"__doc__": "-"}  # Else one is made from the signature, which is slow.
                plain = make_dataclass(
                    struct.__name__, fields, namespace=body, init=False, repr=False, eq=False
                )
                struct.__dataclass_fields__ = plain.__dataclass_fields__
                return plain.__dataclass_fields__

        class _Inherited:
            """Read by the standard ``dataclass`` for a type that inherits from a struct."""

            @property
            def frozen(self) -> bool:
                raise TypeError(
                    "import dataclass from bot.frozen: this type inherits from one made there"
                )
