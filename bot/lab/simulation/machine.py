"""The smallest state machine above the log, to check reads with."""

from collections.abc import Callable, Sequence

from bot.cluster.raft.driver import Answer
from bot.record.entry import Committed

KIND = "proposal"
"""The kind of entries that the simulation itself proposes; the key names the proposal."""

Answered = Callable[[Answer | None], None]
"""Called at the end of a request; with None if the process died without an answer."""


class Registers:
    """Each register holds the last proposal that was written to it."""

    def __init__(self) -> None:
        self.values: dict[str, str] = {}

    def applied(self, run: Sequence[Committed]) -> None:
        for committed in run:
            if committed.entry.kind == KIND:
                register, _, _ = committed.entry.key.partition("/")
                self.values[register] = committed.entry.key
