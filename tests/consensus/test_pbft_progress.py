"""Ways to stall a PBFT group, or one member, that need more precise timing than the simulation's liars have."""

from bot.consensus.pbft import messages as m
from bot.consensus.pbft.messages import Phase
from bot.consensus.pbft.options import Options
from bot.consensus.quorum import NodeId
from bot.frozen import replace
from bot.lab.simulation.pbft.forgery import HashKeys
from tests.consensus.pbft_nodes import SIZE, Nodes, committee, said

NEVER = 10**9
CALM = Options(heartbeat=1, timeout=NEVER, again=NEVER, checkpoint=2, pipeline=1)
"""No timer changes the view, and no request is sent again."""


def everything(sender: int, to: int, message: m.Message) -> bool:
    return True


def no_commits(sender: int, to: int, message: m.Message) -> bool:
    return not isinstance(message, m.Vote)


def not_to_the_executor(sender: int, to: int, message: m.Message) -> bool:
    return to != 0


def test_a_replica_votes_for_a_request_that_it_has_withdrawn() -> None:
    nodes = Nodes(CALM, liar=4)
    nodes.passes = no_commits
    nodes.submit(0)
    for origin in (2, 3):
        nodes.nodes[origin].withdraw(nodes.submit(origin))

    nodes.passes = everything
    nodes.tick(3)

    assert nodes[0].last_executed == 2


def test_a_replica_that_has_restarted_votes_with_f_plus_1_others() -> None:
    nodes = Nodes(CALM, liar=4)
    nodes.passes = lambda _, to, message: to != 2 or isinstance(message, m.Signed)
    nodes.submit(0)

    nodes.start(2)
    nodes.passes = everything
    nodes.tick(3)

    assert nodes[0].last_executed == 1


def test_a_replayed_heartbeat_does_not_keep_its_signer_behind() -> None:
    nodes = Nodes(CALM, liar=4)
    nodes.passes = not_to_the_executor
    nodes.submit(1)
    old = committee(0).sign_statement(m.Status(0, False, 0, 0, m.GENESIS, False))

    def after_the_replay(sender: int, to: int, message: m.Message) -> bool:
        if sender == 0 and isinstance(said(message), m.Status):
            nodes.tell(4, to, old)
        return True

    nodes.passes = after_the_replay
    nodes.tick(3)

    assert nodes[0].last_executed == 1


def test_a_member_that_gets_one_batch_at_a_time_asks_for_the_rest() -> None:
    nodes = Nodes(CALM, liar=4)
    nodes.passes = not_to_the_executor
    for _ in range(12):
        nodes.submit(1)
    missed = [one for _, to, one in nodes.sent if to == 0]

    nodes.passes = everything
    for seq in range(1, 4):
        votes = [one for one in missed if isinstance(one, m.Vote) and one.seq == seq]
        batch = [one for one in missed if isinstance(one, m.PrePrepare) and one.batch.seq == seq]
        nodes.tell(4, 0, *votes, *batch)
        nodes.settle()
        nodes.tick()

    assert nodes[0].last_executed == 12


def test_a_primary_that_lets_a_request_expire_is_replaced() -> None:
    nodes = Nodes(replace(CALM, again=1, lifetime=8), liar=1)
    nodes.submit(0)

    for empty in (m.hash_batch(m.Batch(seq, 1)) for seq in range(1, 10)):
        proposal = committee(1).sign_vote(Phase.PREPARE, 0, empty.batch.seq, empty.digest)
        nodes.tell_all(1, m.PrePrepare(proposal, empty.batch))
        nodes.tick()

    assert (nodes[0].view, nodes.disks[0].get_head().index) == (1, 1)


def test_a_request_is_not_proposed_after_its_lifetime() -> None:
    nodes = Nodes(replace(CALM, lifetime=2), liar=4)
    nodes.submit(0)
    nodes.passes = no_commits
    nodes.submit(0)
    nodes.tell_all(4, committee(4).sign_statement(m.Requests((nodes.request(4, base=0),))))

    nodes.passes = lambda _, __, one: not isinstance(one, m.PrePrepare) or one.batch.seq < 9
    nodes.tick(3)

    assert nodes[1].last_executed == 2


def test_a_liar_cannot_hide_a_request_from_the_primary_by_filling_its_share() -> None:
    nodes, liar = Nodes(replace(CALM, again=1, waiting=1), liar=4), committee(4)
    nodes.tell(4, 1, liar.sign_statement(m.Requests((nodes.request(4, key="false"),))))
    request = nodes.request(4)
    nodes.tell_all(4, liar.sign_statement(m.Requests((request,), (m.hash_request(request),))))

    nodes.tick(3)

    assert nodes[0].last_executed == 1


def test_a_padded_view_change_does_not_enlarge_the_new_view() -> None:
    nodes, liar = Nodes(CALM, liar=4), NodeId(4)
    padded = m.Signed(liar, m.encode(("ViewChange", 1, m.GENESIS, (), bytes(100_000))), b"")
    signature = HashKeys(liar, SIZE).sign(committee(4).encode_for_signing(padded))
    nodes.tell_all(4, replace(padded, signature=signature))

    for one in (1, 3):
        nodes.nodes[one].request_view_change()
    nodes.tick()

    assert nodes[0].new_view is not None
    assert len(nodes[0].new_view.body) < 1_000
