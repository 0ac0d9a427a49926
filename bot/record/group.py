"""What the log says about a group of replicas. It is not part of the state: see ``bot/cluster/group/roster.py``."""

from bot.frozen import dataclass
from bot.record.kind import kind
from bot.vocabulary import ReplicaId


@dataclass(frozen=True, slots=True)
class Seat:
    """One member. ``serial``: its certificate's serial number. ``repositories``: it takes their jobs first."""

    name: str
    address: str
    serial: str
    repositories: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Version:
    """What a release of ecos supports. ``kinds``: the newest version of each kind in the log, sorted."""

    fold: int
    rules: int
    kinds: tuple[tuple[str, int], ...]

    def covers(self, other: "Version | None") -> bool:
        """Whether this release can read all that ``other`` writes."""
        if other is None or other == self:
            return True
        known = dict(self.kinds)
        readable = all(known.get(name, 0) >= version for name, version in other.kinds)
        return readable and self.fold >= other.fold and self.rules >= other.rules

    def __str__(self) -> str:
        return f"fold {self.fold}, rules {self.rules}"


@kind("group-changed")
class GroupChanged:
    """``joined``: certificate serials, each with the replica that now holds it. ``removed``: serials. ``agreed``: the
    version that members may write from here on.
    """

    group: str
    added: tuple[Seat, ...] = ()
    joined: tuple[tuple[str, ReplicaId], ...] = ()
    removed: tuple[str, ...] = ()
    agreed: Version | None = None
