"""Reads and edits ``Cargo.toml``."""

import re
from collections.abc import Collection, MutableMapping
from copy import deepcopy
from typing import Any

from tomlkit.exceptions import TOMLKitError

from bot.basics.record import Record
from bot.toolchains.cargo.versions import raise_lower_bound
from bot.toolchains.git_addresses import is_commit_id, parse_git_address
from bot.toolchains.toml_writing import format_toml, make_toml_string, parse_toml_with_layout
from bot.toolchains.unchecked import Table, as_table, get_text, omit_keys, parse_toml

MANIFEST = "Cargo.toml"
_SECTIONS = ("dependencies", "dev-dependencies", "build-dependencies")
_REFERENCE_KEYS = ("rev", "tag", "branch")
_MARKER = "ecos-moved-reference"


class Declaration(Record):
    """One dependency in a manifest."""

    keys: tuple[str, ...]
    """The keys that lead to it, such as ``("workspace", "dependencies", "serde")``."""
    settings: Table
    """Its table. A plain requirement counts as a table with only ``version``."""

    @property
    def crate(self) -> str:
        return get_text(self.settings, "package") or self.keys[-1]

    @property
    def requirement(self) -> str:
        return get_text(self.settings, "version")

    @property
    def ref(self) -> str:
        return next((get_text(self.settings, key) for key in _REFERENCE_KEYS if key in self.settings), "HEAD")

    @property
    def is_from_registry(self) -> bool:
        return "version" in self.settings and not self.settings.keys() & {"git", "path"}

    def is_from_repository(self, repository: str) -> bool:
        address = parse_git_address(get_text(self.settings, "git"))
        return address is not None and address.leads_to(repository)


def list_declarations(manifest: Table) -> list[Declaration]:
    """Return the dependencies of all sections and platforms. Patches come first, since they override the others."""
    places: list[tuple[str, ...]] = [("patch", source) for source in as_table(manifest.get("patch"))]
    places.append(("workspace", "dependencies"))
    for section in _SECTIONS:
        places.append((section,))
        places += (("target", platform, section) for platform in as_table(manifest.get("target")))
    return [
        Declaration((*place, name), {"version": value} if isinstance(value, str) else as_table(value))
        for place in places
        for name, value in as_table(manifest, *place).items()
    ]


def _move_settings(declaration: Declaration, target: str) -> Table:
    settings = declaration.settings
    if is_commit_id(target):
        is_git = "git" in settings
        return {**omit_keys(settings, _REFERENCE_KEYS), "rev": target} if is_git else settings
    if not declaration.is_from_registry:
        return settings
    return {**settings, "version": raise_lower_bound(get_text(settings, "version"), target)}


def _replace_settings(manifest: Table, declaration: Declaration, settings: Table) -> Table:
    copy = deepcopy(manifest)
    section = as_table(copy, *declaration.keys[:-1])
    assert isinstance(section, dict)
    name = declaration.keys[-1]
    section[name] = settings["version"] if isinstance(section[name], str) else settings
    return copy


def move_declaration(text: str, declaration: Declaration, target: str) -> str:
    """Return the text of a manifest in which ``declaration`` has moved to ``target``, with its layout as it was."""
    settings = _move_settings(declaration, target)
    if settings == declaration.settings:
        return text
    body = text.removeprefix("\ufeff")
    try:
        return text.removesuffix(body) + _write_settings(body, declaration, settings)
    except TOMLKitError:
        return text


def _write_settings(text: str, declaration: Declaration, settings: Table) -> str:
    document = parse_toml_with_layout(text)
    table: Any = document
    for key in declaration.keys[:-1]:
        table = table[key]
    name = declaration.keys[-1]
    if isinstance(table[name], str):
        _set_text(table, name, get_text(settings, "version"))
    elif declaration.is_from_registry:
        _set_text(table[name], "version", get_text(settings, "version"))
    else:
        key = next((key for key in _REFERENCE_KEYS if key in declaration.settings), "rev")
        _set_text(table[name], key, _MARKER)
        marked = format_toml(document)
        if key not in declaration.settings:  # tomlkit ends a new key in its own way.
            line_end = "\r\n" if "\r\n" in text else "\n"
            marked = marked.replace(f'{_MARKER}"\n', f'{_MARKER}"{line_end}').replace(f'{_MARKER}"}}', f'{_MARKER}" }}')
        # tomlkit cannot rename a key in its place.
        return re.sub(rf"{key}(\W+){_MARKER}", rf"rev\g<1>{settings['rev']}", marked)
    return format_toml(document)


def _set_text(table: MutableMapping[str, Any], key: str, value: str) -> None:
    """Set ``key`` to ``value``, with the kind of quotes that it had."""
    is_literal = isinstance(table.get(key), str) and table[key].as_string().startswith("'") and "'" not in value
    table[key] = make_toml_string(value, literal=is_literal)


def add_patch(text: str, registry: str, crate: str, folder: str) -> str:
    """Return a manifest for a test install, in which ``folder`` takes the place of the ``crate`` from ``registry``."""
    manifest = parse_toml(text)
    patches = {**as_table(manifest, "patch", registry), crate: {"path": folder}}
    return format_toml({**manifest, "patch": {**as_table(manifest, "patch"), registry: patches}})


def moves_only_in_manifest(before: str, after: str, crates: Collection[str]) -> bool:
    """Return whether two texts of a manifest are well-formed, and differ only in moved declarations of ``crates``."""
    expected = parse_toml(before)
    new = parse_toml(after)
    new_settings = {declaration.keys: declaration.settings for declaration in list_declarations(new)}
    for declaration in list_declarations(expected):
        settings = new_settings.get(declaration.keys, {})
        targets = [get_text(settings, "rev"), *re.findall(r"\d[\w.-]*", get_text(settings, "version"))]
        is_moved = any(_move_settings(declaration, target) == settings for target in filter(None, targets))
        if declaration.crate in crates and is_moved:
            expected = _replace_settings(expected, declaration, settings)
    return bool(new) and new == expected
