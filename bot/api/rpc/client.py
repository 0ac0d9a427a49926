"""Calls the bot with httpx, which keeps connections and knows TLS and proxies."""

from urllib.parse import urlsplit

import httpx

from bot.api.rpc.caller import Address, Answer, Caller, Unreachable
from bot.messaging import jsonrpc
from bot.vocabulary import Duration


def http_client(address: Address, timeout: float | None = None) -> httpx.AsyncClient:
    secure = urlsplit(address.url).scheme == "https"
    return httpx.AsyncClient(
        base_url=address.url,
        headers=address.headers,
        timeout=timeout,
        verify=secure,  # loading the authorities takes 40 ms
        limits=httpx.Limits(keepalive_expiry=4),  # the server closes idle connections after 5 s
        trust_env=secure,  # else a proxy would read the token
    )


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
            sent = not isinstance(error, httpx.ConnectError)
            raise Unreachable(self.address, error, sent=sent) from None
