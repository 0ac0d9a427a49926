"""The status reports that members send each other a few times a second."""

from hashlib import sha256

from bot.basics.record import Record
from bot.basics.vocabulary import Index, ReplicaId
from bot.config.policy import compute_policy_hash
from bot.config.settings import Settings
from bot.messaging.peers import MemberIdentity, Peers
from bot.record import codec

REPORT_TOPIC = "report"
MAX_TICKS_WITHOUT_REPORT = 15
"""A member counts as down after more ticks than this without a report."""


class SettingsHashes(Record):
    """Hashes of the settings that all members should share."""

    policy: str = ""
    """The hash of the policy. It is empty if the member was started without one."""
    secrets: frozenset[str] = frozenset()
    """For each webhook secret, the hash of the App's id together with that secret."""

    @classmethod
    def from_settings(cls, settings: Settings) -> SettingsHashes:
        secrets = (codec.encode_document((settings.app_id, secret)) for secret in settings.webhook_secrets)
        policy = compute_policy_hash(settings.policy) if settings.policy else ""
        return cls(policy, frozenset(sha256(encoded).hexdigest() for encoded in secrets))


class Report(Record):
    """What a member tells the others about its own condition in each tick."""

    applied: Index
    starting: bool
    """Whether the member has yet to catch up with the group after its start."""
    able: bool
    """Whether the member would act if it led."""
    digests: tuple[tuple[Index, str], ...]
    """The hashes of the member's state at the last checkpoints, each with its log index."""
    setup: SettingsHashes
    trouble: str = ""
    """With PBFT, the reason why the member cannot check requests."""
    refused: tuple[tuple[int, int, str], ...] = ()
    """With PBFT, rows of a member's id, how many of its requests this member refused, and the last reason."""

    def has_same_state(self, other: Report) -> bool | None:
        """Return whether both members had the same state at their last common checkpoint.

        Returns None if the states cannot be compared.
        """
        own_digests, other_digests = dict(self.digests), dict(other.digests)
        common_indexes = own_digests.keys() & other_digests.keys()
        if not common_indexes:
            return None
        return own_digests[max(common_indexes)] == other_digests[max(common_indexes)]


class ReportExchange:
    """Sends this member's report to the others, and keeps the newest report of each member."""

    def __init__(self, peers: Peers) -> None:
        self.current: dict[ReplicaId, Report] = {}
        """The newest report of each member that is up, including this one."""
        self._peers = peers
        self._last_report_tick: dict[ReplicaId, int] = {}
        self._tick_count = 0
        peers.register_message_handler(REPORT_TOPIC, self._receive_report)
        peers.on_member_lost(self._forget_report)

    def exchange(self, own_report: Report) -> None:
        """Send ``own_report`` to all connected members, and forget stale reports. Call it once in each tick."""
        self._tick_count += 1
        self.current[self._peers.me.replica] = own_report
        body = codec.encode_document(own_report)
        for peer in self._peers.connected:
            self._peers.send_message(peer.replica, REPORT_TOPIC, body)
        for replica, last_tick in [*self._last_report_tick.items()]:
            if self._tick_count - last_tick > MAX_TICKS_WITHOUT_REPORT:
                self._forget_report(replica)

    def _receive_report(self, peer: MemberIdentity, body: bytes) -> None:
        self.current[peer.replica] = codec.decode_document(Report, body)
        self._last_report_tick[peer.replica] = self._tick_count

    def _forget_report(self, replica: ReplicaId) -> None:
        self.current.pop(replica, None)
        self._last_report_tick.pop(replica, None)
