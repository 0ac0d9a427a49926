"""Runs one member of a group. Its replica acts only while it leads.

The leader also admits new replicas, and records an upgrade of ecos in the log.
"""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress

import structlog

from bot import __version__
from bot.api.rpc.versions import is_newer
from bot.basics.errors import Misconfigured, NewerLedger, Outage
from bot.basics.vocabulary import Index, ReplicaId
from bot.cluster.group.checkpoints import StateCheckpoints
from bot.cluster.group.reports import Report, ReportExchange, SettingsHashes
from bot.cluster.group.roster import GROUP_ENTRY_KEY, MemberRoster
from bot.log.port import ConsensusEngine, Fence
from bot.messaging.peers import Peers, Removed
from bot.record import codec
from bot.record.group import ReplicaGroupChanged
from bot.record.payload import Payload
from bot.replica.assembly import Replica
from bot.state.model import State

REPORT_INTERVAL_SECONDS = 0.2
"""The time between two reports of a member, and between two steps of the leader."""
CATCH_UP_TIMEOUT_SECONDS = 4.0
"""How long a request waits for this member to catch up with the group."""

log = structlog.get_logger()


class GroupMember:
    """One member of a Raft or etcd group: it tracks the roster, exchanges reports, and lets its replica act.

    It implements ``GroupView``. Its replica must call :meth:`on_entry_folded`.
    """

    def __init__(
        self,
        engine: ConsensusEngine,
        peers: Peers,
        roster: MemberRoster,
    ) -> None:
        self.engine = engine
        self.peers = peers
        self.roster = roster
        self.reports = ReportExchange(peers)
        self.starting = True
        """True until the member has caught up with the group after its start."""
        self.settings_hashes = SettingsHashes()
        self._checkpoints = StateCheckpoints()
        self._state = State()
        self._state_changed = asyncio.Event()
        self._acting_fence: Fence | None = None

    @property
    def leader(self) -> ReplicaId | None:
        return self.engine.get_status().leader

    @property
    def can_act(self) -> bool:
        """Whether this member would act if it led: it is not removed, and has caught up."""
        is_member = self.peers.me.serial not in self.roster.revoked
        return is_member and not self.starting

    @property
    def policy_hash(self) -> str:
        return self._state.policy_hash

    def get_preferred_repositories(self, name: str) -> tuple[str, ...]:
        """Return the repositories whose jobs the member ``name`` takes first."""
        seat = self.roster.seats.get(name)
        return seat.repositories if seat else ()

    def needs_removed_member(self, serial: str) -> bool:
        """Return whether Raft still counts the removed member with the certificate ``serial``.

        A learner counts too, since its promotion may be in the log.
        """
        replica, electorate = self.roster.replicas.get(serial), self.engine.electorate
        if electorate is None or replica in self.roster.joined:
            return False
        return replica in electorate.voters or replica in electorate.learners

    async def catch_up(self) -> None:
        """Wait until the state includes everything that the group has committed. Raises Outage after a timeout."""
        try:
            async with asyncio.timeout(CATCH_UP_TIMEOUT_SECONDS):
                await self._wait_until(lambda: not self.starting)
                await self._wait_until_applied(await self.engine.fetch_read_index())
        except TimeoutError:
            raise Outage(
                "this member is behind its group, or no majority answers: try again, or ask another one"
            ) from None

    async def commit_group_change(self, change: ReplicaGroupChanged) -> None:
        """Append ``change`` to the log, and wait until the roster includes it. Raises Outage."""
        (receipt,) = await self.engine.append([codec.encode_as_proposal(change, GROUP_ENTRY_KEY)])
        await self._wait_until_applied(receipt.index)

    def on_entry_folded(self, before: State, after: State, payload: Payload | None) -> None:
        """Take note of the state after a log entry, and apply the entry to the roster if it changes the group."""
        self._state = after
        self._state_changed.set()
        self._checkpoints.on_entry_folded(before, after, payload)
        if isinstance(payload, ReplicaGroupChanged):
            self.roster.apply(payload)
            refuse_newer_group(self.roster)

    async def run(self, replica: Replica, prepare: Callable[[], Awaitable[None]]) -> None:
        """Keep up connections, reports and the leader's duties until the task is cancelled.

        ``prepare`` runs once the member has caught up, before it takes requests or acts.
        """
        self._state = replica.state
        self.engine.on_leadership_change(lambda: self._update_replica_leadership(replica))
        try:
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(self._start_up(prepare))
                tasks.create_task(self._run_leader_loop())
                while True:
                    self._update_expected_peers()
                    self._exchange_reports()
                    self._update_replica_leadership(replica)
                    await asyncio.sleep(REPORT_INTERVAL_SECONDS)
        except ExceptionGroup as errors:
            raise errors.exceptions[0] from None
        finally:
            self.starting = True  # so that it does not begin to act while it stops

    async def _start_up(self, prepare: Callable[[], Awaitable[None]]) -> None:
        """Catch up with the group and call ``prepare``, retrying after outages. Then keep hashing checkpoints."""
        last_warning = ""
        while self.starting:
            try:
                await self._wait_until_applied(await self.engine.fetch_read_index())
                if self.roster.release != __version__:
                    raise Outage(f"no leader has upgraded the group to ecos {__version__} yet")
                await prepare()
                self.starting = False
            except Outage as outage:
                if last_warning != str(outage):
                    last_warning = str(outage)
                    log.warning("waiting for the group: see `ecos group status`", why=last_warning)
                await asyncio.sleep(REPORT_INTERVAL_SECONDS)
        log.info("caught up with the group", entry=self._state.applied_index)
        self._state_changed.set()
        await self._checkpoints.run()

    def _update_replica_leadership(self, replica: Replica) -> None:
        """Let the replica act if this member leads and can act, and stop it otherwise."""
        fence = self.engine.fence if self.can_act else None
        if fence != self._acting_fence:
            self._acting_fence = fence
            replica.shell.step_down()
            if fence is not None:
                replica.shell.lead(fence, self.engine.get_status().committed)

    def _update_expected_peers(self) -> None:
        """Tell the mesh which members to connect to, and which certificates to refuse.

        Removed members that Raft still needs must reach each other too, since they may be a majority of the
        voters.
        """
        roster, me = self.roster, self.peers.me
        if self.engine.electorate is None and me.serial in roster.revoked:
            raise Removed(me.name)  # it may hold the lease of etcd, and reach no other member
        leaving = {serial: seat for serial, seat in roster.revoked.items() if self.needs_removed_member(serial)}
        addresses = {seat.name: seat.address for seat in (*leaving.values(), *roster.seats.values())}
        self.peers.update_connections_and_revocations(addresses, roster.revoked.keys() - leaving.keys())

    def _exchange_reports(self) -> None:
        """Send this member's report to the others. Raises Misconfigured if its state differs from that of a
        majority.
        """
        applied, digests = self._state.applied_index, self._checkpoints.digests
        own_report = Report(applied, self.starting, self.can_act, digests, self.settings_hashes)
        self.reports.exchange(own_report)
        disagreeing = [report for report in self.reports.current.values() if own_report.has_same_state(report) is False]
        for other in disagreeing:
            if sum(bool(other.has_same_state(report)) for report in disagreeing) > len(self.roster.seats) / 2:
                raise Misconfigured(
                    f"the state of {self.peers.me.name} differs from that of a majority: "
                    "move ledger.sqlite away, keep it for a bug report, and start again"
                )

    async def _run_leader_loop(self) -> None:
        """Take one leader step in each tick in which this member leads."""
        while True:
            fence = self.engine.fence
            if fence is not None and self._state.term == fence.term:  # else the roster may be old
                with suppress(Outage):  # the next tick, or the next leader, does it
                    await self._take_leader_step()
            await asyncio.sleep(REPORT_INTERVAL_SECONDS)

    async def _take_leader_step(self) -> None:
        """Do the leader's most urgent duty: record an upgrade, admit newcomers, hand over, or adjust the voters."""
        roster = self.roster
        if is_newer(__version__, roster.release):
            # With etcd, members share the log without being connected. This entry stops an older one.
            await self.commit_group_change(ReplicaGroupChanged(roster.group, release=__version__))
        elif newcomers := self._list_newcomers():
            await self.commit_group_change(ReplicaGroupChanged(roster.group, joined=newcomers))
        elif not self.can_act and (successors := self.list_successors()):
            self.engine.transfer_leadership(successors[0])
        else:
            self.engine.step_towards_voters(frozenset(roster.joined))

    def list_successors(self) -> list[ReplicaId]:
        """Return the members that can lead and act, beginning with the one that has applied the most entries."""
        reports, electorate = self.reports.current, self.engine.electorate
        able_replicas = (replica for replica in self.roster.joined if replica in reports and reports[replica].able)
        able_voters = (replica for replica in able_replicas if electorate is None or replica in electorate.voters)
        return sorted(able_voters, key=lambda replica: -reports[replica].applied)

    def _list_newcomers(self) -> tuple[tuple[str, ReplicaId], ...]:
        """Return the serial and replica id of each member that waits to be admitted.

        These are members at their first start or with a new disk.
        """
        roster, reports = self.roster, self.reports.current
        serials = {seat.serial for seat in roster.seats.values()}
        return tuple(
            (peer.serial, peer.replica)
            for peer in (self.peers.me, *self.peers.connected)
            if peer.serial in serials and roster.replicas.get(peer.serial) != peer.replica
            if peer.replica in reports
        )

    async def _wait_until_applied(self, index: Index) -> None:
        await self._wait_until(lambda: self._state.applied_index >= index)

    async def _wait_until(self, condition: Callable[[], bool]) -> None:
        while not condition():
            self._state_changed.clear()
            await self._state_changed.wait()


def refuse_newer_group(roster: MemberRoster) -> None:
    """Raise NewerLedger if the group has been upgraded beyond this version of ecos."""
    if is_newer(roster.release, __version__):
        raise NewerLedger("the log of this group is", f"{roster.release}, this one is {__version__}")
