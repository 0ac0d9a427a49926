"""Holds the whole state of one Raft member (Figure 3.1), its outgoing messages, and its changes of role."""

from bot.basics.vocabulary import Index, Term
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Entry, EntryContent, HardState, Position, RaftSnapshot
from bot.consensus.raft.log import RaftLog
from bot.consensus.raft.membership import Configuration
from bot.consensus.raft.messages import DurableResponse, RaftMessage
from bot.consensus.raft.options import Options
from bot.consensus.raft.pending_reads import PendingReads
from bot.consensus.raft.progress import FollowerProgress, reconcile_progress
from bot.consensus.raft.ready import ProposalsDropped, ReadReady
from bot.consensus.raft.roles import RaftRole, RoleChangeReason, get_next_role
from bot.consensus.raft.sessions import SessionTable
from bot.consensus.raft.storage import RaftStorage


class RaftMember:
    """The protocol state of one member of a Raft group.

    The comments give the invariant of each field, and ``invariants.py`` asserts them.
    """

    def __init__(self, me: NodeId, storage: RaftStorage, options: Options, seed: int) -> None:
        hard_state, snapshot = storage.read_hard_state(), storage.read_snapshot()
        self.me = me
        self.options = options
        self.term: Term = hard_state.term  # never decreases; ≥ the term of every entry
        self.vote: NodeId | None = hard_state.vote  # changes at most once within a term
        self.log = RaftLog(storage, max(hard_state.commit, snapshot.last.index))
        self.role = RaftRole.FOLLOWER
        self.leader: NodeId | None = None  # role is LEADER ⇔ leader = me
        self.configuration: Configuration = snapshot.configuration  # as of log.applied
        self.progress: dict[NodeId, FollowerProgress] = {}  # of exactly the configuration's members
        self.votes: dict[NodeId, bool] = {}  # the first answer of each voter in this election
        self.successor: NodeId | None = None  # set ⇒ leader, and no proposal is accepted
        self.last_membership_change = Index(0)  # at most one membership change is beyond log.applied
        self.uncommitted_bytes = 0  # bytes appended by this leader and not yet applied
        self.reads = PendingReads()
        self.sessions = SessionTable(snapshot.sessions, self.log.read_entries(self.log.applied, 2**62))
        self.election_elapsed = 0  # ticks since the last message of the leader, or the last election
        self.heartbeat_elapsed = 0  # ticks since this leader's last heartbeat
        # The ticks of silence that start an election: election_ticks ≤ it < 2 · election_ticks.
        self.election_timeout = 0
        self.clock = 0  # the driver's clock, stored with entries; the protocol never reads it
        self.early_messages: list[RaftMessage] = []
        self.late_messages: list[RaftMessage] = []  # sent once the disk is done; includes messages to itself
        self.responses: list[ReadReady | ProposalsDropped] = []
        self._random_state = seed
        self.adopt_configuration(self.configuration)
        self.reset_for_term(self.term)

    @property
    def hard_state(self) -> HardState:
        return HardState(self.term, self.vote, self.log.committed)

    @property
    def is_promotable(self) -> bool:
        """Whether this member may become the leader.

        It is False for a learner, for a node that is not a member, and for a member that waits for a
        snapshot.
        """
        own_progress = self.progress.get(self.me)
        return own_progress is not None and not own_progress.learner and self.log.pending_snapshot is None

    @property
    def is_in_leader_lease(self) -> bool:
        """Whether a majority may still follow the current leader, so that candidates are ignored (§4.2.3, §6.4.1)."""
        heard_recently = self.leader is not None and self.election_elapsed < self.options.election_ticks
        return self.options.check_quorum and heard_recently

    def send(self, message: RaftMessage) -> None:
        """Queue ``message``. If it promises something, it is sent only after the next write is on disk."""
        (self.late_messages if isinstance(message, DurableResponse) else self.early_messages).append(message)

    def drop_proposals(self, contents: tuple[EntryContent, ...], reason: str) -> None:
        """Tell the caller that ``contents`` did not reach the log."""
        self.responses.append(ProposalsDropped(contents, reason))

    def change_role(self, reason: RoleChangeReason) -> None:
        """Take the role that follows for ``reason``. Raises ``BrokenInvariant`` if there is no such transition."""
        self.role = get_next_role(self.role, reason)

    def become_follower(self, reason: RoleChangeReason, term: Term, leader: NodeId | None) -> None:
        self.change_role(reason)
        self.reset_for_term(term)
        self.leader = leader

    def reset_for_term(self, term: Term) -> None:
        """Enter ``term``, which may be the current one, and reset everything that belongs to one role or term."""
        if term != self.term:
            self.term, self.vote = term, None
        self.leader = self.successor = None
        self.election_elapsed = self.heartbeat_elapsed = 0
        self.election_timeout = self.options.election_ticks + self._draw_random_below(self.options.election_ticks)
        self.votes, self.last_membership_change, self.uncommitted_bytes = {}, Index(0), 0
        self.reads = PendingReads()
        next_index = Index(self.log.last_index + 1)
        for node, old_progress in self.progress.items():
            new_progress = FollowerProgress(next_index, self.options.window, learner=old_progress.learner)
            new_progress.active = False
            self.progress[node] = new_progress
        if self.me in self.progress:
            self.progress[self.me].match = self.log.durable_index

    def adopt_configuration(self, configuration: Configuration) -> None:
        self.configuration = configuration
        self.progress = reconcile_progress(self.progress, configuration, self.log.last_index, self.options.window)

    def append_entries(self, entries: tuple[Entry, ...]) -> None:
        """Append ``entries`` to the log, and update the record of known proposals."""
        self.sessions.forget_truncated(self.log.append(entries))
        self.sessions.record_appended(entries)

    def restore_snapshot(self, snapshot: RaftSnapshot) -> None:
        self.log.restore(snapshot)
        self.sessions = SessionTable(snapshot.sessions, ())
        self.adopt_configuration(snapshot.configuration)

    def get_position(self, index: Index) -> Position:
        return Position(index, self.log.require_term(index))

    def _draw_random_below(self, limit: int) -> int:
        """Return a pseudo-random number from 0 to ``limit`` - 1.

        It uses Splitmix64 (Steele, Lea, Flood 2014), so the same seed gives the same numbers on every
        machine.
        """
        self._random_state = (self._random_state + 0x9E3779B97F4A7C15) % 2**64
        mixed = (self._random_state ^ self._random_state >> 30) * 0xBF58476D1CE4E5B9 % 2**64
        mixed = (mixed ^ mixed >> 27) * 0x94D049BB133111EB % 2**64
        return (mixed ^ mixed >> 31) % limit
