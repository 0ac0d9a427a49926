"""Drives one member of a Raft group, without clock or network: keeps track of the calls that wait for an answer.

It does no IO, so the simulation runs the same code. The caller carries out each :class:`Turn` (send, write, then call
:meth:`Driver.written`), one at a time. No call is answered before the disk has the entry, and each gets an answer.
"""

from collections.abc import Sequence

from bot.cluster.frame import to_bytes
from bot.consensus.quorum import NodeId
from bot.consensus.raft.automaton import Role
from bot.consensus.raft.entry import Command, CommandId, Entry
from bot.consensus.raft.messages import Peer, ReadId
from bot.consensus.raft.node import Node
from bot.consensus.raft.ready import Dropped, Persist, ReadReady, Ready
from bot.errors import Outage
from bot.frozen import dataclass, field
from bot.log.admission import find_required_term
from bot.log.outcome import NoLeader, OutcomeUnknown, Refused
from bot.log.port import Receipt
from bot.record.entry import CommittedEntry, Proposal
from bot.vocabulary import Index, Instant, Term

Ticket = int
"""Identifies one call that waits; the driver never uses a number twice."""


@dataclass(frozen=True, slots=True)
class RetryTicks:
    """In ticks. An unanswered proposal is sent again every ``again`` ticks and given up after ``give_up``."""

    again: int = 50
    give_up: int = 200


@dataclass(frozen=True, slots=True)
class Answer:
    """The result of one call: its receipts in order, the index that a barrier covers, or an error."""

    ticket: Ticket
    receipts: tuple[Receipt, ...] = ()
    index: Index | None = None
    error: Outage | None = None


@dataclass(frozen=True, slots=True)
class Turn:
    """Send ``early`` at once, make ``write`` durable, then call :meth:`Driver.written`."""

    early: tuple[Peer, ...]
    write: Persist


@dataclass(frozen=True, slots=True)
class Settled:
    """To do after the write: send ``late``, pass ``run`` to those who follow the log, and deliver ``answers``."""

    late: tuple[Peer, ...]
    run: tuple[CommittedEntry, ...]
    answers: tuple[Answer, ...]


@dataclass(slots=True)
class _Append:
    """One batch that waits. ``tried``: some of it may already be on its way into the log."""

    commands: dict[int, Command]
    size: int
    term: Term | None
    placed: dict[int, Receipt] = field(default_factory=dict)
    tried: bool = False
    since: int = 0
    again_at: int = 0


@dataclass(slots=True)
class _Barrier:
    read: ReadId
    index: Index | None = None
    since: int = 0
    again_at: int = 0


