"""Lets a replica ask the executor for a read-only token, two facts about the App, and a delivery.

``ExecutorGateway`` is the executor's side, and ``ExecutorClient`` is the replica's side.
"""

import asyncio
import json
import re
from collections.abc import Awaitable, Callable
from typing import Any

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import DeliveryId, Index, InstallationId
from bot.cluster.pbft.requests import to_pbft_replica_id
from bot.consensus.pbft.committee import EXECUTOR
from bot.github.app_permissions import build_installation_grant_call
from bot.github.port import Call, GitHub, GitHubAnswer, NoAnswer, Outcome
from bot.messaging.peers import MemberIdentity, Peers
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.record.inbound import InstallationChanged
from bot.replica.assembly import Replica
from bot.system.tasks import wait_for


class AppliedIndexWatcher:
    """Lets coroutines wait until the state includes a given log entry."""

    def __init__(self) -> None:
        self.applied = Index(0)
        self._advanced = asyncio.Event()

    def set_applied(self, applied: Index) -> None:
        self.applied = applied
        self._advanced.set()

    async def wait_until_applied(self, index: int) -> None:
        while self.applied < index:
            self._advanced.clear()
            await self._advanced.wait()


READ_ONLY_PERMISSIONS = ("metadata", "issues", "pull_requests", "actions", "checks", "statuses")
"""The permissions that a replica's token may read. They are all that a decision needs."""
_APP_CALL_TOPIC, _DELIVERY_TOPIC = "as-app", "delivery"
_INSTALLATION_PATH = re.compile(r"/app/installations/([0-9]{1,18})(/access_tokens)?")
_CATCH_UP_TIMEOUT_SECONDS = 5.0
"""How long the executor may take to catch up with a replica that asks it."""

FindDelivery = Callable[[DeliveryId], Awaitable[tuple[str, bytes] | None]]
"""A function that returns the event name and payload of a delivery, or None if GitHub does not list it."""


class ExecutorGateway:
    """Answers, on the executor, the requests of replicas that need the App's key."""

    def __init__(
        self, peers: Peers, replica: Replica, github: GitHub, progress: AppliedIndexWatcher, find_delivery: FindDelivery
    ) -> None:
        self._replica, self._github, self._progress, self._find_delivery = (replica, github, progress, find_delivery)
        peers.register_request_handler(_APP_CALL_TOPIC, self._serve_app_call)
        peers.register_request_handler(_DELIVERY_TOPIC, self._serve_delivery)

    async def _serve_app_call(self, _: MemberIdentity, body: bytes) -> bytes:
        """Send a replica's call to GitHub as the App and return the response, or status 403 if the call is
        forbidden.
        """
        match _parse_json_or_none(body):
            case [str(method), str(path), int(applied)]:
                call = await self._build_allowed_call(method, path, applied)
            case _:
                raise UserMistake("a call has a method, a path and an index")
        outcome = await self._github.send(call) if call else GitHubAnswer(403)
        if not isinstance(outcome, GitHubAnswer):
            raise Outage(outcome.reason)
        if call and outcome.status in (403, 404) and (path_match := _INSTALLATION_PATH.fullmatch(path)):
            self._replica.note_token_refused(InstallationId(int(path_match[1])))
        return json.dumps((outcome.status, dict(outcome.headers), outcome.body)).encode()

    async def _build_allowed_call(self, method: str, path: str, applied: int) -> Call | None:
        """Return the GitHub call for a replica's request, or None if the request is forbidden.

        The call is built here, so a replica cannot set its query or body.
        """
        if (method, path) == ("GET", "/app"):
            return Call(None, method, path)
        path_match = _INSTALLATION_PATH.fullmatch(path)
        if path_match is None or method != ("POST" if path_match[2] else "GET"):
            return None
        try:
            await wait_for(self._progress.wait_until_applied(applied), _CATCH_UP_TIMEOUT_SECONDS)
        except TimeoutError:
            raise Outage("the executor is behind the replicas") from None
        installation = InstallationId(int(path_match[1]))
        if not self._is_served_installation(installation):
            return None
        if not path_match[2]:
            return build_installation_grant_call(installation)
        return Call(None, method, path, body={"permissions": await self._fetch_read_permissions(installation)})

    async def _fetch_read_permissions(self, installation: InstallationId) -> dict[str, str]:
        """Return the read-only permissions to request for a token of ``installation``.

        The result is never empty, since GitHub would then grant all permissions. It leaves out permissions
        that the installation lacks, since GitHub refuses those. If the installation's permissions cannot be
        read, all of ``READ_ONLY_PERMISSIONS`` are requested, and the replica gets GitHub's answer to that.
        """
        match await self._github.send(build_installation_grant_call(installation)):
            case GitHubAnswer(status=200, body={"permissions": dict(granted)}):
                return {name: "read" for name in READ_ONLY_PERMISSIONS if name in granted or name == "metadata"}
            case _:
                return dict.fromkeys(READ_ONLY_PERMISSIONS, "read")

    def _is_served_installation(self, installation: InstallationId) -> bool:
        """Return whether the state, or an event that waits for a decision, knows ``installation``.

        Strangers may have installed the App too. Their events do not enter the log.
        """
        return installation in self._replica.state.installations or any(
            (isinstance(inbound, InstallationChanged) and inbound.installation == installation)
            or ((source := get_inbound_source(inbound)) is not None and source.installation == installation)
            for inbound in self._replica.inbounds.values()
        )

    async def _serve_delivery(self, _: MemberIdentity, body: bytes) -> bytes:
        """Answer a replica with the executor's applied index, and the event name and payload of a delivery."""
        delivery = await self._find_delivery(DeliveryId(body[:100].decode(errors="replace")))
        event, payload = delivery or ("", b"")
        return b"%d %s %s" % (self._progress.applied, event.encode(), payload)


class ExecutorClient:
    """Sends a replica's requests that need the App's key to the executor."""

    def __init__(self, peers: Peers, progress: AppliedIndexWatcher) -> None:
        self._peers, self._progress = peers, progress

    async def send_as_app(self, call: Call) -> Outcome:
        """Let the executor send ``call`` to GitHub as the App, and return the outcome."""
        request_body = json.dumps((call.method, call.path, self._progress.applied)).encode()
        try:
            return GitHubAnswer(*json.loads(await self._ask_executor(_APP_CALL_TOPIC, request_body)))
        except Outage as outage:
            return NoAnswer(str(outage), sent=False)

    async def fetch_delivery(self, delivery: DeliveryId) -> tuple[str, bytes] | None:
        """Ask the executor for the event name and payload of a delivery, as ``DeliveryCache.find`` returns them.

        It also waits until this replica has applied as much as the executor, so that it knows the executor's
        policy.
        """
        applied, event, payload = (await self._ask_executor(_DELIVERY_TOPIC, delivery.encode())).split(b" ", 2)
        await self._progress.wait_until_applied(int(applied))
        return (event.decode(), payload) if event else None

    async def _ask_executor(self, topic: str, body: bytes) -> bytes:
        try:
            return await self._peers.send_request(to_pbft_replica_id(EXECUTOR), topic, body)
        except (Outage, UserMistake) as error:
            raise Outage(f"no answer from the executor ({error})") from error


def _parse_json_or_none(body: bytes) -> Any:
    try:
        return json.loads(body)
    except ValueError, RecursionError:
        return None
