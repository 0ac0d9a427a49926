"""Bugs in how members change."""

from copy import replace

from bot.basics.vocabulary import Index
from bot.consensus.raft import election, leading, reconfiguring
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.membership import ChangeKind, Configuration, MembershipChange
from tests.lab.simulation.mutants import Patch, Table, changing, planting, shrinking

MEMBERSHIP: Table = {}
mutant = planting(MEMBERSHIP)


@mutant("several members change at once without both majorities", range(1, 3), "membership")
def _(patch: Patch) -> None:
    def changed(self: Configuration, change: MembershipChange) -> Configuration:
        if change.enters_joint and self.voters.incoming.voters and not self.is_joint:
            return self.enter_joint(change.changes).leave_joint()
        return before(self, change)

    before = Configuration.apply_change
    patch.setattr(Configuration, "apply_change", changed)


@mutant(
    "a change of members enters before the last one is in force", range(1, 3), "one change at a time", tune=changing
)
def _(patch: Patch) -> None:
    def refusal(member: RaftMember, change: MembershipChange) -> str | None:
        last, member.last_membership_change = member.last_membership_change, Index(0)
        why = before(member, change)
        member.last_membership_change = last
        return why

    before = leading._find_membership_change_refusal
    patch.setattr(leading, "_find_membership_change_refusal", refusal)


@mutant("a removed voter still counts", range(1, 3), "membership")
def _(patch: Patch) -> None:
    def change_membership(member: RaftMember, change: MembershipChange) -> None:
        stays = tuple(one for one in change.changes if one.kind is not ChangeKind.REMOVE)
        if stays or not change.changes:
            before(member, replace(change, changes=stays))

    before = reconfiguring.change_membership
    patch.setattr(reconfiguring, "change_membership", change_membership)


@mutant("members that are left do not learn that the leader was removed", range(226, 227), "liveness", tune=shrinking)
def _(patch: Patch) -> None:
    patch.setattr(election, "adopt_sender_commit_index", lambda member, message: None)
