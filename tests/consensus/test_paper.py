"""Tests one example of each guarantee in Ongaro's Raft dissertation, "Consensus: Bridging Theory and
Practice" (2014).
"""

from copy import replace

import pytest

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Index, Term
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Entry, HardState, Opening, Position
from bot.consensus.raft.membership import Change, ChangeKind, JointTransition, MembershipChange
from bot.consensus.raft.messages import (
    AppendEntries,
    AppendEntriesResponse,
    Heartbeat,
    InstallSnapshot,
    RaftMessage,
    RequestVote,
    RequestVoteResponse,
    TimeoutNow,
)
from bot.consensus.raft.node import RaftNode
from bot.consensus.raft.options import Options
from bot.consensus.raft.ready import PersistRequest
from bot.consensus.raft.roles import RaftRole
from tests.consensus.cluster import INITIAL_POSITION, Cluster, make_configuration, make_draft, make_storage
from tests.consensus.memory_storage import MemoryStorage

pytestmark = pytest.mark.slow

THREE = make_configuration((1, 2, 3))
ONE, TWO, THIRD = NodeId(1), NodeId(2), NodeId(3)
LONG = 2 * Options().election_ticks
"""The number of ticks after which a member that hears from no leader has started an election."""


def flush_ready(node: RaftNode, disk: MemoryStorage) -> tuple[RaftMessage, ...]:
    """Persist the node's pending ``RaftReady`` to ``disk``, and return all messages that the node sends."""
    ready = node.take_ready()
    disk.write(ready.persist)
    node.advance()
    return (*ready.early, *ready.late)


def make_position(index: int, term: int) -> Position:
    return Position(Index(index), Term(term))


def make_vote_request(source: int, target: int, term: int, last: Position, *, pre: bool = False) -> RequestVote:
    return RequestVote(NodeId(source), NodeId(target), Term(term), last, pre)


def list_indexes_and_terms(node: RaftNode) -> list[tuple[int, int]]:
    log = node.member.log
    return [(entry.index, entry.term) for entry in log.read_entries(INITIAL_POSITION.index, 2**62)]


def make_membership_change(
    *wanted: tuple[ChangeKind, int], transition: JointTransition = JointTransition.AUTO
) -> MembershipChange:
    made = tuple(Change(kind, NodeId(node)) for kind, node in wanted)
    return MembershipChange(made, transition)


# Elections (§3.4, §3.6.1, §3.8)


def test_member_votes_once_per_term_even_across_a_restart() -> None:
    disk = make_storage(THREE)
    node = RaftNode(THIRD, disk)
    node.step(make_vote_request(1, 3, 5, INITIAL_POSITION))
    assert flush_ready(node, disk) == (RequestVoteResponse(THIRD, ONE, Term(5), granted=True, commit=INITIAL_POSITION),)

    node = RaftNode(THIRD, disk)
    for source, granted in ((2, False), (1, True)):
        node.step(make_vote_request(source, 3, 5, INITIAL_POSITION))
        told = RequestVoteResponse(THIRD, NodeId(source), Term(5), granted=granted, commit=INITIAL_POSITION)
        assert flush_ready(node, disk) == (told,)


def test_vote_is_sent_only_after_being_persisted() -> None:
    node = RaftNode(THIRD, make_storage(THREE))
    node.step(make_vote_request(1, 3, 5, INITIAL_POSITION))

    ready = node.take_ready()

    assert ready.early == ()
    assert ready.persist.hard == HardState(Term(5), ONE, INITIAL_POSITION.index)
    assert ready.persist.sync
    assert [type(message) for message in ready.late] == [RequestVoteResponse]


