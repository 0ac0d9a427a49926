"""Whatever one replica sends, the others raise no error, and their memory stays bounded."""

import gc
import sys
from types import FunctionType, ModuleType
from typing import Any

from hypothesis import example, given, settings
from hypothesis import strategies as st

from bot.consensus.pbft import messages as m
from bot.consensus.pbft import pool
from bot.consensus.pbft.messages import Phase
from bot.consensus.pbft.options import Options
from bot.consensus.quorum import NodeId
from bot.frozen import replace
from tests.consensus.pbft_nodes import Nodes, committee, said

SMALL = Options(heartbeat=2, timeout=4, again=1, checkpoint=2, batch=4, waiting=8)
LIAR = committee(1)
"""It is the first primary."""


def size_of(root: object) -> int:
    """The bytes of all objects that ``root`` refers to."""
    seen: dict[int, Any] = {}
    left = [root]
    while left:
        one = left.pop()
        if id(one) not in seen and not isinstance(one, type | ModuleType | FunctionType):
            seen[id(one)] = one
            left += gc.get_referents(one)
            left += (getattr(one, name) for name in getattr(one, "__struct_fields__", ()))
    return sum(map(sys.getsizeof, seen.values()))


def test_long_digests_are_not_kept() -> None:
    nodes, long = Nodes(SMALL, liar=1), bytes(100_000)

    nodes.tell_all(1, LIAR.vote(Phase.COMMIT, 0, 1, long))
    nodes.tell_all(1, LIAR.sign(m.Requests(approved=(long,))))

    assert size_of(nodes[2]) < len(long)


def test_a_refusal_is_sent_once_for_many_copies_of_a_request() -> None:
    nodes = Nodes(SMALL, liar=1)
    false = nodes.request(1, key="false")
    nodes.tell_all(1, LIAR.sign(m.Requests((false,))))
    nodes.sent.clear()

    nodes.tell_all(1, LIAR.sign(m.Requests((false,) * 100)))

    answers = [said(one) for _, _, one in nodes.sent]
    assert {len(one.refused) for one in answers if isinstance(one, m.Requests)} == {1}
