"""A failed scan prints one line with the cause and the fix, and the next scan resumes where it stopped."""

import asyncio
import json
import signal
import sys
import threading
from functools import partial
from itertools import count
from pathlib import Path
from typing import Any

import httpx
import httpx2
import pytest

from benchmarks.inputs.generated import Shape
from benchmarks.servers.github import TOKEN, Found, Query, serving
from bot.lab.sandbox import acts
from bot.orchestrator.inputs import text_parsing
from bot.text.links import read_links
from tests.cli.scan.conftest import InProcessCli, expect_error_line
from tests.cli.scan.hub import (
    API,
    BAD_GATEWAY,
    LINKS,
    RATE_LIMIT_EXCEEDED,
    RITA,
    WEB,
    MockedGitHub,
    build_github_error,
    collect_confirmed_links,
    mark_param_long,
    override_urls_containing,
    select_stable_fields,
)
from tests.end_to_end.process import ROOT

pytestmark = pytest.mark.slow

SSO = build_github_error(
    403,
    "Resource protected by organization SAML enforcement.",
    x_github_sso="required; url=https://github.com/orgs/octo/sso?authorization_request=A1",
)
SECONDARY = build_github_error(403, "You have exceeded a secondary rate limit.", retry_after="600")
FINE_GRAINED = build_github_error(403, "Resource not accessible by personal access token")
FAILURES = {
    "bad token": (build_github_error(401, "Bad credentials"), "token from GH_TOKEN", "replace it"),
    "sso": (SSO, "requires SSO", "https://github.com/orgs/octo/sso?authorization_request=A1"),
    "outage": (BAD_GATEWAY, "502", "again later"),
    "primary": (RATE_LIMIT_EXCEEDED, "rate limit", "again after"),
    "secondary": (SECONDARY, "rate limit", "again after"),
    "too many": (build_github_error(429, "Slow down", retry_after="0"), "rate limit", "again after"),
}


@pytest.mark.parametrize(
    ("target", "cause"),
    [
        ("nobody", "no account nobody: check the name"),
        ("octo/nothing", "no repository octo/nothing: check the name"),
        ("octo/api#99", "no octo/api#99: check the number"),
        ("otto", "no repositories of otto: check the name"),
    ],
)
def test_scan_of_unknown_account_repository_or_issue_says_to_check_the_name(
    run: InProcessCli, hub: MockedGitHub, target: str, cause: str
) -> None:
    assert cause in expect_error_line(run("scan", target))


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("part", ["/repos/octo/api", "/api/issues?", "/collaborators"])
@pytest.mark.parametrize("failure", FAILURES)
def test_scan_reports_auth_error_rate_limit_or_outage_with_cause_and_fix(
    run: InProcessCli, hub: MockedGitHub, failure: str, part: str
) -> None:
    answer, cause, remedy = FAILURES[failure]
    hub.trouble = override_urls_containing(part, answer)

    told = run("scan", "octo/api")

    assert (told.code, told.err.count("\n")) == (1, 1), told
    assert cause in told.err
    assert remedy in told.err
    assert "Permissions unknown" not in told.out


@pytest.mark.parametrize("answer", [SSO, RATE_LIMIT_EXCEEDED, SECONDARY])
def test_scan_does_not_record_rate_limit_or_sso_error_as_unknown_permissions(
    run: InProcessCli, hub: MockedGitHub, answer: httpx.Response
) -> None:
    hub.trouble = override_urls_containing("/permission", answer)
    assert run("scan", "octo/api", GH_TOKEN=RITA).code == 1

    assert run.json("status")["links"] == 2, "only GitHub's own relations need no rights"


def test_scan_explains_missing_token_scopes_and_permissions(run: InProcessCli, hub: MockedGitHub) -> None:
    hub.trouble = override_urls_containing("", build_github_error(404, "Not Found", x_oauth_scopes="gist, public_repo"))
    assert "needs the scope `repo`" in expect_error_line(run("scan", "octo/api"))
    hub.trouble = override_urls_containing("", build_github_error(404, "Not Found"))
    assert "give the token access" in expect_error_line(run("scan", "octo/api"))
    hub.trouble = override_urls_containing("/issues", FINE_GRAINED)
    assert "permissions Issues and Pull requests" in expect_error_line(run("scan", "octo/api"))
    assert "token" in expect_error_line(run("scan", "octo/api#1"))

    hub.trouble = lambda _: None
    assert collect_confirmed_links(run.scan("octo")) == LINKS


