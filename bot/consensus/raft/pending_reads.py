"""Tracks the linearizable reads that wait at a leader.

Such a read needs no log entry. Its answer is the leader's commit index, once a majority confirms that it
leads (§6.4).
"""

from dataclasses import dataclass, field

from bot.basics.vocabulary import Index
from bot.consensus.quorum import JointMajority, NodeId, VoteResult
from bot.consensus.raft.messages import ReadId


@dataclass(slots=True)
class PendingRead:
    """A read that waits for a majority to confirm the leader."""

    asker: NodeId
    read: ReadId
    index: Index
    """The commit index at the time when ``asker`` asked."""
    confirmed: dict[NodeId, bool] = field(default_factory=dict)
    """The members that have confirmed the leader since then."""


class PendingReads:
    """The reads that one leader has to answer, oldest first. A confirmation of one read is valid for all before it.

    The leader numbers the reads itself, since a ``ReadId`` may come twice and an old answer must not confirm
    the second.
    """

    def __init__(self) -> None:
        self.postponed: list[tuple[NodeId, ReadId]] = []  # asked before this term committed anything
        self._pending: dict[int, PendingRead] = {}
        self._last_number = 0

    @property
    def newest_number(self) -> int | None:
        """The number of the newest read that waits, or None if none does."""
        return next(reversed(self._pending), None)

    def add(self, asker: NodeId, read: ReadId, index: Index) -> int:
        """Add a read that waits for confirmation, and return its number."""
        self._last_number += 1
        self._pending[self._last_number] = PendingRead(asker, read, index)
        return self._last_number

    def confirm(self, read_number: int, voter: NodeId, voters: JointMajority) -> list[PendingRead]:
        """Record the confirmation of ``voter``. Remove and return the reads that can be answered now."""
        pending = self._pending.get(read_number)
        if pending is None:
            return []
        pending.confirmed[voter] = True
        if voters.tally_votes(pending.confirmed) is not VoteResult.WON:
            return []
        ready = []
        for number in list(self._pending):
            ready.append(self._pending.pop(number))
            if number == read_number:
                break
        return ready
