"""Defines the base class of the types that members send to each other.

Each type is encoded as its class name followed by its fields. Members store some of them, so the names and the order
must outlast a release: add a field only at the end, and with a default. A renamed class keeps its old name as
its ``tag``.
"""

from bot.basics.record import Record


class Sent(Record, order=True, tag=True, array_like=True, gc=False):
    """A value that members send to each other."""