@pytest.mark.parametrize(
    ("last", "granted"),
    [
        (make_position(9, 1), False),
        (make_position(2, 2), False),
        (make_position(3, 2), True),
        (make_position(2, 3), True),
    ],
    ids=["longer, older term", "shorter", "the same", "shorter, newer term"],
)
def test_vote_is_granted_only_to_a_candidate_with_an_up_to_date_log(last: Position, granted: bool) -> None:
    disk = make_storage(THREE, terms=(2, 2))
    node = RaftNode(THIRD, disk)

    node.step(make_vote_request(1, 3, 5, last))

    (told,) = flush_ready(node, disk)
    assert isinstance(told, RequestVoteResponse)
    assert told.granted == granted


def test_heartbeat_from_a_second_leader_in_the_same_term_raises_broken_invariant() -> None:
    leader = Cluster(THREE).lead(1)
    term = leader.member.term

    with pytest.raises(BrokenInvariant, match="2 and 1 lead term"):
        leader.step(Heartbeat(TWO, ONE, term, Index(1)))


def test_pre_vote_keeps_a_partitioned_member_from_increasing_the_term() -> None:
    cluster = Cluster(THREE)
    term = cluster.lead(1).member.term
    cluster.isolate(3)
    cluster.tick(5 * LONG)
    assert cluster[3].member.role is RaftRole.PRE_CANDIDATE
    assert cluster[3].member.term == term

    cluster.isolate()
    cluster.tick(LONG)

    assert [node.member.term for node in cluster.nodes.values()] == [term] * 3
    assert cluster[1].member.role is RaftRole.LEADER
    assert cluster[3].member.leader == 1


def test_members_with_an_active_leader_ignore_vote_requests_from_an_outsider() -> None:
    cluster = Cluster(THREE)
    term = cluster.lead(1).member.term
    end = cluster[2].member.log.last_position

    for node in (1, 2):
        cluster[node].step(make_vote_request(9, node, term + 5, end))
    cluster.settle()

    assert [cluster[node].member.term for node in (1, 2)] == [term, term]
    assert cluster[1].member.role is RaftRole.LEADER


def test_leader_steps_down_without_contact_to_a_majority() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster.isolate(1)

    cluster.tick(LONG, 1)

    assert cluster[1].member.role is RaftRole.FOLLOWER
    cluster[1].propose(make_draft(1))
    cluster.settle()
    assert cluster.list_drop_reasons(1) == ["no leader is known"]


# The log (§3.5, §3.6)


def test_new_leader_commits_an_opening_entry_for_its_term() -> None:
    leader = Cluster(THREE).lead(2)

    (opening,) = leader.member.log.read_entries(INITIAL_POSITION.index, 2**62)

    assert opening == Entry(Index(2), leader.member.term, Opening(TWO))
    assert leader.member.log.committed == 2


def test_entries_of_earlier_terms_commit_only_with_an_entry_of_the_current_term() -> None:
    """Figure 3.7: an entry of term 2 on a majority can still be overwritten by the server of term 3."""
    five = make_configuration((1, 2, 3, 4, 5))
    disk = make_storage(five, terms=(2,))
    disk.write(PersistRequest(hard=HardState(Term(3), None, INITIAL_POSITION.index)))
    leader = RaftNode(ONE, disk)
    leader.campaign()
    for pre in (True, False):
        flush_ready(leader, disk)
        for voter in (2, 3):
            vote = RequestVoteResponse(NodeId(voter), ONE, Term(4), granted=True, pre=pre)
            leader.step(vote)
    flush_ready(leader, disk)
    assert list_indexes_and_terms(leader) == [(2, 2), (3, 4)]

    for follower in (2, 3):
        leader.step(AppendEntriesResponse(NodeId(follower), ONE, Term(4), Index(2)))
    assert leader.member.log.committed == INITIAL_POSITION.index

    for follower in (2, 3):
        leader.step(AppendEntriesResponse(NodeId(follower), ONE, Term(4), Index(3)))
    assert leader.member.log.committed == 3


