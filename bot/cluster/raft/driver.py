"""Drives one member of a Raft group without a clock or network, and tracks the calls that wait for an answer.

The driver does no IO, so the simulation runs the same code. The caller carries out one :class:`Flush` at a
time: it sends, writes, and then calls :meth:`RaftDriver.finish_flush`. Every call gets an answer, but not
before the disk has the entry.
"""

from collections.abc import Sequence

from msgspec import Struct, field

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, Term
from bot.cluster.frame import encode_proposal
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Command, CommandId, Entry
from bot.consensus.raft.messages import RaftMessage, ReadId
from bot.consensus.raft.node import RaftNode
from bot.consensus.raft.ready import PersistRequest, ProposalsDropped, RaftReady, ReadReady
from bot.consensus.raft.roles import RaftRole
from bot.log.admission import find_required_term
from bot.log.errors import NoLeader, OutcomeUnknown, Refused
from bot.log.port import Receipt
from bot.record.entry import CommittedEntry, Proposal

CallTicket = int
"""Identifies one call that waits for an answer. The driver never uses a number twice."""


class RetryTicks(Record):
    """When an unanswered proposal is sent again, and when it is given up."""

    again: int = 50
    """The ticks between two tries."""
    give_up: int = 200
    """The ticks after which the call fails."""


class CallResult(Record):
    """The result of one call: the receipts of an append in order, the index that a barrier covers, or an error."""

    ticket: CallTicket
    receipts: tuple[Receipt, ...] = ()
    index: Index | None = None
    error: Outage | None = None


class Flush(Record):
    """The messages to send and the data to write in one flush of the driver.

    The caller sends ``early`` at once, makes ``write`` durable, and then calls
    :meth:`RaftDriver.finish_flush`.
    """

    early: tuple[RaftMessage, ...]
    write: PersistRequest


class FinishedFlush(Record):
    """What the caller must do after the write of a flush is on disk."""

    late: tuple[RaftMessage, ...]
    """The messages to send now."""
    run: tuple[CommittedEntry, ...]
    """The newly committed entries, to be passed to those who follow the log."""
    answers: tuple[CallResult, ...]
    """The results to deliver to the calls that wait."""


class _PendingAppend(Struct):
    """A batch of commands that waits to be committed."""

    commands: dict[int, Command]
    size: int
    term: Term | None
    placed: dict[int, Receipt] = field(default_factory=dict)
    """The receipts of the commands that are committed so far, by number."""
    tried: bool = False
    """Whether some of the batch may already be on its way into the log."""
    since: int = 0
    """The tick at which the call began."""
    again_at: int = 0
    """The tick at which the batch is proposed again."""


class _PendingBarrier(Struct):
    """A linearizable read that waits for its read index, and then for that index to be applied."""

    read: ReadId
    index: Index | None = None
    since: int = 0
    again_at: int = 0


