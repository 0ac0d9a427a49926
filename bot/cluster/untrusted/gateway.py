"""What a replica may ask of the executor: a token that only reads, two facts about the App, and a delivery.

``Gateway`` is the executor's side, ``Relay`` the replica's.
"""

import asyncio
import json
import re
from collections.abc import Awaitable, Callable
from typing import Any

from bot.cluster.pbft.requests import replica_of
from bot.consensus.pbft.committee import EXECUTOR
from bot.errors import Outage, UserMistake
from bot.github.grant import build_installation_grant_call
from bot.github.port import Call, GitHub, GitHubAnswer, NoAnswer, Outcome
from bot.messaging.peers import MemberIdentity, Peers
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.record.inbound import InstallationChanged
from bot.replica import Replica
from bot.system.tasks import wait_for
from bot.vocabulary import DeliveryId, Index, InstallationId


class Progress:
    """Lets coroutines wait until the state includes an entry."""

    def __init__(self) -> None:
        self.applied = Index(0)
        self._moved = asyncio.Event()

    def note(self, applied: Index) -> None:
        self.applied = applied
        self._moved.set()

    async def reach(self, index: int) -> None:
        while self.applied < index:
            self._moved.clear()
            await self._moved.wait()


READ_ONLY = ("metadata", "issues", "pull_requests", "actions", "checks", "statuses")
"""All that a decision needs."""
_CALL, _DELIVERY = "as-app", "delivery"
_INSTALLATION = re.compile(r"/app/installations/([0-9]{1,18})(/access_tokens)?")
_BEHIND = 5.0
"""Seconds that the executor takes at most to catch up with a replica that asks."""

Find = Callable[[DeliveryId], Awaitable[tuple[str, bytes] | None]]


class Gateway:
    def __init__(
        self, peers: Peers, replica: Replica, github: GitHub, progress: Progress, find: Find
    ) -> None:
        self._replica, self._github, self._progress, self._find = replica, github, progress, find
        peers.register_request_handler(_CALL, self._call)
        peers.register_request_handler(_DELIVERY, self._delivery)

    async def _call(self, _: MemberIdentity, body: bytes) -> bytes:
        match _parsed(body):
            case [str(method), str(path), int(applied)]:
                call = await self._allowed(method, path, applied)
            case _:
                raise UserMistake("a call has a method, a path and an index")
        outcome = await self._github.send(call) if call else GitHubAnswer(403)
        if not isinstance(outcome, GitHubAnswer):
            raise Outage(outcome.reason)
        if call and outcome.status in (403, 404) and (found := _INSTALLATION.fullmatch(path)):
            self._replica.note_token_refused(InstallationId(int(found[1])))
        return json.dumps((outcome.status, dict(outcome.headers), outcome.body)).encode()

    async def _allowed(self, method: str, path: str, applied: int) -> Call | None:
        """``None`` if it is forbidden. The call is built here, so a replica cannot set its query or body."""
        if (method, path) == ("GET", "/app"):
            return Call(None, method, path)
        found = _INSTALLATION.fullmatch(path)
        if found is None or method != ("POST" if found[2] else "GET"):
            return None
        try:
            await wait_for(self._progress.reach(applied), _BEHIND)
        except TimeoutError:
            raise Outage("the executor is behind the replicas") from None
        installation = InstallationId(int(found[1]))
        if not self._serves(installation):
            return None
        if not found[2]:
            return build_installation_grant_call(installation)
        return Call(None, method, path, body={"permissions": await self._readable(installation)})

    async def _readable(self, installation: InstallationId) -> dict[str, str]:
        """Never empty: GitHub would then grant all permissions. It refuses those that the installation lacks.

        If they cannot be read, all of ``READ_ONLY`` are asked for, and the replica gets GitHub's answer to that.
        """
        match await self._github.send(build_installation_grant_call(installation)):
            case GitHubAnswer(status=200, body={"permissions": dict(held)}):
                return {name: "read" for name in READ_ONLY if name in held or name == "metadata"}
            case _:
                return dict.fromkeys(READ_ONLY, "read")

    def _serves(self, installation: InstallationId) -> bool:
        """Strangers may have installed the App too. Their events do not enter the log."""
        return installation in self._replica.state.installations or any(
            (isinstance(one, InstallationChanged) and one.installation == installation)
            or (
                (source := get_inbound_source(one)) is not None
                and source.installation == installation
            )
            for one in self._replica.inbounds.values()
        )

    async def _delivery(self, _: MemberIdentity, body: bytes) -> bytes:
        found = await self._find(DeliveryId(body[:100].decode(errors="replace")))
        event, payload = found or ("", b"")
        return b"%d %s %s" % (self._progress.applied, event.encode(), payload)


class Relay:
    def __init__(self, peers: Peers, progress: Progress) -> None:
        self._peers, self._progress = peers, progress

    async def as_app(self, call: Call) -> Outcome:
        asked = json.dumps((call.method, call.path, self._progress.applied)).encode()
        try:
            return GitHubAnswer(*json.loads(await self._ask(_CALL, asked)))
        except Outage as outage:
            return NoAnswer(str(outage), sent=False)

    async def delivery(self, delivery: DeliveryId) -> tuple[str, bytes] | None:
        """As ``Deliveries.find``. Afterwards this replica knows the executor's policy."""
        applied, event, payload = (await self._ask(_DELIVERY, delivery.encode())).split(b" ", 2)
        await self._progress.reach(int(applied))
        return (event.decode(), payload) if event else None

    async def _ask(self, topic: str, body: bytes) -> bytes:
        try:
            return await self._peers.send_request(replica_of(EXECUTOR), topic, body)
        except (Outage, UserMistake) as error:
            raise Outage(f"no answer from the executor ({error})") from error


def _parsed(body: bytes) -> Any:
    try:
        return json.loads(body)
    except (ValueError, RecursionError):
        return None
