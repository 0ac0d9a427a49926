"""Parses a short notation for changes of a Raft group's membership."""

from bot.consensus.quorum import NodeId
from bot.consensus.raft.membership import Change, ChangeKind
from tests.consensus.datadriven import Case

KINDS = {"v": ChangeKind.VOTER, "l": ChangeKind.LEARNER, "r": ChangeKind.REMOVE, "u": ChangeKind.UPDATE}


def parse_membership_changes(case: Case) -> list[Change]:
    words = " ".join(case.lines).split()
    return [Change(KINDS[word[0]], NodeId(int(word[1:]))) for word in words]
