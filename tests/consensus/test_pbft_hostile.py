"""Tests that no message from a Byzantine replica makes the other replicas raise an error or use unbounded memory."""

import gc
import sys
from types import FunctionType, ModuleType
from typing import Any

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from bot.consensus.pbft import messages as m
from bot.consensus.pbft import pool
from bot.consensus.pbft.messages import Phase
from bot.consensus.pbft.options import Options
from bot.consensus.quorum import NodeId
from tests.consensus.pbft_nodes import PbftNodes, make_hash_committee, unwrap_statement

pytestmark = pytest.mark.slow

TICKS = 4
SMALL = Options(heartbeat=2, timeout=TICKS, again=1, checkpoint=2, batch=4, waiting=8)
LIAR = make_hash_committee(1)
"""The committee of the Byzantine replica, which is the first primary."""


def measure_deep_size(root: object) -> int:
    """Return the total size in bytes of all objects that are reachable from ``root``."""
    seen: dict[int, Any] = {}
    pending = [root]
    while pending:
        current = pending.pop()
        if id(current) not in seen and not isinstance(current, type | ModuleType | FunctionType):
            seen[id(current)] = current
            pending += gc.get_referents(current)
            pending += (getattr(current, name) for name in getattr(current, "__struct_fields__", ()))
    return sum(map(sys.getsizeof, seen.values()))


def test_oversized_digests_from_a_byzantine_replica_are_not_stored() -> None:
    nodes, long = PbftNodes(SMALL, liar=1), bytes(100_000)

    nodes.tell_all(1, LIAR.sign_vote(Phase.COMMIT, 0, 1, long))
    nodes.tell_all(1, LIAR.sign_statement(m.Requests(approved=(long,))))

    assert measure_deep_size(nodes[2]) < len(long)


def test_a_refusal_is_sent_once_for_many_copies_of_a_request() -> None:
    nodes = PbftNodes(SMALL, liar=1)
    false = nodes.request(1, key="false")
    nodes.tell_all(1, LIAR.sign_statement(m.Requests((false,))))
    nodes.sent.clear()

    nodes.tell_all(1, LIAR.sign_statement(m.Requests((false,) * 100)))

    answers = [unwrap_statement(message) for _, _, message in nodes.sent]
    assert {len(statement.refused) for statement in answers if isinstance(statement, m.Requests)} == {1}


def test_message_flood_from_a_byzantine_replica_uses_bounded_memory(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pool, "MAX_APPROVALS_PER_REPLICA", 16)
    nodes, sizes = PbftNodes(SMALL, liar=1), []
    for nth in range(1, 601):
        view, seq = 4 * nth, nth % 9 if nth % 2 else nth
        made = m.hash_batch(m.Batch(seq, nth, (nodes.request(1, key="false"),)))
        votes = [LIAR.sign_vote(phase, view, seq, made.digest) for phase in Phase]
        certificate = m.Certificate(Phase.COMMIT, view, nth + 1, made.digest)
        statements: list[m.Statement] = [
            m.Requests(made.batch.requests, (made.digest,), ((made.digest, "no"),)),
            m.ViewChange(view + 1, m.GENESIS, ()),
            m.Transfer(((certificate, made.batch),)),
        ]
        nodes.tell(1, 2, *votes, made.batch, *map(LIAR.sign_statement, statements))
        nodes.settle()
        if nth % 200 == 0:
            sizes.append(measure_deep_size(nodes[2]))

    assert sizes[-1] < 1.1 * sizes[0]


@pytest.mark.parametrize("copies", [0, 1, 3])
def test_new_view_message_without_a_quorum_of_view_changes_is_ignored(copies: int) -> None:
    nodes, own = PbftNodes(SMALL, liar=1), LIAR.sign_statement(m.ViewChange(4, m.GENESIS, ()))

    nodes.tell_all(1, LIAR.sign_statement(m.NewView(4, (own,) * copies, ())))

    assert {nodes[name].view for name in nodes.nodes} == {0}


def some(of: st.SearchStrategy[Any]) -> st.SearchStrategy[tuple[Any, ...]]:
    return st.lists(of, max_size=3).map(tuple)


NUMBERS = st.sampled_from([0, 1, 2, 3, 4, 5, -1, -(2**63), 2**63, 2**64 - 1])
BYTES, PHASES = st.binary(max_size=4), st.sampled_from(Phase)
DIGESTS = st.sampled_from([bytes(32), m.hash_bytes(b""), m.hash_batch(m.Batch(2)).digest])
REQUESTS = st.builds(m.Request, NUMBERS, NUMBERS, NUMBERS, BYTES, some(DIGESTS), some(BYTES))
BATCHES = st.builds(m.Batch, NUMBERS, NUMBERS, some(REQUESTS))
VOTES = st.builds(LIAR.sign_vote, PHASES, NUMBERS, NUMBERS, DIGESTS) | st.builds(
    m.Vote, PHASES, NUMBERS, NUMBERS, DIGESTS, NUMBERS, BYTES
)
CERTIFICATES = st.just(m.GENESIS) | st.builds(
    m.Certificate, PHASES, NUMBERS, NUMBERS, DIGESTS, some(st.tuples(NUMBERS, BYTES))
)
CHANGES = st.builds(m.ViewChange, NUMBERS, CERTIFICATES, some(CERTIFICATES))
FLAGS = st.booleans()
STATEMENTS = st.one_of(
    st.builds(m.Requests, some(REQUESTS), some(DIGESTS), some(st.tuples(DIGESTS, st.just("no")))),
    st.builds(m.ProgressReport, NUMBERS, FLAGS, NUMBERS, NUMBERS, CERTIFICATES, FLAGS, some(NUMBERS)),
    CHANGES,
    st.builds(m.NewView, NUMBERS, some(CHANGES.map(LIAR.sign_statement)), some(VOTES)),
    st.builds(m.Transfer, some(st.tuples(CERTIFICATES, BATCHES))),
)


def proposed(batch: m.Batch) -> m.PrePrepare:
    return m.PrePrepare(LIAR.sign_vote(Phase.PREPARE, 0, batch.seq, m.hash_batch(batch).digest), batch)


MESSAGES = st.one_of(
    STATEMENTS.map(LIAR.sign_statement),
    BATCHES.map(proposed),
    VOTES,
    st.builds(m.Prepare, VOTES, VOTES),
    st.builds(m.Proof, VOTES, VOTES),
    st.builds(m.Signed, NUMBERS, BYTES, BYTES),
)
BODIES = st.lists(MESSAGES, min_size=1, max_size=4).map(m.encode)


def damaged(body: bytes, at: int, instead: bytes) -> bytes:
    return body[: at % len(body)] + instead + body[at % len(body) + 1 :]


@settings(derandomize=True)
@given(st.lists(BODIES | st.builds(damaged, BODIES, st.integers(0), BYTES), max_size=4))
@example([b"", b"\x91" * 100_000, b"\xdd\xff\xff\xff\xff", b"\x91\x91\xa1\xff"])
def test_fuzzed_pbft_messages_neither_raise_nor_stall_the_group(bodies: list[bytes]) -> None:
    nodes = PbftNodes(SMALL, liar=1)
    nodes.tell_all(1, proposed(m.Batch(1, 1)))

    for body in bodies:
        for node in nodes.nodes.values():
            node.receive_messages(body, NodeId(1))
        nodes.tick()
    nodes.submit(0)
    nodes.tick(3 * TICKS)

    assert {disk.get_head().index for disk in nodes.disks.values()} == {1}
    assert all(set(nodes[name].proofs) <= {1} for name in nodes.nodes)
