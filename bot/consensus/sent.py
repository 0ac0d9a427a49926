"""Defines the base class of the types that members send to each other.

Use it with ``dataclass`` of ``bot.basics.frozen``.

Each type is encoded as its class name followed by its fields. Members store some of them, so the names and the order
must outlast a release: add a field only at the end, and with a default. A renamed class keeps its old name as
its ``tag``.
"""

from typing import TYPE_CHECKING

from msgspec import Struct

if TYPE_CHECKING:

    class Sent:
        def __init_subclass__(cls, tag: str = ...) -> None: ...

else:

    class Sent(Struct, frozen=True, order=True, tag=True, array_like=True, gc=False): ...
