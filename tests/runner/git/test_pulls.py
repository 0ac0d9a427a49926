"""The runner's requests to GitHub, over HTTP."""

from typing import Any

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant, IssueRef
from bot.github.app_auth import UserAuth, parse_configured_token
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.runner.github.pulls import PullRequest, PullRequestClient
from bot.runner.github.sender import RunnerGitHub
from tests.github.tiny_server import HangUp, ReceivedRequest, Say, TinyServer
from tests.runner.git.origin import REPO, TOKEN

pytestmark = pytest.mark.anyio
AUTH = UserAuth(parse_configured_token(TOKEN, "gh"), "gh", lambda: None, lambda: Instant(0))
NO_DRAFTS = {"message": "Draft pull requests are not supported in this repository."}


async def opened(pulls: list[Any], fault: str = "") -> PullRequest:
    async def github(asked: ReceivedRequest) -> Say:
        if "/pulls" not in asked.path:
            return Say(body={"id": 7, "clone_url": server.url, "default_branch": "trunk"})
        if asked.method == "GET":
            return Say(body=pulls)
        if fault == "refused":
            return Say(422, {"message": "Validation Failed", "errors": [{"message": "No commits"}]})
        if fault == "no drafts" and asked.body.get("draft"):
            return Say(422, NO_DRAFTS)
        pulls.append({"number": 9, "state": "open", **asked.body, "base": {"ref": asked.body["base"]}})
        if fault == "lost":
            raise HangUp
        return Say(201, pulls[-1])

    async with TinyServer(github) as server, RunnerGitHub(server.url, AUTH) as client:
        return await PullRequestClient(client, server.url, str).find_or_open_pull(
            IssueRef(REPO, 1), "ecos/1", "trunk", "T", lambda: "B"
        )


@pytest.mark.parametrize("fault", ["", "lost", "no drafts"])
async def test_branch_gets_one_pull_request_despite_a_lost_response_or_unsupported_drafts(fault: str) -> None:
    pulls: list[Any] = []
    assert (await opened(pulls, fault=fault)).number == 9
    assert await opened(pulls) == PullRequest(9, "open", base="trunk")
    drafts = [(pull["base"]["ref"], pull.get("draft", False)) for pull in pulls]
    assert drafts == [("trunk", fault != "no drafts")]


async def test_pull_request_that_ended_right_after_the_push_is_not_opened_again() -> None:
    pulls = [{"number": 5, "state": "closed", "merged_at": "2026-01-01T00:00:00Z", "base": {"ref": "v1"}}]
    assert await opened(pulls) == PullRequest(5, "merged", base="v1")


async def test_error_for_a_rejected_pull_request_includes_githubs_reason() -> None:
    with pytest.raises(Outage, match="422: Validation Failed: No commits"):
        await opened([], fault="refused")


@pytest.mark.parametrize(
    ("url", "good"),
    [
        ("https://git.example/a.git", True),
        ("https://other.example/a.git", False),
        ("https://git.example@other.example/a.git", False),
        ("http://git.example/a.git", False),
        ("file:///a.git", False),
        ("ext::program", False),
    ],
)
async def test_clone_url_is_accepted_only_with_the_configured_github_host_and_scheme(url: str, *, good: bool) -> None:
    class GitHub:
        async def send(self, call: Call) -> Outcome:
            return GitHubAnswer(200, body={"id": 7, "clone_url": url, "default_branch": "main"})

    asked = PullRequestClient(GitHub(), "https://api.git.example", str).fetch_repository(REPO)
    if good:
        assert (await asked).clone_url == url
    else:
        with pytest.raises(Outage, match="not on the host"):
            await asked
