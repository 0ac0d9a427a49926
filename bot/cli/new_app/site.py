"""Serves the local page that posts the App's manifest to GitHub, and receives the code that GitHub sends back."""

import asyncio
import base64
import hashlib
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cache
from hmac import compare_digest
from pathlib import Path
from secrets import token_urlsafe
from urllib.parse import urlencode

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import HTMLResponse, Response
from starlette.routing import Route

from bot.basics.errors import Outage, UserMistake
from bot.cli.new_app.exchange import RegisteredApp, exchange_code
from bot.cli.new_app.manifest import NewApp

CALLBACK_PATH = "/created"
_PACKAGE_DIR = Path(__file__).parent


@dataclass(slots=True)
class SetupSite:
    """The local web site through which ``ecos setup`` registers a GitHub App."""

    new_app: NewApp
    url: str
    """The base URL of this server."""
    folder: Path
    store_app: Callable[[RegisteredApp], None]
    """Stores the new App, and raises Outage if it cannot."""
    print_line: Callable[[str], None]
    """Prints a line on the terminal."""
    path: str = field(default_factory=lambda: f"/{token_urlsafe(12)}")
    """The path of the start page. It is secret, since other users of this machine can reach the port too."""
    state: str = field(default_factory=token_urlsafe)
    """The random value that GitHub has to send back. It is accepted only once."""
    stored_app: asyncio.Future[RegisteredApp] = field(default_factory=asyncio.Future)
    """The future that gets the App as its result once the App is stored."""
    received_app: RegisteredApp | None = None
    """The App that GitHub returned. GitHub gives its key only once, so it is kept here in case storing it fails."""

    def build_asgi_app(self) -> Starlette:
        return Starlette(routes=[Route(self.path, self.serve_start_page), Route(CALLBACK_PATH, self.serve_callback)])

    async def serve_start_page(self, _: Request) -> Response:
        manifest = self.new_app.build_manifest(self.url + CALLBACK_PATH)
        return self._render_page("Register a GitHub App for ecos", manifest=manifest)

    async def serve_callback(self, request: Request) -> Response:
        """Handle GitHub's redirect after the registration, and return a page that shows the result."""
        code, state = (request.query_params.get(name, "") for name in ("code", "state"))
        try:
            app = await self.verify_state_and_redeem(code, state)
        except UserMistake as error:
            self.print_line(f"{error}.")
            return self._render_page("The App was not registered", 400, wrong=str(error))
        except Outage as error:
            self.print_line(f"{error}.")
            retry_url = f"{CALLBACK_PATH}?{urlencode({'code': code, 'state': self.state})}"
            return self._render_page("This did not work", 502, wrong=str(error), again=retry_url)
        return self._render_page(f"{app.name} is registered", made=app)

    async def verify_state_and_redeem(self, code: str, state: str) -> RegisteredApp:
        """Check that ``state`` is the expected one, and then pass ``code`` to :meth:`redeem_code`.

        Each state is accepted only once. Raises UserMistake if it does not match.
        """
        expected = self.state
        self.state = token_urlsafe()
        if not compare_digest(state.encode(), expected.encode()):
            self.state = expected  # a stranger's request must not spoil the real one
            raise UserMistake("This answer does not belong to this set-up, or it was used before")
        return await self.redeem_code(code)

    async def redeem_code(self, code: str) -> RegisteredApp:
        """Exchange ``code`` for the new App, store the App, and return it.

        Raises UserMistake if the code is invalid, or Outage if the same code may be tried again.
        """
        app = self.received_app or await exchange_code(self.new_app.api, code)
        self.received_app = app
        self.store_app(app)
        if not self.stored_app.done():
            self.stored_app.set_result(app)
        return app

    def _render_page(self, title: str, status: int = 200, **variables: object) -> Response:
        defaults = {"manifest": None, "made": None, "wrong": "", "again": ""}
        page = _get_template_environment().get_template("page.html")
        text = page.render(
            defaults | variables,
            title=title,
            style=_load_stylesheet(),
            new=self.new_app,
            folder=self.folder,
            action=self.new_app.build_form_url(self.state),
        )
        digest = base64.b64encode(hashlib.sha256(_load_stylesheet().encode()).digest()).decode()
        policy = (
            f"default-src 'none'; style-src 'sha256-{digest}'; img-src data:; form-action {self.new_app.pages}; "
            "base-uri 'none'; frame-ancestors 'none'"
        )
        headers = {
            "content-security-policy": policy,
            "x-content-type-options": "nosniff",
            "referrer-policy": "strict-origin",  # GitHub may ask where the form comes from, but not for the path
            "cache-control": "no-store",
        }
        return HTMLResponse(text, status, headers)


@cache
def _load_stylesheet() -> str:
    return (_PACKAGE_DIR / "page.css").read_text("utf-8")


@cache
def _get_template_environment() -> Environment:
    return Environment(
        loader=FileSystemLoader(_PACKAGE_DIR), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
