"""Bugs in how the log is copied, committed and applied."""

from copy import replace
from typing import Any

from bot.basics.vocabulary import Index
from bot.cluster.raft.journal import RaftJournal
from bot.consensus.quorum import JointMajority, MajorityQuorum
from bot.consensus.raft import election, following, leading, reconfiguring, step
from bot.consensus.raft.entry import Entry
from bot.consensus.raft.log import RaftLog
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.messages import AppendEntries, AppendEntriesResponse, Heartbeat, RaftMessage
from bot.log.history import Change as Write
from tests.lab.simulation.mutants import Patch, Table, cut_off, planting

LOG: Table = {}
mutant = planting(LOG)


# Copying the log


@mutant("entries are cut though they match", range(2, 3), "disk before promise", "commit rule")
def _(patch: Patch) -> None:
    def conflict(self: RaftLog, entries: tuple[Entry, ...]) -> tuple[Entry, ...]:
        return tuple(entry for entry in entries if entry.index > self.committed)

    patch.setattr(RaftLog, "drop_known_prefix", conflict)


@mutant("entries stay though they differ", range(1, 4), "log matching", "state machine safety")
def _(patch: Patch) -> None:
    def conflict(self: RaftLog, entries: tuple[Entry, ...]) -> tuple[Entry, ...]:
        return tuple(entry for entry in entries if entry.index > self.last_index)

    patch.setattr(RaftLog, "drop_known_prefix", conflict)


@mutant("an acknowledgement of an older term counts", range(60, 61), "commit rule", "liveness", "invariant of a member")
def _(patch: Patch) -> None:
    def of_this_term(member: RaftMember, message: RaftMessage) -> bool:
        return isinstance(message, AppendEntriesResponse) or before(member, message)

    before = step._reconcile_term
    patch.setattr(step, "_reconcile_term", of_this_term)


# Committing and applying


@mutant("an older term's entry is committed by count", range(1, 3), "commit rule")
def _(patch: Patch) -> None:
    def commit(member: RaftMember) -> bool:
        acked = {node: progress.match for node, progress in member.progress.items()}
        index = member.configuration.voters.compute_commit_index(acked)
        news = index > member.log.committed
        member.log.commit_to(max(index, member.log.committed))
        return news

    patch.setattr(leading, "advance_commit_index", commit)
    patch.setattr(reconfiguring, "advance_commit_index", commit)


@mutant("the leader counts itself before its disk has the entry", range(8, 11), "commit rule")
def _(patch: Patch) -> None:
    def append_contents(member: RaftMember, contents: Any) -> None:
        before(member, contents)
        member.progress[member.me].record_acknowledgement(member.log.last_index)

    before = leading.append_contents
    patch.setattr(leading, "append_contents", append_contents)
    patch.setattr(election, "append_contents", append_contents)


@mutant("half of the voters is a majority", range(1, 3), "commit rule", "election safety")
def _(patch: Patch) -> None:
    def committed(self: MajorityQuorum, acked: Any) -> Index:
        ranked = sorted((acked.get(voter, Index(0)) for voter in self.voters), reverse=True)
        return ranked[max(0, len(ranked) // 2 - 1)] if ranked else before(self, acked)

    before = MajorityQuorum.compute_commit_index
    patch.setattr(MajorityQuorum, "compute_commit_index", committed)


@mutant("a leader commits by the new half alone", range(1, 4), "commit rule")
def _(patch: Patch) -> None:
    patch.setattr(JointMajority, "compute_commit_index", lambda self, acked: self.incoming.compute_commit_index(acked))


@mutant("a learner counts", range(4, 5), "commit rule")
def _(patch: Patch) -> None:
    def commit(member: RaftMember) -> bool:
        whole, learners = member.configuration, member.configuration.learners
        both = (half.voters for half in (whole.voters.incoming, whole.voters.outgoing))
        voters = JointMajority(*(MajorityQuorum(half | learners if half else half) for half in both))
        member.configuration = replace(whole, voters=voters, learners=frozenset())
        news = before(member)
        member.configuration = whole
        return news

    before = leading.advance_commit_index
    patch.setattr(leading, "advance_commit_index", commit)
    patch.setattr(reconfiguring, "advance_commit_index", commit)


@mutant("a follower takes for committed what it has", range(1, 3), "commit rule")
def _(patch: Patch) -> None:
    def append(member: RaftMember, message: AppendEntries) -> None:
        before(member, message)
        member.log.commit_to(member.log.last_index)

    before = following.handle_append_entries
    patch.setattr(following, "handle_append_entries", append)


@mutant(
    "a leader tells more to be committed than a follower is known to have",
    range(6, 9),
    "commit rule",
    "state machine safety",
    "invariant of a member",
    tune=cut_off,
)
def _(patch: Patch) -> None:
    def beat(member: RaftMember) -> None:
        for node in member.progress:
            if node != member.me:
                commit, read = member.log.committed, member.reads.newest_number
                member.send(Heartbeat(member.me, node, member.term, commit, read))

    def heard(member: RaftMember, message: Heartbeat) -> None:
        before(member, replace(message, commit=min(message.commit, member.log.last_index)))

    before = following.handle_heartbeat
    patch.setattr(leading, "send_heartbeats", beat)
    patch.setattr(following, "handle_heartbeat", heard)


@mutant("what is not committed is applied", range(1, 3), "state machine safety", "invariant of a member", "commit rule")
def _(patch: Patch) -> None:
    def to_write(self: RaftJournal, wanted: Any) -> Write:
        made = before(self, wanted)
        return replace(made, commit_to=wanted.entries[-1].index) if wanted.entries else made

    before = RaftJournal.build_history_change
    patch.setattr(RaftJournal, "build_history_change", to_write)
