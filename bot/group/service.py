"""Connects the parts of a member in a running bot, and answers ``ecos group``."""

import asyncio
import json
import os
import socket
from collections.abc import Awaitable, Callable
from contextlib import suppress
from pathlib import Path

from bot.cluster.etcd.engine import Etcd
from bot.cluster.history import History
from bot.cluster.journal import node_of
from bot.cluster.mesh.certificates import Credentials
from bot.cluster.mesh.mesh import Mesh
from bot.cluster.peers import Identity
from bot.cluster.port import Engine
from bot.cluster.private import write_private
from bot.cluster.raft import Membership, Pace, Raft
from bot.config.folder import ledger_in, policy_in
from bot.config.group import GroupFile
from bot.config.policy import policy_hash
from bot.errors import BrokenInvariant, Misconfigured, Outage, UserMistake
from bot.group.changes import Changes
from bot.group.member import PATIENCE, Member, log, refuse_older
from bot.group.ownership import enrolled
from bot.group.roster import Roster
from bot.group.status import GroupStatus, status_of
from bot.record import codec
from bot.record.group import Seat, Version
from bot.record.plain import from_plain, to_plain
from bot.record.policy import Policy
from bot.replica import Replica
from bot.vocabulary import Instant
from bot.webhooks.health import Check
from bot.webhooks.operator import Act

Speak = Callable[[Act], Awaitable[Act]]
_WORK = "work"


class GroupService:
    """``folder``: the data folder. Raises Misconfigured. The caller closes ``engine`` and ``listening``."""

    def __init__(
        self,
        file: GroupFile,
        history: History,
        folder: Path,
        now: Callable[[], Instant],
        version: Version,
    ) -> None:
        credentials = Credentials.read(file.certificate)
        me = enrolled(history, file.group, credentials.name, ledger_in(folder))
        roster = Roster(file.group, history)
        refuse_older(version, roster)
        self._file, self._history, self._folder = file, history, folder
        self.listening = _listen(*file.listen)
        self.mesh = Mesh(file.group, me, credentials)
        if file.etcd is None:
            membership = Membership.of(me, file.founder, file.founded)
            self.engine: Engine = Raft(history, membership, self.mesh, now, Pace(seed=node_of(me)))
        else:
            self.engine = Etcd(history, me, file.etcd, now)
        self.member = Member(self.engine, self.mesh, roster, version)
        self._changes = Changes(self.member)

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

    async def adopt(self, replica: Replica, policy: Policy | None) -> None:
        """Only a file that has changed counts: a member that restarts with an old one must not undo a change."""
        if policy is None:
            return
        path, digest = policy_in(self._folder), policy_hash(policy)
        try:  # not its hash, which changes when a release adds a key
            group, last = codec.load(tuple[str, Policy], path.read_bytes())
        except (FileNotFoundError, BrokenInvariant):
            group, last = "", policy
        if group == self._file.group:
            changed = last != policy
        else:
            changed = self.mesh.me.replica == self._file.founder or not self._history.by_key(digest)
        if changed:
            await replica.adopt(policy)
        elif digest != replica.state.policy_hash:
            log.warning("ECOS_ECOSYSTEM is not in force: another member brought a newer file")
        write_private(path, codec.dump((self._file.group, policy)).decode())

    def speaking(self, replica: Replica, alone: Speak) -> Speak:
        """Adds the acts of ``ecos group`` to those of a single replica."""

        async def work(_: Identity, __: bytes) -> bytes:
            return json.dumps(replica.report()).encode()

        async def speak(act: Act) -> Act:
            if "group" in act:
                await self._change(act)
                return dict(to_plain(self.status()))
            if "report" in act:
                return {**await alone(act), **await self._work(), "group": to_plain(self.status())}
            return await alone(act)

        self.mesh.serve(_WORK, work)
        return speak

    async def _change(self, act: Act) -> None:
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

    async def _work(self) -> Act:
        """What waits and why, which only the leader knows. Empty if that is this member, or does not answer."""
        if (leader := self.member.leader) is not None:
            with suppress(Outage, TimeoutError):
                async with asyncio.timeout(PATIENCE / 4):
                    return dict(json.loads(await self.mesh.ask(leader, _WORK, b"")))
        return {}


def _listen(host: str, port: int) -> socket.socket:
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    try:
        return socket.create_server((host, port), family=family)
    except OSError as error:
        why = os.strerror(error.errno) if error.errno and error.errno > 0 else "unknown host"
        raise Misconfigured(
            f"cannot listen for other members on {host} port {port} ({why}): "
            "free that port, or change `listen` in the member's file"
        ) from None
