"""Fetches pages through the real application, without sockets: ``Visitor(harness, "anna").json("/")``."""

import re
from dataclasses import replace
from html import unescape
from typing import Any

import httpx

from bot.config.dashboard import AnonymousAccess, DashboardSettings
from bot.dashboard.page import BotParts
from bot.dashboard.web import Dashboard
from bot.record.snapshots import Actor
from bot.vocabulary import UserId
from tests.features.claims.harness import AgentHarness

URL = "https://ecos.test"
SETTINGS = DashboardSettings(
    0,
    url=URL,
    client_id="id",
    client_secret="secret",
    operators=("anna",),
    open=AnonymousAccess.PUBLIC,
)


def parts_of(harness: AgentHarness) -> BotParts:
    return BotParts(
        harness.log_calls,
        harness.feed,
        harness.sessions,
        "https://github.com",
        reports=harness.reports,
    )


def dashboard_of(harness: AgentHarness) -> Dashboard:
    """The same until the replica restarts. Its ``parts`` are what pages get."""
    kept: dict[str, Dashboard] = vars(harness.claims)
    if "dashboard" not in kept:
        kept["dashboard"] = Dashboard(SETTINGS, parts_of(harness), b"key")
    return kept["dashboard"]


class Visitor:
    """Without a ``login`` it sees the public repositories. anna is an operator."""

    def __init__(
        self, harness: AgentHarness, login: str | None = None, dashboard: Dashboard | None = None
    ) -> None:
        self.harness, self.dashboard = harness, dashboard or dashboard_of(harness)
        ids = {one.login: UserId(one.id) for one in harness.world.store.users.values()}
        self.user = Actor(ids[login], login) if login else None
        self.client = httpx.AsyncClient(transport=httpx.ASGITransport(self.dashboard), base_url=URL)
        self.csrf = ""
        if self.user:
            cookies = self.dashboard.cookies
            self.client.cookies.set(
                cookies.get_cookie_name("user"), cookies.build_session_value(self.user, "visit")
            )
            self.csrf = cookies.build_csrf_token("visit")

    def send(self, method: str, path: str, **more: Any) -> httpx.Response:
        while self.harness.feed.entries_behind:
            self.harness.feed._process_next_entry()
        response: httpx.Response = self.harness.run(self.client.request(method, path, **more))
        return response

    def get(self, path: str) -> httpx.Response:
        return self.send("GET", path)

    def post(self, path: str, /, **form: str) -> httpx.Response:
        return self.send("POST", path, data={"csrf": self.csrf, **form})

    def html(self, path: str) -> str:
        return self.get(path).raise_for_status().text

    def json(self, path: str) -> Any:
        """The twin of the page at ``path``."""
        path, mark, query = path.partition("?")
        twin = f"{'/index' if path == '/' else path}.json{mark}{query}"
        return self.get(twin).raise_for_status().json()


def with_key(harness: AgentHarness) -> Visitor:
    """At a dashboard without sign-in, after the address that the terminal printed."""
    settings = replace(SETTINGS, client_id="", open=AnonymousAccess.NO, key="printed")
    visitor = Visitor(harness, None, Dashboard(settings, parts_of(harness), b"key"))
    visitor.get("/?key=printed")
    visitor.csrf = re.findall('name="csrf" value="(.*?)"', visitor.html("/runs"))[0]
    return visitor


def form_in(page: str, action: str) -> dict[str, str]:
    """The hidden fields of the first form for ``action``, without its token."""
    form = re.findall(f'action="{action}">(.*?)</form>', page, re.DOTALL)[0]
    fields = re.findall('type="hidden" name="(.*?)" value="(.*?)"', form)
    return {name: unescape(value) for name, value in fields if name != "csrf"}
