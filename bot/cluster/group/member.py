"""One member of a group: its replica acts while it leads, and has the version that the group agreed on.

The leader also admits new replicas, and raises that version once all members support a newer one.
"""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress

import structlog

from bot import __version__
from bot.cluster.group.checkpoints import Checkpoints, Digest, in_thread
from bot.cluster.group.reports import Report, Reports, Setup
from bot.cluster.group.roster import KEY, Roster
from bot.cluster.group.versions import AgreedLog, oldest
from bot.errors import Misconfigured, NewerLedger, Outage
from bot.log.port import ConsensusEngine, Fence
from bot.messaging.peers import Peers, Removed
from bot.record import codec
from bot.record.group import GroupChanged, ReleaseVersion
from bot.record.payload import Payload
from bot.replica import Replica
from bot.state.model import State
from bot.vocabulary import Index, ReplicaId

ROUND = 0.2
"""Seconds between two reports, and between two steps of the leader."""
TIMEOUT = 4.0
"""Seconds that a request waits for this member to catch up."""

log = structlog.get_logger()


class Member:
    """Implements ``GroupView``. Its replica must use ``log``, and call :meth:`folded`.

    ``starting``: it has not caught up since its start.
    """

    def __init__(
        self,
        engine: ConsensusEngine,
        peers: Peers,
        roster: Roster,
        version: ReleaseVersion,
        digest: Digest = in_thread,
    ) -> None:
        self.engine = engine
        self.peers = peers
        self.roster = roster
        self.version = version
        self.log = AgreedLog(engine, roster, version)
        self.reports = Reports(peers)
        self.starting = True
        self.setup = Setup()
        self._checkpoints = Checkpoints(digest)
        self._state = State()
        self._moved = asyncio.Event()
        self._acting: Fence | None = None

    @property
    def leader(self) -> ReplicaId | None:
        return self.engine.get_status().leader

    @property
    def able(self) -> bool:
        """Whether it would act if it led."""
        belongs = self.peers.me.serial not in self.roster.revoked
        return belongs and not self.starting and self.roster.version == self.version

    @property
    def policy_hash(self) -> str:
        return self._state.policy_hash

    def get_preferred_repositories(self, name: str) -> tuple[str, ...]:
        seat = self.roster.seats.get(name)
        return seat.repositories if seat else ()

    def needs(self, serial: str) -> bool:
        """Whether Raft still counts this removed member. A learner counts: its promotion may be in the log."""
        replica, now = self.roster.replicas.get(serial), self.engine.electorate
        if now is None or replica in self.roster.joined:
            return False
        return replica in now.voters or replica in now.learners

    async def catch_up(self) -> None:
        try:
            async with asyncio.timeout(TIMEOUT):
                await self._until(lambda: not self.starting)
                await self._reach(await self.engine.fetch_read_index())
        except TimeoutError:
            raise Outage(
                "this member is behind its group, or no majority answers: try again, or ask another one"
            ) from None

    async def change(self, change: GroupChanged) -> None:
        """Return when the roster includes ``change``. Raises Outage."""
        (receipt,) = await self.log.append([codec.encode(change, KEY)])
        await self._reach(receipt.index)

    def folded(self, before: State, after: State, payload: Payload | None) -> None:
        self._state = after
        self._moved.set()
        self._checkpoints.folded(before, after, payload)
        if isinstance(payload, GroupChanged):
            self.roster.apply(payload)
            refuse_older(self.version, self.roster)

    async def run(self, replica: Replica, prepare: Callable[[], Awaitable[None]]) -> None:
        """Until it is cancelled. ``prepare`` runs once the member has caught up, before it takes requests or acts."""
        self._state = replica.state
        self.engine.on_leadership_change(lambda: self._act(replica))
        try:
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(self._start(prepare))
                tasks.create_task(self._lead())
                while True:
                    self._connect()
                    self._report()
                    self._act(replica)
                    await asyncio.sleep(ROUND)
        except ExceptionGroup as failed:
            raise failed.exceptions[0] from None
        finally:
            self.starting = True  # so that it does not begin to act while it stops

    async def _start(self, prepare: Callable[[], Awaitable[None]]) -> None:
        warned = ""
        while self.starting:
            try:
                await self._reach(await self.engine.fetch_read_index())
                await prepare()
                self.starting = False
            except Outage as outage:
                if warned != str(outage):
                    warned = str(outage)
                    log.warning("waiting for the group: see `ecos group status`", why=warned)
                await asyncio.sleep(ROUND)
        log.info("caught up with the group", entry=self._state.applied)
        self._moved.set()
        await self._checkpoints.run()

    def _act(self, replica: Replica) -> None:
        fence = self.engine.fence if self.able else None
        if fence != self._acting:
            self._acting = fence
            replica.shell.step_down()
            if fence is not None:
                replica.shell.lead(fence, self.engine.get_status().committed)

    def _connect(self) -> None:
        """Removed members that are needed must reach each other too: they may be a majority of the voters."""
        roster, me = self.roster, self.peers.me
        if self.engine.electorate is None and me.serial in roster.revoked:
            raise Removed(me.name)  # it may hold the lease of etcd, and reach no other member
        leaving = {serial: one for serial, one in roster.revoked.items() if self.needs(serial)}
        addresses = {one.name: one.address for one in (*leaving.values(), *roster.seats.values())}
        self.peers.set_expected_members(addresses, roster.revoked.keys() - leaving.keys())

    def _report(self) -> None:
        applied, digests = self._state.applied, self._checkpoints.digests
        own = Report(
            __version__, self.version, applied, self.starting, self.able, digests, self.setup
        )
        self.reports.exchange(own)
        others = [one for one in self.reports.current.values() if own.agrees(one) is False]
        for other in others:
            if sum(bool(other.agrees(one)) for one in others) > len(self.roster.seats) / 2:
                raise Misconfigured(
                    f"the state of {self.peers.me.name} differs from that of a majority: "
                    "move ledger.sqlite away, keep it for a bug report, and start again"
                )

    async def _lead(self) -> None:
        while True:
            fence = self.engine.fence
            if fence is not None and self._state.term == fence.term:  # else the roster may be old
                with suppress(Outage):  # the next round, or the next leader, does it
                    await self._step()
            await asyncio.sleep(ROUND)

    async def _step(self) -> None:
        roster = self.roster
        if newcomers := self._newcomers():  # first, since their versions count too
            await self.change(GroupChanged(roster.group, joined=newcomers))
        elif version := self._next_version():
            await self.change(GroupChanged(roster.group, agreed=version))
        elif not self.able and (others := self.successors()):
            self.engine.transfer_leadership(others[0])
        else:
            self.engine.step_towards_voters(frozenset(roster.joined))

    def successors(self) -> list[ReplicaId]:
        """The members that can lead and act, the most advanced first."""
        up, electorate = self.reports.current, self.engine.electorate
        able = (one for one in self.roster.joined if one in up and up[one].able)
        voting = (one for one in able if electorate is None or one in electorate.voters)
        return sorted(voting, key=lambda one: -up[one].applied)

    def _newcomers(self) -> tuple[tuple[str, ReplicaId], ...]:
        """Members at their first start, or with a new disk, unless their ecos is too old."""
        roster, up = self.roster, self.reports.current
        serials = {seat.serial for seat in roster.seats.values()}
        return tuple(
            (one.serial, one.replica)
            for one in (self.peers.me, *self.peers.connected)
            if one.serial in serials and roster.replicas.get(one.serial) != one.replica
            if one.replica in up and up[one.replica].version.can_read(roster.version)
        )

    def _next_version(self) -> ReleaseVersion | None:
        """Not while a removed member is needed: it would stop if it is old."""
        members, up, agreed = self.roster.joined, self.reports.current, self.roster.version
        if not members.keys() <= up.keys() or any(map(self.needs, self.roster.revoked)):
            return None
        common = oldest([up[one].version for one in members])
        return common if common and common != agreed and common.can_read(agreed) else None

    async def _reach(self, index: Index) -> None:
        await self._until(lambda: self._state.applied >= index)

    async def _until(self, holds: Callable[[], bool]) -> None:
        while not holds():
            self._moved.clear()
            await self._moved.wait()


def refuse_older(own: ReleaseVersion, roster: Roster) -> None:
    if not own.can_read(roster.version):
        raise NewerLedger("the log of this group is", f"{roster.version}; this one has {own}")
