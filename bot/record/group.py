"""Defines the log entries about a group of replicas. They are not part of the state: see
``bot/cluster/group/roster.py``.
"""

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import ReplicaId
from bot.record.kind import kind


@dataclass(frozen=True, slots=True)
class GroupMemberSeat:
    """The place of one member in a group of replicas: its name, address and certificate."""

    name: str
    address: str
    serial: str
    """The serial number of the member's certificate."""
    repositories: tuple[str, ...] = ()
    """The repositories whose jobs the member takes first."""


@dataclass(frozen=True, slots=True)
class SupportedLogVersions:
    """The versions of the fold, the rules and the log's types that a release of ecos supports."""

    fold: int
    rules: int
    kinds: tuple[tuple[str, int], ...]
    """The newest version of each kind in the log, sorted."""

    def can_read(self, other: "SupportedLogVersions | None") -> bool:
        """Return whether this release can read everything that the release ``other`` writes."""
        if other is None or other == self:
            return True
        own_versions = dict(self.kinds)
        readable = all(own_versions.get(name, 0) >= version for name, version in other.kinds)
        return readable and self.fold >= other.fold and self.rules >= other.rules

    def __str__(self) -> str:
        return f"fold {self.fold}, rules {self.rules}"


@kind("group-changed")
class ReplicaGroupChanged:
    """The log entry that changes the members of a group of replicas, or the version that they agree on."""

    group: str
    added: tuple[GroupMemberSeat, ...] = ()
    joined: tuple[tuple[str, ReplicaId], ...] = ()
    """Serial numbers of certificates, each with the replica that now holds it."""
    removed: tuple[str, ...] = ()
    """The serial numbers of the certificates of the removed members."""
    agreed: SupportedLogVersions | None = None
    """The version that members may write from this entry on."""