def test_conflicting_log_suffix_of_an_old_leader_is_overwritten() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster.propose(1, make_draft(1))
    cluster.isolate(1)
    cluster.propose(1, make_draft(2), make_draft(3), make_draft(4))
    cluster.lead(2)
    cluster.propose(2, make_draft(1, origin=2))

    cluster.isolate()
    cluster.tick(LONG)

    assert (
        list_indexes_and_terms(cluster[1]) == list_indexes_and_terms(cluster[2]) == list_indexes_and_terms(cluster[3])
    )
    assert (
        cluster.list_applied_proposals(1)
        == cluster.list_applied_proposals(2)
        == [make_draft(1).id, make_draft(1, origin=2).id]
    )


def test_conflicting_log_suffix_is_overwritten_even_if_not_yet_persisted() -> None:
    disk = make_storage(THREE)
    node = RaftNode(THIRD, disk)
    old = tuple(Entry(Index(nth), Term(2), make_draft(nth)) for nth in (2, 3, 4))
    new = (Entry(Index(3), Term(3), make_draft(1, origin=2)),)
    node.step(AppendEntries(ONE, THIRD, Term(2), INITIAL_POSITION, old, INITIAL_POSITION.index))
    node.step(AppendEntries(TWO, THIRD, Term(3), make_position(2, 2), new, INITIAL_POSITION.index))

    flush_ready(node, disk)

    assert list_indexes_and_terms(node) == [(2, 2), (3, 3)]
    assert disk.read_entries(INITIAL_POSITION.index, Index(9), 2**62) == (old[0], *new)


def test_stale_short_append_does_not_truncate_matching_entries() -> None:
    disk = make_storage(THREE, terms=(1, 1, 1, 1))
    node = RaftNode(THIRD, disk)
    first = disk.read_entries(INITIAL_POSITION.index, Index(2), 2**62)

    node.step(AppendEntries(ONE, THIRD, Term(1), INITIAL_POSITION, first, INITIAL_POSITION.index))

    assert list_indexes_and_terms(node) == [(2, 1), (3, 1), (4, 1), (5, 1)]
    assert flush_ready(node, disk) == (AppendEntriesResponse(THIRD, ONE, Term(1), Index(2)),)


def test_follower_rejects_an_append_when_the_previous_entry_is_missing() -> None:
    disk = make_storage(THREE, terms=(1,))
    node = RaftNode(THIRD, disk)
    beyond = (Entry(Index(5), Term(1), make_draft(1)),)

    node.step(AppendEntries(ONE, THIRD, Term(1), make_position(4, 1), beyond, INITIAL_POSITION.index))

    assert list_indexes_and_terms(node) == [(2, 1)]
    assert flush_ready(node, disk) == (AppendEntriesResponse(THIRD, ONE, Term(1), Index(4), hint=make_position(2, 1)),)


def test_heartbeat_commit_index_is_capped_at_the_followers_match_index() -> None:
    """Beyond its match index, the follower may hold different entries."""
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster.isolate(3)
    cluster.propose(1, make_draft(1))
    assert cluster[1].member.log.committed == 3

    cluster[1].tick()

    beats = {
        message.target: message.commit
        for message in flush_ready(cluster[1], cluster.disks[ONE])
        if isinstance(message, Heartbeat)
    }
    assert beats == {TWO: 3, THIRD: 2}


def test_leader_counts_itself_toward_commit_only_after_persisting_the_entry() -> None:
    cluster = Cluster(make_configuration((1,)))
    leader = cluster.lead(1)
    leader.propose(make_draft(1))

    ready = leader.take_ready()
    assert [entry.index for entry in ready.persist.entries] == [3]
    assert leader.member.log.committed == 2

    cluster.disks[ONE].write(ready.persist)
    leader.advance()
    assert leader.member.log.committed == 3


def test_follower_majority_commits_an_entry_before_the_leader_has_persisted_it() -> None:
    """§10.2.1: a majority does not need the leader."""
    cluster = Cluster(THREE)
    leader = cluster.lead(1)
    leader.propose(make_draft(1))

    cluster.wire += leader.take_ready().early
    cluster.deliver()
    for node in (2, 3):
        cluster.process_ready(node)
    cluster.deliver()

    assert leader.member.log.durable_index == 2
    assert leader.member.log.committed == 3


