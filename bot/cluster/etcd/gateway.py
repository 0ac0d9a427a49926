"""Calls etcd's JSON gateway. A call that fails is sent to the next endpoint, so each must be safe to repeat."""

import asyncio
import json
import math
import ssl
from collections.abc import Callable
from contextlib import suppress
from time import monotonic
from typing import Any, cast

import httpx
import structlog

from bot.cluster.etcd.keys import Json, Keys, Stored
from bot.config.group import EtcdAddress
from bot.errors import Misconfigured, Outage
from bot.log.outcome import NoLeader
from bot.system.tasks import cancel_and_wait

_logger = structlog.get_logger()

TXN = "kv/txn"
FIRST_WAIT = 1.0
"""Seconds of silence after which the next endpoint is asked. It doubles with each round of silence."""
LONGEST_WAIT = 16.0
PAUSE = 0.2
"""Seconds until the endpoints are asked again, after all have failed."""
FULL_PAUSE = 5.0
"""Longer, since etcd keeps even refused writes in its own log."""
WATCH_WAIT = 60.0
"""Seconds of silence after which a watch is opened anew."""
WARN_EVERY = 10.0

_LIMITS = "ecos needs at least etcd's defaults for --max-request-bytes and --max-txn-ops"
_USERS = "ecos cannot log in as a user of etcd: use an etcd that checks client certificates only"


class NoEtcd(Outage):
    """Another server answers, for example a proxy whose etcd is down."""


class Full(Outage):
    """etcd has reached its quota. The write that reached it may be committed all the same."""


class LeaseGone(Outage):
    """The lease that a call names has expired."""


class TooLarge(Misconfigured):
    """A request is larger than etcd allows. With etcd 3.4.16, so is an answer of over 4 MiB."""


_ERRORS: dict[str, tuple[type[Exception], str]] = {
    "lease not found": (LeaseGone, "it has expired"),
    "space exceeded": (Full, "raise --quota-backend-bytes, then run `etcdctl alarm disarm`"),
    "request is too large": (Misconfigured, _LIMITS),
    "larger than max": (TooLarge, _LIMITS),
    "too many operations": (Misconfigured, _LIMITS),
    "user name is empty": (Misconfigured, _USERS),
    "permission denied": (Misconfigured, _USERS),
    "CommonName": (Misconfigured, _USERS),
}


