"""Checks what must be true for all members together after every step (Figure 3.2). No member could check it alone.

A check takes the same time however long the log is. It must not ask the code under test: it counts quorums itself, and
reads the disks.
"""

import re
from bisect import bisect_right
from collections.abc import Callable, Sequence
from copy import replace
from dataclasses import dataclass
from typing import Protocol

from bot.basics.vocabulary import Index, Term
from bot.cluster.frame import decode_proposal
from bot.cluster.raft.journal import to_replica_id
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Command, Entry, EntryContent
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.membership import Configuration, MembershipChange
from bot.consensus.raft.messages import AppendEntriesResponse, RaftMessage, RequestVoteResponse
from bot.consensus.raft.roles import RaftRole
from bot.log.chain import hash_entry
from bot.log.history import CommittedHead, Vote
from bot.log.port import MEMBERSHIP_CHANGED
from bot.record import codec
from bot.record.entry import CommittedEntry
from bot.record.payload import MembershipChanged

Names = frozenset[NodeId]
NOBODY: Names = frozenset()


@dataclass(frozen=True, slots=True)
class Electorate:
    """A decision needs a majority of ``incoming``, and of ``outgoing`` if not empty; ``later`` become learners.

    Computed from the log alone (dissertation §4.1, §4.3), to check what the members believe.
    """

    incoming: Names
    outgoing: Names = NOBODY
    learners: Names = NOBODY
    later: Names = NOBODY

    def after(self, committed: CommittedEntry) -> Electorate:
        """The electorate after a change of members, as the log entry describes it."""
        change: MembershipChanged = codec.from_bytes(MEMBERSHIP_CHANGED, committed.entry.payload)
        how, _, what = change.change.partition(":")
        changes = [(kind, NodeId(int(node))) for kind, node in re.findall(r"(\w+) (\d+)", what)]
        if how == "auto" and not changes:
            return Electorate(self.incoming, NOBODY, self.learners | self.later)
        both = how != "auto" or len(changes) > 1
        after = replace(self, outgoing=self.incoming) if both else self
        for kind, node in changes:
            after = _one(after, kind, node)
        return after

    def is_as(self, believed: Configuration) -> bool:
        voters, learning = believed.voters, (believed.learners, believed.learners_next)
        mine = (self.incoming, self.outgoing, self.learners, self.later)
        return mine == (voters.incoming.voters, voters.outgoing.voters, *learning)

    def __str__(self) -> str:
        names = (self.incoming, self.outgoing, self.learners, self.later)
        return " ".join(str(sorted(each)) for each in names)


def _one(before: Electorate, kind: str, node: NodeId) -> Electorate:
    if kind == "update":
        return before
    one = frozenset({node})
    learners, later = before.learners - one, before.later - one
    gone = Electorate(before.incoming - one, before.outgoing, learners, later)
    if kind == "voter":
        return replace(gone, incoming=gone.incoming | one)
    if kind == "remove":
        return gone
    if node in before.outgoing:  # it becomes a learner when it stops voting
        return replace(gone, later=later | one)
    return replace(gone, learners=learners | one)


class Violated(Exception):
    """``check``: which one failed; the message says for whom."""

    def __init__(self, check: str, found: str) -> None:
        super().__init__(found)
        self.check = check


class Held(Protocol):
    """What a disk would have after a crash: whether an entry is there, where the log ends, and the vote."""

    def has_entry(self, index: Index, term: Term) -> bool: ...

    @property
    def synced(self) -> Index: ...

    def promised(self) -> Vote: ...