# Reads (§6.4)


def test_a_read_is_answered_when_a_majority_has_confirmed_the_leader() -> None:
    cluster = Cluster(THREE)
    leader = cluster.lead(1)
    read = cluster.read(1)

    cluster.process_ready(1)
    assert cluster.list_read_indexes(read, 1) == []
    cluster.settle()

    assert cluster.list_read_indexes(read, 1) == [leader.member.log.committed]


def test_a_leader_that_was_replaced_answers_no_read() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster.isolate(1)
    cluster.lead(2)
    cluster.propose(2, make_draft(1, origin=2))
    assert cluster[1].member.role is RaftRole.LEADER

    read = cluster.read(1)
    cluster.settle()
    cluster.isolate()
    cluster.tick(LONG)

    assert cluster.list_read_indexes(read, 1) == []
    assert cluster[1].member.leader == 2


def test_replayed_read_confirmation_does_not_let_a_deposed_leader_answer_reads() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster.delivered.clear()
    cluster.read(2)
    cluster.settle()
    request, confirmation = [message for message in cluster.delivered if message.source == TWO]
    cluster.isolate(1)
    cluster.lead(2)

    read = cluster.read(1)
    cluster[1].step(request)
    cluster[1].step(confirmation)
    cluster.settle()

    assert cluster.list_read_indexes(read, 1) == []


def test_read_waits_until_the_new_leader_commits_an_entry_in_its_term() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster.propose(1, make_draft(1))
    old = cluster[2].member.log.committed
    cluster.elect(2)

    read = cluster.read(2)
    assert cluster[2].member.log.committed == old
    assert not any(isinstance(message, Heartbeat) for message in cluster[2].member.early_messages)
    cluster.settle()

    assert cluster.list_read_indexes(read, 2) == [old + 1]


def test_follower_gets_its_read_index_from_the_leader() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster.isolate(3)
    cluster.propose(1, make_draft(1))
    cluster.isolate()

    read = cluster.read(3)
    cluster.settle()

    assert cluster.list_read_indexes(read, 3) == [3]


# Transfer (§3.10)


def test_leadership_transfer_catches_up_the_successor_and_elects_it_in_the_next_term() -> None:
    cluster = Cluster(THREE)
    term = cluster.lead(1).member.term
    cluster.isolate(3)
    cluster.propose(1, make_draft(1))
    cluster.isolate()

    cluster[1].transfer_leadership(THIRD)
    cluster.settle()

    assert cluster[3].member.role is RaftRole.LEADER
    assert cluster[3].member.term == term + 1
    assert cluster.list_applied_proposals(3) == [make_draft(1).id]
    told = [type(message) for message in cluster.delivered if message.source == 1 and message.target == 3]
    assert told.index(TimeoutNow) > told.index(AppendEntries)


def test_leadership_transfer_blocks_proposals_and_is_aborted_after_a_timeout() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster.isolate(3)
    cluster[1].transfer_leadership(THIRD)

    cluster.propose(1, make_draft(1))
    assert cluster.list_drop_reasons(1) == ["leadership is being transferred"]
    cluster.tick(LONG, 1, 2)
    cluster.propose(1, make_draft(1))

    assert cluster.list_applied_proposals(1) == [make_draft(1).id]


# Membership (§4)

SWAP = ((ChangeKind.VOTER, 4), (ChangeKind.VOTER, 5), (ChangeKind.REMOVE, 2), (ChangeKind.REMOVE, 3))


