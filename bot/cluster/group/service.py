"""Connects the parts of a Raft or etcd member in a running bot, and answers ``ecos group``."""

import asyncio
import json
import os
import socket
from collections.abc import Awaitable, Callable
from contextlib import suppress

from bot.api.health import Check
from bot.api.operator import OperatorPayload
from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.basics.vocabulary import Instant
from bot.cluster.etcd.engine import EtcdEngine
from bot.cluster.group.changes import GroupAdmin
from bot.cluster.group.member import CATCH_UP_TIMEOUT_SECONDS, GroupMember, refuse_newer_group
from bot.cluster.group.ownership import ensure_ledger_owner
from bot.cluster.group.reports import SettingsHashes
from bot.cluster.group.roster import MemberRoster
from bot.cluster.group.status import GroupStatus, build_group_status, render_group_summary
from bot.cluster.mesh.certificates import TlsCredentials
from bot.cluster.mesh.mesh import Mesh
from bot.cluster.raft.engine import MemberBootstrap, RaftEngine, RaftRunnerSettings
from bot.cluster.raft.journal import to_node_id
from bot.config.group import GroupFile
from bot.config.settings import Settings
from bot.log.history import History
from bot.log.port import ConsensusEngine
from bot.messaging.peers import MemberIdentity
from bot.orchestrator.why.bot_report import PendingWorkReport
from bot.record.group import GroupMemberSeat
from bot.record.plain import from_plain, to_plain
from bot.replica.assembly import Replica

TerminalHandler = Callable[[OperatorPayload], Awaitable[OperatorPayload]]
"""A function that answers one request from the terminal."""
_WORK_REPORT_TOPIC = "work"


class GroupService:
    """Builds the mesh, the engine and the member of a Raft or etcd group, and answers questions about the group.

    The constructor raises Misconfigured. The caller closes ``engine`` and ``listening``.
    """

    def __init__(self, file: GroupFile, history: History, settings: Settings, now: Callable[[], Instant]) -> None:
        credentials = TlsCredentials.read(file.certificate)
        me = ensure_ledger_owner(history, file.group, credentials.name, settings.ledger_path)
        roster = MemberRoster(file.group, history)
        refuse_newer_group(roster)
        self.listening = listen_for_members(*file.listen, settings)
        self.mesh = Mesh(file.group, me, credentials)
        if file.etcd is None:
            membership = MemberBootstrap.from_replica_ids(me, file.founder, file.founded)
            self.engine: ConsensusEngine = RaftEngine(
                history, membership, self.mesh, now, RaftRunnerSettings(seed=to_node_id(me))
            )
        else:
            self.engine = EtcdEngine(history, me, file.etcd, now)
        self.member = GroupMember(self.engine, self.mesh, roster)
        self.member.settings_hashes = SettingsHashes.from_settings(settings)
        self._changes = GroupAdmin(self.member)

    @property
    def member_count(self) -> int:
        return len(self.member.roster.seats)

    def build_status(self) -> GroupStatus:
        return build_group_status(self.member, self.mesh.connection_problems)

    def check_readiness(self) -> Check:
        """Report whether this member takes webhooks: it must have caught up and know a leader."""
        if self.member.starting:
            return Check(ok=False, detail="not caught up with the group: see `ecos group status`")
        status = self.build_status()
        if status.leader is None:
            return Check(ok=False, detail="no leader: see `ecos group status`")
        return Check(ok=True, detail=f"term {status.term}, led by {status.leader}")

    def wrap_terminal_handler(self, replica: Replica, replica_handler: TerminalHandler) -> TerminalHandler:
        """Return a handler that answers ``ecos group`` requests, and passes all others to a single replica's
        handler.
        """

        async def serve_work_report(_: MemberIdentity, __: bytes) -> bytes:
            return json.dumps(replica.build_status_report()).encode()

        async def handle_request(request: OperatorPayload) -> OperatorPayload:
            if "group" in request:
                await self._run_group_command(request)
                return dict(to_plain(self.build_status()))
            if "report" in request:
                status = self.build_status()
                group_fields = {"group": to_plain(status), "group_summary": render_group_summary(status)}
                return {**await replica_handler(request), **await self.fetch_leader_work_report(), **group_fields}
            return await replica_handler(request)

        self.mesh.register_request_handler(_WORK_REPORT_TOPIC, serve_work_report)
        return handle_request

    async def _run_group_command(self, request: OperatorPayload) -> None:
        match request:
            case {"group": "status"}:
                pass
            case {"group": "current"}:
                await self.member.catch_up()
            case {"group": "add", "seat": dict(seat)}:
                await self._changes.add_member(from_plain(GroupMemberSeat, seat))
            case {"group": "remove", "name": str(name)}:
                await self._changes.remove_member(name)
            case {"group": "transfer", "name": str(name)}:
                await self._changes.transfer_leadership(name)
            case _:
                raise UserMistake("a group has status, add, remove and transfer")

    async def fetch_leader_work_report(self) -> PendingWorkReport:
        """Ask the leader which work waits and why, which only the leader knows.

        The result is empty if this member is the leader, or if the leader does not answer.
        """
        if (leader := self.member.leader) is not None:
            with suppress(Outage, TimeoutError):
                async with asyncio.timeout(CATCH_UP_TIMEOUT_SECONDS / 4):
                    report: PendingWorkReport = json.loads(
                        await self.mesh.send_request(leader, _WORK_REPORT_TOPIC, b"")
                    )
                    return report
        return {}


def listen_for_members(host: str, port: int, settings: Settings) -> socket.socket:
    """Open the socket on which the other members reach this one. Raises Misconfigured if that fails."""
    if (host, port) == (settings.host, settings.port):
        raise Misconfigured(f"port {port} is where the other members reach this one: give ECOS_PORT another one")
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    try:
        return socket.create_server((host, port), family=family)
    except OSError as error:
        reason = os.strerror(error.errno) if error.errno and error.errno > 0 else "unknown host"
        raise Misconfigured(
            f"cannot listen for other members on {host} port {port} ({reason}): "
            "free that port, or change `listen` in the member's file"
        ) from None
