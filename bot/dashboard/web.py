"""The dashboard as an ASGI application, which routes requests, checks who asks, and turns errors into pages."""

import asyncio
import re
from copy import replace
from functools import partial
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, quote, urlencode, urlsplit

import structlog
from starlette.requests import ClientDisconnect
from starlette.requests import Request as Http
from starlette.responses import PlainTextResponse, RedirectResponse, Response
from starlette.routing import compile_path
from starlette.types import Receive, Scope, Send

from bot.basics.errors import Outage, UserMistake
from bot.config.dashboard import LOOPBACK_HOSTS, SIGN_IN_CALLBACK_PATH, URL_VARIABLE, AnonymousAccess, DashboardSettings
from bot.dashboard.actions import CONFIRMATIONS, FORM_HANDLERS
from bot.dashboard.cache import PageCache
from bot.dashboard.cookies import SignedCookies, SignInSession, is_equal_constant_time
from bot.dashboard.drafts import page as drafts
from bot.dashboard.drafts.forms import DRAFT_BUTTONS
from bot.dashboard.drafts.typed_input import format_for_copying
from bot.dashboard.laptop import is_on_laptop
from bot.dashboard.live_updates import LiveUpdateResponse, LiveUpdates
from bot.dashboard.page import (
    BotParts,
    Forbidden,
    FormNotice,
    FormPage,
    NotFound,
    NotFoundWithPage,
    Page,
    PageData,
    Request,
)
from bot.dashboard.pages import (
    activity,
    agents,
    deliveries,
    ecosystem,
    home,
    issues,
    masters,
    merging,
    operations,
    plan_files,
    plan_status,
    related,
    search,
)
from bot.dashboard.prefix import (
    add_prefix,
    build_json_path,
    can_bind_cookie_to_port,
    is_from_browser,
    remove_prefix,
    start_session,
)
from bot.dashboard.render import (
    PageFrame,
    compute_data_version,
    convert_to_page_data,
    render_html_response,
    render_json_response,
    serve_static_file,
)
from bot.dashboard.review import diff_pages, dropping, reverting
from bot.dashboard.review import page as review
from bot.dashboard.review.feedback.forms import FEEDBACK_BUTTONS
from bot.dashboard.review.feedback.unsent import BOX_PREFIX, join_typed_feedback
from bot.dashboard.review.progress import READ_ROUTE, VIEWED_ROUTE
from bot.dashboard.runs import pages as run_pages
from bot.dashboard.sign_in import OAuthProvider, SignInFlow, sanitize_redirect_path
from bot.dashboard.starting import preflight
from bot.dashboard.starting.command_forms import join_edited_commands
from bot.dashboard.starting.typed_plan import TYPED_PLAN_ROUTE
from bot.dashboard.translation import message
from bot.dashboard.viewers import ViewerFactory
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR

