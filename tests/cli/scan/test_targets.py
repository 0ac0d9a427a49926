"""Tests how ``ecos scan`` parses its target, and how it picks a target from the remotes of a git checkout."""

import pytest

from bot.cli.client.targets import find_checkout_repository, parse_target
from tests.cli.scan.conftest import InProcessCli, expect_error_line, git
from tests.cli.scan.hub import MockedGitHub

FORMS = {
    "octo": (
        *("octo", "@octo", "octo/", "https://github.com/octo", "github.com/octo?tab=repositories"),
        *("https://github.com/orgs/octo", "https://github.com/orgs/octo/repositories"),
    ),
    "octo/api": (
        *("octo/api", "octo/api.git", "octo/api/", "<https://github.com/octo/api>"),
        *("https://www.github.com/octo/api/issues?q=is%3Aopen", "github.com/octo/api#readme"),
        *("git@github.com:octo/api.git", "ssh://git@ssh.github.com:443/octo/api.git"),
        *("work:octo/api", "https://me:p@ss@github.com/octo/api", "HTTPS://GitHub.com/octo/api"),
    ),
    "octo/.github": ("octo/.github",),
    "octo/api.js": ("octo/api.js", "https://github.com/octo/api.js.git"),
    "octo/api#12": (
        *("octo/api#12", "'octo/api#12'", "https://github.com/octo/api/issues/12"),
        *("https://github.com/octo/api/pull/12/files", "github.com/octo/api#12"),
        "https://github.com/octo/api/issues/12#issuecomment-3",
    ),
}


@pytest.mark.parametrize("meant", FORMS)
def test_scan_target_is_parsed_from_names_urls_and_git_remotes(meant: str) -> None:
    found = {words: str(parse_target(words, "github.com")) for words in FORMS[meant]}

    assert found == dict.fromkeys(FORMS[meant], meant)


@pytest.mark.parametrize("words", ["", ".", "#12", "api#12", "octo/api#0", "octo/../x", "a/b/c", "oc\nto", "\x1b[2J"])
def test_invalid_scan_target_error_shows_the_accepted_format(run: InProcessCli, hub: MockedGitHub, words: str) -> None:
    said = expect_error_line(run("scan", words), 2)

    assert "OWNER/REPO" in said
    assert "\x1b" not in said
    assert hub.requests == []


@pytest.mark.slow
def test_checkout_target_prefers_upstream_then_origin_then_other_remotes() -> None:
    git("init")
    for name, url in (
        ("backup", "ssh://git@github.com/octo/backup"),
        ("origin", "git@github.com:octo/origin.git"),
        ("upstream", "https://github.com/octo/upstream.git"),
    ):
        git("remote", "add", name, url)
        assert str(find_checkout_repository("github.com")) == f"octo/{name}"


@pytest.mark.slow
def test_scan_without_target_uses_the_remote_of_the_git_checkout(run: InProcessCli, hub: MockedGitHub) -> None:
    assert "no git checkout" in expect_error_line(run("scan"), 2)
    git("init")
    assert "no git checkout with a remote" in expect_error_line(run("scan"), 2)
    git("remote", "add", "origin", "https://me:hunter2@github.com/octo/lib.git")

    assert run.scan()["repositories"] == ["octo/lib"]
    assert not any("hunter2" in f"{request.url} {request.headers.raw}" for request in hub.requests)


@pytest.mark.slow
@pytest.mark.parametrize(
    "url",
    [
        "https://me:hunter2@git.example.org/octo/api.git",
        "https://me:hunter2@github.com/~octo/api.git",
        "https://hunter2@github.com/",
        "https://me:hunter2/x@github.com/octo/api.git",
        "https://hunter2.x:y/z@github.com/octo/api.git",
        "https://me:hunter2@[github.com/octo/api.git",
        "https://github.com/~octo/api?access_token=hunter2",
    ],
)
def test_credentials_in_a_rejected_target_url_are_never_printed(run: InProcessCli, hub: MockedGitHub, url: str) -> None:
    git("init")
    git("remote", "add", "origin", url)

    assert "hunter2" not in expect_error_line(run("scan"), 2) + expect_error_line(run("scan", url), 2)
    assert hub.requests == []


@pytest.mark.parametrize(
    "url", ["https://git.example.org/octo/api", "git@git.example.org:octo/api", "http://git/octo/api"]
)
def test_target_url_on_another_host_is_rejected(run: InProcessCli, hub: MockedGitHub, url: str) -> None:
    assert "ECOS_GITHUB_API_URL" in expect_error_line(run("scan", url), 2)
    assert hub.requests == []