class RaftDriver:
    """Proposes appends and reads to a ``RaftNode``, retries them, and matches their results to tickets.

    ``incarnation`` is the number of this start, as returned by :meth:`RaftJournal.record_start`.
    """

    def __init__(self, node: RaftNode, incarnation: int, retry: RetryTicks = RetryTicks()) -> None:
        self.node = node
        self._incarnation = incarnation
        self._retry = retry
        self._appends: dict[CallTicket, _PendingAppend] = {}
        self._barriers: dict[CallTicket, _PendingBarrier] = {}
        self._tickets_by_command: dict[CommandId, CallTicket] = {}
        self._unsent: dict[CallTicket, None] = {}  # sent with the next flush
        self._leadership: tuple[NodeId | None, Term] = (None, Term(0))
        self._last_ticket = 0
        self._last_request_number = 0
        self._current_tick = 0
        self._ready_in_progress: RaftReady | None = None
        self._results: list[CallResult] = []

    @property
    def pending_command_count(self) -> int:
        return len(self._tickets_by_command)

    @property
    def is_leader(self) -> bool:
        return self.node.member.role is RaftRole.LEADER

    @property
    def applied_index(self) -> Index:
        return self.node.member.log.applied

    def append(self, batch: Sequence[Proposal], now: Instant) -> CallTicket:
        """Propose the entries of ``batch`` in order, and return the ticket that the result will carry. Raises
        ``Refused``.
        """
        member = self.node.member
        encoded = list(map(encode_proposal, batch))
        size, limit = sum(map(len, encoded)), member.options.entry_size
        if size > limit:
            raise Refused(f"a batch has {size} bytes with its texts, {limit} at most in a group")
        ticket = self._allocate_ticket()
        first, self._last_request_number = (self._last_request_number + 1, self._last_request_number + len(batch))
        oldest = next(iter(self._tickets_by_command), None)  # a dict keeps the order of insertion
        settled = first if oldest is None else oldest.number
        commands = {}
        for number, data in enumerate(encoded, first):
            command_id = CommandId(member.me, self._incarnation, number)
            commands[number] = Command(command_id, settled, data)
            self._tickets_by_command[command_id] = ticket
        self._appends[ticket] = _PendingAppend(commands, size, find_required_term(batch), since=self._current_tick)
        self._unsent[ticket], member.clock = None, now
        return ticket

    def request_barrier(self, now: Instant) -> CallTicket:
        """Ask for an index that covers every append that any member has answered before.

        Returns the ticket that the result will carry.
        """
        ticket = self._allocate_ticket()
        self._last_request_number += 1
        read = ReadId(self.node.member.me, self._incarnation, self._last_request_number)
        self._barriers[ticket] = _PendingBarrier(read, since=self._current_tick)
        self._unsent[ticket], self.node.member.clock = None, now
        return ticket

    def seek_leadership(self, now: Instant) -> None:
        """Ask the leader to hand over to this member, or start an election if there is no leader."""
        member = self.node.member
        member.clock = now
        if member.leader is None:
            self.node.campaign()
        elif member.leader != member.me:
            self.node.transfer_leadership(member.me)
        self._drain_responses()

    def receive_message(self, message: RaftMessage, now: Instant) -> None:
        self.node.member.clock = now
        self.node.step(message)
        self._drain_responses()

    def on_peer_lost(self, peer: NodeId) -> None:
        """Handle a broken connection to ``peer``. Messages may be lost, and if ``peer`` leads, it may have crashed."""
        if self.node.member.leader == peer:
            self.node.forget_leader()
            self._leadership = (None, Term(0))
        else:
            self.node.report_unreachable(peer)

    def tick(self, now: Instant, elapsed_ticks: int = 1) -> None:
        """Advance the timers for elections and heartbeats by one tick, and retry or give up the calls that are due.

        The waiting calls become ``elapsed_ticks`` older.
        """
        self._current_tick += elapsed_ticks
        self.node.member.clock = now
        self.node.tick()
        self.node.remind_successor()
        for ticket, append in list(self._appends.items()):
            if self._current_tick - append.since >= self._retry.give_up:
                self._give_up_append(ticket, append)
            elif self._current_tick >= append.again_at:
                self._unsent[ticket] = None
        for ticket, barrier in list(self._barriers.items()):
            if self._current_tick - barrier.since >= self._retry.give_up:
                del self._barriers[ticket]
                refusal = NoLeader("no majority confirms who leads; ask again")
                self._results.append(CallResult(ticket, error=refusal))
            elif self._current_tick >= barrier.again_at:
                self._unsent[ticket] = None
        self._drain_responses()

    def begin_flush(self) -> Flush | None:
        """Return what to send and write next, or None if there is nothing to do or the last flush is not finished."""
        if self._ready_in_progress is not None:
            return None
        self._submit_due_calls()
        if not (self._results or self.node.has_ready):
            return None
        self._ready_in_progress = ready = self.node.take_ready()
        return Flush(ready.early, ready.persist)

    def finish_flush(self, committed: tuple[CommittedEntry, ...]) -> FinishedFlush:
        """Finish the last flush once its write is on disk, and return what the caller must do now.

        ``committed`` holds the entries that the write has committed.
        """
        ready, self._ready_in_progress = self._ready_in_progress, None
        assert ready is not None
        self.node.advance()
        for entry in ready.apply if self._tickets_by_command else ():
            self._record_receipt(entry)
        for response in ready.respond:
            self._record_read_index(response)
        self._complete_reached_barriers()
        answers, self._results = tuple(self._results), []
        return FinishedFlush(ready.late, committed, answers)

    def _submit_due_calls(self) -> None:
        """Propose the calls that are due, in as few messages as possible. A new leader gets every call that waits."""
        member = self.node.member
        due, self._unsent = self._unsent, {}
        previous_leadership, self._leadership = self._leadership, (member.leader, member.term)
        if member.leader is None:
            return
        bundle: list[_PendingAppend] = []
        size = 0
        for ticket in due if previous_leadership == self._leadership else [*self._appends, *self._barriers]:
            if append := self._appends.get(ticket):
                if append.term is not None and append.term != member.term:
                    continue  # it may be in the log already; else it is given up in time
                if bundle and size + append.size > member.options.message_size:
                    self._propose_appends(bundle)
                    bundle, size = [], 0
                bundle.append(append)
                size += append.size
            elif (barrier := self._barriers.get(ticket)) and barrier.index is None:
                barrier.again_at = self._current_tick + self._retry.again
                self.node.request_read_index(barrier.read)
                self._drain_responses()
        if bundle:
            self._propose_appends(bundle)

    def _propose_appends(self, appends: list[_PendingAppend]) -> None:
        """Propose the commands of ``appends`` that are not committed yet, and schedule the next try."""
        self._drain_responses()
        missing = [
            command
            for pending in appends
            for number, command in pending.commands.items()
            if number not in pending.placed
        ]
        self.node.propose(*missing)
        dropped = any(isinstance(response, ProposalsDropped) for response in self.node.member.responses)
        for append in appends:
            append.tried = append.tried or not dropped
            append.again_at = self._current_tick + (1 if dropped else self._retry.again)
        self._drain_responses()

    def _drain_responses(self) -> None:
        """Handle the responses that the node has for this member itself. They need not wait for the disk."""
        responses, self.node.member.responses = self.node.member.responses, []
        for response in responses:
            self._record_read_index(response)
        if responses:
            self._complete_reached_barriers()

    def _record_read_index(self, response: ReadReady | ProposalsDropped) -> None:
        """Give the index of a ``ReadReady`` to the read barriers that wait for it, and ignore dropped proposals."""
        match response:
            case ReadReady(read, index):
                for barrier in self._barriers.values():
                    if barrier.read == read and barrier.index is None:
                        barrier.index = index
            case ProposalsDropped():
                pass  # it is tried again after some ticks

    def _record_receipt(self, entry: Entry) -> None:
        """Record the receipt if ``entry`` is a command that a call waits for, and answer the call once it has
        them all.
        """
        if not isinstance(entry.content, Command):
            return
        ticket = self._tickets_by_command.pop(entry.content.id, None)
        if ticket is None:
            return
        append = self._appends[ticket]
        append.placed[entry.content.id.number] = Receipt(entry.index, entry.term)
        if len(append.placed) == len(append.commands):
            del self._appends[ticket]
            receipts = tuple(map(append.placed.__getitem__, append.commands))
            self._results.append(CallResult(ticket, receipts))

    def _complete_reached_barriers(self) -> None:
        """Answer each barrier whose read index has been applied."""
        for ticket, barrier in list(self._barriers.items()):
            if barrier.index is not None and barrier.index <= self.applied_index:
                del self._barriers[ticket]
                self._results.append(CallResult(ticket, index=barrier.index))

    def _give_up_append(self, ticket: CallTicket, append: _PendingAppend) -> None:
        del self._appends[ticket]
        for command in append.commands.values():
            self._tickets_by_command.pop(command.id, None)
        error: Outage = NoLeader("no leader has taken it; ask again")
        if append.tried:
            error = OutcomeUnknown("no majority has answered in time: look before asking again")
        self._results.append(CallResult(ticket, error=error))

    def _allocate_ticket(self) -> CallTicket:
        self._last_ticket += 1
        return self._last_ticket
