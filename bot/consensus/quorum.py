"""Simple and joint majorities: what they have committed, how they have voted, and how they are printed.

Source: Ongaro, "Consensus: Bridging Theory and Practice", §3.4 and §4.3.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import NewType

from bot.basics.vocabulary import Index

NodeId = NewType("NodeId", int)
"""Identifies one member for as long as it has its disk. Ids start at 1.

Ids are never reused: a member that lost its disk gets a new one.
"""

INFINITE_INDEX = Index(2**64 - 1)
"""The commit index of a majority without voters, so that it never holds back a joint majority."""


class VoteResult(StrEnum):
    """The outcome of a vote so far."""

    PENDING = "pending"
    LOST = "lost"
    WON = "won"


@dataclass(frozen=True, slots=True)
class MajorityQuorum:
    """A quorum of more than half of ``voters``. Without voters, it commits everything and wins every vote."""

    voters: frozenset[NodeId] = frozenset()

    def compute_commit_index(self, acked: Mapping[NodeId, Index]) -> Index:
        """Return the highest index that a majority has acknowledged.

        A voter that is missing in ``acked`` has acknowledged nothing.
        """
        if not self.voters:
            return INFINITE_INDEX
        ranked = sorted((acked.get(voter, Index(0)) for voter in self.voters), reverse=True)
        return ranked[len(ranked) // 2]

    def tally_votes(self, votes: Mapping[NodeId, bool]) -> VoteResult:
        """Return whether ``votes`` have won the majority, can no longer win it, or are still pending."""
        yes = sum(votes.get(voter) is True for voter in self.voters)
        no = sum(votes.get(voter) is False for voter in self.voters)
        needed = len(self.voters) // 2 + 1
        if yes >= needed or not self.voters:
            return VoteResult.WON
        return VoteResult.LOST if no > len(self.voters) - needed else VoteResult.PENDING

    def __str__(self) -> str:
        return format_node_ids(self.voters)


@dataclass(frozen=True, slots=True)
class JointMajority:
    """A quorum that needs a majority of both the incoming and the outgoing voters (joint consensus)."""

    incoming: MajorityQuorum = MajorityQuorum()
    outgoing: MajorityQuorum = MajorityQuorum()
    """The voters of the old configuration. It is empty unless the membership is changing."""

    @property
    def voters(self) -> frozenset[NodeId]:
        outgoing = self.outgoing.voters
        return self.incoming.voters | outgoing if outgoing else self.incoming.voters

    def compute_commit_index(self, acked: Mapping[NodeId, Index]) -> Index:
        """Return the highest index that both majorities have acknowledged."""
        return min(self.incoming.compute_commit_index(acked), self.outgoing.compute_commit_index(acked))

    def tally_votes(self, votes: Mapping[NodeId, bool]) -> VoteResult:
        """Return the result of a vote that must be won in both majorities."""
        results = {self.incoming.tally_votes(votes), self.outgoing.tally_votes(votes)}
        if VoteResult.LOST in results:
            return VoteResult.LOST
        return VoteResult.PENDING if VoteResult.PENDING in results else VoteResult.WON

    def __str__(self) -> str:
        return f"{self.incoming}&&{self.outgoing}" if self.outgoing.voters else str(self.incoming)


def format_node_ids(nodes: Collection[NodeId]) -> str:
    return f"({' '.join(str(node) for node in sorted(nodes))})"
