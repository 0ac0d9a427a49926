"""Folds the members of a group and their version of ecos from the log.

Every version of ecos must get the same result.
"""

from bot.basics.vocabulary import ReplicaId
from bot.log.history import HistoryReader
from bot.record import codec
from bot.record.group import GroupMemberSeat, ReplicaGroupChanged

GROUP_ENTRY_KEY = "group"
"""The key of all log entries that change a group."""


class MemberRoster:
    """The members of a group and their version of ecos, as the log records them."""

    def __init__(self, group: str, history: HistoryReader) -> None:
        self.group = group
        self.seats: dict[str, GroupMemberSeat] = {}
        """The seats of the current members, by name."""
        self.replicas: dict[str, ReplicaId] = {}
        """The replica ids by certificate serial, including those of removed members."""
        self.revoked: dict[str, GroupMemberSeat] = {}
        """The seats of the removed members, by certificate serial."""
        self.release = ""
        """The version of ecos that the group runs. It is empty in a log of 0.6.0 or older."""
        for committed in history.find_entries_by_key(GROUP_ENTRY_KEY):
            change = codec.decode(committed.entry)
            if isinstance(change, ReplicaGroupChanged):
                self.apply(change)

    def apply(self, change: ReplicaGroupChanged) -> None:
        """Update the roster with a change from the log.

        A change of an earlier group has no effect. Neither has adding a name that is taken, or removing the
        last member.
        """
        if change.group != self.group:
            return
        for seat in change.added:
            if seat.serial not in self.revoked:
                self.seats.setdefault(seat.name, seat)
        self.replicas.update(change.joined)
        remaining = {name: member for name, member in self.seats.items() if member.serial not in change.removed}
        if any(member.serial in self.replicas for member in remaining.values()):
            self.revoked |= {member.serial: member for member in self.seats.values() if member.name not in remaining}
            self.seats = remaining
        self.release = change.release or self.release

    @property
    def joined(self) -> dict[ReplicaId, GroupMemberSeat]:
        """The seats of the members that have started at least once, by replica id."""
        seats = self.seats.values()
        return {self.replicas[seat.serial]: seat for seat in seats if seat.serial in self.replicas}


def has_joined(replica: str | None, history: HistoryReader) -> bool:
    """Return whether ``history`` contains the entry that admitted ``replica`` to its group."""
    changes = (codec.decode(committed.entry) for committed in history.find_entries_by_key(GROUP_ENTRY_KEY))
    return any(replica in dict(change.joined).values() for change in changes if isinstance(change, ReplicaGroupChanged))
