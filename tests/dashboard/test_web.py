"""Sign-in, rights, errors and live updates, with a page that lists what its viewer sees."""

import asyncio
import re
from base64 import urlsafe_b64decode
from copy import replace
from hashlib import sha256
from pathlib import Path
from typing import Any

import httpx2
import pytest
from structlog.testing import capture_logs

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import Permission
from bot.config.dashboard import AnonymousAccess
from bot.dashboard import live_updates, render, viewers
from bot.dashboard.page import Page, PageData, Request, Viewer
from bot.dashboard.sign_in import OAuthProvider, sanitize_redirect_path
from bot.dashboard.web import SECURITY_HEADERS, Dashboard
from bot.lab.sandbox import acts
from bot.lab.sandbox.shell import create_sandbox
from tests.dashboard.visitor import SETTINGS, URL, Visitor, build_dashboard_parts
from tests.dashboard.web_harness import open_event_stream
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.replica.harness import parse_issue_name

LOCAL = "http://localhost:8040"
ERRORS = {"400": UserMistake("<b>"), "503": Outage("Vault"), "500": KeyError("Vault")}


async def list_visible_items(viewer: Viewer, request: Request) -> PageData:
    if "fail" in request.query:
        raise ERRORS[request.query["fail"]]
    items = map(viewer.describe_item, viewer.audience.state.items)
    return {"error": sorted(f"{item.name} {item.state}" for item in items)}


class Site:
    def __init__(self) -> None:
        self.harness, self.posted = AgentHarness(), list[object]()
        world = self.harness.world
        callbacks = f"{URL}/sign-in/callback", f"{LOCAL}/sign-in/callback"
        self.app = replace(world.store.app, callbacks=callbacks)
        world.store = replace(world.store, app=self.app)
        self.github = httpx2.ASGITransport(create_sandbox(world, None, None, lambda: self.harness.now))

    def visitor(self, login: str | None = None, key: bytes = b"key", **changes: Any) -> Visitor:
        """Return a visitor with a dashboard server of its own, as if it were at another replica."""
        usual = replace(
            SETTINGS, open=AnonymousAccess.NO, client_id=self.app.client_id, client_secret=self.app.client_secret
        )
        provider = OAuthProvider("http://github.test", "http://github.test/api", self.github)
        dashboard = Dashboard(replace(usual, **changes), build_dashboard_parts(self.harness), key, provider)
        page = Page("/", "Items", "error.html", list_visible_items, action=self.act)
        dashboard.pages = page, replace(page, path="/all", menu=1, operators=True)
        return Visitor(self.harness, login, dashboard)

    async def act(self, viewer: Viewer, request: Request) -> None:
        self.posted.append(request.form)

    def authorize(self, visitor: Visitor, login: str = "tom") -> httpx2.URL:
        there = visitor.get("/sign-in?next=/?a=b").headers["location"]
        picked = httpx2.AsyncClient(transport=self.github).get(f"{there}&as={login}")
        return httpx2.URL(self.harness.run(picked).headers["location"])

    def remove_tom(self) -> None:
        self.harness.act(acts.SetRole("anna", parse_issue_name("Vault#7").repo, "tom", Permission.NONE))


@pytest.fixture(scope="module")
def site() -> Site:
    return Site()


@pytest.mark.slow
def test_oauth_sign_in_can_start_on_one_replica_and_finish_on_another(site: Site) -> None:
    first, second, foreign = site.visitor(), site.visitor(), site.visitor(key=b"another")
    assert first.get("/").status_code == first.get("/nothing.json").status_code == 401
    callback = str(site.authorize(first))
    second.client.cookies = first.client.cookies
    back = second.get(callback)
    assert back.headers["location"] == "/?a=b"
    flags = r"__Host-ecos-user=\S+; HttpOnly; Max-Age=43200; Path=/; SameSite=lax; Secure"
    assert re.search(flags, back.headers["set-cookie"])
    assert first.get(callback).status_code == 400, "a code works once"
    first.client.cookies = foreign.client.cookies = second.client.cookies
    assert "Vault" in first.html("/")
    assert foreign.get("/").status_code == 401


@pytest.mark.parametrize("url", ["", LOCAL])
def test_session_cookie_is_not_sent_to_other_localhost_ports(site: Site, url: str) -> None:
    browser = site.visitor(url=url)
    browser.client.base_url = LOCAL
    browser.client.headers["accept"] = "text/html"
    back = browser.get(str(site.authorize(browser))).headers["location"]
    assert "cookie" not in browser.client.build_request("GET", "http://localhost:3000/").headers
    assert back == f"{browser.dashboard.cookies.prefix}/?a=b"
    assert "Vault" in browser.html(back)


