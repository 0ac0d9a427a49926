"""Which texts still name an old pin, and which failures of an installer are not the work's."""

from pathlib import PurePath

import pytest

from bot.basics.vocabulary import PinKind
from bot.runner.pins.pin_test_install import is_outage
from bot.runner.pins.stale_files import build_old_pin_pattern
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.table import build_cacheless_variables
from bot.toolchains.toolchain import Pin

COMMIT = "0123456789abcdef" * 2 + "01234567"


@pytest.mark.parametrize(
    ("text", "is_stale"),
    [
        (f"ARG REVISION={COMMIT}", True),
        ("pip install git+https://git.example/acme/api.git@v1.0", True),
        ("npm install github:acme/api#0123456", True),
        ('acme-api = { git = "https://git.example/acme/api", tag = "v1.0" }', True),
        ("repository: acme/api\n  ref: v1.0\n", True),
        ("https://git.example/acme/api/archive/refs/tags/v1.0.zip", True),
        ("acme/api@v1.0.1", False),
        ("acme/other-api@v1.0", False),
        ("Call 0123456 for v1.0", False),
    ],
)
def test_old_commit_is_found_by_its_id_or_its_tag(text, is_stale):
    pattern = build_old_pin_pattern(Pin("uv", "acme-api", PinKind.COMMIT), "api", COMMIT, ["v1.0"])
    assert bool(pattern.search(text)) is is_stale


@pytest.mark.parametrize(
    ("text", "is_stale"),
    [
        ("Acme_API[fast]==1.0", True),
        ('name = "acme-api"\r\nversion = "1.0"', True),
        ('"acme-api": "1.0",', True),
        ("acme-api>=1.0", False),
        ("acme-api==1.0.5", False),
        ("acme-api==1.01", False),
        ("units==1.0", False),
    ],
)
def test_old_release_is_found_where_it_is_the_only_allowed_version(text, is_stale):
    pattern = build_old_pin_pattern(Pin("uv", "acme-api", PinKind.RELEASE), "api", "", ["1.0"])
    assert bool(pattern.search(text)) is is_stale


@pytest.mark.parametrize(
    ("output", "expected"),
    [
        ("npm error code ECONNREFUSED", True),
        ("Caused by: error sending request for url", True),
        ("HTTP status server error (503 Service Unavailable)", True),
        ("npm error code E401", True),
        ("SSL: certificate verify failed", True),
        ("npm error code E503", True),
        ("[WinError 10061] Aucune connexion n'a pu être établie", True),
        ("dial tcp 127.0.0.1:443: connectex: Aucune connexion n'a pu être établie", True),
        ("app.py:1:80: E501 line too long", False),
        ("npm error code ERESOLVE", False),
        ("No solution found when resolving dependencies", False),
    ],
)
def test_registry_that_is_down_is_no_failure_of_the_work(output, expected):
    assert is_outage(output) is expected


@pytest.mark.parametrize(
    ("command", "names", "keeps_caches"),
    [
        (ProjectCommand(("npm", "ci")), ["UV_INDEX"], False),
        (ProjectCommand(("npm", "ci", "--offline")), [], True),
        (ProjectCommand(("npm", "ci"), variables=(("npm_config_offline", "true"),)), [], True),
        (ProjectCommand(("uv", "sync")), ["UV_OFFLINE"], True),
    ],
)
def test_only_a_set_up_that_is_offline_keeps_its_caches(command, names, keeps_caches):
    assert (build_cacheless_variables(PurePath("tree"), [command], names) == {}) is keeps_caches
