"""Reads and raises the bounds in a range of versions of a Python package."""

import re
from collections.abc import Iterable

from packaging.specifiers import SpecifierSet
from packaging.version import Version

from bot.toolchains.python.requirements import Span, parse_version

_CLAUSE = r"(===|[=~!<>]=|[<>])([ \t]*)([0-9v][0-9A-Za-z.*+!_-]*)"
"""Locates a part of a range, since ``packaging`` keeps neither their order nor their spaces."""


def find_highest_version(versions: Iterable[str]) -> str:
    """Return the highest of those texts that are versions, or "" if none is."""
    return str(max(filter(None, map(parse_version, versions)), default=""))


def find_lower_bound(version_range: str) -> str:
    """Return the version at which ``version_range`` starts, or "" if it has no lower bound."""
    bounds = (bound for operator, _, bound in re.findall(_CLAUSE, version_range) if operator[0] in "=~>")
    return find_highest_version(bound.removesuffix(".*") for bound in bounds)


def excludes_version(version_range: str, version: str) -> bool:
    try:
        return not SpecifierSet(version_range).contains(Version(version), prereleases=True)
    except ValueError:
        return False


def raise_lower_bound(version_range: str, target: str) -> str:
    """Return ``version_range`` without the versions below ``target``. An upper bound stays as it is."""
    version = parse_version(target)
    if version is None:
        return version_range
    for clause in re.finditer(_CLAUSE, version_range):
        operator, space, bound_text = clause.groups()
        bound = parse_version(bound_text)
        if bound is None or operator in ("<", "<=", "!="):
            continue
        if operator in ("==", "==="):
            return replace_span(version_range, clause.span(3), target)
        if bound >= version:
            return version_range
        if operator in (">", ">="):
            return replace_span(version_range, clause.span(), f">={space}{target}")
        # The number of digits after `~=` sets the upper bound, so it must stay.
        digits = (*version.release, 0, 0, 0)[: len(bound.release)]
        same_length = ".".join(map(str, digits))
        if digits[:-1] == bound.release[:-1] and Version(same_length) == version:
            return replace_span(version_range, clause.span(3), same_length)
    return f"{version_range},>={target}".removeprefix(",")


def replace_span(text: str, span: Span, replacement: str) -> str:
    return text[: span[0]] + replacement + text[span[1] :]
