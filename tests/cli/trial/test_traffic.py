"""A trial stays within its repositories, names the request that failed, and saves no secret."""

import asyncio
import json

import httpx2
import pytest

from bot.basics.vocabulary import RepoName
from bot.cli.output.redaction import SecretRedactor
from bot.cli.trial.report import save_report
from bot.cli.trial.steps import StepRunner
from bot.cli.trial.traffic import Traffic
from bot.github.objects import ObjectWithId, parse_shape
from bot.github.watch import watch_github
from bot.record.policy import RepositoryCandidate, RepositorySelection, is_selected

pytestmark = pytest.mark.anyio
API = "http://127.0.0.1/api"


@pytest.fixture
def traffic():
    return Traffic(API, [RepoName("noor", "Core"), RepoName("noor", "app")])


async def send(traffic, request, status=200, **answer):
    """Send a request such as "GET /user" to a GitHub that gives this answer. Return whether it arrived."""
    method, path = request.split()
    response = httpx2.Response(status, **answer)
    transport = traffic.wrap_transport(httpx2.MockTransport(lambda _: response))
    return await transport.handle_async_request(httpx2.Request(method, API + path)) is response


@pytest.mark.parametrize(
    ("line", "is_sent"),
    [
        ("POST /repos/Noor/core/issues", True),
        ("GET /user/repos", True),
        ("POST /graphql", True),
        ("POST /repos/noor/core2/issues", False),
        ("GET /repos/noor/other", False),
        ("POST /repositories/7/issues", False),
        ("DELETE /repos/noor/core/issues/comments/1", False),
    ],
)
async def test_deletions_and_requests_for_other_repositories_are_not_sent(traffic, line, is_sent):
    assert await send(traffic, line) is is_sent


@pytest.mark.parametrize(
    ("line", "message", "is_fatal"),
    [
        ("POST /repos/noor/app/issues", "Resource not accessible", True),
        ("POST /repos/noor/app/issues", "You have exceeded a secondary rate limit", False),
        ("PUT /repos/noor/app/issues/comments/1/pin", "Resource not accessible", False),
        ("GET /repos/noor/app/rules/branches/main", "Upgrade to GitHub Pro", False),
    ],
)
async def test_only_a_forbidden_write_that_is_needed_ends_the_trial(traffic, line, message, is_fatal):
    await send(traffic, line, 403, json={"message": message})

    assert bool(traffic.fatal) is is_fatal


async def test_unknown_form_fails_the_step_with_its_request_and_skips_the_next(traffic):
    async def read_pull():
        await send(traffic, "GET /repos/noor/app/pulls/2", json={"id": "two"})
        await send(traffic, "GET /repos/noor/app/issues/1", json={"id": 1})
        parse_shape({"id": "two"}, ObjectWithId, "a pull request")

    lines = []
    steps = StepRunner(traffic, lines.append)
    with watch_github(traffic):
        await steps.run("merge", read_pull)
        await steps.run("close", read_pull)

    assert lines[0].startswith("failed   merge: GET /repos/noor/app/pulls/2 got an answer in an unknown form: ")
    assert lines[1] == "skipped  close"


async def test_late_step_names_its_wait_and_the_requests_that_still_fail(traffic):
    async def hang():
        await send(traffic, "GET /user", 502)
        await send(traffic, "GET /user")
        await send(traffic, "GET /repos/noor/app/contents/.github/ecos.yml", 404)
        await send(traffic, "POST /repos/noor/app/pulls", 422, json={"message": "No drafts"})
        await asyncio.Event().wait()

    steps = StepRunner(traffic, print, deadline_seconds=0)
    await steps.run("work", hang, lambda: "An agent works.")

    assert [line.strip() for line in steps.results[0].message.splitlines()] == [
        "It did not end within 0 seconds. An agent works.",
        "POST /repos/noor/app/pulls got 422: No drafts",
    ]


async def test_report_has_the_answer_without_secrets_or_other_repositories(traffic, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    await send(traffic, "GET /user/repos", json=[{"name": "hidden"}])
    await send(traffic, "GET /repos/noor/app", json={"temp_clone_token": "hidden", "url": "/raw?token=hidden"})
    await send(traffic, "GET /repos/noor/app/pulls", 502, text="<p>hidden-key", headers={"set-cookie": "hidden"})

    redact = SecretRedactor(["hidden-key"])
    path = save_report(
        [], failures=traffic.list_failures(), exchanges=traffic.exchanges, log="hidden-key", redact=redact
    )

    assert "hidden" not in path.read_text()
    assert json.loads(path.read_text())["failed_requests"][0]["answer"]["body"].startswith("<p>")


@pytest.mark.parametrize(
    ("names", "is_served"), [(None, False), ((), False), (("*",), False), (("ecos-trial-a",), True)]
)
def test_repository_named_for_a_trial_is_served_only_by_its_whole_name(names, is_served):
    selection = None if names is None else RepositorySelection(names=names)

    assert is_selected(selection, RepositoryCandidate(RepoName("noor", "ecos-trial-a"))) is is_served