def test_oauth_state_cookie_does_not_reveal_the_secret_path_prefix(site: Site) -> None:
    browser = site.visitor()
    prefix = browser.dashboard.cookies.prefix
    (cookie,) = browser.get(f"{prefix}/sign-in?next={prefix}/all").cookies.values()
    assert urlsafe_b64decode(cookie.partition(".")[0] + "==").endswith(b'"/all"]')


def test_sign_in_behind_a_host_rewriting_proxy_redirects_without_the_secret_prefix(site: Site) -> None:
    browser, headers = site.visitor(), {"host": "127.0.0.1:8040", "accept": "text/html"}
    back = browser.send("GET", str(site.authorize(browser)), headers=headers)
    assert back.headers["location"] == "/?a=b"


def test_oauth_sign_in_fails_with_a_wrong_state_code_or_client_secret(site: Site) -> None:
    first, other, wrong = site.visitor(), site.visitor(), site.visitor(client_secret="old")
    mine, theirs = site.authorize(first), site.authorize(other, "anna")
    for visitor, url, advice in (
        (site.visitor(), mine.copy_remove_param("state"), "another browser"),
        (first, mine.copy_set_param("state", "é"), "another browser"),
        (first, mine.copy_set_param("code", theirs.params["code"]), "bad_verification_code"),
        (first, mine.copy_remove_param("code"), "authorize the App"),
        (wrong, site.authorize(wrong), "incorrect_client_credentials"),
    ):
        assert advice in visitor.get(str(url)).text
        assert visitor.get("/").status_code == 401


def test_redirect_after_sign_in_is_limited_to_local_paths() -> None:
    wrong = ("//a.test", "/\\a.test", "/\t/a.test", "https://a.test", "", "/sign-in", "/a\n")
    assert set(map(sanitize_redirect_path, wrong)) == {"/"}


def test_forms_require_a_csrf_token_and_are_rejected_after_sign_out(site: Site) -> None:
    tom, foreign = site.visitor("tom"), {"sec-fetch-site": "same-site"}
    assert tom.post("/", csrf="é").status_code == tom.post("/all").status_code == 403
    assert tom.send("POST", "/", data={"csrf": tom.csrf}, headers=foreign).status_code == 403
    assert tom.post("/", text="x" * 50_000).status_code == 400
    assert tom.post("/?a=b", text="yes").headers["location"] == "/?a=b"
    copy = httpx2.Cookies(tom.client.cookies)
    assert "Max-Age=0" in tom.post("/sign-out").headers["set-cookie"]
    tom.client.cookies = copy
    late = tom.send("POST", "/actions/stop", headers={"referer": f"{URL}/runs"})
    assert (late.status_code, "/sign-in?next=%2Fruns" in late.text) == (401, True)
    assert site.posted == [{"text": "yes"}]


@pytest.mark.parametrize("how", [AnonymousAccess.PUBLIC, AnonymousAccess.EVERYTHING])
def test_anonymous_visitor_has_read_only_access(site: Site, how: AnonymousAccess) -> None:
    anybody = site.visitor(open=how, client_id="")
    page, figures = anybody.html("/"), anybody.get("/all").is_success
    assert "WAZAA" in page
    assert {"Vault" in page, "Inner" in page, "/all" in page, figures} == {how is AnonymousAccess.EVERYTHING}
    assert anybody.post("/").status_code == 403


def test_error_pages_have_security_headers_and_leak_no_private_names(site: Site) -> None:
    tom = site.visitor("tom")
    asked = {f"{path}?fail={code}": int(code) for code in ERRORS for path in ("/", "/index.json")}
    asked |= {"/all.json": 403, "/static/%2e%2e/web.py": 404, "/%ff": 404, "https://a.test/": 421}
    for path, status in asked.items():
        with capture_logs() as logged:
            answer = tom.get(path)
        assert bool(logged) == (status >= 500)
        assert answer.status_code == status
        assert SECURITY_HEADERS.items() <= answer.headers.items()
        assert not re.search("Vault|<b>", answer.text)


def test_viewer_permissions_are_rechecked_and_sessions_expire(monkeypatch: pytest.MonkeyPatch) -> None:
    site = Site()
    tom, anna = site.visitor("tom"), site.visitor("anna")
    assert "Vault" in tom.html("/")
    assert "Vault" in anna.html("/all")
    site.remove_tom()
    site.harness.wait(5 * MINUTE)
    assert "Vault" not in tom.html("/")
    monkeypatch.setattr(viewers, "MAX_CALLS_PER_HOUR", 0)
    assert "Vault" not in anna.html("/")
    assert anna.json("/")["incomplete"]
    assert site.visitor("tom").json("/")["incomplete"]
    monkeypatch.setattr(tom.dashboard.cookies, "_now", lambda: site.harness.now + 12 * 60 * MINUTE)
    assert tom.get("/").status_code == 401


