"""Tracks what a leader knows about one follower's log, and how much it may send ahead (§3.5, §10.2.1)."""

from collections import deque
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from bot.basics.vocabulary import Index
from bot.consensus.quorum import NodeId
from bot.consensus.raft.membership import Configuration


class ReplicationState(StrEnum):
    """How the leader currently sends entries to a follower."""

    PROBE = "StateProbe"
    """The leader sends one message at a time, until one matches."""
    REPLICATE = "StateReplicate"
    """Several messages may be in flight, up to a limit."""
    SNAPSHOT = "StateSnapshot"
    """The leader sends nothing until the follower has the snapshot."""


@dataclass(frozen=True, slots=True)
class InflightLimit:
    """How many messages and bytes may be in flight to one follower."""

    messages: int
    size: int


class Inflights:
    """The messages in flight to one follower, oldest first, each with its last index and its size."""

    def __init__(self, window: InflightLimit) -> None:
        self._window = window
        self._messages: deque[tuple[Index, int]] = deque()
        self._total_bytes = 0  # the bytes of all messages in flight

    def __len__(self) -> int:
        return len(self._messages)

    @property
    def is_full(self) -> bool:
        return len(self._messages) >= self._window.messages or self._total_bytes >= self._window.size

    def add(self, last: Index, size: int) -> None:
        self._messages.append((last, size))
        self._total_bytes += size

    def release_up_to(self, index: Index) -> None:
        """Remove the messages whose entries are acknowledged up to ``index``."""
        while self._messages and self._messages[0][0] <= index:
            self._total_bytes -= self._messages.popleft()[1]


class FollowerProgress:
    """How far one follower, or the leader itself, has replicated the leader's log.

    It always holds that match < next ≤ the leader's last index + 1.
    """

    def __init__(self, next_index: Index, window: InflightLimit, *, learner: bool) -> None:
        self.match = Index(0)  # known to be in the follower's log; never decreases within a term
        self.next = next_index  # the first entry not sent yet
        self.sent_commit = Index(0)  # highest commit index sent to it, or less
        self.state = ReplicationState.PROBE
        self.pending_snapshot = Index(0)  # above 0 only in the state SNAPSHOT
        self.paused_sending = False
        self.active = True  # has answered since the last check of the quorum
        self.learner = learner
        self._window = window
        self.inflights = Inflights(window)

    @property
    def is_paused(self) -> bool:
        return self.state is ReplicationState.SNAPSHOT or self.paused_sending

    def become_probe(self) -> None:
        """Switch to sending one message at a time, from after the last match or the pending snapshot."""
        next_index = Index(max(self.match, self.pending_snapshot) + 1)
        self._reset_state(ReplicationState.PROBE)
        self.next = next_index
        self.sent_commit = min(self.sent_commit, Index(next_index - 1))

    def become_replicate(self) -> None:
        """Switch to sending several messages ahead, from after the last match."""
        self._reset_state(ReplicationState.REPLICATE)
        self.next = Index(self.match + 1)

    def become_snapshot(self, index: Index) -> None:
        """Send nothing more until the follower has the snapshot that ends at ``index``."""
        self._reset_state(ReplicationState.SNAPSHOT)
        self.pending_snapshot, self.next, self.sent_commit = index, Index(index + 1), index

    def record_sent_entries(self, count: int, size: int) -> None:
        """Record that ``count`` entries with ``size`` bytes in all were sent, and pause if no more may follow."""
        if self.state is ReplicationState.REPLICATE:
            if count:
                self.next = Index(self.next + count)
                self.inflights.add(Index(self.next - 1), size)
            self.paused_sending = self.inflights.is_full
        elif count:
            self.paused_sending = True

    def can_advance_follower_commit(self, commit: Index) -> bool:
        """Return whether sending the commit index ``commit`` could raise the follower's commit index."""
        return commit > self.sent_commit and self.sent_commit < self.next - 1

    def record_acknowledgement(self, index: Index) -> bool:
        """Record that the follower has the log up to ``index``, and return whether that is more than was known."""
        if index <= self.match:
            return False
        self.match = index
        self.next = max(self.next, Index(index + 1))
        self.paused_sending = False
        return True

    def record_rejection(self, index: Index, hint: Index) -> bool:
        """Move ``next`` back, because the follower lacks the entry ``index``. ``hint`` is an index that may match.

        Returns False, and changes nothing, if the rejection answers an old message.
        """
        if self.state is ReplicationState.REPLICATE:
            if index <= self.match:
                return False
            self.next = Index(self.match + 1)
        else:
            if self.next - 1 != index:
                return False
            self.next = Index(max(min(index, hint + 1), self.match + 1))
            self.paused_sending = False
        self.sent_commit = min(self.sent_commit, Index(self.next - 1))
        return True

    def _reset_state(self, state: ReplicationState) -> None:
        self.state, self.pending_snapshot, self.paused_sending = state, Index(0), False
        self.inflights = Inflights(self._window)


def reconcile_progress(
    old_progress: Mapping[NodeId, FollowerProgress], configuration: Configuration, last: Index, window: InflightLimit
) -> dict[NodeId, FollowerProgress]:
    """Return the progress of exactly the members of ``configuration``.

    A known member keeps its progress. A new member gets one that is first sent the entry ``last``.
    """
    next_index = max(last, Index(1))
    new_progress = {
        node: old_progress.get(node) or FollowerProgress(next_index, window, learner=False)
        for node in sorted(configuration.members)
    }
    for node, progress in new_progress.items():
        progress.learner = node in configuration.learners
    return new_progress
