"""Reads and edits ``package.json``."""

import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from bot.toolchains.node.specifiers import (
    is_moved_specifier,
    is_range,
    move_specifier,
    parse_git_specifier,
    read_pinned,
)
from bot.toolchains.toolchain import Library, Pin, ProjectFiles
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, omit_keys
from bot.toolchains.workspaces import list_members
from bot.vocabulary import PinKind

MANIFEST = "package.json"
SECTIONS = ("dependencies", "devDependencies", "optionalDependencies", "peerDependencies")
NAME_PATTERN = re.compile(r"(?:@\w[\w.-]*/)?\w[\w.-]*", re.ASCII)
_KEY_PATTERN = re.compile(r'[\s,]*("(?:[^"\\]|\\.)*")\s*:\s*')


def parse_json(text: str) -> Table:
    """Return the object in ``text``. It is empty if the text is malformed."""
    try:
        return as_table(json.loads(text.removeprefix("\ufeff")))
    except (ValueError, RecursionError):
        return {}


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


def find_package_pin(
    toolchain: str, library: Library, declared: Sequence[tuple[str, str]], locked: Sequence[tuple[str, str]]
) -> Pin | None:
    """Return the pin of ``library`` among the names and specifiers of the manifests, or else of the lock file."""
    package = get_text(read_manifest(library.files), "name")
    declared_names = {name for name, _ in declared}
    transitive = [(name, specifier) for name, specifier in locked if name not in declared_names]
    for name, specifier in (*declared, *transitive):
        address = parse_git_specifier(specifier)
        if address and address.repository == library.repository.lower():
            kind = PinKind.COMMIT
        elif name == package and is_range(specifier):
            kind = PinKind.RELEASE
        else:
            continue
        pinned = (read_pinned(text, kind) for other, text in (*locked, *declared) if other == name)
        if NAME_PATTERN.fullmatch(name):
            return Pin(toolchain, name, kind, next(filter(None, pinned), ""))
    return None


def move_in_manifests(files: ProjectFiles, members: Iterable[str], package: str, target: str) -> dict[str, str]:
    """Return the new text of each manifest in which the specifier of ``package`` moves to ``target``."""
    edits = {}
    for path in (MANIFEST, *(f"{member}/{MANIFEST}" for member in members)):
        if read_manifest(files, path):
            text = _move_in_text(files.texts[path], package, target)
            if text != files.texts[path]:
                edits[path] = text
    return edits


def _move_in_text(text: str, package: str, target: str) -> str:
    """Replace only the specifiers of ``package``, so that the layout of the file stays."""
    spans = [
        span
        for section, section_span in _iter_values(text, text.index("{"))
        if section in SECTIONS and text[section_span.start] == "{"
        for name, span in _iter_values(text, section_span.start)
        if name == package and text[span.start] == '"'
    ]
    for span in reversed(spans):
        moved = json.dumps(move_specifier(json.loads(text[span]), target))
        text = text[: span.start] + moved + text[span.stop :]
    return text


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
    old = parse_json(before)
    return bool(old) and moves_only_specifiers(old, parse_json(after), packages)
