"""Where the token comes from, where it goes, and what a scan may send."""

import asyncio
from pathlib import Path

import httpx
import pytest

from bot.cli.scan.github import ReadOnlyGitHub
from bot.errors import BrokenInvariant
from bot.github.port import Call, GitHubAnswer
from bot.vocabulary import InstallationId
from tests.cli.scan.conftest import Shell, complaint
from tests.cli.scan.hub import ANNA, LINKS, RITA, USED_UP, Hub, at, links, refusal

OTHER = "https://other.example"


def fake_gh(folder: Path, script: str) -> None:
    (folder / "gh").write_text(f"#!/bin/sh\n{script}\n")
    (folder / "gh").chmod(0o755)


def sent(hub: Hub) -> set[tuple[str, str | None]]:
    return {(one.url.host, one.headers.get("authorization")) for one in hub.requests}


@pytest.mark.parametrize(
    ("variables", "token"),
    [
        ({"GH_TOKEN": "first", "GITHUB_TOKEN": "second"}, "first"),
        ({"GH_TOKEN": " ", "GITHUB_TOKEN": "second"}, "second"),
        ({}, "auth-token---hostname-github.com"),
    ],
)
def test_the_order_of_sources(
    run: Shell, hub: Hub, programs: Path, variables: dict[str, str], token: str
) -> None:
    fake_gh(programs, 'echo "$1-$2-$3-$4"')
    run.variables = variables

    run("scan", "octo/lib")

    assert sent(hub) == {("api.github.com", f"Bearer {token}")}


def test_gh_is_asked_for_the_host_of_the_api(run: Shell, hub: Hub, programs: Path) -> None:
    fake_gh(programs, 'echo "for-$4"')

    run("scan", "octo/lib", GH_TOKEN="", ECOS_GITHUB_API_URL="https://git.example.org/api/v3")

    assert sent(hub) == {("git.example.org", "Bearer for-git.example.org")}


def test_a_gh_in_the_checkout_is_not_run(
    run: Shell, hub: Hub, monkeypatch: pytest.MonkeyPatch
) -> None:
    fake_gh(Path(), "echo planted")
    monkeypatch.setenv("PATH", ".")
    hub.trouble = at("", USED_UP)

    run("scan", "octo/lib", GH_TOKEN="")

    assert sent(hub) == {("api.github.com", None)}


def test_without_a_token_it_says_how_far_it_got(run: Shell, hub: Hub, programs: Path) -> None:
    fake_gh(programs, "echo not logged in; exit 1")
    run.variables, hub.trouble = {}, at("/api/issues/comments", USED_UP)

    stopped = run("scan", "octo/api")
    hub.trouble = lambda _: None
    ended = run("scan", "octo/api")

    assert (stopped.code, stopped.err.count("\n"), ended.code) == (1, 1, 0)
    assert "gh auth login" in stopped.err
    assert "items, 0 of 1 repositories complete" in stopped.err
    assert "octo/api: 9 issues" in stopped.out
    assert "Without a token" in ended.out
    assert sent(hub) == {("api.github.com", None)}
    assert not any("collaborators" in one for one in hub.take())


def test_the_token_is_in_no_file_and_no_output(run: Shell, hub: Hub) -> None:
    told = [run("scan", "octo"), run("scan", "octo/api#1", "--json")]
    assert {one.method for one in hub.requests} == {"GET"}
    hub.trouble = at("", refusal(403, f"{ANNA} is not welcome"))
    told += [run("scan", "octo"), run("scan", "octo", GH_TOKEN=f"{ANNA}\nx")]
    files = [one.read_bytes() for one in Path().rglob("*") if one.is_file()]

    assert [one.code for one in told] == [0, 0, 1, 2]
    assert ANNA not in str(told)
    assert files
    assert not any(ANNA.encode() in one for one in files)


def test_a_settings_file_does_not_say_where_the_token_goes(run: Shell, hub: Hub) -> None:
    Path(".ecos").mkdir()
    Path(".ecos/ecos.env").write_text(f"ECOS_GITHUB_API_URL={OTHER}\n")
    Path(".ecos/ecos.env").chmod(0o600)

    complaint(run("scan", "octo/lib"), 2)
    assert hub.requests == []
    run.fresh("octo/lib")
    assert sent(hub) == {("api.github.com", f"Bearer {ANNA}")}


@pytest.mark.parametrize("part", ["/repos/octo/lib", "/lib/issues"])
def test_a_redirect_to_another_host_is_not_followed(run: Shell, hub: Hub, part: str) -> None:
    hub.trouble = at(part, httpx.Response(301, headers={"location": f"{OTHER}/repos/octo/lib"}))

    assert run("scan", "octo/lib").code == 1
    assert sent(hub) == {("api.github.com", f"Bearer {ANNA}")}


def test_addresses_in_answers_do_not_say_where_the_token_goes(run: Shell, hub: Hub) -> None:
    def elsewhere(request: httpx.Request) -> httpx.Response:
        answer = hub.usual(request)
        link = answer.headers.get("link", "").replace("https://api.github.com", OTHER)
        content = answer.content.replace(b"https://api.github.com", OTHER.encode())
        return httpx.Response(answer.status_code, headers={"link": link}, content=content)

    hub.trouble, hub.page = elsewhere, 4

    assert links(run.scan("octo", GH_TOKEN=RITA)) == LINKS
    assert sent(hub) == {("api.github.com", f"Bearer {RITA}")}
    assert any("&page=2" in one for one in hub.take())


class Counting:
    """A GitHub that answers when all other tasks have had their turn."""

    now = most = 0

    async def send(self, call: Call) -> GitHubAnswer:
        self.now += 1
        self.most = max(self.most, self.now)
        for _ in range(5):
            await asyncio.sleep(0)
        self.now -= 1
        return GitHubAnswer(200, body={})


@pytest.mark.anyio
async def test_only_get_is_sent_and_four_at_a_time() -> None:
    github = ReadOnlyGitHub(client := Counting(), OTHER, "GH_TOKEN")
    for method in ("POST", "PUT", "PATCH", "DELETE"):
        with pytest.raises(BrokenInvariant, match=method):
            await github.send(Call(InstallationId(1), method, "/user"))
    assert client.most == 0

    await asyncio.gather(*(github.send(Call(InstallationId(1), "GET", "/user")) for _ in range(9)))

    assert client.most == 4
