"""Tests attempts to stall a PBFT group or one member that need more precise timing than the simulation's
Byzantine replicas have.
"""

import pytest

from bot.basics.record import replace
from bot.consensus.pbft import messages as m
from bot.consensus.pbft.messages import Phase
from bot.consensus.pbft.options import Options
from bot.consensus.quorum import NodeId
from bot.lab.simulation.pbft.forgery import HashKeys
from tests.consensus.pbft_nodes import SIZE, PbftNodes, make_hash_committee, unwrap_statement

pytestmark = pytest.mark.slow

NEVER = 10**9
CALM = Options(heartbeat=1, timeout=NEVER, again=NEVER, checkpoint=2, pipeline=1)
"""Options under which no timer changes the view and no request is retransmitted."""


def everything(sender: int, to: int, message: m.Message) -> bool:
    return True


def no_commits(sender: int, to: int, message: m.Message) -> bool:
    return not isinstance(message, m.Vote)


def not_to_the_executor(sender: int, to: int, message: m.Message) -> bool:
    return to != 0


def test_replica_still_votes_for_a_request_after_withdrawing_it() -> None:
    nodes = PbftNodes(CALM, liar=4)
    nodes.message_filter = no_commits
    nodes.submit(0)
    for origin in (2, 3):
        nodes.nodes[origin].withdraw(nodes.submit(origin))

    nodes.message_filter = everything
    nodes.tick(3)

    assert nodes[0].last_executed == 2


def test_restarted_replica_votes_for_a_batch_backed_by_f_plus_1_others() -> None:
    nodes = PbftNodes(CALM, liar=4)
    nodes.message_filter = lambda _, to, message: to != 2 or isinstance(message, m.Signed)
    nodes.submit(0)

    nodes.start(2)
    nodes.message_filter = everything
    nodes.tick(3)

    assert nodes[0].last_executed == 1


def test_replayed_heartbeat_does_not_stop_its_signer_from_catching_up() -> None:
    nodes = PbftNodes(CALM, liar=4)
    nodes.message_filter = not_to_the_executor
    nodes.submit(1)
    old = make_hash_committee(0).sign_statement(m.ProgressReport(0, False, 0, 0, m.GENESIS, False))

    def after_the_replay(sender: int, to: int, message: m.Message) -> bool:
        if sender == 0 and isinstance(unwrap_statement(message), m.ProgressReport):
            nodes.tell(4, to, old)
        return True

    nodes.message_filter = after_the_replay
    nodes.tick(3)

    assert nodes[0].last_executed == 1


def test_lagging_member_fed_one_batch_per_tick_still_fetches_all_missing_batches() -> None:
    nodes = PbftNodes(CALM, liar=4)
    nodes.message_filter = not_to_the_executor
    for _ in range(12):
        nodes.submit(1)
    missed = [message for _, to, message in nodes.sent if to == 0]

    nodes.message_filter = everything
    for seq in range(1, 4):
        votes = [message for message in missed if isinstance(message, m.Vote) and message.seq == seq]
        batch = [message for message in missed if isinstance(message, m.PrePrepare) and message.batch.seq == seq]
        nodes.tell(4, 0, *votes, *batch)
        nodes.settle()
        nodes.tick()

    assert nodes[0].last_executed == 12


def test_a_primary_that_lets_a_request_expire_is_replaced() -> None:
    nodes = PbftNodes(replace(CALM, again=1, lifetime=8), liar=1)
    nodes.submit(0)

    for empty in (m.hash_batch(m.Batch(seq, 1)) for seq in range(1, 10)):
        proposal = make_hash_committee(1).sign_vote(Phase.PREPARE, 0, empty.batch.seq, empty.digest)
        nodes.tell_all(1, m.PrePrepare(proposal, empty.batch))
        nodes.tick()

    assert (nodes[0].view, nodes.disks[0].get_head().index) == (1, 1)


def test_primary_does_not_propose_an_expired_request() -> None:
    nodes = PbftNodes(replace(CALM, lifetime=2), liar=4)
    nodes.submit(0)
    nodes.message_filter = no_commits
    nodes.submit(0)
    nodes.tell_all(4, make_hash_committee(4).sign_statement(m.Requests((nodes.request(4, base=0),))))

    nodes.message_filter = lambda _, __, message: not isinstance(message, m.PrePrepare) or message.batch.seq < 9
    nodes.tick(3)

    assert nodes[1].last_executed == 2


def test_byzantine_replica_cannot_hide_a_request_from_the_primary_by_filling_its_quota() -> None:
    nodes, liar = PbftNodes(replace(CALM, again=1, waiting=1), liar=4), make_hash_committee(4)
    nodes.tell(4, 1, liar.sign_statement(m.Requests((nodes.request(4, key="false"),))))
    request = nodes.request(4)
    nodes.tell_all(4, liar.sign_statement(m.Requests((request,), (m.hash_request(request),))))

    nodes.tick(3)

    assert nodes[0].last_executed == 1


def test_padded_view_change_message_does_not_enlarge_the_new_view_message() -> None:
    nodes, liar = PbftNodes(CALM, liar=4), NodeId(4)
    padded = m.Signed(liar, m.encode(("ViewChange", 1, m.GENESIS, (), bytes(100_000))), b"")
    signature = HashKeys(liar, SIZE).sign(make_hash_committee(4).encode_for_signing(padded))
    nodes.tell_all(4, replace(padded, signature=signature))

    for name in (1, 3):
        nodes.nodes[name].request_view_change()
    nodes.tick()

    assert nodes[0].new_view is not None
    assert len(nodes[0].new_view.body) < 1_000
