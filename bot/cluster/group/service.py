"""Connects the parts of a member in a running bot, and answers ``ecos group``."""

import asyncio
import json
import os
import socket
from collections.abc import Awaitable, Callable
from contextlib import suppress

from bot.api.health import Check
from bot.api.operator import OperatorPayload
from bot.cluster.etcd.engine import Etcd
from bot.cluster.group.changes import Changes
from bot.cluster.group.member import TIMEOUT, Member, refuse_older
from bot.cluster.group.ownership import enrolled
from bot.cluster.group.reports import Setup
from bot.cluster.group.roster import Roster
from bot.cluster.group.status import GroupStatus, status_of, summary
from bot.cluster.group.versions import own_version
from bot.cluster.mesh.certificates import Credentials
from bot.cluster.mesh.mesh import Mesh
from bot.cluster.raft.engine import Membership, Pace, Raft
from bot.cluster.raft.journal import node_of
from bot.config.group import GroupFile
from bot.config.settings import Settings
from bot.errors import Misconfigured, Outage, UserMistake
from bot.log.history import History
from bot.log.port import ConsensusEngine
from bot.messaging.peers import MemberIdentity
from bot.record.group import Seat
from bot.record.plain import from_plain, to_plain
from bot.replica import Replica
from bot.vocabulary import Instant

Speak = Callable[[OperatorPayload], Awaitable[OperatorPayload]]
_WORK = "work"


class GroupService:
    """Raises Misconfigured. The caller closes ``engine`` and ``listening``."""

    def __init__(
        self,
        file: GroupFile,
        history: History,
        settings: Settings,
        now: Callable[[], Instant],
    ) -> None:
        credentials = Credentials.read(file.certificate)
        me = enrolled(history, file.group, credentials.name, settings.ledger_path)
        roster, version = Roster(file.group, history), own_version()
        refuse_older(version, roster)
        self.listening = listen_for_members(*file.listen, settings)
        self.mesh = Mesh(file.group, me, credentials)
        if file.etcd is None:
            membership = Membership.of(me, file.founder, file.founded)
            self.engine: ConsensusEngine = Raft(
                history, membership, self.mesh, now, Pace(seed=node_of(me))
            )
        else:
            self.engine = Etcd(history, me, file.etcd, now)
        self.member = Member(self.engine, self.mesh, roster, version)
        self.member.setup = Setup.of(settings)
        self._changes = Changes(self.member)

    @property
    def size(self) -> int:
        return len(self.member.roster.seats)

    def status(self) -> GroupStatus:
        return status_of(self.member, self.mesh.problems)

    def check(self) -> Check:
        """Whether this member takes webhooks."""
        if self.member.starting:
            return Check(ok=False, detail="not caught up with the group: see `ecos group status`")
        status = self.status()
        if status.leader is None:
            return Check(ok=False, detail="no leader: see `ecos group status`")
        return Check(ok=True, detail=f"term {status.term}, led by {status.leader}")

    def speaking(self, replica: Replica, alone: Speak) -> Speak:
        """Adds the acts of ``ecos group`` to those of a single replica."""

        async def work(_: MemberIdentity, __: bytes) -> bytes:
            return json.dumps(replica.build_status_report()).encode()

        async def speak(act: OperatorPayload) -> OperatorPayload:
            if "group" in act:
                await self._change(act)
                return dict(to_plain(self.status()))
            if "report" in act:
                status = self.status()
                own = {"group": to_plain(status), "group_summary": summary(status)}
                return {**await alone(act), **await self.work(), **own}
            return await alone(act)

        self.mesh.register_request_handler(_WORK, work)
        return speak

    async def _change(self, act: OperatorPayload) -> None:
        match act:
            case {"group": "status"}:
                pass
            case {"group": "current"}:
                await self.member.catch_up()
            case {"group": "add", "seat": dict(seat)}:
                await self._changes.add(from_plain(Seat, seat))
            case {"group": "remove", "name": str(name)}:
                await self._changes.remove(name)
            case {"group": "transfer", "name": str(name)}:
                await self._changes.transfer(name)
            case _:
                raise UserMistake("a group has status, add, remove and transfer")

    async def work(self) -> OperatorPayload:
        """What waits and why, which only the leader knows. Empty if that is this member, or does not answer."""
        if (leader := self.member.leader) is not None:
            with suppress(Outage, TimeoutError):
                async with asyncio.timeout(TIMEOUT / 4):
                    return dict(json.loads(await self.mesh.send_request(leader, _WORK, b"")))
        return {}


def listen_for_members(host: str, port: int, settings: Settings) -> socket.socket:
    if (host, port) == (settings.host, settings.port):
        raise Misconfigured(
            f"port {port} is where the other members reach this one: give ECOS_PORT another one"
        )
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    try:
        return socket.create_server((host, port), family=family)
    except OSError as error:
        why = os.strerror(error.errno) if error.errno and error.errno > 0 else "unknown host"
        raise Misconfigured(
            f"cannot listen for other members on {host} port {port} ({why}): "
            "free that port, or change `listen` in the member's file"
        ) from None
