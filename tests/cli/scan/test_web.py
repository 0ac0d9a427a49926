"""Tests the dashboard that ``ecos scan --web`` serves."""

import re
import signal
import threading
import time
import webbrowser
from concurrent.futures import Future
from html import unescape
from urllib.parse import urldefrag, urljoin

import httpx2
import pytest

from bot.dashboard import past_states
from bot.lab.sandbox import acts
from tests.cli.scan.conftest import InProcessCli
from tests.cli.scan.hub import API, HOSTILE, RITA, MockedGitHub


def crawl(start: str) -> dict[str, httpx2.Response]:
    """Fetch every page that links lead to, and return the responses by path.

    The crawl begins at ``start`` and at two versions of a plan's page: as of now, and as of long ago.
    """
    root, pages = urljoin(start, "/"), dict[str, httpx2.Response]()
    second = int(time.time()) + 1
    due = {start, *(f"{root}masters/octo/api/1?at={at}" for at in (second, "2025-06-01"))}
    with httpx2.Client(trust_env=False) as client:
        while time.time() <= second:  # a later time means "now"
            time.sleep(0.05)
        while due:
            url = due.pop()
            page = pages[url.removeprefix(root[:-1])] = client.get(url)
            found = re.findall(r'(?:href|src|action)="([^"]*)"', page.text)
            own = (urldefrag(urljoin(url, unescape(link))).url for link in found)
            due |= {link for link in own if link.startswith(root) and link[len(root) - 1 :] not in pages}
        pages["another host"] = client.get(start, headers={"host": "other.example"})
    return pages


@pytest.mark.long
@pytest.mark.parametrize(
    ("target", "short"),
    [("octo", past_states.MAX_ENTRIES_IN_THREAD), pytest.param("octo/api#1", 0, marks=pytest.mark.long)],
)
def test_scan_dashboard_has_no_broken_links_and_escapes_html_in_titles(
    run: InProcessCli, hub: MockedGitHub, monkeypatch: pytest.MonkeyPatch, target: str, short: int
) -> None:
    crawled: Future[dict[str, httpx2.Response]] = Future()

    def browse(address: str) -> None:
        try:
            crawled.set_result(crawl(address))
        finally:
            crawled.cancel()
            signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGINT)

    monkeypatch.setattr(webbrowser, "open", browse)
    monkeypatch.setattr(past_states, "MAX_ENTRIES_IN_THREAD", short)
    for number in (1, 3):
        hub.act(acts.EditIssue("anna", API, number, HOSTILE))
    for number in range(10, 35):
        hub.act(acts.OpenIssue("anna", API, "More", "Part of #1", number))
        hub.act(acts.Assign("anna", API, number, "tom"))

    told = run("scan", target, "--web", GH_TOKEN=RITA)

    assert told.code == 0
    assert "Dashboard: http://127.0.0.1:" in told.err
    pages = crawled.result()
    assert pages.pop("another host").status_code == 421
    assert {path: response.status_code for path, response in pages.items() if response.status_code != 200} == {}
    assert {"/", "/masters/octo/api/1", "/masters/octo/api/1.svg"} <= pages.keys()
    for path, page in pages.items():
        if "json" not in page.headers["content-type"]:
            assert "<script>alert" not in page.text, path
    assert "\x1b" not in pages["/masters/octo/api/1.svg"].text, "XML does not allow it"
    assert "&lt;script&gt;alert(1)" in pages["/"].text
    earlier = next(response for path, response in pages.items() if re.fullmatch(r"[\w/]+\?at=\d+", path))
    assert "Back to now" in earlier.text
    assert "Migration" in earlier.text
