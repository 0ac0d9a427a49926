"""Fetches pages through the real application, without sockets: ``Visitor(harness, "anna").json("/")``."""

import re
from copy import replace
from html import unescape
from typing import Any

import httpx2

from bot.basics.vocabulary import UserId
from bot.config.dashboard import AnonymousAccess, DashboardSettings
from bot.dashboard.page import BotParts
from bot.dashboard.web import Dashboard
from bot.record.snapshots import Actor
from tests.features.agents.claims.harness import AgentHarness

URL = "https://ecos.test"
SETTINGS = DashboardSettings(
    0, url=URL, client_id="id", client_secret="secret", operators=("anna",), open=AnonymousAccess.PUBLIC
)
"""The default dashboard settings of tests: public repositories need no sign-in, and anna is an operator."""


def build_dashboard_parts(harness: AgentHarness) -> BotParts:
    """Return the services that a dashboard needs, taken from the replica of ``harness``."""
    return BotParts(
        harness.log_calls,
        harness.feed,
        harness.sessions,
        "https://github.com",
        reports=harness.reports,
        job_board=harness.log_calls.ports.job_board,
        preflight=harness.preflight,
        collect_live_facts=harness.collect_live_facts,
    )


def get_shared_dashboard(harness: AgentHarness) -> Dashboard:
    """Return the dashboard of ``harness``, which stays the same object until the replica restarts.

    Its ``parts`` are the services that pages receive.
    """
    attributes: dict[str, Dashboard] = vars(harness.claims)
    if "dashboard" not in attributes:
        attributes["dashboard"] = Dashboard(SETTINGS, build_dashboard_parts(harness), b"key")
    return attributes["dashboard"]


class Visitor:
    """An HTTP client for the dashboard, signed in as the user ``login``.

    Without a ``login``, the visitor sees only the public repositories. The user anna is an operator.
    """

    def __init__(self, harness: AgentHarness, login: str | None = None, dashboard: Dashboard | None = None) -> None:
        self.harness, self.dashboard = harness, dashboard or get_shared_dashboard(harness)
        ids = {user.login: UserId(user.id) for user in harness.world.store.users.values()}
        self.user = Actor(ids[login], login) if login else None
        self.client = httpx2.AsyncClient(transport=httpx2.ASGITransport(self.dashboard), base_url=URL)
        self.csrf = ""
        if self.user:
            cookies = self.dashboard.cookies
            self.client.cookies.set(cookies.get_cookie_name("user"), cookies.build_session_value(self.user, "visit"))
            self.csrf = cookies.build_csrf_token("visit")

    def send(self, method: str, path: str, **more: Any) -> httpx2.Response:
        """Let the event feed catch up with the log, then send a request and return the response."""
        while self.harness.feed.entries_behind:
            self.harness.feed._process_next_entry()
        response: httpx2.Response = self.harness.run(self.client.request(method, path, **more))
        return response

    def get(self, path: str) -> httpx2.Response:
        return self.send("GET", path)

    def post(self, path: str, /, **form: str) -> httpx2.Response:
        """Submit ``form`` to ``path`` with the visitor's CSRF token, unless ``form`` has a token of its own."""
        return self.send("POST", path, data={"csrf": self.csrf, **form})

    def html(self, path: str) -> str:
        """Return the HTML of the page at ``path``, and raise unless the request succeeds."""
        return self.get(path).raise_for_status().text

    def json(self, path: str) -> Any:
        """Return the parsed JSON version of the page at ``path``, and raise unless the request succeeds."""
        path, mark, query = path.partition("?")
        json_path = f"{'/index' if path == '/' else path}.json{mark}{query}"
        return self.get(json_path).raise_for_status().json()


def sign_in_with_key(harness: AgentHarness) -> Visitor:
    """Return a visitor that has signed in as the operator, by opening the key URL that the terminal prints.

    The visitor has a dashboard of its own, without GitHub sign-in.
    """
    settings = replace(SETTINGS, client_id="", open=AnonymousAccess.NO, key="printed")
    visitor = Visitor(harness, None, Dashboard(settings, build_dashboard_parts(harness), b"key"))
    visitor.get("/?key=printed")
    visitor.csrf = re.findall('name="csrf" value="(.*?)"', visitor.html("/runs"))[0]
    return visitor


def parse_form_fields(page: str, action: str) -> dict[str, str]:
    """Return the hidden fields of the first form in ``page`` that posts to ``action``, without the CSRF token."""
    form = re.findall(f'action="{action}">(.*?)</form>', page, re.DOTALL)[0]
    fields = re.findall('type="hidden" name="(.*?)" value="(.*?)"', form)
    return {name: unescape(value) for name, value in fields if name != "csrf"}


def press(visitor: Visitor, html: str, action: str, **typed: str) -> str:
    """Send the first form of ``html`` for ``action``. Return the next page from the notice on, where it opens."""
    response = visitor.post(f"/actions/{action}", **parse_form_fields(html, f"/actions/{action}"), **typed)
    assert response.status_code == 303, response.text
    path, _, anchor = response.headers["location"].partition("#")
    visitor.harness.settle()
    page = visitor.html(path)
    return page[page.index(f'id="{anchor}"') :]
