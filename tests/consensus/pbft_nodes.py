"""The nodes of one PBFT group for tests. Messages arrive immediately, and time advances only when the test ticks."""

from collections.abc import Callable
from itertools import count

from bot.cluster.pbft.journal import PbftJournal
from bot.cluster.pbft.requests import encode_request
from bot.consensus.pbft import messages as m
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.node import PbftNode
from bot.consensus.pbft.options import Options
from bot.consensus.quorum import NodeId
from bot.lab.simulation.pbft.forgery import HashKeys
from bot.log.memory import MemoryHistory
from bot.record.entry import Proposal

SIZE = 4
MessageFilter = Callable[[int, int, m.Message], bool]


def make_hash_committee(me: int) -> Committee:
    """Build the committee as the node ``me`` sees it, with hashes in place of real signatures."""
    return Committee("group", SIZE, NodeId(me), HashKeys(NodeId(me), SIZE))


def unwrap_statement(message: m.Message) -> object:
    """Return the statement inside a signed message. Any other message is returned unchanged."""
    return m.decode(message.body, m.Statement) if isinstance(message, m.Signed) else message


class PbftNodes:
    """The executor and the replicas of a PBFT group, driven step by step by a test.

    The member ``liar`` has no node: the test sends messages in its name. Every node approves only requests
    with the key ``key``.
    """

    def __init__(self, options: Options, liar: int | None = None) -> None:
        self.message_filter: MessageFilter = lambda *_: True
        """Decides whether a message arrives, given its sender, its receiver and the message."""
        self.sent: list[tuple[int, int, m.Message]] = []
        """Every message that a node has sent, with its sender and receiver."""
        self.disks = {name: MemoryHistory() for name in range(SIZE + 1) if name != liar}
        self.nodes: dict[int, PbftNode] = {}
        self._options, self._nonces = options, count()
        for name in self.disks:
            self.start(name)

    def __getitem__(self, name: int) -> PbftMember:
        return self.nodes[name].member

    def start(self, name: int) -> None:
        """Start or restart the node ``name`` from what is on its disk."""
        journal = PbftJournal(self.disks[name], NodeId(name))
        self.nodes[name] = PbftNode(make_hash_committee(name), journal, self._options)

    def request(self, origin: int, base: int = 0, key: str = "key") -> m.Request:
        """Build a request from ``origin`` with a fresh nonce, without submitting it."""
        return encode_request([Proposal("note", key, b"")], NodeId(origin), next(self._nonces), base)

    def submit(self, origin: int) -> m.Digest:
        """Submit a new request at ``origin``, run until the group is idle, and return the request's digest."""
        digest = self.nodes[origin].submit(self.request(origin, self[origin].last_executed))
        self.settle()
        return digest

    def tell(self, sender: int, to: int, *messages: m.Message) -> None:
        """Deliver ``messages`` from ``sender`` to the node ``to``."""
        self.nodes[to].receive_messages(m.encode(messages), NodeId(sender))

    def tell_all(self, sender: int, *messages: m.Message) -> None:
        """Deliver ``messages`` from ``sender`` to every node, and run until the group is idle."""
        for to in self.nodes:
            self.tell(sender, to, *messages)
        self.settle()

    def tick(self, times: int = 1) -> None:
        for _ in range(times):
            for node in self.nodes.values():
                node.tick()
            self.settle()

    def settle(self) -> None:
        """Run until no node has pending work."""
        while sum(map(self._process_ready, self.nodes)):
            pass

    def _process_ready(self, name: int) -> bool:
        """Persist, send and check what the node ``name`` has pending. Return whether there was anything to do."""
        node = self.nodes[name]
        if (ready := node.take_ready()) is None:
            return False
        self.disks[name].write(PbftJournal(self.disks[name], NodeId(name)).build_history_change(ready)[0])
        for to, message in (*ready.early, *ready.late):
            for receiver in range(SIZE + 1) if to is None else (to,):
                if receiver != name:
                    self.sent.append((name, receiver, message))
                    if receiver in self.nodes and self.message_filter(name, receiver, message):
                        self.tell(name, receiver, message)
        for digest, request in ready.checks:
            node.record_check_result(digest, None if b"\xa3key" in request.body else "it is false")
        return True
