"""GitHub's web flow, with state and PKCE. The user's token is used once, to ask who they are.

https://docs.github.com/apps/creating-github-apps/authenticating-with-a-github-app/generating-a-user-access-token-for-a-github-app
"""

import asyncio
import re
import secrets
from dataclasses import dataclass, field
from hashlib import sha256
from urllib.parse import urlencode, urlsplit

import httpx
import structlog
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from bot.config.dashboard import SIGN_IN_CALLBACK_PATH, DashboardSettings
from bot.config.variables import GITHUB_API
from bot.dashboard.cookies import Cookies, encoded, same
from bot.dashboard.prefix import begin_visit
from bot.errors import Outage, UserMistake
from bot.record.snapshots import Actor
from bot.system.network.clients import create_transport
from bot.vocabulary import UserId

_OWN_PATH = re.compile(r"/(?!/|sign-)[^\\\x00-\x20\x7f-\U0010ffff]{0,1000}")


def own_path(wanted: str) -> str:
    """``wanted``, unless a browser could take it for another site."""
    return wanted if _OWN_PATH.fullmatch(wanted) else "/"


@dataclass(frozen=True, slots=True)
class Provider:
    """Where users sign in."""

    pages: str = "https://github.com"
    api: str = GITHUB_API
    transport: httpx.AsyncBaseTransport | None = None

    def connect(self, address: str) -> httpx.AsyncClient:
        transport = self.transport or create_transport(address)
        return httpx.AsyncClient(headers={"accept": "application/json"}, transport=transport)


@dataclass(frozen=True, slots=True)
class SignIn:
    settings: DashboardSettings
    cookies: Cookies
    provider: Provider
    _room: asyncio.Semaphore = field(default_factory=lambda: asyncio.Semaphore(4))

    def begin(self, request: Request) -> Response:
        state = secrets.token_urlsafe()
        # Other local ports get the cookie that holds the way back, so that must not tell the prefix.
        back = own_path(request.query_params.get("next", "/").removeprefix(self.cookies.prefix))
        url = self.settings.url
        elsewhere = url and request.url.hostname != urlsplit(url).hostname
        # The cookie must be set for the callback's host. Only once: a proxy may rewrite Host.
        if elsewhere and "moved" not in request.query_params:
            return RedirectResponse(f"{url}/sign-in?{urlencode({'next': back, 'moved': 1})}", 303)
        challenge = encoded(sha256(self.cookies.sign("verifier", state).encode()).digest())
        asked = {"state": state, "code_challenge": challenge, "code_challenge_method": "S256"}
        query = urlencode(self._client(request) | asked)
        response = RedirectResponse(f"{self.provider.pages}/login/oauth/authorize?{query}", 303)
        return self.cookies.set(response, "sign-in", self.cookies.seal("sign-in", state, back))

    async def finish(self, request: Request) -> Response:
        """Raises UserMistake and Outage."""
        query = request.query_params
        cookies = self.cookies
        state, back = cookies.read(request, "sign-in") or ("", "")
        if not (state and same(state, query.get("state", ""))):
            raise UserMistake(
                "This sign-in has expired, or began in another browser. Allow cookies, and sign in again."
            )
        if "code" not in query:
            raise UserMistake("GitHub did not sign you in. Try again, and authorize the App there.")
        proof = {"code": query["code"], "code_verifier": cookies.sign("verifier", state)}
        try:
            async with self._room:
                user = await self._user(self._client(request) | proof)
        except (httpx.HTTPError, ValueError, LookupError, TypeError):
            raise Outage("GitHub does not say at present who you are") from None
        host = urlsplit(self._callback(request)).hostname
        response = begin_visit(request, cookies, user, back, host=host)
        return cookies.set(response, "sign-in", "")

    def _callback(self, request: Request) -> str:
        """Return the address to which GitHub sends the browser back."""
        base = self.settings.url or f"http://{request.headers['host']}"
        return base + SIGN_IN_CALLBACK_PATH

    def _client(self, request: Request) -> dict[str, str]:
        return {"client_id": self.settings.client_id, "redirect_uri": self._callback(request)}

    async def _user(self, form: dict[str, str]) -> Actor:
        github = self.provider
        form = form | {"client_secret": self.settings.client_secret}
        async with github.connect(github.pages) as client:
            answer = await client.post(f"{github.pages}/login/oauth/access_token", data=form)
        body = answer.raise_for_status().json()
        if "error" in body:
            structlog.get_logger().warning("dashboard: sign-in refused", reason=body["error"])
            raise UserMistake(
                f"GitHub refused the sign-in ({body['error']}). Sign in again. If that fails too, "
                "ask the operator to check ECOS_CLIENT_SECRET and the App's callback URL."
            )
        bearer = {"authorization": f"Bearer {body['access_token']}"}
        async with github.connect(github.api) as client:
            answer = await client.get(f"{github.api}/user", headers=bearer)
        user = answer.raise_for_status().json()
        return Actor(UserId(int(user["id"])), str(user["login"]))