class Gateway:
    def __init__(self, address: EtcdAddress) -> None:
        """Raises Misconfigured."""
        _check_endpoints(address)
        self.keys = Keys(address.key_prefix)
        self.prefix = address.key_prefix
        self._endpoints = address.endpoints
        self._turn = 0
        self._moved = asyncio.Event()
        self._troubles: dict[object, str] = {}
        self._warned_at = -math.inf
        self._http = httpx.AsyncClient(
            verify=_tls(address),
            trust_env=False,
            # A node that is cut off from its cluster then refuses at once.
            headers={"Grpc-Metadata-hasleader": "true"},
            event_hooks={"request": [self._close_if_abandoned]},
        )

    @property
    def trouble(self) -> str:
        """Why calls are being repeated at present."""
        return next(iter(self._troubles.values()), "etcd or this replica's disk is too slow")

    async def call(self, path: str, body: Json, timeout: float = math.inf) -> Json:
        """Repeat until etcd answers. Raises NoLeader after ``timeout`` seconds, LeaseGone and Misconfigured."""
        deadline, wait, failures, me = monotonic() + timeout, FIRST_WAIT, 0, object()
        try:
            while (left := deadline - monotonic()) > 0 and not self._http.is_closed:
                turn = self._turn
                try:
                    return await self.ask(self._endpoint, path, body, min(wait, left))
                except LeaseGone:
                    raise
                except Outage as error:
                    self._troubles[me] = str(error)
                    self._leave(turn, error)
                    failures += 1
                    if isinstance(error.__cause__, httpx.TimeoutException):
                        wait = min(wait * 2 ** (1 / len(self._endpoints)), LONGEST_WAIT)
                    if isinstance(error, Full):
                        await asyncio.sleep(min(FULL_PAUSE, left))
                    elif failures % len(self._endpoints) == 0:
                        await asyncio.sleep(PAUSE)
            raise NoLeader(self.trouble)
        finally:
            self._troubles.pop(me, None)

    async def ask(self, endpoint: str, path: str, body: Json, wait: float) -> Json:
        """One attempt. Raises Outage and Misconfigured."""
        try:
            response = await self._http.post(_url(endpoint, path), json=body, timeout=wait)
        except (httpx.RequestError, OSError) as error:
            why = str(error) or type(error).__name__
            raise Outage(f"etcd at {endpoint} does not answer ({why})") from error
        match _parsed(response.content):
            case {"result": {"header": _} as answer} | ({"header": _} as answer):
                return cast("Json", answer)
            case {"error": {"message": str(error_text)}} | {"message": str(error_text), "code": _}:
                pass
            case _ if "CommonName" in response.text:
                error_text = response.text.strip()
            case _:
                raise NoEtcd(
                    f"{endpoint} does not answer as etcd does (HTTP {response.status_code})"
                )
        for words, (kind, advice) in _ERRORS.items():
            if words in error_text:
                raise kind(f"etcd at {endpoint} says '{error_text}': {advice}")
        raise Outage(f"etcd at {endpoint} says '{error_text}'")

    async def watch(self, name: str, changed: Callable[[Stored | None], None]) -> None:
        """Report writes to ``name`` until cancelled; ``None`` when some may have been missed."""
        while True:
            self._moved.clear()
            watching = asyncio.create_task(self._watch(name, changed))
            watching.add_done_callback(lambda _: self._moved.set())
            try:
                await self._moved.wait()
                if watching.done():
                    watching.result()
            finally:
                await cancel_and_wait(watching)
            await asyncio.sleep(PAUSE)

    async def close(self) -> None:
        await self._http.aclose()

    @property
    def _endpoint(self) -> str:
        return self._endpoints[self._turn % len(self._endpoints)]

    def _leave(self, turn: int, error: Outage) -> None:
        if turn == self._turn:
            self._turn += 1
            self._moved.set()
        if monotonic() > self._warned_at + WARN_EVERY:
            self._warned_at = monotonic()
            _logger.warning(str(error))

    async def _close_if_abandoned(self, request: httpx.Request) -> None:
        """A request hook that closes a new connection where httpcore 1.0 leaks it.

        Remove it when ``tests/cluster/test_etcd_setups.py`` passes without it.
        """
        connection = None

        async def trace(step: str, details: dict[str, Any]) -> None:
            nonlocal connection
            if step == "connection.connect_tcp.complete":
                connection = details["return_value"]
            # httpcore closes it after an error in the handshake, but not after a cancellation.
            handshake_failed = step == "connection.start_tls.failed"
            # The first step after connecting. Closing the client skipped this connection, since it was not open yet.
            client_closed = step == "http11.send_request_headers.started" and self._http.is_closed
            if connection is not None and (handshake_failed or client_closed):
                await connection.aclose()

        request.extensions["trace"] = trace

    async def _watch(self, name: str, changed: Callable[[Stored | None], None]) -> None:
        url, body = _url(self._endpoint, "watch"), {"create_request": self.keys.span(name)}
        with suppress(httpx.RequestError, OSError):  # calls report what is wrong with the endpoint
            async with self._http.stream("POST", url, json=body, timeout=WATCH_WAIT) as response:
                async for line in response.aiter_lines():
                    match _parsed(line):
                        case {"result": {"events": list(events)}}:
                            for event in events:
                                changed(self.keys.stored(event["kv"]))
                        case {"result": {"created": True}}:
                            changed(None)
                        case _:
                            self._moved.set()


def _url(endpoint: str, path: str) -> str:
    return f"{endpoint.rstrip('/')}/v3/{path}"


def _parsed(data: str | bytes) -> object:
    try:
        return json.loads(data)
    except ValueError:
        return None


def _check_endpoints(address: EtcdAddress) -> None:
    for endpoint in address.endpoints or ("",):
        try:
            url = httpx.URL(endpoint)
        except httpx.InvalidURL:
            url = httpx.URL()
        if url.userinfo:
            raise Misconfigured(_USERS)
        if url.scheme not in {"http", "https"} or not url.host or not 0 <= (url.port or 0) < 2**16:
            raise Misconfigured(f"'{endpoint}' is no URL of etcd: write it as https://HOST:2379")
        if url.scheme == "http" and (address.ca or address.certificate):
            raise Misconfigured(f"{endpoint} would not use the certificates: write https://")


def _tls(address: EtcdAddress) -> ssl.SSLContext:
    if address.key and not address.certificate:
        raise Misconfigured(f"{address.key}: name the client certificate of this key for etcd, too")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        if address.ca:
            context.load_verify_locations(address.ca)
        elif any(httpx.URL(one).scheme == "https" for one in address.endpoints):
            context.load_default_certs()
    except OSError as error:
        raise Misconfigured(f"{address.ca}: name a PEM file with etcd's CA ({error})") from error
    try:
        if address.certificate:
            context.load_cert_chain(address.certificate, address.key, password="")
    except OSError as error:
        raise Misconfigured(
            f"{address.certificate}: name PEM files with a client certificate for etcd and its "
            f"unencrypted key ({error})"
        ) from error
    return context
