"""Carries the messages of Raft over ``Peers``, as msgpack. Those of one turn to one member travel together."""

from collections.abc import Iterable, Iterator

import msgspec
import structlog

from bot.cluster.journal import node_of, replica_of
from bot.cluster.peers import MESSAGE_LIMIT, Identity, Peers
from bot.consensus.quorum import NodeId
from bot.consensus.raft.messages import Peer

TOPIC = "raft"
encode = msgspec.msgpack.Encoder().encode
decode = msgspec.msgpack.Decoder(list[Peer]).decode
_log = structlog.get_logger()


def send(peers: Peers, messages: Iterable[Peer]) -> list[NodeId]:
    """Returns the members for which something was dropped."""
    each: dict[NodeId, list[Peer]] = {}
    for message in messages:
        each.setdefault(message.target, []).append(message)
    return [
        to
        for to, some in each.items()
        if not all(peers.tell(replica_of(to), TOPIC, body) for body in _bodies(some))
    ]


def received(me: NodeId, sender: Identity, body: bytes) -> list[Peer]:
    """The messages in ``body`` that are from ``sender`` and for ``me``."""
    try:
        messages: list[Peer] = decode(body)
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        _log.warning(
            "cannot read a member; check its version", member=sender.name, error=str(error)
        )
        return []
    source = node_of(sender.replica)
    return [one for one in messages if one.source == source != me and one.target == me]


def connected(peers: Peers) -> frozenset[NodeId]:
    return frozenset(node_of(one.replica) for one in peers.connected)


def _bodies(messages: list[Peer]) -> Iterator[bytes]:
    body = encode(messages)
    if len(body) <= MESSAGE_LIMIT // 16 or len(messages) == 1:
        yield body
    else:
        yield from (encode([one]) for one in messages)
