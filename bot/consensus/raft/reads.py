"""Linearizable reads without a log entry: the leader's commit index, once a majority confirms that it leads (§6.4)."""

from dataclasses import dataclass, field

from bot.consensus.quorum import Joint, NodeId, Poll
from bot.consensus.raft.messages import ReadId
from bot.vocabulary import Index


@dataclass(slots=True)
class Pending:
    """``asker`` asked when ``index`` was committed; ``confirmed`` has the members that confirmed the leader since."""

    asker: NodeId
    read: ReadId
    index: Index
    confirmed: dict[NodeId, bool] = field(default_factory=dict)


class Reads:
    """The reads that one leader has to answer, oldest first. A confirmation of one is valid for all before it.

    The leader numbers them itself. A ``ReadId`` may come twice, and an old answer must not confirm the second.
    """

    def __init__(self) -> None:
        self.early: list[tuple[NodeId, ReadId]] = []  # asked before this term committed anything
        self._pending: dict[int, Pending] = {}
        self._last = 0

    @property
    def newest(self) -> int | None:
        return next(reversed(self._pending), None)

    def add(self, asker: NodeId, read: ReadId, index: Index) -> int:
        self._last += 1
        self._pending[self._last] = Pending(asker, read, index)
        return self._last

    def confirm(self, read: int, by: NodeId, voters: Joint) -> list[Pending]:
        """Return the reads that can be answered, and remove them."""
        asked = self._pending.get(read)
        if asked is None:
            return []
        asked.confirmed[by] = True
        if voters.poll(asked.confirmed) is not Poll.WON:
            return []
        ready = []
        for key in list(self._pending):
            ready.append(self._pending.pop(key))
            if key == read:
                break
        return ready
