"""Each failure gets one line with its cause and its remedy, and the next scan goes on from there."""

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
import pytest

from benchmarks.inputs.generated import Shape
from benchmarks.servers.github import TOKEN, Found, Query, serving
from bot.lab.sandbox import acts
from bot.orchestrator.inputs import text_parsing
from bot.text.links import read_links
from tests.cli.scan.conftest import Shell, complaint
from tests.cli.scan.hub import (
    API,
    BAD_GATEWAY,
    LINKS,
    RITA,
    USED_UP,
    WEB,
    Hub,
    at,
    contents,
    links,
    long,
    refusal,
)
from tests.end_to_end.process import ROOT

SSO = refusal(
    403,
    "Resource protected by organization SAML enforcement.",
    x_github_sso="required; url=https://github.com/orgs/octo/sso?authorization_request=A1",
)
SECONDARY = refusal(403, "You have exceeded a secondary rate limit.", retry_after="600")
FINE_GRAINED = refusal(403, "Resource not accessible by personal access token")
FAILURES = {
    "bad token": (refusal(401, "Bad credentials"), "token from GH_TOKEN", "replace it"),
    "sso": (SSO, "requires SSO", "https://github.com/orgs/octo/sso?authorization_request=A1"),
    "outage": (BAD_GATEWAY, "502", "again later"),
    "primary": (USED_UP, "rate limit", "again after"),
    "secondary": (SECONDARY, "rate limit", "again after"),
    "too many": (refusal(429, "Slow down", retry_after="0"), "rate limit", "again after"),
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
def test_a_wrong_name(run: Shell, hub: Hub, target: str, cause: str) -> None:
    assert cause in complaint(run("scan", target))


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("part", ["/repos/octo/api", "/api/issues?", "/collaborators"])
@pytest.mark.parametrize("failure", FAILURES)
def test_a_refusal_or_an_outage(run: Shell, hub: Hub, failure: str, part: str) -> None:
    answer, cause, remedy = FAILURES[failure]
    hub.trouble = at(part, answer)

    told = run("scan", "octo/api")

    assert (told.code, told.err.count("\n")) == (1, 1), told
    assert cause in told.err
    assert remedy in told.err
    assert "Rights unknown" not in told.out


@pytest.mark.parametrize("answer", [SSO, USED_UP, SECONDARY])
def test_a_limit_or_sso_is_not_recorded_as_unknown_rights(
    run: Shell, hub: Hub, answer: httpx.Response
) -> None:
    hub.trouble = at("/permission", answer)
    assert run("scan", "octo/api", GH_TOKEN=RITA).code == 1

    assert run.json("status")["links"] == 2, "only GitHub's own relations need no rights"


def test_missing_scopes(run: Shell, hub: Hub) -> None:
    hub.trouble = at("", refusal(404, "Not Found", x_oauth_scopes="gist, public_repo"))
    assert "needs the scope `repo`" in complaint(run("scan", "octo/api"))
    hub.trouble = at("", refusal(404, "Not Found"))
    assert "give the token access" in complaint(run("scan", "octo/api"))
    hub.trouble = at("/issues", FINE_GRAINED)
    assert "permissions Issues and Pull requests" in complaint(run("scan", "octo/api"))
    assert "token" in complaint(run("scan", "octo/api#1"))

    hub.trouble = lambda _: None
    assert links(run.scan("octo")) == LINKS


def test_a_token_that_may_not_read_pull_requests_or_files(run: Shell, hub: Hub) -> None:
    hub.trouble = at("/pulls", FINE_GRAINED)
    told = run("scan", "octo/api")
    assert (told.code, told.err.count("\n")) == (1, 1)
    assert "review comments of octo/api" in told.err

    hub.trouble = at("/contents", FINE_GRAINED)
    assert links(run.scan("octo")) == LINKS


def test_no_network(run: Shell, hub: Hub) -> None:
    def unreachable(_: httpx.Request) -> None:
        raise httpx.ConnectError("no route")

    hub.trouble = unreachable

    assert "api.github.com (ConnectError): check the network" in complaint(run("scan", "octo"))
    assert not Path(".ecos").exists()


@pytest.mark.parametrize("part", ["", "/issues"])
def test_an_answer_that_is_not_of_the_api(run: Shell, hub: Hub, part: str) -> None:
    hub.trouble = at(part, httpx.Response(200, text="<html>Sign in to the network</html>"))

    assert "ECOS_GITHUB_API_URL" in complaint(run("scan", "octo/api"))


def test_a_short_failure_is_tried_again(run: Shell, hub: Hub) -> None:
    answers = [refusal(403, "secondary rate limit", retry_after="0"), httpx.Response(502)]
    hub.trouble = lambda request: (
        answers.pop() if answers and "/issues" in str(request.url) else None
    )

    assert links(run.scan("octo")) == LINKS
    assert answers == []


@pytest.mark.parametrize(
    ("answer", "what"),
    [(BAD_GATEWAY, "issues"), pytest.param(USED_UP, "issues/comments", marks=pytest.mark.long)],
)
def test_the_next_scan_goes_on_from_the_page(
    run: Shell, hub: Hub, answer: httpx.Response, what: str
) -> None:
    def pages() -> list[str]:
        asked = [one.url for one in hub.requests if one.url.path.endswith(f"/api/{what}")]
        hub.take()
        return [one.params.get("page", "1") for one in asked]

    for number in (3, 4, 5, 9):
        hub.act(acts.Comment("anna", API, number, "See web#3"))
    failing = at("&page=3", answer)
    hub.page = 2
    hub.trouble = lambda one: failing(one) if one.url.path.endswith(f"/api/{what}") else None
    assert run("scan", "octo").code == 1
    assert pages()[:3] == ["1", "2", "3"]
    hub.trouble = lambda _: None

    resumed = run.scan("octo")

    assert pages()[0] == "3"
    assert contents(resumed) == contents(run.fresh("octo"))


def test_a_failure_in_a_request_of_a_decision(run: Shell, hub: Hub) -> None:
    hub.act(acts.Comment("anna", API, 9, "Depends on web#3"))
    hub.trouble = at("/web/issues/3", BAD_GATEWAY)
    assert "502" in complaint(run("scan", "octo/api"))
    hub.trouble = lambda _: None

    resumed = run.scan("octo/api")

    assert "api#9 depends-on web#3" in links(resumed)
    assert contents(resumed) == contents(run.fresh("octo/api"))


@pytest.mark.long
@pytest.mark.parametrize("again", [False, True], ids=["first scan", "second scan"])
@pytest.mark.parametrize("target", ["octo", "octo/api", "octo/api#1"])
def test_a_failure_at_each_request(run: Shell, hub: Hub, target: str, again: bool) -> None:
    def limited(allowed: int, request: httpx.Request) -> httpx.Response | None:
        return at("", USED_UP)(request) if len(hub.requests) > allowed else None

    hub.page, start, resumed = 4, hub.world.store, []
    for nth in count():
        hub.world.store, run.variables["ECOS_DATA_DIR"] = start, f"data-{nth}"
        if again:
            run.scan(target)
            hub.act(acts.EditIssue("anna", API, 4, body="Part of #1\n\nDepends on web#3"))
            hub.act(acts.DeleteComment("anna", hub.comment))
            hub.act(acts.TransferIssue("anna", API, 9, WEB))
            hub.act(acts.Comment("anna", API, 3, "Depends on #6"))
        hub.take()
        hub.trouble = partial(limited, nth)
        told = run("scan", target, "--json")
        hub.trouble = lambda _: None
        if told.code == 0:
            break
        assert (told.code, told.err.count("rate limit")) == (1, 1), (nth, told)
        resumed.append(run.scan(target))

    undisturbed = json.loads(told.out)
    assert len(resumed) > 10
    for nth, one in enumerate(resumed):
        assert contents(one) == contents(undisturbed), nth
        assert one["roll_ups"] == undisturbed["roll_ups"], nth


@pytest.mark.long
@pytest.mark.anyio
async def test_after_ctrl_c_the_next_scan_goes_on(
    run: Shell, monkeypatch: pytest.MonkeyPatch
) -> None:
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
        fresh = await asyncio.to_thread(run.fresh, "acme")

    assert (process.returncode, err) == (130, b"Stopped. The next scan goes on from here.\n")
    assert all("&page=" in one for one in counts.pages if "/issues" in one)
    assert contents(resumed) == contents(fresh)


@pytest.mark.parametrize("target", ["octo/api", long("octo/api#1")])
def test_a_bug_in_the_parser_parks_one_text_until_the_next_scan(
    run: Shell, hub: Hub, monkeypatch: pytest.MonkeyPatch, target: str
) -> None:
    def broken(*arguments: Any, description: bool) -> object:
        if "lib#1" in repr(arguments[0]):
            raise IndexError("planted")
        return read_links(*arguments, description=description)

    whole = run.fresh(target)
    with monkeypatch.context() as patch:
        patch.setattr(text_parsing, "read_links", broken)
        told = run("scan", target, "--json")

    assert "could not be handled: `ecos parked`" in told.err
    assert links(whole) - links(json.loads(told.out)) <= {"api#3 depends-on lib#1"}
    assert "IndexError" in run("parked").out
    recovered = run.scan(target)
    assert recovered["counts"]["parked"] == 0
    assert (contents(recovered), recovered["roll_ups"]) == (contents(whole), whole["roll_ups"])
