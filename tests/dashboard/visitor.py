"""Fetches pages through the real application, without sockets: ``Visitor(harness, "anna").json("/")``."""

from typing import Any

import httpx

from bot.config.dashboard import DashboardSettings, Open
from bot.dashboard.page import Parts
from bot.dashboard.web import Dashboard
from bot.record.snapshots import Actor
from bot.vocabulary import UserId
from tests.features.claims.harness import AgentHarness

URL = "https://ecos.test"
SETTINGS = DashboardSettings(
    0, url=URL, client_id="id", client_secret="secret", operators=("anna",), open=Open.PUBLIC
)


def parts_of(harness: AgentHarness) -> Parts:
    return Parts(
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
            self.client.cookies.set(cookies.name("user"), cookies.of_user(self.user, "visit"))
            self.csrf = cookies.csrf("visit")

    def send(self, method: str, path: str, **more: Any) -> httpx.Response:
        while self.harness.feed.behind:
            self.harness.feed._advance()
        response: httpx.Response = self.harness.run(self.client.request(method, path, **more))
        return response

    def get(self, path: str) -> httpx.Response:
        return self.send("GET", path)

    def post(self, path: str, **form: str) -> httpx.Response:
        return self.send("POST", path, data={"csrf": self.csrf, **form})

    def html(self, path: str) -> str:
        return self.get(path).raise_for_status().text

    def json(self, path: str) -> Any:
        """The twin of the page at ``path``."""
        path, mark, query = path.partition("?")
        twin = f"{'/index' if path == '/' else path}.json{mark}{query}"
        return self.get(twin).raise_for_status().json()