def test_single_user_cannot_exhaust_the_github_quota_for_permission_checks(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(viewers, "MAX_CALLS_PER_HOUR", 20)
    monkeypatch.setattr(viewers, "ROLE_CACHE_DURATION", -1)
    tom = site.visitor("tom")
    assert [tom.json("/") for _ in range(11)][-1]["incomplete"]
    page = Visitor(site.harness, "anna", tom.dashboard).json("/")
    assert "Vault" in str(page)
    assert "incomplete" not in page
    monkeypatch.setattr(viewers, "MAX_CALLS_PER_HOUR", 100)
    assert tom.json("/")["incomplete"], "the refusal is still remembered"


def test_sign_in_at_localhost_redirects_to_the_public_url_without_looping(site: Site) -> None:
    visitor, local = site.visitor(), {"host": "localhost:8040"}
    there = visitor.send("GET", "/sign-in?next=/all", headers=local).headers["location"]
    assert there.startswith(f"{URL}/sign-in?next=%2Fall")
    assert "github.test" in visitor.send("GET", there, headers=local).headers["location"]


@pytest.mark.slow
def test_slow_page_does_not_block_live_updates_of_other_pages(site: Site) -> None:
    streams = site.visitor().dashboard.live

    async def look() -> None:
        slow = asyncio.create_task(streams._fetch_version_paced(lambda: asyncio.sleep(5, "slow")))
        await asyncio.sleep(0)
        await streams._fetch_version_paced(lambda: asyncio.sleep(0, "quick"))
        assert slow.cancel()

    asyncio.run(look())


def test_burst_of_page_requests_yields_to_the_bot_between_pages(site: Site) -> None:
    anybody, order = site.visitor(open=AnonymousAccess.PUBLIC), list[str]()

    async def data(viewer: Viewer, request: Request) -> PageData:
        order.append("page")
        asyncio.get_running_loop().call_soon(order.append, "bot")
        return {}

    async def burst() -> None:
        await asyncio.gather(*(anybody.client.get("/index.json") for _ in range(3)))

    anybody.dashboard.pages = (Page("/", "", "", data),)
    site.harness.run(burst())
    assert order == ["page", "bot"] * 3


@pytest.mark.slow
def test_live_updates_fire_only_for_changes_visible_to_the_viewer(monkeypatch: pytest.MonkeyPatch) -> None:
    site = Site()
    tom, anybody = site.visitor("tom"), site.visitor(open=AnonymousAccess.PUBLIC)
    (toms, _), (others, task) = open_event_stream(tom), open_event_stream(anybody)
    site.harness.act_and_settle(acts.CloseIssue, "anna", "Vault#7")
    assert (len(toms), len(others)) == (2, 1)
    assert f'data-version="{toms[1].decode()}"' in tom.html("/")
    site.remove_tom()
    site.harness.wait(6 * MINUTE)
    assert len(toms) == 3
    monkeypatch.setattr(live_updates, "STREAM_QUOTA", replace(live_updates.STREAM_QUOTA, in_all=1))
    assert open_event_stream(tom)[0] == []
    tom.post("/sign-out")
    anybody.dashboard.live.closed.set()
    site.harness.settle()
    assert toms[3:] == [b"gone"]
    assert task.done()
    assert not tom.dashboard.live.open_streams


def test_vendored_scripts_match_the_checksums_of_their_npm_releases() -> None:
    """From dist/ of htmx.org@2.0.11, idiomorph@0.8.0 and @panzoom/panzoom@4.6.2."""
    folder = Path(render.__file__).with_name("static") / "vendor"
    assert {path.name: sha256(path.read_bytes()).hexdigest() for path in folder.glob("*.js")} == {
        "htmx.min.js": "d6fdc75f204e6bdefa99b69bf1e6d4ac69b8a364f77929f45c13476b4000f717",
        "idiomorph.min.js": "4cbd535caf7663a51eda9bce6595371c384fc430d54b8d414e29a61167f19f96",
        "panzoom.min.js": "3ce354ef7b493efb62a4d4acaaf86fa2d6027eb629857a4e144041de1a112c1e",
    }
    assert {path.stem for path in folder.glob("*.LICENSE")} == {"htmx", "idiomorph", "panzoom"}


@pytest.mark.parametrize(("key", "status"), [("printed", 200), ("other", 401), ("", 401)])
def test_only_the_printed_key_signs_the_operator_in(site: Site, key: str, status: int) -> None:
    visitor = site.visitor()
    visitor.dashboard.settings = replace(visitor.dashboard.settings, client_id="", key="printed")
    visitor.get(f"/?key={key}")
    assert visitor.get("/all").status_code == status