def test_scan_fails_without_pull_request_access_but_works_without_contents_access(
    run: InProcessCli, hub: MockedGitHub
) -> None:
    hub.trouble = override_urls_containing("/pulls", FINE_GRAINED)
    told = run("scan", "octo/api")
    assert (told.code, told.err.count("\n")) == (1, 1)
    assert "review comments of octo/api" in told.err

    hub.trouble = override_urls_containing("/contents", FINE_GRAINED)
    assert collect_confirmed_links(run.scan("octo")) == LINKS


def test_scan_without_network_reports_error_and_creates_no_data_folder(run: InProcessCli, hub: MockedGitHub) -> None:
    def unreachable(_: httpx.Request) -> None:
        raise httpx2.ConnectError("no route")

    hub.trouble = unreachable

    assert "api.github.com (ConnectError): check the network" in expect_error_line(run("scan", "octo"))
    assert not Path(".ecos").exists()


@pytest.mark.parametrize("part", ["", "/issues"])
def test_scan_points_to_api_url_setting_when_response_is_html(run: InProcessCli, hub: MockedGitHub, part: str) -> None:
    hub.trouble = override_urls_containing(part, httpx.Response(200, text="<html>Sign in to the network</html>"))

    assert "ECOS_GITHUB_API_URL" in expect_error_line(run("scan", "octo/api"))


def test_scan_retries_transient_failures(run: InProcessCli, hub: MockedGitHub) -> None:
    answers = [build_github_error(403, "secondary rate limit", retry_after="0"), httpx.Response(502)]
    hub.trouble = lambda request: answers.pop() if answers and "/issues" in str(request.url) else None

    assert collect_confirmed_links(run.scan("octo")) == LINKS
    assert answers == []


@pytest.mark.parametrize(
    ("answer", "what"),
    [(BAD_GATEWAY, "issues"), pytest.param(RATE_LIMIT_EXCEEDED, "issues/comments", marks=pytest.mark.long)],
)
def test_next_scan_resumes_at_the_page_that_failed(
    run: InProcessCli, hub: MockedGitHub, answer: httpx.Response, what: str
) -> None:
    def pages() -> list[str]:
        asked = [request.url for request in hub.requests if request.url.path.endswith(f"/api/{what}")]
        hub.take_request_paths()
        return [url.params.get("page", "1") for url in asked]

    for number in (3, 4, 5, 9):
        hub.act(acts.Comment("anna", API, number, "See web#3"))
    failing = override_urls_containing("&page=3", answer)
    hub.page = 2
    hub.trouble = lambda request: failing(request) if request.url.path.endswith(f"/api/{what}") else None
    assert run("scan", "octo").code == 1
    assert pages()[:3] == ["1", "2", "3"]
    hub.trouble = lambda _: None

    resumed = run.scan("octo")

    assert pages()[0] == "3"
    assert select_stable_fields(resumed) == select_stable_fields(run.scan_into_new_folder("octo"))


def test_next_scan_recovers_link_after_lookup_of_linked_issue_failed(run: InProcessCli, hub: MockedGitHub) -> None:
    hub.act(acts.Comment("anna", API, 9, "Depends on web#3"))
    hub.trouble = override_urls_containing("/web/issues/3", BAD_GATEWAY)
    assert "502" in expect_error_line(run("scan", "octo/api"))
    hub.trouble = lambda _: None

    resumed = run.scan("octo/api")

    assert "api#9 depends-on web#3" in collect_confirmed_links(resumed)
    assert select_stable_fields(resumed) == select_stable_fields(run.scan_into_new_folder("octo/api"))


