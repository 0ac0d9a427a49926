"""Reads the versions of releases from git tags."""

import re
from collections.abc import Collection

from packaging.utils import canonicalize_version

VERSION_PATTERN = r"[0-9][0-9A-Za-z.+_-]{0,63}"
"""Matches the version of a release or a pre-release. It is safe as an argument of a command."""
_RELEASE_PATTERN = re.compile(r"[0-9]{1,12}(?:\.[0-9]{1,12})+")
_GENERAL_PREFIXES = ("", "release", "releases", "rel", "version")


def read_tag_version(tag: str, names: Collection[str]) -> str | None:
    """Return the version in a tag such as ``v1.2.0`` or ``lib@1.2.0``, or ``None`` if it has none.

    ``names`` are those of the library. A tag with another name is for another package of its repository.
    """
    for prefix in (*names, *_GENERAL_PREFIXES):
        separator = "[-_@/]" if prefix else ""
        pattern = rf"{re.escape(prefix)}{separator}v?({VERSION_PATTERN})"
        if match := re.fullmatch(pattern, tag, re.IGNORECASE):
            return match[1]
    return None


def sort_releases(versions: Collection[str]) -> list[str]:
    """Return ``versions`` without pre-releases, the lowest first."""
    releases = filter(_RELEASE_PATTERN.fullmatch, set(versions))
    return sorted(releases, key=lambda version: [*map(int, version.split("."))])


def is_same_version(first: str, second: str) -> bool:
    """Return whether both name one version, as 1.1 and 1.1.0 do, or 2.0-rc.1 and 2.0rc1."""
    return canonicalize_version(first) == canonicalize_version(second)
