"""Tests where ``ecos scan`` gets its token, which hosts receive the token, and which requests a scan may send."""

import asyncio
from pathlib import Path

import httpx
import pytest

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import InstallationId
from bot.cli.scan.github import ReadOnlyGitHub
from bot.github.port import Call, GitHubAnswer
from tests.cli.scan.conftest import InProcessCli, expect_error_line
from tests.cli.scan.harness import fake_gh
from tests.cli.scan.hub import (
    ANNA,
    LINKS,
    RATE_LIMIT_EXCEEDED,
    RITA,
    MockedGitHub,
    build_github_error,
    collect_confirmed_links,
    override_urls_containing,
)

OTHER = "https://other.example"


def collect_hosts_and_authorizations(hub: MockedGitHub) -> set[tuple[str, str | None]]:
    return {(request.url.host, request.headers.get("authorization")) for request in hub.requests}


@pytest.mark.parametrize(
    ("variables", "token"),
    [
        ({"GH_TOKEN": "first", "GITHUB_TOKEN": "second"}, "first"),
        ({"GH_TOKEN": " ", "GITHUB_TOKEN": "second"}, "second"),
        ({}, "auth-token---hostname-github.com"),
    ],
)
def test_token_precedence_is_gh_token_then_github_token_then_gh_cli(
    run: InProcessCli, hub: MockedGitHub, programs: Path, variables: dict[str, str], token: str
) -> None:
    fake_gh(programs, 'echo "$1-$2-$3-$4"')
    run.variables = variables

    run("scan", "octo/lib")

    assert collect_hosts_and_authorizations(hub) == {("api.github.com", f"Bearer {token}")}


def test_gh_cli_is_asked_for_the_token_of_the_configured_api_host(
    run: InProcessCli, hub: MockedGitHub, programs: Path
) -> None:
    fake_gh(programs, 'echo "for-$4"')

    run("scan", "octo/lib", GH_TOKEN="", ECOS_GITHUB_API_URL="https://git.example.org/api/v3")

    assert collect_hosts_and_authorizations(hub) == {("git.example.org", "Bearer for-git.example.org")}


def test_gh_executable_in_the_current_directory_is_not_run(
    run: InProcessCli, hub: MockedGitHub, monkeypatch: pytest.MonkeyPatch
) -> None:
    fake_gh(Path(), "echo planted")
    monkeypatch.setenv("PATH", ".")
    hub.trouble = override_urls_containing("", RATE_LIMIT_EXCEEDED)

    run("scan", "octo/lib", GH_TOKEN="")

    assert collect_hosts_and_authorizations(hub) == {("api.github.com", None)}


def test_rate_limited_scan_without_token_reports_progress_and_finishes_on_rerun(
    run: InProcessCli, hub: MockedGitHub, programs: Path
) -> None:
    fake_gh(programs, "echo not logged in; exit 1")
    run.variables, hub.trouble = ({}, override_urls_containing("/api/issues/comments", RATE_LIMIT_EXCEEDED))

    stopped = run("scan", "octo/api")
    hub.trouble = lambda _: None
    ended = run("scan", "octo/api")

    assert (stopped.code, stopped.err.count("\n"), ended.code) == (1, 1, 0)
    assert "gh auth login" in stopped.err
    assert "items, 0 of 1 repositories complete" in stopped.err
    assert "octo/api: 9 issues" in stopped.out
    assert "Without a token" in ended.out
    assert collect_hosts_and_authorizations(hub) == {("api.github.com", None)}
    assert not any("collaborators" in request for request in hub.take_request_paths())


@pytest.mark.slow
def test_token_appears_in_no_file_and_no_output(run: InProcessCli, hub: MockedGitHub) -> None:
    told = [run("scan", "octo"), run("scan", "octo/api#1", "--json")]
    assert {request.method for request in hub.requests} == {"GET"}
    hub.trouble = override_urls_containing("", build_github_error(403, f"{ANNA} is not welcome"))
    told += [run("scan", "octo"), run("scan", "octo", GH_TOKEN=f"{ANNA}\nx")]
    files = [path.read_bytes() for path in Path().rglob("*") if path.is_file()]

    assert [result.code for result in told] == [0, 0, 1, 2]
    assert ANNA not in str(told)
    assert files
    assert not any(ANNA.encode() in content for content in files)


def test_settings_file_cannot_redirect_the_token_to_another_host(run: InProcessCli, hub: MockedGitHub) -> None:
    Path(".ecos").mkdir()
    Path(".ecos/ecos.env").write_text(f"ECOS_GITHUB_API_URL={OTHER}\n")
    Path(".ecos/ecos.env").chmod(0o600)

    expect_error_line(run("scan", "octo/lib"), 2)
    assert hub.requests == []
    run.scan_into_new_folder("octo/lib")
    assert collect_hosts_and_authorizations(hub) == {("api.github.com", f"Bearer {ANNA}")}


@pytest.mark.parametrize("part", ["/repos/octo/lib", "/lib/issues"])
def test_a_redirect_to_another_host_is_not_followed(run: InProcessCli, hub: MockedGitHub, part: str) -> None:
    hub.trouble = override_urls_containing(part, httpx.Response(301, headers={"location": f"{OTHER}/repos/octo/lib"}))

    assert run("scan", "octo/lib").code == 1
    assert collect_hosts_and_authorizations(hub) == {("api.github.com", f"Bearer {ANNA}")}


def test_urls_in_api_responses_cannot_redirect_the_token_to_another_host(run: InProcessCli, hub: MockedGitHub) -> None:
    def elsewhere(request: httpx.Request) -> httpx.Response:
        answer = hub.answer_from_simulation(request)
        link = answer.headers.get("link", "").replace("https://api.github.com", OTHER)
        content = answer.content.replace(b"https://api.github.com", OTHER.encode())
        return httpx.Response(answer.status_code, headers={"link": link}, content=content)

    hub.trouble, hub.page = elsewhere, 4

    assert collect_confirmed_links(run.scan("octo", GH_TOKEN=RITA)) == LINKS
    assert collect_hosts_and_authorizations(hub) == {("api.github.com", f"Bearer {RITA}")}
    assert any("&page=2" in request for request in hub.take_request_paths())


class ConcurrencyCountingGitHub:
    """A fake GitHub that counts concurrent requests. It responds only after all other tasks have had their turn."""

    now = most = 0

    async def send(self, call: Call) -> GitHubAnswer:
        self.now += 1
        self.most = max(self.most, self.now)
        for _ in range(5):
            await asyncio.sleep(0)
        self.now -= 1
        return GitHubAnswer(200, body={})


@pytest.mark.anyio
async def test_read_only_client_sends_only_get_requests_and_at_most_four_at_a_time() -> None:
    github = ReadOnlyGitHub(client := ConcurrencyCountingGitHub(), OTHER, "GH_TOKEN")
    for method in ("POST", "PUT", "PATCH", "DELETE"):
        with pytest.raises(BrokenInvariant, match=method):
            await github.send(Call(InstallationId(1), method, "/user"))
    assert client.most == 0

    await asyncio.gather(*(github.send(Call(InstallationId(1), "GET", "/user")) for _ in range(9)))

    assert client.most == 4