@pytest.mark.long
@pytest.mark.parametrize("again", [False, True], ids=["first scan", "second scan"])
@pytest.mark.parametrize("target", ["octo", "octo/api", "octo/api#1"])
def test_scan_resumed_after_failure_at_any_request_matches_uninterrupted_scan(
    run: InProcessCli, hub: MockedGitHub, target: str, again: bool
) -> None:
    def limited(allowed: int, request: httpx.Request) -> httpx.Response | None:
        return override_urls_containing("", RATE_LIMIT_EXCEEDED)(request) if len(hub.requests) > allowed else None

    hub.page, start, resumed = 4, hub.world.store, []
    for nth in count():
        hub.world.store, run.variables["ECOS_DATA_DIR"] = start, f"data-{nth}"
        if again:
            run.scan(target)
            hub.act(acts.EditIssue("anna", API, 4, body="Part of #1\n\nDepends on web#3"))
            hub.act(acts.DeleteComment("anna", hub.comment))
            hub.act(acts.TransferIssue("anna", API, 9, WEB))
            hub.act(acts.Comment("anna", API, 3, "Depends on #6"))
        hub.take_request_paths()
        hub.trouble = partial(limited, nth)
        told = run("scan", target, "--json")
        hub.trouble = lambda _: None
        if told.code == 0:
            break
        assert (told.code, told.err.count("rate limit")) == (1, 1), (nth, told)
        resumed.append(run.scan(target))

    undisturbed = json.loads(told.out)
    assert len(resumed) > 10
    for nth, scan in enumerate(resumed):
        assert select_stable_fields(scan) == select_stable_fields(undisturbed), nth
        assert scan["roll_ups"] == undisturbed["roll_ups"], nth


@pytest.mark.long
@pytest.mark.anyio
async def test_next_scan_resumes_after_ctrl_c(run: InProcessCli, monkeypatch: pytest.MonkeyPatch) -> None:
    asked, released = threading.Event(), threading.Event()
    with serving(Shape(repositories=1, items=40, comments=6, review_comments=0)) as github:
        find = github.find

        def held(path: str, query: Query, *, push: bool) -> Found:
            if query.get("page") == "3":
                asked.set()
                released.wait()
            return find(path, query, push=push)

        monkeypatch.setattr(github, "find", held)
        monkeypatch.setattr(github, "handle_error", lambda *_: None)  # the client is gone
        run.variables = {"GH_TOKEN": TOKEN, "ECOS_GITHUB_API_URL": github.url}
        process = await asyncio.create_subprocess_exec(
            *(sys.executable, "-m", "bot", "scan", "acme"),
            env=run.variables | {"PYTHONPATH": str(ROOT)},
            stderr=asyncio.subprocess.PIPE,
        )
        ended = asyncio.create_task(process.communicate())
        ended.add_done_callback(lambda _: asked.set())
        await asyncio.to_thread(asked.wait)
        process.send_signal(signal.SIGINT)
        _, err = await ended
        released.set()
        github.take_counts()
        resumed = await asyncio.to_thread(run.scan, "acme")
        counts = github.take_counts()
        fresh = await asyncio.to_thread(run.scan_into_new_folder, "acme")

    assert (process.returncode, err) == (130, b"Stopped. The next scan goes on from here.\n")
    assert all("&page=" in page for page in counts.pages if "/issues" in page)
    assert select_stable_fields(resumed) == select_stable_fields(fresh)


@pytest.mark.parametrize("target", ["octo/api", mark_param_long("octo/api#1")])
def test_parser_crash_parks_only_the_affected_text_until_next_scan(
    run: InProcessCli, hub: MockedGitHub, monkeypatch: pytest.MonkeyPatch, target: str
) -> None:
    def broken(*arguments: Any, description: bool) -> object:
        if "lib#1" in repr(arguments[0]):
            raise IndexError("planted")
        return read_links(*arguments, description=description)

    whole = run.scan_into_new_folder(target)
    with monkeypatch.context() as patch:
        patch.setattr(text_parsing, "read_links", broken)
        told = run("scan", target, "--json")

    assert "`ecos parked`" in told.err
    assert collect_confirmed_links(whole) - collect_confirmed_links(json.loads(told.out)) <= {"api#3 depends-on lib#1"}
    assert "IndexError" in run("parked").out
    recovered = run.scan(target)
    assert recovered["counts"]["parked"] == 0
    assert (select_stable_fields(recovered), recovered["roll_ups"]) == (select_stable_fields(whole), whole["roll_ups"])