class Checks:
    """``disks``: of all members that ever were; None for a lost one, whose contents are unknown."""

    def __init__(self, founders: Electorate) -> None:
        self.agreed: list[CommittedEntry] = []
        self.on_agreed: Callable[[CommittedEntry], None] = lambda _: None
        self.disks: dict[NodeId, Held | None] = {}
        self.leaders: dict[Term, NodeId] = {}
        self.committed = Index(0)  # by any leader
        self._hashes: list[bytes] = []  # of ``agreed``
        self._votes: dict[tuple[NodeId, Term], NodeId] = {}
        self._changes: dict[NodeId, list[Index]] = {}  # where each member's log changes the members
        self._begun: set[Term] = {Term(0)}  # terms in which somebody asked for votes
        self._electorates: list[tuple[Index, Electorate]] = [(Index(0), founders)]
        self._log: dict[tuple[Index, Term], tuple[Term, EntryContent]] = {}
        self._reached: dict[Term, Index] = {}  # how far the leader of a term has committed
        self._terms: dict[Index, Term] = {}  # of the last entry of each such commit
        self._seen: dict[NodeId, Index] = {}

    @property
    def digest(self) -> str:
        """The last hash of the chain over everything that was agreed on."""
        return self._hashes[-1].hex()[:16] if self._hashes else ""

    def inherit(self, run: Sequence[CommittedEntry]) -> None:
        """The log that the group is founded on."""
        for committed in run:
            self._agree(committed)
            self._begun.add(committed.entry.term)
        self.committed = Index(len(run))

    def started(self, member: RaftMember, head: CommittedHead, rest: Sequence[CommittedEntry]) -> None:
        """``rest``: what the disk has after the entries that are agreed on, if it has more."""
        if member.log.committed < head.index:
            raise Violated("monotonic commit", f"{member.me} restarts at {member.log.committed}")
        self._seen[member.me] = member.log.committed
        self.applied(member.me, Index(head.index - len(rest)), rest, head.hash)

    def looked(self, member: RaftMember) -> None:
        """Called after every step of ``member``."""
        if member.term not in self._begun:
            self._begins(member)
        if member.role is RaftRole.LEADER and self.leaders.get(member.term) != member.me:
            self._elected(member)
        index, before = member.log.committed, self._seen[member.me]
        if index == before:
            return
        if index < before:
            raise Violated("monotonic commit", f"{member.me} falls from {before} to {index}")
        self._seen[member.me] = index
        if index > self.committed:
            self._committed(member, index)

    def wrote(self, me: NodeId, entries: Sequence[Entry], before: Term | None) -> None:
        """``before``: the term of the entry before the first.

        Entries with the same index and term must be equal, and so must the entries before them.
        """
        self._changes_of(me, entries)
        for entry in entries:
            mine = (before or Term(0), entry.content)
            known = self._log.setdefault((entry.index, entry.term), mine)
            if known is not mine and known != mine and not _same(known, mine):
                raise Violated("log matching", f"{me} has another {entry.index} of {entry.term}")
            before = entry.term

    def _changes_of(self, me: NodeId, entries: Sequence[Entry]) -> None:
        """A log may have a new change of members only if the earlier ones are agreed on (§4.1)."""
        first = entries[0].index
        known = self._changes[me] = [at for at in self._changes.get(me, ()) if at < first]
        for entry in entries:
            if isinstance(entry.content, MembershipChange):
                if known and known[-1] > len(self.agreed):
                    what = f"{me} has changes of members at {known[-1]} and {entry.index}"
                    raise Violated("one change at a time", f"{what}, {len(self.agreed)} are agreed")
                known.append(entry.index)

    def voted(self, me: NodeId, term: Term, vote: NodeId) -> None:
        known = self._votes.setdefault((me, term), vote)
        if known != vote:
            raise Violated("one vote a term", f"{me} votes for {known} and {vote} in term {term}")

    def promises(self, message: RaftMessage) -> None:
        """Called when a promise is sent: it must be on disk, or a later promise that replaces it."""
        disk = self.disks[message.source]
        if disk is None:
            return
        match message:
            case RequestVoteResponse(granted=True, pre=False):
                self.voted(message.source, message.term, message.target)
                promised, kept = disk.promised(), to_replica_id(message.target)
                is_met = promised.candidate == kept or promised.term > message.term
            case AppendEntriesResponse(index=index, hint=None):
                promised = disk.promised()
                is_met = index <= disk.synced or promised.term > message.term
            case _:
                return
        if not is_met or promised.term < message.term:
            raise Violated("disk before promise", f"{message} is not on disk")

    def applied(self, me: NodeId, after: Index, run: Sequence[CommittedEntry], digest: bytes) -> None:
        """``digest``: the hash of the chain at the end of ``run``."""
        for nth, committed in enumerate(run, after + 1):
            if committed.entry.index != nth:
                raise Violated("state machine safety", f"{me} applies {committed} as the {nth}.")
            if nth > self.committed:
                raise Violated("state machine safety", f"{me} applies {nth}, not committed")
            if nth > len(self.agreed):
                self._agree(committed)
                self._electorate(committed)
            elif self.agreed[nth - 1] != committed:
                raise Violated("state machine safety", f"{me} applies another {nth}: {committed}")
        end = after + len(run)
        if end and self._hashes[end - 1] != digest:
            raise Violated("state machine safety", f"{me} has another history up to {end}")

    def _agree(self, committed: CommittedEntry) -> None:
        self.agreed.append(committed)
        self._hashes.append(hash_entry(self._hashes[-1] if self._hashes else bytes(32), committed))
        self.on_agreed(committed)

    def _begins(self, member: RaftMember) -> None:
        """Only a candidate starts a term; a pre-vote does not (§9.6)."""
        if member.role not in (RaftRole.CANDIDATE, RaftRole.LEADER):
            raise Violated("terms", f"{member.me} is in {member.term}, in which nobody campaigned")
        self._begun.add(member.term)

    def _electorate(self, committed: CommittedEntry) -> None:
        if committed.entry.kind == MEMBERSHIP_CHANGED:
            _, before = self._electorates[-1]
            self._electorates.append((committed.entry.index, before.after(committed)))

    def _halves(self, member: RaftMember) -> list[frozenset[NodeId]]:
        """The voters, according to what ``member`` has applied. Raises if it counts on others."""
        applied = member.log.applied
        if applied > len(self.agreed):  # not reported here yet
            voters = member.configuration.voters
            return [voters.incoming.voters, voters.outgoing.voters]
        at = bisect_right(self._electorates, applied, key=lambda one: one[0])
        _, electorate = self._electorates[at - 1]
        if not electorate.is_as(member.configuration):
            what = f"{member.me} counts on {member.configuration} at {applied}"
            raise Violated("membership", f"{what}, and the log says {electorate}")
        return [electorate.incoming, electorate.outgoing]

    def _elected(self, member: RaftMember) -> None:
        """Election safety (§3.4), and leader completeness (§3.6.3): its log has what earlier leaders committed."""
        other = self.leaders.setdefault(member.term, member.me)
        if other != member.me:
            raise Violated("election safety", f"{other} and {member.me} lead {member.term}")
        for half in self._halves(member):
            votes = sum(self._votes.get((voter, member.term)) == member.me for voter in half)
            if half and votes <= len(half) // 2:
                what = f"{member.me} leads {member.term} by {votes} votes of {sorted(half)}"
                raise Violated("election safety", what)
        index = max((at for term, at in self._reached.items() if term < member.term), default=0)
        if index and not self._has(member, Index(index)):
            raise Violated("leader completeness", f"{member.me} leads without entry {index}")

    def _has(self, member: RaftMember, index: Index) -> bool:
        """Whether the entry is in its log, or in the snapshot on its disk that replaced the start of the log."""
        if index >= member.log.first_index:
            return member.log.find_term(index) == self._terms[index]
        disk = self.disks[member.me]
        return disk is not None and disk.has_entry(index, self._terms[index])

    def _committed(self, member: RaftMember, index: Index) -> None:
        """A leader commits only an entry of its own term that is on the disks of a majority."""
        term = member.log.find_term(index)
        if member.role is not RaftRole.LEADER or term != member.term:
            raise Violated("commit rule", f"{member.me} commits {index} of {term} in {member.term}")
        for half in self._halves(member):
            disks = [self.disks.get(voter) for voter in half]
            have = sum(disk is None or disk.has_entry(index, term) for disk in disks)
            if half and have <= len(half) // 2:
                what = f"{index} of {term} is on {have} disks of {sorted(half)}"
                raise Violated("commit rule", what)
        self.committed, self._reached[term], self._terms[index] = index, index, term


def _same(one: tuple[Term, EntryContent], other: tuple[Term, EntryContent]) -> bool:
    """Whether they are equal except for texts: a slow member may get an entry from a disk where they are erased."""
    (before, this), (earlier, that) = one, other
    if not (isinstance(this, Command) and isinstance(that, Command)):
        return False
    proposal, heard = (replace(decode_proposal(each.data), texts=()) for each in (this, that))
    return (before, this.id, proposal) == (earlier, that.id, heard)
