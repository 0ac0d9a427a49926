"""The members of a group and its version, folded from the log. Every version of ecos must get the same result."""

from bot.log.history import HistoryReader
from bot.record import codec
from bot.record.group import GroupChanged, ReleaseVersion, Seat
from bot.vocabulary import ReplicaId

KEY = "group"
"""The key of all entries that change a group."""


class Roster:
    """``seats``: by name. ``replicas``: by serial, of removed members too. ``revoked``: those, by serial."""

    def __init__(self, group: str, history: HistoryReader) -> None:
        self.group = group
        self.seats: dict[str, Seat] = {}
        self.replicas: dict[str, ReplicaId] = {}
        self.revoked: dict[str, Seat] = {}
        self.version: ReleaseVersion | None = None
        for one in history.find_entries_by_key(KEY):
            change = codec.decode(one.entry)
            if isinstance(change, GroupChanged):
                self.apply(change)

    def apply(self, change: GroupChanged) -> None:
        """Changes of an earlier group have no effect, nor has a name that is taken, or removing the last member."""
        if change.group != self.group:
            return
        for seat in change.added:
            if seat.serial not in self.revoked:
                self.seats.setdefault(seat.name, seat)
        self.replicas.update(change.joined)
        left = {name: one for name, one in self.seats.items() if one.serial not in change.removed}
        if any(one.serial in self.replicas for one in left.values()):
            self.revoked |= {one.serial: one for one in self.seats.values() if one.name not in left}
            self.seats = left
        if change.agreed and change.agreed.can_read(self.version):
            self.version = change.agreed

    @property
    def joined(self) -> dict[ReplicaId, Seat]:
        """The members that have started at least once."""
        seats = self.seats.values()
        return {self.replicas[one.serial]: one for one in seats if one.serial in self.replicas}


def has_joined(replica: str | None, history: HistoryReader) -> bool:
    """Whether ``history`` reaches the entry that admitted ``replica``."""
    changes = (codec.decode(one.entry) for one in history.find_entries_by_key(KEY))
    return any(
        replica in dict(one.joined).values() for one in changes if isinstance(one, GroupChanged)
    )
