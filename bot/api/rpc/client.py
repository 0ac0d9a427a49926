"""Calls the bot with httpx2, which reuses connections and supports TLS and proxies."""

from urllib.parse import urlsplit

import httpx2

from bot.api.rpc.caller import BotAddress, HttpResponse, RpcCaller, Unreachable
from bot.basics.vocabulary import Duration
from bot.messaging import jsonrpc
from bot.system.network.clients import create_transport
from bot.system.network.failures import ConnectionBlocked


def create_http_client(address: BotAddress, timeout: float | None = None) -> httpx2.AsyncClient:
    """Create an httpx2 client that sends authenticated requests to ``address``. It uses a proxy only with TLS."""
    uses_tls = urlsplit(address.url).scheme == "https"
    # Without TLS, a proxy would read the token.
    transport = create_transport(address.url, use_proxy=uses_tls)
    return httpx2.AsyncClient(base_url=address.url, headers=address.auth_headers, timeout=timeout, transport=transport)


def build_unreachable_error(address: BotAddress, error: httpx2.RequestError) -> Unreachable:
    """Return the outage for ``error``, with the remedy if a certificate or a proxy is its cause."""
    if isinstance(error, ConnectionBlocked):
        return Unreachable(address, error, sent=False, advice=str(error))
    return Unreachable(address, error, sent=not isinstance(error, httpx2.ConnectError))


def convert_httpx_response(response: httpx2.Response) -> HttpResponse:
    """Return the URL without its query, the status and the body of an httpx2 response."""
    return HttpResponse(str(response.url.copy_with(query=None)), response.status_code, response.content)


class HttpxRpcClient(RpcCaller):
    """A JSON-RPC client that calls the bot through httpx2."""

    def __init__(self, address: BotAddress, deadline: Duration = jsonrpc.DEFAULT_DEADLINE_MS) -> None:
        super().__init__(address, deadline)
        self._http = create_http_client(address)

    async def aclose(self) -> None:
        await self._http.aclose()

    async def post(self, body: bytes, headers: dict[str, str]) -> HttpResponse:
        try:
            return convert_httpx_response(await self._http.post("rpc", content=body, headers=headers))
        except httpx2.RequestError as error:
            raise build_unreachable_error(self.address, error) from None
