"""Carries Raft messages over ``Peers``, encoded as msgpack.

The messages of one flush for the same member travel together.
"""

import asyncio
from collections.abc import Iterable, Iterator

import msgspec
import structlog

from bot.basics.vocabulary import Index
from bot.cluster.raft.journal import to_node_id, to_replica_id
from bot.consensus.quorum import NodeId
from bot.consensus.raft.messages import AppendEntries, RaftMessage
from bot.messaging.peers import MAX_MESSAGE_BYTES, MemberIdentity, Peers

RAFT_TOPIC = "raft"
encode = msgspec.msgpack.Encoder().encode
decode = msgspec.msgpack.Decoder(list[RaftMessage]).decode
_log = structlog.get_logger()


class RaftOutbox:
    """Sends Raft messages, but holds back one that only tells the commit index for up to ``delay_seconds``.

    Under load, the next entries tell the commit index too, which saves the follower a write and an answer.
    """

    def __init__(self, peers: Peers, delay_seconds: float) -> None:
        self.awaited_commits: dict[NodeId, Index] = {}
        """For each member that has proposed something, the index up to which it is told of commits at once."""
        self._peers = peers
        self._delay_seconds = delay_seconds
        self._delayed: dict[NodeId, RaftMessage] = {}
        self._timer: asyncio.TimerHandle | None = None

    def send(self, messages: Iterable[RaftMessage]) -> list[NodeId]:
        """Send or delay ``messages``, and return the members for which something was dropped."""
        messages_by_target: dict[NodeId, list[RaftMessage]] = {}
        for message in messages:
            target = message.target
            delayed = self._delayed.pop(target, None)
            if not isinstance(message, AppendEntries):
                messages_by_target.setdefault(target, []).extend((delayed, message) if delayed else (message,))
            elif message.entries or target in self.awaited_commits:
                messages_by_target.setdefault(target, []).append(message)
                if message.commit >= self.awaited_commits.get(target, 0):
                    self.awaited_commits.pop(target, None)
            else:
                self._delayed[target] = message
        if not self._delayed:
            self.flush()
        elif self._timer is None:
            self._timer = asyncio.get_running_loop().call_later(self._delay_seconds, self.flush)
        return [target for target, bundle in messages_by_target.items() if not self._send_to_member(target, bundle)]

    def flush(self) -> None:
        """Send the delayed messages now."""
        if self._timer is not None:
            self._timer.cancel()
        delayed, self._delayed, self._timer = self._delayed, {}, None
        for target, message in delayed.items():
            self._send_to_member(target, [message])

    def _send_to_member(self, target: NodeId, messages: list[RaftMessage]) -> bool:
        return all(
            self._peers.send_message(to_replica_id(target), RAFT_TOPIC, body) for body in _encode_bodies(messages)
        )


def decode_received_messages(me: NodeId, sender: MemberIdentity, body: bytes) -> list[RaftMessage]:
    """Return the messages in ``body`` that are from ``sender`` and for ``me``. An unreadable body gives none."""
    try:
        messages: list[RaftMessage] = decode(body)
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        _log.warning("cannot read a member", member=sender.name, error=str(error))
        return []
    source = to_node_id(sender.replica)
    return [message for message in messages if message.source == source != me and message.target == me]


def get_connected_nodes(peers: Peers) -> frozenset[NodeId]:
    return frozenset(to_node_id(peer.replica) for peer in peers.connected)


def _encode_bodies(messages: list[RaftMessage]) -> Iterator[bytes]:
    """Yield ``messages`` as one encoded body, or as one body each if they are too large together."""
    body = encode(messages)
    if len(body) <= MAX_MESSAGE_BYTES // 16 or len(messages) == 1:
        yield body
    else:
        yield from (encode([message]) for message in messages)
