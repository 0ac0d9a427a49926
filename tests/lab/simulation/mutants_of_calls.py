"""Bugs in how reads and proposals are answered."""

from typing import Any

from bot.basics.vocabulary import Instant, Term
from bot.cluster.raft.driver import CallResult, RaftDriver
from bot.cluster.raft.journal import RaftJournal
from bot.consensus.quorum import NodeId
from bot.consensus.raft import leading, reading
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.messages import ReadIndex
from bot.consensus.raft.sessions import SessionTable
from bot.log.port import Receipt
from tests.lab.simulation.mutants import Patch, Table, cut_off, planting, unsteady

CALLS: Table = {}
mutant = planting(CALLS)


@mutant("a leader that is cut off answers reads", range(9, 10), "linear log", tune=unsteady)
def _(patch: Patch) -> None:
    """It neither asks a majority nor steps down when it hears of none."""

    def asked(member: RaftMember, message: ReadIndex) -> None:
        reading._answer_read(member, message.source, message.read, member.log.committed)

    patch.setattr(reading, "handle_read_index", asked)
    patch.setattr(leading, "check_quorum", lambda member: None)


@mutant("a new leader answers reads before it knows what is committed", range(24, 25), "linear log", tune=cut_off)
def _(patch: Patch) -> None:
    patch.setattr(reading, "_has_committed_in_current_term", lambda member: True)


@mutant("a follower answers reads from what it knows", range(1, 5), "linear log")
def _(patch: Patch) -> None:
    def forward(member: RaftMember, message: ReadIndex) -> None:
        reading._answer_read(member, message.source, message.read, member.log.committed)

    patch.setattr(reading, "forward_read_index", forward)


@mutant("a read is answered before what it covers is applied", range(3, 6), "linear registers")
def _(patch: Patch) -> None:
    def pass_barriers(self: RaftDriver) -> None:
        for ticket, barrier in list(self._barriers.items()):
            if barrier.index is not None:
                del self._barriers[ticket]
                self._results.append(CallResult(ticket, index=barrier.index))

    patch.setattr(RaftDriver, "_complete_reached_barriers", pass_barriers)


@mutant("a proposal asked twice stands twice", range(1, 3), "linear log", "invariant of a member")
def _(patch: Patch) -> None:
    patch.setattr(leading, "_is_new_proposal", lambda member, proposal: True)


@mutant("proposals are forgotten when they are applied", range(1, 3), "linear log")
def _(patch: Patch) -> None:
    patch.setattr(SessionTable, "find_command", lambda self, command: self._tail.get(command))


@mutant("each start of a member is its first", range(2, 3), "linear log", "liveness")
def _(patch: Patch) -> None:
    def start(self: RaftJournal, me: NodeId, *, fresh: bool) -> int:
        before(self, me, fresh=fresh)
        return 1

    before = RaftJournal.record_start
    patch.setattr(RaftJournal, "record_start", start)


@mutant("an append is answered before it is agreed on", range(1, 3), "linear log")
def _(patch: Patch) -> None:
    def append(self: RaftDriver, batch: Any, now: Instant) -> int:
        ticket = before(self, batch, now)
        last = self.node.member.log.last_index
        receipts = tuple(Receipt(last, Term(0)) for _ in batch)
        self._appends.pop(ticket, None)
        self._tickets_by_command.clear()
        self._results.append(CallResult(ticket, receipts))
        return ticket

    before = RaftDriver.append
    patch.setattr(RaftDriver, "append", append)


@mutant("a proposal that nobody knows the end of is called refused", range(1, 3), "linear log")
def _(patch: Patch) -> None:
    def give_up(self: RaftDriver, ticket: int, append: Any) -> None:
        append.tried = False
        before(self, ticket, append)

    before = RaftDriver._give_up_append
    patch.setattr(RaftDriver, "_give_up_append", give_up)
