"""Browsers and curl work under a secret path prefix, so that other ports get no cookie that opens the dashboard."""

import hmac
import re
from copy import replace

import pytest

from bot.config.dashboard import AnonymousAccess
from bot.dashboard.cookies import encode_base64url
from bot.dashboard.web import Dashboard
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.clients import AgentAttemptEnding
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts, parse_form_fields
from tests.features.agents.runs.requests_harness import STRICT
from tests.features.agents.runs.run_harness import RunHarness

HERE = "http://127.0.0.1:8040"
OTHER_SERVER = "http://127.0.0.1:3000"
CURL = {"user-agent": "curl/8.14.1", "accept": "*/*"}


def visit(harness, key="printed", **headers):
    settings = replace(SETTINGS, url="", client_id="", open=AnonymousAccess.NO, key=key)
    visitor = Visitor(harness, None, Dashboard(settings, build_dashboard_parts(harness), b"key"))
    visitor.client.base_url = HERE
    del visitor.client.headers["accept"]
    visitor.client.headers.update(headers)
    return visitor


def test_browser_key_sign_in_uses_the_secret_prefix_and_sends_no_cookie_to_other_ports():
    harness = RunHarness()
    job, browser = harness.job(), visit(harness, accept="text/html,*/*")
    runs = browser.get("/runs?key=printed").headers["location"]
    prefix = runs.removesuffix("/runs")
    assert "cookie" not in browser.client.build_request("GET", "http://127.0.0.1:3000/").headers
    assert visit(harness).get(runs).status_code == 401
    refused = browser.get("/runs")
    assert (refused.status_code, prefix in refused.text) == (401, False)

    page = browser.html(runs)
    addresses = re.findall('(?<!keyshortcuts)="(/[^"]*)"', page)
    assert {address.split("/")[1] for address in addresses} == {prefix[1:], "static"}
    browser.csrf = re.findall('name="csrf" value="(.*?)"', page)[0]
    browser.client.headers["referer"] = HERE + runs
    stopped = browser.post(f"{prefix}/actions/stop", item=f"gerivdb/WAZAA/{job.number}")
    assert stopped.headers["location"] == runs
    assert harness.beat(job).stop is AgentAttemptEnding.STOPPED

    browser.post(f"{prefix}/sign-out")
    assert browser.get(runs).status_code == 401


def find_cookie_for_other_server(visitor, path):
    return visitor.client.build_request("GET", OTHER_SERVER + path).headers.get("cookie", "")


@pytest.mark.parametrize("user_agent", ["Python-urllib/3.15", "python-httpx/0.28.1", "python-requests/2.32.5"])
def test_python_client_keeps_the_plain_routes_with_a_cookie_for_one_port(user_agent):
    client = visit(RunHarness(), **{"user-agent": user_agent})

    assert client.get("/runs?key=printed").headers["location"] == "/runs"
    assert client.get("/runs").is_success
    assert not find_cookie_for_other_server(client, "/runs")


@pytest.mark.parametrize(
    ("headers", "path"),
    [
        (CURL, "/"),
        ({"user-agent": "node", "sec-fetch-mode": "cors"}, "/runs"),
        ({"user-agent": "Python/3.15 aiohttp/3.13"}, "/"),
        ({"user-agent": "Mozilla/5.0", "accept": "text/html"}, "/index.json"),
        ({"user-agent": "Mozilla/5.0", "sec-fetch-site": "same-site"}, "/index.json"),
    ],
)
def test_client_that_ignores_ports_gets_no_cookie_for_a_plain_path(headers, path):
    client = visit(RunHarness(), **headers)

    assert client.send("GET", f"{path}?key=printed", follow_redirects=True).is_success
    assert [cookie.path for cookie in client.client.cookies.jar] == [f"{client.dashboard.cookies.prefix}/"]


def test_curl_reads_plain_json_with_cookies_that_each_open_only_their_own_path():
    harness = RunHarness()
    curl = visit(harness, **CURL)
    issue = "/issues/gerivdb/WAZAA/29"

    assert curl.send("GET", "/index.json?key=printed", follow_redirects=True).is_success
    assert [curl.get(path).status_code for path in ("/index.json", "/runs.json", f"{issue}.json")] == [200] * 3
    assert not any(cookie.port for cookie in curl.client.cookies.jar), "httpx would obey it, but curl does not"
    assert [find_cookie_for_other_server(curl, path) for path in ("/", "/runs", "/api/runs.json")] == [""] * 3
    assert len(curl.client.cookies.jar) <= 50, "curl takes no more from one response"

    other_server = visit(harness, cookie=find_cookie_for_other_server(curl, "/issues/1"))
    for path in ("/", issue, "/index.json", "/runs.json"):
        refused = other_server.get(path)
        assert (refused.status_code, curl.dashboard.cookies.prefix in refused.text) == (401, False)
    assert other_server.post(f"{issue}.json").status_code == 401


