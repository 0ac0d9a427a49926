"""Makes the HTTP clients for other machines, with the system's authorities and the user's proxy.

Each is for one origin. Making one raises Misconfigured if the proxy or the authorities are set wrongly.
"""

import ssl
from typing import Any

import httpx
from socksio import SOCKSError

from bot.system.network.authorities import load_authorities
from bot.system.network.failures import ConnectionBlocked, explain_failure, explain_refusal
from bot.system.network.proxies import LOOPBACK, Proxy, find_proxy

KEEPALIVE_SECONDS = 4.0
"""Shorter than any server's (uvicorn: 5 s), or a POST may use a connection that is just being closed."""
PROXY_SECONDS = 10.0
"""For each answer of a proxy while it connects, if the client has no time limit for connecting."""


def create_client(url: httpx.URL | str, **options: Any) -> httpx.AsyncClient:
    """Create a client for the origin of ``url``. ``options`` are those of httpx."""
    return httpx.AsyncClient(transport=create_transport(url), **options)


def create_transport(url: httpx.URL | str, *, use_proxy: bool = True) -> httpx.AsyncHTTPTransport:
    """Create the pool of connections. It raises ConnectionBlocked if a certificate or the proxy is in the way."""
    url = httpx.URL(url)
    return _Transport(url, find_proxy(url) if use_proxy else None)


def create_blocking_client(url: httpx.URL | str, **options: Any) -> httpx.Client:
    """Create a client for a thread, which may be redirected to HTTPS. Its errors are those of httpx."""
    url = httpx.URL(url)
    secure_url = url if url.host in LOOPBACK else url.copy_with(scheme="https")
    transport = httpx.HTTPTransport(**_choose_options(secure_url, find_proxy(url)))
    return httpx.Client(transport=transport, **options)


def _choose_options(url: httpx.URL, proxy: Proxy | None) -> dict[str, Any]:
    # Loading the authorities is slow. A context without any trusts nobody.
    verify = load_authorities() if url.scheme == "https" else _trust_nobody()
    limits = httpx.Limits(max_connections=100, keepalive_expiry=KEEPALIVE_SECONDS)
    options: dict[str, Any] = {"verify": verify, "limits": limits}
    if proxy is not None:
        context = load_authorities() if proxy.url.scheme == "https" else None
        options["proxy"] = httpx.Proxy(proxy.url, ssl_context=context)
    return options


def _trust_nobody() -> ssl.SSLContext:
    return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)


class _Handshake:
    """Follows httpcore's trace of a request until the proxy has connected it.

    httpcore waits for a SOCKS proxy without a limit, and leaves the socket open if that fails.
    """

    def __init__(self, request: httpx.Request) -> None:
        self.is_done = False
        self._stream: Any = None
        self._seconds = request.extensions.get("timeout", {}).get("connect") or PROXY_SECONDS
        self._next_trace = request.extensions.get("trace")
        request.extensions = {**request.extensions, "trace": self._trace}

    async def abandon(self) -> None:
        if self._stream is not None:
            await self._stream.aclose()

    async def _trace(self, step: str, details: dict[str, Any]) -> None:
        if step.endswith("connect_tcp.complete"):
            self._stream = details["return_value"]
            self._limit_reads()
        if step.endswith("send_request_headers.started"):
            self.is_done = details["request"].method != b"CONNECT"
        if self.is_done and self._next_trace is not None:
            await self._next_trace(step, details)

    def _limit_reads(self) -> None:
        read = self._stream.read

        async def read_in_time(max_bytes: int, timeout: float | None = None) -> Any:
            return await read(max_bytes, timeout if self.is_done else self._seconds)

        self._stream.read = read_in_time


class _Transport(httpx.AsyncHTTPTransport):
    def __init__(self, url: httpx.URL, proxy: Proxy | None) -> None:
        super().__init__(**_choose_options(url, proxy))
        self._proxy = proxy

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        if self._proxy is not None:
            return await self._send_through(self._proxy, request)
        try:
            return await super().handle_async_request(request)
        except httpx.ConnectError as error:
            if explanation := explain_failure(error, None):
                raise ConnectionBlocked(explanation) from error
            raise

    async def _send_through(self, proxy: Proxy, request: httpx.Request) -> httpx.Response:
        handshake = _Handshake(request)
        try:
            response = await super().handle_async_request(request)
        except BaseException as error:
            if handshake.is_done or isinstance(error, httpx.PoolTimeout):
                raise
            self._drop_failed_connections()
            await handshake.abandon()
            if isinstance(error, httpx.TransportError | SOCKSError | OSError):
                explanation = explain_failure(error, proxy, is_connecting=True)
                raise ConnectionBlocked(str(explanation)) from error
            raise
        if response.status_code == httpx.codes.PROXY_AUTHENTICATION_REQUIRED:  # without a tunnel
            await response.aclose()
            raise ConnectionBlocked(explain_refusal("407", proxy))
        return response

    def _drop_failed_connections(self) -> None:
        """Remove the tunnels whose handshake failed. httpcore counts them as busy forever, until its pool is full."""
        in_use = [request.connection for request in self._pool._requests]  # noqa: SLF001
        for connection in self._pool.connections:
            if connection not in in_use and not connection.is_idle():
                self._pool._connections.remove(connection)  # noqa: SLF001
