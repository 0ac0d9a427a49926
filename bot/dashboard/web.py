"""The dashboard as an ASGI application: finds the page, checks who asks, and turns errors into pages."""

import asyncio
import re
from dataclasses import replace
from functools import partial
from typing import Any
from urllib.parse import parse_qsl, quote, urlencode, urlsplit

import structlog
from starlette.requests import ClientDisconnect
from starlette.requests import Request as Http
from starlette.responses import PlainTextResponse, RedirectResponse, Response
from starlette.routing import compile_path
from starlette.types import Receive, Scope, Send

from bot.config.dashboard import (
    LOOPBACK_HOSTS,
    SIGN_IN_CALLBACK_PATH,
    URL_VARIABLE,
    AnonymousAccess,
    DashboardSettings,
)
from bot.dashboard.actions import ACTIONS, CONFIRMATIONS, Notice
from bot.dashboard.cache import Cache
from bot.dashboard.cookies import Cookies, Visit, same
from bot.dashboard.live import Live, Stream
from bot.dashboard.page import Data, Forbidden, NotFound, Page, Parts, Request
from bot.dashboard.pages import (
    activity,
    agents,
    deliveries,
    drafts,
    ecosystem,
    home,
    issues,
    masters,
    merging,
    operations,
    plan_files,
    related,
    runs,
    search,
)
from bot.dashboard.prefix import add_prefix, begin_visit, remove_prefix
from bot.dashboard.render import Frame, as_html, as_json, static, version_of
from bot.dashboard.review import page as review
from bot.dashboard.sign_in import Provider, SignIn, own_path
from bot.dashboard.translation import message
from bot.dashboard.viewers import Viewers
from bot.errors import Outage, UserMistake
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR

HEADERS = {
    "content-security-policy": "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
    "connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
    "cache-control": "no-store",
    "cross-origin-opener-policy": "same-origin",
    "cross-origin-resource-policy": "same-origin",
    "referrer-policy": "same-origin",
    "x-content-type-options": "nosniff",
    "x-frame-options": "DENY",
    "x-robots-tag": "noindex",
}
LONGEST_FORM = 40_000
LONGEST_PATH = 1_000
_HOST = re.compile(r"(?:\[([0-9a-f:]+)\]|([\w.-]+))(?::[0-9]{1,5})?")
_NEEDS_SIGN_IN = message("Sign in to see the work in the repositories that you can read.")
_NEEDS_KEY = message(
    "Open the address with the key that ecos printed when it started. Each start has a new key."
)
_FOR_OPERATORS = message(
    "This page is for operators. Ask one to add your login to ECOS_DASHBOARD_OPERATORS."
)


def all_pages() -> tuple[Page, ...]:
    return (
        *activity.PAGES,
        *agents.PAGES,
        *deliveries.PAGES,
        *drafts.PAGES,
        *ecosystem.PAGES,
        *home.PAGES,
        *issues.PAGES,
        *masters.PAGES,
        *merging.PAGES,
        *operations.PAGES,
        *plan_files.PAGES,
        *related.PAGES,
        *review.PAGES,
        *search.PAGES,
        *runs.PAGES,
    )


class _SignedOut(UserMistake):
    """401."""


