"""Defines the log entries about a group of replicas. They are not part of the state: see
``bot/cluster/group/roster.py``.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import ReplicaId
from bot.record.kind import kind


class GroupMemberSeat(Record):
    """The place of one member in a group of replicas: its name, address and certificate."""

    name: str
    address: str
    serial: str
    """The serial number of the member's certificate."""
    repositories: tuple[str, ...] = ()
    """The repositories whose jobs the member takes first."""


@kind("group-changed")
class ReplicaGroupChanged(Record):
    """The log entry that changes the members of a group of replicas, or their version of ecos."""

    group: str
    added: tuple[GroupMemberSeat, ...] = ()
    joined: tuple[tuple[str, ReplicaId], ...] = ()
    """Serial numbers of certificates, each with the replica that now holds it."""
    removed: tuple[str, ...] = ()
    """The serial numbers of the certificates of the removed members."""
    release: str = ""
    """The version of ecos that the members run from this entry on. It is empty if that does not change."""
