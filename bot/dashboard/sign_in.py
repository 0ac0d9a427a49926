"""Signs users in through GitHub's OAuth web flow, with state and PKCE. The user's token is used once, to ask
who they are.

https://docs.github.com/apps/creating-github-apps/authenticating-with-a-github-app/generating-a-user-access-token-for-a-github-app
"""

import asyncio
import re
import secrets
from dataclasses import dataclass, field
from hashlib import sha256
from urllib.parse import urlencode, urlsplit

import httpx2
import structlog
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import UserId
from bot.config.dashboard import SIGN_IN_CALLBACK_PATH, DashboardSettings
from bot.config.variables import GITHUB_API
from bot.dashboard.cookies import SignedCookies, encode_base64url, is_equal_constant_time
from bot.dashboard.prefix import start_session
from bot.record.snapshots import Actor
from bot.system.network.clients import create_transport

_LOCAL_PATH_PATTERN = re.compile(r"/(?!/|sign-)[^\\\x00-\x20\x7f-\U0010ffff]{0,1000}")


def sanitize_redirect_path(path: str) -> str:
    """Return ``path``, or ``/`` if a browser could take it for another site or it leads to a sign-in or
    sign-out route.
    """
    return path if _LOCAL_PATH_PATTERN.fullmatch(path) else "/"


@dataclass(frozen=True, slots=True)
class OAuthProvider:
    """The GitHub server at which users sign in."""

    pages: str = "https://github.com"
    """The base URL of GitHub's web pages."""
    api: str = GITHUB_API
    transport: httpx2.AsyncBaseTransport | None = None

    def create_client(self, address: str) -> httpx2.AsyncClient:
        transport = self.transport or create_transport(address)
        return httpx2.AsyncClient(headers={"accept": "application/json"}, transport=transport)


@dataclass(frozen=True, slots=True)
class SignInFlow:
    """The two steps of a sign-in with GitHub: the redirect to GitHub, and the callback from it."""

    settings: DashboardSettings
    cookies: SignedCookies
    provider: OAuthProvider
    _concurrency_limit: asyncio.Semaphore = field(default_factory=lambda: asyncio.Semaphore(4))

    def begin(self, request: Request) -> Response:
        """Redirect the browser to GitHub's authorization page, and remember the state and the return path in
        a cookie.
        """
        state = secrets.token_urlsafe()
        # Other local ports get the cookie that holds the way back, so that must not tell the prefix.
        return_path = sanitize_redirect_path(request.query_params.get("next", "/").removeprefix(self.cookies.prefix))
        url = self.settings.url
        is_other_host = url and request.url.hostname != urlsplit(url).hostname
        # The cookie must be set for the callback's host. Only once: a proxy may rewrite Host.
        if is_other_host and "moved" not in request.query_params:
            return RedirectResponse(f"{url}/sign-in?{urlencode({'next': return_path, 'moved': 1})}", 303)
        challenge = encode_base64url(sha256(self.cookies.sign("verifier", state).encode()).digest())
        challenge_params = {"state": state, "code_challenge": challenge, "code_challenge_method": "S256"}
        query = urlencode(self._build_client_params(request) | challenge_params)
        response = RedirectResponse(f"{self.provider.pages}/login/oauth/authorize?{query}", 303)
        return self.cookies.set(response, "sign-in", self.cookies.build_signed_value("sign-in", state, return_path))

    async def finish(self, request: Request) -> Response:
        """Handle GitHub's callback: check the state, ask who the user is, and sign them in. Raises
        UserMistake and Outage.
        """
        query = request.query_params
        cookies = self.cookies
        state, return_path = cookies.read(request, "sign-in") or ("", "")
        if not (state and is_equal_constant_time(state, query.get("state", ""))):
            raise UserMistake(
                "This sign-in has expired, or began in another browser. Allow cookies, and sign in again."
            )
        if "code" not in query:
            raise UserMistake("GitHub did not sign you in. Try again, and authorize the App there.")
        proof = {"code": query["code"], "code_verifier": cookies.sign("verifier", state)}
        try:
            async with self._concurrency_limit:
                user = await self._fetch_user(self._build_client_params(request) | proof)
        except httpx2.HTTPError, ValueError, LookupError, TypeError:
            raise Outage("GitHub does not say at present who you are") from None
        host = urlsplit(self._build_callback_url(request)).hostname
        response = start_session(request, cookies, user, return_path, host=host)
        return cookies.set(response, "sign-in", "")

    def _build_callback_url(self, request: Request) -> str:
        """Return the address to which GitHub sends the browser back."""
        base = self.settings.url or f"http://{request.headers['host']}"
        return base + SIGN_IN_CALLBACK_PATH

    def _build_client_params(self, request: Request) -> dict[str, str]:
        return {"client_id": self.settings.client_id, "redirect_uri": self._build_callback_url(request)}

    async def _fetch_user(self, form: dict[str, str]) -> Actor:
        """Exchange the authorization code in ``form`` for a token, and ask GitHub whose token it is."""
        github = self.provider
        form = form | {"client_secret": self.settings.client_secret}
        async with github.create_client(github.pages) as client:
            response = await client.post(f"{github.pages}/login/oauth/access_token", data=form)
        body = response.raise_for_status().json()
        if "error" in body:
            structlog.get_logger().warning("dashboard: sign-in refused", reason=body["error"])
            raise UserMistake(
                f"GitHub refused the sign-in ({body['error']}). Sign in again. If that fails too, "
                "ask whoever runs ecos to check ECOS_CLIENT_SECRET and the App's callback URL."
            )
        bearer = {"authorization": f"Bearer {body['access_token']}"}
        async with github.create_client(github.api) as client:
            response = await client.get(f"{github.api}/user", headers=bearer)
        user = response.raise_for_status().json()
        return Actor(UserId(int(user["id"])), str(user["login"]))
