"""Bugs in what a member promises, and in how a leader comes about."""

from copy import replace
from typing import Any

from bot.basics.vocabulary import Term
from bot.cluster.raft.journal import RaftJournal
from bot.consensus.quorum import JointMajority, MajorityQuorum, NodeId
from bot.consensus.raft import election, step
from bot.consensus.raft.entry import HardState, Position
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.membership import Configuration
from bot.consensus.raft.messages import RaftMessage, RequestVote, RequestVoteResponse
from bot.consensus.raft.node import RaftNode
from bot.consensus.raft.ready import RaftReady
from tests.lab.simulation.mutants import Patch, Table, changing, losing, planting, splitting

ELECTIONS: Table = {}
mutant = planting(ELECTIONS)


# What a member promises


@mutant("a vote is not written down", range(1, 3), "disk before promise")
def _(patch: Patch) -> None:
    def vote(self: RaftJournal, hard: HardState) -> Any:
        return replace(before(self, hard), candidate=None)

    before = RaftJournal._build_vote_record
    patch.setattr(RaftJournal, "_build_vote_record", vote)


@mutant("a vote is forgotten at a restart", range(8, 9), "one vote a term", "election safety")
def _(patch: Patch) -> None:
    before = RaftJournal.read_hard_state
    patch.setattr(RaftJournal, "read_hard_state", lambda self: replace(before(self), vote=None))


@mutant("the term is forgotten at a restart", range(7, 10), "terms", "one vote a term", "invariant of a member")
def _(patch: Patch) -> None:
    def hard(self: RaftJournal) -> HardState:
        kept = before(self)
        return HardState(self.find_term(self.get_last_index()) or Term(0), None, kept.commit)

    before = RaftJournal.read_hard_state
    patch.setattr(RaftJournal, "read_hard_state", hard)


@mutant("answers leave before the disk has what they promise", range(1, 3), "disk before promise")
def _(patch: Patch) -> None:
    def send(self: RaftMember, message: RaftMessage) -> None:
        (self.late_messages if message.target == self.me else self.early_messages).append(message)

    patch.setattr(RaftMember, "send", send)


@mutant("a write of a vote is not synced", range(1, 3), "disk before promise")
def _(patch: Patch) -> None:
    patch.setattr(HardState, "needs_sync", lambda self, before: False)


@mutant("nothing is synced", range(1, 3), "disk before promise", "commit rule")
def _(patch: Patch) -> None:
    def ready(self: RaftNode) -> RaftReady:
        made = before(self)
        return replace(made, persist=replace(made.persist, sync=False))

    before = RaftNode.take_ready
    patch.setattr(RaftNode, "take_ready", ready)


@mutant(
    "a lost disk is taken for a new one under the old name",
    range(3, 6),
    "one vote a term",
    "invariant of a member",
    "linear log",
    tune=losing,
)
def _(patch: Patch) -> None:
    def start(self: RaftJournal, me: NodeId, *, fresh: bool) -> int:
        return before(self, me, fresh=self._history.get_vote().member is None)

    before = RaftJournal.record_start
    patch.setattr(RaftJournal, "record_start", start)


# Elections


@mutant("whoever asks gets a vote", range(4, 5), "one vote a term")
def _(patch: Patch) -> None:
    def consider(member: RaftMember, message: RequestVote) -> None:
        if message.last.is_up_to_date_with(member.log.last_position) and not message.pre:
            member.vote = None
        before(member, message)

    before = election.handle_vote_request
    patch.setattr(election, "handle_vote_request", consider)


@mutant("a candidate's log is not compared", range(2, 3), "leader completeness")
def _(patch: Patch) -> None:
    patch.setattr(Position, "is_up_to_date_with", lambda self, other: True)


@mutant("a vote that comes twice counts twice", range(1, 4), "election safety", tune=splitting)
def _(patch: Patch) -> None:
    def count(member: RaftMember, message: RequestVoteResponse) -> None:
        if message.source in member.votes and message.granted:
            silent = member.configuration.voters.voters - member.votes.keys()
            member.votes |= dict.fromkeys(sorted(silent)[:1], True)
        before(member, message)

    before = election.handle_vote_response
    patch.setattr(election, "handle_vote_response", count)


@mutant("a candidate is elected by the new half alone", range(15, 16), "election safety", tune=changing)
def _(patch: Patch) -> None:
    def count(member: RaftMember, message: RequestVoteResponse) -> None:
        whole = member.configuration
        member.configuration = replace(
            whole, voters=JointMajority(whole.voters.incoming), learners_next=frozenset(), auto_leave=False
        )
        before(member, message)
        member.configuration = whole

    before = election.handle_vote_response
    patch.setattr(election, "handle_vote_response", count)


@mutant("a learner's vote counts", range(3, 6), "election safety")
def _(patch: Patch) -> None:
    def voters(self: Configuration) -> JointMajority:
        both = (half.voters for half in (self.voters.incoming, self.voters.outgoing))
        return JointMajority(*(MajorityQuorum(half | self.learners if half else half) for half in both))

    def count(member: RaftMember, message: RequestVoteResponse) -> None:
        member.votes.setdefault(message.source, message.granted)
        whole = member.configuration
        member.configuration = replace(whole, voters=voters(whole), learners=frozenset())
        before(member, message)
        member.configuration = whole

    def ask(member: RaftMember, term: Term, *, pre: bool = False, transfer: bool = False) -> None:
        asked(member, term, pre=pre, transfer=transfer)
        for learner in sorted(member.configuration.learners):
            member.send(RequestVote(member.me, learner, term, member.log.last_position, pre, transfer))

    before, asked = election.handle_vote_response, election._request_votes
    patch.setattr(election, "handle_vote_response", count)
    patch.setattr(election, "_request_votes", ask)


@mutant("whoever asks whether he would win raises the term", range(1, 3), "terms")
def _(patch: Patch) -> None:
    def of_this_term(member: RaftMember, message: RaftMessage) -> bool:
        if isinstance(message, RequestVote) and message.pre and message.term > member.term:
            return before(member, replace(message, pre=False))
        return before(member, message)

    before = step._reconcile_term
    patch.setattr(step, "_reconcile_term", of_this_term)