class Driver:
    """``incarnation`` is the number of this start, as returned by :meth:`Journal.start`."""

    def __init__(self, node: Node, incarnation: int, retry: RetryTicks = RetryTicks()) -> None:
        self.node = node
        self._incarnation = incarnation
        self._retry = retry
        self._appends: dict[Ticket, _Append] = {}
        self._barriers: dict[Ticket, _Barrier] = {}
        self._waits: dict[CommandId, Ticket] = {}
        self._unsent: dict[Ticket, None] = {}  # sent with the next turn
        self._leadership: tuple[NodeId | None, Term] = (None, Term(0))
        self._ticket = 0
        self._number = 0
        self._now = 0
        self._doing: Ready | None = None
        self._answers: list[Answer] = []

    @property
    def waiting(self) -> int:
        return len(self._waits)

    @property
    def leads(self) -> bool:
        return self.node.member.role is Role.LEADER

    @property
    def applied(self) -> Index:
        return self.node.member.log.applied

    def append(self, batch: Sequence[Proposal], now: Instant) -> Ticket:
        """Propose ``batch``, in order. The :class:`Answer` has the returned ticket. Raises ``Refused``."""
        member = self.node.member
        encoded = list(map(to_bytes, batch))
        size, limit = sum(map(len, encoded)), member.options.entry_size
        if size > limit:
            raise Refused(f"a batch has {size} bytes with its texts, {limit} at most in a group")
        ticket = self._next_ticket()
        first, self._number = self._number + 1, self._number + len(batch)
        oldest = next(iter(self._waits), None)  # a dict keeps the order of insertion
        settled = first if oldest is None else oldest.number
        commands = {}
        for number, data in enumerate(encoded, first):
            command_id = CommandId(member.me, self._incarnation, number)
            commands[number] = Command(command_id, settled, data)
            self._waits[command_id] = ticket
        self._appends[ticket] = _Append(commands, size, find_required_term(batch), since=self._now)
        self._unsent[ticket], member.clock = None, now
        return ticket

    def barrier(self, now: Instant) -> Ticket:
        """Ask for an index that covers every append answered on any member before. The result is an :class:`Answer`."""
        ticket = self._next_ticket()
        self._number += 1
        read = ReadId(self.node.member.me, self._incarnation, self._number)
        self._barriers[ticket] = _Barrier(read, since=self._now)
        self._unsent[ticket], self.node.member.clock = None, now
        return ticket

    def seek_lead(self, now: Instant) -> None:
        """Ask the leader to hand over; if there is none, start an election."""
        member = self.node.member
        member.clock = now
        if member.leader is None:
            self.node.campaign()
        elif member.leader != member.me:
            self.node.transfer(member.me)
        self._collect()

    def hear(self, message: Peer, now: Instant) -> None:
        self.node.member.clock = now
        self.node.step(message)
        self._collect()

    def lost(self, peer: NodeId) -> None:
        """The connection to ``peer`` broke: messages may be lost, and if ``peer`` leads, it may have crashed."""
        if self.node.member.leader == peer:
            self.node.forget_leader()
            self._leadership = (None, Term(0))
        else:
            self.node.unreachable(peer)

    def tick(self, now: Instant, passed: int = 1) -> None:
        """One tick for elections and heartbeats. Waiting calls are ``passed`` ticks older: retry, or give up."""
        self._now += passed
        self.node.member.clock = now
        self.node.tick()
        self.node.remind_successor()
        for ticket, append in list(self._appends.items()):
            if self._now - append.since >= self._retry.give_up:
                self._give_up(ticket, append)
            elif self._now >= append.again_at:
                self._unsent[ticket] = None
        for ticket, barrier in list(self._barriers.items()):
            if self._now - barrier.since >= self._retry.give_up:
                del self._barriers[ticket]
                refusal = NoLeader("no majority confirms who leads; ask again")
                self._answers.append(Answer(ticket, error=refusal))
            elif self._now >= barrier.again_at:
                self._unsent[ticket] = None
        self._collect()

    def turn(self) -> Turn | None:
        """What to do next; None if there is nothing to do, or the last turn is not finished."""
        if self._doing is not None:
            return None
        self._send()
        if not (self._answers or self.node.has_ready):
            return None
        self._doing = ready = self.node.ready()
        return Turn(ready.early, ready.persist)

    def written(self, committed: tuple[CommittedEntry, ...]) -> Settled:
        """The write of the last turn is on disk, and committed ``committed``."""
        ready, self._doing = self._doing, None
        assert ready is not None
        self.node.advance()
        for entry in ready.apply if self._waits else ():
            self._place(entry)
        for response in ready.respond:
            self._hear_response(response)
        self._pass_barriers()
        answers, self._answers = tuple(self._answers), []
        return Settled(ready.late, committed, answers)

    def _send(self) -> None:
        """Propose what is due, in as few messages as possible. A new leader gets everything that waits."""
        member = self.node.member
        due, self._unsent = self._unsent, {}
        before, self._leadership = self._leadership, (member.leader, member.term)
        if member.leader is None:
            return
        together: list[_Append] = []
        size = 0
        for ticket in due if before == self._leadership else [*self._appends, *self._barriers]:
            if append := self._appends.get(ticket):
                if append.term is not None and append.term != member.term:
                    continue  # it may be in the log already; else it is given up in time
                if together and size + append.size > member.options.message_size:
                    self._try(together)
                    together, size = [], 0
                together.append(append)
                size += append.size
            elif (barrier := self._barriers.get(ticket)) and barrier.index is None:
                barrier.again_at = self._now + self._retry.again
                self.node.read_index(barrier.read)
                self._collect()
        if together:
            self._try(together)

    def _try(self, appends: list[_Append]) -> None:
        self._collect()
        missing = [c for one in appends for n, c in one.commands.items() if n not in one.placed]
        self.node.propose(*missing)
        dropped = any(isinstance(one, Dropped) for one in self.node.member.responses)
        for append in appends:
            append.tried = append.tried or not dropped
            append.again_at = self._now + (1 if dropped else self._retry.again)
        self._collect()

    def _collect(self) -> None:
        """Take the node's responses to this member itself. They do not need the disk."""
        responses, self.node.member.responses = self.node.member.responses, []
        for response in responses:
            self._hear_response(response)
        if responses:
            self._pass_barriers()

    def _hear_response(self, response: ReadReady | Dropped) -> None:
        match response:
            case ReadReady(read, index):
                for barrier in self._barriers.values():
                    if barrier.read == read and barrier.index is None:
                        barrier.index = index
            case Dropped():
                pass  # it is tried again after some ticks

    def _place(self, entry: Entry) -> None:
        if not isinstance(entry.content, Command):
            return
        ticket = self._waits.pop(entry.content.id, None)
        if ticket is None:
            return
        append = self._appends[ticket]
        append.placed[entry.content.id.number] = Receipt(entry.index, entry.term)
        if len(append.placed) == len(append.commands):
            del self._appends[ticket]
            receipts = tuple(map(append.placed.__getitem__, append.commands))
            self._answers.append(Answer(ticket, receipts))

    def _pass_barriers(self) -> None:
        for ticket, barrier in list(self._barriers.items()):
            if barrier.index is not None and barrier.index <= self.applied:
                del self._barriers[ticket]
                self._answers.append(Answer(ticket, index=barrier.index))

    def _give_up(self, ticket: Ticket, append: _Append) -> None:
        del self._appends[ticket]
        for command in append.commands.values():
            self._waits.pop(command.id, None)
        error: Outage = NoLeader("no leader has taken it; ask again")
        if append.tried:
            error = OutcomeUnknown("no majority has answered in time: look before asking again")
        self._answers.append(Answer(ticket, error=error))

    def _next_ticket(self) -> Ticket:
        self._ticket += 1
        return self._ticket