SECURITY_HEADERS = {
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
MAX_FORM_FIELDS = 2_000
MAX_FORM_BYTES = 40_000
MAX_LONG_FORM_BYTES = 2_000_000
"""The limit for a plan, a draft or a merge. It is more than they need, so that too long a text comes back."""
_LONG_FORM_ROUTES = ("/preflight", TYPED_PLAN_ROUTE, READ_ROUTE, VIEWED_ROUTE, *DRAFT_BUTTONS, *FEEDBACK_BUTTONS)
MAX_PATH_LENGTH = 1_000
_HOST_HEADER_PATTERN = re.compile(r"(?:\[([0-9a-f:]+)\]|([\w.-]+))(?::[0-9]{1,5})?")
_NEEDS_SIGN_IN_TEXT = message("Sign in to see the work in the repositories that you can read.")
_NEEDS_KEY_TEXT = message(
    "Open the address with the key that `ecos status --dashboard` prints. Each start has a new key."
)
_OPERATORS_ONLY_TEXT = message(
    "This page is for those who run ecos. Ask them to add your login to ECOS_DASHBOARD_OPERATORS."
)


def list_all_pages() -> tuple[Page[Any], ...]:
    return (
        *activity.PAGES,
        *agents.PAGES,
        *deliveries.PAGES,
        *diff_pages.PAGES,
        *drafts.PAGES,
        *dropping.PAGES,
        *reverting.PAGES,
        *ecosystem.PAGES,
        *home.PAGES,
        *issues.PAGES,
        *masters.PAGES,
        *merging.PAGES,
        *operations.PAGES,
        *plan_files.PAGES,
        *preflight.PAGES,
        *related.PAGES,
        *review.PAGES,
        *search.PAGES,
        *plan_status.PAGES,
        *run_pages.PAGES,
    )


class _ComputedPage(NamedTuple):
    data: PageData
    incomplete: bool
    """Whether the viewer's view may be incomplete."""
    is_still_live: bool


class _SignInRequired(UserMistake):
    """Makes the dashboard answer 401, because the visitor is not signed in."""


class Dashboard:
    """The ASGI application that serves the dashboard. The argument ``key`` signs the cookies."""

    def __init__(
        self, settings: DashboardSettings, parts: BotParts, key: bytes, provider: OAuthProvider = OAuthProvider()
    ) -> None:
        self.settings = settings
        self.parts = parts
        self.pages = list_all_pages()
        secure = settings.url.startswith("https:")
        self.cookies = SignedCookies(key, parts.now, secure, settings.memory if settings.key else None, settings.key)
        self.viewers = ViewerFactory(settings, parts)
        self.live = LiveUpdates(parts)
        self._turn_lock = asyncio.Lock()
        self._sign_in = SignInFlow(settings, self.cookies, provider)
        self._allowed_hosts = {*LOOPBACK_HOSTS, urlsplit(settings.url).hostname}
        self._headers = SECURITY_HEADERS | ({"strict-transport-security": "max-age=31536000"} if secure else {})

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            await send({"type": "websocket.close"})
            return
        prefixed = remove_prefix(scope, self.cookies.prefix)
        http = Http(scope, receive)
        try:
            response = await self._handle_request(http)
        except ClientDisconnect:
            return
        except Exception as error:  # noqa: BLE001 a bug in a page must not stop the bot
            status, title, advice = _describe_error(error)
            if scope["path"].endswith(".json"):
                response = render_json_response({"error": advice}, status)
            elif isinstance(error, NotFoundWithPage):
                response = self._render_form_page(http, error.page)
            else:
                data = {
                    "error": advice,
                    "back": _choose_back_link(http, status),
                    "unsent": getattr(http.state, "typed_text", ""),
                }
                response = render_html_response("error.html", data, self._build_frame(http, title), status)
        if prefixed:
            add_prefix(response, self.cookies.prefix)
        for name, value in self._headers.items():
            response.headers.setdefault(name, value)
        await response(scope, receive, send)

    async def _handle_request(self, http: Http) -> Response:
        host = _HOST_HEADER_PATTERN.fullmatch(http.headers.get("host", "").lower())
        path = http.scope["path"]
        if not host or (host[1] or host[2]) not in self._allowed_hosts:
            return PlainTextResponse(f"To use this address, whoever runs ecos must set {URL_VARIABLE}.\n", 421)
        if http.method == "POST":
            return await self._handle_post(http)
        if http.method not in ("GET", "HEAD"):
            return PlainTextResponse("Use GET.\n", 405, {"allow": "GET, HEAD, POST"})
        if path == "/favicon.ico":
            return serve_static_file("icon.svg")
        if path.startswith("/static/"):
            return serve_static_file(path.removeprefix("/static/"))
        if self.settings.client_id and path == "/sign-in":
            return self._sign_in.begin(http)
        if self.settings.client_id and path == SIGN_IN_CALLBACK_PATH:
            return await self._sign_in.finish(http)
        if self.settings.key and "key" in http.query_params:
            return self._sign_in_with_key(http)
        page, request = self._authorize_request(http)
        is_live = page.live and not request.query.get("at")
        if http.method == "GET" and http.headers.get("accept") == "text/event-stream":
            fetch_version = partial(self._compute_page_version, http)
            return (
                LiveUpdateResponse(self.live, fetch_version, http.scope)
                if is_live or page.news
                else Response(status_code=204)
            )
        read_at = self.parts.now()
        data, incomplete, is_still_live = await self._compute_page_data(http)
        if path.endswith(".json"):
            return render_json_response(data | {"incomplete": True} if incomplete else data)
        frame = self._build_frame(http, page.title)
        version = compute_data_version(data, incomplete)
        is_live = is_live and is_still_live
        if "hx-request" in http.headers and not is_live:
            return Response(headers={"hx-refresh": "true"})
        frame = replace(frame, version=version, read_at=read_at, incomplete=incomplete, live=is_live)
        if "hx-request" in http.headers or not (confirmation := self.cookies.read(http, "done")):
            return render_html_response(page.template, data, frame)
        response = render_html_response(page.template, data, replace(frame, confirmation=confirmation[0]))
        return self.cookies.set(response, "done", "")

    def _sign_in_with_key(self, http: Http) -> Response:
        """Exchange the operator's key in the URL for a cookie, and redirect to the URL without the key."""
        if not is_equal_constant_time(http.query_params["key"], self.settings.key):
            raise _SignInRequired(_NEEDS_KEY_TEXT)
        other_query = urlencode([pair for pair in http.query_params.multi_items() if pair[0] != "key"])
        return_path = sanitize_redirect_path(f"{quote(http.scope['path'])}?{other_query}".removesuffix("?"))
        is_script_for_json = http.scope["path"].endswith(".json") and not is_from_browser(http)
        response = start_session(
            http,
            self.cookies,
            DASHBOARD_OPERATOR,
            return_path,
            host=http.url.hostname,
            json_routes=[page.path for page in self.pages] if is_script_for_json else (),
        )
        if can_bind_cookie_to_port(http) and urlsplit(self.settings.url).hostname in (None, *LOOPBACK_HOSTS):
            response.headers["set-cookie"] += "; Port"  # Without a value: the port that the client has asked.
        return response

    def _build_sign_in_error(self) -> _SignInRequired:
        return _SignInRequired(_NEEDS_KEY_TEXT if self.settings.key else _NEEDS_SIGN_IN_TEXT)

    def _authorize_request(self, http: Http) -> tuple[Page[Any], Request]:
        """Find the requested page and check that the visitor may open it. Return the page with its parsed request."""
        session = self.cookies.read_session(http)
        if session is None and self.settings.open is AnonymousAccess.NO:
            raise self._build_sign_in_error()
        page, values = self._find_page(http.scope["path"])
        if not self._may_open_page(page, session):
            raise Forbidden(_NEEDS_KEY_TEXT if self.settings.key else _OPERATORS_ONLY_TEXT)
        wants_json = http.scope["path"].endswith(".json")
        return page, Request(self.parts, values, dict(http.query_params), twin=wants_json)

    def _find_page(self, path: str) -> tuple[Page[Any], dict[str, Any]]:
        """Return the page for ``path`` and the parameters in that path. Raises NotFound."""
        path = "/" if path == "/index.json" else path.removesuffix(".json")
        if len(path) > MAX_PATH_LENGTH:
            raise NotFound
        for page in self.pages:
            pattern, _, convertors = compile_path(page.path)
            if match := pattern.fullmatch(path):
                return page, {name: convertor.convert(match[name]) for name, convertor in convertors.items()}
        raise NotFound

    def _may_open_page(self, page: Page[Any], session: SignInSession | None) -> bool:
        if page.operators:
            return self.viewers.is_operator(session.user if session else None)
        return session is not None or self.settings.open is not AnonymousAccess.NO

    async def _compute_page_data(self, http: Http) -> _ComputedPage:
        session = self.cookies.read_session(http)
        (page, request) = self._authorize_request(http)
        viewer, incomplete = await self.viewers.build_viewer(session.user if session else None)
        await self._yield_to_event_loop()
        record = await page.data(viewer, request)
        data = convert_to_page_data(record)
        if self.parts.is_stale(viewer.sees):
            data = data | {"stale": True}
        await self._yield_to_event_loop()
        return _ComputedPage(data, incomplete, page.live_while(record))

    async def _yield_to_event_loop(self) -> None:
        """Let only one request continue in each round of the event loop, so that a burst does not hold up the bot."""
        async with self._turn_lock:
            await asyncio.sleep(0)

    async def _compute_page_version(self, http: Http) -> str:
        page, request = self._authorize_request(http)
        if page.news is None:
            computed = await self._compute_page_data(http)
            return compute_data_version(computed.data, computed.incomplete)
        session = self.cookies.read_session(http)
        viewer, _ = await self.viewers.build_viewer(session.user if session else None)
        return await page.news(viewer, request)

    async def _handle_post(self, http: Http) -> Response:
        """Check the sign-in and the CSRF token, then sign out or run the form's action, and redirect."""
        form = await _read_form(http)
        is_cross_site = http.headers.get("sec-fetch-site", "same-origin") != "same-origin"
        if not is_cross_site:  # An error page gives it back, also if the sign-in has ended.
            typed_text = form.get("text") or join_typed_feedback(form) or format_for_copying(form)
            http.state.typed_text = typed_text or join_edited_commands(form)
        if (session := self.cookies.read_session(http)) is None:
            if self.settings.client_id or self.settings.key:
                raise self._build_sign_in_error()
            raise Forbidden(message("This dashboard is read-only."))
        if is_cross_site or not is_equal_constant_time(form.pop("csrf", ""), self.cookies.build_csrf_token(session.id)):
            raise Forbidden(message("This form is out of date. Go back, reload the page, and try again."))
        if http.scope["path"] == "/sign-out":
            self.cookies.revoke_session(session)
            kind = "local" if self.cookies.read(http, "local") else "user"
            return self.cookies.set(RedirectResponse("/", 303), kind, "")
        if action := FORM_HANDLERS.get(http.scope["path"]):
            viewer, _ = await self.viewers.build_viewer(session.user)
            outcome = await action(viewer, Request(self.parts, {}, {}, form))
            self.parts.get_shared(PageCache).require_current_state()
            if isinstance(outcome, FormPage):
                return self._render_form_page(http, outcome)
            confirmation = outcome.text if isinstance(outcome, FormNotice) else CONFIRMATIONS.get(http.scope["path"])
            next_path = outcome.path if isinstance(outcome, FormNotice) else outcome
            response = RedirectResponse(next_path or _get_referrer_path(http) + _read_anchor(form), 303)
            if confirmation:
                self.cookies.set(response, "done", self.cookies.build_signed_value("done", confirmation))
            return response
        page, request = self._authorize_request(http)
        if page.action is None:
            return PlainTextResponse("Use GET.\n", 405, {"allow": "GET, HEAD"})
        viewer, _ = await self.viewers.build_viewer(session.user)
        await page.action(viewer, replace(request, form=form))
        self.parts.get_shared(PageCache).require_current_state()
        return RedirectResponse(_append_request_query(http, http.scope["path"]), 303)

    def _render_form_page(self, http: Http, page: FormPage) -> Response:
        frame = replace(self._build_frame(http, page.title), confirmation=page.confirmation)
        return render_html_response(page.template, convert_to_page_data(page.data), frame, page.status)

    def _build_frame(self, http: Http, title: str) -> PageFrame:
        session = self.cookies.read_session(http)
        path = http.scope["path"]
        current_url = _get_referrer_path(http) if http.method == "POST" else _append_request_query(http, path)
        menu = [page for page in self.pages if page.menu is not None and self._may_open_page(page, session)]
        return PageFrame(
            title,
            path,
            twin=_append_request_query(http, build_json_path(path)),
            menu=sorted(menu, key=lambda page: page.menu or 0),
            login=session.user.login if session else "",
            csrf=self.cookies.build_csrf_token(session.id) if session else "",
            sign_in=self.settings.client_id and f"/sign-in?{urlencode({'next': current_url})}",
            language=self.parts.state.policy.language,
            is_laptop=is_on_laptop(self.settings, self.parts),
            is_sandbox=self.parts.state.is_sandbox,
        )


def _append_request_query(http: Http, path: str) -> str:
    """Return ``path`` with the query of the request appended, as a safe local URL."""
    return sanitize_redirect_path(f"{quote(path)}?{http.query_params}".removesuffix("?"))


def _get_referrer_path(http: Http) -> str:
    """Return the local URL of the page from which the request came, such as the one with the form, or ``/``."""
    match = re.fullmatch(r"https?://[^/]+(/.*)", http.headers.get("referer", ""))
    return sanitize_redirect_path(match[1]) if match else "/"


def _read_anchor(form: dict[str, str]) -> str:
    """Return the fragment of the place on its page to which ``form`` returns, or nothing."""
    anchor = form.get("anchor", "")
    return f"#{anchor}" if re.fullmatch(r"[\w-]{1,100}", anchor, re.ASCII) else ""


def _choose_back_link(http: Http, status: int) -> str:
    """Return the link back from an error page, which leads to the page that caused the error.

    After a mistake in a typed query, the link leads to the same page without the query.
    """
    if http.headers.get("sec-fetch-site", "same-origin") == "same-origin" and _get_referrer_path(http) != "/":
        return _get_referrer_path(http)
    is_query_mistake = http.method == "GET" and status == 400 and http.query_params
    return sanitize_redirect_path(quote(http.scope["path"])) if is_query_mistake else "/"


async def _read_form(http: Http) -> dict[str, str]:
    path = http.scope["path"]
    max_bytes = MAX_LONG_FORM_BYTES if path in _LONG_FORM_ROUTES or path.startswith("/merge/") else MAX_FORM_BYTES
    body = bytearray()
    field_count = 1
    async for chunk in http.stream():
        body += chunk
        field_count += chunk.count(b"&")
        if len(body) > max_bytes or field_count > MAX_FORM_FIELDS:
            raise UserMistake(message("This form is too long. Go back and shorten it."))
    fields = parse_qsl(body.decode(errors="replace"), keep_blank_values=True)
    # An empty field counts as missing, except that emptying a box of feedback removes it.
    return {name: value for name, value in fields if value or name.startswith(BOX_PREFIX)}


def _describe_error(error: Exception) -> tuple[int, str, str]:
    """Return the HTTP status, the title and the advice of the error page for ``error``. Log outages and bugs."""
    match error:
        case _SignInRequired():
            return 401, message("Sign in"), str(error)
        case NotFound():
            default_advice = message(
                "This page does not exist, or you may not see it. Check the address, and who is signed in."
            )
            return 404, message("Not found"), str(error) or default_advice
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
                message("Tell whoever runs ecos: the details are in the output of ecos."),
            )
