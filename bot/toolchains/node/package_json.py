"""Reads and edits ``package.json``."""

import json
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping

from bot.toolchains.node.allowed_builds import mask_allowed_versions
from bot.toolchains.node.specifiers import is_moved_specifier
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, omit_keys
from bot.toolchains.workspaces import list_members

MANIFEST = "package.json"
SECTIONS = ("dependencies", "devDependencies", "optionalDependencies", "peerDependencies")
NAME_PATTERN = re.compile(r"(?:@\w[\w.-]*/)?\w[\w.-]*", re.ASCII)
_KEY_PATTERN = re.compile(r'[\s,]*("(?:[^"\\]|\\.)*")\s*:\s*')


def parse_json(text: str) -> Table:
    """Return the object in ``text``. It is empty if the text is malformed."""
    try:
        return as_table(json.loads(text.removeprefix("\ufeff")))
    except ValueError, RecursionError:
        return {}


def format_json(value: Table, *, like: str) -> str:
    """Return ``value`` with the indentation and the line ends of the text ``like``."""
    indent = re.search(r"^[ \t]+", like, re.MULTILINE)
    text = json.dumps(value, indent=indent[0] if indent else 2, ensure_ascii=False) + "\n"
    return text.replace("\n", "\r\n") if "\r\n" in like else text


def read_manifest(files: ProjectFiles, path: str = MANIFEST) -> Table:
    return parse_json(files.texts.get(path, ""))


def list_dependencies(manifest: Table) -> list[tuple[str, str]]:
    """Return the name and the specifier of each dependency, of all sections."""
    return [
        (name, specifier)
        for section in SECTIONS
        for name, specifier in as_table(manifest.get(section)).items()
        if isinstance(specifier, str)
    ]


def read_members(files: ProjectFiles, patterns: object) -> dict[str, Table]:
    """Return the manifest of each member of the workspace, by its folder."""
    members = list_members(files, MANIFEST, as_list(patterns))
    return {member: read_manifest(files, f"{member}/{MANIFEST}") for member in members}


def read_workspace_members(files: ProjectFiles) -> dict[str, Table]:
    """Return the manifest of each member that the key ``workspaces`` names, by its folder."""
    workspaces = read_manifest(files).get("workspaces")
    return read_members(files, as_table(workspaces).get("packages", workspaces))


def list_declared(files: ProjectFiles, members: Mapping[str, Table]) -> list[tuple[str, str]]:
    """Return the name and the specifier of each dependency of the project and its members."""
    manifests = (read_manifest(files), *members.values())
    return [dependency for manifest in manifests for dependency in list_dependencies(manifest)]


def rewrite_manifests(
    files: ProjectFiles, members: Iterable[str], rewrite: Callable[[str, str], str]
) -> dict[str, str]:
    """Return the new text of each manifest in which ``rewrite`` gives a name and a specifier another specifier."""
    edits = {}
    for path in (MANIFEST, *(f"{member}/{MANIFEST}" for member in members)):
        text = files.texts.get(path, "")
        # Only the specifiers are replaced, so that the layout of the file stays.
        for name, span in reversed(list_spans(text, SECTIONS)):
            old = json.loads(text[span])
            if isinstance(old, str) and (new := rewrite(name, old)) != old:
                text = edits[path] = text[: span.start] + json.dumps(new) + text[span.stop :]
    return edits


def list_spans(text: str, sections: Collection[str]) -> list[tuple[str, slice]]:
    """List each key in ``sections`` of a manifest, with the place of its value."""
    if not parse_json(text):
        return []
    return [
        pair
        for section, span in _iter_values(text, text.index("{"))
        if section in sections and text[span.start] == "{"
        for pair in _iter_values(text, span.start)
    ]


def _iter_values(text: str, start: int) -> Iterator[tuple[str, slice]]:
    """Yield each key of the well-formed object that begins at ``start``, with the place of its value."""
    position = start + 1
    while key := _KEY_PATTERN.match(text, position):
        _, position = json.JSONDecoder().raw_decode(text, key.end())
        yield json.loads(key[1]), slice(key.end(), position)


def moves_only_specifiers(before: Table, after: Table, packages: Collection[str]) -> bool:
    """Return whether two manifests differ only in moved specifiers of ``packages``."""
    return omit_keys(before, SECTIONS) == omit_keys(after, SECTIONS) and all(
        moves_only_in_section(before.get(section), after.get(section), packages) for section in SECTIONS
    )


def moves_only_in_section(before: object, after: object, packages: Collection[str]) -> bool:
    """Return whether two tables of specifiers differ only in moved specifiers of ``packages``."""
    old = as_table(before)
    new = as_table(after)
    return before == after or (
        bool(old)
        and old.keys() == new.keys()
        and all(
            old[name] == new[name]
            or (
                name in packages
                and isinstance(new[name], str)
                and is_moved_specifier(get_text(old, name), get_text(new, name))
            )
            for name in old
        )
    )


def moves_only_in_manifest(before: str, after: str, packages: Collection[str]) -> bool:
    """Return whether two texts of a manifest are well-formed, and differ only in moved specifiers of ``packages``."""
    old, new = (
        {**manifest, "pnpm": mask_allowed_versions(as_table(manifest, "pnpm"), packages)}
        for manifest in map(parse_json, (before, after))
    )
    return bool(parse_json(before)) and moves_only_specifiers(old, new, packages)


def moves_only_in_groups(before: Mapping[str, Table], after: Mapping[str, Table], packages: Collection[str]) -> bool:
    return before.keys() == after.keys() and all(
        moves_only_in_section(before[group], after[group], packages) for group in before
    )
