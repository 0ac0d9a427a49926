"""What members tell each other of themselves, a few times a second."""

from hashlib import sha256

from bot.config.policy import compute_policy_hash
from bot.config.settings import Settings
from bot.frozen import dataclass
from bot.messaging.peers import MemberIdentity, Peers
from bot.record import codec
from bot.record.group import ReleaseVersion
from bot.vocabulary import Index, ReplicaId

TOPIC = "report"
STALE = 15
"""Rounds without a report after which a member counts as down."""


@dataclass(frozen=True, slots=True)
class Setup:
    """Hashes of settings that all members should share. ``secrets``: of the App's id with each webhook secret."""

    policy: str = ""
    secrets: frozenset[str] = frozenset()

    @classmethod
    def of(cls, settings: Settings) -> "Setup":
        secrets = (codec.dump((settings.app_id, one)) for one in settings.webhook_secrets)
        policy = compute_policy_hash(settings.policy) if settings.policy else ""
        return cls(policy, frozenset(sha256(one).hexdigest() for one in secrets))


@dataclass(frozen=True, slots=True)
class Report:
    """``starting``, ``able``: see ``Member``. ``digests``: the hashes of its state at the last checkpoints.

    With PBFT, ``trouble``: why it cannot check requests. ``refused``: for members by id, how many of their requests it
    has refused, and why the last one.
    """

    release: str
    version: ReleaseVersion
    applied: Index
    starting: bool
    able: bool
    digests: tuple[tuple[Index, str], ...]
    setup: Setup
    trouble: str = ""
    refused: tuple[tuple[int, int, str], ...] = ()

    def agrees(self, other: "Report") -> bool | None:
        """Whether both had the same state at their last common checkpoint. ``None``: it cannot be compared."""
        mine, theirs = dict(self.digests), dict(other.digests)
        common = mine.keys() & theirs.keys()
        if not common or self.version.fold != other.version.fold:
            return None
        return mine[max(common)] == theirs[max(common)]


class Reports:
    """``current``: of the members that are up, this one included."""

    def __init__(self, peers: Peers) -> None:
        self.current: dict[ReplicaId, Report] = {}
        self._peers = peers
        self._heard: dict[ReplicaId, int] = {}
        self._round = 0
        peers.register_message_handler(TOPIC, self._hear)
        peers.on_member_lost(self._forget)

    def exchange(self, own: Report) -> None:
        """Call it once in each round."""
        self._round += 1
        self.current[self._peers.me.replica] = own
        body = codec.dump(own)
        for peer in self._peers.connected:
            self._peers.send_message(peer.replica, TOPIC, body)
        for replica, heard in [*self._heard.items()]:
            if self._round - heard > STALE:
                self._forget(replica)

    def _hear(self, peer: MemberIdentity, body: bytes) -> None:
        self.current[peer.replica] = codec.load(Report, body)
        self._heard[peer.replica] = self._round

    def _forget(self, replica: ReplicaId) -> None:
        self.current.pop(replica, None)
        self._heard.pop(replica, None)
