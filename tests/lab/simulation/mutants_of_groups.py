"""Bugs in the Raft engine and in ``bot/cluster/group``, planted one at a time.
The simulation of all of ecos must find each."""

import asyncio
from contextlib import suppress
from copy import replace
from typing import Any

from bot.basics.errors import Outage
from bot.basics.record import replace as changed
from bot.basics.vocabulary import ReplicaId
from bot.cluster.group import changes, founding, member, ownership
from bot.cluster.group.checkpoints import StateCheckpoints
from bot.cluster.group.member import GroupMember
from bot.cluster.group.roster import MemberRoster
from bot.cluster.raft import journal
from bot.cluster.raft.engine import RaftEngine
from bot.cluster.raft.journal import RaftJournal
from bot.consensus.raft import membership_steps
from bot.lab.simulation.options import Options
from bot.log.history import Change, History
from bot.orchestrator.sync.survey_worker import SurveyWorker
from bot.replica.assembly import Replica
from tests.lab.simulation.mutants import Patch, Table, planting

GROUPS: Table = {}
mutant = planting(GROUPS)
FEW, SOME, MANY = range(1, 6), range(1, 21), range(1, 61)
"""More seeds than are needed: any change of the code changes what each seed does."""


def _operated(options: Options, *, changes: float = 0, restarts: float = 0) -> Options:
    return replace(options, replicas=3, load=replace(options.load, changes=changes, restarts=restarts))


def small(options: Options) -> Options:
    """Three members that stay."""
    return _operated(options)


def quiet(options: Options) -> Options:
    """The leader rarely changes."""
    options = small(options)
    return replace(
        options,
        wire=replace(options.wire, partitions=0),
        machines=replace(options.machines, crashes=0, pauses=0, rushes=0, divergences=0),
        load=replace(options.load, transfers=0),
    )


def changing(options: Options) -> Options:
    return _operated(options, changes=80)


def lagging(options: Options) -> Options:
    """Members change and the lead moves, while states are behind their logs."""
    options = changing(quiet(options))
    disks = replace(options.disks, latency=100, stalls=0.05)
    return replace(options, disks=disks, machines=replace(options.machines, rushes=60))


def restarting(options: Options) -> Options:
    return _operated(options, restarts=30)


def losing(options: Options) -> Options:
    return replace(small(options), disks=replace(options.disks, losses=10))


def diverging(options: Options) -> Options:
    return replace(small(options), machines=replace(options.machines, divergences=20))


def pausing(options: Options) -> Options:
    return replace(small(options), machines=replace(options.machines, pauses=60))


def cut_off(options: Options) -> Options:
    return replace(small(options), wire=replace(options.wire, partitions=60))


async def _true(*_: object) -> bool:
    return True


@mutant("a lost disk keeps its id", SOME, "invariant of a member", "state machine safety", tune=losing)
def _(patch: Patch) -> None:
    def assign(history: History, group: str, name: str, _: ReplicaId) -> None:
        before(history, group, name, ReplicaId(f"replica-{name}001"))

    before = ownership.assign_ledger_owner
    patch.setattr(ownership, "assign_ledger_owner", assign)


@mutant("old entries are not copied byte for byte", FEW, "state machine safety", tune=small)
def _(patch: Patch) -> None:
    def inherited(slot: Any) -> Any:
        return journal.slot_to_entry(slot) if slot.kind == "term-started" else before(slot)

    before = journal._build_inherited_entry
    patch.setattr(journal, "_build_inherited_entry", inherited)


@mutant("the founding drops what is not known to be committed", SOME, "P1", tune=small)
def _(patch: Patch) -> None:
    def opening(history: History, *rest: Any) -> Change:
        history.write(Change(cut_after=history.get_head().index))
        return before(history, *rest)

    before = founding.build_founding_write
    patch.setattr(founding, "build_founding_write", opening)


@mutant("the members of an earlier group count", SOME, "liveness", tune=small)
def _(patch: Patch) -> None:
    before = MemberRoster.apply
    patch.setattr(MemberRoster, "apply", lambda self, one: before(self, changed(one, group=self.group)))


@mutant("a checkpoint has the voters of the founding", SOME, "membership", tune=restarting)
def _(patch: Patch) -> None:
    def checkpoint(self: RaftJournal, applied: Any) -> None:
        before(self, changed(applied, configuration=self._founders))

    before = RaftJournal.stage_checkpoint
    patch.setattr(RaftJournal, "stage_checkpoint", checkpoint)


@mutant("a learner is promoted before it has caught up", FEW, "promotion", tune=changing)
def _(patch: Patch) -> None:
    patch.setattr(membership_steps, "_find_healthy_nodes", lambda leader, connected: connected | {leader.me})


@mutant("a new leader steers by an old roster", MANY, "steering", tune=lagging)
def _(patch: Patch) -> None:
    async def lead(self: GroupMember) -> None:
        while True:
            if self.engine.fence is not None:
                with suppress(Outage):
                    await self._take_leader_step()
            await asyncio.sleep(member.REPORT_INTERVAL_SECONDS)

    patch.setattr(GroupMember, "_run_leader_loop", lead)


@mutant("a removed member is cut off while it votes", FEW, "removal", tune=changing)
def _(patch: Patch) -> None:
    def connect(self: GroupMember) -> None:
        seats = (*self.roster.revoked.values(), *self.roster.seats.values())
        self.peers.update_connections_and_revocations({one.name: one.address for one in seats}, self.roster.revoked)

    patch.setattr(GroupMember, "_update_expected_peers", connect)


@mutant("a removed learner is cut off while it is promoted", MANY, "removal", tune=changing)
def _(patch: Patch) -> None:
    def needs(self: Any, serial: str) -> bool:
        return before(self, serial) and self.roster.replicas[serial] in self.engine.electorate.voters

    before = GroupMember.needs_removed_member
    patch.setattr(GroupMember, "needs_removed_member", needs)


@mutant("nobody connects to a removed voter", FEW, "connection", tune=changing)
def _(patch: Patch) -> None:
    def connect(self: GroupMember) -> None:
        addresses = {name: seat.address for name, seat in self.roster.seats.items()}
        self.peers.update_connections_and_revocations(
            addresses, {one for one in self.roster.revoked if not self.needs_removed_member(one)}
        )

    patch.setattr(GroupMember, "_update_expected_peers", connect)


@mutant("a removal is answered while the member votes", FEW, "removal", tune=changing)
def _(patch: Patch) -> None:
    patch.setattr(changes, "_poll_until", _true)


@mutant("a member keeps acting after it lost the lead", FEW, "P4", tune=pausing)
def _(patch: Patch) -> None:
    def act(self: GroupMember, replica: Replica) -> None:
        if self.engine.fence is not None:
            before(self, replica)

    before = GroupMember._update_replica_leadership
    patch.setattr(GroupMember, "_update_replica_leadership", act)


@mutant("the lead is confirmed without asking", SOME, "P4", tune=pausing)
def _(patch: Patch) -> None:
    patch.setattr(RaftEngine, "confirm_leadership", _true)


@mutant("hashes are never compared", SOME, "divergence", tune=diverging)
def _(patch: Patch) -> None:
    patch.setattr(StateCheckpoints, "on_entry_folded", lambda *_: None)


@mutant("the leader does not look for the repositories of a new owner", SOME, "liveness", tune=quiet)
def _(patch: Patch) -> None:
    patch.setattr(SurveyWorker, "on_policy_adopted", lambda _: None)


@mutant("a stale member answers 204", SOME, "P1", tune=cut_off)
def _(patch: Patch) -> None:
    patch.setattr(GroupMember, "catch_up", _true)
