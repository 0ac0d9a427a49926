"""Calls the bot with httpx, which keeps connections and knows TLS and proxies."""

from urllib.parse import urlsplit

import httpx

from bot.api.rpc.caller import Address, Answer, Caller, Unreachable
from bot.messaging import jsonrpc
from bot.system.network.clients import create_transport
from bot.system.network.failures import ConnectionBlocked
from bot.vocabulary import Duration


def http_client(address: Address, timeout: float | None = None) -> httpx.AsyncClient:
    secure = urlsplit(address.url).scheme == "https"
    # Without TLS, a proxy would read the token.
    transport = create_transport(address.url, use_proxy=secure)
    return httpx.AsyncClient(
        base_url=address.url, headers=address.headers, timeout=timeout, transport=transport
    )


def report_unreachable(address: Address, error: httpx.RequestError) -> Unreachable:
    """Return the outage for ``error``, with the remedy if a certificate or a proxy is its cause."""
    if isinstance(error, ConnectionBlocked):
        return Unreachable(address, error, sent=False, advice=str(error))
    return Unreachable(address, error, sent=not isinstance(error, httpx.ConnectError))


def answer_in(response: httpx.Response) -> Answer:
    return Answer(str(response.url.copy_with(query=None)), response.status_code, response.content)


class Client(Caller):
    def __init__(self, address: Address, deadline: Duration = jsonrpc.DEADLINE) -> None:
        super().__init__(address, deadline)
        self._http = http_client(address)

    async def aclose(self) -> None:
        await self._http.aclose()

    async def post(self, body: bytes, headers: dict[str, str]) -> Answer:
        try:
            return answer_in(await self._http.post("rpc", content=body, headers=headers))
        except httpx.RequestError as error:
            raise report_unreachable(self.address, error) from None
