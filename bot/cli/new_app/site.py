"""The page on this machine that sends the manifest to GitHub, and takes back the code."""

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

from bot.cli.new_app.exchange import RegisteredApp, exchange
from bot.cli.new_app.manifest import NewApp
from bot.errors import Outage, UserMistake

BACK = "/created"
_HERE = Path(__file__).parent


@dataclass(slots=True)
class Site:
    """``url``: the address of this server. ``keep`` stores the new App, and raises Outage if it cannot.

    The page has a secret ``path``: other users of this machine can reach the port, too. ``state`` is what GitHub has to
    send back; it is accepted once. ``made`` is set when the App is stored.
    """

    new: NewApp
    url: str
    folder: Path
    keep: Callable[[RegisteredApp], None]
    tell: Callable[[str], None]
    path: str = field(default_factory=lambda: f"/{token_urlsafe(12)}")
    state: str = field(default_factory=token_urlsafe)
    made: "asyncio.Future[RegisteredApp]" = field(default_factory=asyncio.Future)
    unstored: RegisteredApp | None = None
    """GitHub gives the key only once, so it is kept until it is stored."""

    def app(self) -> Starlette:
        return Starlette(routes=[Route(self.path, self.start), Route(BACK, self.created)])

    async def start(self, _: Request) -> Response:
        manifest = self.new.manifest(self.url + BACK)
        return self._page("Register a GitHub App for ecos", manifest=manifest)

    async def created(self, request: Request) -> Response:
        """GitHub leads the browser here."""
        code, state = (request.query_params.get(name, "") for name in ("code", "state"))
        try:
            made = await self.returned(code, state)
        except UserMistake as wrong:
            self.tell(f"{wrong}.")
            return self._page("The App was not registered", 400, wrong=str(wrong))
        except Outage as wrong:
            self.tell(f"{wrong}.")
            again = f"{BACK}?{urlencode({'code': code, 'state': self.state})}"
            return self._page("This did not work", 502, wrong=str(wrong), again=again)
        return self._page(f"{made.name} is registered", made=made)

    async def returned(self, code: str, state: str) -> RegisteredApp:
        """The same as :meth:`take` for a code that came with a ``state``, which is accepted once."""
        expected = self.state
        self.state = token_urlsafe()
        if not compare_digest(state.encode(), expected.encode()):
            self.state = expected  # a stranger's request must not spoil the real one
            raise UserMistake("This answer does not belong to this set-up, or it was used before")
        return await self.take(code)

    async def take(self, code: str) -> RegisteredApp:
        """Get and store the App. Raises UserMistake, or Outage if the same code may be tried again."""
        made = self.unstored or await exchange(self.new.api, code)
        self.unstored = made
        self.keep(made)
        if not self.made.done():
            self.made.set_result(made)
        return made

    def _page(self, title: str, status: int = 200, **given: object) -> Response:
        defaults = {"manifest": None, "made": None, "wrong": "", "again": ""}
        page = _template().get_template("page.html")
        text = page.render(
            defaults | given,
            title=title,
            style=_style(),
            new=self.new,
            folder=self.folder,
            action=self.new.form(self.state),
        )
        digest = base64.b64encode(hashlib.sha256(_style().encode()).digest()).decode()
        policy = (
            f"default-src 'none'; style-src 'sha256-{digest}'; img-src data:; form-action {self.new.pages}; "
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
def _style() -> str:
    return (_HERE / "page.css").read_text("utf-8")


@cache
def _template() -> Environment:
    return Environment(
        loader=FileSystemLoader(_HERE), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
