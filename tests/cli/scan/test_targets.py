"""What people may type after ``ecos scan``, and what the remotes of a checkout mean."""

import pytest

from bot.cli.client.targets import find_checkout_repository, parse_target
from tests.cli.scan.conftest import Shell, complaint, git
from tests.cli.scan.hub import Hub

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
def test_each_form_of_a_target(meant: str) -> None:
    found = {words: str(parse_target(words, "github.com")) for words in FORMS[meant]}

    assert found == dict.fromkeys(FORMS[meant], meant)


@pytest.mark.parametrize(
    "words",
    ["", ".", "#12", "api#12", "octo/api#0", "octo/../x", "a/b/c", "oc\nto", "\x1b[2J"],
)
def test_a_wrong_target_gets_the_forms(run: Shell, hub: Hub, words: str) -> None:
    said = complaint(run("scan", words), 2)

    assert "OWNER/REPO" in said
    assert "\x1b" not in said
    assert hub.requests == []


def test_upstream_comes_before_origin_and_origin_before_others() -> None:
    git("init")
    for name, url in (
        ("backup", "ssh://git@github.com/octo/backup"),
        ("origin", "git@github.com:octo/origin.git"),
        ("upstream", "https://github.com/octo/upstream.git"),
    ):
        git("remote", "add", name, url)
        assert str(find_checkout_repository("github.com")) == f"octo/{name}"


def test_without_a_target_the_checkout_is_scanned(run: Shell, hub: Hub) -> None:
    assert "no git checkout" in complaint(run("scan"), 2)
    git("init")
    assert "no git checkout with a remote" in complaint(run("scan"), 2)
    git("remote", "add", "origin", "https://me:hunter2@github.com/octo/lib.git")

    assert run.scan()["repositories"] == ["octo/lib"]
    assert not any("hunter2" in f"{one.url} {one.headers.raw}" for one in hub.requests)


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
def test_credentials_in_an_address_are_never_printed(run: Shell, hub: Hub, url: str) -> None:
    git("init")
    git("remote", "add", "origin", url)

    assert "hunter2" not in complaint(run("scan"), 2) + complaint(run("scan", url), 2)
    assert hub.requests == []


@pytest.mark.parametrize(
    "url",
    ["https://git.example.org/octo/api", "git@git.example.org:octo/api", "http://git/octo/api"],
)
def test_an_address_on_another_host_is_refused(run: Shell, hub: Hub, url: str) -> None:
    assert "ECOS_GITHUB_API_URL" in complaint(run("scan", url), 2)
    assert hub.requests == []
