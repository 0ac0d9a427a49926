"""Rewrites the requirements of a Python manifest, and checks such an edit. All other text stays as it is."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from itertools import permutations
from pathlib import PurePosixPath

from tomlkit.exceptions import TOMLKitError

from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.python.requirements import (
    Requirement,
    get_exact_version,
    list_requirements,
    locate_text_requirements,
    locate_toml_requirements,
)
from bot.toolchains.python.version_ranges import replace_span
from bot.toolchains.toml_writing import format_toml, make_toml_string, parse_toml_with_layout
from bot.toolchains.unchecked import parse_toml


def rewrite_requirements(path: str, text: str, wanted: Sequence[str]) -> str:
    """Return the manifest ``text`` with a range or commit from ``wanted`` for each item of ``list_requirements``."""
    if [item.wanted for item in list_requirements(path, text)] == [*wanted]:
        return text
    if PurePosixPath(path).name == "pyproject.toml":
        try:
            return _rewrite_toml(text, wanted)
        except TOMLKitError, ValueError, RecursionError:
            return text
    lines = {
        span: _rewrite_line(text[slice(*span)], requirement, new)
        for (requirement, span), new in zip(locate_text_requirements(path, text), wanted, strict=True)
        if new != requirement.wanted
    }
    for span in sorted(lines, reverse=True):
        text = replace_span(text, span, lines[span])
    return text


def _rewrite_line(line: str, requirement: Requirement, wanted: str) -> str:
    return replace_span(line, requirement.span, f"@{wanted}" if requirement.address else wanted)


def _rewrite_toml(text: str, wanted: Sequence[str]) -> str:
    mark = "\ufeff" if text.startswith("\ufeff") else ""
    document = parse_toml_with_layout(text.removeprefix(mark))
    unedited = mark + format_toml(document)
    for (requirement, parent, key), new in zip([*locate_toml_requirements(document)], wanted, strict=True):
        if new == requirement.wanted:
            continue
        if isinstance(key, int):
            model, value = parent[key], _rewrite_line(str(parent[key]), requirement, new)
        else:
            model, value = parent.get(key, parent["git"]), new
        parent[key] = make_toml_string(value, literal=model.as_string().startswith("'"))
    edited = _restore_sequence(text, unedited, mark + format_toml(document))
    for commit in filter(is_commit_id, wanted):
        # tomlkit cannot rename a key in its place, and omits the spaces around a new one in an inline table.
        edited = re.sub(rf"""\b(?:tag|branch)(?=["']?[ \t]*=[ \t]*["']{commit})""", "rev", edited)
        edited = re.sub(rf"""(\{{([ \t]*)[^{{}}\n]*,) ?(rev = ["']{commit}["'])\}}""", r"\1 \3\2}", edited)
    has_only_crlf = 0 < text.count("\r\n") == text.count("\n")
    return re.sub(r"\r?\n", "\r\n", edited) if has_only_crlf else edited


def _restore_sequence(original: str, unedited: str, edited: str) -> str:
    """Return ``edited`` with its lines in their ``original`` order. tomlkit gathers the tables of one array."""
    new_lines = defaultdict(list)
    for old, new in zip(unedited.split("\n"), edited.split("\n"), strict=False):
        new_lines[old].append(new)
    restored = "\n".join((new_lines[line] or [line]).pop(0) for line in original.split("\n"))
    is_complete = len(restored) == len(edited) and parse_toml(restored) == parse_toml(edited)
    return restored if is_complete else edited


def differs_by_environment(requirements: Iterable[Requirement], package: str) -> bool:
    """Return whether a version or commit of ``package`` holds only under a marker, and another one elsewhere."""
    return any(
        fixed.has_marker and (fixed.address or get_exact_version(fixed)) and other.wanted not in ("", fixed.wanted)
        for fixed, other in permutations((item for item in requirements if item.package == package), 2)
    )


def changes_only_requirements(path: str, before: str, after: str, packages: Collection[str]) -> bool:
    """Return whether two texts of a manifest differ only in the versions or commits of ``packages``."""
    old_items = list_requirements(path, before)
    new_items = list_requirements(path, after)
    return (
        len(old_items) == len(new_items)
        and all(
            old.package in packages and (is_commit_id(new.wanted) if old.address else new.wanted and not new.address)
            for old, new in zip(old_items, new_items, strict=True)
            if old.wanted != new.wanted
        )
        and all(differs_by_environment(new_items, name) for name in packages if differs_by_environment(old_items, name))
        and rewrite_requirements(path, before, [item.wanted for item in new_items]) == after
    )
