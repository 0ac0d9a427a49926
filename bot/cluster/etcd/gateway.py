"""Calls etcd's JSON gateway. A call that fails is sent to the next endpoint, so each must be safe to repeat."""

import asyncio
import json
import math
import ssl
from collections.abc import Callable
from contextlib import suppress
from time import monotonic
from typing import Any, cast

import httpx2
import structlog

from bot.basics.errors import Misconfigured, Outage
from bot.cluster.etcd.keys import Json, KeySpace, Stored
from bot.config.group import EtcdAddress
from bot.log.errors import NoLeader
from bot.system.tasks import cancel_and_wait

_logger = structlog.get_logger()

TRANSACTION_PATH = "kv/txn"
INITIAL_TIMEOUT_SECONDS = 1.0
"""The silence after which the next endpoint is asked. It doubles with each try in which all are silent."""
MAX_TIMEOUT_SECONDS = 16.0
RETRY_DELAY_SECONDS = 0.2
"""The delay before the endpoints are asked again, after all have failed."""
QUOTA_RETRY_DELAY_SECONDS = 5.0
"""The delay after etcd has reached its quota. It is longer, since etcd keeps even refused writes in its own log."""
WATCH_TIMEOUT_SECONDS = 60.0
"""The silence after which a watch is opened anew."""
WARNING_INTERVAL_SECONDS = 10.0

_LIMITS_ADVICE = "ecos needs at least etcd's defaults for --max-request-bytes and --max-txn-ops"
_USER_LOGIN_ADVICE = "ecos cannot log in as a user of etcd: use an etcd that checks client certificates only"


class NoEtcd(Outage):
    """A server other than etcd answers at an endpoint, for example a proxy whose etcd is down."""


class Full(Outage):
    """etcd has reached its quota. The write that reached it may be committed all the same."""


class LeaseGone(Outage):
    """The lease that a call names has expired."""


class TooLarge(Misconfigured):
    """A request is larger than etcd allows. With etcd 3.4.16, so is an answer of over 4 MiB."""


_ERRORS_BY_TEXT: dict[str, tuple[type[Exception], str]] = {
    "lease not found": (LeaseGone, "it has expired"),
    "space exceeded": (Full, "raise --quota-backend-bytes, then run `etcdctl alarm disarm`"),
    "request is too large": (Misconfigured, _LIMITS_ADVICE),
    "larger than max": (TooLarge, _LIMITS_ADVICE),
    "too many operations": (Misconfigured, _LIMITS_ADVICE),
    "user name is empty": (Misconfigured, _USER_LOGIN_ADVICE),
    "permission denied": (Misconfigured, _USER_LOGIN_ADVICE),
    "CommonName": (Misconfigured, _USER_LOGIN_ADVICE),
}
"""For words in an error message of etcd, the exception to raise and the advice to give."""


