"""Tests that late, duplicate or reordered proposals are each applied once and stop no replica (Raft
dissertation, §6.3).
"""

import pytest

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Index, Term
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Command, CommandId, Entry, ProposerSession
from bot.consensus.raft.sessions import SessionTable, StaleCommand

pytestmark = pytest.mark.slow

ORIGIN = NodeId(7)


def entry(index: int, number: int, *, settled: int = 0, incarnation: int = 1) -> Entry:
    proposal = Command(CommandId(ORIGIN, incarnation, number), settled, b"")
    return Entry(Index(index), Term(1), proposal)


def place(sessions: SessionTable, number: int, incarnation: int = 1) -> Index | StaleCommand | None:
    return sessions.find_command(CommandId(ORIGIN, incarnation, number))


def apply_to_new_sessions(*entries: Entry) -> SessionTable:
    sessions = SessionTable({}, entries)
    for log_entry in entries:
        sessions.record_applied(log_entry)
    return sessions


def test_sessions_find_the_index_of_applied_and_unapplied_proposals() -> None:
    sessions = SessionTable({}, (entry(3, 1), entry(4, 2)))
    sessions.record_applied(entry(3, 1))

    assert (place(sessions, 1), place(sessions, 2), place(sessions, 3)) == (3, 4, None)


def test_proposal_truncated_from_the_log_can_be_proposed_again() -> None:
    sessions = SessionTable({}, (entry(3, 1),))
    sessions.forget_truncated((entry(3, 1),))

    assert place(sessions, 1) is None


def test_settled_proposals_are_pruned_from_the_session_and_reported_as_stale() -> None:
    sessions = apply_to_new_sessions(entry(3, 1), entry(4, 2), entry(5, 3, settled=2))

    assert (place(sessions, 1), place(sessions, 2), place(sessions, 3)) == (StaleCommand(), 4, 5)
    assert sessions.applied_sessions == {ORIGIN: ProposerSession(1, 2, {2: Index(4), 3: Index(5)})}


def test_late_proposal_does_not_lower_the_sessions_settled_watermark() -> None:
    """Proposal 4 was sent when only proposal 1 was settled, and proposal 5 overtook it."""
    sessions = apply_to_new_sessions(entry(3, 2), entry(4, 3), entry(5, 5, settled=4), entry(6, 4, settled=2))

    assert (place(sessions, 2), place(sessions, 3), place(sessions, 4)) == (StaleCommand(), StaleCommand(), 6)


def test_newer_incarnation_makes_proposals_of_the_older_incarnation_stale() -> None:
    sessions = apply_to_new_sessions(entry(3, 1), entry(4, 1, incarnation=2))

    assert (place(sessions, 9), place(sessions, 1, 2), place(sessions, 2, 2)) == (StaleCommand(), 4, None)


@pytest.mark.parametrize(
    "overtaking",
    [entry(3, 2, settled=2), entry(3, 1, incarnation=2)],
    ids=["its origin gave it up", "its origin started again"],
)
def test_proposal_made_stale_before_being_applied_leaves_the_session_unchanged(overtaking: Entry) -> None:
    """The leader admits the proposal while the entry that makes it stale is in the log, but not yet applied."""
    sessions = SessionTable({}, (overtaking,))
    assert place(sessions, 1) is None
    sessions.record_appended((entry(4, 1),))

    sessions.record_applied(overtaking)
    before = sessions.applied_sessions
    sessions.record_applied(entry(4, 1))

    assert place(sessions, 1) == StaleCommand()
    assert sessions.applied_sessions == before


def test_same_proposal_at_two_log_indexes_raises_broken_invariant() -> None:
    with pytest.raises(BrokenInvariant, match="stands at 3 and again at 4"):
        apply_to_new_sessions(entry(3, 1), entry(4, 1))


def test_session_snapshot_is_not_mutated_by_later_entries() -> None:
    sessions = apply_to_new_sessions(entry(3, 1))
    snapshot = sessions.applied_sessions
    sessions.record_applied(entry(4, 2))
    restored = SessionTable(snapshot, ())
    restored.record_applied(entry(4, 3))

    assert snapshot == {ORIGIN: ProposerSession(1, 0, {1: Index(3)})}
    assert (place(sessions, 2), place(sessions, 3)) == (4, None)
