"""Runs the commands of etcd/raft's interaction tests on our Raft nodes, and renders the results in etcd's format."""

from collections.abc import Callable, Iterable
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import Index, Term
from bot.consensus.quorum import JointMajority, MajorityQuorum, NodeId
from bot.consensus.raft.entry import Command, CommandId, Entry, HardState, Position, RaftSnapshot
from bot.consensus.raft.membership import Change, Configuration, JointTransition, MembershipChange
from bot.consensus.raft.messages import (
    AppendEntries,
    AppendEntriesResponse,
    Forward,
    Heartbeat,
    HeartbeatResponse,
    InstallSnapshot,
    RaftMessage,
    RequestVote,
    RequestVoteResponse,
)
from bot.consensus.raft.node import RaftNode
from bot.consensus.raft.options import Options
from bot.consensus.raft.progress import InflightLimit
from bot.consensus.raft.ready import RaftReady
from bot.consensus.raft.roles import RaftRole
from tests.consensus.datadriven import Case
from tests.consensus.harness import parse_membership_changes
from tests.consensus.memory_storage import MemoryStorage
from tests.consensus.pictures import render_progress

ETCD_STATE_NAMES = {
    RaftRole.FOLLOWER: "StateFollower",
    RaftRole.PRE_CANDIDATE: "StatePreCandidate",
    RaftRole.CANDIDATE: "StateCandidate",
    RaftRole.LEADER: "StateLeader",
}
CHANGE_KINDS_BY_LETTER = {"v": "voter", "l": "learner", "r": "remove", "u": "update"}
NEVER = 2**62
UNLIMITED = Options(
    entry_size=NEVER, message_size=NEVER, apply_size=NEVER, uncommitted_size=NEVER, window=InflightLimit(NEVER, NEVER)
)
"""Raft options in which no size limit has any effect."""
ETCD_LOG_PREFIXES = ("INFO", "DEBUG", "WARN", "ERROR")
"""The prefixes of etcd's own log lines, which describe its code and not the protocol."""


def normalize_transcript(lines: Iterable[str]) -> list[str]:
    """Return ``lines`` without etcd's log lines, empty lines, indentation, and the ``ok`` that stands for no output.

    The indentation is removed because etcd's log lines affect it.
    """
    stripped = [line.strip() for line in lines]
    return [line for line in stripped if line and line != "ok" and not line.startswith(ETCD_LOG_PREFIXES)]


@dataclass
class TranscriptRunner:
    """Runs the cases of one transcript. It holds the nodes, the messages in flight and the output."""

    nodes: dict[NodeId, RaftNode] = field(default_factory=dict)
    disks: dict[NodeId, MemoryStorage] = field(default_factory=dict)
    wire: list[RaftMessage] = field(default_factory=list)
    quiet: bool = False
    """Whether the output is suppressed."""
    said: list[str] = field(default_factory=list)
    """The output lines of the current case."""
    proposals: int = 0

    def run(self, case: Case) -> list[str]:
        """Run the command of ``case``, and return its output lines."""
        self.said = []
        quiet = self.quiet or case.arguments.get("log-level") == ("none",)
        COMMANDS[case.command](self, case)
        return [] if quiet else self.said

    def add_nodes(self, case: Case) -> None:
        voters, learners = (
            frozenset(NodeId(int(word)) for word in case.arguments.get(name, ())) for name in ("voters", "learners")
        )
        members = Configuration(JointMajority(MajorityQuorum(voters)), learners)
        index = Index(int(case.arguments.get("index", ("0",))[0]))
        for _ in range(int(case.words[0])):
            node = NodeId(len(self.nodes) + 1)
            last = Position(index, Term(1 if index else 0))
            disk = MemoryStorage(RaftSnapshot(last, members), HardState(commit=index))
            self.disks[node] = disk
            self.nodes[node] = RaftNode(node, disk, parse_raft_options(case), seed=node)

    def process_ready(self, node: NodeId) -> None:
        ready = self.nodes[node].take_ready()
        self.said += render_ready(ready, self.nodes[node].member.hard_state)
        self.disks[node].write(ready.persist)
        self.wire += (*ready.early, *ready.late)
        self.nodes[node].advance()
        self.disks[node].save(self.nodes[node].create_snapshot(b""))

    def deliver(self, node: NodeId, *, drop: bool = False, kind: str = "") -> None:
        """Deliver or drop the messages in flight to ``node``. If ``kind`` is given, only messages of that
        type are affected.
        """
        for message in self.list_pending_messages(node, kind):
            self.wire.remove(message)
            self.said += [("dropped: " if drop else "") + render_message(message)]
            if not drop:
                self.nodes[node].step(message)

    def list_pending_messages(self, node: NodeId, kind: str = "") -> list[RaftMessage]:
        addressed = [message for message in self.wire if message.target == node]
        return [message for message in addressed if not kind or render_message(message).split()[1] == kind]

    def stabilize(self, among: list[NodeId]) -> None:
        """Process ``RaftReady`` batches and deliver messages for the nodes in ``among`` until they are all idle."""
        busy = True
        while busy:
            busy = False
            for node in among:
                if self.nodes[node].has_ready:
                    self.said.append(f"> {node} handling Ready")
                    self.process_ready(node)
                    busy = True
            for node in among:
                if self.list_pending_messages(node):
                    self.said.append(f"> {node} receiving messages")
                    self.deliver(node)
                    busy = True


