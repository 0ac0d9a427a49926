"""Git fetches a served repository from its copy, in each spelling, and all others from GitHub."""

import os
import subprocess

import pytest

from bot.runner.agents.environment import build_git_variables
from bot.runner.libraries.addresses import GitHost, find_unreadable_dependency
from bot.toolchains.toolchain import ProjectFiles

GITHUB = GitHost("https", "github.com")
COPY = "file:///o'brien/copies/7"


def test_repositories_are_found_in_each_form_that_manifests_use():
    texts = {
        "package.json": '"a": "github:acme/a#main", "b": "git+ssh://git@github.com/acme/b.git#1a2b"',
        "go.mod": "require github.com/acme/c/v2 v2.0.0",
        "uv.lock": 'git = "https://example.org/acme/elsewhere"',
        ".gitmodules": "url = ../d.git\nurl = ../../other/e\nurl = git@github.com:acme/f.js.git",
    }

    named = GITHUB.list_named_repositories(ProjectFiles(texts=texts), "https://github.com/acme/app.git")

    assert named == {"acme/a", "acme/b", "acme/c", "acme/d", "other/e", "acme/f.js"}


@pytest.mark.parametrize(
    ("address", "has_ssh", "fetched"),
    [
        ("https://github.com/acme/lib.git", False, f"{COPY}.git"),
        ("git@github.com:acme/lib", True, COPY),
        ("ssh://git@github.com/acme/lib-docs", False, "https://github.com/acme/lib-docs"),
        ("git@github.com:other/public.git", False, "https://github.com/other/public.git"),
        ("git@github.com:other/by-key.git", True, "git@github.com:other/by-key.git"),
    ],
)
def test_git_rewrites_only_the_served_address_to_the_copy(tmp_path, address, has_ssh, fetched):
    settings = GITHUB.build_redirections({"acme/lib": COPY}, {"acme/lib-docs"}, has_ssh=has_ssh)
    environment = os.environ | {"GIT_CONFIG_GLOBAL": os.devnull} | build_git_variables(settings)

    command = ("git", "ls-remote", "--get-url", address)  # It only prints the address.
    printed = subprocess.check_output(command, cwd=tmp_path, env=environment, text=True)

    assert printed.strip() == fetched


@pytest.mark.parametrize(
    ("output", "unreadable"),
    [
        ("cloning https://github.com/acme/lib.git\nfatal: could not read Username", "acme/lib"),
        ("fatal: could not read Username for 'https://git.example.org'", "git.example.org"),
        ("https://github.com/acme/lib: connection refused", ""),
    ],
)
def test_access_is_named_as_the_cause_only_if_git_says_so(output, unreadable):
    assert find_unreadable_dependency(output, {"acme/li", "acme/lib"}) == unreadable
