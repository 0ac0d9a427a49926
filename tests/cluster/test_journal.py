"""Tests that the Raft journal's cache matches the history on disk."""

import pytest

from bot.basics.vocabulary import Index, Term
from bot.cluster.frame import encode_proposal
from bot.cluster.raft.journal import RaftJournal
from bot.consensus.quorum import JointMajority, MajorityQuorum, NodeId
from bot.consensus.raft.entry import Command, CommandId, Entry
from bot.consensus.raft.membership import Configuration
from bot.consensus.raft.ready import PersistRequest
from bot.log.history import ENTRIES_PER_PAGE, LogSlot
from bot.log.memory import MemoryHistory
from bot.record.entry import Proposal

pytestmark = pytest.mark.slow

ME = NodeId(1)
FOUNDERS = Configuration(JointMajority(MajorityQuorum(frozenset({ME}))))
LONG = ENTRIES_PER_PAGE * 2


class PageCountingMemory(MemoryHistory):
    pages = 0

    def slots(self, after: Index, limit: int = ENTRIES_PER_PAGE) -> tuple[LogSlot, ...]:
        self.pages += limit == ENTRIES_PER_PAGE
        return super().slots(after, limit)


def entry(index: int, term: int) -> Entry:
    data = encode_proposal(Proposal("proposal", f"{index} of {term}", b""))
    return Entry(Index(index), Term(term), Command(CommandId(ME, 1, index), 1, data))


def test_restarted_journal_loads_each_page_once_when_entries_are_read_singly() -> None:
    history = PageCountingMemory()
    entries = tuple(entry(index, 1) for index in range(1, LONG + 1))
    RaftJournal(history, FOUNDERS).write(PersistRequest(entries=entries))
    again = RaftJournal(history, FOUNDERS)
    found = [again.read_entries(Index(at), Index(LONG), 1) for at in range(LONG)]

    assert [read_entry for run in found for read_entry in run] == list(entries)
    assert history.pages == LONG // ENTRIES_PER_PAGE


def test_journal_does_not_return_truncated_entries_from_its_cache() -> None:
    history = MemoryHistory()
    RaftJournal(history, FOUNDERS).write(PersistRequest(entries=tuple(entry(i, 1) for i in range(1, 6))))
    journal = RaftJournal(history, FOUNDERS)
    journal.read_entries(Index(0), Index(5), 1)
    journal.write(PersistRequest(entries=(entry(3, 2),)))

    assert journal.read_entries(Index(0), Index(3), 2**20) == (entry(1, 1), entry(2, 1), entry(3, 2))
    assert [journal.find_term(Index(at)) for at in range(5)] == [0, 1, 1, 2, None]