def parse_raft_options(case: Case) -> Options:
    arguments = case.arguments
    window = InflightLimit(int(arguments["inflight"][0]), NEVER) if "inflight" in arguments else UNLIMITED.window
    return replace(
        UNLIMITED,
        election_ticks=3,
        window=window,
        apply_size=1 if "max-committed-size-per-ready" in arguments else UNLIMITED.apply_size,
        lease_reads=arguments.get("read-only") == ("lease-based",),
        pre_vote=arguments.get("prevote") == ("true",),
        check_quorum=arguments.get("checkquorum") == ("true",),
        check_changes=arguments.get("disable-conf-change-validation") != ("true",),
    )


def parse_node_ids(words: Iterable[str]) -> list[NodeId]:
    return [NodeId(int(word)) for word in words]


def parse_first_node_id(case: Case) -> NodeId:
    """Return the node that the first argument of ``case`` names."""
    return NodeId(int(case.words[0]))


def run_propose(group: TranscriptRunner, case: Case) -> None:
    group.proposals += 1
    proposal = CommandId(parse_first_node_id(case), 1, group.proposals)
    group.nodes[parse_first_node_id(case)].propose(Command(proposal, 0, case.words[1].encode()))


def run_propose_conf_change(group: TranscriptRunner, case: Case) -> None:
    transition = JointTransition(case.arguments.get("transition", ("auto",))[0])
    group.nodes[parse_first_node_id(case)].propose(MembershipChange(tuple(parse_membership_changes(case)), transition))


def run_deliver_messages(group: TranscriptRunner, case: Case) -> None:
    kind = case.arguments.get("type", ("",))[0]
    for node in parse_node_ids(case.words):
        group.deliver(node, kind=kind)
    for node in parse_node_ids(case.arguments.get("drop", ())):
        group.deliver(node, drop=True, kind=kind)


def run_compact(group: TranscriptRunner, case: Case) -> None:
    group.disks[parse_first_node_id(case)].compact(Index(int(case.words[1])))
    group.said += render_log(group.disks[parse_first_node_id(case)])


def run_send_snapshot(group: TranscriptRunner, case: Case) -> None:
    source, target = parse_node_ids(case.words)
    term = group.nodes[source].member.term
    group.wire.append(InstallSnapshot(source, target, term, group.disks[source].read_snapshot()))
    group.said += [render_message(group.wire[-1])]


def report_raft_states(group: TranscriptRunner, case: Case) -> None:
    for node, automaton in group.nodes.items():
        member = automaton.member
        voter = "Voter" if node in member.configuration.voters.voters else "Non-Voter"
        lead = member.leader or 0
        state = ETCD_STATE_NAMES[member.role]
        group.said.append(f"{node}: {state} ({voter}) Term:{member.term} Lead:{lead}")


def report_follower_progress(group: TranscriptRunner, case: Case) -> None:
    for node, progress in group.nodes[parse_first_node_id(case)].member.progress.items():
        group.said.append(f"{node}: {render_progress(progress)}")


def run_tick_heartbeat(group: TranscriptRunner, case: Case) -> None:
    group.nodes[parse_first_node_id(case)].tick()


def set_election_timeout(group: TranscriptRunner, case: Case) -> None:
    group.nodes[parse_first_node_id(case)].member.election_timeout = int(case.arguments["timeout"][0])


def set_log_level(group: TranscriptRunner, case: Case) -> None:
    group.quiet = case.words[0] == "none"


COMMANDS: dict[str, Callable[[TranscriptRunner, Case], None]] = {
    "log-level": set_log_level,
    "add-nodes": TranscriptRunner.add_nodes,
    "campaign": lambda group, case: group.nodes[parse_first_node_id(case)].campaign(),
    "compact": run_compact,
    "deliver-msgs": run_deliver_messages,
    "forget-leader": lambda group, case: group.nodes[parse_first_node_id(case)].forget_leader(),
    "process-ready": lambda group, case: group.process_ready(parse_first_node_id(case)),
    "propose": run_propose,
    "propose-conf-change": run_propose_conf_change,
    "raft-log": lambda group, case: group.said.extend(render_log(group.disks[parse_first_node_id(case)])),
    "raft-state": report_raft_states,
    "report-unreachable": lambda group, case: group.nodes[parse_first_node_id(case)].report_unreachable(
        parse_node_ids(case.words)[1]
    ),
    "send-snapshot": run_send_snapshot,
    "set-randomized-election-timeout": set_election_timeout,
    "stabilize": lambda group, case: group.stabilize(parse_node_ids(case.words) or list(group.nodes)),
    "status": report_follower_progress,
    "tick-heartbeat": run_tick_heartbeat,
}


