"""Reads and edits ``package.json``."""

import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from fnmatch import fnmatchcase

from bot.toolchains.node.specifiers import (
    is_moved_specifier,
    is_range,
    move_specifier,
    parse_git_specifier,
)
from bot.toolchains.toolchain import Library, ProjectFiles
from bot.vocabulary import PinKind

MANIFEST = "package.json"
SECTIONS = ("dependencies", "devDependencies", "optionalDependencies", "peerDependencies")
NAME_PATTERN = re.compile(r"(?:@\w[\w.-]*/)?\w[\w.-]*", re.ASCII)
_FOLDER_PATTERN = re.compile(r"[\w@][\w.@-]*(?:/[\w@][\w.@-]*)*", re.ASCII)
_KEY_PATTERN = re.compile(r'[\s,]*("(?:[^"\\]|\\.)*")\s*:\s*')

Table = Mapping[str, object]
"""An object of JSON or YAML whose values have not been checked."""


def parse_json(text: str) -> Table:
    """Return the object in ``text``. It is empty if the text is malformed."""
    try:
        return as_table(json.loads(text.removeprefix("\ufeff")))
    except (ValueError, RecursionError):
        return {}


def as_table(value: object) -> Table:
    """Return ``value`` if it is an object, and else an empty one."""
    is_table = isinstance(value, dict) and all(isinstance(key, str) for key in value)
    return value if isinstance(value, dict) and is_table else {}


def get_text(table: Table, key: str) -> str:
    value = table.get(key)
    return value if isinstance(value, str) else ""


def omit_keys(table: Table, keys: Collection[str]) -> Table:
    return {key: value for key, value in table.items() if key not in keys}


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


def list_members(files: ProjectFiles, patterns: object) -> list[str]:
    """Return the folders of the workspace's members, which the list ``patterns`` names."""
    included: list[str] = []
    excluded: list[str] = []
    for pattern in map(str, patterns if isinstance(patterns, list) else ()):
        cleaned = pattern.removeprefix("!").removeprefix("./").removesuffix("/")
        (excluded if pattern.startswith("!") else included).append(cleaned)
    folders = (path.removesuffix(f"/{MANIFEST}") for path in files.texts if f"/{MANIFEST}" in path)
    return sorted(
        folder
        for folder in folders
        if _FOLDER_PATTERN.fullmatch(folder)
        and _matches_folder(folder, included)
        and not _matches_folder(folder, excluded)
    )


def _matches_folder(folder: str, patterns: Iterable[str]) -> bool:
    return any(
        fnmatchcase(folder, pattern)
        and ("**" in pattern or folder.count("/") == pattern.count("/"))
        for pattern in patterns
    )


def has_test_script(manifest: Table) -> bool:
    """Return whether the manifest has a script ``test`` other than the one of ``npm init``, which fails."""
    script = get_text(as_table(manifest.get("scripts")), "test").strip()
    return bool(script) and "no test specified" not in script


def find_dependency(
    dependencies: Iterable[tuple[str, str]], library: Library
) -> tuple[str, PinKind] | None:
    """Return the name under which one of ``dependencies`` is ``library``, and the kind of its pin."""
    package = get_text(read_manifest(library.files), "name")
    for name, specifier in dependencies:
        if not NAME_PATTERN.fullmatch(name):
            continue
        address = parse_git_specifier(specifier)
        if address and address.repository == library.repository.lower():
            return name, PinKind.COMMIT
        if name == package and is_range(specifier):
            return name, PinKind.RELEASE
    return None


def move_in_manifests(
    files: ProjectFiles, members: Iterable[str], package: str, target: str
) -> dict[str, str]:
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
        moves_only_in_section(before.get(section), after.get(section), packages)
        for section in SECTIONS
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