class Dashboard:
    """``key`` signs the cookies."""

    def __init__(
        self, settings: DashboardSettings, parts: Parts, key: bytes, provider: Provider = Provider()
    ) -> None:
        self.settings = settings
        self.parts = parts
        self.pages = all_pages()
        secure = settings.url.startswith("https:")
        self.cookies = Cookies(key, parts.now, secure)
        self.viewers = Viewers(settings, parts)
        self.live = Live(parts)
        self._turn = asyncio.Lock()
        self._sign_in = SignIn(settings, self.cookies, provider)
        self._hosts = {*LOOPBACK_HOSTS, urlsplit(settings.url).hostname}
        self._headers = HEADERS | (
            {"strict-transport-security": "max-age=31536000"} if secure else {}
        )

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            await send({"type": "websocket.close"})
            return
        prefixed = remove_prefix(scope, self.cookies.prefix)
        http = Http(scope, receive)
        try:
            response = await self._answer(http)
        except ClientDisconnect:
            return
        except Exception as error:  # noqa: BLE001 a bug in a page must not stop the bot
            status, title, advice = _explained(error)
            if scope["path"].endswith(".json"):
                response = as_json({"error": advice}, status)
            else:
                data = {"error": advice, "back": _way_back(http, status)}
                response = as_html("error.html", data, self._frame(http, title), status)
        if prefixed:
            add_prefix(response, self.cookies.prefix)
        for name, value in self._headers.items():
            response.headers.setdefault(name, value)
        await response(scope, receive, send)

    async def _answer(self, http: Http) -> Response:
        host = _HOST.fullmatch(http.headers.get("host", "").lower())
        path = http.scope["path"]
        if not host or (host[1] or host[2]) not in self._hosts:
            return PlainTextResponse(
                f"To use this address, the operator must set {URL_VARIABLE}.\n", 421
            )
        if http.method == "POST":
            return await self._post(http)
        if http.method not in ("GET", "HEAD"):
            return PlainTextResponse("Use GET.\n", 405, {"allow": "GET, HEAD, POST"})
        if path == "/favicon.ico":
            return static("icon.svg")
        if path.startswith("/static/"):
            return static(path.removeprefix("/static/"))
        if self.settings.client_id and path == "/sign-in":
            return self._sign_in.begin(http)
        if self.settings.client_id and path == SIGN_IN_CALLBACK_PATH:
            return await self._sign_in.finish(http)
        if self.settings.key and "key" in http.query_params:
            return self._take_key(http)
        page, request = self._admit(http)
        live = page.live and not request.query.get("at")
        if http.method == "GET" and http.headers.get("accept") == "text/event-stream":
            look = partial(self._version, http)
            return Stream(self.live, look, http.scope) if live else Response(status_code=204)
        data, incomplete = await self._data(http)
        if path.endswith(".json"):
            return as_json(data | {"incomplete": True} if incomplete else data)
        frame = self._frame(http, page.title)
        version = version_of(data, incomplete)
        frame = replace(frame, version=version, incomplete=incomplete, live=live)
        if "hx-request" in http.headers or not (done := self.cookies.read(http, "done")):
            return as_html(page.template, data, frame)
        response = as_html(page.template, data, replace(frame, confirmation=done[0]))
        return self.cookies.set(response, "done", "")

    def _take_key(self, http: Http) -> Response:
        """Exchanges the key for a cookie, and removes it from the address."""
        if not same(http.query_params["key"], self.settings.key):
            raise _SignedOut(_NEEDS_KEY)
        rest = urlencode([pair for pair in http.query_params.multi_items() if pair[0] != "key"])
        back = own_path(f"{quote(http.scope['path'])}?{rest}".removesuffix("?"))
        response = begin_visit(http, self.cookies, DASHBOARD_OPERATOR, back, host=http.url.hostname)
        if http.url.port and not self.settings.url:  # A proxy may have rewritten the port.
            # Python's cookie jars then send it to no other port (RFC 2965). Browsers and curl ignore this.
            response.headers["set-cookie"] += f"; Port={http.url.port}"
        return response

    def _signed_out(self) -> _SignedOut:
        return _SignedOut(_NEEDS_KEY if self.settings.key else _NEEDS_SIGN_IN)

    def _admit(self, http: Http) -> tuple[Page, Request]:
        visit = self.cookies.visit(http)
        if visit is None and self.settings.open is AnonymousAccess.NO:
            raise self._signed_out()
        page, values = self._route(http.scope["path"])
        if not self._may_open(page, visit):
            raise Forbidden(_NEEDS_KEY if self.settings.key else _FOR_OPERATORS)
        twin = http.scope["path"].endswith(".json")
        return page, Request(self.parts, values, dict(http.query_params), twin=twin)

    def _route(self, path: str) -> tuple[Page, dict[str, Any]]:
        path = "/" if path == "/index.json" else path.removesuffix(".json")
        if len(path) > LONGEST_PATH:
            raise NotFound
        for page in self.pages:
            pattern, _, types = compile_path(page.path)
            if found := pattern.fullmatch(path):
                return page, {name: one.convert(found[name]) for name, one in types.items()}
        raise NotFound

    def _may_open(self, page: Page, visit: Visit | None) -> bool:
        if page.operators:
            return self.viewers.is_operator(visit.user if visit else None)
        return visit is not None or self.settings.open is not AnonymousAccess.NO

    async def _data(self, http: Http) -> tuple[Data, bool]:
        visit = self.cookies.visit(http)
        (page, request) = self._admit(http)
        viewer, incomplete = await self.viewers.of(visit.user if visit else None)
        await self._take_turns()
        data = await page.data(viewer, request)
        if self.parts.is_stale(viewer.sees):
            data = data | {"stale": True}
        await self._take_turns()
        return data, incomplete

    async def _take_turns(self) -> None:
        """One request goes on in each round of the event loop, so that a burst does not hold up the bot."""
        async with self._turn:
            await asyncio.sleep(0)

    async def _version(self, http: Http) -> str:
        return version_of(*await self._data(http))

    async def _post(self, http: Http) -> Response:
        if (visit := self.cookies.visit(http)) is None:
            if self.settings.client_id or self.settings.key:
                raise self._signed_out()
            raise Forbidden(message("This dashboard is read-only."))
        form = await _form(http)
        foreign = http.headers.get("sec-fetch-site", "same-origin") != "same-origin"
        if foreign or not same(form.pop("csrf", ""), self.cookies.csrf(visit.id)):
            raise Forbidden(
                message("This form is out of date. Go back, reload the page, and try again.")
            )
        if http.scope["path"] == "/sign-out":
            self.cookies.end(visit)
            kind = "local" if self.cookies.read(http, "local") else "user"
            return self.cookies.set(RedirectResponse("/", 303), kind, "")
        if action := ACTIONS.get(http.scope["path"]):
            viewer, _ = await self.viewers.of(visit.user)
            then = await action(viewer, Request(self.parts, {}, {}, form))
            self.parts.kept(Cache).catch_up()
            done = then.text if isinstance(then, Notice) else CONFIRMATIONS.get(http.scope["path"])
            response = RedirectResponse(then if isinstance(then, str) else _referrer(http), 303)
            if done:
                self.cookies.set(response, "done", self.cookies.seal("done", done))
            return response
        page, request = self._admit(http)
        if page.action is None:
            return PlainTextResponse("Use GET.\n", 405, {"allow": "GET, HEAD"})
        viewer, _ = await self.viewers.of(visit.user)
        await page.action(viewer, replace(request, form=form))
        self.parts.kept(Cache).catch_up()
        return RedirectResponse(_address(http, http.scope["path"]), 303)

    def _frame(self, http: Http, title: str) -> Frame:
        visit = self.cookies.visit(http)
        path = http.scope["path"]
        here = _referrer(http) if http.method == "POST" else _address(http, path)
        menu = [one for one in self.pages if one.menu is not None and self._may_open(one, visit)]
        return Frame(
            title,
            path,
            twin=_address(http, "/index.json" if path == "/" else f"{path}.json"),
            menu=sorted(menu, key=lambda one: one.menu or 0),
            login=visit.user.login if visit else "",
            csrf=self.cookies.csrf(visit.id) if visit else "",
            sign_in=self.settings.client_id and f"/sign-in?{urlencode({'next': here})}",
            language=self.parts.state.policy.language,
        )