def render_log(disk: MemoryStorage) -> list[str]:
    entries = disk.read_entries(Index(disk.get_first_index() - 1), disk.get_last_index(), 2**62)
    empty = f"log is empty: first index={disk.get_first_index()}, last index={disk.get_last_index()}"
    return [render_entry(entry) for entry in entries] or [empty]


def render_ready(ready: RaftReady, hard: HardState) -> list[str]:
    persist = ready.persist
    sync = bool(persist.entries) or (persist.sync and persist.snapshot is None)
    lines = [f"Ready MustSync={str(sync).lower()}:"]
    if ready.outlook is not None:
        lines.append(f"Lead:{ready.outlook.leader or 0} State:{ETCD_STATE_NAMES[ready.outlook.role]}")
    if persist.hard is not None:
        vote = f" Vote:{hard.vote}" if hard.vote else ""
        lines.append(f"HardState Term:{hard.term}{vote} Commit:{hard.commit}")
    lines += ["Entries:", *map(render_entry, persist.entries)] if persist.entries else []
    if persist.snapshot is not None:
        lines.append(f"Snapshot {render_snapshot(persist.snapshot)}")
    lines += ["CommittedEntries:", *map(render_entry, ready.apply)] if ready.apply else []
    messages = [*ready.early, *ready.late]
    return lines + (["Messages:", *map(render_message, messages)] if messages else [])


def render_entry(entry: Entry) -> str:
    match entry.content:
        case Command(data=data):
            text = data.decode().replace('"', '\\"')
            description = f'EntryNormal "{text}"'
        case MembershipChange(changes=membership_changes):
            words = [f"{kind}{change.node}" for change in membership_changes for kind in find_change_letters(change)]
            description = " ".join(["EntryConfChangeV2", *words])
        case _:
            description = 'EntryNormal ""'
    return f"{entry.term}/{entry.index} {description}"


def find_change_letters(change: Change) -> list[str]:
    """Return a list with the letter that etcd uses for the kind of ``change``."""
    return [name for name, kind in CHANGE_KINDS_BY_LETTER.items() if kind == change.kind]


def render_snapshot(snapshot: RaftSnapshot) -> str:
    members, last = snapshot.configuration, snapshot.last

    def render_node_list(nodes: Iterable[NodeId]) -> str:
        return f"[{' '.join(map(str, sorted(nodes)))}]"

    return (
        f"Index:{last.index} Term:{last.term} "
        f"ConfState:Voters:{render_node_list(members.voters.incoming.voters)} "
        f"VotersOutgoing:{render_node_list(members.voters.outgoing.voters)} "
        f"Learners:{render_node_list(members.learners)} LearnersNext:{render_node_list(members.learners_next)} "
        f"AutoLeave:{str(members.auto_leave).lower()}"
    )


def render_message(message: RaftMessage) -> str:
    head = f"{message.source}->{message.target}"
    term = f" Term:{message.term}" if message.term else ""
    commit_index = isinstance(message, AppendEntries | Heartbeat) and message.commit
    commit = f" Commit:{commit_index}" if commit_index else ""
    match message:
        case RequestVote(last=last, pre=pre):
            kind = "MsgPreVote" if pre else "MsgVote"
            return f"{head} {kind}{term} Log:{last.term}/{last.index}"
        case RequestVoteResponse(granted=granted, pre=pre):
            kind = "MsgPreVoteResp" if pre else "MsgVoteResp"
            return f"{head} {kind}{term} Log:0/0{'' if granted else ' Rejected (Hint: 0)'}"
        case AppendEntries(previous=previous, entries=entries):
            listed = f" Entries:[{', '.join(map(render_entry, entries))}]" if entries else ""
            return f"{head} MsgApp{term} Log:{previous.term}/{previous.index}{commit}{listed}"
        case AppendEntriesResponse(index=index, hint=None):
            return f"{head} MsgAppResp{term} Log:0/{index}"
        case AppendEntriesResponse(index=index, hint=Position() as hint):
            where = f"Log:{hint.term}/{index} Rejected (Hint: {hint.index})"
            return f"{head} MsgAppResp{term} {where}"
        case Heartbeat():
            return f"{head} MsgHeartbeat{term} Log:0/0{commit}"
        case HeartbeatResponse():
            return f"{head} MsgHeartbeatResp{term} Log:0/0"
        case InstallSnapshot(snapshot=snapshot):
            return f"{head} MsgSnap{term} Log:0/0\n  Snapshot: {render_snapshot(snapshot)}"
        case Forward():
            return f"{head} MsgProp{term}"
        case _:
            raise AssertionError(f"never in these files: {message}")
