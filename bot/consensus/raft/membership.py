"""Defines the voters and learners of a Raft group, and how they change (§4).

Either one voter changes at once, or any number through a joint configuration. A change is a pure function of
the configuration before it. The source is the dissertation, §4.1 and §4.3, and §4.2.1 for learners.
"""

from collections.abc import Iterable
from copy import replace
from enum import StrEnum
from typing import assert_never

from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.consensus.quorum import JointMajority, MajorityQuorum, NodeId, format_node_ids
from bot.consensus.sent import Sent

NO_NODES: frozenset[NodeId] = frozenset()


class ChangeKind(StrEnum):
    VOTER = "voter"
    LEARNER = "learner"
    REMOVE = "remove"
    UPDATE = "update"
    """Announces something about a node that does not concern Raft, such as its address."""


class Change(Record):
    """A change to one node: it becomes a voter or a learner, is removed, or is updated."""

    kind: ChangeKind
    node: NodeId


class JointTransition(StrEnum):
    """Says whether a membership change uses a joint configuration, and how that configuration is left."""

    AUTO = "auto"
    """A joint configuration is used only if needed, and is left automatically."""
    IMPLICIT = "implicit"
    """A joint configuration is always used, and is left automatically."""
    EXPLICIT = "explicit"
    """A joint configuration is always used, and is left on request."""


class MembershipChange(Sent):
    """The content of a log entry that changes the members. Without changes, it ends a joint configuration."""

    changes: tuple[Change, ...] = ()
    transition: JointTransition = JointTransition.AUTO

    @property
    def leaves_joint(self) -> bool:
        """Whether this change ends a joint configuration."""
        return not self.changes and self.transition is JointTransition.AUTO

    @property
    def enters_joint(self) -> bool:
        """Whether this change begins a joint configuration."""
        return self.transition is not JointTransition.AUTO or len(self.changes) > 1


class Configuration(Record):
    """The voters and learners of a group. No node is both a voter and a learner."""

    voters: JointMajority = JointMajority()
    learners: frozenset[NodeId] = NO_NODES
    learners_next: frozenset[NodeId] = NO_NODES
    """The outgoing voters that become learners when the joint configuration ends. It is empty unless that is joint."""
    auto_leave: bool = False
    """Whether the leader ends the joint configuration by itself."""

    def __post_init__(self) -> None:
        assert not self.learners & self.voters.voters
        assert self.learners_next <= self.voters.outgoing.voters
        assert self.is_joint or not (self.learners_next or self.auto_leave)

    @property
    def is_joint(self) -> bool:
        return bool(self.voters.outgoing.voters)

    @property
    def members(self) -> frozenset[NodeId]:
        return self.voters.voters | self.learners if self.learners else self.voters.voters

    def apply_change(self, change: MembershipChange) -> Configuration:
        """Return the configuration after ``change``. Raises ``UserMistake`` if this configuration does not allow it."""
        if change.leaves_joint:
            return self.leave_joint()
        if change.enters_joint:
            return self.enter_joint(change.changes, auto_leave=change.transition is not EXPLICIT)
        return self.apply_simple_change(change.changes)

    def enter_joint(self, changes: Iterable[Change], *, auto_leave: bool = False) -> Configuration:
        """Return the joint configuration with ``changes``, in which both majorities must agree until it is
        left (§4.3).
        """
        if self.is_joint:
            raise UserMistake("config is already joint")
        if not self.voters.incoming.voters:
            raise UserMistake("can't make a zero-voter config joint")
        joint = replace(self, voters=JointMajority(self.voters.incoming, self.voters.incoming))
        return replace(_apply_node_changes(joint, changes), auto_leave=auto_leave)

    def leave_joint(self) -> Configuration:
        """Return the configuration that follows this joint one: only the incoming voters, and all learners."""
        if not self.is_joint:
            raise UserMistake("can't leave a non-joint config")
        learners = self.learners | self.learners_next
        return Configuration(JointMajority(self.voters.incoming), learners)

    def apply_simple_change(self, changes: Iterable[Change]) -> Configuration:
        """Return the configuration with ``changes``, without a joint step.

        At most one voter may change, so that every old majority overlaps with every new one (§4.1).
        """
        if self.is_joint:
            raise UserMistake("can't apply simple config change in joint config")
        after = _apply_node_changes(self, changes)
        if len(self.voters.voters ^ after.voters.voters) > 1:
            raise UserMistake("more than one voter changed without entering joint config")
        return after

    def __str__(self) -> str:
        parts = [f"voters={self.voters}"]
        parts += [f"learners={format_node_ids(self.learners)}"] if self.learners else []
        parts += [f"learners_next={format_node_ids(self.learners_next)}"] if self.learners_next else []
        return " ".join([*parts, "autoleave"] if self.auto_leave else parts)


EXPLICIT = JointTransition.EXPLICIT


def _apply_node_changes(before: Configuration, changes: Iterable[Change]) -> Configuration:
    after = before
    for change in changes:
        if change.node:
            after = _apply_node_change(after, change)
    if not after.voters.incoming.voters:
        raise UserMistake("removed all voters")
    return after


def _apply_node_change(before: Configuration, change: Change) -> Configuration:
    node, node_set = change.node, frozenset({change.node})
    incoming, outgoing = before.voters.incoming.voters, before.voters.outgoing.voters
    learners, learners_next = before.learners - node_set, before.learners_next - node_set
    match change.kind:
        case ChangeKind.VOTER:
            incoming |= node_set
        case ChangeKind.LEARNER:
            incoming -= node_set
            # a voter of the outgoing majority becomes a learner only when that majority ends
            if node in outgoing:
                learners_next |= node_set
            else:
                learners |= node_set
        case ChangeKind.REMOVE:
            incoming -= node_set
        case ChangeKind.UPDATE:
            return before
        case _:
            assert_never(change.kind)
    joint = JointMajority(MajorityQuorum(incoming), MajorityQuorum(outgoing))
    return replace(before, voters=joint, learners=learners, learners_next=learners_next)
