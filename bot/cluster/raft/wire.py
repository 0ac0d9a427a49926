"""Carries the messages of Raft over ``Peers``, as msgpack. Those of one turn to one member travel together."""

import asyncio
from collections.abc import Iterable, Iterator

import msgspec
import structlog

from bot.cluster.raft.journal import node_of, replica_of
from bot.consensus.quorum import NodeId
from bot.consensus.raft.messages import AppendEntries, Peer
from bot.messaging.peers import MAX_MESSAGE_BYTES, MemberIdentity, Peers
from bot.vocabulary import Index

TOPIC = "raft"
encode = msgspec.msgpack.Encoder().encode
decode = msgspec.msgpack.Decoder(list[Peer]).decode
_log = structlog.get_logger()


class Outbox:
    """Holds back a message that only tells the commit index, for ``delay`` seconds at most.

    Under load the next entries tell it too, which saves the follower a write and an answer. ``awaited``: for each
    member that has proposed something, the index up to which it is told at once.
    """

    def __init__(self, peers: Peers, delay: float) -> None:
        self.awaited: dict[NodeId, Index] = {}
        self._peers = peers
        self._delay = delay
        self._held: dict[NodeId, Peer] = {}
        self._timer: asyncio.TimerHandle | None = None

    def send(self, messages: Iterable[Peer]) -> list[NodeId]:
        """Returns the members for which something was dropped."""
        each: dict[NodeId, list[Peer]] = {}
        for message in messages:
            to = message.target
            held = self._held.pop(to, None)
            if not isinstance(message, AppendEntries):
                each.setdefault(to, []).extend((held, message) if held else (message,))
            elif message.entries or to in self.awaited:
                each.setdefault(to, []).append(message)
                if message.commit >= self.awaited.get(to, 0):
                    self.awaited.pop(to, None)
            else:
                self._held[to] = message
        if not self._held:
            self.flush()
        elif self._timer is None:
            self._timer = asyncio.get_running_loop().call_later(self._delay, self.flush)
        return [to for to, some in each.items() if not self._tell(to, some)]

    def flush(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
        held, self._held, self._timer = self._held, {}, None
        for to, message in held.items():
            self._tell(to, [message])

    def _tell(self, to: NodeId, messages: list[Peer]) -> bool:
        return all(
            self._peers.send_message(replica_of(to), TOPIC, body) for body in _bodies(messages)
        )


def received(me: NodeId, sender: MemberIdentity, body: bytes) -> list[Peer]:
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
    if len(body) <= MAX_MESSAGE_BYTES // 16 or len(messages) == 1:
        yield body
    else:
        yield from (encode([one]) for one in messages)
