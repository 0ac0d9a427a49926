"""A small Raft cluster that a test drives step by step.

Nothing happens unless the test calls a method, and messages to or from an isolated node are dropped.
"""

from collections.abc import Iterable, Sequence
from itertools import count

from bot.basics.vocabulary import Index, Term
from bot.consensus.quorum import JointMajority, MajorityQuorum, NodeId
from bot.consensus.raft.entry import Command, CommandId, Entry, Position, RaftSnapshot
from bot.consensus.raft.membership import Configuration, MembershipChange
from bot.consensus.raft.messages import RaftMessage, ReadId
from bot.consensus.raft.node import RaftNode
from bot.consensus.raft.options import Options
from bot.consensus.raft.ready import PersistRequest, ProposalsDropped, ReadReady
from bot.consensus.raft.roles import RaftRole
from tests.consensus.memory_storage import MemoryStorage

INITIAL_POSITION = Position(Index(1), Term(1))
"""The position of the snapshot that every node starts with, so that every node knows the voters."""


def make_node_ids(*numbers: int) -> frozenset[NodeId]:
    return frozenset(map(NodeId, numbers))


def make_configuration(voters: Iterable[int], learners: Iterable[int] = ()) -> Configuration:
    """Build a Raft configuration with these voters and learners."""
    return Configuration(JointMajority(MajorityQuorum(make_node_ids(*voters))), make_node_ids(*learners))


def make_draft(number: int, origin: int = 1, *, settled: int = 0, data: bytes = b"") -> Command:
    """Build the command with the sequence number ``number`` from the node ``origin``."""
    return Command(CommandId(NodeId(origin), 1, number), settled, data)


def make_storage(configuration: Configuration, terms: Sequence[int] = ()) -> MemoryStorage:
    """Build a storage with the initial snapshot, followed by one entry for each of ``terms``.

    Each entry holds a different proposal.
    """
    disk = MemoryStorage(RaftSnapshot(INITIAL_POSITION, configuration))
    entries = tuple(
        Entry(Index(1 + nth), Term(term), make_draft(nth, origin=100 + term)) for nth, term in enumerate(terms, 1)
    )
    disk.write(PersistRequest(entries=entries))
    return disk


class Cluster:
    """Raft nodes with in-memory storage, and the messages in flight between them. Index it with a number to
    get a node.
    """

    def __init__(self, configuration: Configuration, *, strangers: int = 0, options: Options = Options()) -> None:
        """Start the members of ``configuration``, and ``strangers`` further nodes that know the configuration
        but are not in it.
        """
        configured = sorted(configuration.members)
        everybody = [*configured, *(NodeId(len(configured) + nth) for nth in range(1, strangers + 1))]
        self.options = options
        self.disks = {node: make_storage(configuration) for node in everybody}
        self.nodes: dict[NodeId, RaftNode] = {}
        self.cut: frozenset[NodeId] = frozenset()
        self.wire: list[RaftMessage] = []
        self.delivered: list[RaftMessage] = []
        self.applied: dict[NodeId, list[Entry]] = {node: [] for node in everybody}
        self.answers: dict[NodeId, list[ReadReady | ProposalsDropped]] = {node: [] for node in everybody}
        self._reads = count(1)
        for node in everybody:
            self.start(node)

    def __getitem__(self, node: int) -> RaftNode:
        return self.nodes[NodeId(node)]

    def start(self, node: int) -> None:
        """Start or restart ``node`` from what is on its disk."""
        name = NodeId(node)
        self.nodes[name] = RaftNode(name, self.disks[name], self.options, seed=node)
        self.applied[name] = []

    def lead(self, node: int) -> RaftNode:
        """Make ``node`` the leader, run until the cluster is idle, and return the node."""
        self.elect(node)
        self.settle()
        assert self[node].member.role is RaftRole.LEADER
        return self[node]

    def elect(self, node: int) -> None:
        """Run an election until ``node`` leads, and no further, so that its term has committed nothing yet."""
        for other in self.nodes.values():
            other.forget_leader()
        self[node].campaign()
        while self[node].member.role is not RaftRole.LEADER:
            assert any(peer.has_ready for peer in self.nodes.values()) or self.wire
            self.round()

    def isolate(self, *nodes: int) -> None:
        """Cut ``nodes`` off from the network, and reconnect all others."""
        self.cut = make_node_ids(*nodes)

    def settle(self) -> None:
        """Run rounds until no node has pending work and no message is in flight."""
        while any(node.has_ready for node in self.nodes.values()) or self.wire:
            self.round()

    def round(self) -> None:
        """Let each node process its pending ``RaftReady``, then deliver all messages."""
        for node in self.nodes:
            if self.nodes[node].has_ready:
                self.process_ready(node)
        self.deliver()

    def process_ready(self, node: int) -> None:
        """Process one ``RaftReady`` of ``node`` in order: send the early messages, persist, send the late
        messages, and apply.
        """
        name = NodeId(node)
        ready = self.nodes[name].take_ready()
        self.wire += ready.early
        self.disks[name].write(ready.persist)
        self.wire += ready.late
        self.applied[name] += ready.apply
        self.answers[name] += ready.respond
        self.nodes[name].advance()

    def deliver(self) -> None:
        """Deliver all messages in flight, and drop those to or from an isolated node."""
        wire, self.wire = self.wire, []
        for message in wire:
            if not self.cut & {message.source, message.target}:
                self.delivered.append(message)
                self.nodes[message.target].step(message)

    def tick(self, times: int, *nodes: int) -> None:
        """Tick ``nodes``, or all nodes if none are given, ``times`` times. The cluster settles after each tick."""
        for _ in range(times):
            for node in make_node_ids(*nodes) or self.nodes:
                self.nodes[node].tick()
            self.settle()

    def propose(self, node: int, *contents: Command | MembershipChange) -> None:
        """Propose ``contents`` at ``node``, and run until the cluster is idle."""
        self[node].propose(*contents)
        self.settle()

    def read(self, node: int) -> ReadId:
        """Request a read index at ``node``, and return the id of the read."""
        name = ReadId(NodeId(node), 1, next(self._reads))
        self[node].request_read_index(name)
        return name

    def list_applied_proposals(self, node: int) -> list[CommandId]:
        """Return the ids of the commands that ``node`` has applied since it started, without the protocol's
        own entries.
        """
        return [entry.content.id for entry in self.applied[NodeId(node)] if isinstance(entry.content, Command)]

    def list_drop_reasons(self, node: int) -> list[str]:
        """Return the reasons that ``node`` has reported for dropped requests."""
        return [answer.reason for answer in self.answers[NodeId(node)] if isinstance(answer, ProposalsDropped)]

    def list_read_indexes(self, read: ReadId, node: int) -> list[Index]:
        """Return the indexes with which ``node`` has answered ``read``."""
        read_answers = [answer for answer in self.answers[NodeId(node)] if isinstance(answer, ReadReady)]
        return [answer.index for answer in read_answers if answer.read == read]