class EtcdGateway:
    """An HTTP client for etcd's JSON gateway, which fails over between the endpoints."""

    def __init__(self, address: EtcdAddress) -> None:
        """Validate the endpoints and load the TLS files. Raises Misconfigured."""
        _validate_endpoints(address)
        self.keys = KeySpace(address.key_prefix)
        self.prefix = address.key_prefix
        self._endpoints = address.endpoints
        self._failover_count = 0
        self._watch_restart_needed = asyncio.Event()
        self._errors_by_call: dict[object, str] = {}
        self._warned_at = -math.inf
        self._http = httpx2.AsyncClient(
            verify=_create_tls_context(address),
            trust_env=False,
            # A node that is cut off from its cluster then refuses at once.
            headers={"Grpc-Metadata-hasleader": "true"},
            event_hooks={"request": [self._close_if_abandoned]},
        )

    @property
    def retry_reason(self) -> str:
        """The reason why calls are being retried at present."""
        return next(iter(self._errors_by_call.values()), "etcd or this replica's disk is too slow")

    async def call(self, path: str, body: Json, timeout: float = math.inf) -> Json:
        """Send a request to one endpoint after another until etcd answers, and return the answer.

        Raises NoLeader after ``timeout`` seconds. LeaseGone and Misconfigured are raised without a retry.
        """
        deadline, attempt_timeout, failures, call_key = (monotonic() + timeout, INITIAL_TIMEOUT_SECONDS, 0, object())
        try:
            while (seconds_left := deadline - monotonic()) > 0 and not self._http.is_closed:
                failover_count = self._failover_count
                try:
                    return await self.call_endpoint(
                        self._current_endpoint, path, body, min(attempt_timeout, seconds_left)
                    )
                except LeaseGone:
                    raise
                except Outage as error:
                    self._errors_by_call[call_key] = str(error)
                    self._fail_over(failover_count, error)
                    failures += 1
                    if isinstance(error.__cause__, httpx2.TimeoutException):
                        attempt_timeout = min(attempt_timeout * 2 ** (1 / len(self._endpoints)), MAX_TIMEOUT_SECONDS)
                    if isinstance(error, Full):
                        await asyncio.sleep(min(QUOTA_RETRY_DELAY_SECONDS, seconds_left))
                    elif failures % len(self._endpoints) == 0:
                        await asyncio.sleep(RETRY_DELAY_SECONDS)
            raise NoLeader(self.retry_reason)
        finally:
            self._errors_by_call.pop(call_key, None)

    async def call_endpoint(self, endpoint: str, path: str, body: Json, timeout_seconds: float) -> Json:
        """Send a request to ``endpoint`` once, and return the answer. Raises Outage or Misconfigured."""
        try:
            response = await self._http.post(_build_url(endpoint, path), json=body, timeout=timeout_seconds)
        except (httpx2.RequestError, OSError) as error:
            reason = str(error) or type(error).__name__
            raise Outage(f"etcd at {endpoint} does not answer ({reason})") from error
        match _parse_json_or_none(response.content):
            case {"result": {"header": _} as answer} | ({"header": _} as answer):
                return cast("Json", answer)
            case {"error": {"message": str(error_text)}} | {"message": str(error_text), "code": _}:
                pass
            case _ if "CommonName" in response.text:
                error_text = response.text.strip()
            case _:
                raise NoEtcd(f"{endpoint} does not answer as etcd does (HTTP {response.status_code})")
        for words, (error_type, advice) in _ERRORS_BY_TEXT.items():
            if words in error_text:
                raise error_type(f"etcd at {endpoint} says '{error_text}': {advice}")
        raise Outage(f"etcd at {endpoint} says '{error_text}'")

    async def watch(self, name: str, on_change: Callable[[Stored | None], None]) -> None:
        """Call ``on_change`` with each write to the key ``name``, until cancelled.

        It is called with ``None`` when some writes may have been missed.
        """
        while True:
            self._watch_restart_needed.clear()
            watch_task = asyncio.create_task(self._stream_watch_events(name, on_change))
            watch_task.add_done_callback(lambda _: self._watch_restart_needed.set())
            try:
                await self._watch_restart_needed.wait()
                if watch_task.done():
                    watch_task.result()
            finally:
                await cancel_and_wait(watch_task)
            await asyncio.sleep(RETRY_DELAY_SECONDS)

    async def close(self) -> None:
        await self._http.aclose()

    @property
    def _current_endpoint(self) -> str:
        return self._endpoints[self._failover_count % len(self._endpoints)]

    def _fail_over(self, failover_count: int, error: Outage) -> None:
        """Switch to the next endpoint, unless another call has done so already, and log ``error`` now and then."""
        if failover_count == self._failover_count:
            self._failover_count += 1
            self._watch_restart_needed.set()
        if monotonic() > self._warned_at + WARNING_INTERVAL_SECONDS:
            self._warned_at = monotonic()
            _logger.warning(str(error))

    async def _close_if_abandoned(self, request: httpx2.Request) -> None:
        """A request hook that closes a new connection where httpcore2 leaks it.

        Remove it when ``tests/cluster/test_etcd_setups.py`` passes without it.
        """
        connection = None

        async def trace_connection(step: str, details: dict[str, Any]) -> None:
            nonlocal connection
            if step == "connection.connect_tcp.complete":
                connection = details["return_value"]
            # The first step after connecting. Closing the client skipped this connection, since it was not open yet.
            client_closed = step == "http11.send_request_headers.started" and self._http.is_closed
            if connection is not None and client_closed:
                await connection.aclose()

        request.extensions["trace"] = trace_connection

    async def _stream_watch_events(self, name: str, on_change: Callable[[Stored | None], None]) -> None:
        """Open one watch on the current endpoint, and pass its events to ``on_change`` until the connection ends."""
        url, body = (_build_url(self._current_endpoint, "watch"), {"create_request": self.keys.build_range(name)})
        with suppress(httpx2.RequestError, OSError):  # calls report what is wrong with the endpoint
            async with self._http.stream("POST", url, json=body, timeout=WATCH_TIMEOUT_SECONDS) as response:
                async for line in response.aiter_lines():
                    match _parse_json_or_none(line):
                        case {"result": {"events": list(events)}}:
                            for event in events:
                                on_change(self.keys.parse_key_value(event["kv"]))
                        case {"result": {"created": True}}:
                            on_change(None)
                        case _:
                            self._watch_restart_needed.set()


def _build_url(endpoint: str, path: str) -> str:
    return f"{endpoint.rstrip('/')}/v3/{path}"


def _parse_json_or_none(data: str | bytes) -> object:
    try:
        return json.loads(data)
    except ValueError:
        return None


def _validate_endpoints(address: EtcdAddress) -> None:
    for endpoint in address.endpoints or ("",):
        try:
            url = httpx2.URL(endpoint)
        except httpx2.InvalidURL:
            url = httpx2.URL()
        if url.userinfo:
            raise Misconfigured(_USER_LOGIN_ADVICE)
        if url.scheme not in {"http", "https"} or not url.host or not 0 <= (url.port or 0) < 2**16:
            raise Misconfigured(f"'{endpoint}' is no URL of etcd: write it as https://HOST:2379")
        if url.scheme == "http" and (address.ca or address.certificate):
            raise Misconfigured(f"{endpoint} would not use the certificates: write https://")


def _create_tls_context(address: EtcdAddress) -> ssl.SSLContext:
    if address.key and not address.certificate:
        raise Misconfigured(f"{address.key}: name the client certificate of this key for etcd, too")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        if address.ca:
            context.load_verify_locations(address.ca)
        elif any(httpx2.URL(endpoint).scheme == "https" for endpoint in address.endpoints):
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