@pytest.mark.parametrize("majority", [(2, 3), (4, 5)], ids=["the old", "the new"])
def test_a_joint_configuration_needs_both_majorities(majority: tuple[int, int]) -> None:
    cluster = Cluster(THREE, strangers=2)
    cluster.lead(1)
    cluster.propose(1, make_membership_change(*SWAP, transition=JointTransition.EXPLICIT))
    cluster.tick(1, 1)
    assert str(cluster[1].member.configuration.voters) == "(1 4 5)&&(1 2 3)"

    cluster.isolate(*majority)
    cluster.propose(1, make_draft(1))
    assert cluster.list_applied_proposals(1) == []
    cluster.isolate()
    cluster.tick(2, 1)

    assert cluster.list_applied_proposals(1) == [make_draft(1).id]


def test_joint_configuration_ends_automatically_and_removed_voters_are_not_needed() -> None:
    cluster = Cluster(THREE, strangers=2)
    cluster.lead(1)
    cluster.propose(1, make_membership_change(*SWAP))
    cluster.tick(2, 1)
    assert cluster[4].member.configuration == make_configuration((1, 4, 5))

    cluster.isolate(2, 3)
    cluster.propose(1, make_draft(1))

    assert cluster.list_applied_proposals(5) == [make_draft(1).id]


def test_second_membership_change_is_dropped_until_the_first_is_applied() -> None:
    cluster = Cluster(THREE, strangers=2)
    cluster.lead(1)
    cluster[1].propose(make_membership_change((ChangeKind.VOTER, 4)))
    cluster.propose(1, make_membership_change((ChangeKind.VOTER, 5)))

    assert cluster.list_drop_reasons(1) == ["the change at 3 is not applied yet"]
    assert cluster[1].member.configuration == make_configuration((1, 2, 3, 4))


def test_learner_replicates_entries_but_neither_campaigns_nor_counts_toward_quorum() -> None:
    cluster = Cluster(make_configuration((1, 2), learners=(3,)))
    cluster.lead(1)
    cluster.isolate(2)
    cluster.propose(1, make_draft(1))
    assert cluster[3].member.log.last_index == 3
    assert cluster.list_applied_proposals(1) == []

    cluster.isolate(1, 2)
    cluster.tick(3 * LONG, 3)
    assert cluster[3].member.role is RaftRole.FOLLOWER
    cluster.isolate()
    cluster.tick(1, 1)

    assert cluster.list_applied_proposals(3) == [make_draft(1).id]


def test_removed_leader_steps_down_and_remaining_members_keep_committing() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster.propose(1, make_membership_change((ChangeKind.REMOVE, 1)))
    assert cluster[1].member.role is RaftRole.FOLLOWER

    cluster.tick(LONG)
    cluster.propose(2, make_draft(1))

    assert cluster[2].member.configuration == make_configuration((2, 3))
    assert cluster.list_applied_proposals(2) == cluster.list_applied_proposals(3) == [make_draft(1).id]
    assert cluster[1].member.term == 2


# Wishes (§6.2, §6.3)


def test_follower_forwards_proposals_to_the_leader() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)

    cluster.propose(3, make_draft(1, origin=3), make_draft(2, origin=3))

    assert cluster.list_applied_proposals(3) == [make_draft(1, origin=3).id, make_draft(2, origin=3).id]


def test_duplicate_proposal_is_applied_once() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster[1].propose(make_draft(1))
    cluster.propose(3, make_draft(1))
    cluster.propose(1, make_draft(1), make_draft(2))

    assert cluster.list_applied_proposals(2) == [make_draft(1).id, make_draft(2).id]


def test_duplicate_proposal_is_applied_once_after_full_restart_and_leader_change() -> None:
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster.propose(1, make_draft(1))
    for node in cluster.nodes:
        cluster.start(node)
    cluster.lead(2)
    cluster.propose(3, make_draft(1))

    assert cluster.list_applied_proposals(1) == cluster.list_applied_proposals(2) == [make_draft(1).id]


