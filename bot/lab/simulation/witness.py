"""Records what was asked, answered and applied, for the checks at the end."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from copy import replace

from bot.basics.vocabulary import Index, Term
from bot.cluster.raft.driver import CallResult
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import CommandId
from bot.lab.simulation.history import Append, Applied, Barrier, Call, History, Slot
from bot.log.history import LogSlot as Written
from bot.record.entry import CommittedEntry

KIND = "proposal"
"""The kind of entries that the simulation itself proposes; the key names the proposal."""

Answered = Callable[[CallResult | None], None]
"""Called at the end of a request; with None if the process died without an answer."""


class Registers:
    """The smallest state machine above the log, to check reads with.

    Each register holds the last proposal that was written to it.
    """

    def __init__(self) -> None:
        self.values: dict[str, str] = {}

    def applied(self, run: Sequence[CommittedEntry]) -> None:
        for committed in run:
            if committed.entry.kind == KIND:
                register, _, _ = committed.entry.key.partition("/")
                self.values[register] = committed.entry.key


Operation = str | None
"""On a register: what is written, or None to read."""


class Witness:
    def __init__(self) -> None:
        self.appends: list[Append] = []
        self.barriers: list[Barrier] = []
        self._called: list[Call[Operation, Operation]] = []
        self._written: dict[tuple[str, Index, Term], int] = {}  # when it was first in a log there
        self._applied: dict[str, tuple[Index, Term, int]] = {}  # when first applied, in order
        self._runs: list[tuple[NodeId, Index, list[Slot]]] = []

    def begins(self, replica: NodeId, after: Index) -> list[Slot]:
        """A process of ``replica`` starts. What it applies is added to the returned list."""
        slots: list[Slot] = []
        self._runs.append((replica, after, slots))
        return slots

    def called(self, call: Call[Operation, Operation]) -> None:
        self._called.append(call)

    def wrote(self, slots: Iterable[Written], moment: int) -> None:
        """A member has ``slots`` in its log. Only the first time counts."""
        for slot in slots:
            if slot.kind == KIND:
                self._written.setdefault((slot.key, slot.index, slot.term), moment)

    def applied(self, run: Iterable[CommittedEntry], moment: int) -> None:
        """A member applies ``run``. Only the first time counts."""
        for committed in run:
            if committed.entry.kind == KIND:
                entry = committed.entry
                self._applied.setdefault(entry.key, (entry.index, entry.term, moment))

    def calls(self) -> Iterator[Call[Operation, Operation]]:
        """All reads, then the writes that were applied, in that order.

        A write took effect between its first appearance in a log and its first application. What is applied is
        committed, so all later reads must see it. Without this limit, a write without an answer could take effect at
        any later time.
        """
        yield from (call for call in self._called if call.op is None)
        writes = {call.op: call for call in self._called if call.op is not None}
        for key, (index, term, moment) in self._applied.items():
            if key in writes:
                call = writes[key]
                begun = max(call.invoked, self._written.get((key, index, term), 0))
                yield replace(call, invoked=begun, returned=moment)

    def history(self) -> History:
        runs = (Applied(replica, after, tuple(slots)) for replica, after, slots in self._runs)
        return History(tuple(self.appends), tuple(self.barriers), tuple(runs))


def slot_of(committed: CommittedEntry) -> Slot:
    entry = committed.entry
    command = command_of(entry.key) if entry.kind == KIND else None
    return Slot(entry.index, entry.term, command)


def key_of(register: int, number: int) -> str:
    return f"{register}/{number}"


def command_of(key: str) -> CommandId:
    """The name by which the checks know the proposal of ``key``; members use another one."""
    register, _, number = key.partition("/")
    return CommandId(NodeId(int(register)), 0, int(number))
