"""The nodes of one PBFT group, with messages that arrive at once and ticks on demand."""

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
Passes = Callable[[int, int, m.Message], bool]


def committee(me: int) -> Committee:
    return Committee("group", SIZE, NodeId(me), HashKeys(NodeId(me), SIZE))


def said(message: m.Message) -> object:
    """The statement of a signed message; any other as it is."""
    return m.decode(message.body, m.Statement) if isinstance(message, m.Signed) else message


class Nodes:
    """The test speaks for ``liar``, which has no node. All checks approve only the key ``key``.

    ``passes``: whether a message arrives, by sender and receiver. ``sent``: all messages, with these two.
    """

    def __init__(self, options: Options, liar: int | None = None) -> None:
        self.passes: Passes = lambda *_: True
        self.sent: list[tuple[int, int, m.Message]] = []
        self.disks = {one: MemoryHistory() for one in range(SIZE + 1) if one != liar}
        self.nodes: dict[int, PbftNode] = {}
        self._options, self._nonces = options, count()
        for one in self.disks:
            self.start(one)

    def __getitem__(self, name: int) -> PbftMember:
        return self.nodes[name].member

    def start(self, name: int) -> None:
        journal = PbftJournal(self.disks[name], NodeId(name))
        self.nodes[name] = PbftNode(committee(name), journal, self._options)

    def request(self, origin: int, base: int = 0, key: str = "key") -> m.Request:
        return encode_request(
            [Proposal("note", key, b"")], NodeId(origin), next(self._nonces), base
        )

    def submit(self, origin: int) -> m.Digest:
        digest = self.nodes[origin].submit(self.request(origin, self[origin].last_executed))
        self.settle()
        return digest

    def tell(self, sender: int, to: int, *messages: m.Message) -> None:
        self.nodes[to].receive_messages(m.encode(messages), NodeId(sender))

    def tell_all(self, sender: int, *messages: m.Message) -> None:
        for to in self.nodes:
            self.tell(sender, to, *messages)
        self.settle()

    def tick(self, times: int = 1) -> None:
        for _ in range(times):
            for node in self.nodes.values():
                node.tick()
            self.settle()

    def settle(self) -> None:
        while sum(map(self._turn, self.nodes)):
            pass

    def _turn(self, name: int) -> bool:
        node = self.nodes[name]
        if (ready := node.take_ready()) is None:
            return False
        self.disks[name].write(
            PbftJournal(self.disks[name], NodeId(name)).build_history_change(ready)[0]
        )
        for to, message in (*ready.early, *ready.late):
            for one in range(SIZE + 1) if to is None else (to,):
                if one != name:
                    self.sent.append((name, one, message))
                    if one in self.nodes and self.passes(name, one, message):
                        self.tell(name, one, message)
        for digest, request in ready.checks:
            node.record_check_result(digest, None if b"\xa3key" in request.body else "it is false")
        return True