@pytest.mark.parametrize("asked_of", [1, 2])
def test_uncommitted_proposal_retried_after_failover_is_applied_once(asked_of: int) -> None:
    """The proposal is in the tail of the next leader's log, and that leader has applied nothing of it."""
    cluster = Cluster(THREE)
    cluster.lead(1)
    cluster[1].propose(make_draft(1))
    cluster.process_ready(1)
    cluster.deliver()
    cluster.process_ready(2)
    cluster.start(2)
    assert cluster.list_applied_proposals(1) == cluster.list_applied_proposals(2) == []
    cluster.wire.clear()
    cluster.isolate(1)
    cluster.elect(2)
    cluster.isolate()

    cluster.propose(asked_of, make_draft(1))
    cluster.tick(1, 2)

    assert (
        cluster.list_applied_proposals(1)
        == cluster.list_applied_proposals(2)
        == cluster.list_applied_proposals(3)
        == [make_draft(1).id]
    )


def test_dropped_proposal_reports_the_reason_and_can_be_retried() -> None:
    cluster = Cluster(THREE, options=replace(Options(), uncommitted_size=10))
    cluster.propose(3, make_draft(1, origin=3))
    assert cluster.list_drop_reasons(3) == ["no leader is known"]

    leader = cluster.lead(1)
    leader.propose(make_draft(1, data=b"12345678"))
    cluster.propose(1, make_draft(2, data=b"123"))
    assert cluster.list_drop_reasons(1) == ["too much is uncommitted"]
    cluster.propose(1, make_draft(2, data=b"123"))

    assert cluster.list_applied_proposals(1) == [make_draft(1).id, make_draft(2).id]


def test_leaving_joint_configuration_ignores_the_uncommitted_size_limit() -> None:
    """If the entry that leaves the joint configuration were dropped, this member would propose it again forever."""
    cluster = Cluster(THREE, strangers=1, options=replace(Options(), uncommitted_size=1, apply_size=1))
    cluster.lead(1)
    swap = make_membership_change((ChangeKind.VOTER, 4), (ChangeKind.REMOVE, 3))
    cluster.propose(1, swap, make_draft(1, data=b"12345678"))

    assert cluster.list_drop_reasons(1) == []
    assert cluster[1].member.configuration == make_configuration((1, 2, 4))


# Snapshots (§5)


@pytest.mark.parametrize("restarted", [False, True])
def test_installed_snapshot_restores_configuration_and_proposal_deduplication(restarted: bool) -> None:
    cluster = Cluster(THREE, strangers=1)
    cluster.lead(1)
    cluster.isolate(3)
    cluster.propose(1, make_draft(1), make_membership_change((ChangeKind.LEARNER, 4)))
    end = cluster[1].member.log.applied
    cluster.disks[ONE].save(cluster[1].create_snapshot(b"state"))
    cluster.disks[ONE].compact(end)
    cluster.isolate()
    cluster.tick(2, 1)

    assert any(isinstance(message, InstallSnapshot) for message in cluster.delivered if message.target == 3)
    assert cluster.disks[THIRD].read_snapshot().data == b"state"
    assert cluster[3].member.configuration == make_configuration((1, 2, 3), learners=(4,))
    if restarted:
        cluster.start(3)
    cluster[1].transfer_leadership(THIRD)
    cluster.settle()
    assert cluster[3].member.role is RaftRole.LEADER
    cluster.propose(3, make_draft(1), make_draft(2))
    assert cluster.list_applied_proposals(3) == [make_draft(2).id]


def test_snapshot_matching_existing_entries_does_not_truncate_the_log() -> None:
    disk = make_storage(THREE, terms=(1, 1, 1))
    node = RaftNode(THIRD, disk)
    snapshot = replace(disk.read_snapshot(), last=make_position(3, 1))

    node.step(InstallSnapshot(ONE, THIRD, Term(1), snapshot))

    assert list_indexes_and_terms(node) == [(2, 1), (3, 1), (4, 1)]
    assert node.member.log.committed == 3