def test_cookie_for_all_paths_from_version_0_6_signs_nobody_in():
    harness = RunHarness()
    browser = visit(harness, key="")
    text, _, signature = browser.dashboard.cookies.build_session_value(DASHBOARD_OPERATOR, "visit").partition(".")
    old_signature = encode_base64url(hmac.digest(b"key", f"user {text}".encode(), "sha256"))

    assert visit(harness, key="", cookie=f"ecos-user={text}.{signature}").get("/runs").status_code == 200
    assert visit(harness, key="", cookie=f"ecos-user={text}.{old_signature}").get("/runs").status_code == 401


def test_new_key_ends_the_sign_in_and_keeps_the_bookmark():
    harness = RunHarness()
    before, after = visit(harness, accept="text/html"), visit(harness, key="new", accept="text/html")
    bookmark = before.get("/runs?key=printed").headers["location"]
    after.client.cookies = before.client.cookies
    assert after.get(bookmark).status_code == 401

    after.get("/?key=new")
    assert after.get(bookmark).status_code == 200


def test_address_with_an_earlier_prefix_counts_as_plain_and_does_not_tell_the_prefix():
    browser = visit(RunHarness(), accept="text/html")
    prefix = browser.dashboard.cookies.prefix
    bookmark = f"/{'0' * 32}/runs"

    refused = browser.get(bookmark)
    assert (refused.status_code, prefix in refused.text) == (401, False)
    assert browser.get(f"{bookmark}?key=printed").headers["location"] == f"{prefix}/runs"


def test_a_script_signs_in_by_key_through_a_proxy_that_rewrites_the_host():
    settings = replace(SETTINGS, client_id="", open=AnonymousAccess.NO, key="printed")
    harness = RunHarness()
    script = Visitor(harness, None, Dashboard(settings, build_dashboard_parts(harness), b"key"))
    answer = script.send("GET", "/?key=printed", headers={"host": "127.0.0.1:8040"})
    assert "Port" not in answer.headers["set-cookie"]
    assert script.get("/runs.json").is_success


@pytest.mark.long
def test_track_split_and_run_actions_redirect_within_the_secret_prefix():
    harness = RunHarness(policy=STRICT)
    wish = harness.create_issue("rita", "WAZAA", "A wish", 'See <a href="/runs">this</a>.')
    checklist = harness.create_issue("anna", "WAZAA", "The shop", "- [ ] Add a cart\n- [ ] Add a search")
    harness.settle()
    browser = visit(harness, accept="text/html")
    prefix = browser.get("/?key=printed").headers["location"].removesuffix("/")

    def read(address):
        page = browser.html(address)
        addresses = re.findall('(?<!keyshortcuts)="(/[^"]*)"', page)
        assert {found.split("/")[1] for found in addresses} == {prefix[1:], "static"}
        return page

    def press(address, action):
        page, target = read(address), f"{prefix}/actions/{action}"
        browser.csrf = re.findall('name="csrf" value="(.*?)"', page)[0]
        browser.client.headers["referer"] = HERE + address
        return browser.post(target, **parse_form_fields(page, target)).headers["location"]

    issue = f"{prefix}/issues/gerivdb/{wish.replace('#', '/')}"
    assert press(issue, "run") == f"{issue}/approve"
    assert f"{prefix}/runs&" not in read(f"{issue}/approve")
    assert press(f"{issue}/approve", "run") == issue
    assert harness.job(plan=None).title == "A wish"

    path = f"gerivdb/{checklist.replace('#', '/')}"
    plan = press(f"{prefix}/issues/{path}", "track")
    assert plan == f"{prefix}/masters/{path}"
    assert press(plan, "split") == plan
    harness.settle()
    proposal = re.findall(f'href="({prefix}/drafts/.*?)"', read(plan))[0]
    assert press(proposal, "approve") == plan
