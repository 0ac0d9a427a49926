"""The versions of releases are read from their tags."""

import pytest

from bot.toolchains.tags import read_tag_version, sort_releases


@pytest.mark.parametrize(
    ("tag", "version"),
    [
        ("2.3.0", "2.3.0"),
        ("V2.3", "2.3"),
        ("lib-v2.3.0", "2.3.0"),
        ("@acme/lib@2.3.0-beta.1", "2.3.0-beta.1"),
        ("release/2.3.0", "2.3.0"),
        ("lib-docs-2.3.0", None),
        ("nightly", None),
        ("v2.3.0;reboot", None),
    ],
)
def test_tag_has_a_version_only_if_it_names_no_other_package(tag, version):
    assert read_tag_version(tag, ("@acme/lib", "lib")) == version


def test_releases_are_sorted_by_their_numbers_without_pre_releases():
    assert sort_releases(["2.10.0", "2.9.1", "3.0.0rc1", "2", "2.9.1"]) == ["2.9.1", "2.10.0"]
