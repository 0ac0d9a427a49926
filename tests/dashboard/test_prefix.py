"""A browser that signs in with the key works under a secret path prefix, while a script uses the plain routes."""

import re
from dataclasses import replace

import pytest

from bot.config.dashboard import AnonymousAccess
from bot.dashboard.web import Dashboard
from bot.record.clients import AgentAttemptEnding
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts, parse_form_fields
from tests.features.agents.runs.requests_harness import STRICT
from tests.features.agents.runs.run_harness import RunHarness

HERE = "http://127.0.0.1:8040"


def visit(harness, **headers):
    settings = replace(SETTINGS, url="", client_id="", open=AnonymousAccess.NO, key="printed")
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


def test_only_non_browser_clients_get_a_cookie_for_unprefixed_routes():
    harness = RunHarness()
    urllib, curl, node = {}, {"accept": "*/*"}, {"accept": "*/*", "sec-fetch-mode": "cors"}
    fetch_in_a_page = node | {"sec-fetch-site": "same-site"}
    for headers, status in ((urllib, 200), (curl, 200), (node, 200), (fetch_in_a_page, 401)):
        client = visit(harness, **headers)
        assert client.send("GET", "/runs.json?key=printed", follow_redirects=True).is_success
        assert client.get("/runs.json").status_code == status
        assert "cookie" not in client.client.build_request("GET", "http://127.0.0.1:3000/").headers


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