def _address(http: Http, path: str) -> str:
    """``path`` with the query of the request."""
    return own_path(f"{quote(path)}?{http.query_params}".removesuffix("?"))


def _referrer(http: Http) -> str:
    """The page that had the form."""
    found = re.fullmatch(r"https?://[^/]+(/.*)", http.headers.get("referer", ""))
    return own_path(found[1]) if found else "/"


def _way_back(http: Http, status: int) -> str:
    """The page that led to an error. After a mistake in a typed query, the page without it."""
    if (
        http.headers.get("sec-fetch-site", "same-origin") == "same-origin"
        and _referrer(http) != "/"
    ):
        return _referrer(http)
    typed = http.method == "GET" and status == 400 and http.query_params
    return own_path(quote(http.scope["path"])) if typed else "/"


async def _form(http: Http) -> dict[str, str]:
    body = b""
    async for chunk in http.stream():
        body += chunk
        if len(body) > LONGEST_FORM:
            raise UserMistake(message("This form is too long. Go back and shorten it."))
    return dict(parse_qsl(body.decode(errors="replace")))


def _explained(error: Exception) -> tuple[int, str, str]:
    """Status, title and advice."""
    match error:
        case _SignedOut():
            return 401, message("Sign in"), str(error)
        case NotFound():
            usual = message(
                "This page does not exist, or you may not see it. Check the address, and who is signed in."
            )
            return 404, message("Not found"), str(error) or usual
        case Forbidden():
            return 403, message("Not allowed"), str(error)
        case UserMistake():
            return 400, message("That did not work"), str(error)
        case Outage():
            # Its text may name what the viewer may not see.
            structlog.get_logger().warning(f"dashboard: {error}")
            return (
                503,
                message("Not available"),
                message("GitHub or a part of ecos does not answer. Try again in a minute."),
            )
        case _:
            structlog.get_logger().error("dashboard: a bug in a page", exc_info=error)
            return (
                500,
                message("A bug in ecos"),
                message("Tell the operator: the details are in the output of ecos."),
            )
