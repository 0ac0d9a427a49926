"""What a member knows about another member. Times are milliseconds of its own monotonic clock."""

from bot.consensus.gossip.messages import NO_STAMP, LengthsVersion, Presence, Pulse, StreamId
from bot.consensus.gossip.port import Health
from bot.consensus.gossip.stream_lengths import PeerLengths

HEARTBEAT_INTERVAL_MS = 500
"""The length of a tick: the time between two heartbeats."""
SUSPECT_AFTER_MS = 2_000
"""The time without a heartbeat after which a member is suspected."""
SUSPICION_TIMEOUT_MS = 3_000
"""The time after which a suspected member counts as dead."""


class PeerState:
    """The health, presence and stream lengths of another member. It is suspected until its first heartbeat.

    ``via`` names the member that brought its newest heartbeat.
    """

    def __init__(self, name: str, now: int) -> None:
        self.name = self.via = name
        self.health = Health.SUSPECT
        self.stamp = NO_STAMP
        self.presence = Presence(name, NO_STAMP, b"")
        self.last_message_at: int | None = None
        """The time at which the last message arrived from the member itself."""
        self.lengths = PeerLengths()
        self.offered_lengths: dict[StreamId, int] = {}
        """The stream lengths that the member sent along with updates."""
        self.synced_versions: tuple[LengthsVersion, LengthsVersion] | None = None
        """This member's and the other member's versions at the last time that there was nothing to pull."""
        self._version: LengthsVersion = (0, 0)
        self._last_heartbeat_at = self._suspected_at = now

    @property
    def is_present(self) -> bool:
        """Whether the member is not dead and has a current presence. A presence ends with the process that
        announced it.
        """
        is_current = self.presence.stamp != NO_STAMP and self.presence.stamp[:2] >= self.stamp[:2]
        return is_current and self.health != Health.DEAD

    def is_directly_reachable(self, now: int) -> bool:
        """Return whether a message has arrived from the member itself within the last two ticks."""
        return self.last_message_at is not None and now - self.last_message_at < 2 * HEARTBEAT_INTERVAL_MS

    def build_pulse(self, now: int) -> Pulse:
        return Pulse(self.name, self.stamp, now - self._last_heartbeat_at, self._version, self.presence.stamp)

    def apply_pulse(self, pulse: Pulse, via: str, now: int) -> bool:
        """Record a heartbeat of the member, and return whether it was new."""
        if pulse.stamp <= self.stamp:
            return False
        self.stamp, self._version, self.via = pulse.stamp, pulse.version, via
        self._last_heartbeat_at = now - pulse.age
        if pulse.age < SUSPECT_AFTER_MS:
            self.health = Health.ALIVE
        if pulse.version == self.lengths.version and self.lengths.confirmed_at is not None:
            self.lengths.confirmed_at = max(self.lengths.confirmed_at, self._last_heartbeat_at)
        return True

    def update_health(self, now: int) -> None:
        """Mark the member as suspect after a silence, and as dead after a lasting suspicion.

        The suspicion counts from the time it was noticed, so a member that was paused does not find all
        others dead.
        """
        if self.health == Health.ALIVE and now - self._last_heartbeat_at >= SUSPECT_AFTER_MS:
            self.health, self._suspected_at = Health.SUSPECT, now
        elif self.health == Health.SUSPECT and now - self._suspected_at >= SUSPICION_TIMEOUT_MS:
            self.health = Health.DEAD
