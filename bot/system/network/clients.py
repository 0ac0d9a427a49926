"""Creates the HTTP clients for other machines, with the system's certificate authorities and the user's proxy.

Each client is for one origin. Creating one raises Misconfigured if the proxy or the authorities are set
wrongly.
"""

import asyncio
import ssl
from typing import Any

import httpx2

from bot.system.network.authorities import load_ssl_context
from bot.system.network.failures import ConnectionBlocked, explain_connection_error, explain_proxy_refusal
from bot.system.network.proxies import LOOPBACK_HOSTS, Proxy, find_proxy

KEEPALIVE_SECONDS = 4.0
"""How long an idle connection is kept for reuse.

This must be shorter than any server's limit (uvicorn: 5 s), or a POST may use a connection that is just being
closed.
"""
PROXY_TIMEOUT_SECONDS = 10.0
"""The time limit for the handshake with a proxy, if the client has no limit for connecting."""


def create_client(url: httpx2.URL | str, **options: Any) -> httpx2.AsyncClient:
    """Create a client for the origin of ``url``. ``options`` are those of httpx2."""
    return httpx2.AsyncClient(transport=create_transport(url), **options)


def create_transport(url: httpx2.URL | str, *, use_proxy: bool = True) -> httpx2.AsyncHTTPTransport:
    """Create the connection pool for the origin of ``url``.

    Its requests raise ConnectionBlocked if a certificate or the proxy prevents the connection.
    """
    url = httpx2.URL(url)
    return _ExplainingTransport(url, find_proxy(url) if use_proxy else None)


def create_blocking_client(url: httpx2.URL | str, **options: Any) -> httpx2.Client:
    """Create a synchronous client, for use in a thread, that can also be redirected to HTTPS.

    It raises the plain errors of httpx2.
    """
    url = httpx2.URL(url)
    secure_url = url if url.host in LOOPBACK_HOSTS else url.copy_with(scheme="https")
    transport = httpx2.HTTPTransport(**_build_transport_options(secure_url, find_proxy(url)))
    return httpx2.Client(transport=transport, **options)


def _build_transport_options(url: httpx2.URL, proxy: Proxy | None) -> dict[str, Any]:
    # Loading the authorities is slow. A context without any trusts nobody.
    verify = load_ssl_context() if url.scheme == "https" else _create_empty_ssl_context()
    limits = httpx2.Limits(max_connections=100, keepalive_expiry=KEEPALIVE_SECONDS)
    options: dict[str, Any] = {"verify": verify, "limits": limits}
    if proxy is not None:
        context = load_ssl_context() if proxy.url.scheme == "https" else None
        options["proxy"] = httpx2.Proxy(proxy.url, ssl_context=context)
    return options


def _create_empty_ssl_context() -> ssl.SSLContext:
    """Create an SSL context without any certificate authority, which therefore trusts no server."""
    return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)


class _ProxyHandshake:
    """Tracks whether the proxy has connected a request yet, by following httpcore2's trace of the request.

    httpcore2 waits for a proxy as long as for a response, which is forever for a stream of events. It also leaves the
    socket to a SOCKS proxy open if the handshake fails.
    """

    def __init__(self, request: httpx2.Request) -> None:
        self.is_done = False
        self.timeout = asyncio.timeout(None)
        self._stream: Any = None
        self._timeout_seconds = request.extensions.get("timeout", {}).get("connect") or PROXY_TIMEOUT_SECONDS
        self._next_trace = request.extensions.get("trace")
        request.extensions = {**request.extensions, "trace": self._on_trace_event}

    async def close_stream(self) -> None:
        if self._stream is not None:
            await self._stream.aclose()

    async def _on_trace_event(self, step: str, details: dict[str, Any]) -> None:
        if step.endswith("connect_tcp.complete"):
            self._stream = details["return_value"]
            self._set_deadline(asyncio.get_running_loop().time() + self._timeout_seconds)
        if step.endswith("send_request_headers.started") and details["request"].method != b"CONNECT":
            self.is_done = True
            self._set_deadline(None)
        if self.is_done and self._next_trace is not None:
            await self._next_trace(step, details)

    def _set_deadline(self, when: float | None) -> None:
        if not self.timeout.expired():
            self.timeout.reschedule(when)


class _ExplainingTransport(httpx2.AsyncHTTPTransport):
    """An httpx2 transport that raises ConnectionBlocked, with advice, if a certificate or the proxy is at fault."""

    def __init__(self, url: httpx2.URL, proxy: Proxy | None) -> None:
        super().__init__(**_build_transport_options(url, proxy))
        self._proxy = proxy

    async def handle_async_request(self, request: httpx2.Request) -> httpx2.Response:
        if self._proxy is not None:
            return await self._send_through_proxy(self._proxy, request)
        try:
            return await super().handle_async_request(request)
        except httpx2.ConnectError as error:
            if explanation := explain_connection_error(error, None):
                raise ConnectionBlocked(explanation) from error
            raise

    async def _send_through_proxy(self, proxy: Proxy, request: httpx2.Request) -> httpx2.Response:
        handshake = _ProxyHandshake(request)
        try:
            async with handshake.timeout:
                response = await super().handle_async_request(request)
        except BaseException as error:
            if handshake.is_done or isinstance(error, httpx2.PoolTimeout):
                raise
            await handshake.close_stream()
            if isinstance(error, httpx2.TransportError | OSError):
                explanation = explain_connection_error(error, proxy, is_connecting=True)
                raise ConnectionBlocked(str(explanation)) from error
            raise
        if response.status_code == httpx2.codes.PROXY_AUTHENTICATION_REQUIRED:  # without a tunnel
            await response.aclose()
            raise ConnectionBlocked(explain_proxy_refusal("407", proxy))
        return response
