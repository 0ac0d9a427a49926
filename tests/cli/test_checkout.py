"""In a checkout, a bare number means that repository's issue."""

import subprocess

import pytest

from bot.cli.client.checkout import complete_item
from bot.cli.plans.comment_commands import _complete_items


@pytest.fixture
def check_out(tmp_path, monkeypatch):
    """Enter a subfolder of a new checkout with the given remote."""

    def enter(url):
        checkout = tmp_path / "checkout"
        (checkout / "src").mkdir(parents=True)
        for words in (("init", "-q"), ("remote", "add", "origin", url)):
            subprocess.run(("git", *words), cwd=checkout, check=True)
        monkeypatch.chdir(checkout / "src")

    return enter


def test_only_bare_issue_numbers_are_expanded_with_the_checkouts_repository(check_out):
    check_out("git@github.com:acme/api.git")
    typed = ("12", "#12", "web#12", "12345678", "0")

    completed = [complete_item(words, {}) for words in typed]

    assert completed == ["acme/api#12", "acme/api#12", "web#12", "12345678", "0"]


def test_issue_number_is_not_expanded_when_git_remote_is_on_another_host(check_out):
    check_out("https://git.example/acme/api.git")

    assert complete_item("12", {}) == "12"
    assert complete_item("12", {"ECOS_GITHUB_API_URL": "https://git.example/api"}) == "acme/api#12"


@pytest.mark.slow
def test_status_why_and_plan_accept_bare_issue_number_in_a_checkout(check_out, ecos):
    check_out("https://github.com/gerivdb/WAZAA")

    for command in ("status", "why", "plan"):
        named = ecos(command, "gerivdb/WAZAA#29")
        assert (named.code, ecos(command, "29")) == (0, named)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("typed", "most", "meant"),
    [
        ("7 depends-on #8", 2, "acme/api#7 depends-on acme/api#8"),
        ("7 fix 3 things", 1, "acme/api#7 fix 3 things"),
        ("web#7 3 things", 1, "web#7 3 things"),
        ("unowned 14 days 7", 1, "unowned 14 days acme/api#7"),
        ("--label 5 --issue 7", 1, "--label 5 --issue acme/api#7"),
        ("WAZAA #7 uses 8", 2, "WAZAA #7 uses acme/api#8"),
    ],
)
def test_numbers_that_are_not_issue_arguments_are_not_expanded(check_out, folder, typed, most, meant):
    check_out("https://github.com/acme/api")

    assert _complete_items({"ECOS_DATA_DIR": str(folder)}, typed.split(), most) == meant.split()
